package webhook

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// drainScene is an eviction that is held unless a test changes something: the quota is spent, and node b lacks the image.
type drainScene struct {
	policy       *v1alpha1.PacePolicy
	workload     client.Object
	pod          *corev1.Pod
	drained, new *corev1.Node
	user         string
	dryRun       bool
	eviction     policyv1.Eviction
	funcs        interceptor.Funcs
}

func newDrainScene() *drainScene {
	s := &drainScene{policy: shop.DrainPolicy(v1alpha1.PullFirstWhenAtRisk), workload: shop.Deployment(), drained: shop.Node("a"), new: shop.Node("b"), user: "admin"}
	s.pod = shop.OutdatedPod(shop.ReplicaSet("v1", 1), 0, "a")
	s.drained.Spec.Unschedulable = true
	s.new.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	s.new.Status.Allocatable = corev1.ResourceList{
		corev1.ResourcePods: resource.MustParse("110"), corev1.ResourceCPU: resource.MustParse("8"), corev1.ResourceMemory: resource.MustParse("8Gi"),
	}
	return s
}

// start returns a webhook whose cache does not have the cordon yet.
func (s *drainScene) start(t *testing.T, more ...client.Object) *deleting {
	t.Helper()
	d := makeDeleting(t, s.funcs, append(more, s.workload, s.pod, s.drained)...)
	d.webhook.rule(t, shop.Budget(100), s.policy)
	d.webhook.fleet = estimate.FleetOf([]corev1.Node{*shop.Node("a"), *s.new}, nil)
	return d
}

func (s *drainScene) evict(d *deleting, pod *corev1.Pod) admission.Response {
	return d.webhook.eviction(context.Background(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		Operation: admissionv1.Create, Namespace: pod.Namespace, Name: pod.Name, DryRun: &s.dryRun,
		UserInfo: authenticationv1.UserInfo{Username: s.user}, Object: shop.Raw(&s.eviction),
	}})
}

func TestADeniedEvictionSaysWhatWaitsUntilWhenAndHowToOverrideIt(t *testing.T) {
	t.Parallel()
	s := newDrainScene()
	d := s.start(t)
	answer := s.evict(d, s.pod)
	if answer.Allowed || answer.Result.Code != http.StatusTooManyRequests {
		t.Fatalf("answer %+v, want 429", answer.Result)
	}
	until := shop.Start.Add(v1alpha1.DefaultDrainHold).Format(time.RFC3339)
	for _, want := range []string{"keeps running", "quota", until, "kubectl annotate node a pullpace.dev/pull-first=Never"} {
		if !strings.Contains(answer.Result.Message, want) {
			t.Errorf("the message lacks %q: %s", want, answer.Result.Message)
		}
	}
	marked := d.stored(s.pod)
	mark, _ := gate.DeletionOf(marked)
	if !gate.Kept(marked) || !mark.Drains() {
		t.Fatalf("the pod is not marked: %v", marked.ObjectMeta)
	}
	if again := s.evict(d, s.pod); again.Allowed || d.stored(s.pod).ResourceVersion != marked.ResourceVersion {
		t.Errorf("the second request: allowed %v, or the pod was written again", again.Allowed)
	}
	gate.AllowDeletion(marked, mark)
	if err := d.client.Update(t.Context(), marked); err != nil {
		t.Fatal(err)
	}
	if !s.evict(d, s.pod).Allowed {
		t.Error("a released eviction is denied")
	}
}

