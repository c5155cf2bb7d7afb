package admit

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/pullfirst"
)

const (
	maxDrainHold = 10 * time.Minute
	revision     = "v2"
	atRisk       = pullfirst.Risk("QuotaShort")
)

func now() time.Time { return time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC) }

// deletion is a controller's first request to delete an outdated pod whose replacement may not pull. It begins a hold.
func deletion() *Request {
	return &Request{Caller: Controller, Synced: true, ControllerRuns: true, Rollout: Rollout{
		Pod: Pod{Serves: true}, Supported: true, Risk: atRisk,
		Workload: Workload{PullsFirst: true, Enforced: true, ByUpdater: true, Replaces: true, Revision: revision},
	}}
}

// repeatedDeletion is the same request for a pod that is kept for another hour.
func repeatedDeletion() *Request {
	r := deletion()
	r.Rollout.Pod = Pod{Serves: true, Kept: true, Until: now().Add(time.Hour), Mark: v1alpha1.DeletionMark{Revision: revision, State: v1alpha1.DeletionQueued}}
	return r
}

// eviction is the first request of a drain for a pod whose replacement may not pull. It begins a hold.
func eviction() *Request {
	return &Request{Evicts: true, Synced: true, ControllerRuns: true, HoldsDrains: true, Drain: Drain{
		Pod: Pod{Serves: true}, Held: true, Moves: true, MaxHold: maxDrainHold, MayWait: true, Drained: true, Since: now(), Risk: atRisk,
	}}
}

// answer calls Decide as the webhook does, until it has a verdict. The request already has all facts.
func answer(t *testing.T, r *Request) Verdict {
	t.Helper()
	for {
		verdict := Decide(now(), r)
		if verdict.Action == Allow || verdict.Action == Deny {
			return verdict
		}
		if slices.Contains(r.Done, verdict.Action) {
			t.Fatalf("Decide asks for action %d again after %v", verdict.Action, r.Done)
		}
		r.Done = append(r.Done, verdict.Action)
	}
}

// row changes the facts of a request that is denied, and has the verdict that follows.
type row struct {
	name    string
	request func() *Request
	change  func(*Request)
	want    Verdict
}

func unchanged(*Request) {}

func deletionRows() []row {
	unansweredFor := func(d time.Duration) func(*Request) {
		return func(r *Request) { r.Rollout.Write, r.Rollout.FailingSince = Unanswered, now().Add(-d) }
	}
	return []row{
		{"the first deletion", deletion, unchanged, deny(KeptForRollout)},
		{"malformed", deletion, func(r *Request) { r.Malformed = true }, allow(Malformed)},
		{"a dry run", deletion, func(r *Request) { r.DryRun = true }, allow(DryRun)},
		{"the caches are empty", deletion, func(r *Request) { r.Synced = false }, allow(NotSynced)},
		{"no controller runs", deletion, func(r *Request) { r.ControllerRuns = false }, allow(ControllerDown)},
		{"by a person", deletion, func(r *Request) { r.Caller = Anybody }, allow(OtherCaller)},
		{"by a controller that repairs", deletion, func(r *Request) { r.Rollout.Workload.ByUpdater = false }, allow(OtherCaller)},
		{"by the pod", deletion, func(r *Request) { r.Rollout.ByItself = true }, allow(ByItself)},
		{"the pod does not serve", deletion, func(r *Request) { r.Rollout.Pod.Serves = false }, allow(NotServing)},
		{"an unsupported kind", deletion, func(r *Request) { r.Rollout.Supported = false }, allow(OtherKind)},
		{"an unknown workload", deletion, func(r *Request) { r.Rollout.Workload.Unknown = true }, allow(WorkloadUnknown)},
		{"a deleted workload", deletion, func(r *Request) { r.Rollout.Workload.Deleted = true }, allow(WorkloadDeleted)},
		{"pull first is off", deletion, func(r *Request) { r.Rollout.Workload.PullsFirst = false }, allow(PullFirstOff)},
		{"a system pod", deletion, func(r *Request) { r.Rollout.Workload.Exempt = true }, allow(Exempt)},
		{"a scale-down", deletion, func(r *Request) { r.Rollout.Workload.Replaces = false }, allow(NotReplaced)},
		{"Shadow mode", deletion, func(r *Request) { r.Rollout.Workload.Enforced = false }, allow(Shadow)},
		{"no risk", deletion, func(r *Request) { r.Rollout.Risk = "" }, allow(NoRisk)},
		{"out of order", deletion, func(r *Request) { r.Rollout.Premature = true }, deny(Premature)},
		{"another pod has the name", deletion, func(r *Request) { r.Rollout.Write = Outdated }, allow(PodChanged)},
		{"the mark is rejected", deletion, func(r *Request) { r.Rollout.Write = Rejected }, allow(NotMarked)},
		{"the mark gets no answer", deletion, unansweredFor(pullfirst.TriesWithin - time.Second), deny(MarkPending)},
		{"the mark gets no answer for long", deletion, unansweredFor(pullfirst.TriesWithin), allow(NotMarked)},
		{"released while an operator waits", deletion, func(r *Request) { r.Caller, r.Rollout.Released = Operator, true }, allow(Released)},
	}
}

