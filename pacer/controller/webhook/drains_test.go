package webhook

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// drainer evicts from node a, which is open at first.
type drainer struct {
	*drainScene
	*deleting
	// start returns another replica of the webhook.
	start func(*testing.T) *deleting
	// failing is the pod that is kept for a failing rollout, or nil.
	failing *corev1.Pod
}

// forEachHold runs a test once for each reason to deny an eviction.
func forEachHold(t *testing.T, arrange func(*drainScene), test func(*testing.T, *drainer)) {
	t.Helper()
	db := shop.StatefulSet()
	rollout := newFailingScene(db, db)
	quota := newDrainScene()
	for name, d := range map[string]*drainer{
		"a failing rollout": {drainScene: rollout.drain, start: rollout.start, failing: rollout.failing},
		"pullFirst.drains":  {drainScene: quota, start: func(t *testing.T) *deleting { return quota.start(t) }},
	} {
		t.Run(name, func(t *testing.T) {
			d.drained.Spec = corev1.NodeSpec{}
			if arrange != nil {
				arrange(d.drainScene)
			}
			d.deleting = d.start(t)
			test(t, d)
		})
	}
}

func tainted(key string, effect corev1.TaintEffect) corev1.NodeSpec {
	return corev1.NodeSpec{Taints: []corev1.Taint{{Key: key, Effect: effect}}}
}

func scaledDown() corev1.NodeSpec {
	return tainted("ToBeDeletedByClusterAutoscaler", corev1.TaintEffectNoSchedule)
}

func (d *drainer) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *drainer) setNode(spec corev1.NodeSpec) {
	d.t.Helper()
	before := &corev1.Node{}
	d.must(d.client.Get(d.t.Context(), client.ObjectKeyFromObject(d.drained), before))
	after := before.DeepCopy()
	after.Spec = spec
	d.must(d.client.Update(d.t.Context(), after))
	d.webhook.see(d.t.Context(), before, after)
}

// giveUp reopens the node, and removes what the controller then removes from the marks.
func (d *drainer) giveUp() {
	d.t.Helper()
	d.setNode(corev1.NodeSpec{})
	pod := d.stored(d.pod)
	gate.Unkeep(pod)
	d.must(d.client.Update(d.t.Context(), pod))
	if d.failing != nil {
		pod = d.stored(d.failing)
		pod.Annotations = d.failing.Annotations
		d.must(d.client.Update(d.t.Context(), pod))
	}
}

// failOver continues with a replica that has answered nothing yet.
func (d *drainer) failOver() {
	next := d.start(d.t.(*testing.T)).webhook
	next.Options = d.webhook.Options
	d.webhook = next
}

// addPod starts a sibling of the evicted pod on the node.
func (d *drainer) addPod(name string, after time.Duration) *corev1.Pod {
	d.t.Helper()
	pod := d.pod.DeepCopy()
	pod.Name = name
	pod.UID = "new"
	pod.ResourceVersion = ""
	pod.CreationTimestamp = metav1.NewTime(shop.Start.Add(after))
	d.must(d.client.Create(d.t.Context(), pod))
	return pod
}

// want evicts a pod some time after the start of the test.
func (d *drainer) want(pod *corev1.Pod, after time.Duration, allowed bool) {
	d.t.Helper()
	d.clock.SetTime(shop.Start.Add(after))
	if got := d.evict(d.deleting, pod).Allowed; got != allowed {
		d.t.Errorf("the eviction of %s after %s: allowed is %t", pod.Name, after, got)
	}
}

func (d *drainer) wantDenied(pod *corev1.Pod, after time.Duration) {
	d.t.Helper()
	d.want(pod, after, false)
}

func (d *drainer) wantAllowed(pod *corev1.Pod, after time.Duration) {
	d.t.Helper()
	d.want(pod, after, true)
}

func TestADrainKeepsItsDeadlineAcrossAttemptsAndReplicas(t *testing.T) {
	t.Parallel()
	for name, between := range map[string]func(*drainer){"one replica": func(*drainer) {}, "a new replica each time": (*drainer).failOver} {
		t.Run(name, func(t *testing.T) {
			forEachHold(t, nil, func(_ *testing.T, d *drainer) {
				for _, after := range []time.Duration{0, v1alpha1.DefaultDrainHold / 2, v1alpha1.DefaultDrainHold - time.Second} {
					d.setNode(scaledDown())
					d.wantDenied(d.pod, after)
					d.giveUp()
					between(d)
				}
				arrived := d.addPod("arrived-1", v1alpha1.DefaultDrainHold)
				d.setNode(scaledDown())
				d.wantAllowed(arrived, v1alpha1.DefaultDrainHold)
				d.wantAllowed(d.pod, v1alpha1.DefaultDrainHold)
			})
		})
	}
}

