package puller

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
)

// A Login is a transport that answers a Bearer challenge with a token for a user, as containerd does.
type Login struct {
	Next           http.RoundTripper
	User, Password string
}

var challengeParameter = regexp.MustCompile(`(\w+)="([^"]*)"`)

// RoundTrip implements http.RoundTripper, for requests without a body.
func (l Login) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := l.Next.RoundTrip(r)
	if err != nil || response.StatusCode != http.StatusUnauthorized {
		return response, err
	}
	challenge, isBearer := strings.CutPrefix(response.Header.Get("WWW-Authenticate"), "Bearer ")
	if !isBearer {
		return response, nil
	}
	_ = response.Body.Close()
	token, err := l.fetchToken(r, challenge)
	if err != nil {
		return nil, fmt.Errorf("failed to authorize: failed to fetch oauth token: %w", err)
	}
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+token)
	return l.Next.RoundTrip(r)
}

func (l Login) fetchToken(challenged *http.Request, challenge string) (string, error) {
	query := url.Values{}
	for _, parameter := range challengeParameter.FindAllStringSubmatch(challenge, -1) {
		query.Set(parameter[1], parameter[2])
	}
	realm := query.Get("realm")
	query.Del("realm")
	request, err := http.NewRequestWithContext(challenged.Context(), http.MethodGet, realm+"?"+query.Encode(), nil)
	if err != nil {
		return "", err
	}
	request.Header.Set("User-Agent", userAgent)
	request.SetBasicAuth(l.User, l.Password)
	response, err := l.Next.RoundTrip(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", refusal(request.Method, realm, response.Status, nil)
	}
	var answer struct{ Token string }
	err = json.NewDecoder(response.Body).Decode(&answer)
	return answer.Token, err
}
