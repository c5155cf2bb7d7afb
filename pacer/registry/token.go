package registry

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	maxTokenLife     = time.Hour // how long a token is used at most
	maxTokenResponse = 64 << 10  // bytes of the answer with a token
	maxTokens        = 256       // that are kept
)

type token struct {
	authorization string
	until         time.Time
}

// cached returns the kept authorization for a repository, or "".
func (c *Client) cached(repository string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.tokens[repository]
	if !c.now().Before(t.until) {
		delete(c.tokens, repository)
		return ""
	}
	return t.authorization
}

// drop forgets a token that was refused, unless a newer one has replaced it.
func (c *Client) drop(repository, authorization string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.tokens[repository].authorization == authorization {
		delete(c.tokens, repository)
	}
}

// pause makes the client ask for no token for a while.
func (c *Client) pause(d time.Duration, why error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refused, c.refusedUntil = why, c.now().Add(d)
}

// realm returns the token service that a challenge names, if we may ask there. Nothing is sent before that is clear.
func (c *Client) realm(ch challenge) (*url.URL, error) {
	raw := ch.params["realm"]
	u, err := url.Parse(raw)
	withHost := err == nil && u.Host != ""
	if !withHost || u.User != nil || u.Opaque != "" {
		return nil, fmt.Errorf("%s asks for a token from %q, which is not the https URL of a token service",
			c.base.Host, c.foreign(raw))
	}
	host := strings.ToLower(u.Host)
	if u.Scheme != "https" {
		return nil, fmt.Errorf("%s asks for a token from %q over %q; nothing was sent, as only https is used",
			c.base.Host, c.foreign(host), c.foreign(u.Scheme))
	}
	if !slices.Contains(c.realms, withPort(host)) && !(c.anonymous && public(host)) {
		return nil, fmt.Errorf("%s asks for credentials on behalf of %q; nothing was sent, "+
			"as that host is not known to serve %s: if it does, add it to spec.probe.tokenRealmHosts",
			c.base.Host, c.foreign(host), c.host)
	}
	u.Fragment = ""
	return u, nil
}

// notPublic matches names and addresses that no public token service has.
var notPublic = regexp.MustCompile(`:|^[^.]*$|\.(svc|local|localhost|internal|[0-9]+)\.?$`)

// public reports whether a host may be asked for a token without a login. An example: docker.elastic.co has its token
// service at docker-auth.elastic.co. A login goes only to known hosts.
func public(host string) bool {
	name, usualPort := strings.CutSuffix(withPort(host), ":443")
	return usualPort && !notPublic.MatchString(name)
}

// fetch asks the token service of a challenge for a token, and returns the authorization with it.
func (c *Client) fetch(ctx context.Context, ch challenge, repository string) (string, error) {
	u, err := c.realm(ch)
	if err != nil {
		return "", err
	}
	c.mu.Lock()
	refused, until := c.refused, c.refusedUntil
	c.mu.Unlock()
	if c.now().Before(until) {
		return "", fmt.Errorf("asking %s for a token: not before %s: %w", u.Host, until.UTC().Format(time.RFC3339), refused)
	}
	q := u.Query()
	if service := ch.params["service"]; service != "" {
		q.Set("service", service)
	}
	// We choose the scope, and not the challenge: to pull is enough.
	q.Set("scope", "repository:"+repository+":pull")
	u.RawQuery = q.Encode()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), http.NoBody)
	if err != nil {
		return "", c.failed(err)
	}
	if c.user != "" {
		req.SetBasicAuth(c.user, c.password)
	}
	askedAt := c.now()
	resp, err := c.send(req)
	if err != nil {
		return "", fmt.Errorf("asking %s for a token: %w", u.Host, c.failed(err))
	}
	defer func() { _ = resp.Body.Close() }()
	t, err := c.readToken(resp, askedAt)
	if err != nil {
		return "", fmt.Errorf("asking %s for a token: %w", u.Host, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.tokens) >= maxTokens {
		clear(c.tokens)
	}
	c.tokens[repository] = t
	return t.authorization, nil
}

