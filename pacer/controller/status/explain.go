package status

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// EachAtOnce is how many waiting pods of a workload get an Event each. If there are more, the workload gets one for
// all: a rollout of thousands of pods must not push out other Events.
const EachAtOnce = 5

// Explainer writes on held pods and nodes why they wait: in a condition, and in one Event for each Reason. It writes
// in the background, and only the newest explanation of an object.
type Explainer struct {
	client client.Client
	events recorder.EventRecorder
	clock  clock.PassiveClock

	// Only the controller's cycles use these.
	refusals    map[core.GroupID]string        // why the API server refused the last release of a group
	workloads   map[workload.Owner]core.Reason // the Reason in the last Event on a workload
	explainedAt time.Time                      // when Explain last looked at all held pods
	explained   []explainedHold                // the holds that Explain saw last, in their order
	eventsOwed  bool                           // a workload was not in the cache, so it still lacks its Event

	mu               sync.Mutex // guards the maps below
	pending, written map[core.PodID]explanation
	// oldest has the pending pods that are the oldest of their hold. They are written first, so that users who may not read
	// PullBudgets soon find a Reason in every workload.
	oldest map[core.PodID]bool
}

type explanation struct {
	object  client.Object
	reason  core.Reason
	essence essence
	message string // for the condition
	note    string // for the Event
	held    bool
	quiet   bool // the workload has an Event, so the pod gets none
}

// essence has the parts of an explanation whose change is worth a write. The expected minute is one of them, but the numbers
// that every probe changes are not.
type essence struct {
	reason   core.Reason
	account  core.AccountID
	first    bool
	from, to int64  // the expected start, in whole minutes as Unix time
	failures string // the kinds of failing pulls
	oldPod   pullfirst.OldPod
}

func essenceOf(h engine.Hold, failures string) essence {
	expected := h.Expected.Minutes()
	return essence{reason: h.Reason, account: h.Account, first: h.First, from: expected.From.Unix(), to: expected.To.Unix(), failures: failures}
}

// NewExplainer returns an explainer that has written nothing.
func NewExplainer(c client.Client, events recorder.EventRecorder, clk clock.PassiveClock) *Explainer {
	return &Explainer{client: c, events: events, clock: clk, pending: map[core.PodID]explanation{}, written: map[core.PodID]explanation{},
		oldest: map[core.PodID]bool{}, refusals: map[core.GroupID]string{}, workloads: map[workload.Owner]core.Reason{}}
}

// explainedHold has the parts of a hold that decide which pods get which explanation.
type explainedHold struct {
	group   core.GroupID
	count   int
	essence essence
}

func explainedHoldOf(t *tracking.Tracker, d engine.Decision, h engine.Hold) explainedHold {
	breaker, _ := breakerOf(t, d, h)
	return explainedHold{group: h.Group, count: h.Count, essence: essenceOf(h, string(breaker.Cause.Class)+string(strainOf(d, h)))}
}

// isCurrent reports whether the same holds were explained less than engine.CycleIdle ago. In a large cluster most cycles
// follow changes that concern no hold. A pod that replaces a held one, or whose write failed, waits for the next full pass.
func (e *Explainer) isCurrent(t *tracking.Tracker, d engine.Decision) bool {
	if e.eventsOwed || e.clock.Since(e.explainedAt) >= engine.CycleIdle {
		return false
	}
	return slices.EqualFunc(e.explained, d.Holds, func(before explainedHold, h engine.Hold) bool {
		// A node shows its taint only some cycles after its hold began, so held nodes are always looked at.
		return before == explainedHoldOf(t, d, h) && !t.IsNodeGroup(h.Group)
	})
}

