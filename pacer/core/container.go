package core

// The names of the containers that service meshes inject.
const (
	IstioProxy   = "istio-proxy"
	LinkerdProxy = "linkerd-proxy"
)

// IsMeshProxy reports whether a container is the proxy of a service mesh, by its name.
func IsMeshProxy(container string) bool { return container == IstioProxy || container == LinkerdProxy }

// MayBeMain reports whether a pod that does not name its main container may exist for the sake of one of its containers. That may
// be any but the proxy of a service mesh. The order proves nothing: a log shipper that cannot pull may stand before a worker that runs.
func MayBeMain(container string, containers int) bool {
	return !IsMeshProxy(container) || containers == 1 // a gateway has only the proxy
}