func TestEvictionsThatAreNeverHeld(t *testing.T) {
	t.Parallel()
	optOut := map[string]string{v1alpha1.AnnotationPullFirst: "Never"}
	for name, change := range map[string]func(*drainScene){
		"the defaults": func(s *drainScene) { s.policy = shop.PullFirstPolicy(v1alpha1.PullFirstAlways) },
		"a workload asks for what the policy does not give": func(s *drainScene) {
			s.policy = shop.DrainPolicy(v1alpha1.PullFirstNever)
			s.workload.SetAnnotations(map[string]string{v1alpha1.AnnotationPullFirst: "Always"})
		},
		"Shadow mode":            func(s *drainScene) { s.policy.Spec.Mode = v1alpha1.Shadow },
		"the workload opts out":  func(s *drainScene) { s.workload.SetAnnotations(optOut) },
		"the node is overridden": func(s *drainScene) { s.drained.Annotations = optOut },
		"a dry run":              func(s *drainScene) { s.dryRun = true },
		"a dry run of kubectl": func(s *drainScene) {
			s.eviction.DeleteOptions = &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}
		},
		"by Pace": func(s *drainScene) { s.user = "system:serviceaccount:" + v1alpha1.Namespace + ":pacer" },
		"by a termination handler": func(s *drainScene) {
			s.user = "system:serviceaccount:kube-system:aws-node-termination-handler"
		},
		"the node is not drained": func(s *drainScene) { s.drained.Spec.Unschedulable = false },
		"the node is not Ready": func(s *drainScene) {
			s.drained.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
		},
		"the node is reclaimed": func(s *drainScene) {
			s.drained.Spec.Taints = []corev1.Taint{{Key: "cloud.google.com/impending-node-termination", Effect: corev1.TaintEffectNoSchedule}}
		},
		"Karpenter did not choose to delete a spot node": func(s *drainScene) {
			s.drained.Labels["karpenter.sh/capacity-type"] = "spot"
			s.drained.Finalizers = []string{"karpenter.sh/termination"}
			s.drained.DeletionTimestamp = new(metav1.NewTime(shop.Start))
		},
		"no node has room":     func(s *drainScene) { s.new.Spec.Unschedulable = true },
		"all have the image":   func(s *drainScene) { s.new.Status.Images = []corev1.ContainerImage{{Names: []string{"acme/web:v1"}}} },
		"the pod is not Ready": func(s *drainScene) { s.pod.Status.Conditions = nil },
		"a system pod":         func(s *drainScene) { s.pod.Spec.PriorityClassName = "system-cluster-critical" },
		"a pod of a DaemonSet": func(s *drainScene) { s.pod.OwnerReferences[0].Kind = "DaemonSet" },
		"a pod of a Job":       func(s *drainScene) { s.pod.OwnerReferences[0].Kind = "Job" },
		"a pod without owner":  func(s *drainScene) { s.pod.OwnerReferences = nil },
		"the mark is rejected": func(s *drainScene) {
			s.funcs.Patch = func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
				return errors.New("forbidden")
			}
		},
	} {
		s := newDrainScene()
		change(s)
		d := s.start(t)
		answer := s.evict(d, s.pod)
		if _, marked := gate.DeletionOf(d.stored(s.pod)); !answer.Allowed || marked {
			t.Errorf("%s: allowed %v, marked %v", name, answer.Allowed, marked)
		}
	}
}

func TestWithAnAmpleQuotaAnEvictionIsHeldOnlyForAFailure(t *testing.T) {
	t.Parallel()
	failingOnNewNode := func(message string) func(*deleting) {
		return func(d *deleting) {
			pod := shop.OutdatedPod(shop.DaemonSet(), 0, "b")
			pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: message}}
			d.webhook.see(t.Context(), nil, pod)
		}
	}
	for name, tc := range map[string]struct {
		arrange func(*deleting)
		want    pullfirst.Risk
	}{
		"nothing fails":               {arrange: func(*deleting) {}},
		"the image is gone":           {func(d *deleting) { d.registry = pullfirst.ImageMissing }, pullfirst.ImageMissing},
		"the new node has no DNS":     {failingOnNewNode("dial tcp: lookup registry-1.docker.io: no such host"), pullfirst.NodeFails},
		"another pod has a wrong tag": {arrange: failingOnNewNode("failed to resolve image: docker.io/acme/web:v1: not found")},
	} {
		s := newDrainScene()
		d := s.start(t)
		d.offer(free(100))
		tc.arrange(d)
		answer := s.evict(d, s.pod)
		if mark, _ := gate.DeletionOf(d.stored(s.pod)); pullfirst.Risk(mark.Risk) != tc.want || answer.Allowed != (tc.want == "") {
			t.Errorf("%s: allowed %v with the risk %q, want %q", name, answer.Allowed, mark.Risk, tc.want)
		}
	}
}

