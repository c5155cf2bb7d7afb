package doctor

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core/feedback"
)

const unauthorized = "unauthorized: authentication required"

// failsFrom adds a pod whose pull of an image of [builder.pulled] has been failing since some seconds after 13:25.
func (b builder) failsFrom(app string, node int, second time.Duration, message string) *corev1.Pod {
	image := "harbor.corp/shop/" + app + ":2.0"
	p := b.waits("shop", app, image, fmt.Sprint("node-", node), message)
	b.event("Pod", "shop", p.Name, "Failed", fmt.Sprintf("Failed to pull image %q: %s", image, message), 15*time.Minute-second*time.Second)
	return p
}

// pulledFromTheStart adds pulls on nodes 1 and 2, whose pods were created at 13:25.
func (b builder) pulledFromTheStart(app string, took float64) {
	for node := 1; node <= 2; node++ {
		b.pulled(app, node, 0, took, 0)
		b.Pods[len(b.Pods)-1].CreationTimestamp = metav1.NewTime(now.Add(-15 * time.Minute))
	}
}

func TestAPullThatSucceedsMeanwhileClearsTheImage(t *testing.T) {
	t.Parallel()
	// race lets two nodes pull from second 0 on, and three others fail from a later second on.
	race := func(took float64, second time.Duration, message string, then ...func(builder)) func(builder) {
		return func(b builder) {
			b.pulledFromTheStart("web", took)
			for node := 17; node <= 19; node++ {
				b.failsFrom("web", node, second, message)
			}
			for _, change := range then {
				change(b)
			}
		}
	}
	withSecret := func(failing, others string) func(builder) {
		return func(b builder) {
			for i := range b.Pods {
				name := map[bool]string{true: failing, false: others}[b.Pods[i].Status.Phase == corev1.PodPending]
				b.secret("shop", name, "")
				b.Pods[i].Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: name}}
			}
		}
	}
	deleteThePods := func(b builder) { b.Pods = slices.Delete(b.Pods, 12, 14) }
	for name, tc := range map[string]struct {
		plant  func(builder)
		atNode bool
	}{
		"they began together":           {race(15, 2, unauthorized), true},
		"a long pull began first":       {race(110, 100, unauthorized), true},
		"no token":                      {race(15, 2, anonymousToken), true},
		"no name":                       {race(15, 2, "dial tcp: lookup harbor.corp: no such host"), true},
		"the pods that pulled are gone": {race(15, 2, unauthorized, deleteThePods), true},
		"the same pull secret":          {race(15, 2, unauthorized, withSecret("hub", "hub")), true},
		"an image that only they need":  {race(15, 2, unauthorized, func(b builder) { b.failsFrom("agent", 17, 2, unauthorized) }), true},

		"the pulls had ended":                 {race(15, 60, unauthorized), false},
		"another pull secret":                 {race(15, 2, unauthorized, withSecret("old", "new")), false},
		"a secret revoked during a long pull": {race(110, 100, unauthorized, withSecret("hub", "hub")), false},
		"a tag deleted during a long pull":    {race(110, 100, "harbor.corp/shop/web:2.0: not found"), false},
		"the other nodes are denied too by now": {race(15, 2, unauthorized, func(b builder) {
			b.failsFrom("api", 1, 60, unauthorized)
			b.failsFrom("api", 2, 60, unauthorized)
		}), false},
		"the registry has recovered since": {func(b builder) {
			b.event("Pod", "shop", "gone", "Failed", `Failed to pull image "harbor.corp/shop/web:2.0": `+unauthorized, 40*time.Minute)
			b.pulledFromTheStart("web", 15)
		}, false},
	} {
		b := healthy()
		tc.plant(b)
		if f := Diagnose(b.Snapshot, Scope{}, nil).Findings; len(f) != 1 || (f[0].Fault == string(feedback.AtNode)) != tc.atNode {
			t.Errorf("%s: want one finding, and that the fault is the nodes' to be %v: %+v", name, tc.atNode, f)
		}
	}
	checkIncidents(t, map[string]incident{"the advice": {
		plant: race(15, 2, unauthorized),
		want:  []string{"on node-17, node-18, node-19", "kubelet's credential provider"},
		never: []string{"all nodes that tried", "deleted", "create a pull secret"},
	}})
}