func (c *Client) readToken(resp *http.Response, askedAt time.Time) (token, error) {
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxTokenResponse+1))
	if err != nil {
		return token{}, c.failed(err)
	}
	if resp.StatusCode != http.StatusOK {
		return token{}, c.tokenRefused(resp, body)
	}
	if len(body) > maxTokenResponse {
		return token{}, fmt.Errorf("the answer is larger than %d bytes", maxTokenResponse)
	}
	var answer struct {
		Token       string          `json:"token"`
		AccessToken string          `json:"access_token"`
		ExpiresIn   json.RawMessage `json:"expires_in"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return token{}, errors.New("the answer is not that of a token service")
	}
	value := cmp.Or(answer.Token, answer.AccessToken)
	unprintable := func(r rune) bool { return r <= ' ' || r > '~' }
	if value == "" || len(value) > 16<<10 || strings.ContainsFunc(value, unprintable) {
		return token{}, errors.New("the answer holds no usable token")
	}
	life := time.Minute // source: the distribution token specification
	if seconds, err := strconv.ParseFloat(string(answer.ExpiresIn), 64); err == nil {
		life = time.Duration(min(max(seconds, 10), maxTokenLife.Seconds()) * float64(time.Second))
	}
	return token{authorization: "Bearer " + value, until: askedAt.Add(life - life/10)}, nil
}

// tokenRefused returns the error for a status other than 200. After some of them we leave the token service alone for
// a while.
func (c *Client) tokenRefused(resp *http.Response, body []byte) error {
	problem := fmt.Sprintf("status %d", resp.StatusCode)
	if m := serverMessage(body); m != "" {
		problem += fmt.Sprintf(" (%s)", c.foreign(m))
	}
	status := resp.StatusCode
	loginRefused := status == http.StatusUnauthorized || status == http.StatusForbidden
	switch {
	case status == http.StatusTooManyRequests:
		err := fmt.Errorf("%s: the token service is rate limited", problem)
		after := quota.ParseHeader(joined(resp.Header), c.now()).RetryAfter
		c.pause(min(max(after, time.Minute), maxTokenLife), err)
		return err
	case loginRefused && c.user != "":
		// Docker Hub locks a user for ten minutes after failed logins, and the nodes may use the same login.
		err := fmt.Errorf("%s: check username and password", problem)
		c.pause(10*time.Minute, err)
		return err
	case loginRefused && c.anonymous:
		return fmt.Errorf("%s: %w", problem, errPrivate)
	case status >= 300 && status < 400:
		return fmt.Errorf("%s: a redirect, which is not followed", problem)
	}
	return errors.New(problem)
}

// serverMessage returns what a token service says about an error, or "".
func serverMessage(body []byte) string {
	var answer struct {
		Details string `json:"details"`
		Detail  string `json:"detail"`
		Message string `json:"message"`
		Errors  []struct {
			Message string `json:"message"`
		} `json:"errors"`
	}
	if json.Unmarshal(body, &answer) != nil {
		return ""
	}
	if len(answer.Errors) > 0 && answer.Errors[0].Message != "" {
		return answer.Errors[0].Message
	}
	return cmp.Or(answer.Details, answer.Detail, answer.Message)
}

type challenge struct {
	scheme string            // in lower case
	params map[string]string // by name in lower case; if one is repeated, the first counts
}

// Servers offer one or two ways to log in, with three parameters. More than this is not read.
const (
	maxChallenges = 8
	maxParams     = 16
)

// An element of WWW-Authenticate is a scheme, or a parameter of the scheme before it: RFC 9110, 11.6.1. Some servers
// send values without quotes.
var (
	element = regexp.MustCompile("^[ \t,]*([0-9A-Za-z!#$%&'*+.^_`|~-]+)" + `(?:[ \t]*(=)[ \t]*(?:"((?:[^"\\]|\\(?s:.))*)"|([^\x00- \x7f,"]*)("?)))?`)
	escaped = regexp.MustCompile(`(?s)\\(.)`)
)

// parseChallenges reads WWW-Authenticate fields. It stops at what it cannot read, and keeps what came before.
func parseChallenges(fields []string) []challenge {
	var challenges []challenge
	for _, rest := range fields {
		var params map[string]string // of the last scheme
		for e := element.FindStringSubmatch(rest); e != nil; e = element.FindStringSubmatch(rest) {
			rest = rest[len(e[0]):]
			name, isParam, unclosed := strings.ToLower(e[1]), e[2] != "", e[5] != ""
			withoutScheme, tooMany := isParam && params == nil, !isParam && len(challenges) == maxChallenges
			if unclosed || withoutScheme || tooMany {
				break
			}
			if !isParam {
				params = map[string]string{}
				challenges = append(challenges, challenge{name, params})
			} else if _, seen := params[name]; !seen && len(params) < maxParams {
				params[name] = escaped.ReplaceAllString(e[3], "$1") + e[4]
			}
		}
	}
	return challenges
}
