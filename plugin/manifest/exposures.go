package manifest

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
)

// Exposures are the objects that give pods an address. They tell which workload serves a registry's host.
type Exposures struct {
	services []corev1.Service
	routes   []route
	// listeners has the host names of each Gateway, for the routes that have none of their own.
	listeners map[string][]string
}

// route sends the requests for some host names to Services.
type route struct {
	hosts, gateways []string
	backends        []backend
}

// backend names a Service. An empty namespace is the default one.
type backend struct{ namespace, name string }

// routeKinds matches the kinds of Kubernetes, the Gateway API, OpenShift, Traefik, Istio, Contour, NGINX, APISIX and Emissary that route by host.
var routeKinds = regexp.MustCompile(`^(Ingress|IngressRoute(TCP)?|(HTTP|GRPC|TLS|TCP|Apisix)?Route|VirtualService|VirtualServer|HTTPProxy|Mapping)$`)

// add notes what an object exposes, if anything.
func (e *Exposures) add(u *unstructured.Unstructured) {
	spec, _ := u.Object["spec"].(map[string]any)
	switch kind := u.GetKind(); {
	case u.GroupVersionKind().GroupKind().String() == "Service":
		_, _ = decodeInto(&e.services, u) // validation reports its mistakes
	case kind == "Gateway":
		if e.listeners == nil {
			e.listeners = map[string][]string{}
		}
		e.listeners[u.GetName()] = append(e.listeners[u.GetName()], routeIn(spec, "").hosts...)
	case kind == "Ingress": // each of its rules has its own host
		rules, _ := spec["rules"].([]any)
		for _, rule := range rules {
			r := routeIn(rule, u.GetNamespace())
			if len(r.backends) == 0 {
				r.backends = routeIn(spec["defaultBackend"], u.GetNamespace()).backends
			}
			e.routes = append(e.routes, r)
		}
	case routeKinds.MatchString(kind):
		e.routes = append(e.routes, routeIn(spec, u.GetNamespace()))
	}
}

// traefikHost matches a host name in a rule of Traefik, such as Host(`registry.example.com`).
var traefikHost = regexp.MustCompile("`([^`/]+)`")

// routeIn collects the host names and Services in a part of an object. All kinds of routes call them by a few field names.
func routeIn(part any, namespace string) (r route) {
	var walk func(value any, parent, field, namespace string)
	walk = func(value any, parent, field, namespace string) {
		switch value := value.(type) {
		case []any:
			for _, item := range value {
				walk(item, parent, field, namespace)
			}
		case map[string]any:
			own, _ := value["namespace"].(string)
			for key, child := range value {
				walk(child, field, key, cmp.Or(own, namespace))
			}
		case string:
			r.note(parent, field, value, namespace)
		}
	}
	walk(part, "", "", namespace)
	return r
}

func (r *route) note(parent, field, value, namespace string) {
	switch {
	case field == "name" && parent == "parentRefs":
		r.gateways = append(r.gateways, value)
	case field == "name" && slices.Contains([]string{"service", "services", "backendRefs", "to", "alternateBackends"}, parent),
		field == "serviceName", field == "service", field == "host" && parent == "destination":
		name, domain, _ := strings.Cut(hostName(value), ".") // as in registry.infra.svc:5000
		own, _, _ := strings.Cut(domain, ".")
		r.backends = append(r.backends, backend{namespace: cmp.Or(own, namespace), name: name})
	case slices.Contains([]string{"host", "hosts", "hostname", "hostnames", "fqdn"}, field):
		r.hosts = append(r.hosts, value)
	case field == "match":
		for _, match := range traefikHost.FindAllStringSubmatch(value, -1) {
			r.hosts = append(r.hosts, match[1])
		}
	}
}

// Serves reports whether a pod answers at a registry's host, such as 127.0.0.1:30500. namespace is that of objects which name none.
func (e Exposures) Serves(pod *corev1.Pod, host, namespace string) bool {
	name, port := hostName(host), portOf(host)
	if mayBeNode(name) && listensOnNode(&pod.Spec, port) {
		return true
	}
	return slices.ContainsFunc(e.services, func(s corev1.Service) bool {
		s.Namespace = cmp.Or(s.Namespace, namespace)
		selects := s.Namespace == pod.Namespace && len(s.Spec.Selector) > 0 && labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels))
		return selects && (hasAddress(&s, name, port) || e.routesTo(&s, name, namespace))
	})
}

func hostName(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		return name
	}
	return host
}

// portOf returns the port of a host, or 0 if it names none.
func portOf(host string) int32 {
	_, text, _ := net.SplitHostPort(host)
	port, _ := strconv.ParseInt(text, 10, 32)
	return int32(port)
}

// mayBeNode reports whether a name can be that of a node: a loopback or private address.
func mayBeNode(name string) bool {
	ip := net.ParseIP(name)
	return name == "localhost" || strings.HasSuffix(name, ".localhost") || ip.IsLoopback() || ip.IsPrivate()
}

func listensOnNode(spec *corev1.PodSpec, port int32) bool {
	return port != 0 && slices.ContainsFunc(spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool {
			return p.HostPort == port || spec.HostNetwork && p.ContainerPort == port
		})
	})
}

// hasAddress reports whether a Service itself has a name or an IP. A node port counts under any name, because manifests do not
// tell what the nodes are called.
func hasAddress(s *corev1.Service, name string, port int32) bool {
	if port != 0 && slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.NodePort == port }) {
		return true
	}
	inCluster := s.Name + "." + s.Namespace
	addresses := slices.Concat([]string{s.Name, inCluster, s.Spec.ClusterIP, s.Spec.LoadBalancerIP}, s.Spec.ClusterIPs, s.Spec.ExternalIPs)
	for _, ingress := range s.Status.LoadBalancer.Ingress {
		addresses = append(addresses, ingress.IP, ingress.Hostname)
	}
	for _, value := range s.Annotations { // ExternalDNS, MetalLB and others take names and IPs there
		for item := range strings.SplitSeq(value, ",") {
			addresses = append(addresses, strings.TrimSuffix(strings.TrimSpace(item), "."))
		}
	}
	return slices.Contains(addresses, name) || strings.HasPrefix(name+".", inCluster+".svc.")
}

func (e Exposures) routesTo(s *corev1.Service, name, namespace string) bool {
	isService := func(b backend) bool { return b.name == s.Name && cmp.Or(b.namespace, namespace) == s.Namespace }
	matches := func(host string) bool {
		domain, isWildcard := strings.CutPrefix(host, "*.")
		return strings.EqualFold(host, name) || isWildcard && strings.HasSuffix(name, "."+domain)
	}
	listens := func(gateway string) bool { return slices.ContainsFunc(e.listeners[gateway], matches) }
	return slices.ContainsFunc(e.routes, func(r route) bool {
		return slices.ContainsFunc(r.backends, isService) &&
			(slices.ContainsFunc(r.hosts, matches) || len(r.hosts) == 0 && slices.ContainsFunc(r.gateways, listens))
	})
}
