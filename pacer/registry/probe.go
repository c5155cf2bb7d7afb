// Package registry asks registries how much of a limit remains, and what an image is made of. It sends a HEAD for a
// manifest, with a bearer token if the registry wants one, which costs nothing at most registries. Only
// [Client.Platforms] and [Client.ListsTags] send a GET.
//
// It trusts nobody that it talks to. It speaks only https and follows no redirect. It sends credentials only to the
// registry, and to token services that are known or allowed to serve it. Answers are bounded, and errors contain no
// secret and nothing unprintable. It retries nothing: a probe is at most two HEADs, the second one with a token after
// a 401, and one request for that token. A 429 is an answer.
//
// What it does not do: it does not decide when to ask, judges no reading, pulls nothing, and reads no file and no
// Kubernetes object.
package registry

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/distribution/reference"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/redact"
)

// Probe asks how much of the limit remains, by a HEAD for the manifest of repository[:tag]. The tag is latest by
// default.
//
// Every answer of the registry is an observation. If the registry refuses us, there is an error too. If no answer
// came, or no token to ask with, the status is 0, and the error says why and what to do. A refusal because we have no
// login counts as an answer.
func (c *Client) Probe(ctx context.Context, repository string) (quota.Observation, error) {
	ref, err := c.parse(repository)
	if err != nil {
		return quota.Observation{}, err
	}
	a, err := c.head(ctx, ref)
	if err != nil {
		err = fmt.Errorf("probing %s: %w", c.host, err)
	}
	obs := quota.Observation{SentAt: a.sent, Status: a.status}
	if redirect := a.status >= 300 && a.status < 400; !redirect && a.status != 0 {
		obs.Header = quota.ParseHeader(joined(a.header), c.now())
	}
	return obs, err
}

// Errors for images that cannot be pulled.
var (
	// ErrNoImage: the registry says that it has no such image.
	ErrNoImage = errors.New("the registry has no such image (status 404)")
	// ErrDenied: the registry refuses the image to our login.
	ErrDenied = errors.New("the registry rejects the credentials")
	// ErrRefused: the registry refuses the image to us, with a login or without.
	ErrRefused = errors.New("the registry denies access to the image")
	// ErrHidden: the registry refuses the image to everybody without a login. Docker Hub (status 401) and GHCR (403) say so
	// of private repositories and of those that are gone. Only for a missing tag it is 404.
	ErrHidden = errors.New("the registry denies anonymous access")
	// ErrBlocked: a policy of the registry forbids pulls of the image, as Harbor does after a scan has found a vulnerability.
	ErrBlocked = errors.New("a policy of the registry blocks the image (status 412)")
	// ErrOldImage: the image has schema 1, which containerd 2 refuses.
	ErrOldImage = errors.New("the image uses manifest schema 1")
)

// MovedError says that the registry redirects a question about an image to another registry.
type MovedError struct {
	Host string
	// Image is the reference there, without the host.
	Image string
}

func (e *MovedError) Error() string { return "the registry redirects to " + printable(e.Host) }

// manifestPath matches the path of a manifest's URL.
var manifestPath = regexp.MustCompile(`^/v2/(.+)/manifests/([^/]+)$`)

// movedTo returns where a redirect leads, or nil unless that is a manifest of a registry.
func (c *Client) movedTo(a answer) *MovedError {
	target, err := c.base.Parse(a.header.Get("Location"))
	if a.status/100 != 3 || err != nil || target.Scheme != "https" || target.User != nil {
		return nil
	}
	parts := manifestPath.FindStringSubmatch(target.Path)
	switch {
	case parts == nil:
		return nil
	case digestPattern.MatchString(parts[2]):
		return &MovedError{Host: target.Host, Image: parts[1] + "@" + parts[2]}
	}
	return &MovedError{Host: target.Host, Image: parts[1] + ":" + parts[2]}
}

// ThrottledError says that the registry answered a question about an image with status 429.
type ThrottledError struct {
	// RetryAfter is how long the registry asks to be left alone, or 0 if it does not say.
	RetryAfter time.Duration
}

func (*ThrottledError) Error() string { return "the registry answered with status 429" }

// Shape asks what an image is made of. It returns 2 manifests for an index, because a node also fetches the manifest
// of its platform, and otherwise 1. digest is that of ref, or "" if the registry does not say. If the registry has no
// such image, the error is ErrNoImage.
func (c *Client) Shape(ctx context.Context, ref string) (manifests int, digest string, err error) {
	image, err := c.Inspect(ctx, ref)
	return image.Manifests, image.Digest, err
}

// Image is what a HEAD tells about an image that the registry serves.
type Image struct {
	// Manifests and Digest are as in [Client.Shape].
	Manifests int
	Digest    string
	// NoLimit says that the answer had no rate limit header. That alone proves no exemption: the registry may have no
	// limit, or a proxy may strip the headers.
	NoLimit bool
}

