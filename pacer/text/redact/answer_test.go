package redact

import (
	"strings"
	"testing"
)

func TestAnAnswerLosesItsSecrets(t *testing.T) {
	t.Parallel()
	for _, secret := range []string{
		"Authorization: Bearer EXAMPLEPASSWORD", "authorization: basic RVhBTVBMRQ==", "Proxy-Authorization: EXAMPLEPASSWORD",
		`{"Authorization":["Bearer EXAMPLEPASSWORD"]}`, `{\"authorization\":\"Bearer EXAMPLEPASSWORD\"}`, "map[Authorization:[Bearer EXAMPLEPASSWORD]]",
		"Cookie: a=b; session=EXAMPLEPASSWORD", "X-JFrog-Art-Api-Key: EXAMPLEPASSWORD", "X-Registry-Auth: EXAMPLEPASSWORD", "PRIVATE-TOKEN: EXAMPLEPASSWORD",
		"invalid Bearer EXAMPLEPASSWORD", `{"token":"EXAMPLEPASSWORD"}`, `{"access_token": "an EXAMPLEPASSWORD"}`, `{"auth":"RVhBTVBMRQ=="}`,
		"username=bot&password=EXAMPLEPASSWORD", "password: EXAMPLEPASSWORD", "the token EXAMPLEPASSWORD has expired", "password 'EXAMPLEPASSWORD'",
		"https://bot:EXAMPLEPASSWORD@r.test/v2/", "eyJEXAMPLEPASSWORD.a.b", "ghp_EXAMPLEPASSWORD0123456789", "dckr_pat_EXAMPLEPASSWORD01",
	} {
		got := Answer("400 Bad Request - Server message: rejected " + secret + " at the proxy")
		if strings.Contains(got, "EXAMPLE") || strings.Contains(got, "RVhB") || !strings.HasPrefix(got, "400 Bad Request - Server message: rejected ") || !strings.HasSuffix(got, " at the proxy") {
			t.Errorf("%s becomes %s", secret, got)
		}
	}
}

func TestAnAnswerKeepsItsCause(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		`failed to authorize: failed to fetch oauth token: unexpected status from GET request to https://r.test/token?scope=pull: 401 Unauthorized`,
		`failed to fetch anonymous token: Get "https://auth.docker.io/token": x509: certificate signed by unknown authority`,
		"pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed",
		"authorization failed: no basic auth credentials", "unable to retrieve auth token: invalid username/password: unauthorized: incorrect username or password",
		"Your authorization token has expired. Reauthenticate", `WWW-Authenticate: Bearer realm="https://r.test/token"`, "Basic authentication is required",
		`failed to pull and unpack image "docker.io/acme/token:1.2.3-EE": not found`, `Back-off pulling image "acme/secret:v2"`, `secret "hub" not found`,
	} {
		if got := Answer(text); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}
