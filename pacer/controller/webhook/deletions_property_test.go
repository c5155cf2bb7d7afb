package webhook

import (
	"maps"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

// deletionCase begins as the one deletion that is denied: a workload's own controller replaces a Ready pod, and the pull is at risk.
type deletionCase struct {
	user      string
	pod       *corev1.Pod
	workload  client.Object
	set       *appsv1.ReplicaSet // of a Deployment
	namespace *corev1.Namespace
	node      *corev1.Node
	policy    *v1alpha1.PacePolicy

	dryRun, controllerDown, workloadGone bool
}

func drawDeletion(t *rapid.T) *deletionCase {
	when := rapid.SampledFrom([]v1alpha1.PullFirstWhen{v1alpha1.PullFirstWhenAtRisk, v1alpha1.PullFirstAlways}).Draw(t, "setting")
	c := &deletionCase{namespace: shop.Namespace(nil), node: shop.Node("a"), policy: shop.PullFirstPolicy(when)}
	switch rapid.SampledFrom([]string{"StatefulSet", "DaemonSet", "Recreate", "no surge"}).Draw(t, "kind") {
	case "StatefulSet":
		c.workload = shop.StatefulSet()
		c.user = statefulSetController
	case "DaemonSet":
		c.workload = shop.DaemonSet()
		c.user = daemonSetController
	case "Recreate":
		c.workload, c.set = shop.Replacing(shop.Recreate)
	default:
		c.workload, c.set = shop.Replacing(shop.Surge(0))
	}
	owner := c.workload
	if c.set != nil {
		owner = c.set
		c.user = replicaSetController
	}
	c.pod = shop.OutdatedPod(owner, rapid.IntRange(0, 2).Draw(t, "ordinal"), "a")
	if rapid.Bool().Draw(t, "all controllers share a user") {
		c.user = "system:kube-controller-manager"
	}
	return c
}

func (c *deletionCase) template() *corev1.PodTemplateSpec {
	template, _ := workload.TemplateOf(c.workload)
	return template
}

// reasonsToPass each make a case one of the other deletions.
func reasonsToPass(t *rapid.T) map[string]func(*deletionCase) {
	return map[string]func(*deletionCase){
		"another user": func(c *deletionCase) {
			c.user = rapid.SampledFrom([]string{
				"alice", "system:node:a", "system:kube-scheduler", "system:serviceaccount:shop:statefulset-controller",
				"system:serviceaccount:kube-system:generic-garbage-collector", "system:serviceaccount:kube-system:node-controller",
				"system:serviceaccount:kube-system:pod-garbage-collector", "system:serviceaccount:kube-system:namespace-controller",
				"system:serviceaccount:kube-system:job-controller",
			}).Draw(t, "user")
		},
		"the controller of another kind": func(c *deletionCase) {
			c.user = daemonSetController
			if _, isDaemonSet := c.workload.(*appsv1.DaemonSet); isDaemonSet {
				c.user = statefulSetController
			}
		},
		"a dry run":              func(c *deletionCase) { c.dryRun = true },
		"the pod is not Ready":   func(c *deletionCase) { c.pod.Status.Conditions[0].Status = corev1.ConditionFalse },
		"the pod has failed":     func(c *deletionCase) { c.pod.Status.Phase = corev1.PodFailed },
		"the pod is terminating": func(c *deletionCase) { terminate(c.pod) },
		"a taint evicts the pod": func(c *deletionCase) {
			c.pod.Status.Conditions = append(c.pod.Status.Conditions, corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue})
		},
		"its node is gone":           func(c *deletionCase) { c.pod.Spec.NodeName = "gone" },
		"an operator owns the pod":   func(c *deletionCase) { c.pod.OwnerReferences[0].APIVersion = "apps.kruise.io/v1beta1" },
		"a system pod":               func(c *deletionCase) { c.pod.Spec.PriorityClassName = "system-node-critical" },
		"the workload is gone":       func(c *deletionCase) { c.workloadGone = true },
		"the workload is deleted":    func(c *deletionCase) { terminate(c.workload) },
		"the workload was made anew": func(c *deletionCase) { c.workload.SetUID("another") },
		"the namespace is deleted":   func(c *deletionCase) { terminate(c.namespace) },
		"not opted in":               func(c *deletionCase) { c.namespace.Labels = nil },
		"switched off": func(c *deletionCase) {
			c.namespace.Annotations = map[string]string{v1alpha1.AnnotationPace: v1alpha1.AnnotationPaceOff}
		},
		"kube-system": func(c *deletionCase) {
			c.namespace.Name = metav1.NamespaceSystem
			c.pod.Namespace = metav1.NamespaceSystem
			c.workload.SetNamespace(metav1.NamespaceSystem)
			if c.set != nil {
				c.set.Namespace = metav1.NamespaceSystem
			}
		},
		"not Enforce mode": func(c *deletionCase) {
			c.policy.Spec.Mode = rapid.SampledFrom([]v1alpha1.Mode{v1alpha1.Shadow, v1alpha1.Off}).Draw(t, "mode")
		},
		"the policy lacks the setting": func(c *deletionCase) { c.policy.Spec.PullFirst = nil },
		"the policy selects other pods": func(c *deletionCase) {
			c.policy.Spec.PodSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"team": "other"}}
		},
		"the annotation says Never": func(c *deletionCase) {
			c.workload.SetAnnotations(map[string]string{v1alpha1.AnnotationPullFirst: "Never", appsv1.DeprecatedTemplateGeneration: "2"})
		},
		"Pace's controller is down": func(c *deletionCase) { c.controllerDown = true },
		"every node has the image of a rollback": func(c *deletionCase) {
			c.template().Spec.Containers[0].Image = "acme/web:v0"
			c.node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:v0"}}}
		},
		"a scale-down":       func(c *deletionCase) { c.scaleDown(t) },
		"another strategy":   (*deletionCase).replaceOtherwise,
		"the pod is current": (*deletionCase).makeCurrent,
	}
}

