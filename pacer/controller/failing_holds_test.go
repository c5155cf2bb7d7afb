package controller

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

func (b *bench) wantKeptByPolicy(when string, pods []*corev1.Pod, want ...bool) {
	b.t.Helper()
	var got []bool
	for _, pod := range pods {
		got = append(got, b.current(pod).Labels[v1alpha1.LabelFailing] != "")
	}
	if !slices.Equal(got, want) {
		b.t.Fatalf("%s: the pods have the policy's label: %v, want %v", when, got, want)
	}
}

func TestTheAPIServerKeepsAPodFromItsFailureUntilItsRelease(t *testing.T) {
	t.Parallel()
	b, _, pods := failingBench(t)
	b.wantKeptByPolicy("after the failure", pods, true)

	earlier := b.current(pods[0])
	delete(earlier.Labels, v1alpha1.LabelFailing)
	if err := b.client.Update(t.Context(), earlier); err != nil {
		t.Fatal(err)
	}
	*b = *b.restart()
	b.runCycles(2)
	b.wantKeptByPolicy("after the upgrade of a version without the label", pods, true)

	b.kubelet("c", "")
	b.wantKeptByPolicy("after the pull", pods, false)
}

func TestAFailingDaemonSetHasAllOldPodsKeptUnlessItIsANetworkAgent(t *testing.T) {
	t.Parallel()
	for _, hostNetwork := range []bool{false, true} {
		agent := shop.DaemonSet()
		pods := []*corev1.Pod{keptPod(agent, agent, 0, "a"), shop.OutdatedPod(agent, 1, "b"), shop.OutdatedPod(agent, 2, "c")}
		pods[2].Labels[appsv1.ControllerRevisionHashLabelKey] = "v2"
		pods[2].Labels["pod-template-generation"] = "2"
		pods[0].Spec.HostNetwork = hostNetwork
		b := pullFirstBench(t, 10, nil, agent, pods[0], pods[1], pods[2])
		b.runCycles(3)
		b.wantStates("before the failure", pods, pulling, "", "")
		b.kubelet("a", noSuchTag)
		b.wantKeptByPolicy("after the failure", pods, !hostNetwork, !hostNetwork, false)
	}
}

func TestADaemonIsKeptThroughATaintButNotOnANodeThatIsNoLongerSelected(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	agent.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelHostname: "a"}
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a")}
	b := pullFirstBench(t, 10, nil, agent, pods[0])
	b.runCycles(3)
	b.kubelet("a", noSuchTag)
	rewrite(b, readyNode("a"), func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}}
	})
	b.wantKeptByPolicy("during a reboot", pods, true)
	rewrite(b, readyNode("a"), func(n *corev1.Node) { n.Labels[corev1.LabelHostname] = "other" })
	b.wantStates("on a node that the DaemonSet leaves", pods, "")
}

func TestAnEvictedPrePullPodReturnsOnlyWhenTheDrainIsOver(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	pods := []*corev1.Pod{keptPod(agent, agent, 0, "a")}
	b := pullFirstBench(t, 10, nil, agent, pods[0])
	b.runCycles(3)
	b.kubelet("a", noSuchTag)
	b.cordon("a", true)
	b.deletePod(b.pullers()[0])
	for range 120 {
		b.runCycles(1)
		b.wantPullers("during the drain")
	}
	b.wantStates("during the drain", pods, failing)
	b.cordon("a", false)
	b.runCycles(15)
	b.wantPullers("after the drain", "a")
}

func TestAScaleDownReleasesOnlyTheSurplus(t *testing.T) {
	t.Parallel()
	for name, strategy := range map[string]func(*appsv1.Deployment){"Recreate": shop.Recreate, "maxSurge 0": shop.Surge(0)} {
		web, old := shop.Replacing(strategy)
		old.Spec.Replicas = new(int32(0))
		pods := []*corev1.Pod{keptPod(web, old, 0, "a"), keptPod(web, old, 1, "c")}
		b := pullFirstBench(t, 10, nil, web, old, pods[0], pods[1])
		b.runCycles(3)
		b.kubelet("a", noSuchTag)
		rewrite(b, web, func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(1)) })
		b.wantReleased(name, pods[1], string(pullfirst.ScaledDown))
		b.deletePod(pods[1]) // the ReplicaSet's status still counts it
		b.runCycles(5)
		b.wantKeptByPolicy(name, pods[:1], true)
	}
}

