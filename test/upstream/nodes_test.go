package upstream

import (
	"encoding/json"
	"errors"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/awslabs/operatorpkg/status"
	"go.podman.io/image/v5/pkg/shortnames"
	"go.podman.io/image/v5/types"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/kubernetes/scheme"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	karpenter "sigs.k8s.io/karpenter/pkg/apis/v1"
	"sigs.k8s.io/karpenter/pkg/cloudprovider"
	"sigs.k8s.io/karpenter/pkg/controllers/nodeclaim/expiration"
	"sigs.k8s.io/karpenter/pkg/controllers/provisioning"
	podutils "sigs.k8s.io/karpenter/pkg/utils/pod"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/kube/gate"
)

// CRI-O refuses a name without a registry only if it is ambiguous.
func TestShortNames(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		config  string
		refused bool
	}{
		"one registry": {`unqualified-search-registries = ["docker.io"]`, false},
		"two":          {`unqualified-search-registries = ["docker.io", "quay.io"]`, true},
		"two and an alias": {`unqualified-search-registries = ["docker.io", "quay.io"]
[aliases]
"acme/api" = "docker.io/acme/api"`, false},
		"none": {``, true},
	} {
		folder := t.TempDir()
		file := filepath.Join(folder, "registries.conf")
		if err := os.WriteFile(file, []byte(tc.config), 0o600); err != nil {
			t.Fatal(err)
		}
		enforcing := types.ShortNameModeEnforcing
		_, err := shortnames.Resolve(&types.SystemContext{
			SystemRegistriesConfPath: file, SystemRegistriesConfDirPath: filepath.Join(folder, "none"), UserShortNameAliasConfPath: filepath.Join(folder, "aliases.conf"), ShortNameMode: &enforcing,
		}, "acme/api:1")
		if (err != nil) != tc.refused {
			t.Errorf("%s: %v, want it refused: %t", name, err, tc.refused)
		}
	}
}

// Karpenter goes by the smallest budget, also by ours, and an empty list bounds nothing.
func TestDisruptionBudgets(t *testing.T) {
	t.Parallel()
	const nodes = 20
	clock := clocktesting.NewFakeClock(time.Unix(0, 0))
	for name, tc := range map[string]struct {
		budgets []any
		want    int
	}{"a tenth": {[]any{map[string]any{"nodes": "10%"}}, 2}, "the smallest": {[]any{map[string]any{"nodes": "5"}, map[string]any{"nodes": "3"}}, 3}, "none": {[]any{}, math.MaxInt32}} {
		pool := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"disruption": map[string]any{"budgets": tc.budgets}}}}
		allowed := func() int {
			var typed karpenter.NodePool
			text, err := json.Marshal(pool.Object)
			if err == nil {
				err = json.Unmarshal(text, &typed)
			}
			if err != nil {
				t.Fatal(err)
			}
			return typed.MustGetAllowedDisruptions(clock, nodes, karpenter.DisruptionReasonDrifted)
		}
		if got := allowed(); got != tc.want || gate.OwnDisruption(pool, nodes) != min(got, nodes) {
			t.Errorf("%s: Karpenter allows %d and Pace believes %d, want %d", name, got, gate.OwnDisruption(pool, nodes), tc.want)
		}
		if gate.BoundDisruption(pool, clock.Now(), 1); allowed() != 1 {
			t.Errorf("%s: bounded to 1, Karpenter allows %d", name, allowed())
		}
		if gate.ResumeDisruption(pool); allowed() != tc.want {
			t.Errorf("%s: after Pace's budget is gone Karpenter allows %d, want %d", name, allowed(), tc.want)
		}
	}
}