// Inspect is [Client.Shape] with all that the answer tells.
func (c *Client) Inspect(ctx context.Context, ref string) (Image, error) {
	r, err := c.parse(ref)
	if err != nil {
		return Image{}, err
	}
	var image Image
	a, err := c.head(ctx, r)
	switch {
	case err != nil:
	case a.status == http.StatusNotFound:
		err = ErrNoImage
	case a.status == http.StatusForbidden && c.user != "":
		err = fmt.Errorf("%w (status 403): check that the account has pull permission", ErrDenied)
	case a.status == http.StatusForbidden:
		err = fmt.Errorf("%w (status 403)", ErrHidden)
	case a.status == http.StatusTooManyRequests:
		err = &ThrottledError{RetryAfter: quota.ParseHeader(joined(a.header), c.now()).RetryAfter}
	case a.status == http.StatusPreconditionFailed:
		err = ErrBlocked
	case c.movedTo(a) != nil:
		err = c.movedTo(a)
	case a.status != http.StatusOK:
		err = fmt.Errorf("the registry answered with status %d", a.status)
	default:
		image.Manifests, image.Digest, err = c.shape(r, a.header)
		image.NoLimit = !mentionsLimit(a.header)
	}
	if refused := a.status == http.StatusUnauthorized || a.status == http.StatusForbidden; err != nil && refused {
		err = &causedError{err.Error(), errors.Join(err, ErrRefused)}
	}
	if err != nil {
		return Image{}, fmt.Errorf("asking %s for the manifest of %s: %w", c.host, r.repository, err)
	}
	return image, nil
}

// mentionsLimit reports whether an answer has a header about a rate limit, even one that cannot be parsed.
// Docker-RateLimit-Source only names the client, and does not count.
func mentionsLimit(h http.Header) bool {
	for name := range h {
		name = strings.ReplaceAll(strings.ToLower(name), "-", "")
		if strings.Contains(name, "ratelimit") && name != "dockerratelimitsource" {
			return true
		}
	}
	return false
}

func (c *Client) shape(r manifest, h http.Header) (manifests int, digest string, err error) {
	mediaType, _, err := mime.ParseMediaType(h.Get("Content-Type"))
	if err != nil {
		return 0, "", errors.New("the answer has no content type")
	}
	switch t := types.MediaType(mediaType); {
	case t.IsIndex():
		manifests = 2
	case t.IsImage():
		manifests = 1
	case t.IsSchema1():
		return 0, "", ErrOldImage
	default:
		return 0, "", fmt.Errorf("%q is not the content type of a manifest", c.foreign(mediaType))
	}
	switch digest = h.Get("Docker-Content-Digest"); {
	case digest == "":
		digest = r.digest
	case !digestPattern.MatchString(digest):
		return 0, "", fmt.Errorf("%q is not a digest", c.foreign(digest))
	case r.digest != "" && digest != r.digest:
		return 0, "", fmt.Errorf("the answer is for another digest, %s", digest)
	}
	return manifests, digest, nil
}

// answer is the answer to a request. Its status is 0 if none came.
type answer struct {
	sent   time.Time
	status int
	header http.Header
	body   []byte
}

// request asks for something of a repository. path is below /v2/REPOSITORY/.
type request struct{ method, repository, path, query string }

func (c *Client) head(ctx context.Context, m manifest) (answer, error) {
	return c.ask(ctx, request{method: http.MethodHead, repository: m.repository, path: "manifests/" + m.name})
}

// ask sends a request, and a second one after a 401 if there is a way to log in.
func (c *Client) ask(ctx context.Context, r request) (answer, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	authorization := c.cached(r.repository)
	for again := false; ; again = true {
		a, err := c.askOnce(ctx, r, authorization)
		if err != nil || a.status != http.StatusUnauthorized {
			return a, err
		}
		c.drop(r.repository, authorization)
		switch {
		case again && c.user == "":
			return a, fmt.Errorf("%w (status 401): name a public repository, or provide credentials", ErrHidden)
		case again:
			return a, fmt.Errorf("%w (status 401): check the username, the password and the account's pull permission", ErrDenied)
		}
		authorization, err = c.logIn(ctx, r.repository, a.header.Values("WWW-Authenticate"))
		switch {
		case errors.Is(err, errPrivate):
			return answer{sent: a.sent, status: a.status}, err
		case err != nil:
			return answer{sent: a.sent}, err
		}
	}
}

// errPrivate: the registry tells nothing without a login, and we have none.
var errPrivate = errors.New("its rate limit cannot be read without credentials")

// logIn returns the authorization for a second try, by the ways to log in that the registry offers.
func (c *Client) logIn(ctx context.Context, repository string, fields []string) (string, error) {
	basic := false
	for _, ch := range parseChallenges(fields) {
		switch {
		case ch.scheme == "bearer" && ch.params["realm"] != "":
			return c.fetch(ctx, ch, repository)
		case ch.scheme == "basic":
			basic = true
		}
	}
	switch {
	case c.anonymous:
		return "", fmt.Errorf("the registry requires credentials (status 401): %w", errPrivate)
	case !basic:
		return "", errors.New("the registry requires credentials (status 401), but offers neither Bearer nor Basic authentication")
	case c.override:
		return "", errors.New("the endpoint requires a password (status 401), but credentials are never sent to an endpoint override")
	}
	req := &http.Request{Header: http.Header{}}
	req.SetBasicAuth(c.user, c.password)
	return req.Header.Get("Authorization"), nil
}

