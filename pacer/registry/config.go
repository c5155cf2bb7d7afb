package registry

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http/httpproxy"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/redact"
)

// hubRegistry is the host to ask about Docker Hub.
const hubRegistry = "registry-1.docker.io"

// Config says which registry to ask, and with which login.
type Config struct {
	Host string // as in image references: "docker.io", "registry.example.com:5000"
	// Endpoint, if set, is the https URL of a host to ask instead, without path. No credentials are sent then,
	// neither there nor to a token service.
	Endpoint           string
	Username, Password string // both set, or both empty for an anonymous client
	CABundle           []byte // certificate authorities, as PEM, that are trusted besides those of the system
	// RealmHosts are hosts of more token services that may get the credentials, with a port unless it is 443.
	RealmHosts []string
	UserAgent  string           // "pace" unless set
	Timeout    time.Duration    // of a whole probe; 10 s unless set
	Proxy      Proxy            // none unless set; the environment does not count
	Clock      func() time.Time // time.Now unless set
	// Dial replaces the dialer, and a proxy with it.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Transport replaces the client's own connections, and with them CABundle, Proxy and Dial.
	Transport http.RoundTripper
}

// A Client asks one registry as one identity, on a new connection each time. It is safe for concurrent use.
type Client struct {
	host           string   // as in image references
	base           *url.URL // where requests go
	user, password string   // empty if another endpoint is asked
	realms         []string // host:port of allowed token services
	override       bool     // another endpoint is asked
	anonymous      bool     // the Config has no login
	agent          string
	timeout        time.Duration
	now            func() time.Time
	transport      http.RoundTripper

	mu           sync.Mutex
	tokens       map[string]token // by repository
	refused      error            // why a token service refused us
	refusedUntil time.Time        // until then we leave it alone
}

// DefaultRepository returns the repository that a registry has for probes, or "".
func DefaultRepository(host string) string {
	if isHub(host) {
		return "ratelimitpreview/test" // source: docs.docker.com/docker-hub/usage/pulls
	}
	return ""
}

func isHub(host string) bool { return core.RegistryHost(host) == core.DockerHub }

// New returns a client, and sends nothing. The error names all that is wrong, but never the password.
func New(cfg Config) (*Client, error) {
	host := strings.ToLower(cfg.Host)
	base, baseErr := baseURL(host, cfg.Endpoint)
	realms, realmErr := realmHosts(host, base, cfg.RealmHosts)
	tr, trErr := newTransport(cfg)
	if err := errors.Join(baseErr, realmErr, trErr, checkLogin(cfg)); err != nil {
		return nil, fmt.Errorf("configuring the registry client: %w", err)
	}
	c := &Client{
		host: host, base: base, realms: realms, override: cfg.Endpoint != "", anonymous: cfg.Username == "",
		user: cfg.Username, password: cfg.Password,
		agent: cmp.Or(cfg.UserAgent, "pace"), timeout: cmp.Or(cfg.Timeout, 10*time.Second), now: cfg.Clock,
		transport: tr, tokens: map[string]token{},
	}
	if cfg.Transport != nil {
		c.transport = cfg.Transport
	}
	if c.override {
		c.user, c.password = "", ""
	}
	if c.now == nil {
		c.now = time.Now
	}
	return c, nil
}

func checkLogin(cfg Config) error {
	var errs []error
	refuse := func(wrong bool, problem string) {
		if wrong {
			errs = append(errs, errors.New(problem))
		}
	}
	refuse((cfg.Username == "") != (cfg.Password == ""), "username and password must be given together")
	refuse(strings.Contains(cfg.Username, ":"), "the username must not contain a colon")
	refuse(hasControl(cfg.Username) || hasControl(cfg.Password), "username and password must not contain control characters (a trailing newline?)")
	refuse(hasControl(cfg.UserAgent), "the user agent must not contain control characters")
	refuse(cfg.Timeout < 0, "the timeout must not be negative, is "+cfg.Timeout.String())
	return errors.Join(errs...)
}

