package controller

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/controller/dryrun"
	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/controller/prepull"
	"github.com/pullpace/pace/pacer/controller/readings"
	"github.com/pullpace/pace/pacer/controller/recreate"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/controller/tape"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/pacer/kube/heartbeat"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// compose makes all parts of Pace and hands them to mgr, which runs them. Parts that do not say otherwise run on the
// leader only.
func compose(ctx context.Context, mgr manager.Manager, o Options, certificate *webhook.Certificate) error {
	c := retryingClient{Client: mgr.GetClient()}
	live := mgr.GetAPIReader()
	events := mgr.GetEventRecorder("pullpace")
	clock := tape.NewClock()
	metrics := metrics.New(o.Registerer)
	certificate.Connect(c, live)
	network := readings.Network{Proxy: o.ProbeProxy, NoProxy: o.ProbeNoProxy, Authorities: o.ProbeAuthorities, Dialer: o.Dialer}
	clients, err := readings.NewClients(c, o.Namespace, o.Version, network, clock.Now)
	if err != nil {
		return err
	}
	newFailsafe := func() *failsafe.Failsafe { return failsafe.Beside(c, events, clock).OnlyPods(o.WithoutPacing) }
	watchdog := &watchdog{client: c, clock: clock, namespace: o.Namespace, failsafe: newFailsafe(), metrics: metrics}
	removal := &removal{client: c, namespace: o.Namespace, newFailsafe: newFailsafe}
	images := readings.NewImages(clients.Open, c, clock.Now)
	admissionReads := limitReads(live, admissionReadsPerSecond, admissionReadsAtOnce)
	replicaSets := &recreate.ReplicaSets{Cached: c, Live: live, Writer: c, Informers: mgr.GetCache()}
	admit := webhook.New(webhook.Options{Client: c, Live: admissionReads, Cache: mgr.GetCache(), Scheme: mgr.GetScheme(), Clock: clock, Namespace: o.Namespace,
		ControllerRuns: func() bool { return !removal.underWay(ctx) && watchdog.cyclesComplete() },
		LastCycle:      watchdog.heartbeat.Renewed,
		Refusals:       watchdog.heartbeat.Refusals,
		MayDiscover:    func(ctx context.Context) (bool, error) { return mayDiscover(ctx, c) },
		Manifests:      images.Manifests, Exempt: images.Exempt, Admitted: metrics.Admitted,
		PullFirstKubeSystem: o.PullFirstKubeSystem, WithoutPacing: o.WithoutPacing,
		PrepareRecreate: replicaSets.Prepare,
		Writer:          c,
		StatusWriter:    c.Status(),
		Events:          events,
		Probe:           readings.NewFreshProbes(clients.Open, c, clock.Now).Risk,
		DeletionJudged:  metrics.DeletionJudged,
	})
	prePulls := prepull.Options{Client: c, Live: live, Events: events, Clock: clock, Fleet: admit.Fleet(),
		Ready: func() error { return admit.Ready(nil) }, Price: admit.Price}
	puller := prepull.New(prePulls)
	prePulls.Live = limitReads(live, priceReadsPerSecond, priceReadsAtOnce)
	pricer := prepull.New(prePulls)
	prover := status.NewProver(c, live, o.Namespace, o.Identity, o.WebhookConfig, metrics, clock)

	trace := tape.New(o.Trace, clock.Sets)
	cycle := newCycle(cycleConfig{Options: o, client: c, live: live, cache: mgr.GetCache(), clock: clock, events: events, metrics: metrics,
		engine:     tape.NewEngine(engine.Config{Seed: rand.Uint64()}, o.Version, trace),
		registries: clients.Open, logins: clients.Logins, prover: prover, price: admit.Price, autoscaler: admit.Autoscaler})
	cycle.mayGate = prover.MayGate
	cycle.prober.AskFrom(c, o.Namespace, cycle.objects.tracker.EgressOf)
	questions := cycle.steps.questions
	rollouts := argo.NewWatch(questions.Allowed, metrics.Bypassed)
	stepGate := argo.NewGate(questions, rollouts, live, metrics.GateAnswered)
	pullTimes, err := newPullTimes(mgr, metrics, cycle.feed.seePull)
	if err != nil {
		return err
	}

	audit := readings.NewAudit(c, clients.Open, clock.Now, metrics.Lost)
	audit.ReadUncached(live)

	parts := []manager.Runnable{
		pullTimes,
		&readings.EgressProbes{Client: c, Live: live, Namespace: o.Namespace, Identity: o.Identity},
		certificate, watchdog, removal, cycle, cycle.standby, cycle.explainer, prover, admit, audit, replicaSets,
	}
	if !o.WithoutPacing {
		cycle.optional = findOptionalKinds(mgr, cycle.feed, rollouts)
		parts = append(parts, puller)
	}
	if o.GateAddress != "0" {
		parts = append(parts, stepGate.Server(o.GateAddress))
	}
	if server := traceServer(ctx, trace, o.TraceAddress); server != nil {
		parts = append(parts, server)
	}
	for _, part := range parts {
		if err := mgr.Add(part); err != nil {
			return fmt.Errorf("composing the controller: %w", err)
		}
	}
	if err := fillCache(ctx, mgr.GetCache(), permittedKinds(o.WithoutPacing)); err != nil {
		return err
	}

	server := mgr.GetWebhookServer()
	served := routes{admission: admit, prePulls: pricer, removal: removal, budgets: cycle.budgets, steps: stepGate}
	for path, handler := range served.byPath() {
		server.Register(path, handler)
		if o.Mux != nil {
			o.Mux.Handle(path, handler)
		}
	}
	// A replica is ready when it can answer admission, whether it leads or not: its caches are filled, its server
	// listens, and the API server trusts its certificate.
	return errors.Join(mgr.AddHealthzCheck("ping", healthz.Ping), mgr.AddReadyzCheck("caches", failsafe.Synced(mgr.GetCache())),
		mgr.AddReadyzCheck("webhook", server.StartedChecker()),
		mgr.AddReadyzCheck("certificate", certificate.Ready), mgr.AddReadyzCheck("rules", admit.Ready))
}

