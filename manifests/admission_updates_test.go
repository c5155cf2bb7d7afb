package manifests_test

import (
	"fmt"
	"maps"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/shop"
)

// allowedTo says which of Pace's accounts may make a write. Each value includes the ones before it.
type allowedTo int

const (
	nobody             allowedTo = iota
	controllerOptedIn            // the controller, in a namespace that is opted in
	controllerAnywhere           // the controller, even after the namespace has opted out
	bothAnywhere                 // the failsafe too
)

// update is a change of an object, and who may make it.
type update struct {
	allowed     allowedTo
	subresource string
	old, next   client.Object
}

func change[T client.Object](allowed allowedTo, old T, edits ...func(T)) update {
	next := old.DeepCopyObject().(T)
	for _, edit := range edits {
		edit(next)
	}
	return update{allowed: allowed, old: old, next: next}
}

func changeStatus[T client.Object](allowed allowedTo, old T, edits ...func(T)) update {
	u := change(allowed, old, edits...)
	u.subresource = "status"
	return u
}

// requests returns the update as each account sends it, and whether the request must pass.
func (u update) requests() map[request]bool {
	want := map[request]bool{}
	add := func(user string, optedIn, passes bool) {
		want[request{user: user, optedIn: optedIn, subresource: u.subresource, old: u.old, next: u.next}] = passes
	}
	add(otherUser, false, true)
	add(controllerUser, true, u.allowed >= controllerOptedIn)
	add(controllerUser, false, u.allowed >= controllerAnywhere)
	if _, isPod := u.old.(*corev1.Pod); isPod || u.subresource == "" { // RBAC lets the failsafe write no other status
		add(failsafeUser, true, u.allowed == bothAnywhere)
		add(failsafeUser, false, u.allowed == bothAnywhere)
	}
	return want
}

// The allowed updates come from package gate, which the controller and the failsafe use for all of them.
func TestUpdatesThatPaceMayMake(t *testing.T) {
	t.Parallel()
	all := policies(t)
	for name, u := range updates(t) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for r, passes := range u.requests() {
				if got := denials(t, all, r); (len(got) == 0) != passes {
					t.Errorf("%s, opted in %t: denied with %q, want it to pass: %t", r.user, r.optedIn, got, passes)
				}
			}
		})
	}
}

func updates(t *testing.T) map[string]update {
	t.Helper()
	all := podUpdates()
	for _, more := range []map[string]update{deploymentUpdates(), nodeUpdates(), customUpdates(t), webhookUpdates(t)} {
		maps.Copy(all, more)
	}
	return all
}

func released() v1alpha1.ReleaseMark { return v1alpha1.ReleaseMark{Time: shop.Start, Reason: "Budget"} }

func lift[T client.Object](o T) { gate.Lift(o, released()) }

func annotate[T client.Object](key string) func(T) {
	return func(o T) {
		annotations := map[string]string{}
		maps.Copy(annotations, o.GetAnnotations())
		annotations[key] = "new"
		o.SetAnnotations(annotations)
	}
}

func label[T client.Object](key string) func(T) {
	return func(o T) {
		labels := map[string]string{}
		maps.Copy(labels, o.GetLabels())
		labels[key] = "new"
		o.SetLabels(labels)
	}
}