func (c *Client) askOnce(ctx context.Context, r request, authorization string) (answer, error) {
	u := *c.base
	u.Path = "/v2/" + r.repository + "/" + r.path
	u.RawQuery = r.query
	req, err := http.NewRequestWithContext(ctx, r.method, u.String(), http.NoBody)
	if err != nil {
		return answer{}, c.failed(err)
	}
	req.Header.Set("Accept", fmt.Sprintf("%s, %s, %s, %s", types.OCIImageIndex, types.DockerManifestList, types.OCIManifestSchema1, types.DockerManifestSchema2))
	if authorization != "" {
		req.Header.Set("Authorization", authorization)
	}
	a := answer{sent: c.now()}
	resp, err := c.send(req)
	if err != nil {
		_, credential, _ := strings.Cut(authorization, " ")
		return a, fmt.Errorf("no answer from %s: %w", u.Host, c.failed(err, credential))
	}
	defer func() { _ = resp.Body.Close() }()
	if r.method == http.MethodGet {
		if a.body, err = io.ReadAll(io.LimitReader(resp.Body, maxManifest)); err != nil {
			return a, fmt.Errorf("no answer from %s: %w", u.Host, c.failed(err))
		}
	}
	a.status, a.header = resp.StatusCode, resp.Header
	return a, nil
}

// send sends one request. It does not use http.Client, which would follow redirects.
func (c *Client) send(req *http.Request) (*http.Response, error) {
	req.Header.Set("User-Agent", c.agent)
	return c.transport.RoundTrip(req)
}

// joined returns headers as the parser wants them: a field that was sent several times is one list.
func joined(h http.Header) func(name string) string {
	return func(name string) string { return strings.Join(h.Values(name), ", ") }
}

// digestPattern matches a digest. Source: the OCI distribution specification.
var digestPattern = regexp.MustCompile(`^(sha256:[0-9a-f]{64}|sha384:[0-9a-f]{96}|sha512:[0-9a-f]{128})$`)

type manifest struct {
	repository string
	name       string // tag or digest
	digest     string // empty for a tag
}

// parse reads repository[:tag][@digest], with or without the host of the registry. The tag is latest by default.
func (c *Client) parse(s string) (manifest, error) {
	host, rest := core.RegistryHost(c.host), s
	if first, after, _ := strings.Cut(s, "/"); core.RegistryHost(strings.ToLower(first)) == host {
		rest = after
	}
	if host == core.DockerHub && !strings.Contains(rest, "/") {
		rest = "library/" + rest
	}
	ref, err := reference.Parse(host + "/" + rest)
	named, ok := ref.(reference.Named)
	if err != nil || !ok {
		return manifest{}, fmt.Errorf("%q is not a repository or image on %s", printable(s), c.host)
	}
	m := manifest{repository: reference.Path(named), name: "latest"}
	if tagged, ok := named.(reference.Tagged); ok {
		m.name = tagged.Tag()
	}
	if pinned, ok := named.(reference.Digested); ok {
		m.digest = pinned.Digest().String()
		m.name = m.digest
	}
	return m, nil
}

// maxText is how many bytes of a foreign text an error may repeat.
const maxText = 200

func printable(s string) string { return prose.Cut(s, maxText) }

// hasControl reports whether s has characters that no header may contain.
func hasControl(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r == 0x7f })
}

// foreign makes a text from a server printable, and removes secrets that the server may have repeated.
func (c *Client) foreign(s string, secrets ...string) string {
	if c.password != "" {
		secrets = append(secrets, c.password, base64.StdEncoding.EncodeToString([]byte(c.user+":"+c.password)))
	}
	for _, secret := range secrets {
		if secret != "" {
			s = strings.ReplaceAll(s, secret, "[redacted]")
		}
	}
	return printable(redact.Answer(s))
}

// causedError has a cause for errors.Is, and says only its own text.
type causedError struct {
	text  string
	cause error
}

func (e *causedError) Error() string { return e.text }
func (e *causedError) Unwrap() error { return e.cause }

// failed returns the error of a request. If its context ended it, it keeps that cause; other errors may contain text from
// the server, so only their cleaned text is kept.
func (c *Client) failed(err error, secrets ...string) error {
	switch text := c.foreign(err.Error(), secrets...); {
	case errors.Is(err, context.DeadlineExceeded):
		return &causedError{"no answer within " + c.timeout.String(), context.DeadlineExceeded}
	case errors.Is(err, context.Canceled):
		return &causedError{text, context.Canceled}
	default:
		return errors.New(text)
	}
}
