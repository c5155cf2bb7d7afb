package controller

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/test/shop"
)

// hubAccount is the account of shop.Budget.
const hubAccount = core.AccountID("docker.io/anonymous")

// failedPull makes a pod one on node a whose pull fails with a message.
func failedPull(reason, message string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		gate.Release(p, gate.ReleaseOptions{})
		p.Spec.NodeName = "a"
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app",
			State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
	}
}

// These are messages of kubelets, shortened. The first has a control sequence for terminals in it.
const (
	limitMet = "429 Too Many Requests\ntoomanyrequests: You have reached your pull rate limit\x1b[2J"
	noSuch   = `failed to resolve image: docker.io/acme/web:1: not found`
)

// breaker returns a decision in which the breaker of an account has some state.
func breaker(v feedback.View) engine.Decision {
	return engine.Decision{Accounts: []engine.View{{Account: hubAccount, Breaker: v}}}
}

func TestEveryTransitionOfABreakerIsTold(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"), shop.Pod(1, failedPull("ErrImagePull", limitMet)))
	b.newEvents()
	a := status.NewAlarms(b.client, b.events, b.cycle.metrics)
	cause := feedback.Cause{Class: feedback.Throttled}
	until := shop.Start.Add(30 * time.Second)
	steps := []struct {
		view feedback.View
		want []string // parts of the one Event
	}{
		{feedback.View{State: feedback.OK}, nil},
		{feedback.View{State: feedback.Paused, Cause: cause, Until: until, Opened: 1},
			[]string{"Warning BreakerOpen docker.io/anonymous: paused: a pull was throttled (429); Pace tries again once a probe succeeds, and not before 12:00:30 UTC", "pod shop/web-v1-1: 429 Too Many Requests toomanyrequests: You have reached your pull rate limit?[2J"}},
		{feedback.View{State: feedback.Paused, Cause: cause, Until: until, Opened: 1}, nil},
		{feedback.View{State: feedback.Trying, Cause: cause, Opened: 1}, []string{"Normal BreakerTrying docker.io/anonymous: ", "one pod"}},
		{feedback.View{State: feedback.Paused, Cause: cause, Opened: 2}, []string{"Warning BreakerOpen", "retries after the next probe"}},
		{feedback.View{State: feedback.Paused, Cause: cause, Opened: 3}, []string{"Warning BreakerOpen"}}, // closed and opened in between
		{feedback.View{State: feedback.OK, Opened: 3}, []string{"Normal BreakerClosed docker.io/anonymous: pulls succeed"}},
		{feedback.View{State: feedback.OK, Opened: 3}, nil},
	}
	for i, step := range steps {
		a.Report(t.Context(), b.cycle.summary(breaker(step.view)))
		said := b.newEvents()
		if want := min(len(step.want), 1); len(said) != want {
			t.Errorf("step %d: %d Events, want %d: %q", i, len(said), want, said)
			continue
		}
		for _, part := range step.want {
			if !strings.Contains(said[0], part) {
				t.Errorf("step %d: Event %q does not say %q", i, said[0], part)
			}
		}
	}
	told := shop.Scrape(b.metrics)
	for to, want := range map[string]float64{"open": 3, "half-open": 1, "closed": 1} {
		if got := told["pullpace_breaker_transitions_total{account="+string(hubAccount)+",to="+to+"}"]; got != want {
			t.Errorf("%g transitions to %s, want %g", got, to, want)
		}
	}
}

// People were told what is in the status.
func TestANewLeaderDoesNotTellAgain(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(5)
	budget.Status.Accounts = []v1alpha1.AccountStatus{{Account: string(hubAccount), Breaker: &v1alpha1.BreakerStatus{State: "paused", Cause: "a pull was throttled (429)"}}}
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), budget)
	a := status.NewAlarms(b.client, b.events, b.cycle.metrics)
	a.Restore([]v1alpha1.PullBudget{*budget})
	a.Report(t.Context(), b.cycle.summary(breaker(feedback.View{State: feedback.Paused, Opened: 1})))
	if said := b.newEvents(); len(said) != 0 {
		t.Errorf("told again: %q", said)
	}
	a.Report(t.Context(), b.cycle.summary(breaker(feedback.View{State: feedback.OK, Opened: 1})))
	if said := b.newEvents(); len(said) != 1 || !strings.Contains(said[0], "BreakerClosed") {
		t.Errorf("told %q, want that it closed", said)
	}
}

