package redact

import (
	"errors"
	"io/fs"
	"net/url"
	"strings"
	"testing"
)

func check(t *testing.T, redact func(string) string, wanted map[string]string) {
	t.Helper()
	for text, want := range wanted {
		if got := redact(text); got != want {
			t.Errorf("%s\n got: %s\nwant: %s", text, got, want)
		}
	}
}

func TestCredentialsLeaveURLsAndImages(t *testing.T) {
	t.Parallel()
	check(t, Credentials, map[string]string{
		"https://bot:madeup@git.test/a":                "https://git.test/a",
		"https://madeup@git.test/a":                    "https://git.test/a",
		"open https:/bot:made/up@git.test/a: no file":  "open https:/git.test/a: no file",
		"https://bot:made@up#@git.test":                "https://git.test",
		`proxy "http://bot:made up@proxy.test"`:        `proxy "http://proxy.test"`,
		"--proxy=bot:madeup@proxy.test:3128":           "--proxy=proxy.test:3128",
		`image "bot:made/up@ghcr.io/a@sha256:12ab"`:    `image "ghcr.io/a@sha256:12ab"`,
		`"https://b.test/?a=1&X-Amz-Signature=madeup"`: `"https://b.test/?a=1&X-Amz-Signature=REDACTED"`,
	})
}

func TestOtherUsesOfAtSignsRemain(t *testing.T) {
	t.Parallel()
	for _, text := range []string{
		"registry.test:5000/api:1@sha256:12ab",
		"api:1@sha256:1234...",
		"docker-pullable://api@sha256:12ab",
		`User "oidc:alice@example.com" cannot list pods`,
		"https://issuer.test#alice@example.com",
		"https://git.test:8443/acme/shop@release/1",
		"git.test:acme/shop@release/1",
		`{"url":"https://git.test","by":"alice@example.com"}`,
	} {
		check(t, Credentials, map[string]string{text: text})
	}
}

func TestAWrongValueShowsWhatIsWrong(t *testing.T) {
	t.Parallel()
	check(t, Value, map[string]string{
		"500 MB":                "500 MB",
		"API:1@sha256:12ab":     "API:1@sha256:12ab",
		"bot:madeup@ghcr.io":    "REDACTED@ghcr.io",
		"api:1 PASSWORD=madeup": "api:1 PASSWORD=REDACTED",
	})
	check(t, Key, map[string]string{"valeu": "valeu", "value:madeup": "value:REDACTED", "value madeup": "value REDACTED"})
}

func TestMessagesKeepThePlaceAndTheCause(t *testing.T) {
	t.Parallel()
	check(t, Message, map[string]string{
		"line 3: cannot unmarshal !!str `madeup` into int":         "line 3: cannot unmarshal !!str into int",
		"json: cannot unmarshal number 73914682 into Go value":     "json: cannot unmarshal number into Go value",
		"[f]: line [65 61 255] has invalid utf8 bytes : A=madeup":  "[f]: a line has invalid utf8 bytes",
		"wrong node kind: node contents:\npassword: madeup":        "wrong node kind",
		"a.yaml: Object 'Kind' is missing in '{\"a\":\"madeup\"}'": "a.yaml: Object 'Kind' is missing",
		"into Go value of type map[string]interface {}":            "into Go value of type map[string]interface {}",
	})
}

func TestAnErrorKeepsItsCause(t *testing.T) {
	t.Parallel()
	_, invalid := url.ParseRequestURI("https://bot:made/up@git.test")
	err := Error(errors.Join(invalid, fs.ErrNotExist))
	if strings.Contains(err.Error(), "made") || !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want the cause without the password", err)
	}
}

func TestKnownValuesGoButPathsRemain(t *testing.T) {
	t.Parallel()
	check(t, func(text string) string { return Known(text, []string{"made/up", "deployment", "on"}) }, map[string]string{
		"made/up, made%2Fup and bWFkZS91cA==.":   "REDACTED, REDACTED and REDACTED.",
		"error on web/templates/deployment.yaml": "error on web/templates/deployment.yaml",
	})
}

func TestJSONStaysValid(t *testing.T) {
	t.Parallel()
	check(t, func(text string) string { return string(JSON([]byte(text))) }, map[string]string{
		`{"a": "Get \"https://b.test/?x=1\u0026sig=madeup\"", "b": "<&>"}`: `{"a": "Get \"https://b.test/?x=1\u0026sig=REDACTED\"", "b": "<&>"}`,
	})
}
