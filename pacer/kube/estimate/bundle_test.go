package estimate

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/workload"
)

func spec(edit func(*corev1.PodSpec)) func(*appsv1.DaemonSet) {
	return func(d *appsv1.DaemonSet) { edit(&d.Spec.Template.Spec) }
}

func tolerating(tolerations ...corev1.Toleration) func(*appsv1.DaemonSet) {
	return spec(func(s *corev1.PodSpec) { s.Tolerations = tolerations })
}

// everything tolerates any taint of any effect.
var everything = corev1.Toleration{Operator: corev1.TolerationOpExists}

// TestRunsOn follows the DaemonSet controller: it makes a pod for the node, and asks whether
// selector, affinity and taints admit it.
func TestRunsOn(t *testing.T) {
	t.Parallel()
	labelled := func(labels map[string]string) inspect.NodeTemplate {
		return inspect.NodeTemplate{Name: "n1", Labels: labels}
	}
	tainted := func(taints ...corev1.Taint) inspect.NodeTemplate {
		return inspect.NodeTemplate{Name: "n1", Taints: taints}
	}
	affinity := func(terms ...corev1.NodeSelectorTerm) func(*appsv1.DaemonSet) {
		return spec(func(s *corev1.PodSpec) {
			s.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms}}}
		})
	}
	expressed := func(key string, op corev1.NodeSelectorOperator, values ...string) corev1.NodeSelectorTerm {
		return corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: key, Operator: op, Values: values}}}
	}
	cases := map[string]struct {
		set  func(*appsv1.DaemonSet)
		node inspect.NodeTemplate
		want bool
	}{
		"anywhere":                         {nil, tainted(), true},
		"selected":                         {spec(func(s *corev1.PodSpec) { s.NodeSelector = map[string]string{"gpu": "yes"} }), labelled(map[string]string{"gpu": "yes"}), true},
		"not selected":                     {spec(func(s *corev1.PodSpec) { s.NodeSelector = map[string]string{"gpu": "yes"} }), labelled(nil), false},
		"of another platform":              {spec(func(s *corev1.PodSpec) { s.NodeSelector = map[string]string{corev1.LabelArchStable: "arm64"} }), labelled(map[string]string{corev1.LabelArchStable: "amd64"}), false},
		"one of its terms":                 {affinity(expressed("a", corev1.NodeSelectorOpExists), expressed("b", corev1.NodeSelectorOpIn, "1")), labelled(map[string]string{"b": "1"}), true},
		"kept off by affinity":             {affinity(expressed("virtual", corev1.NodeSelectorOpDoesNotExist)), labelled(map[string]string{"virtual": ""}), false},
		"made for another node":            {spec(func(s *corev1.PodSpec) { s.NodeName = "n2" }), tainted(), false},
		"kept off by a taint":              {nil, tainted(kubetest.NoSchedule("dedicated")), false},
		"a wish of the node":               {nil, tainted(corev1.Taint{Key: "dedicated", Effect: corev1.TaintEffectPreferNoSchedule}), true},
		"tolerates the taint":              {tolerating(corev1.Toleration{Key: "dedicated", Operator: corev1.TolerationOpExists}), tainted(kubetest.NoSchedule("dedicated")), true},
		"tolerates another effect":         {tolerating(corev1.Toleration{Key: "dedicated", Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute}), tainted(kubetest.NoSchedule("dedicated")), false},
		"tolerates everything":             {tolerating(everything), tainted(kubetest.NoSchedule("dedicated"), corev1.Taint{Key: "x", Effect: corev1.TaintEffectNoExecute}), true},
		"cordoned":                         {nil, tainted(kubetest.NoSchedule(corev1.TaintNodeUnschedulable)), true},
		"under pressure":                   {nil, tainted(kubetest.NoSchedule(corev1.TaintNodeDiskPressure), kubetest.NoSchedule(corev1.TaintNodeMemoryPressure), kubetest.NoSchedule(corev1.TaintNodePIDPressure)), true},
		"not ready yet":                    {nil, tainted(kubetest.NoSchedule(corev1.TaintNodeNotReady)), true},
		"without a network yet":            {nil, tainted(kubetest.NoSchedule(corev1.TaintNodeNetworkUnavailable)), true},
		"held":                             {nil, tainted(kubetest.NoSchedule(v1alpha1.Taint)), true},
		"not registered with Karpenter":    {nil, tainted(corev1.Taint{Key: "karpenter.sh/unregistered", Effect: corev1.TaintEffectNoExecute}), true},
		"waiting for a readiness rule":     {nil, tainted(kubetest.NoSchedule("readiness.k8s.io/network")), true},
		"starting for cluster-autoscaler":  {nil, tainted(kubetest.NoSchedule("startup-taint.cluster-autoscaler.kubernetes.io/x")), true},
		"a status for cluster-autoscaler":  {nil, tainted(kubetest.NoSchedule("status-taint.cluster-autoscaler.kubernetes.io/x")), false},
		"a taint that goes when it is up":  {nil, inspect.NodeTemplate{StartupTaints: []corev1.Taint{kubetest.NoSchedule("agent")}, Taints: []corev1.Taint{kubetest.NoSchedule("agent")}}, true},
		"a taint that stays beside one":    {nil, inspect.NodeTemplate{StartupTaints: []corev1.Taint{kubetest.NoSchedule("agent")}, Taints: []corev1.Taint{kubetest.NoSchedule("dedicated")}}, false},
		"being deleted":                    {func(d *appsv1.DaemonSet) { d.DeletionTimestamp = &metav1.Time{Time: kubetest.Start} }, tainted(), false},
		"an affinity that names no node":   {affinity(corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"n2"}}}}), tainted(), false},
		"an affinity that names this node": {affinity(corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"n1"}}}}), tainted(), true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			set := kubetest.DaemonSet("agent")
			if tc.set != nil {
				tc.set(set)
			}
			if got := len(bundleOf(toBundle{Node: tc.node, DaemonSets: []*appsv1.DaemonSet{set}}).DaemonSets) == 1; got != tc.want {
				t.Errorf("runs there %v, want %v", got, tc.want)
			}
		})
	}
}

