//go:build linux

package play

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	coreinformers "k8s.io/client-go/informers/core/v1"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/twins/history"
)

// tendEvery is how often a side is looked at while none of its pods changes.
const tendEvery = time.Second

// A side is one of the two namespaces in which a history is played.
type side struct {
	cluster  Cluster
	client   client.Client
	history  history.History
	nodes    []string
	hostPort int32
	trace    func(text string)

	stage Stage
	cache corelisters.PodLister
	// changed is set when a pod changes, or a step is taken.
	changed  atomic.Bool
	lookedAt time.Time
	// evicted has the pods that were evicted after they had run, until the guard has judged them.
	evictedMu sync.Mutex
	evicted   []*corev1.Pod
	// webhook is another team's. nil: the history has none.
	webhook *stage.Webhook

	wanted wanted
	// versions has each template so far, by its number. Those with a number in broken lack their image or their ServiceAccount.
	versions []version
	broken   map[int]bool
	previous version // what a revert returns to
	others   others
	// spentUntil is when a spent quota returns.
	spentUntil time.Time
	// unreadyUntil has the pods that a step has made unready, by name.
	unreadyUntil map[string]time.Time
	drain        *drain
	lostNode     string

	state   state
	guard   guard
	outcome Outcome
}

// wanted is what steps change in the workload.
type wanted struct {
	version   version
	replicas  int
	paused    bool
	partition int32
}

// version is a pod template.
type version struct {
	number         int
	image, account string
}

// state is what the last look has found.
type state struct {
	// missing counts the wanted pods that are not Ready, and failing those that cannot pull.
	missing, failing int
	// isRolledOut says that all workloads have exactly the wanted pods, current and Ready, and that Jobs and drains have finished.
	isRolledOut bool
}

func newSide(c Cluster, h history.History, nodes []string, hostPort int32, trace func(string)) *side {
	s := &side{
		cluster: c, history: h, nodes: nodes, hostPort: hostPort, trace: trace,
		broken: map[int]bool{}, unreadyUntil: map[string]time.Time{}, guard: newGuard(h, trace),
	}
	s.client, _ = c.Clients()
	return s
}

// watch follows the pods of a namespace until ctx ends.
func (s *side) watch(ctx context.Context, namespace string) error {
	s.stage.Name = namespace
	_, clientset := s.cluster.Clients()
	pods := coreinformers.NewPodInformer(clientset, namespace, 0, cache.Indexers{})
	s.cache = corelisters.NewPodLister(pods.GetIndexer())
	note := func(before, after string) {
		s.changed.Store(true)
		if before != after {
			s.trace(after)
		}
	}
	_, err := pods.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(pod any) { note("", describe(pod.(*corev1.Pod))) },
		UpdateFunc: func(old, pod any) {
			before, after := old.(*corev1.Pod), pod.(*corev1.Pod)
			s.noteEviction(before, after)
			note(describe(before), describe(after))
		},
		DeleteFunc: func(pod any) {
			name, _ := cache.DeletionHandlingObjectToName(pod) // cannot fail for a pod
			note("", name.Name+" is gone")
		},
	})
	go pods.RunWithContext(ctx)
	return err
}

// noteEviction takes each update, because an evicted pod can be gone before the next look.
func (s *side) noteEviction(before, after *corev1.Pod) {
	s.evictedMu.Lock()
	defer s.evictedMu.Unlock()
	if stage.EvictsPodThatRan(before, after) {
		s.evicted = append(s.evicted, after)
	}
}

func (s *side) checkEvictions() {
	s.evictedMu.Lock()
	defer s.evictedMu.Unlock()
	for _, p := range s.evicted {
		s.guard.checkEviction(p)
	}
	s.evicted = nil
}

func stageOptions(h history.History, paced bool) stage.Options {
	private := h.Has(history.PullSecret)
	o := stage.Options{
		Limit: 1000, Window: 30 * time.Second, Counts: registry.CountsManifestGET,
		NotPaced: !paced, NoBudget: !paced, Login: private, Strict: private,
	}
	if h.HasLimit() {
		o.Limit = int64(h.Limit.Pulls)
		o.Window = h.Limit.Window
		o.Fixed = h.Limit.Source == history.Declared
		o.Silent = h.Limit.Source == history.Silent
	}
	return o
}

