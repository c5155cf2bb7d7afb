//go:build linux

package distribution

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"text/template"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/pullpace/pace/test/cluster/binaries"
	"github.com/pullpace/pace/test/cluster/images"
)

// Options configure a registry.
type Options struct {
	// Name is its DNS name. The caller makes the name resolve.
	Name string
	// Address is where nginx listens, on a free port. Distribution listens only on a Unix socket.
	Address netip.Addr
	// Certificate is for Name.
	Certificate *tls.Certificate
	// LogsDir receives the logs of both programs.
	LogsDir string
	// Upstream makes the registry a pull-through cache of a host that listens on port 443 of Address. UpstreamCA is its CA in PEM format.
	Upstream   string
	UpstreamCA []byte
}

// Registry is a running registry.
type Registry struct {
	options  Options
	dir      string
	address  netip.AddrPort
	env      []string
	cleanups []func() error
}

// Start starts a registry without a rate limit. The caller must call Stop, unless Start fails.
func Start(ctx context.Context, o Options) (*Registry, error) {
	r := &Registry{options: o}
	if err := r.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("starting the registry %s: %w", o.Name, err), r.Stop())
	}
	return r, nil
}

func (r *Registry) start(ctx context.Context) error {
	// Depending on the release, the program is in nginx-light or in nginx.
	files, err := binaries.Debian(ctx, "docker-registry", "nginx-light", "nginx")
	if err != nil {
		return err
	}
	if r.dir, err = os.MkdirTemp("", "pace-distribution-"); err != nil {
		return err
	}
	r.cleanups = append(r.cleanups, func() error { return os.RemoveAll(r.dir) })
	if r.address, err = freePort(r.options.Address); err != nil {
		return err
	}
	err = errors.Join(r.reachUpstream(), r.writeCertificate(), r.writeConfig("distribution.yaml", distributionConfig), r.writeConfig("nginx.conf", nginxConfig))
	if err != nil {
		return err
	}
	err = r.launch(ctx, "unix", r.path("distribution.sock"), filepath.Join(files, "usr/bin/docker-registry"), "serve", r.path("distribution.yaml"))
	if err != nil {
		return err
	}
	return r.launch(ctx, "tcp", r.address.String(), filepath.Join(files, "usr/sbin/nginx"), "-p", r.dir, "-c", r.path("nginx.conf"))
}

// Stop ends both programs and removes everything but their logs.
func (r *Registry) Stop() error {
	var errs []error
	for _, cleanup := range slices.Backward(r.cleanups) {
		errs = append(errs, cleanup())
	}
	r.cleanups = nil
	return errors.Join(errs...)
}

// Host returns the registry's name and port, as image references have them.
func (r *Registry) Host() string { return fmt.Sprintf("%s:%d", r.options.Name, r.address.Port()) }

// Push stores an image or an index. It bypasses nginx, so it is neither throttled nor logged.
func (r *Registry) Push(ctx context.Context, ref string, image remote.Taggable) error {
	transport := &http.Transport{DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", r.path("distribution.sock"))
	}}
	defer transport.CloseIdleConnections()
	return images.Push(ctx, ref, image, transport)
}

// Throttle turns the rate limit on. Pulls beyond it get a 429 without Retry-After or rate limit headers.
func (r *Registry) Throttle() error { return os.WriteFile(r.path(throttledFile), nil, 0o600) }

// ThrottleRequests turns on a rate limit that counts every request to the registry's API, including HEADs and those without a token.
func (r *Registry) ThrottleRequests() error { return os.WriteFile(r.path(requestsFile), nil, 0o600) }

// RequireTokens makes the registry answer 401 until a client has fetched an anonymous token, as most public registries do.
func (r *Registry) RequireTokens() error { return os.WriteFile(r.path(tokensFile), nil, 0o600) }

// Fail makes the registry answer every request with 503.
func (r *Registry) Fail() error { return os.WriteFile(r.path(downFile), nil, 0o600) }