// ownRegistry adds the Service infra/registry, its pod, and a pod of shop/web. Both pods fail to pull from an address.
func ownRegistry(address, message string, then ...func(builder, *corev1.Service, *corev1.Pod)) func(builder) {
	return func(b builder) {
		b.waits("shop", "web", address+"/shop/web:4", "node-2", message)
		p := b.waits("infra", "registry", address+"/library/registry:3", "node-1", message)
		p.Labels["app"] = "registry"
		b.Services = []corev1.Service{{
			ObjectMeta: metav1.ObjectMeta{Namespace: "infra", Name: "registry"},
			Spec:       corev1.ServiceSpec{ClusterIP: "10.96.0.50", Selector: map[string]string{"app": "registry"}, Ports: []corev1.ServicePort{{Port: 5000, NodePort: 30500}}},
		}}
		for _, change := range then {
			change(b, &b.Services[0], p)
		}
	}
}

func TestARegistryInTheClusterIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	const refused = "dial tcp: connect: connection refused"
	type (
		service = corev1.Service
		pod     = corev1.Pod
	)
	circle := func(plant func(builder)) incident {
		return incident{plant: plant, want: []string{"cause is infra/registry, which serves that address and waits for its own image", "library/registry:3 onto node-1"}, never: []string{"all nodes can reach", "fix wait"}}
	}
	innocent := func(plant func(builder)) incident {
		return incident{plant: plant, never: []string{"serves that address"}}
	}
	ingress := func(registryPath, portalPath string) func(builder, *service, *pod) {
		return func(b builder, _ *service, _ *pod) {
			to := func(path, name string) networkingv1.HTTPIngressPath {
				return networkingv1.HTTPIngressPath{Path: path, Backend: networkingv1.IngressBackend{Service: &networkingv1.IngressServiceBackend{Name: name}}}
			}
			rule := networkingv1.IngressRule{Host: "harbor.corp"}
			rule.HTTP = &networkingv1.HTTPIngressRuleValue{Paths: []networkingv1.HTTPIngressPath{to(portalPath, "portal"), to(registryPath, "registry")}}
			b.Ingresses = []networkingv1.Ingress{{ObjectMeta: metav1.ObjectMeta{Namespace: "infra"}, Spec: networkingv1.IngressSpec{Rules: []networkingv1.IngressRule{rule}}}}
		}
	}
	checkIncidents(t, map[string]incident{
		"a node port":           circle(ownRegistry("127.0.0.1:30500", refused)),
		"a node port by name":   circle(ownRegistry("nodes.corp:30500", refused)),
		"a cluster IP":          circle(ownRegistry("10.96.0.50:5000", "dial tcp 10.96.0.50:5000: i/o timeout")),
		"the name of a Service": circle(ownRegistry("registry.infra.svc.cluster.local:5000", refused)),
		"an Ingress":            circle(ownRegistry("harbor.corp", "unexpected status from HEAD request to https://harbor.corp/v2/a/manifests/3: 503 Service Unavailable", ingress("/v2/", "/"))),
		"a load balancer": circle(ownRegistry("192.0.2.7:5000", refused, func(_ builder, s *service, _ *pod) {
			s.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: "192.0.2.7"}}
		})),
		"a host port": circle(ownRegistry("localhost:5001", refused, func(b builder, _ *service, p *pod) {
			p.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 5001}}
			b.Pods[len(b.Pods)-2].Spec.NodeName = p.Spec.NodeName // other nodes do not reach this port
		})),
		"a cache of Docker Hub": circle(ownRegistry("docker.io", `Head "http://127.0.0.1:30500/v2/a/manifests/3?ns=docker.io": `+refused)),
		"a registry that crashes": {
			plant: ownRegistry("127.0.0.1:30500", refused, func(_ builder, _ *service, p *pod) {
				p.Status.ContainerStatuses[0].State.Waiting = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}
			}),
			want: []string{"infra/registry, which serves that address and has no Ready pod"}, never: []string{"own image"},
		},

		"another port":             innocent(ownRegistry("127.0.0.1:30600", refused)),
		"the port of another host": innocent(ownRegistry("hub.corp:5000", refused)),
		"a name that nodes lack":   innocent(ownRegistry("registry.infra.svc:5000", "dial tcp: lookup registry.infra.svc: no such host")),
		"a registry that answers":  innocent(ownRegistry("nodes.corp:30500", unauthorized)),
		"another path":             innocent(ownRegistry("harbor.corp", refused, ingress("/", "/v2"))),
		"a replica that is Ready": innocent(ownRegistry("127.0.0.1:30500", refused, func(b builder, _ *service, _ *pod) {
			p := b.runs("infra", "registry", "registry:2", "node-3")
			p.Labels["app"] = "registry"
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		})),
	})
}