func TestAFailingHoldMovesToAnotherNodeUnlessAVolumeMayTieIt(t *testing.T) {
	t.Parallel()
	tied, _, _ := failingBench(t, hasClaim)
	b, _, pods := failingBench(t)
	for _, each := range []*bench{b, tied} {
		each.probesFind("")
		each.kubelet("c", "dial tcp: lookup registry-1.docker.io: no such host")
		each.runCycles(12)
	}
	tied.wantPullers("with a volume claim", "c")
	b.wantPullers("while the registry is sound", "a")
	b.wantKeptByPolicy("until that node has pulled", pods, true)
	b.kubelet("a", "")
	b.wantReleased("after its pull", pods[0], "Warm")
}

func TestAnImageThatIsGoneFromItsRegistryLeadsToTheNodeThatHasIt(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := keptPod(db, db, 2, "c")
	warm := readyNode("d")
	warm.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:v2"}}}
	b := pullFirstBench(t, 10, nil, db, pod, warm)
	b.probesFind(pullfirst.ImageMissing)
	b.kubelet("c", noSuchTag)
	b.runCycles(15)
	if mark, _ := gate.DeletionOf(b.current(pod)); mark.State != released || mark.Node != "d" {
		t.Errorf("the mark is %v, want a release to node d", mark)
	}
}

// laneOfPrePull needs a pre-pull that waits.
func (b *bench) laneOfPrePull() engine.Lane {
	b.t.Helper()
	holds := b.cycle.engines.acting.Ask(b.clock.Now()).Holds
	if len(holds) != 1 {
		b.t.Fatalf("the holds are %+v, want one", holds)
	}
	group, _ := b.cycle.objects.tracker.Group(holds[0].Group)
	return group.Lane
}

// The quota covers two of three pulls. Even that of a rollback waits for its unit, because the old pod runs meanwhile.
func TestOnlyTheReturnToAnEarlierTemplatePullsAsARollback(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		tags string
		want engine.Lane
	}{{"1 2", engine.LaneNormal}, {"2 3 2", engine.LaneRollback}, {"1 2 1 2", engine.LaneNormal}} {
		agent := shop.DaemonSet()
		tags := strings.Fields(tc.tags)
		agent.Spec.Template.Spec.Containers[0].Image = "acme/web:v" + tags[0]
		agent.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(3))
		nodes := []string{"a", "b", "c"}
		objects := []client.Object{agent}
		for i, node := range nodes {
			objects = append(objects, shop.OutdatedPod(agent, i, node))
		}
		b := pullFirstBench(t, 2, nil, objects...)
		for _, tag := range tags[1:] {
			rewrite(b, agent, func(d *appsv1.DaemonSet) {
				d.Generation++
				d.Spec.Template.Spec.Containers[0].Image = "acme/web:v" + tag
			})
		}
		for i, node := range nodes {
			kept := keptPod(agent, agent, i, node)
			rewrite(b, shop.OutdatedPod(agent, i, node), func(p *corev1.Pod) { p.Labels, p.Annotations = kept.Labels, kept.Annotations })
		}
		b.wantPullers(tc.tags, "a", "b")
		if got := b.laneOfPrePull(); got != tc.want {
			t.Errorf("tags %s: the lane is %q, want %q", tc.tags, got, tc.want)
		}
	}
}

func TestADrainThatWaitsForAFailingRolloutIsReportedWithItsDeadline(t *testing.T) {
	t.Parallel()
	b, _, pods := failingBench(t)
	b.cordon("a", true)
	b.newEvents()
	since := b.clock.Now().UTC().Truncate(time.Second)
	rewrite(b, pods[0], func(p *corev1.Pod) {
		mark, _ := gate.DeletionOf(p)
		mark.Drain = v1alpha1.WaitingDrain{Node: "a", Since: since, Until: since.Add(time.Hour)}
		p.Annotations[v1alpha1.AnnotationDeletion] = mark.String()
	})
	until := since.Add(v1alpha1.DefaultDrainHold)
	if said := b.newEventsAbout(reasonReplacementFailing); len(said) != 1 || !strings.Contains(said[0], "At "+until.Format(time.RFC3339)) {
		t.Errorf("Events: %q", said)
	}
	if got := shop.Scrape(b.metrics)["pullpace_drain_hold_expiry_timestamp_seconds{kind=StatefulSet,namespace=shop,node=a,workload=db}"]; got != float64(until.Unix()) {
		t.Errorf("the metric of the alert is %f, want %d", got, until.Unix())
	}
	b.cordon("a", false)
	if mark, _ := gate.DeletionOf(b.current(pods[0])); mark.Drain.Node != "" {
		t.Errorf("after the drain, the mark is %v", mark)
	}
}