// Explain takes in the holds of a decision.
func (e *Explainer) Explain(ctx context.Context, t *tracking.Tracker, d engine.Decision) {
	if e.isCurrent(t, d) {
		return
	}
	groups := make(map[core.GroupID][]engine.Hold, len(d.Holds))
	order := make([]core.GroupID, 0, len(d.Holds))
	for _, h := range d.Holds {
		if groups[h.Group] == nil {
			order = append(order, h.Group)
		}
		groups[h.Group] = append(groups[h.Group], h)
	}
	holding := make(map[workload.Owner]bool, len(order))
	busy := e.isBusy()
	e.eventsOwed = false
	e.explained = e.explained[:0]
	for _, h := range d.Holds {
		e.explained = append(e.explained, explainedHoldOf(t, d, h))
	}
	for _, id := range order {
		causes, kinds := e.Causes(t, d, groups[id])
		g, _ := t.Group(id)
		if owner, ok := workload.ParseOwner(g.Workload); ok {
			holding[owner] = true
			e.sayOnWorkload(ctx, t, owner, groups[id][0], causes[0])
		}
		if !busy {
			e.explainGroup(t, groups[id], causes, kinds, g.More)
		}
	}
	maps.DeleteFunc(e.workloads, func(owner workload.Owner, _ core.Reason) bool { return !holding[owner] })
	maps.DeleteFunc(e.refusals, func(id core.GroupID, _ string) bool {
		_, known := t.Group(id)
		return !known
	})
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.written, func(id core.PodID, _ explanation) bool { return !t.Known(id) && !t.KnownNode(id) })
}

// isBusy reports whether pods are left to a later cycle: more explanations wait than are written until then, and all
// pods were looked at a moment ago. Thousands of held pods would slow down each cycle.
func (e *Explainer) isBusy() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	now := e.clock.Now()
	if len(e.pending) > untilNextCycle && now.Sub(e.explainedAt) < engine.CycleIdle {
		return true
	}
	e.explainedAt = now
	return false
}

// explainGroup explains the holds of one group on its pods or nodes. more is how many pods the group will still get.
func (e *Explainer) explainGroup(t *tracking.Tracker, holds []engine.Hold, causes []string, kinds string, more int) {
	id := holds[0].Group
	thing := "pod"
	if t.IsNodeGroup(id) {
		thing = "node"
	}
	// Most held pods have their explanation already, so a text is written only when the first object needs it.
	whys := make([]explanation, len(holds))
	explain := func(objectID core.PodID, object client.Object, i int, quiet bool) {
		h := holds[i]
		essence := essenceOf(h, kinds)
		if e.isExplained(objectID, essence) {
			return
		}
		if !whys[i].held {
			// A condition stays while other pods come and go, so only the Event has figures.
			lasting := prose.Cut(wording.Cause(h, causes[i])+whyNotPlaced(t, h), maxMessage)
			note := e.note(holdText(t, thing, h, causes[i]), h)
			whys[i] = explanation{reason: h.Reason, essence: essence, message: wording.Timed(lasting, h.Expected), note: note, held: true, quiet: quiet}
		}
		e.tell(objectID, object, whys[i])
	}
	if t.IsNodeGroup(id) {
		for _, n := range t.HeldNodes(id) {
			explain(inspect.NodePodID(n), n, 0, false)
		}
	}
	pods := slices.DeleteFunc(t.HeldPods(id), t.AwaitsPredecessor)
	if len(pods) == 0 || inspect.IsStandIn(pods[0]) { // a held deletion is explained on the pod that is kept
		return
	}
	if _, _, step := t.StepOf(inspect.PodID(pods[0])); step {
		return // the pods stand for a step of a Rollout, and its analysis gets the answer
	}
	quiet := len(pods)+more > EachAtOnce && ToldOn(workload.OwnerOf(pods[0]))
	// The oldest pods get the first holds. Only a pod with somebody else's gate gets the Reason ForeignGate.
	given := make([]int, len(holds))
	for _, pod := range pods {
		for i, h := range holds {
			if given[i] < h.Count && (h.Reason == core.ForeignGate) == gate.ForeignGate(pod) {
				given[i]++
				explain(inspect.PodID(pod), pod, i, quiet)
				if given[i] == 1 {
					e.putFirst(inspect.PodID(pod))
				}
				break
			}
		}
	}
}