func (c *deletionCase) scaleDown(t *rapid.T) {
	switch w := c.workload.(type) {
	case *appsv1.StatefulSet:
		if rapid.Bool().Draw(t, "the first ordinal is raised") {
			w.Spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: 3}
		} else {
			w.Spec.Replicas = new(int32(0))
		}
	case *appsv1.DaemonSet:
		w.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "other"}
	case *appsv1.Deployment:
		w.Spec.Replicas = new(int32(0))
		if w.Spec.Strategy.RollingUpdate != nil && rapid.Bool().Draw(t, "one of two pods stays") {
			w.Spec.Replicas = new(int32(1))
			c.set.Spec.Replicas = new(int32(1))
		}
	}
}

func (c *deletionCase) replaceOtherwise() {
	switch w := c.workload.(type) {
	case *appsv1.StatefulSet:
		w.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
	case *appsv1.DaemonSet:
		w.Spec.UpdateStrategy.RollingUpdate.MaxSurge = new(intstr.FromInt(1))
	case *appsv1.Deployment:
		w.Spec.Strategy = shop.Deployment().Spec.Strategy
	}
}

func (c *deletionCase) makeCurrent() {
	switch w := c.workload.(type) {
	case *appsv1.StatefulSet:
		w.Status.ObservedGeneration = w.Generation
	case *appsv1.DaemonSet:
		c.pod.Labels["pod-template-generation"] = "2"
	case *appsv1.Deployment:
		c.set.Spec.Template.Spec = w.Spec.Template.Spec
	}
}

func TestNoOtherDeletionIsEverDenied(t *testing.T) {
	t.Parallel()
	names := slices.Sorted(maps.Keys(reasonsToPass(nil)))
	// Each reason is drawn alone often enough, so that no other reason can hide a fault in it.
	for _, first := range append(names, "") {
		t.Run(first, func(t *testing.T) {
			t.Parallel()
			rapid.Check(t, func(r *rapid.T) { checkDeletion(t, r, first, names) })
		})
	}
}

func checkDeletion(t *testing.T, r *rapid.T, first string, names []string) {
	c := drawDeletion(r)
	var reasons []string
	if first != "" {
		reasons = append(rapid.SliceOfN(rapid.SampledFrom(names), 0, 2).Draw(r, "further reasons"), first)
	}
	for _, name := range reasons {
		reasonsToPass(r)[name](c)
	}
	if rapid.Bool().Draw(r, "the deletion was held before") && first != "every node has the image of a rollback" && first != "the pod is not Ready" {
		mark := v1alpha1.DeletionMark{Revision: inspect.Digest(c.template()), Since: shop.Start, State: v1alpha1.DeletionFailing}
		gate.Keep(c.pod, mark, shop.Start, "")
	}
	objects := []client.Object{c.pod, c.namespace}
	if !c.workloadGone {
		objects = append(objects, c.workload)
	}
	if c.set != nil {
		objects = append(objects, c.set)
	}
	d := makeDeletingIn(t, interceptor.Funcs{}, objects...)
	d.webhook.rule(t, shop.Budget(100), c.policy)
	d.webhook.fleet = estimate.FleetOf([]corev1.Node{*c.node}, nil)
	d.webhook.ControllerRuns = func() bool { return !c.controllerDown }
	d.registry = rapid.SampledFrom([]pullfirst.Risk{"", pullfirst.ImageMissing, pullfirst.RegistryFails}).Draw(r, "registry")
	before := d.stored(c.pod)
	answer := d.request(c.user, before, c.dryRun)
	if answer.Allowed != (len(reasons) > 0) {
		r.Fatalf("allowed %v, with these reasons to pass: %q", answer.Allowed, reasons)
	}
	if after := d.stored(c.pod); answer.Allowed && after.ResourceVersion != before.ResourceVersion {
		r.Fatalf("the deletion passes, but the pod was written: %v", after.ObjectMeta)
	}
	if !answer.Allowed && !gate.Kept(d.stored(c.pod)) {
		r.Fatal("the deletion is denied, but the pod is not marked")
	}
}