// traceServer returns a server for the recorded calls of the engine. It returns nil if none are recorded, or if
// somebody else has the port: the controller works without a trace.
func traceServer(ctx context.Context, trace *tape.Tape, address string) manager.Runnable {
	if trace == nil {
		return nil
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		log.FromContext(ctx).Error(err, "trace not served", "address", address)
		return nil
	}
	return &manager.Server{Name: "trace", Server: trace.Server(), Listener: listener, ShutdownTimeout: new(time.Second)}
}

// fillCache starts to fill the cache with all that admission reads. The replica is ready only when that is done.
func fillCache(ctx context.Context, informers cache.Cache, kinds []client.Object) error {
	for _, object := range append(kinds, &corev1.Secret{}, &corev1.ConfigMap{}, &coordinationv1.Lease{}) {
		if _, err := informers.GetInformer(ctx, object, cache.BlockUntilSynced(false)); err != nil {
			return fmt.Errorf("watching %T: %w", object, err)
		}
	}
	return nil
}

// cycleConfig holds what a cycle needs from the replica that it runs in.
type cycleConfig struct {
	Options
	client     client.Client
	live       client.Reader // reads past the cache
	cache      cache.Cache
	clock      clock.PassiveClock
	events     recorder.EventRecorder
	metrics    *metrics.Metrics
	engine     *tape.Engine
	registries readings.Open
	logins     func(ctx context.Context, host string) ([]string, error)
	prover     *status.Prover
	price      priceFunc
	autoscaler func() bool
}