func TestAFailureThatIsOverAsksForNoMoreThanItNeeds(t *testing.T) {
	t.Parallel()
	const (
		bare429  = "unexpected status: 429 Too Many Requests"
		gkeImage = "europe-west1-artifactregistry.gcr.io/gke-release/gke-release/metrics:v2"
		aksImage = "mcr.microsoft.com/oss/kubernetes/kube-proxy:v1.35.1"
	)
	healed := func(namespace, image, message string, tries int32) func(builder) {
		return func(b builder) {
			p := owned(b.runs(namespace, "metrics", image, "node-1"), "DaemonSet", "metrics")
			b.event("Pod", namespace, p.Name, "Failed", fmt.Sprintf("Failed to pull image %q: %s", image, message), 9*time.Minute)
			b.Events[len(b.Events)-1].Count = tries
		}
	}
	nothing := func(plant func(builder)) incident {
		return incident{plant: plant, want: []string{"one retry ended it", "nothing to do"}, never: []string{"is throttling", "FAIL", "Suggested fixes", "Not offered", "mirror,"}}
	}
	advice := func(plant func(builder), want string) incident {
		return incident{plant: plant, want: []string{want, "throttled pulls: it", "pull-through cache"}, never: []string{"is throttling", "nothing to do"}}
	}
	checkIncidents(t, map[string]incident{
		"GKE":             nothing(healed("gke-gmp-system", gkeImage, bare429, 1)),
		"GKE's kube-dns":  nothing(healed("kube-system", gkeImage, kubeletLimit, 1)),
		"EKS":             nothing(healed("kube-system", "602401143452.dkr.ecr.us-west-2.amazonaws.com/eks/kube-proxy:v1", bare429, 1)),
		"AKS":             nothing(on(corev1.NodeSystemInfo{}, "kubernetes.azure.com/cluster=a", healed("kube-system", aksImage, brokenOff, 1))),
		"not on AKS":      {plant: healed("kube-system", aksImage, bare429, 1), want: []string{"pull-through cache"}, never: []string{"nothing to do"}},
		"the user's pod":  advice(healed("kube-system", "quay.io/acme/agent:1", bare429, 1), "one retry ended it"),
		"several retries": advice(healed("shop", newImage, hubLimit, 5), "later retries succeeded"),
		"the user's pod beside the provider's": {plant: func(b builder) {
			healed("gke-gmp-system", gkeImage, bare429, 1)(b)
			b.waits("shop", "web", "europe-west1-artifactregistry.gcr.io/acme/web:2", "node-2", bare429)
		}, want: []string{"RATE LIMITED", "is throttling", "nothing to do", "pull-through cache"}},
		"a provider's pod that still fails": {
			plant: func(b builder) { b.waits("gke-gmp-system", "metrics", gkeImage, "node-1", bare429) },
			want:  []string{"FAIL throttled", "is throttling", "contact its support"}, never: []string{"nothing to do", "Suggested fixes"},
		},
		"a provider's pod on a full disk": {
			plant: func(b builder) { b.waits("gke-gmp-system", "metrics", gkeImage, "node-1", noSpace) },
			want:  []string{"FAIL disk"}, never: []string{"nothing to do", "contact its support"},
		},
	})
}

func TestOwnLimitsNamesTheKubeletsThatRefuse(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.waits("shop", "web", newImage, "node-1", hubLimit)
	if got := OwnLimits(b.Snapshot); len(got) > 0 {
		t.Errorf("nodes %v, want none", got)
	}
	b.waits("shop", "web", newImage, "node-2", kubeletLimit)
	if got := OwnLimits(b.Snapshot); !slices.Equal(got, []string{"node-2"}) {
		t.Errorf("nodes %v, want node-2", got)
	}
}
