//go:build linux

package cluster

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"google.golang.org/grpc/test/bufconn"

	"github.com/pullpace/pace/test/registry"
)

// egressIP is the address from which nodes and Pace reach registries.
const egressIP = "192.0.2.1"

// registries is the test registry of the real cluster, on connections in memory.
type registries struct {
	server   *registry.Server
	listener *bufconn.Listener
}

func startRegistries(ctx context.Context, ca *registry.CA) (*registries, error) {
	server, err := registry.New(registry.Options{CA: ca})
	if err != nil {
		return nil, err
	}
	r := &registries{server: server, listener: bufconn.Listen(8 << 10)}
	go func() { _ = server.Serve(ctx, egressListener{r.listener}) }() // it ends with ctx
	return r, nil
}

func (r *registries) DialContext(ctx context.Context, _, _ string) (net.Conn, error) {
	return r.listener.DialContext(ctx)
}

func (r *registries) AddHost(config registry.HostConfig) (*registry.Host, error) {
	return r.server.AddHost(config)
}

func (r *registries) AddToken(config registry.TokenConfig) (*registry.TokenService, error) {
	return r.server.AddTokenService(config)
}

// push stores only a manifest, because no node downloads layers.
func (r *registries) push(ctx context.Context, image string) error {
	tag, err := name.NewTag(image)
	if err != nil {
		return fmt.Errorf("pushing %s: %w", image, err)
	}
	manifest := fmt.Appendf(nil, `{"schemaVersion":2,"mediaType":%q,"annotations":{"name":%q}}`, types.OCIManifestSchema1, image)
	request := httptest.NewRequestWithContext(ctx, http.MethodPut, "/v2/"+tag.RepositoryStr()+"/manifests/"+tag.TagStr(), bytes.NewReader(manifest))
	request.Header.Set("Content-Type", string(types.OCIManifestSchema1))
	response := httptest.NewRecorder()
	r.server.Host(tag.RegistryStr()).Store().Handler().ServeHTTP(response, request)
	if response.Code != http.StatusCreated {
		return fmt.Errorf("pushing %s: %s", image, response.Body)
	}
	return nil
}

// An egressListener lets the registry see every connection come from egressIP.
type egressListener struct {
	net.Listener
}

func (l egressListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return egressConn{conn}, err
}

type egressConn struct {
	net.Conn
}

func (egressConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(egressIP), Port: 40000} }