// newCycle returns a cycle with all its parts. It knows nothing until it starts.
func newCycle(c cycleConfig) *cycle {
	feed, objects := newFeed(), newObjects()
	objects.installation.KubeSystem = c.PullFirstKubeSystem
	objects.installation.WithoutPacing = c.WithoutPacing
	tracker := objects.tracker
	engines := &engines{acting: c.engine, tracker: tracker}
	writer, writes := &writer{client: c.client, live: c.live}, &engine.Writes{}
	permissions := &permissions{client: c.client}
	explainer := status.NewExplainer(c.client, c.events, c.clock)
	orders := status.NewOrders(c.events, tracker.BudgetsOf)
	books := status.NewWriter(c.client, orders, c.prover)
	announcer := &announcer{client: c.client, events: c.events, tracker: tracker, crowdedAt: map[workload.Owner]time.Time{}, warnedAt: map[core.GroupID]time.Time{}}
	suspensions := newSuspensions(c.client, c.events, c.metrics)
	restorer := newRestorer(c.client, c.events, c.price, suspensions)
	nodes := &nodeHolds{clock: c.clock, writer: writer, writes: writes, engines: engines, announcer: announcer, metrics: c.metrics,
		suspensions: suspensions, tidyAgainAt: map[types.UID]time.Time{}}
	evictor := newEvictor(c.client, c.events, c.metrics, tracker, feed.wake)
	return &cycle{
		clock: c.clock, metrics: c.metrics, engines: engines,
		standby: &standby{cache: c.cache, served: map[types.UID]*appsv1.ReplicaSet{}},
		cache:   c.cache, feed: feed, objects: objects, permissions: permissions,
		autoscaler: &autoscalerWatch{live: c.live, reviews: c.client, clock: c.clock, wake: feed.wake, ranBefore: c.autoscaler},
		prober:     readings.NewProber(c.registries, c.metrics.Probed, c.clock.Now, feed.wake), hinter: newHinter(c.live, feed.wake),
		inspector: &inspector{
			preview: dryrun.Previewer{Client: c.client, Live: c.live}.Preview, probe: readings.NewFreshProbes(c.registries, c.client, c.clock.Now).Check,
			wake: feed.wake, underWay: inspect.Index[string, inspection, bool]{},
		},
		releaser: &releaser{clock: c.clock, writer: writer, writes: writes, engines: engines, restorer: restorer,
			explainer: explainer, announcer: announcer, metrics: c.metrics, wake: feed.wake, permissions: permissions, suspensions: suspensions,
			writing: &releaseWrites{wake: feed.wake, giveUp: func() <-chan time.Time { return time.After(awaitReleasesFor) }, lateIn: map[string]int{}}},
		nodes: nodes, restorer: restorer, suspensions: suspensions,
		deletions: &deletionWriter{
			writer: writer, announcer: announcer, metrics: c.metrics, written: map[types.UID]lastWrite{}, unwritten: map[types.UID]bool{},
			background: &backgroundWrites{wake: feed.wake, underWay: inspect.Index[string, types.UID, bool]{}},
		},
		evictor: evictor, disruption: newDisruption(c.client, c.events),
		registries: &registries{client: c.client, logins: c.logins},
		steps: &rolloutSteps{client: c.client, events: c.events, questions: argo.NewQuestions(c.clock, feed.wake), objects: objects,
			engines: engines, explainer: explainer, patchedAt: map[rolloutPatch]time.Time{}},
		publisher: &status.Publisher{Client: c.client, Books: books, Namespace: c.Namespace, Version: c.Version},
		books:     books, orders: orders, explainer: explainer,
		pauses: status.NewPauses(c.client), alarms: status.NewAlarms(c.client, c.events, c.metrics), budgets: &status.Budgets{Client: c.client, Authorize: c.AuthorizeBudgets}, risks: &risks{},
		obstacles: &obstacles{announcer: announcer, toldAt: map[workloadObstacle]time.Time{}},
		lease:     &heartbeat.Writer{Client: c.client, Live: c.live, Lease: heartbeatKey(c.Namespace), Identity: c.Identity, Version: c.Version},
		self:      client.ObjectKey{Namespace: c.Namespace, Name: c.Identity},
	}
}