// Karpenter makes a node for a pod that Pace released near a limit and that fits nowhere. It ignores pods that are
// nominated for a node: the scheduler takes the nomination back then, as the tests with its own code show.
func TestAReleasedPodGetsItsNode(t *testing.T) {
	t.Parallel()
	clock := clocktesting.NewFakeClock(time.Unix(0, 0))
	c := fake.NewClientBuilder().WithScheme(scheme.Scheme).Build()
	provisioner := provisioning.NewProvisioner(c, nil, cloud{}, nil, clock, nil, nil, nil)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-1"}, Status: corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}}}
	gate.Hold(pod, clock.Now(), time.Hour)
	gate.Release(pod, gate.ReleaseOptions{Hostnames: []string{"a", "b"}, First: true, Node: "a", Nominate: true})
	if err := provisioner.Validate(t.Context(), pod); err != nil || !podutils.IsProvisionable(pod) {
		t.Errorf("Karpenter makes no node for the pod: %v", err)
	}
	if gate.Nominate(pod, "a"); podutils.IsProvisionable(pod) {
		t.Error("Karpenter makes a node for a pod that is nominated for one: Pace need not spare those that never preempt")
	}
}

// The page that names what a descheduler undoes must name what its chart enables. Of the plugins that balance, one goes
// by rules that pods have: Pace keeps those.
func TestWhatADeschedulerUndoes(t *testing.T) {
	t.Parallel()
	// No go.mod can require it: one of its own requirements is not served.
	module, err := exec.CommandContext(t.Context(), "go", "mod", "download", "-json", "sigs.k8s.io/descheduler@v0.36.0").Output()
	var downloaded struct{ Dir string }
	if err := errors.Join(err, json.Unmarshal(module, &downloaded)); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(downloaded.Dir, "charts/descheduler/values.yaml"))
	page, unread := os.ReadFile("../../docs/concepts.md")
	var values struct {
		DeschedulerPolicy struct {
			Profiles []struct {
				Plugins struct{ Balance struct{ Enabled []string } }
			}
		}
	}
	if err := errors.Join(err, unread, yaml.Unmarshal(text, &values)); err != nil {
		t.Fatal(err)
	}
	enabled := values.DeschedulerPolicy.Profiles[0].Plugins.Balance.Enabled
	if len(enabled) == 0 {
		t.Error("its chart enables nothing")
	}
	for _, plugin := range enabled {
		if plugin != "RemovePodsViolatingTopologySpreadConstraint" && !strings.Contains(string(page), "`"+plugin+"`") {
			t.Errorf("docs/concepts.md does not say that %s moves pods", plugin)
		}
	}
}

// cloud is a provider whose nodes have any class.
type cloud struct{ cloudprovider.CloudProvider }

func (cloud) GetSupportedNodeClasses() []status.Object { return []status.Object{&karpenter.NodePool{}} }

// Karpenter deletes nodes at their expireAfter, also if a budget allows none to be replaced.
func TestExpiredNodesGoWhateverTheBudget(t *testing.T) {
	t.Parallel()
	clock := clocktesting.NewFakeClock(time.Unix(1e9, 0))
	pool := &karpenter.NodePool{ObjectMeta: metav1.ObjectMeta{Name: "general"}}
	pool.Spec.Disruption.Budgets = []karpenter.Budget{{Nodes: "0"}}
	claim := &karpenter.NodeClaim{ObjectMeta: metav1.ObjectMeta{Name: "general-1", CreationTimestamp: metav1.NewTime(clock.Now().Add(-time.Hour)), Labels: map[string]string{karpenter.NodePoolLabelKey: pool.Name}}}
	claim.Spec.NodeClassRef = &karpenter.NodeClassReference{Group: "karpenter.sh", Kind: "NodePool", Name: "any"}
	claim.Spec.ExpireAfter = karpenter.MustParseNillableDuration("30m")
	c := fake.NewClientBuilder().WithScheme(scheme.Scheme).WithObjects(pool, claim).Build()
	if _, err := expiration.NewController(clock, c, cloud{}).Reconcile(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(claim), claim); !apierrors.IsNotFound(err) {
		t.Errorf("the expired node is still there: %v", err)
	}
}
