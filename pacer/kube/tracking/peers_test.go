package tracking

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// spegelWith returns Spegel's DaemonSet with the settings of a container.
func spegelWith(registry corev1.Container) *appsv1.DaemonSet {
	registry.Name = "registry"
	registry.Image = "ghcr.io/spegel-org/spegel:v0.8.1"
	set := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "spegel", Name: "spegel", UID: "1"}}
	set.Spec.Template.Spec.Containers = []corev1.Container{registry}
	return set
}

// trackerOfThreeRegistries paces Docker Hub, GHCR and Quay.
func trackerOfThreeRegistries(t *testing.T, editQuay ...func(*v1alpha1.PullBudget)) *Tracker {
	t.Helper()
	tr := NewTracker()
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io"), kubetest.Budget("ghcr", "ghcr.io"), kubetest.Budget("quay", "quay.io", editQuay...)}))
	return tr
}

func checkServedByPeers(t *testing.T, tr *Tracker, want ...string) {
	t.Helper()
	tr.Advance(kubetest.Start)
	var got []string
	for _, ev := range tr.World().Events {
		if ev.Account != nil && ev.Account.Settings.Peers {
			got = append(got, ev.Account.Host)
		}
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("registries that peers serve (-want +got):\n%s", diff)
	}
}

func TestPeersServeOnlyTheRegistriesThatSpegelMirrors(t *testing.T) {
	t.Parallel()
	tr := trackerOfThreeRegistries(t)
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{Args: []string{"registry", "--mirrored-registries", "https://ghcr.io", "--containerd-namespace=k8s.io"}}))
	checkServedByPeers(t, tr, "ghcr.io")
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{Args: []string{"registry", "--mirrored-registries", "https://docker.io", "https://quay.io"}}))
	checkServedByPeers(t, tr, "docker.io", "quay.io")
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{Args: []string{"registry"}}))
	checkServedByPeers(t, tr, "docker.io", "ghcr.io", "quay.io")
}

func TestAPullBudgetThatComesAfterSpegelGetsItsPeers(t *testing.T) {
	t.Parallel()
	tr := NewTracker()
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{Args: []string{"--mirrored-registries", "https://ghcr.io"}}))
	tr.Advance(kubetest.Start)
	tr.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io"), kubetest.Budget("ghcr", "ghcr.io")}))
	checkServedByPeers(t, tr, "ghcr.io")
}

func TestPeersMustServeEveryHostOfAnAccount(t *testing.T) {
	t.Parallel()
	tr := trackerOfThreeRegistries(t, func(b *v1alpha1.PullBudget) { b.Spec.UpstreamOf = []string{"cache.example.com"} })
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{Args: []string{"--mirrored-registries", "https://quay.io"}}))
	checkServedByPeers(t, tr)
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{Args: []string{"--mirrored-registries", "https://quay.io", "https://cache.example.com"}}))
	checkServedByPeers(t, tr, "quay.io")
}

func TestAMirrorWithHiddenSettingsIsAssumedToServeOnlyDockerHub(t *testing.T) {
	t.Parallel()
	k3s := kubetest.Node("n1", func(n *corev1.Node) { n.Labels["p2p.k3s.cattle.io/enabled"] = "true" })

	tr := trackerOfThreeRegistries(t)
	tr.Node(kubetest.Start, k3s)
	checkServedByPeers(t, tr, "docker.io")

	tr = trackerOfThreeRegistries(t, func(b *v1alpha1.PullBudget) { b.Spec.Peers = v1alpha1.PeersAlways })
	tr.Node(kubetest.Start, k3s)
	checkServedByPeers(t, tr, "docker.io", "quay.io")

	tr = trackerOfThreeRegistries(t)
	tr.DaemonSet(kubetest.Start, spegelWith(corev1.Container{EnvFrom: []corev1.EnvFromSource{{ConfigMapRef: &corev1.ConfigMapEnvSource{}}}}))
	checkServedByPeers(t, tr, "docker.io")
}
