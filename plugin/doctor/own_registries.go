package doctor

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/plugin/lists"
)

// A registry or a cache may run in the cluster that pulls from it. This file finds the pods behind its address.

// endpoint is the address of a registry.
type endpoint struct {
	name string // a host name or an IP address
	port int32
}

func endpointOf(address string) endpoint {
	name, port, err := net.SplitHostPort(address)
	if err != nil {
		return endpoint{name: strings.Trim(address, "[]"), port: 443}
	}
	number, _ := strconv.ParseUint(port, 10, 16) // no Service has port 0
	return endpoint{name: name, port: int32(number)}
}

// isLocal reports whether each node reaches itself at the address.
func (a endpoint) isLocal() bool {
	ip, err := netip.ParseAddr(a.name)
	return a.name == "localhost" || strings.HasSuffix(a.name, ".localhost") || err == nil && (ip.IsLoopback() || ip.IsUnspecified())
}

// address returns where the failed request went.
func (f failure) address() string {
	if f.Mirrored {
		return cmp.Or(f.Failure.Host, f.host)
	}
	return f.host
}

// foundNoServer reports whether a pull fails as it would if no pod were behind its address.
func (f failure) foundNoServer() bool {
	return f.ongoing && slices.Contains([]feedback.Class{feedback.Localhost, feedback.Reset, feedback.Timeout, feedback.Mirror, feedback.NodeNetwork}, f.Class)
}

// stoppedRegistry is a workload that should serve an address, and does not.
type stoppedRegistry struct {
	name string // empty if there is no such workload
	// own is its pull from the address that it serves itself. It is nil if the workload is down for another reason.
	own *failure
}

func (r stoppedRegistry) explain(fault feedback.Fault) feedback.Fault {
	fault.Part = feedback.AtRegistry
	fault.Cause = "the cause is " + r.name + ", which serves that address and has no Ready pod"
	fault.Remedy = "find out why " + r.name + " is not Ready. The other pods start by themselves once it is"
	if r.own != nil {
		fault.Cause = "the cause is " + r.name + ", which serves that address and waits for its own image from there"
		fault.Remedy = "give " + r.name + " an image that does not depend on " + r.own.address() + ", or load " + string(r.own.image) + " onto " + r.own.node +
			" (`ctr -n k8s.io images import FILE`). The other pods then start by themselves"
	}
	return fault
}

// servers are the stopped workloads behind one address.
type servers struct {
	ofService  stoppedRegistry
	onHostPort map[string]stoppedRegistry // by node, for a local address
}

func (e *exam) stoppedRegistryOf(f failure) stoppedRegistry {
	if !f.foundNoServer() {
		return stoppedRegistry{}
	}
	s := e.serversOf(f.address())
	return cmp.Or(s.onHostPort[f.node], s.ofService)
}

func (e *exam) findServers(address string) servers {
	at := endpointOf(address)
	found := servers{onHostPort: map[string]stoppedRegistry{}}
	waiting := map[*corev1.Pod]stoppedRegistry{}
	for i, f := range e.allFailures {
		if f.named == nil || !f.foundNoServer() || f.address() != address {
			continue
		}
		r := stoppedRegistry{name: workloadName(f.owner), own: &e.allFailures[i]}
		waiting[f.named] = r
		switch {
		case !hasHostPort(f.named, at.port):
		case at.isLocal():
			found.onHostPort[f.node] = r
		case hasAddress(e.nodes[f.node], at.name):
			found.ofService = r
		}
	}
	for _, service := range e.servicesAt(at) {
		found.ofService = cmp.Or(found.ofService, e.stoppedBehind(service, waiting))
	}
	return found
}

// stoppedBehind returns the workload of a Service without a Ready pod. waiting are the pods that pull from the Service.
func (e *exam) stoppedBehind(service *corev1.Service, waiting map[*corev1.Pod]stoppedRegistry) stoppedRegistry {
	selector := labels.SelectorFromValidatedSet(service.Spec.Selector)
	var pods []*corev1.Pod
	for i := range e.Pods {
		if p := &e.Pods[i]; p.Namespace == service.Namespace && !finished(p) && selector.Matches(labels.Set(p.Labels)) {
			pods = append(pods, p)
		}
	}
	if len(pods) == 0 {
		return stoppedRegistry{name: "the Service " + service.Namespace + "/" + service.Name}
	}
	slices.SortFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(a.Name, b.Name) })
	var circular stoppedRegistry
	for _, p := range pods {
		if ready, _ := conditionOf(p, corev1.PodReady); ready == corev1.ConditionTrue {
			return stoppedRegistry{}
		}
		circular = cmp.Or(circular, waiting[p])
	}
	return cmp.Or(circular, stoppedRegistry{name: workloadName(e.workloadOf(pods[0]))})
}

// servicesAt returns the Services that get the requests for an address, directly or from an Ingress.
func (e *exam) servicesAt(at endpoint) []*corev1.Service {
	backend := e.ingressBackend(at)
	var services []*corev1.Service
	for i := range e.Services {
		s := &e.Services[i]
		// The pods of a Service without a selector are unknown.
		if len(s.Spec.Selector) > 0 && (listensAt(s, at) || backend == podKey{s.Namespace, s.Name}) {
			services = append(services, s)
		}
	}
	return services
}

func listensAt(s *corev1.Service, at endpoint) bool {
	names := slices.Concat([]string{s.Spec.ClusterIP}, s.Spec.ClusterIPs, s.Spec.ExternalIPs)
	for _, balancer := range s.Status.LoadBalancer.Ingress {
		names = append(names, balancer.IP, balancer.Hostname)
	}
	named := slices.Contains(names, at.name) || strings.HasPrefix(at.name+".", s.Name+"."+s.Namespace+".svc.")
	// Any name may lead to a node, and a cluster has each node port only once.
	return at.port != 0 && slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.NodePort == at.port || named && p.Port == at.port })
}

// ingressBackend returns the Service to which an Ingress sends the registry API of a host. Other paths may lead to a web portal.
func (e *exam) ingressBackend(at endpoint) (service podKey) {
	longest := -1
	for _, ingress := range e.Ingresses {
		rules := lists.Filter(ingress.Spec.Rules, func(r networkingv1.IngressRule) bool { return r.Host == at.name && r.HTTP != nil })
		for _, rule := range rules {
			for _, p := range rule.HTTP.Paths {
				if strings.HasPrefix("/v2/", p.Path) && len(p.Path) > longest && p.Backend.Service != nil {
					service, longest = podKey{ingress.Namespace, p.Backend.Service.Name}, len(p.Path)
				}
			}
		}
	}
	return service
}

// hasHostPort also covers pods on the host's network, whose host ports the API server fills in.
func hasHostPort(p *corev1.Pod, port int32) bool {
	return slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.HostPort == port && port != 0 })
	})
}

func hasAddress(n *corev1.Node, name string) bool {
	return n != nil && slices.ContainsFunc(n.Status.Addresses, func(a corev1.NodeAddress) bool { return a.Address == name })
}
