package differential

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// simulatedController is the pacer of simulate/policy, with the optional interfaces that the generated worlds call.
type simulatedController interface {
	model.Pacer
	model.NodeGate
	model.Wanter
	Tap(func(engine.Record, *engine.Decision))
}

// watchedPacer stands between a world and the simulator's controller. It changes nothing, and repeats what the controller does
// on the objects of a cluster.
type watchedPacer struct {
	controller simulatedController
	rules      *ruleset.Rules
	findings   *findings
	distort    func(*engine.Event) // for the twin

	cluster  *cluster
	twin     *twin
	laws     *laws
	decision engine.Decision // the last one
}

func (p *watchedPacer) Begin(w *model.World) {
	p.findings.world = w
	p.cluster = newCluster(w, p.rules)
	p.twin = &twin{cluster: p.cluster, findings: p.findings, distort: p.distort}
	p.laws = &laws{cluster: p.cluster, findings: p.findings, mode: w.Spec().Policies[0].Pace.Policy.Mode}
	p.controller.Tap(p.hear)
	p.controller.Begin(w)
	w.WatchPullEvents()
}

func (p *watchedPacer) Observe(e model.Event) {
	if e.Kind == model.ControllerBack {
	}
	p.cluster.observe(e)
	if isPullEvent := e.Kind == model.PullQueued || e.Kind == model.PullReported; !isPullEvent || !statesLimit(p.cluster.world.Spec()) {
		p.controller.Observe(e)
	}
}

// statesLimit reports whether the registry sends rate limit headers. The simulator then does without Events about pulls.
func statesLimit(spec *scenario.Spec) bool {
	return slices.ContainsFunc(spec.Registries[0].Limiters, func(l scenario.Limiter) bool { return l.Config().Headers })
}

func (p *watchedPacer) Answer(r model.Reading) { p.controller.Answer(r) }

func (p *watchedPacer) Wants() bool { return p.controller.Wants() }

func (p *watchedPacer) GateNode(id model.NodeID) bool {
	held := p.controller.GateNode(id)
	if held {
		p.laws.checkWrite("holds " + nodeName(id))
	}
	return held
}

// Gate marks a new pod as the webhook would. Whether enough quota remains for a pod to pass is the simulator's decision.
func (p *watchedPacer) Gate(id model.PodID) bool {
	held := p.controller.Gate(id)
	p.cluster.followWorkloads()
	pod := p.cluster.pods[id]
	now := clock(p.cluster.world.Now())
	hopeless := slices.ContainsFunc(p.decision.Accounts, func(a engine.View) bool { return !a.Flow.Hopeless.IsZero() })
	verdict := p.rules.Judge(p.cluster.admissionCase(pod, hopeless))
	switch {
	case held:
		p.laws.checkWrite("gates " + podName(id))
		if !verdict.Hold && !verdict.Lead {
			p.findings.fail("the simulator gates %s, which the webhook admits as %s", podName(id), verdict.Reason)
		}
		gate.Hold(pod.object, now, verdict.MaxHold)
	case verdict.Hold, verdict.Lead:
		gate.Pass(pod.object, now, string(core.Budget))
	}
	metav1.SetMetaDataAnnotation(&pod.object.ObjectMeta, v1alpha1.AnnotationSeen, now.Format(time.RFC3339))
	return held
}

// hear takes in a call to the simulator's engine.
func (p *watchedPacer) hear(call engine.Record, d *engine.Decision) {
	p.twin.hear(call, d)
	switch {
	case d != nil:
		p.decision = *d
	case call.Event == nil:
	case call.Event.Released != nil:
		p.release(call.At, *call.Event.Released)
	case call.Event.Evicting != nil:
		id, _ := podNumber(call.Event.Evicting.Pod)
		p.laws.checkEviction(p.cluster.pods[id], call.Event.Evicting.Reason)
	}
	noteSituations(p.findings.met, call, d)
}

func (p *watchedPacer) release(now time.Time, booking engine.Booking) {
	p.laws.checkWrite("releases " + string(booking.Pod))
	id, ofWorkload := podNumber(booking.Pod)
	if !ofWorkload {
		return
	}
	group := p.twin.simulated.pods[booking.Pod].Group
	i := slices.IndexFunc(p.decision.Releases, func(r engine.Release) bool {
		return r.Group == group && r.Node == booking.Node && r.Reason == booking.Served.Reason
	})
	if i < 0 {
		p.findings.fail("the simulator books %s, which its decision does not release", describe(booking))
		return
	}
	p.cluster.pods[id].book(now, p.decision.Releases[i])
}