func TestBundleImages(t *testing.T) {
	t.Parallel()
	owner := func(name string) workload.Owner {
		return workload.Owner{Kind: "DaemonSet", Namespace: "kube-system", Name: name}
	}
	const hub = core.AccountID("docker.io/anonymous")
	paced := func(image core.Image, owners ...workload.Owner) BundleImage {
		return BundleImage{Pull: inspect.Pull{Image: image, Host: "docker.io"}, Accounts: []core.AccountID{hub}, Account: hub, Budget: "hub", For: owners}
	}
	present := func(i BundleImage) BundleImage { i.Present = true; return i }
	always := func(i BundleImage) BundleImage { i.Always = true; return i }
	withInit := spec(func(s *corev1.PodSpec) { s.InitContainers = []corev1.Container{{Name: "setup", Image: "acme/setup:1"}} })
	asks := spec(func(s *corev1.PodSpec) { s.Containers[0].ImagePullPolicy = corev1.PullAlways })
	cases := map[string]struct {
		sets    []*appsv1.DaemonSet
		node    inspect.NodeTemplate
		sandbox string
		want    []BundleImage
	}{
		"nothing runs": {},
		"by name, init containers first": {sets: []*appsv1.DaemonSet{kubetest.DaemonSet("logs"), kubetest.DaemonSet("cni", withInit)},
			want: []BundleImage{paced("docker.io/acme/setup:1", owner("cni")), paced("docker.io/acme/cni:1", owner("cni")), paced("docker.io/acme/logs:1", owner("logs"))}},
		"one image of two": {sets: []*appsv1.DaemonSet{kubetest.DaemonSet("a", withInit), kubetest.DaemonSet("b", withInit)},
			want: []BundleImage{paced("docker.io/acme/setup:1", owner("a"), owner("b")), paced("docker.io/acme/a:1", owner("a")), paced("docker.io/acme/b:1", owner("b"))}},
		"baked into the node": {sets: []*appsv1.DaemonSet{kubetest.DaemonSet("cni")}, node: inspect.NodeTemplate{Images: []core.Image{"docker.io/acme/cni:1"}},
			want: []BundleImage{present(paced("docker.io/acme/cni:1", owner("cni")))}},
		"there, asked for always": {sets: []*appsv1.DaemonSet{kubetest.DaemonSet("cni", asks)}, node: inspect.NodeTemplate{Images: []core.Image{"docker.io/acme/cni:1"}},
			want: []BundleImage{always(present(paced("docker.io/acme/cni:1", owner("cni"))))}},
		"there, asked for always by CRI-O": {sets: []*appsv1.DaemonSet{kubetest.DaemonSet("cni", asks)}, node: inspect.NodeTemplate{Images: []core.Image{"docker.io/acme/cni:1"}, AlwaysCosts: true},
			want: []BundleImage{always(paced("docker.io/acme/cni:1", owner("cni")))}},
		"of a registry that nothing paces": {sets: []*appsv1.DaemonSet{kubetest.DaemonSet("cni", spec(func(s *corev1.PodSpec) { s.Containers[0].Image = "ghcr.io/a/b:1" }))},
			want: []BundleImage{{Pull: inspect.Pull{Image: "ghcr.io/a/b:1", Host: "ghcr.io"}, For: []workload.Owner{owner("cni")}}}},
		"the sandbox where it is known": {sandbox: "docker.io/library/pause:3.10", want: []BundleImage{paced("docker.io/library/pause:3.10")}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")})
			got := bundleOf(toBundle{Node: tc.node, DaemonSets: tc.sets, Rules: rules, Sandbox: tc.sandbox})
			if diff := cmp.Diff(tc.want, got.Images); diff != "" {
				t.Errorf("images (-want +got):\n%s", diff)
			}
		})
	}
}