func TestAWorkloadIsToldThatItsImageFails(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"), shop.Deployment(),
		shop.Pod(1, failedPull("ErrImagePull", noSuch)), shop.Pod(2, failedPull("ErrImagePull", noSuch)))
	b.newEvents()
	a := status.NewAlarms(b.client, b.events, b.cycle.metrics)
	fails := engine.Decision{Failing: []engine.Failing{
		{Workload: "Deployment/shop/web", Revision: "v1", View: feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.NotFound, Failed: 5, Pods: 6}, Since: shop.Start}},
		{Node: "a", View: feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.NotFound, Failed: 2, Pods: 2}, Since: shop.Start}},
		{Workload: "Deployment/shop/gone", Revision: "v9", View: feedback.View{State: feedback.Paused}},
	}}
	a.Report(t.Context(), b.cycle.summary(fails))
	said := b.newEvents()
	if len(said) != 2 {
		t.Fatalf("%d Events for two pods that fail, want one on the workload and one on the node: %q", len(said), said)
	}
	for _, part := range []string{"Warning ImageFailing no more pods of revision v1 start", "docker.io/acme/web:1", "pulls fail (NotFound), starting with 5 of 6 pods",
		feedback.NotFound.Info().Remedy, noSuch} {
		if !strings.Contains(said[0], part) {
			t.Errorf("Event %q does not say %q", said[0], part)
		}
	}
	if !strings.Contains(said[1], "Warning PullsFailing") {
		t.Errorf("of the node it is said %q", said[1])
	}
	a.Report(t.Context(), b.cycle.summary(fails))
	if again := b.newEvents(); len(again) != 0 {
		t.Errorf("told again: %q", again)
	}
	fails.Failing[0].Proven = true
	a.Report(t.Context(), b.cycle.summary(fails))
	if proof := b.newEvents(); len(proof) != 1 {
		t.Errorf("of the proof it is said %q, want one Event", proof)
	}
	a.Report(t.Context(), b.cycle.summary(engine.Decision{}))
	said = b.newEvents()
	slices.Sort(said)
	if len(said) != 2 || !strings.HasPrefix(said[0], "Normal ImageRecovered") || !strings.HasPrefix(said[1], "Normal PullsRecovered") {
		t.Errorf("at the end it is said %q", said)
	}
}

func TestOnePodShowsAPauseUntilALaterLeaderEndsIt(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"), shop.Deployment(),
		shop.Pod(1, failedPull("ErrImagePull", noSuch)), shop.Pod(2, failedPull("ErrImagePull", noSuch)))
	shown := func() (reasons []string) {
		for _, i := range []int{1, 2} {
			for _, c := range b.pod(i).Status.Conditions {
				if c.Type == v1alpha1.ConditionRolloutPaused {
					reasons = append(reasons, c.Reason)
				}
			}
		}
		return reasons
	}
	pauses := status.NewPauses(b.client)
	for _, want := range []string{v1alpha1.ReasonPullsFailing, v1alpha1.ReasonBadImage} {
		paused := engine.FailingRollout{Workload: "Deployment/shop/web", Revision: "v1", Paused: true, Proven: want == v1alpha1.ReasonBadImage}
		pauses.Show(t.Context(), b.cycle.objects.tracker, engine.Decision{At: shop.Start, Rollouts: []engine.FailingRollout{paused}})
		if got := shown(); !slices.Equal(got, []string{want}) {
			t.Errorf("the pods show %q, want %s once", got, want)
		}
	}
	b = b.restart()
	status.NewPauses(b.client).Show(t.Context(), b.cycle.objects.tracker, engine.Decision{At: shop.Start})
	if got := shown(); len(got) > 0 {
		t.Errorf("after the pause, the pods show %q", got)
	}
}