// Counts are numbers of responses.
type Counts struct {
	// Pulls is the number of manifests served.
	Pulls int
	// Throttled is the number of 429s, and Unavailable that of 503s. containerd repeats a throttled request, so one
	// failed pull causes several 429s.
	Throttled, Unavailable int
}

// Since returns the responses that were added after earlier was counted.
func (c Counts) Since(earlier Counts) Counts {
	return Counts{Pulls: c.Pulls - earlier.Pulls, Throttled: c.Throttled - earlier.Throttled, Unavailable: c.Unavailable - earlier.Unavailable}
}

// Count counts the responses to all clients in nginx's access log.
func (r *Registry) Count() (Counts, error) {
	var counts Counts
	log, err := os.ReadFile(r.log("access"))
	for line := range strings.Lines(string(log)) {
		switch {
		case strings.HasPrefix(line, "429 "):
			counts.Throttled++
		case strings.HasPrefix(line, "503 "):
			counts.Unavailable++
		case strings.HasPrefix(line, "200 GET ") && strings.Contains(line, "/manifests/"):
			counts.Pulls++
		}
	}
	return counts, err
}

func (r *Registry) path(name string) string { return filepath.Join(r.dir, name) }

func (r *Registry) log(name string) string {
	return filepath.Join(r.options.LogsDir, r.options.Name+"-"+name+".log")
}

func freePort(address netip.Addr) (netip.AddrPort, error) {
	listener, err := net.Listen("tcp", netip.AddrPortFrom(address, 0).String())
	if err != nil {
		return netip.AddrPort{}, err
	}
	defer listener.Close()
	return netip.ParseAddrPort(listener.Addr().String())
}

func (r *Registry) writeCertificate() error {
	key, err := x509.MarshalPKCS8PrivateKey(r.options.Certificate.PrivateKey)
	if err != nil {
		return err
	}
	var content []byte
	for _, certificate := range r.options.Certificate.Certificate {
		content = append(content, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})...)
	}
	content = append(content, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	return os.WriteFile(r.path("tls.pem"), content, 0o600)
}

func (r *Registry) writeConfig(name, text string) error {
	// nginx would resolve a relative path against its own folder.
	accessLog, err := filepath.Abs(r.log("access"))
	if err != nil {
		return err
	}
	var content strings.Builder
	values := map[string]any{
		"Dir": r.dir, "Address": r.address, "AccessLog": accessLog, "Upstream": r.options.Upstream,
		"PerMinute": perMinute, "Burst": burst, "RequestsPerMinute": RequestsPerMinute, "RequestBurst": RequestBurst,
	}
	if err := template.Must(template.New(name).Parse(text)).Execute(&content, values); err != nil {
		return err
	}
	return os.WriteFile(r.path(name), []byte(content.String()), 0o600)
}

// launch starts a program and waits until it accepts connections at an address.
func (r *Registry) launch(ctx context.Context, network, address, program string, args ...string) error {
	name := filepath.Base(program)
	log, err := os.Create(r.log(name))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(program, args...)
	cmd.Env = append([]string{}, r.env...) // Distribution reads settings from its environment
	cmd.Stdout = log
	cmd.Stderr = log
	ended, err := startBound(cmd)
	if err != nil {
		return err
	}
	r.cleanups = append(r.cleanups, func() error {
		err := cmd.Process.Kill()
		<-ended
		if err != nil {
			return fmt.Errorf("%s ended by itself, see %s: %w", name, log.Name(), err)
		}
		return nil
	})
	for {
		if conn, err := new(net.Dialer).DialContext(ctx, network, address); err == nil {
			return conn.Close()
		}
		select {
		case err := <-ended:
			return fmt.Errorf("%s did not start: %v", name, err)
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s to listen: %w", name, context.Cause(ctx))
		case <-time.After(50 * time.Millisecond):
		}
	}
}
