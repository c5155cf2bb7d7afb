package doctor

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/doctor/mirror"
)

// withSpegel plants an incident, and runs Spegel on all nodes.
func withSpegel(plant func(builder), args ...string) func(builder) {
	return func(b builder) {
		plant(b)
		for _, n := range b.Nodes {
			p := b.runs("spegel", "spegel", "ghcr.io/spegel-org/spegel:v0.8.1", n.Name)
			p.Spec.Containers[0].Args = args
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		}
	}
}

func charged(mean string, pulls int32) func(builder) {
	return func(b builder) {
		b.account(v1alpha1.AccountStatus{Limit: 100, ChargePerPull: []v1alpha1.ChargePerPull{{Mean: mean, Samples: pulls, Shared: true}}})
		b.Budgets[0].Spec.Mirrors = []string{"cache.corp"}
	}
}

func pulledBeside(metrics string) func(builder) {
	return withSpegel(func(b builder) {
		b.came("shop", "web", newImage, "node-2")
		b.event("Pod", "shop", b.Pods[len(b.Pods)-1].Name, "Pulled", `Successfully pulled image "`+newImage+`" in 1s (1s including waiting)`, time.Minute)
		b.SpegelMetrics = map[string]string{"node-2": metrics}
	})
}

func TestMirrorInUseFollowsTheEvidence(t *testing.T) {
	t.Parallel()
	unknown := []string{"skip mirror-in-use", "`kubectl pace check mirror` tests it"}
	mentioned := []string{"mirror-in-use"} // a check that passes is only counted
	bypassed := allFail(hubLimit, webImage)
	checkIncidents(t, map[string]incident{
		"Spegel is bypassed":   {withSpegel(bypassed), []string{"FAIL mirror-in-use Spegel runs", "bypass the mirror: new-0", "config_path"}, []string{"put a pull-through cache"}},
		"a filtered registry":  {withSpegel(bypassed, "--registry-filters", "^docker.io/"), []string{"excludes docker.io"}, nil},
		"an unlisted registry": {withSpegel(bypassed, "--mirrored-registries", "https://ghcr.io"), []string{"does not list docker.io"}, nil},
		"k3s": {func(b builder) {
			bypassed(b)
			b.Nodes[4].Labels = map[string]string{"p2p.k3s.cattle.io/enabled": "true"}
			b.Nodes[4].Status.NodeInfo.KubeletVersion = "v1.34.4+k3s1"
		}, []string{"FAIL mirror-in-use", "/etc/rancher/k3s/registries.yaml"}, []string{"hosts.toml"}},
		"no peer has the image": {withSpegel(allFail(hubLimit, newImage)), unknown, nil},
		"a peer pulled at the same time": {withSpegel(func(b builder) {
			b.roll(newImage, hubLimit)
			b.came("shop", "web", newImage, "node-4")
		}), unknown, nil},
		"free pulls":           {charged("0.10", 20), nil, mentioned},
		"charged pulls":        {charged("1.00", 20), []string{"WARN mirror-in-use", `[host."https://cache.corp"]`}, nil},
		"too few pulls":        {charged("1.00", 2), unknown, nil},
		"hits":                 {pulledBeside(`spegel_mirror_requests_total{cache="hit",registry="docker.io"} 4`), nil, mentioned},
		"only misses":          {pulledBeside(`spegel_mirror_requests_total{cache="miss",registry="docker.io"} 4`), unknown, nil},
		"no requests":          {pulledBeside("spegel_advertised_keys 3"), []string{"without ever asking it", "nodes node-2"}, nil},
		"a page of a proxy":    {pulledBeside("<html>"), unknown, nil},
		"an audit's pod fails": {func(b builder) { b.waits("shop", inspect.CheckPodPrefix, newImage, "node-1", noTag) }, []string{"HEALTHY"}, nil},
		"a test pod fails":     {func(b builder) { b.waits("shop", mirror.PodPrefix, newImage, "node-1", noTag) }, []string{"HEALTHY"}, nil},
	})
}