func podUpdates() map[string]update {
	type pod = *corev1.Pod
	place := func(p pod) {
		gate.Release(p, gate.ReleaseOptions{Mark: released(), Hostnames: []string{"n1", "n2"}, First: true, Wave: "1"})
	}
	plain := func(p pod) {
		gate.Clean(p)
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	}
	explain := func(p pod) {
		p.Status.Conditions = append([]corev1.PodCondition{{Type: v1alpha1.ConditionHeld, Status: corev1.ConditionFalse}}, p.Status.Conditions...)
	}
	secondGate := func(p pod) {
		p.Spec.SchedulingGates = append(p.Spec.SchedulingGates, corev1.PodSchedulingGate{Name: "example.com/quota"})
	}
	ungate := func(p pod) { p.Spec.SchedulingGates = nil }
	image := func(p pod) { p.Spec.Containers[0].Image = "acme/other:1" }
	nominate := func(p pod) { gate.Nominate(p, "n1") }
	requestNode := func(p pod) { gate.RequestNode(p, true, shop.Start) }
	lastCondition := func(p pod) *corev1.PodCondition { return &p.Status.Conditions[len(p.Status.Conditions)-1] }
	costs := func(p pod) { gate.Release(p, gate.ReleaseOptions{DeletionCost: -1}) }
	inKubeSystem := func(p pod) { p.Namespace = metav1.NamespaceSystem }
	return map[string]update{
		"pod released":                      change(bothAnywhere, shop.Pod(0), lift),
		"pod with a second gate released":   change(bothAnywhere, shop.Pod(0, secondGate), lift),
		"pod without marks released":        change(bothAnywhere, shop.Pod(0, func(p pod) { p.Labels, p.Annotations = nil, nil }), lift),
		"pod that a user released cleaned":  change(bothAnywhere, shop.Pod(0, ungate), lift),
		"pod of kube-system released":       change(bothAnywhere, shop.Pod(0, inKubeSystem), lift),
		"pod released and stamped":          change(bothAnywhere, shop.Pod(0), lift, annotate[pod]("example.com/at"), label[pod]("example.com/by")),
		"large pod released":                change(bothAnywhere, shop.Pod(0, large), lift),
		"large pod nominated":               changeStatus(controllerAnywhere, shop.Pod(0, large), nominate),
		"image of a large pod":              change(nobody, shop.Pod(0, large), lift, image),
		"kept pod freed by its status":      changeStatus(bothAnywhere, podOfFailingHold(), lift),
		"pod placed":                        change(controllerAnywhere, shop.Pod(0), place),
		"pod nominated":                     changeStatus(controllerAnywhere, shop.Pod(0), nominate),
		"pod no longer nominated":           changeStatus(controllerAnywhere, shop.Pod(0, nominate), func(p pod) { gate.Nominate(p, "") }),
		"node requested":                    changeStatus(controllerOptedIn, shop.Pod(0), requestNode),
		"node no longer requested":          changeStatus(controllerOptedIn, shop.Pod(0, requestNode), func(p pod) { gate.RequestNode(p, false, shop.Start) }),
		"marked pod released":               change(bothAnywhere, shop.Pod(0, requestNode), lift),
		"node requested without a gate":     changeStatus(nobody, shop.Pod(0, lift), requestNode),
		"held pod called scheduled":         changeStatus(nobody, shop.Pod(0), requestNode, func(p pod) { lastCondition(p).Status = corev1.ConditionTrue }),
		"held pod given another reason":     changeStatus(nobody, shop.Pod(0), requestNode, func(p pod) { lastCondition(p).Reason = "Other" }),
		"held pod explained":                changeStatus(controllerAnywhere, shop.Pod(0), explain),
		"released pod explained":            changeStatus(controllerAnywhere, shop.Pod(0, lift), explain),
		"other pod explained":               changeStatus(controllerOptedIn, shop.Pod(0, plain), explain),
		"pod released with a deletion cost": change(bothAnywhere, shop.Pod(0), costs),
		"deletion cost of a running pod":    change(nobody, shop.Pod(0, plain), annotate[pod](corev1.PodDeletionCost)),
		"hold of a pod extended":            change(controllerOptedIn, shop.Pod(0), annotate[pod](v1alpha1.AnnotationHoldUntil)),
		"pod of kube-system marked":         change(nobody, shop.Pod(0, plain, inKubeSystem), annotate[pod](v1alpha1.AnnotationHoldUntil)),
		"image of a pod":                    change(nobody, shop.Pod(0, plain), image),
		"image of a pod with its release":   change(nobody, shop.Pod(0), lift, image),
		"order forged with a release":       change(nobody, shop.Pod(0), lift, annotate[pod](v1alpha1.AnnotationOverride)),
		"foreign gate removed":              change(nobody, shop.Pod(0, secondGate), ungate),
		"label of a pod":                    change(nobody, shop.Pod(0), label[pod]("app")),
		"label of a pod by its status":      changeStatus(nobody, shop.Pod(0), label[pod]("app")),
		"owner of a pod removed":            change(nobody, shop.Pod(0), lift, func(p pod) { p.OwnerReferences = nil }),
		"finalizer on a pod":                change(nobody, shop.Pod(0), func(p pod) { p.Finalizers = []string{"example.com/stay"} }),
		"deadline of a pod":                 change(nobody, shop.Pod(0, plain), func(p pod) { p.Spec.ActiveDeadlineSeconds = new(int64(1)) }),
		"released pod nominated":            changeStatus(nobody, shop.Pod(0, lift), nominate),
		"pod no longer ready":               changeStatus(nobody, shop.Pod(0, plain), func(p pod) { p.Status.Conditions[0].Status = corev1.ConditionFalse }),
		"pod failed":                        changeStatus(nobody, shop.Pod(0), func(p pod) { p.Status.Phase = corev1.PodFailed }),
	}
}

// large fills most of the 1.5 MiB that etcd stores of an object, and of the 256 KiB that annotations may have.
func large(p *corev1.Pod) {
	for i := range 35000 {
		p.Labels[fmt.Sprint("l", i)] = ""
		p.Annotations[fmt.Sprint("a", i)] = ""
	}
	for i := range 50 {
		c := corev1.Container{Name: fmt.Sprint("sidecar-", i), Image: "acme/sidecar:1"}
		for j := range 150 {
			c.Env = append(c.Env, corev1.EnvVar{Name: fmt.Sprint("VARIABLE_", j), Value: "value"})
		}
		p.Spec.Containers = append(p.Spec.Containers, c)
	}
}