func TestAHoldSaysWhichFailuresCausedIt(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"), shop.Deployment(), shop.Pod(1, failedPull("ErrImagePull", noSuch)), shop.Pod(2))
	pods := b.cycle.objects.tracker.FailingPulls()
	if len(pods) != 1 {
		t.Fatalf("%d pulls fail, want 1", len(pods))
	}
	group := anyGroup(t, b)
	d := breaker(feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.Throttled}, Until: shop.Start.Add(time.Minute)})
	d.Failing = []engine.Failing{{Workload: "Deployment/shop/web", Revision: "v1", View: feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.NotFound, Failed: 5, Pods: 6}}}}
	cases := map[core.Reason][]string{
		core.BreakerOpen:      {"the circuit breaker of docker.io/anonymous is open: a pull was throttled (429); Pace probes the registry, releases one pod"},
		core.ImageFailing:     {"docker.io/acme/web:1: pulls fail (NotFound), starting with 5 of 6 pods", feedback.NotFound.Info().Remedy, noSuch},
		core.WaitingForBudget: {"Docker Hub's rate limit is exhausted; needed: up to 1 pull for 1 pod"},
	}
	for reason, want := range cases {
		h := engine.Hold{Group: group, Count: 1, Reason: reason, Account: hubAccount, Need: 1}
		causes, _ := b.cycle.explainer.Causes(b.cycle.objects.tracker, d, []engine.Hold{h})
		got := wording.Hold("pod", h, causes[0])
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("%s: %q does not say %q", reason, got, part)
			}
		}
	}
}

// anyGroup returns the group of some pods that are held or start.
func anyGroup(t *testing.T, b *bench) core.GroupID {
	t.Helper()
	d := b.cycle.engines.acting.Decide(shop.Start)
	for _, r := range d.Releases {
		return r.Group
	}
	for _, h := range d.Holds {
		return h.Group
	}
	t.Fatal("no pod is held")
	return ""
}

func TestFailuresAreCountedByClass(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"))
	for i, message := range []string{limitMet, noSuch, noSuch} {
		if err := b.client.Create(t.Context(), shop.Pod(i, failedPull("ErrImagePull", message))); err != nil {
			t.Fatal(err)
		}
	}
	other := shop.Pod(9, failedPull("ErrImagePull", "dial tcp: lookup quay.io: no such host"))
	other.Spec.Containers[0].Image = "quay.io/acme/web:1"
	if err := b.client.Create(t.Context(), other); err != nil {
		t.Fatal(err)
	}
	b.see()
	for range 2 { // the second cycle sees nothing new
		if err := b.take(time.Second); err != nil {
			t.Fatal(err)
		}
	}
	told := shop.Scrape(b.metrics)
	for labels, want := range map[string]float64{"account=docker.io/anonymous,class=Throttled": 1, "account=docker.io/anonymous,class=NotFound": 2, "account=none,class=DNS": 1} {
		if got := told["pullpace_pull_failures_total{"+labels+"}"]; got != want {
			t.Errorf("%s: %v failures, want %v", labels, got, want)
		}
	}
}

// Older kubelets do not say in the status of a pod why they back off.
func TestAnEventTellsWhyAPullFails(t *testing.T) {
	t.Parallel()
	about := func(name, container, message string, after time.Duration) client.Object {
		return &corev1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}, Reason: "Failed", Message: message, LastTimestamp: metav1.NewTime(shop.Start.Add(after)),
			InvolvedObject: corev1.ObjectReference{Kind: "Pod", Name: "web-v1-1", Namespace: "shop", UID: "uid-1", FieldPath: "spec.containers{" + container + "}"}}
	}
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(5), shop.Node("a"),
		shop.Pod(1, failedPull("ImagePullBackOff", `Back-off pulling image "acme/web:1"`)),
		about("old", "app", `Failed to pull image "acme/web:1": dial tcp: lookup docker.io: no such host`, -time.Minute),
		about("new", "app", `Failed to pull image "acme/web:1": `+noSuch, 0),
		about("bare", "app", "Error: ImagePullBackOff", time.Minute),
		about("other", "sidecar", `Failed to pull image "x": 429 Too Many Requests`, time.Minute))
	for range 2 {
		if err := b.take(time.Second); err != nil {
			t.Fatal(err)
		}
	}
	if f := b.cycle.objects.tracker.FailingPulls(); len(f) != 1 || f[0].Class != feedback.NotFound {
		t.Errorf("failing %+v, want one that the newest Event calls NotFound", f)
	}
}

