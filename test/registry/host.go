package registry

import (
	"errors"
	"fmt"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/pullpace/pace/test/registry/dialect"
	"github.com/pullpace/pace/test/registry/limit"
)

// ChildFree is how long after a pull of an index the manifests in it are free, by digest and for the same identity.
const ChildFree = 5 * time.Minute

// Auth is how clients log in to a host.
type Auth string

// The ways to log in. BearerAuth needs a token service.
const (
	NoAuth     Auth = ""
	BearerAuth Auth = "Bearer"
	BasicAuth  Auth = "Basic"
)

// A HostConfig describes a registry host.
type HostConfig struct {
	// Name and Aliases are host names as in the Host header. Without a port they match any port.
	Name    string
	Aliases []string
	// Store has the host's images. nil: a new one.
	Store    *Store
	Limiters []Limiter
	Dialect  dialect.Dialect
	Denial   Denial
	Auth     Auth
	Token    *TokenService
	// Accounts are the passwords for BasicAuth, by user.
	Accounts map[string]string
	// Path comes before /v2/ in addresses: Nexus has /repository/NAME, Artifactory /artifactory/api/docker/NAME.
	Path string
	// Storage is the host to which requests for layers are redirected. Empty: this host sends them itself.
	Storage string
	// Bucket makes this host such a storage. It serves layers, at the addresses that registries redirect to, and nothing
	// else.
	Bucket bool
	// Private are patterns for path.Match. Matching repositories need an account.
	Private []string
}

// DockerHub returns a host that behaves as Docker Hub does. anonymous is the limit of each address, account that of each
// account. 0 lets nobody pull. With a nil token service the host asks for no login.
func DockerHub(token *TokenService, anonymous, account int64, window time.Duration) HostConfig {
	rolling := func(n int64) limit.Spec { return limit.Spec{Kind: limit.RollingLog, Limit: n, Window: window} }
	c := HostConfig{
		Name:    "registry-1.docker.io",
		Aliases: []string{"docker.io", "index.docker.io"},
		Limiters: []Limiter{
			{Spec: rolling(anonymous), Per: PerEgressIP, For: OnlyAnonymous},
			{Spec: rolling(account), Per: PerAccount, For: OnlyAuthenticated},
		},
		Dialect: dialect.DockerHub,
		Denial:  HubDenial(),
		Token:   token,
	}
	if token != nil {
		c.Auth = BearerAuth
	}
	return c
}

// A Host is one registry of a server. Its methods may be called while it serves.
type Host struct {
	*front
	config HostConfig
	// children has until when a manifest is free for an identity. The lock of front guards it.
	children map[child]time.Time
}

// child is a manifest in an index that an identity pulled.
type child struct{ identity, repo, digest string }

func newHost(s *Server, c HostConfig) (*Host, error) {
	switch {
	case c.Name == "":
		return nil, errors.New("it has no name")
	case c.Auth == BearerAuth && c.Token == nil:
		return nil, errors.New("login by Bearer needs a token service")
	}
	for _, p := range c.Private {
		if _, err := path.Match(p, ""); err != nil {
			return nil, fmt.Errorf("private pattern %q: %w", p, err)
		}
	}
	if c.Store == nil {
		c.Store = NewStore("")
	}
	f, err := newFront(s, c.Name, c.Limiters)
	if err != nil {
		return nil, err
	}
	f.dialect, f.denial = c.Dialect, c.Denial
	return &Host{front: f, config: c, children: map[child]time.Time{}}, nil
}

// Name returns the host's name, not its aliases.
func (h *Host) Name() string { return h.name }

// Store returns the store that has the host's images.
func (h *Host) Store() *Store { return h.config.Store }

func (h *Host) serve(x *exchange) {
	if h.config.Path != "" || h.config.Bucket {
		x.r = x.r.Clone(x.r.Context())
		x.r.URL.Path = h.inside(x.r.URL.Path)
	}
	x.call = classify(x.r)
	id, challenge := h.authenticate(x)
	x.id = id
	switch {
	case h.endedByFault(x, challenge != nil):
	case challenge != nil:
		h.challenge(x, challenge)
	case x.r.Method != http.MethodGet && x.r.Method != http.MethodHead:
		res := &answer{status: http.StatusMethodNotAllowed, header: http.Header{}}
		res.protocolError("UNSUPPORTED", "images are pushed through the store of the test registry")
		h.judge(x, meteredRequest{id: id, kind: x.call.kind, repo: x.call.repo, challenged: true}, res)
	case x.call.kind == ManifestGET || x.call.kind == ManifestHEAD:
		h.manifest(x)
	case x.call.kind == Blob && h.config.Storage != "":
		h.sendAway(x)
	default:
		h.stream(x)
	}
}

// bucketPath is the path of a layer in a storage. It has the first two digits of the digest, then the whole digest.
const bucketPath = "/registry-v2/docker/registry/v2/blobs/sha256/%.2s/%s/data"