var hostPattern = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*|\[[0-9a-f:.]+\])(:[0-9]{1,5})?$`)

func baseURL(host, endpoint string) (*url.URL, error) {
	if !hostPattern.MatchString(host) {
		return nil, fmt.Errorf("%q is not a registry host such as docker.io or registry.example.com:5000", printable(redact.Value(host)))
	}
	if endpoint == "" {
		if isHub(host) {
			host = hubRegistry
		}
		return &url.URL{Scheme: "https", Host: host}, nil
	}
	// The error does not repeat the endpoint, which may contain a password.
	u, err := url.Parse(endpoint)
	httpsHost := err == nil && u.Scheme == "https" && namesOnlyHost(u)
	if !httpsHost || u.User != nil {
		return nil, errors.New("the endpoint must be of the form https://host or https://host:port, without user, path or query")
	}
	return &url.URL{Scheme: "https", Host: strings.ToLower(u.Host)}, nil
}

// namesOnlyHost reports whether a URL has a valid host, and neither path nor query.
func namesOnlyHost(u *url.URL) bool {
	nothingElse := strings.Trim(u.Path, "/") == "" && u.RawQuery == "" && u.Fragment == ""
	return nothingElse && hostPattern.MatchString(strings.ToLower(u.Host))
}

// realmHosts lists the token services that may get the credentials, with their ports.
func realmHosts(host string, base *url.URL, more []string) ([]string, error) {
	own := []string{host}
	switch {
	case isHub(host):
		own = []string{hubRegistry, "auth.docker.io"}
	case host == "registry.gitlab.com": // source: docs.gitlab.com/user/gitlab_com, "Container registry"
		own = append(own, "gitlab.com")
	}
	if base != nil {
		own = append(own, base.Host)
	}
	for _, h := range more {
		h = strings.ToLower(h)
		if !hostPattern.MatchString(h) {
			return nil, fmt.Errorf("%q is not a host of a token service such as auth.example.com", printable(h))
		}
		own = append(own, h)
	}
	for i, h := range own {
		own[i] = withPort(h)
	}
	return own, nil
}

// withPort adds the port of https if a host has none.
func withPort(host string) string {
	if i := strings.LastIndexByte(host, ':'); i < 0 || strings.HasSuffix(host, "]") {
		return host + ":443"
	}
	return host
}

// newTransport returns a transport that sends each request once, on a connection of its own. On a reused connection
// that turns out to be dead the request would be sent again, and we would not notice that our address has changed.
func newTransport(cfg Config) (*http.Transport, error) {
	tr := &http.Transport{
		DisableKeepAlives:      true,
		DisableCompression:     true,
		MaxResponseHeaderBytes: 32 << 10, // an answer has a few hundred bytes
		TLSClientConfig:        &tls.Config{MinVersion: tls.VersionTLS12},
	}
	switch {
	case cfg.Dial != nil:
		tr.DialContext = cfg.Dial
	case cfg.Proxy != nil:
		tr.Proxy = func(r *http.Request) (*url.URL, error) { return cfg.Proxy(r.URL) }
	}
	if len(cfg.CABundle) == 0 {
		return tr, nil
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool()
	}
	if !pool.AppendCertsFromPEM(cfg.CABundle) {
		return nil, errors.New("the CA bundle contains no certificate in PEM format")
	}
	tr.TLSClientConfig.RootCAs = pool
	return tr, nil
}

// Proxy returns the proxy for a request. A nil Proxy, or a nil URL, means none.
type Proxy func(*url.URL) (*url.URL, error)

// ParseProxy reads settings as in HTTPS_PROXY and NO_PROXY. An empty address means no proxy. We use only https, which
// goes through a tunnel, so a proxy learns the names of hosts but not what we send to them.
func ParseProxy(address, except string) (Proxy, error) {
	if address == "" {
		return nil, nil
	}
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	// The error does not repeat the address, which may contain a password.
	u, err := url.Parse(address)
	if err != nil || !slices.Contains([]string{"http", "https"}, u.Scheme) || !namesOnlyHost(u) {
		return nil, errors.New("the proxy must be of the form http://host:port or https://host:port")
	}
	if u.User != nil {
		return nil, errors.New("the proxy URL must not contain a password, because everyone who can read the Deployment would see it")
	}
	if hasControl(except) {
		return nil, errors.New("the hosts without a proxy must not contain control characters")
	}
	config := httpproxy.Config{HTTPSProxy: u.String(), NoProxy: except}
	return config.ProxyFunc(), nil
}