func keptPodRows() []row {
	pod := func(changes ...func(*Pod)) func(*Request) {
		return func(r *Request) {
			for _, change := range changes {
				change(&r.Rollout.Pod)
			}
		}
	}
	fails := func(p *Pod) { p.Mark.State = v1alpha1.DeletionFailing }
	released := func(p *Pod) { p.Mark.State = v1alpha1.DeletionReleased }
	overdue := func(p *Pod) { p.Until = now().Add(-time.Hour) }
	unready := func(d time.Duration) func(*Pod) { return func(p *Pod) { p.UnreadySince = now().Add(-d) } }
	return []row{
		{"a kept pod", repeatedDeletion, unchanged, deny(KeptForRollout)},
		{"rolled back", repeatedDeletion, func(r *Request) { r.Rollout.RollsBack = true }, deny(RolledBack)},
		{"released", repeatedDeletion, pod(released), allow(Released)},
		{"released for another template", repeatedDeletion, pod(released, func(p *Pod) { p.Mark.Revision = "v1" }), deny(KeptForRollout)},
		{"released without a write", repeatedDeletion, pod(func(p *Pod) { p.ReleasedUnwritten = true }), allow(Released)},
		{"overdue", repeatedDeletion, pod(overdue), allow(Overdue)},
		{"overdue while the pull fails", repeatedDeletion, pod(overdue, fails), deny(KeptForRollout)},
		{"briefly not Ready", repeatedDeletion, pod(unready(unreadyFor)), deny(KeptForRollout)},
		{"not Ready", repeatedDeletion, pod(unready(unreadyFor + time.Second)), allow(NeedsRepair)},
		{"not Ready while the pull fails", repeatedDeletion, pod(unready(time.Hour), fails), deny(KeptForRollout)},
	}
}

func evictionRows() []row {
	drainedFor := func(d time.Duration) func(*Request) { return func(r *Request) { r.Drain.Since = now().Add(-d) } }
	failingRollout := func() *Request {
		r := eviction()
		r.HoldsDrains, r.ControllerRuns, r.NamespaceFails, r.Drain.WouldNotReturn = false, false, true, true
		return r
	}
	return []row{
		{"the first eviction", eviction, unchanged, deny(KeptForDrain)},
		{"by Pace", eviction, func(r *Request) { r.Caller = Pace }, allow(OtherCaller)},
		{"by a termination handler", eviction, func(r *Request) { r.Caller = TerminationHandler }, allow(OtherCaller)},
		{"by an operator", eviction, func(r *Request) { r.Caller = Operator }, deny(KeptForDrain)},
		{"no policy holds drains", eviction, func(r *Request) { r.HoldsDrains = false }, allow(DrainsNotHeld)},
		{"its policy holds no drains", eviction, func(r *Request) { r.Drain.Held = false }, allow(DrainsNotHeld)},
		{"a drain without a controller", eviction, func(r *Request) { r.ControllerRuns = false }, allow(ControllerDown)},
		{"the evicted pod does not serve", eviction, func(r *Request) { r.Drain.Pod.Serves = false }, allow(NotServing)},
		{"the node is about to stop", eviction, func(r *Request) { r.Drain.MayWait = false }, allow(NodeCannotWait)},
		{"the node is not drained", eviction, func(r *Request) { r.Drain.Drained = false }, allow(NotDrained)},
		{"the pod of a DaemonSet", eviction, func(r *Request) { r.Drain.Moves = false }, allow(OtherKind)},
		{"a drain without risk", eviction, func(r *Request) { r.Drain.Risk = "" }, allow(NoRisk)},
		{"the evicted pod accepts no mark", eviction, func(r *Request) { r.Drain.Write = Rejected }, allow(NotMarked)},
		{"another node has the images", eviction, func(r *Request) { r.Drain.Warm, r.Drain.Released = true, true }, allow(Released)},
		{"the drain has almost expired", eviction, drainedFor(maxDrainHold - time.Second), deny(KeptForDrain)},
		{"the drain has expired", eviction, drainedFor(maxDrainHold), allow(DrainExpired)},
		{"a failing rollout", failingRollout, unchanged, deny(WouldNotReturn)},
		{"a failing rollout without a drain", failingRollout, func(r *Request) { r.Drain.Drained = false }, deny(WouldNotReturn)},
		{"its marks know an earlier drain", failingRollout, func(r *Request) { r.Drain.NotedSince = now().Add(-maxDrainHold) }, allow(DrainExpired)},
	}
}

func rows() []row { return slices.Concat(deletionRows(), keptPodRows(), evictionRows()) }

func TestDecide(t *testing.T) {
	t.Parallel()
	for _, row := range rows() {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			request := row.request()
			row.change(request)
			if got := answer(t, request); got.Action != row.want.Action || got.Reason != row.want.Reason {
				t.Errorf("got %+v, want %+v", got, row.want)
			}
			// Only a request that may begin a hold writes to the pod. A dry run, for example, must not.
			mayWrite := row.want.Action == Deny || slices.Contains([]Reason{PodChanged, NotMarked, Released}, row.want.Reason)
			if !mayWrite && (slices.Contains(request.Done, Mark) || slices.Contains(request.Done, MarkEvictedPod)) {
				t.Errorf("the pod was marked: %v", request.Done)
			}
		})
	}
}

func TestEachReasonHasARow(t *testing.T) {
	t.Parallel()
	file, err := parser.ParseFile(token.NewFileSet(), "decide.go", nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	declared, tested := map[Reason]bool{}, map[Reason]bool{}
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.ValueSpec); ok && spec.Type != nil && types.ExprString(spec.Type) == "Reason" {
			value, _ := strconv.Unquote(types.ExprString(spec.Values[0])) // the comparison shows an empty one
			declared[Reason(value)] = true
		}
	}
	for _, row := range rows() {
		tested[row.want.Reason] = true
	}
	if diff := cmp.Diff(declared, tested); diff != "" {
		t.Errorf("Reasons (-declared +in the table):\n%s", diff)
	}
}