func deploymentUpdates() map[string]update {
	type deployment = *appsv1.Deployment
	type replicaSet = *appsv1.ReplicaSet
	ask := func(over gate.Over) func(deployment) {
		return func(d deployment) { gate.Ask(d, over, new(int32(900))) }
	}
	obey := func(d deployment) { gate.ApplyRequest(d) }
	pause := func(d deployment) { d.Spec.Paused = true }
	copied := annotate[replicaSet](v1alpha1.AnnotationSaved)
	return map[string]update{
		"Deployment restored":                change(bothAnywhere, shop.HeldDeployment(), lift),
		"paused Deployment restored":         change(bothAnywhere, shop.PausedDeployment(), lift),
		"Deployment restored and stamped":    change(bothAnywhere, shop.HeldDeployment(), lift, annotate[deployment]("example.com/at")),
		"Deployment healed":                  change(bothAnywhere, shop.HeldDeployment(func(d deployment) { d.Annotations = nil }), func(d deployment) { gate.Heal(d, nil) }),
		"Deployment restored by the webhook": change(bothAnywhere, shop.HeldDeployment(), ask(gate.OverAll), obey),
		"Deployment without label asked":     change(controllerAnywhere, shop.HeldDeployment(func(d deployment) { d.Labels = nil }), ask(gate.OverAll)),
		"strategy restored":                  change(controllerAnywhere, shop.HeldDeployment(), ask(gate.OverStrategy), obey),
		"pause ended":                        change(controllerAnywhere, shop.PausedDeployment(), ask(gate.OverPause), obey),
		"hold of a Deployment requested":     change(controllerOptedIn, shop.Deployment(), gate.RequestOverride),
		"Deployment held":                    change(controllerOptedIn, shop.Deployment(), gate.RequestOverride, obey),
		"deadline of a Deployment":           change(controllerOptedIn, shop.Deployment(), shop.Deadline(900)),
		"Deployment paused":                  change(nobody, shop.HeldDeployment(), pause),
		"pause of a user ended":              change(nobody, shop.Deployment(pause), func(d deployment) { d.Spec.Paused = false }),
		"image of a Deployment":              change(nobody, shop.HeldDeployment(), lift, shop.Tag("other")),
		"label of a Deployment":              change(nobody, shop.HeldDeployment(), label[deployment]("app")),
		"Deployment scaled":                  change(nobody, shop.HeldDeployment(), func(d deployment) { d.Spec.Replicas = new(int32(0)) }),
		"strategy Recreate":                  change(nobody, shop.HeldDeployment(), shop.Recreate),
		"ReplicaSet cleaned":                 change(bothAnywhere, shop.ReplicaSet("v1", 1, copied), func(rs replicaSet) { delete(rs.Annotations, v1alpha1.AnnotationSaved) }),
		"ReplicaSet scaled":                  change(nobody, shop.ReplicaSet("v1", 1, copied), shop.Serving),
	}
}

func nodeUpdates() map[string]update {
	type node = *corev1.Node
	taint := func(key string, effect corev1.TaintEffect) func(node) {
		return func(n node) { n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: key, Effect: effect}) }
	}
	hold := func(n node) { gate.HoldNode(n, shop.Start) }
	joined := func(edits ...func(node)) node {
		n := shop.Node("n1")
		n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		taint("example.com/gpu", corev1.TaintEffectNoSchedule)(n)
		for _, edit := range edits {
			edit(n)
		}
		return n
	}
	explain := func(n node) {
		n.Status.Conditions = append(n.Status.Conditions, corev1.NodeCondition{Type: v1alpha1.ConditionPullBudgetGranted, Status: corev1.ConditionTrue})
	}
	return map[string]update{
		"node released":                  change(bothAnywhere, joined(hold), lift),
		"node that came with the taint":  change(bothAnywhere, joined(taint(v1alpha1.Taint, corev1.TaintEffectNoSchedule)), lift),
		"node held":                      change(controllerAnywhere, joined(), hold, annotate[node](v1alpha1.AnnotationHoldReason)),
		"node released without a hold":   change(controllerAnywhere, joined(), func(n node) { gate.ReleaseNode(n, released()) }),
		"node explained":                 changeStatus(controllerAnywhere, joined(), explain),
		"node emptied":                   change(nobody, joined(), taint(v1alpha1.Taint, corev1.TaintEffectNoExecute)),
		"foreign taint added":            change(nobody, joined(), taint("example.com/other", corev1.TaintEffectNoSchedule)),
		"foreign taint removed":          change(nobody, joined(hold), func(n node) { n.Spec.Taints = nil }),
		"node cordoned":                  change(nobody, joined(), func(n node) { n.Spec.Unschedulable = true }),
		"label of a node with a release": change(nobody, joined(hold), lift, label[node]("pool")),
		"node no longer ready":           changeStatus(nobody, joined(), func(n node) { n.Status.Conditions[0].Status = corev1.ConditionFalse }),
	}
}