// A policy in mode Shadow holds nothing, so nobody is told of holds.
func TestOnlyWhatIsHeldIsToldThatItIs(t *testing.T) {
	t.Parallel()
	shadow := shop.Policy()
	shadow.Spec.Mode = v1alpha1.Shadow
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shadow, shop.Budget(5), shop.Node("a"), shop.Deployment(), shop.Pod(1, failedPull("ErrImagePull", noSuch)))
	b.newEvents()
	a := status.NewAlarms(b.client, b.events, b.cycle.metrics)
	a.Report(t.Context(), b.cycle.summary(engine.Decision{Failing: []engine.Failing{{Workload: "Deployment/shop/web", Revision: "v1",
		View: feedback.View{State: feedback.Paused, Cause: feedback.Cause{Class: feedback.NotFound}}}}}))
	a.Report(t.Context(), b.cycle.summary(engine.Decision{}))
	if said := b.newEvents(); len(said) != 0 {
		t.Errorf("told %q, want nothing", said)
	}
}

// breaker returns what the PullBudget says about the breaker of its account.
func (b *bench) breaker() v1alpha1.BreakerStatus {
	b.t.Helper()
	var budget v1alpha1.PullBudget
	if err := b.client.Get(b.t.Context(), client.ObjectKey{Name: "hub"}, &budget); err != nil {
		b.t.Fatal(err)
	}
	if len(budget.Status.Accounts) != 1 || budget.Status.Accounts[0].Breaker == nil {
		b.t.Fatalf("the status tells of no breaker: %+v", budget.Status)
	}
	return *budget.Status.Accounts[0].Breaker
}

// takeCyclesFor runs a cycle each second for some time.
func (b *bench) takeCyclesFor(d time.Duration) {
	b.t.Helper()
	for range int(d / time.Second) {
		if err := b.take(time.Second); err != nil {
			b.t.Fatal(err)
		}
	}
}

// newEventsAbout returns the Events since the last call that have one of the reasons.
func (b *bench) newEventsAbout(reasons ...string) []string {
	return slices.DeleteFunc(b.newEvents(), func(s string) bool {
		return !slices.ContainsFunc(reasons, func(r string) bool { return strings.Contains(s, " "+r+" ") })
	})
}

// throttledCluster returns a cluster with a throttled pod and three that wait. The limit would let all of them start.
func throttledCluster(t *testing.T) *bench {
	t.Helper()
	return makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(50), shop.Node("a"), shop.Deployment(),
		shop.Pod(1, failedPull("ErrImagePull", "429 Too Many Requests\ntoomanyrequests: retry-after: 60s")), shop.Pod(2), shop.Pod(3), shop.Pod(4))
}

func TestAThrottledPullPausesTheAccount(t *testing.T) {
	t.Parallel()
	b := throttledCluster(t)
	b.takeCyclesFor(30 * time.Second)
	if held := b.held(2, 3, 4); len(held) != 3 {
		t.Errorf("held %v while the registry asks for a minute, want all three", held)
	}
	s := b.breaker()
	if s.State != "paused" || s.Cause == "" || s.Until == nil || s.Kept == nil {
		t.Errorf("status %+v, want paused with cause, until and what is kept", s)
	}
	if s.Until != nil && s.Until.Before(new(metav1.NewTime(shop.Start.Add(time.Minute)))) {
		t.Errorf("until %v, want a minute at least, as the registry asked", s.Until)
	}
	said := slices.DeleteFunc(b.newEventsAbout("BreakerOpen"), func(s string) bool { return !strings.HasPrefix(s, "Warning") })
	if len(said) != 1 || !strings.HasPrefix(said[0], "Warning BreakerOpen docker.io/anonymous: paused: a pull was throttled (429)") {
		t.Errorf("said %q, want once that the account is paused", said)
	}
}

