package status

import (
	"context"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

func scaleUp(name string, state engine.ScaleUpState, unguarded ...engine.UnguardedPods) engine.ScaleUp {
	return engine.ScaleUp{
		Pool:      "3f9a",
		Name:      name,
		Account:   "docker.io/anonymous",
		State:     state,
		Since:     shop.Start,
		Deadline:  shop.Start.Add(15 * time.Minute),
		Workload:  "Deployment/shop/web",
		Waiting:   40,
		Marked:    40,
		Unguarded: unguarded,
	}
}

func passed(pods int, reason engine.UnguardedReason) engine.UnguardedPods {
	return engine.UnguardedPods{Reason: reason, Pods: pods, Workload: "Deployment/shop/api"}
}

// scaleUpBooks writes the status of one PullBudget, and counts the writes.
type scaleUpBooks struct {
	t      *testing.T
	books  *Writer
	client client.Client
	cycle  *Cycle
	writes int
	prunes bool // the CRD is from before status.scaleUps
}

func newScaleUpBooks(t *testing.T) *scaleUpBooks {
	t.Helper()
	budget := shop.Budget(100)
	rules, err := ruleset.NewRules([]v1alpha1.PullBudget{*budget}, nil)
	if err != nil {
		t.Fatal(err)
	}
	b := &scaleUpBooks{t: t, cycle: &Cycle{Tracker: tracking.NewTracker(), Budgets: map[string]*v1alpha1.PullBudget{budget.Name: budget}}}
	b.cycle.Tracker.Rules(rules)
	b.client = shop.Cluster(budget).WithStatusSubresource(budget).WithInterceptorFuncs(interceptor.Funcs{SubResourcePatch: b.patch}).Build()
	b.books = NewWriter(b.client, NewOrders(nil, nil), nil)
	return b
}

func (b *scaleUpBooks) patch(ctx context.Context, c client.Client, _ string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
	b.writes++
	if err := c.Status().Patch(ctx, o, p, opts...); err != nil || !b.prunes {
		return err
	}
	o.(*v1alpha1.PullBudget).Status.ScaleUps = nil
	return c.Status().Update(ctx, o)
}

// write reports a cycle some time after the start, and returns the stored status.
func (b *scaleUpBooks) write(after time.Duration, records ...engine.ScaleUp) v1alpha1.PullBudgetStatus {
	b.t.Helper()
	b.cycle.State.ScaleUps = records
	if err := b.books.Write(b.t.Context(), shop.Start.Add(after), b.cycle, false); err != nil {
		b.t.Fatal(err)
	}
	for name, budget := range b.cycle.Budgets {
		if err := b.client.Get(b.t.Context(), client.ObjectKey{Name: name}, budget); err != nil {
			b.t.Fatal(err)
		}
		return budget.Status
	}
	return v1alpha1.PullBudgetStatus{}
}

func TestWhatTheNextLeaderNeedsIsWrittenAtOnce(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*engine.ScaleUp){
		"another state":       func(s *engine.ScaleUp) { s.State = engine.ScaleUpUnanswered },
		"an earlier deadline": func(s *engine.ScaleUp) { s.Deadline = s.Deadline.Add(-time.Minute) },
		"ignored again":       func(s *engine.ScaleUp) { s.TimesIgnored++ },
		"a new reason":        func(s *engine.ScaleUp) { s.Unguarded = append(s.Unguarded, passed(1, engine.UnguardedNotPlaced)) },
	} {
		b := newScaleUpBooks(t)
		record := scaleUp("general", engine.ScaleUpNodesRequested)
		b.write(0, record)
		change(&record)
		if b.write(time.Millisecond, record); b.writes != 2 {
			t.Errorf("%s: %d writes, want one before the change and one after", name, b.writes)
		}
	}
}

func TestCountsOfAScaleUpAreWrittenSeldom(t *testing.T) {
	t.Parallel()
	const periods = 2
	b := newScaleUpBooks(t)
	var record engine.ScaleUp
	var stored v1alpha1.PullBudgetStatus
	for second := range periods*int(inFlightEvery/time.Second) + 1 {
		after := time.Duration(second) * time.Second
		record = scaleUp("general", engine.ScaleUpNodesComing, passed(1+second, engine.UnguardedNotPlaced))
		record.Waiting = 100 - second
		record.Deadline = record.Deadline.Add(after) // a node arrives every second
		stored = b.write(after, record)
	}
	if b.writes != 1+periods {
		t.Errorf("%d writes, want the first and one for each of %d periods", b.writes, periods)
	}
	if got := int(stored.ScaleUps[0].Waiting); got != record.Waiting {
		t.Errorf("the status says that %d pods wait, want %d", got, record.Waiting)
	}
}

