//go:build linux

package nodes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
)

const (
	packedSuffix = "-packed"
	packedApp    = "shop"
	packedPods   = 4
	// ownPrePull is a user's PrePull, although its name is like those that Pace chose.
	ownPrePull = "spare-mine"
	ampleLimit = 1000
	// packedWindow is long enough for the released commit to pack a workload on one node. It makes copies after a sixth of that.
	packedWindow = 4 * time.Minute
)

// releasedPolicy returns the manifest of a PacePolicy for the released commit, as users keep it in Git.
func releasedPolicy(name, namespace string) string {
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  name: %s
spec:
  mode: Enforce
  namespaceSelector:
    matchLabels: {kubernetes.io/metadata.name: %s}
  placement:
    rebalance: true
    spareCopies: true
  pullFirst:
    rollouts: Always
`, name, namespace)
}

// packWorkload scales a Deployment up while its quota is spent, so that the released commit puts all its pods on one node.
func packWorkload(ctx context.Context, s *stage.Stage) (*stage.Stage, error) {
	packed, err := s.New(ctx, s.Name+packedSuffix, stage.Options{Limit: 100, Window: packedWindow, Policy: &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce}})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(packed.Apply(ctx, releasedPolicy(packed.Name, packed.Name)), packed.Ruled(ctx, packed.Name)); err != nil {
		return nil, err
	}
	d, err := packed.Deployment(ctx, packedApp, 1)
	if err != nil {
		return nil, err
	}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	if err := errors.Join(packed.Create(ctx, d), packed.Await(ctx, packedApp)); err != nil {
		return nil, err
	}
	packed.Host.Spend(packed.Identity(), packed.Host.Remaining(0, packed.Identity()))
	// While the account is paused, no pod starts on the probe result from before.
	if err := errors.Join(packed.Pause(ctx), scalePacked(ctx, packed, packedPods)); err != nil {
		return nil, err
	}
	if err := packed.AwaitAccount(ctx, "no quota to remain", func(a v1alpha1.AccountStatus) bool { return a.Remaining == 0 }); err != nil {
		return nil, err
	}
	if err := packed.Resume(ctx); err != nil {
		return nil, err
	}
	_, err = packed.AwaitPods(ctx, packedApp, "all pods to run on one node", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == packedPods && stage.ReadyNodes(pods) == 1
	})
	return packed, err
}

// restoreQuota raises the limit, and starts a pod that needs a pull. Pace would otherwise not probe the registry for minutes.
func restoreQuota(ctx context.Context, packed *stage.Stage) error {
	packed.Host.SetLimit(0, ampleLimit)
	other, err := packed.OtherNamespace(ctx, "other", true)
	if err != nil {
		return err
	}
	return other.Deploy(ctx, "neighbour", 1)
}

func scalePacked(ctx context.Context, packed *stage.Stage, replicas int) error {
	return packed.Kubectl(ctx, "scale", "deploy/"+packedApp, fmt.Sprint("--replicas=", replicas), "-n", packed.Name).Tells(0)
}

// packedWorkload is a Deployment on one node, which the released commit would rebalance but for a PodDisruptionBudget.
type packedWorkload struct {
	*stage.Stage
	disruptions *policyv1.PodDisruptionBudget
	pods        []corev1.Pod
}

// newPackedWorkload packs the Deployment, and then lets the quota return.
func newPackedWorkload(ctx context.Context, s *stage.Stage) (*packedWorkload, error) {
	packed, err := packWorkload(ctx, s)
	if err != nil {
		return nil, err
	}
	w := &packedWorkload{Stage: packed, disruptions: &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: packed.Name, Name: packedApp},
		Spec: policyv1.PodDisruptionBudgetSpec{
			Selector:       &metav1.LabelSelector{MatchLabels: map[string]string{"app": packedApp}},
			MaxUnavailable: new(intstr.FromInt32(0)),
		},
	}}
	w.pods, err = w.Pods(ctx, packedApp)
	if err := errors.Join(err, w.Client.Create(ctx, w.disruptions)); err != nil {
		return nil, err
	}
	return w, restoreQuota(ctx, packed)
}

// awaitSpareCopy waits until the released commit has pre-pulled the image onto the other node. Then a user adds a PrePull.
func (w *packedWorkload) awaitSpareCopy(ctx context.Context) error {
	err := w.awaitPrePulls(ctx, "a finished PrePull of Pace", func(all []v1alpha1.PrePull) bool {
		return len(all) == 1 && strings.HasPrefix(all[0].Name, "spare-") && all[0].Status.FinishedAt != nil
	})
	if err != nil {
		return err
	}
	return w.Client.Create(ctx, &v1alpha1.PrePull{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Name, Name: ownPrePull},
		Spec:       v1alpha1.PrePullSpec{Workload: &v1alpha1.PrePullWorkload{Name: packedApp}},
	})
}

func (w *packedWorkload) awaitPrePulls(ctx context.Context, goal string, reached func([]v1alpha1.PrePull) bool) error {
	return stage.Poll(ctx, goal, func(ctx context.Context) (bool, string, error) {
		var list v1alpha1.PrePullList
		err := w.Client.List(ctx, &list, client.InNamespace(w.Name))
		return err == nil && reached(list.Items), fmt.Sprintf("%+v", list.Items), err
	})
}

// allowEvictions removes the last obstacle to rebalancing. It also adds a pod, so that the status shows when the controller has
// looked at the workload since.
func (w *packedWorkload) allowEvictions(ctx context.Context) error {
	return errors.Join(w.Client.Delete(ctx, w.disruptions), scalePacked(ctx, w.Stage, packedPods+1))
}

// checkLeftAlone returns an error unless the same pods still run, and only the user's PrePull is left.
func (w *packedWorkload) checkLeftAlone(ctx context.Context) error {
	err := stage.Poll(ctx, "the status to list the grown workload as concentrated", func(ctx context.Context) (bool, string, error) {
		var budget v1alpha1.PullBudget
		if err := w.Client.Get(ctx, client.ObjectKey{Name: w.Name}, &budget); err != nil || budget.Status.Crowded == nil {
			return false, "it lists none", err
		}
		worst := budget.Status.Crowded.Worst
		return len(worst) == 1 && worst[0].Pods == packedPods+1 && worst[0].Stays, fmt.Sprintf("%+v", worst), nil
	})
	if err != nil {
		return err
	}
	pods, err := w.Pods(ctx, packedApp)
	if err != nil {
		return err
	}
	for _, before := range w.pods {
		if !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.UID == before.UID && p.DeletionTimestamp == nil && stage.Ready(&p) }) {
			return fmt.Errorf("pod %s ran before the upgrade, and was restarted", before.Name)
		}
	}
	return w.awaitPrePulls(ctx, "only the user's PrePull to be left", func(all []v1alpha1.PrePull) bool {
		return len(all) == 1 && all[0].Name == ownPrePull
	})
}

// checkPolicyApplies applies the released commit's manifest in both ways. kubectl may send nothing for an unchanged object, so
// the API server also gets the manifest under a new name.
func (w *packedWorkload) checkPolicyApplies(ctx context.Context) error {
	for _, serverSide := range []string{"--server-side=false", "--server-side=true"} {
		for name, dryRun := range map[string]string{w.Name: "--dry-run=none", w.Name + "-new": "--dry-run=server"} {
			apply := w.Command(ctx, "apply", "-f", "-", serverSide, dryRun, "-o", "jsonpath={.spec.placement.rebalance},{.spec.placement.spareCopies}")
			apply.Stdin = strings.NewReader(releasedPolicy(name, w.Name))
			if out, err := apply.CombinedOutput(); err != nil || !strings.Contains(string(out), "true,true") {
				return errors.Join(err, fmt.Errorf("applying the policy %s with %s gave %q, want both fields of its placement", name, serverSide, out))
			}
		}
	}
	return w.Ruled(ctx, w.Name)
}