// putFirst moves the pending explanation of a pod ahead of the others, if it has a new Reason.
func (e *Explainer) putFirst(id core.PodID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if x, queued := e.pending[id]; queued && x.reason != e.written[id].reason {
		e.oldest[id] = true
	}
}

// isExplained reports whether the newest explanation of a held object, queued or written, has this essence.
func (e *Explainer) isExplained(id core.PodID, essence essence) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	last, queued := e.pending[id]
	if !queued {
		last = e.written[id]
	}
	return last.reason != "" && last.essence == essence
}

// holdText says why pods or nodes wait, and why they need a pull each if Pace cannot choose their nodes.
func holdText(t *tracking.Tracker, thing string, h engine.Hold, cause string) string {
	return wording.Hold(thing, h, cause) + whyNotPlaced(t, h)
}

// whyNotPlaced returns a clause to add to the text of a hold, or nothing.
func whyNotPlaced(t *tracking.Tracker, h engine.Hold) string {
	if why := t.WhyNotPlaced(h); why != "" && h.Account != "" {
		return "; each pod counts as a pull, because " + why
	}
	return ""
}

// Refused records why the API server refused a release. The whole group waits then.
func (e *Explainer) Refused(id core.GroupID, why string) { e.refusals[id] = why }

// Released updates the condition of a pod that was released, if it has one.
func (e *Explainer) Released(pod *corev1.Pod, reason core.Reason) {
	e.tell(inspect.PodID(pod), pod, explanation{reason: reason, message: "starts: " + wording.Reason(reason)})
}

// GrantNodes writes on nodes that they were released, or were never held. Some tools wait for this condition, so nodes
// that Pace does not hold need it too. It takes as many as are written until the next cycle.
func (e *Explainer) GrantNodes(t *tracking.Tracker) {
	for _, n := range t.Untold(untilNextCycle) {
		reason, _ := t.Granted(n.Name)
		message := "takes pods: " + wording.NodeReason(reason)
		if why := t.WhyNotHeld(n.Name); why != "" {
			message = "not held: " + why
		}
		e.tell(inspect.NodePodID(n), n, explanation{reason: reason, message: message})
	}
}

// sayOnWorkload records an Event on a workload when the Reason of its hold changes.
func (e *Explainer) sayOnWorkload(ctx context.Context, t *tracking.Tracker, owner workload.Owner, h engine.Hold, cause string) {
	if e.workloads[owner] == h.Reason || !ToldOn(owner) {
		return
	}
	if h.Reason != core.ImageFailing { // Alarms has recorded that already
		object, _ := Find(ctx, e.client, t, owner)
		if object == nil {
			e.eventsOwed = true
			return
		}
		e.events.Eventf(object, nil, corev1.EventTypeNormal, string(h.Reason), "Hold", "%s", e.note(holdText(t, "pod", h, cause), h))
	}
	e.workloads[owner] = h.Reason
}

// note returns the text of an Event: why something waits, and when it starts if that is known.
func (e *Explainer) note(why string, h engine.Hold) string {
	if !h.Expected.IsZero() {
		why += "; starts " + wording.When(e.clock.Now(), h.Expected, nil)
	}
	return wording.Event("waits: " + why)
}

// tell queues an explanation.
func (e *Explainer) tell(id core.PodID, o client.Object, x explanation) {
	x.object = o
	e.mu.Lock()
	defer e.mu.Unlock()
	pod, isPod := o.(*corev1.Pod)
	if !x.held && isPod && e.written[id].reason == "" && !hasCondition(pod) {
		delete(e.pending, id) // the pod starts, and there is no condition to correct
		return
	}
	e.pending[id] = x
}

func hasCondition(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == v1alpha1.ConditionHeld })
}

// writesASecond is slow enough for releases not to wait behind explanations, and holds take minutes. untilNextCycle is
// how many are written until then if nothing happens.
const (
	writesASecond  = 5
	untilNextCycle = writesASecond * int(engine.CycleIdle/time.Second)
)

// Start writes explanations until ctx ends. It implements manager.Runnable.
func (e *Explainer) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		for i := range writesASecond {
			e.next(ctx, i%2 > 0)
		}
	}, time.Second)
	return nil
}