func TestTheListAndTheConditionGoWithTheLastScaleUp(t *testing.T) {
	t.Parallel()
	b := newScaleUpBooks(t)
	ofAnother := scaleUp("other", engine.ScaleUpNodesComing)
	ofAnother.Account = "quay.io/anonymous"
	stored := b.write(0, scaleUp("general", engine.ScaleUpNodesComing), ofAnother)
	if len(stored.ScaleUps) != 1 || !meta.IsStatusConditionTrue(stored.Conditions, v1alpha1.ConditionNodesRequested) {
		t.Fatalf("want one scale-up and its condition, got %+v", stored)
	}
	stored = b.write(time.Second, ofAnother)
	if len(stored.ScaleUps) > 0 || meta.FindStatusCondition(stored.Conditions, v1alpha1.ConditionNodesRequested) != nil {
		t.Errorf("the scale-up is over, but the status is %+v", stored)
	}
}

func TestACRDThatPrunesTheListCausesNoFurtherWrites(t *testing.T) {
	t.Parallel()
	b := newScaleUpBooks(t)
	b.prunes = true
	record := scaleUp("general", engine.ScaleUpMarksIgnored)
	b.write(0, record)
	stored := b.write(time.Hour, record)
	if b.writes != 1 || !meta.IsStatusConditionFalse(stored.Conditions, v1alpha1.ConditionNodesRequested) {
		t.Errorf("%d writes left the conditions %+v; want one write, and NodesRequested False", b.writes, stored.Conditions)
	}
}

func TestTheConditionIsFalseOnlyIfThereIsSomethingToChange(t *testing.T) {
	t.Parallel()
	coming := scaleUp("general", engine.ScaleUpNodesComing)
	for name, tc := range map[string]struct {
		scaleUps []engine.ScaleUp
		status   metav1.ConditionStatus
		reason   string
		says     []string
	}{
		"guarded": {
			[]engine.ScaleUp{coming},
			"True", "NodesComing", []string{"general (NodesComing)", "40 pods", coming.Deadline.UTC().Format("15:04:05 UTC")},
		},
		"pods that were released earlier": {
			[]engine.ScaleUp{scaleUp("general", engine.ScaleUpNodesRequested, passed(3, engine.UnguardedReleasedEarlier))},
			"True", "NodesRequested", []string{"3 pods passed unguarded", "had released the pods before"},
		},
		"few pods that can be helped, beside many that cannot": {
			[]engine.ScaleUp{scaleUp("general", engine.ScaleUpNodesComing, passed(50, engine.UnguardedReleasedEarlier), passed(2, engine.UnguardedShadowMode))},
			"False", "ShadowMode", []string{"52 unguarded pods", "2 pods passed unguarded", "Deployment/shop/api", "Set mode: Enforce"},
		},
		"trouble in the second pool": {
			[]engine.ScaleUp{coming, scaleUp("spot", engine.ScaleUpFinished, passed(20, engine.UnguardedAutoscalerUnknown))},
			"False", "AutoscalerUnknown", []string{"Pool spot (Finished, 20 unguarded pods)", "general (NodesComing)"},
		},
		"unanswered": {
			[]engine.ScaleUp{scaleUp("spot", engine.ScaleUpUnguarded, passed(20, engine.UnguardedTurnedOff)), scaleUp("general", engine.ScaleUpUnanswered)},
			"False", "NoNodeCame", []string{"Pool general (Unanswered)", "spot (Unguarded, 20 unguarded pods)"},
		},
		"a hostile name": {
			[]engine.ScaleUp{scaleUp("a\x1b[2J"+strings.Repeat("b", 2000), engine.ScaleUpMarksIgnored)},
			"False", "NoNodeCame", []string{"a?[2Jb", "placement.newNodes: Never"},
		},
	} {
		got := nodesRequestedCondition(tc.scaleUps)
		if got.Status != tc.status || got.Reason != tc.reason {
			t.Errorf("%s: %s/%s, want %s/%s", name, got.Status, got.Reason, tc.status, tc.reason)
		}
		for _, words := range tc.says {
			if !strings.Contains(got.Message, words) {
				t.Errorf("%s: %q does not say %q", name, got.Message, words)
			}
		}
	}
}