func customUpdates(t *testing.T) map[string]update {
	t.Helper()
	type object = *unstructured.Unstructured
	set := func(value any, path ...string) func(object) {
		return func(o object) {
			if err := unstructured.SetNestedField(o.Object, value, path...); err != nil {
				t.Fatal(err)
			}
		}
	}
	pool := parse[unstructured.Unstructured](t, `{apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: general},
  spec: {template: {spec: {requirements: []}}, disruption: {consolidateAfter: 0s, budgets: [{nodes: 10%}]}}}`)
	bounded := pool.DeepCopy()
	gate.BoundDisruption(bounded, shop.Start, 2)
	pausedFor := func(reason string) object {
		r := shop.Rollout(0)
		set([]any{map[string]any{"reason": reason}}, "status", "pauseConditions")(r)
		return r
	}
	resume := func(o object) { unstructured.RemoveNestedField(o.Object, "status", "pauseConditions") }
	return map[string]update{
		"disruption paused":           change(controllerAnywhere, pool, func(o object) { gate.PauseDisruption(o, shop.Start) }),
		"disruption resumed":          change(bothAnywhere, bounded, func(o object) { gate.ResumeDisruption(o) }),
		"template of a NodePool":      change(nobody, pool, set("other", "spec", "template", "spec", "nodeClassRef", "name")),
		"consolidation of a NodePool": change(nobody, pool, set("Never", "spec", "disruption", "consolidateAfter")),
		"Rollout resumed":             changeStatus(controllerAnywhere, pausedFor("InconclusiveAnalysisRun"), resume),
		"Rollout aborted":             changeStatus(controllerOptedIn, shop.Rollout(0), set(true, "status", "abort")),
		"pause step of a Rollout":     changeStatus(nobody, pausedFor("CanaryPauseStep"), resume),
		"Rollout promoted":            changeStatus(nobody, shop.Rollout(0), set(true, "status", "promoteFull")),
	}
}

func webhookUpdates(t *testing.T) map[string]update {
	t.Helper()
	type configuration = *admissionv1.MutatingWebhookConfiguration
	old := &decode[admissionv1.MutatingWebhookConfiguration](t, "MutatingWebhookConfiguration")[0]
	trust := func(c configuration) {
		for i := range c.Webhooks {
			c.Webhooks[i].ClientConfig.CABundle = []byte("CA")
		}
	}
	return map[string]update{
		"CA bundles":            change(bothAnywhere, old, trust), // RBAC denies it to the failsafe
		"Service of a webhook":  change(nobody, old, trust, func(c configuration) { c.Webhooks[1].ClientConfig.Service.Namespace = "shop" }),
		"selector of a webhook": change(nobody, old, func(c configuration) { c.Webhooks[0].NamespaceSelector = nil }),
		"rules of a webhook":    change(nobody, old, func(c configuration) { c.Webhooks[0].Rules[0].Resources = []string{"secrets"} }),
		"webhook renamed":       change(nobody, old, func(c configuration) { c.Webhooks[0].Name = "other.pullpace.dev" }),
		"webhooks removed":      change(nobody, old, func(c configuration) { c.Webhooks = nil }),
	}
}

// A field that a later Kubernetes adds must be protected without a change of the policy.
func TestUnknownFieldsAreProtected(t *testing.T) {
	t.Parallel()
	all := policies(t)
	for _, kind := range []string{"v1, kind: Pod", "v1, kind: Node", "apps/v1, kind: Deployment", "apps/v1, kind: ReplicaSet"} {
		old := parse[unstructured.Unstructured](t, "{apiVersion: "+kind+", metadata: {namespace: shop, name: web}}")
		for _, path := range [][]string{{"later"}, {"metadata", "later"}, {"spec", "later"}, {"status", "later"}} {
			next := old.DeepCopy()
			if err := unstructured.SetNestedField(next.Object, "value", path...); err != nil {
				t.Fatal(err)
			}
			for _, r := range []request{{old: old, next: next}, {old: next, next: old}} {
				r.user, r.optedIn = controllerUser, true
				if len(denials(t, all, r)) == 0 {
					t.Errorf("%v may become %v", r.old, r.next)
				}
			}
		}
	}
}

func parse[T any](t *testing.T, text string) *T {
	t.Helper()
	object := new(T)
	if err := yaml.UnmarshalStrict([]byte(text), object); err != nil {
		t.Fatal(err)
	}
	return object
}