// Flush writes all explanations that are pending.
func (e *Explainer) Flush(ctx context.Context) {
	for e.next(ctx, true) {
	}
}

// take removes one of the pending explanations, and prefers those of held things, or of others if held is false. So a tool
// that waits for a released node does not wait behind thousands of held pods. The id is empty if none is pending.
func (e *Explainer) take(held bool) (id core.PodID, x explanation) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for id, x = range e.pending {
		if x.held == held {
			break
		}
	}
	if x.held {
		id = cmp.Or(e.takeOldest(), id)
		x = e.pending[id]
	}
	delete(e.pending, id)
	return id, x
}

// takeOldest returns a pending pod that is the oldest of its hold, or nothing. The caller has the lock.
func (e *Explainer) takeOldest() core.PodID {
	for id := range e.oldest {
		delete(e.oldest, id)
		if e.pending[id].held {
			return id
		}
	}
	return ""
}

// next writes one of the pending explanations. It returns false if none is pending.
func (e *Explainer) next(ctx context.Context, held bool) bool {
	id, x := e.take(held)
	if id == "" || ctx.Err() != nil {
		return false
	}
	if err := e.write(ctx, x); err != nil {
		log.FromContext(ctx).V(1).Info("explanation not written", "object", id, "cause", err.Error())
		return true
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	before := e.written[id]
	if !x.held {
		delete(e.written, id) // this pod or node does not wait again
		return true
	}
	if _, isPod := x.object.(*corev1.Pod); isPod && before.reason != x.reason && !x.quiet {
		e.events.Eventf(x.object, nil, corev1.EventTypeNormal, string(x.reason), "Hold", "%s", x.note)
	}
	e.written[id] = explanation{reason: x.reason, essence: x.essence}
	return true
}

func (e *Explainer) write(ctx context.Context, x explanation) error {
	held, granted := corev1.ConditionFalse, corev1.ConditionTrue
	if x.held {
		held, granted = granted, held
	}
	now, meta := metav1.NewTime(e.clock.Now()), metav1.ObjectMeta{Namespace: x.object.GetNamespace(), Name: x.object.GetName()}
	var object client.Object = &corev1.Pod{ObjectMeta: meta}
	var condition any = corev1.PodCondition{Type: v1alpha1.ConditionHeld, Status: held, Reason: string(x.reason), Message: x.message, LastTransitionTime: now}
	if _, isNode := x.object.(*corev1.Node); isNode {
		object = &corev1.Node{ObjectMeta: meta}
		condition = corev1.NodeCondition{Type: v1alpha1.ConditionPullBudgetGranted, Status: granted, Reason: string(x.reason), Message: x.message, LastTransitionTime: now, LastHeartbeatTime: now}
	}
	patch := v1alpha1.Mark(map[string]any{"metadata": map[string]any{"uid": x.object.GetUID()}, "status": map[string]any{"conditions": []any{condition}}})
	err := e.client.Status().Patch(ctx, object, client.RawPatch(types.StrategicMergePatchType, []byte(patch)), client.FieldOwner(v1alpha1.FieldManager))
	if apierrors.IsNotFound(err) || apierrors.IsConflict(err) {
		return nil // the object is gone, or another one has its name
	}
	return err
}

// Causes returns the cause of each hold of a group: the pulls that fail, the strain on a registry, or why the API server
// refused a release. Empty: none of these is the cause. kinds has the kinds of failure; a change of them is worth a new explanation.
func (e *Explainer) Causes(t *tracking.Tracker, d engine.Decision, holds []engine.Hold) (causes []string, kinds string) {
	causes = make([]string, len(holds))
	for i, h := range holds {
		breaker, found := breakerOf(t, d, h)
		strain := strainOf(d, h)
		kinds += string(breaker.Cause.Class) + string(strain)
		switch {
		case strain != "":
			causes[i] = strainCause(d, h)
		case h.Reason == core.ReleaseRefused:
			causes[i] = e.refusals[h.Group]
		case h.Reason == core.BreakerOpen && found:
			causes[i] = fmt.Sprintf("the circuit breaker of %s is open: %s; Pace probes the registry, releases one pod as a trial, and then releases the others as the quota allows",
				h.Account, cmp.Or(breaker.Cause.Sentence(), "pulls fail"))
		case h.Reason == core.ImageFailing && found:
			g, _ := t.Group(h.Group)
			if owner, ok := workload.ParseOwner(g.Workload); ok {
				causes[i] = FailingImage(t, owner, g.Revision, breaker) + "; the rollout resumes automatically when a pull of this image succeeds"
			}
		}
	}
	return causes, kinds
}

// strainCause describes the strain that causes a hold. It is empty for all other holds.
func strainCause(d engine.Decision, h engine.Hold) string {
	strain := strainOf(d, h)
	if strain == "" {
		return ""
	}
	return wording.Registry(string(h.Account)) + " " + wording.Learned(strain, true)
}

// strainOf returns the strain from which Pace learned the limit that causes a hold. It is empty for all other holds.
func strainOf(d engine.Decision, h engine.Hold) feedback.Strain {
	if h.Reason != core.RegistryBusy || h.StartRate {
		return ""
	}
	for i := range d.Accounts {
		if v := &d.Accounts[i]; v.Account == h.Account && v.Learned != nil && v.Learned.InFlight > 0 {
			return v.Learned.Strain
		}
	}
	return ""
}

// breakerOf returns the circuit breaker that causes a hold, if there is one.
func breakerOf(t *tracking.Tracker, d engine.Decision, h engine.Hold) (feedback.View, bool) {
	switch h.Reason {
	case core.BreakerOpen:
		if i := slices.IndexFunc(d.Accounts, func(v engine.View) bool { return v.Account == h.Account }); i >= 0 {
			return d.Accounts[i].Breaker, true
		}
	case core.ImageFailing:
		g, _ := t.Group(h.Group)
		if i := slices.IndexFunc(d.Failing, func(f engine.Failing) bool { return f.Workload == g.Workload && f.Revision == g.Revision }); i >= 0 {
			return d.Failing[i].View, true
		}
	}
	return feedback.View{}, false
}

// PausedBy says why something is paused, and when Pace tries again.
func PausedBy(v feedback.View) string {
	text := cmp.Or(v.Cause.Sentence(), "pulls fail")
	if v.Until.IsZero() {
		return text + "; Pace retries after the next probe"
	}
	return text + "; Pace tries again once a probe succeeds, and not before " + v.Until.UTC().Format(time.TimeOnly) + " UTC"
}

// Newest returns the matching pull that failed last, or nil.
func Newest(pulls []tracking.FailingPull, match func(tracking.FailingPull) bool) *tracking.FailingPull {
	var found *tracking.FailingPull
	for i := range pulls {
		if p := &pulls[i]; match(*p) && (found == nil || p.Last.After(found.Last)) {
			found = p
		}
	}
	return found
}

// MaxQuote is how many bytes of a kubelet's message are shown.
const MaxQuote = 400

// Quote returns the kubelet's message about a failing pull, and the pod that it is about.
func Quote(f *tracking.FailingPull) string {
	if f == nil || f.Message == "" {
		return ""
	}
	return fmt.Sprintf("; pod %s/%s: %s", f.Pod.Namespace, f.Pod.Name, prose.Cut(f.Message, MaxQuote))
}

// FailingImage says which image of a revision cannot be pulled, why, and what to do.
func FailingImage(t *tracking.Tracker, owner workload.Owner, revision string, v feedback.View) string {
	class := v.Cause.Class
	f := Newest(t.FailuresOf(owner, revision), func(f tracking.FailingPull) bool { return f.Class == class })
	text := cmp.Or(v.Cause.String(), string(class))
	if f != nil {
		text = fmt.Sprintf("%s: %s", f.Image, text)
	}
	shown, remedy := v.Cause.Explain()
	return fmt.Sprintf("%s; %s; %s%s", text, shown, remedy, Quote(f))
}
