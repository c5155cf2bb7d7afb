package registry

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"

	"github.com/pullpace/pace/test/inprocess"
)

// Client returns a client in the same process. The server sees its requests come from the source address, such as
// 192.0.2.1 or 192.0.2.1:4711. It opens no socket and works in a testing/synctest bubble. Close the bodies of its
// responses.
func (s *Server) Client(source string) *http.Client {
	return &http.Client{Transport: s.Transport(source)}
}

// Transport returns the transport of Client.
func (s *Server) Transport(source string) http.RoundTripper {
	if _, _, err := net.SplitHostPort(source); err != nil {
		source = net.JoinHostPort(source, "40000")
	}
	return &inprocess.Transport{Source: source, Handler: func(*http.Request) (http.Handler, error) { return s, nil }}
}

// PushTransport returns a transport to the stores of all hosts, by name or alias. It needs no login and meets no limit
// and no fault; nothing is logged.
func (s *Server) PushTransport() http.RoundTripper {
	return &inprocess.Transport{Source: "127.0.0.1:40000", Handler: func(r *http.Request) (http.Handler, error) {
		for _, name := range s.names(r) {
			if h := s.Host(name); h != nil {
				return h.Store().Handler(), nil
			}
		}
		return nil, fmt.Errorf("the test registry has no host %q", r.Host)
	}}
}

// ClientAt returns a client that trusts the server's CA and finds every host at addr, where Serve listens. The source is
// the local IP address to dial from, such as 127.0.0.2. Empty: the system chooses.
func (s *Server) ClientAt(addr net.Addr, source string) (*http.Client, error) {
	dialer := &net.Dialer{}
	if source != "" {
		ip := net.ParseIP(source)
		if ip == nil {
			return nil, fmt.Errorf("source %q is not an IP address", source)
		}
		dialer.LocalAddr = &net.TCPAddr{IP: ip}
	}
	return &http.Client{Transport: &http.Transport{
		DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return dialer.DialContext(ctx, network, addr.String())
		},
		TLSClientConfig:   &tls.Config{RootCAs: s.CA().Pool(), MinVersion: tls.VersionTLS12},
		ForceAttemptHTTP2: s.options.HTTP2,
	}}, nil
}