func TestARejectedReplacementIsReportedAndEndsWithTheRejection(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := keptPod(db, db, 2, "c")
	b := pullFirstBench(t, 10, nil, db, pod)
	accepting := b.cycle.inspector.preview
	b.cycle.inspector.preview = func(_ context.Context, request ruleset.PreviewRequest) (ruleset.Preview, error) {
		preview := request.Guess()
		preview.Rejection = "no such ServiceAccount"
		return preview, nil
	}
	b.runCycles(20)
	mark, _ := gate.DeletionOf(b.current(pod))
	if said := b.newEventsAbout(reasonReplacementFailing); mark.State != failing || !mark.Expires() || len(said) != 1 || !strings.Contains(said[0], "no such ServiceAccount") {
		t.Fatalf("mark %v, Events %q", mark, said)
	}
	b.wantKeptByPolicy("with a deadline", []*corev1.Pod{pod}, false)
	b.cycle.inspector.preview = accepting
	b.runCycles(15)
	b.kubelet("c", "")
	b.wantReleased("once it is accepted and pulled", pod, "Warm")
}

var errWebhookDown = apierrors.NewInternalError(errors.New("failed calling webhook"))

// intercept passes the controller's writes of pods through some functions from now on.
func (b *bench) intercept(funcs interceptor.Funcs) {
	b.cycle.releaser.writer.client = interceptor.NewClient(b.client, funcs)
}

func TestAPrePullPodWhoseCreationFailedIsCreatedLater(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pods := []*corev1.Pod{keptPod(db, db, 2, "c")}
	b := pullFirstBench(t, 10, nil, db, pods[0])
	b.intercept(interceptor.Funcs{Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
		return errWebhookDown
	}})
	b.runCycles(20)
	b.wantStates("while the webhook is down", pods, queued)
	b.intercept(interceptor.Funcs{})
	b.runCycles(20)
	b.wantPullers("when it is back", "c")
}

func TestAMarkThatCannotBeWrittenSuspendsNothingAndItsReleaseIsPublished(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := keptPod(db, db, 2, "c")
	b := pullFirstBench(t, 10, nil, db, pod)
	b.intercept(interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return errWebhookDown
		},
		SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
			return errWebhookDown
		},
	})
	b.runCycles(6)
	if b.cycle.lease.Refusals != "" {
		t.Errorf("during the pull, the heartbeat says %s", b.cycle.lease.Refusals)
	}
	b.kubelet("c", "")
	b.runCycles(4)
	if report := refusal.Parse(b.cycle.lease.Refusals); len(report.Suspended) > 0 || !slices.Contains(report.Released, pod.UID) {
		t.Errorf("after the pull, the heartbeat says %+v", report)
	}
	b.intercept(interceptor.Funcs{})
	b.runCycles(5)
	b.wantReleased("when the webhook is back", pod, "Warm")
}

func TestAnOldPodOutlastsAWebhookThatWouldKeepItsReplacementGated(t *testing.T) {
	t.Parallel()
	u := newRollingUpdate(t)
	b := u.bench
	b.intercept(interceptor.Funcs{
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return errWebhookDown
		},
		SubResourcePatch: shop.StatusTakesMetadata,
	})
	b.kubelet("b", "")
	b.runCycles(10)
	if !gate.Kept(b.current(u.kept)) || b.cycle.lease.Refusals != "" {
		t.Errorf("the old pod is released; the heartbeat says %q", b.cycle.lease.Refusals)
	}
	b.intercept(interceptor.Funcs{})
	b.runCycles(5)
	b.wantReleased("when the webhook is back", u.kept, "Warm")
}

// The writes hang until the test ends them, so a cycle that waited for one would never return.
func TestNoCycleWaitsForAWriteThatHangs(t *testing.T) {
	t.Parallel()
	_, pods, objects := threeKeptAgents()
	b := pullFirstBench(t, 10, nil, objects...)
	hanging, answer := make(chan time.Time, 100), make(chan struct{})
	b.cycle.releaser.writing.giveUp = func() <-chan time.Time { return hanging }
	b.intercept(interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			hanging <- time.Time{}
			<-answer
			return c.Create(ctx, o, options...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			<-answer
			return c.Patch(ctx, o, patch, options...)
		},
	})
	for range 6 {
		b.clock.Step(time.Second)
		if _, err := b.cycle.run(t.Context()); err != nil {
			t.Fatal(err)
		}
		b.cycle.prober.Wait()
		b.cycle.inspector.running.Wait()
	}
	b.wantPullers("while the webhook hangs")
	close(answer)
	b.cycle.releaser.writing.running.Wait()
	b.cycle.releaser.writing.giveUp = func() <-chan time.Time { return nil }
	b.runCycles(5)
	b.wantPullers("after its answers", "a", "b", "c")
	b.wantStates("after its answers", pods, pulling, pulling, pulling)
}