func TestChangesToAPodNeitherProlongNorShortenTheHoldOfANode(t *testing.T) {
	t.Parallel()
	s := newDrainScene()
	other := shop.OutdatedPod(shop.StatefulSet(), 0, "a")
	d := s.start(t, other)
	forge := func(since time.Time) {
		pod := d.stored(s.pod)
		gate.Keep(pod, v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: since, State: v1alpha1.DeletionFailing}, since.AddDate(1, 0, 0), "Failing: -")
		if err := d.client.Update(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
	}
	forge(shop.Start.Add(-time.Hour))
	if !s.evict(d, s.pod).Allowed || s.evict(d, other).Allowed {
		t.Error("a mark from an hour ago must end the hold of its own pod, and no other")
	}
	forge(shop.Start.AddDate(1, 0, 0))
	d.clock.SetTime(shop.Start.Add(v1alpha1.DefaultDrainHold))
	if !s.evict(d, s.pod).Allowed {
		t.Error("a mark from next year holds the node beyond maxDrainHold")
	}
}

func TestTheReplacementOfAHeldEvictionIsGatedAlthoughQuotaIsAmple(t *testing.T) {
	t.Parallel()
	s := newDrainScene()
	d := s.start(t)
	s.evict(d, s.pod)
	next := shop.OutdatedPod(shop.ReplicaSet("v1", 1), 1, "")
	gated := func() bool {
		_, gated := d.webhook.judgeReplacement(t.Context(), d.webhook.rules.Load(), ruleset.Case{Pod: next, Namespace: shop.Namespace(nil)})
		return gated
	}
	d.webhook.see(t.Context(), d.stored(s.pod), nil)
	if !gated() {
		t.Error("the replacement gets no gate")
	}
	d.clock.SetTime(shop.Start.Add(replacedWithin))
	if gated() {
		t.Error("a later pod still counts as a replacement")
	}
}

func TestEvictionsThatAreHeldAllTheSame(t *testing.T) {
	t.Parallel()
	expired := &unstructured.Unstructured{}
	expired.SetGroupVersionKind(inspect.NodeClaimKind())
	expired.SetName("claim")
	expired.SetCreationTimestamp(metav1.NewTime(shop.Start.Add(-720 * time.Hour)))
	if err := unstructured.SetNestedField(expired.Object, "720h", "spec", "expireAfter"); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*drainScene){
		"a rollout has released the pod": func(s *drainScene) {
			gate.AllowDeletion(s.pod, v1alpha1.DeletionMark{Revision: "next", Since: shop.Start, Node: "a"})
		},
		"only the old image of a StatefulSet is on all nodes": func(s *drainScene) {
			db := shop.StatefulSet()
			db.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
			db.Status.UpdateRevision = "v2"
			s.workload = db
			s.pod = shop.OutdatedPod(db, 0, "a")
			s.new.Status.Images = []corev1.ContainerImage{{Names: []string{"acme/web:v1"}}}
		},
		"a spot node has expired": func(s *drainScene) {
			s.drained.Labels["karpenter.sh/capacity-type"] = "spot"
			s.drained.OwnerReferences = []metav1.OwnerReference{{Kind: expired.GetKind(), Name: expired.GetName()}}
			terminate(s.drained)
		},
	} {
		s := newDrainScene()
		change(s)
		if s.evict(s.start(t, expired.DeepCopy()), s.pod).Allowed {
			t.Errorf("%s: the eviction passes", name)
		}
	}
}