// TestBundleDrawsOnTheNodesAccount gives nodes of two networks a budget each.
func TestBundleDrawsOnTheNodesAccount(t *testing.T) {
	t.Parallel()
	inZone := func(zone string) func(*v1alpha1.PullBudget) {
		return func(b *v1alpha1.PullBudget) {
			b.Spec.Egress = &v1alpha1.Egress{NodeSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"zone": zone}}}
		}
	}
	rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("a", "docker.io", inZone("a")), kubetest.Budget("b", "docker.io", inZone("b"))})
	bundle := bundleOf(toBundle{Node: inspect.NodeTemplate{Labels: map[string]string{"zone": "b"}}, DaemonSets: []*appsv1.DaemonSet{kubetest.DaemonSet("cni")}, Rules: rules})
	if got := bundle.Images[0]; got.Account != "docker.io/anonymous@b" || got.Budget != "b" {
		t.Errorf("draws on %q of %q, want docker.io/anonymous@b of b", got.Account, got.Budget)
	}
	if cold := slices.DeleteFunc(slices.Clone(bundle.Images), func(image BundleImage) bool { return image.Present }); len(cold) != 1 {
		t.Errorf("cold %v, want one image", cold)
	}
}

func TestBundleLeaks(t *testing.T) {
	t.Parallel()
	exists := func(key string, effect corev1.TaintEffect) corev1.Toleration {
		return corev1.Toleration{Key: key, Operator: corev1.TolerationOpExists, Effect: effect}
	}
	cases := map[string]struct {
		toleration corev1.Toleration
		want       bool
	}{
		"everything":               {everything, true},
		"everything NoSchedule":    {exists("", corev1.TaintEffectNoSchedule), true},
		"everything NoExecute":     {exists("", corev1.TaintEffectNoExecute), false},
		"our taint":                {exists(v1alpha1.Taint, ""), true},
		"our taint by its value":   {corev1.Toleration{Key: v1alpha1.Taint, Operator: corev1.TolerationOpEqual}, true},
		"our taint, another value": {corev1.Toleration{Key: v1alpha1.Taint, Value: "x"}, false},
		"a node that is not ready": {exists(corev1.TaintNodeNotReady, ""), false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sets := []*appsv1.DaemonSet{kubetest.DaemonSet("proxy", tolerating(tc.toleration)), kubetest.DaemonSet("logs")}
			var want []workload.Owner
			if tc.want {
				want = []workload.Owner{{Kind: "DaemonSet", Namespace: "kube-system", Name: "proxy"}}
			}
			if diff := cmp.Diff(want, bundleOf(toBundle{DaemonSets: sets}).Leaks); diff != "" {
				t.Errorf("leaks (-want +got):\n%s", diff)
			}
		})
	}
}
