//go:build linux

package distribution

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
)

// reachUpstream gives a cache a proxy that leads only to its upstream, whose name resolves only inside the test cluster.
func (r *Registry) reachUpstream() error {
	if r.options.Upstream == "" {
		return nil
	}
	proxy := httptest.NewServer(http.HandlerFunc(r.tunnel))
	r.cleanups = append(r.cleanups, func() error {
		proxy.Close()
		return nil
	})
	r.env = []string{"HTTPS_PROXY=" + proxy.URL, "SSL_CERT_FILE=" + r.path("upstream.pem")}
	return os.WriteFile(r.path("upstream.pem"), r.options.UpstreamCA, 0o600)
}

// tunnel answers a CONNECT request. The cache sees every error as a broken connection.
func (r *Registry) tunnel(w http.ResponseWriter, _ *http.Request) {
	cache, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer cache.Close()
	upstream, err := net.Dial("tcp", netip.AddrPortFrom(r.options.Address, 443).String())
	if err != nil {
		return
	}
	defer upstream.Close()
	_, _ = io.WriteString(cache, "HTTP/1.1 200 OK\r\n\r\n")
	go func() {
		_, _ = io.Copy(cache, upstream)
		_ = cache.Close()
	}()
	_, _ = io.Copy(upstream, cache)
}
