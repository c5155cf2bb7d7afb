package plugin

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/view"
)

// growingBudget has some guarded scale-ups, and after them one in which pods passed unguarded.
func growingBudget(guarded int) *v1alpha1.PullBudget {
	b := budget(0)
	coming := v1alpha1.ScaleUpStatus{
		Account:  "docker.io/anonymous",
		State:    "NodesComing",
		Since:    new(metav1.NewTime(now.Add(-time.Minute))),
		Deadline: new(metav1.NewTime(now.Add(14 * time.Minute))),
		Workload: "Deployment/shop/web",
		Waiting:  40,
	}
	for i := range guarded {
		coming.Name = fmt.Sprint("general-", i)
		b.Status.ScaleUps = append(b.Status.ScaleUps, coming)
	}
	coming.Name = "spot\x1b[2J"
	coming.Unguarded = []v1alpha1.UnguardedPods{{Reason: "ShadowMode", Pods: 12, Workload: "Deployment/shop/api"}}
	b.Status.ScaleUps = append(b.Status.ScaleUps, coming)
	b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionNodesRequested, Status: "False", Reason: "ShadowMode", Message: "the condition's text"}}
	return b
}

func TestStatusShowsTheScaleUpThatNeedsActionFirst(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(growingBudget(4))...)
	h.env.Location = time.FixedZone("", 3600)
	h.expect(h.run("status"), ExitOK, "pool spot?[2J (shop/deploy/web): NodesComing for 1m", "releases them at 15:24:00",
		"12 pods (for example of shop/deploy/api), because the PacePolicy is in Shadow mode. Set mode: Enforce", "2 more pools")
	h.expectNone("the condition's text")

	h.expect(h.run("status", "-o", "json"), ExitOK, "the condition's text")
	var model view.Status
	if err := json.Unmarshal(h.out.Bytes(), &model); err != nil {
		t.Fatal(err)
	}
	if got := model.ScaleUps; len(got) != 4+1 || !got[0].NeedsAction || got[1].NeedsAction || got[0].Unguarded[0].Pods != 12 {
		t.Errorf("want all five scale-ups, first the one with unguarded pods; got %+v", got)
	}
}

func TestStatusShowsAScaleUpThatGoesOnBeforeOneThatIsOver(t *testing.T) {
	t.Parallel()
	b := growingBudget(3)
	over := &b.Status.ScaleUps[3]
	over.State, over.Waiting = "Finished", 0
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
	h.expect(h.run("status"), ExitOK, "pool general-0", "more pool")
	h.expectNone("Finished")
}

// An older controller does not write the list, and an older CRD prunes it.
func TestStatusShowsTheConditionIfTheListIsMissing(t *testing.T) {
	t.Parallel()
	b := growingBudget(0)
	b.Status.ScaleUps = nil
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(b)...)
	h.expect(h.run("status"), ExitOK, "the condition's text")
}

func TestStatusPromisesNoDeadlineWhileTheControllerIsDown(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, heartbeat(now.Add(-time.Hour)), growingBudget(1))
	h.expect(h.run("status"), ExitOK, "The controller is down")
	h.expectNone("NodesComing")
}

func TestStatusSaysHowToDeclareARegistryWhosePodsPassedUnpaced(t *testing.T) {
	t.Parallel()
	command := ruleset.PaceIt("hub.corp")
	policy := &v1alpha1.PacePolicy{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
	policy.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionUnknownRegistry, Status: "True", Reason: "NoBudget", Message: "8 pods passed unpaced. Run: " + command,
	}}
	h := newHarness(t, interceptor.Funcs{}, append(pacedCluster(budget(5)), policy)...)
	h.run("status")
	if out := h.out.String(); !strings.Contains(out, "8 pods passed unpaced.") || !strings.Contains(out, command+"\n") {
		t.Errorf("want the problem, and the command on one line:\n%s", out)
	}
}