// The next leader starts no pod, and does not tell people again.
func TestAPausedAccountStaysPausedForTheNextLeader(t *testing.T) {
	t.Parallel()
	b := throttledCluster(t)
	b.takeCyclesFor(10 * time.Second)
	before := b.breaker()
	next := b.restart()
	next.takeCyclesFor(20 * time.Second)
	if held := next.held(2, 3, 4); len(held) != 3 {
		t.Errorf("held %v by the next leader, want all three", held)
	}
	after := next.breaker()
	if after.State != "paused" || after.Until == nil || after.Until.Before(before.Until) {
		t.Errorf("after a restart %+v, want paused until %v at the soonest", after, before.Until)
	}
	if told := next.newEventsAbout("BreakerOpen"); len(told) > 1 || len(told) == 1 && !strings.HasPrefix(told[0], "Normal") {
		t.Errorf("told again: %q", told)
	}
}

// resumeBudget orders the account to resume, as `kubectl pace resume` does.
func (b *bench) resumeBudget(reason string) {
	b.t.Helper()
	note, err := json.Marshal(map[string]any{"metadata": map[string]any{"annotations": map[string]string{
		v1alpha1.AnnotationResumed: v1alpha1.Order{By: "kim", Reason: reason, At: b.clock.Now()}.String()}}})
	if err != nil {
		b.t.Fatal(err)
	}
	budget := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}}
	if err := b.client.Patch(b.t.Context(), budget, client.RawPatch("application/merge-patch+json", note)); err != nil {
		b.t.Fatal(err)
	}
	b.see()
}

func TestResumeClosesTheBreakerOfAnAccount(t *testing.T) {
	t.Parallel()
	b := throttledCluster(t)
	b.takeCyclesFor(10 * time.Second)
	b.newEvents()
	b.resumeBudget("the registry is back")
	b.takeCyclesFor(10 * time.Second)
	if held := b.held(2, 3, 4); len(held) != 0 {
		t.Errorf("held %v after a person ordered to go on, want none", held)
	}
	if s := b.breaker(); s.State != "ok" {
		t.Errorf("status %+v, want ok", s)
	}
	said := b.newEventsAbout("Resumed", "BreakerClosed")
	if len(said) != 1 || !strings.Contains(said[0], "resumed by kim: the registry is back") {
		t.Errorf("said %q, want one Event with who and why", said)
	}
	var budget v1alpha1.PullBudget
	if err := b.client.Get(t.Context(), client.ObjectKey{Name: "hub"}, &budget); err != nil {
		t.Fatal(err)
	}
	if o := budget.Status.Overrides; len(o) != 1 || o[0].By != "kim" || o[0].Action != "resumed" || o[0].Reason != "the registry is back" {
		t.Errorf("overrides %+v, want the order", o)
	}
}

// The account stays ok, and pods of another workload start.
func TestABadTagHoldsItsRevisionAlone(t *testing.T) {
	t.Parallel()
	other := shop.Pod(7, func(p *corev1.Pod) {
		p.Name, p.UID = "api-v1-7", "uid-7"
		p.OwnerReferences[0].Name = "api-v1"
		p.Spec.Containers[0].Image = "acme/api:1"
	})
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Budget(50), shop.Node("a"), shop.Node("b"), shop.Deployment(),
		shop.Pod(1, failedPull("ErrImagePull", noSuch)), other)
	b.registry.missing = "docker.io/acme/web:1"
	b.takeCyclesFor(2 * time.Second) // the registry is asked
	b.createPods(shop.Pod(2), shop.Pod(3))
	b.takeCyclesFor(20 * time.Second)
	if held := b.held(2, 3); len(held) != 2 {
		t.Errorf("held %v of the revision whose image is missing, want both", held)
	}
	var api corev1.Pod
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(other), &api); err != nil {
		t.Fatal(err)
	}
	if len(api.Spec.SchedulingGates) != 0 {
		t.Error("a pod of another workload is held too")
	}
	if s := b.breaker(); s.State != "ok" {
		t.Errorf("the account is %+v, want ok", s)
	}
	said := b.newEventsAbout("ImageFailing", "BreakerOpen")
	if len(said) != 1 || !strings.HasPrefix(said[0], "Warning ImageFailing no more pods of revision v1") || !strings.Contains(said[0], noSuch) {
		t.Errorf("said %q, want once on the workload that its image fails", said)
	}
}