func TestADrainKeepsItsDeadlineIfItCannotBeStored(t *testing.T) {
	t.Parallel()
	forEachHold(t, func(s *drainScene) {
		s.funcs.Create = func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
			return errors.New("forbidden")
		}
	}, func(_ *testing.T, d *drainer) {
		d.setNode(scaledDown())
		d.wantDenied(d.pod, 0)
		d.giveUp()
		d.setNode(scaledDown())
		d.wantAllowed(d.pod, v1alpha1.DefaultDrainHold)
	})
}

func TestAnyTaintThatKeepsAPodFromReturningIsADrain(t *testing.T) {
	t.Parallel()
	for _, key := range []string{"eks.amazonaws.com/nodegroup", "example.com/maintenance"} {
		forEachHold(t, nil, func(_ *testing.T, d *drainer) {
			d.setNode(tainted(key, corev1.TaintEffectNoSchedule))
			d.wantDenied(d.pod, 0)
			d.wantAllowed(d.pod, v1alpha1.DefaultDrainHold)
		})
	}
}

func TestAnEvictionFromANodeThatStillTakesThePodHasNoDeadline(t *testing.T) {
	t.Parallel()
	for name, spec := range map[string]corev1.NodeSpec{
		"no taint":          {},
		"a tolerated taint": tainted("dedicated", corev1.TaintEffectNoSchedule),
		"a soft taint":      tainted("DeletionCandidateOfClusterAutoscaler", corev1.TaintEffectPreferNoSchedule),
	} {
		t.Run(name, func(t *testing.T) {
			forEachHold(t, func(s *drainScene) {
				s.pod.Spec.Tolerations = []corev1.Toleration{{Key: "dedicated", Operator: corev1.TolerationOpExists}}
			}, func(_ *testing.T, d *drainer) {
				d.setNode(spec)
				d.want(d.pod, 0, d.failing == nil)
				d.want(d.pod, v1alpha1.DefaultDrainHold, d.failing == nil)
				d.setNode(scaledDown())
				d.wantDenied(d.pod, v1alpha1.DefaultDrainHold) // those evictions have begun no drain
			})
		})
	}
}

func TestADrainLastsWhileItsEvictionsGoOn(t *testing.T) {
	t.Parallel()
	forEachHold(t, nil, func(_ *testing.T, d *drainer) {
		d.setNode(scaledDown())
		d.wantDenied(d.pod, 0)
		for attempt := range time.Duration(3) { // a PodDisruptionBudget refuses each of them
			d.giveUp()
			d.failOver()
			d.setNode(scaledDown())
			d.wantAllowed(d.pod, (attempt+1)*(drainGivenUpAfter-time.Second))
		}
	})
}

func TestAnAttemptLongAgoDoesNotShortenANewDrain(t *testing.T) {
	t.Parallel()
	forEachHold(t, nil, func(_ *testing.T, d *drainer) {
		d.setNode(scaledDown())
		d.wantDenied(d.pod, 0)
		d.giveUp()
		d.setNode(scaledDown())
		d.wantDenied(d.pod, drainGivenUpAfter)
		d.giveUp()
		d.failOver()
		d.setNode(scaledDown())
		d.wantDenied(d.pod, drainGivenUpAfter+v1alpha1.DefaultDrainHold-time.Second)
		d.wantAllowed(d.pod, drainGivenUpAfter+v1alpha1.DefaultDrainHold)
	})
}

func TestAnAttemptLongAgoDoesNotCountOnANodeThatStayedCordoned(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	s := newFailingScene(db, db)
	d := &drainer{drainScene: s.drain, deleting: s.start(t)}
	d.wantDenied(d.pod, 0)
	d.webhook.see(t.Context(), s.failing, d.stored(s.failing))
	d.wantDenied(d.pod, v1alpha1.DefaultDrainHold+drainGivenUpAfter)
}

func TestAFinishedDrainDoesNotShortenTheNextOne(t *testing.T) {
	t.Parallel()
	forEachHold(t, nil, func(_ *testing.T, d *drainer) {
		second := d.addPod("second-1", -time.Hour)
		d.setNode(scaledDown())
		d.wantDenied(d.pod, 0)
		d.must(d.client.Delete(d.t.Context(), d.pod))
		d.wantAllowed(second, v1alpha1.DefaultDrainHold) // the same drain, which evicts one pod after the other
		d.must(d.client.Delete(d.t.Context(), second))
		returned := d.addPod(d.pod.Name, v1alpha1.DefaultDrainHold+time.Minute)
		d.wantDenied(returned, 2*v1alpha1.DefaultDrainHold)
		d.wantAllowed(returned, 3*v1alpha1.DefaultDrainHold)
	})
}
