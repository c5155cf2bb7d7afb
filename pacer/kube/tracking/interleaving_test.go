package tracking

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// A sight is the next object that the watch of one kind shows.
type sight func(*Tracker)

// stream is everything that the watch of one kind shows, in order.
type stream []sight

// aRollout returns a cluster during a rollout, as the watch of each kind shows it. Pods of the
// first revision go. Those of the second are held, released and placed, and some of them pull.
func aRollout(t *rapid.T, rules *ruleset.Rules) []stream {
	var nodes, sets, pods stream
	for i := range 3 {
		name := fmt.Sprint("n", i+1)
		nodes = append(nodes, func(tr *Tracker) { tr.Node(kubetest.Start, kubetest.Node(name)) })
	}
	nodes = append(nodes,
		func(tr *Tracker) {
			tr.Node(kubetest.Start, kubetest.Node("n1", kubetest.Listing("docker.io/acme/web:v1")))
		},
		func(tr *Tracker) {
			tr.Node(kubetest.Start, kubetest.Node("n1", kubetest.Listing("docker.io/acme/web:v1", "docker.io/acme/web:v2")))
		})
	if rapid.Bool().Draw(t, "a node goes") {
		nodes = append(nodes, func(tr *Tracker) { tr.NodeGone("n3") })
	}
	set := func(rs *appsv1.ReplicaSet) { sets = append(sets, func(tr *Tracker) { tr.ReplicaSet(rs) }) }
	set(kubetest.ReplicaSet("v1", 1, 3, 0, 0))
	set(kubetest.ReplicaSet("v2", 2, 1, 0, time.Hour))
	set(kubetest.ReplicaSet("v1", 1, 2, 0, 0))
	set(kubetest.ReplicaSet("v2", 2, 3, 0, time.Hour))
	pod := func(p *corev1.Pod) { pods = append(pods, func(tr *Tracker) { tr.Pod(kubetest.Start, p) }) }
	gone := func(p *corev1.Pod) { pods = append(pods, func(tr *Tracker) { tr.PodGone(inspect.PodID(p)) }) }
	for i := range 3 {
		pod(kubetest.Pod("v1", i, kubetest.Running(fmt.Sprint("n", i+1))))
	}
	refused := kubetest.Waiting("ErrImagePull", "429 Too Many Requests")
	steps := []func(*corev1.Pod){func(*corev1.Pod) {}, kubetest.Ungated, kubetest.Bound("n2"), func(p *corev1.Pod) { kubetest.Bound("n2")(p); refused(p) }, kubetest.Running("n2")}
	for i := 10; i < 14; i++ {
		far := rapid.IntRange(1, len(steps)).Draw(t, "how far a pod comes")
		for _, step := range steps[:far] {
			pod(kubetest.Pod("v2", i, step))
		}
		if rapid.IntRange(0, 3).Draw(t, "a pod goes") == 0 {
			gone(kubetest.Pod("v2", i))
		}
	}
	gone(kubetest.Pod("v1", 0))
	deployment := func(replicas int, complete bool) sight {
		return func(tr *Tracker) { tr.Deployment(kubetest.Deployment(replicas, complete)) }
	}
	return []stream{
		{func(tr *Tracker) { tr.Namespace(kubetest.Namespace("shop")) }},
		{func(tr *Tracker) { tr.Rules(&ruleset.Rules{}) }, func(tr *Tracker) { tr.Rules(rules) }},
		nodes,
		{deployment(3, true), deployment(3, false), deployment(4, false)},
		sets,
		pods,
	}
}

// TestWhatIsSeenFirstMakesNoDifferenceInTheEnd: kinds are watched apart. In the end the tracker
// knows the same, whatever it saw first.
func TestWhatIsSeenFirstMakesNoDifferenceInTheEnd(t *testing.T) {
	t.Parallel()
	rules := mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default"))
	rapid.Check(t, func(t *rapid.T) {
		streams := aRollout(t, rules)
		want := NewTracker()
		for _, s := range streams {
			for _, sight := range s {
				sight(want)
			}
		}
		got := NewTracker()
		for left := len(streams); left > 0; {
			i := rapid.IntRange(0, len(streams)-1).Draw(t, "the kind that is seen next")
			if len(streams[i]) == 0 {
				left--
				streams = append(streams[:i], streams[i+1:]...)
				continue
			}
			streams[i][0](got)
			streams[i] = streams[i][1:]
		}
		want.Advance(kubetest.Start)
		got.Advance(kubetest.Start)
		if diff := cmp.Diff(want.World(), got.World()); diff != "" {
			t.Errorf("what is known (-kind by kind +as it was seen):\n%s", diff)
		}
	})
}