// inside translates a requested path into that of the store. It returns "/", which the store does not have, if the
// requested path names nothing here.
func (h *Host) inside(asked string) string {
	if h.config.Bucket {
		if parts := strings.Split(asked, "/"); len(parts) == 10 && asked == fmt.Sprintf(bucketPath, parts[8], parts[8]) {
			return "/v2/layers/blobs/sha256:" + parts[8]
		}
		return "/"
	}
	if rest, ok := strings.CutPrefix(asked, h.config.Path+"/v2"); ok {
		return "/v2" + rest
	}
	return "/"
}

// sendAway redirects a request for a layer to the storage.
func (h *Host) sendAway(x *exchange) {
	digest := strings.TrimPrefix(x.call.reference, "sha256:")
	res := &answer{status: http.StatusTemporaryRedirect, header: http.Header{}}
	res.header.Set("Location", "https://"+h.config.Storage+fmt.Sprintf(bucketPath, digest, digest)+"?Expires=1786708800&Signature=x")
	h.judge(x, meteredRequest{id: x.id, kind: x.call.kind, repo: x.call.repo}, res)
}

func (h *Host) challenge(x *exchange, res *answer) {
	h.mu.Lock()
	h.dialect.WriteSource(res.header, x.id.String())
	h.mu.Unlock()
	h.judge(x, meteredRequest{id: x.id, kind: x.call.kind, repo: x.call.repo, challenged: true}, res)
}

// manifest answers from the store, if the limiters allow it.
func (h *Host) manifest(x *exchange) {
	res := h.config.Store.fetch(x.r)
	req := meteredRequest{id: x.id, kind: x.call.kind, repo: x.call.repo, notFound: res.status != http.StatusOK}
	h.mu.Lock()
	until, ok := h.children[child{x.id.String(), x.call.repo, x.call.reference}]
	h.mu.Unlock()
	req.freeChild = ok && x.call.byDigest() && !x.now.After(until)
	h.judge(x, req, res)
}

// judge sends res if the limiters allow the request, and a refusal if not.
func (h *Host) judge(x *exchange, req meteredRequest, res *answer) {
	h.mu.Lock()
	x.verdict = h.meter.judge(x.now, req)
	if x.verdict.denied {
		h.refused(x)
		return
	}
	if x.call.kind == ManifestGET && !req.challenged {
		for _, digest := range res.children() {
			h.children[child{x.id.String(), x.call.repo, digest}] = x.now.Add(ChildFree)
		}
	}
	if !req.challenged || !h.dialect.ManifestsOnly() {
		h.addHeaders(x, res.header)
	}
	h.record(x, res.status)
	h.mu.Unlock()
	defer h.release(x)
	h.send(x, res)
}

// stream answers straight from the store, without a copy in memory. It is for everything but manifests.
func (h *Host) stream(x *exchange) {
	h.mu.Lock()
	x.verdict = h.meter.judge(x.now, meteredRequest{id: x.id, kind: x.call.kind, repo: x.call.repo})
	if x.verdict.denied {
		h.refused(x)
		return
	}
	h.mu.Unlock()
	defer h.release(x)
	w := x.writer()
	h.config.Store.stream(&headWriter{ResponseWriter: w, onHeader: func(status int) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.addHeaders(x, w.Header())
		h.record(x, status)
	}}, x.r)
}

func (h *Host) release(x *exchange) {
	h.mu.Lock()
	defer h.mu.Unlock()
	x.verdict.release()
}

// authenticate returns who sends the request. If that login is not enough, it also returns the 401 to answer with.
func (h *Host) authenticate(x *exchange) (Identity, *answer) {
	id := x.id
	switch h.config.Auth {
	case BearerAuth:
		token, ok := strings.CutPrefix(x.r.Header.Get("Authorization"), "Bearer ")
		account, valid := h.config.Token.accountFor(token, x.now)
		if !ok || !valid {
			return id, h.unauthorized(x, "")
		}
		id.Account = account
	case BasicAuth:
		user, password, ok := x.r.BasicAuth()
		if want, known := h.config.Accounts[user]; !ok || !known || want != password {
			return id, h.unauthorized(x, "")
		}
		id.Account = user
	}
	if id.Account == "" && h.private(x.call.repo) {
		return id, h.unauthorized(x, `,error="insufficient_scope"`)
	}
	return id, nil
}

func (h *Host) private(repo string) bool {
	for _, p := range h.config.Private {
		if ok, _ := path.Match(p, repo); ok { // newHost has checked the patterns
			return true
		}
	}
	return false
}

func (h *Host) unauthorized(x *exchange, extra string) *answer {
	res := &answer{status: http.StatusUnauthorized, header: http.Header{}}
	value := fmt.Sprintf("Basic realm=%q", h.name)
	if t := h.config.Token; t != nil && h.config.Auth == BearerAuth {
		value = fmt.Sprintf("Bearer realm=%q,service=%q", t.config.Realm, t.config.Service)
		if x.call.repo != "" {
			value += fmt.Sprintf(",scope=%q", "repository:"+x.call.repo+":pull")
		}
		value += extra
	}
	res.header.Set("WWW-Authenticate", value)
	res.header.Set("Docker-Distribution-API-Version", "registry/2.0")
	res.protocolError("UNAUTHORIZED", "authentication required")
	return res
}