// create creates the namespace and the workloads, and does not wait for their pods.
func (s *side) create(ctx context.Context, paced bool) (err error) {
	if s.stage, err = s.cluster.NewStage(ctx, s.stage.Name, stageOptions(s.history, paced)); err != nil {
		return err
	}
	s.stage.Host.Inject(stage.SlowDownloads())
	first := version{image: s.image(app, 0)}
	if s.history.HasLimit() { // both sides must begin with the whole quota
		first.image = stage.Unmetered
	} else if err := s.cluster.Push(ctx, first.image); err != nil {
		return err
	}
	s.versions = []version{first}
	s.previous = first
	s.wanted = wanted{version: first, replicas: s.history.Replicas, partition: 1}
	s.others = others{replicas: history.OtherReplicas}
	if s.history.HasWebhook() {
		if s.webhook, err = s.cluster.StartWebhook(ctx, s.stage.Name); err != nil {
			return err
		}
	}
	for _, object := range slices.Concat(s.objects(), s.otherDeployments()) {
		if err := s.client.Create(ctx, object); err != nil {
			return fmt.Errorf("creating %T: %w", object, err)
		}
	}
	return nil
}

func (s *side) image(repository string, number int) string {
	if repository == app && number > 0 && s.history.Has(history.SlowImage) {
		repository = stage.SlowRepository
	}
	return fmt.Sprintf("%s/%s:v%d", s.stage.Host.Name(), repository, number)
}

// podsOf returns the pods of a workload that match.
func (s *side) podsOf(workload string, match func(*corev1.Pod) bool) []*corev1.Pod {
	pods, _ := s.cache.List(labels.SelectorFromValidatedSet(selectorOf(workload).MatchLabels)) // a cache returns no error
	return slices.DeleteFunc(pods, func(p *corev1.Pod) bool { return inspect.PullsFirst(p) || !match(p) })
}

// pods returns the pods of the main workload that match.
func (s *side) pods(match func(*corev1.Pod) bool) []*corev1.Pod { return s.podsOf(app, match) }

func isLive(p *corev1.Pod) bool { return p.DeletionTimestamp == nil && !inspect.Finished(p) }

func wasFailed(p *corev1.Pod) bool { return p.Spec.ActiveDeadlineSeconds != nil }

func serves(p *corev1.Pod) bool { return isLive(p) && stage.Ready(p) && !wasFailed(p) }

func cannotPull(p *corev1.Pod) bool {
	waitsForImage := func(c corev1.ContainerStatus) bool {
		return c.State.Waiting != nil && slices.Contains([]string{"ErrImagePull", "ImagePullBackOff"}, c.State.Waiting.Reason)
	}
	return isLive(p) && (slices.ContainsFunc(p.Status.InitContainerStatuses, waitsForImage) || slices.ContainsFunc(p.Status.ContainerStatuses, waitsForImage))
}

func versionOf(p *corev1.Pod) int {
	number, _ := strconv.Atoi(p.Annotations[annotationVersion]) // every template has it
	return number
}

func (s *side) isOutdated(p *corev1.Pod) bool {
	return isLive(p) && versionOf(p) != s.wanted.version.number
}

// look does what is due, checks the invariants, and updates the state.
func (s *side) look(ctx context.Context) error {
	if !s.changed.Swap(false) && time.Since(s.lookedAt) < tendEvery {
		return nil
	}
	s.lookedAt = time.Now()
	err := errors.Join(s.deleteLeftPods(ctx), s.setReadinessGates(ctx), s.continueDrain(ctx))
	s.checkEvictions()
	s.guard.checkPods(s.pods(isLive), s.wanted, s.broken)
	if s.history.Kind == history.Recreate {
		s.guard.checkRecreation(s.pods(func(p *corev1.Pod) bool { return !inspect.Finished(p) }), s.wanted)
	}
	s.state = state{isRolledOut: s.drain == nil && len(s.unreadyUntil) == 0}
	s.addToState(app, s.wanted.replicas, s.wanted.version.number)
	s.addOthersToState()
	return err
}

func (s *side) addToState(workload string, replicas, version int) {
	live := s.podsOf(workload, isLive)
	serving := len(s.podsOf(workload, serves))
	isOutdated := func(p *corev1.Pod) bool { return versionOf(p) != version }
	s.state.missing += max(0, replicas-serving)
	s.state.failing += len(s.podsOf(workload, cannotPull))
	if len(live) != replicas || serving != replicas || slices.ContainsFunc(live, isOutdated) {
		s.state.isRolledOut = false
	}
}

// measure takes the present state for that of the last interval, which ends at some time after the first step.
func (s *side) measure(elapsed, interval time.Duration) {
	s.outcome.Missed += interval * time.Duration(s.state.missing)
	s.outcome.BackOff += interval * time.Duration(min(s.state.failing, 1))
	s.outcome.BackOffOfAll += interval * time.Duration(s.state.failing)
	s.outcome.Ended = s.state.isRolledOut
	if !s.outcome.Ended {
		s.outcome.Took = elapsed
	}
}

// throttled counts the requests of the nodes that the registry has throttled.
func (s *side) throttled() int {
	return s.stage.Log.Throttled(registry.Filter{Host: s.stage.Host.Name(), UserAgent: stage.Runtime})
}
