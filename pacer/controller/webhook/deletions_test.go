package webhook

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/test/shop"
)

// The users of the controllers, as kubeadm sets them up.
const (
	statefulSetController = "system:serviceaccount:kube-system:statefulset-controller"
	daemonSetController   = "system:serviceaccount:kube-system:daemon-set-controller"
	replicaSetController  = "system:serviceaccount:kube-system:replicaset-controller"
)

// deleting is a webhook that may hold deletions. The quota is spent until a test says otherwise.
type deleting struct {
	t        testing.TB
	webhook  *Webhook
	client   client.Client
	clock    *clocktesting.FakePassiveClock
	events   *events.FakeRecorder
	registry pullfirst.Risk // what a probe finds
}

func makeDeleting(t testing.TB, funcs interceptor.Funcs, objects ...client.Object) *deleting {
	t.Helper()
	return makeDeletingIn(t, funcs, append(objects, shop.Namespace(nil))...)
}

// makeDeletingIn is makeDeleting for objects that include their namespace.
func makeDeletingIn(t testing.TB, funcs interceptor.Funcs, objects ...client.Object) *deleting {
	t.Helper()
	c := shop.Cluster(objects...).WithInterceptorFuncs(funcs).Build()
	d := &deleting{t: t, webhook: makeWebhook(t), client: c, clock: clocktesting.NewFakePassiveClock(shop.Start), events: events.NewFakeRecorder(10)}
	w := d.webhook
	w.Client = c
	w.Writer = c
	w.StatusWriter = c.Status()
	w.Clock = d.clock
	w.Events = d.events
	w.Probe = func(context.Context, ruleset.Budgeted, bool) pullfirst.Risk { return d.registry }
	w.DeletionJudged = func(v1alpha1.Mode, string) {}
	w.rule(t, shop.Budget(100), shop.PullFirstPolicy(v1alpha1.PullFirstWhenAtRisk))
	d.offer(v1alpha1.AccountStatus{})
	return d
}

func (d *deleting) offer(account v1alpha1.AccountStatus) {
	budget := shop.Budget(100)
	budget.Status.Accounts = []v1alpha1.AccountStatus{account}
	d.webhook.see(context.Background(), budget, budget)
}

func free(units int64) v1alpha1.AccountStatus {
	return v1alpha1.AccountStatus{Available: []v1alpha1.ClassUnits{{Class: "ci", Units: units}}}
}

func (d *deleting) stored(pod *corev1.Pod) *corev1.Pod {
	d.t.Helper()
	var out corev1.Pod
	if err := d.client.Get(context.Background(), client.ObjectKeyFromObject(pod), &out); err != nil {
		d.t.Fatal(err)
	}
	return &out
}

func (d *deleting) request(user string, pod *corev1.Pod, dryRun bool) admission.Response {
	return d.webhook.deletion(context.Background(), admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		Operation: admissionv1.Delete, Namespace: pod.Namespace, Name: pod.Name, DryRun: &dryRun,
		UserInfo: authenticationv1.UserInfo{Username: user}, OldObject: shop.Raw(pod),
	}})
}

// ask requests the deletion of a pod as it is stored.
func (d *deleting) ask(user string, pod *corev1.Pod) admission.Response {
	return d.request(user, d.stored(pod), false)
}

// riskFor returns why the deletion of a pod is denied, or nothing.
func (d *deleting) riskFor(user string, pod *corev1.Pod) pullfirst.Risk {
	if d.ask(user, pod).Allowed {
		return ""
	}
	mark, _ := gate.DeletionOf(d.stored(pod))
	return pullfirst.Risk(mark.Risk)
}

func (d *deleting) hasImage(node, image string) {
	n := shop.Node(node)
	n.Status.Images = []corev1.ContainerImage{{Names: []string{image}}}
	d.webhook.fleet.Node(n)
}

func TestADeniedDeletionSaysWhatWaitsUntilWhenAndHowToOverrideIt(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	d := makeDeleting(t, interceptor.Funcs{}, db, pod)
	answer := d.ask(statefulSetController, pod)
	if answer.Allowed || answer.Result.Code != http.StatusTooManyRequests {
		t.Fatalf("answer %+v, want 429", answer.Result)
	}
	for _, want := range []string{"keeps running", "quota", "2026-03-02T12:00:00Z", "kubectl pace expedite sts/db -n shop --now"} {
		if !strings.Contains(answer.Result.Message, want) {
			t.Errorf("the message lacks %q: %s", want, answer.Result.Message)
		}
	}
	marked := d.stored(pod)
	if !gate.Kept(marked) {
		t.Fatalf("the pod is not marked: %v", marked.ObjectMeta)
	}
	// Each write wakes the controller, which then asks again.
	if again := d.ask(statefulSetController, pod); again.Allowed || d.stored(pod).ResourceVersion != marked.ResourceVersion {
		t.Errorf("the second request: allowed %v, or the pod was written again", again.Allowed)
	}
}

// The Deployment goes from 3 replicas to 1 while its rollout fails. If the webhook let the third pod go, and the controller released the
// other two as the surplus, none would be left.
func TestBesideMarkedPodsOnlyTheControllerChoosesTheSurplusOfAScaleDown(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		mark        *v1alpha1.DeletionMark
		wantAllowed bool
	}{
		"no pod is marked":          {wantAllowed: true},
		"the others are kept":       {mark: &v1alpha1.DeletionMark{State: v1alpha1.DeletionFailing}},
		"the others are released":   {mark: &v1alpha1.DeletionMark{State: v1alpha1.DeletionReleased, Reason: string(pullfirst.ScaledDown)}},
		"marked through the status": {mark: &v1alpha1.DeletionMark{State: v1alpha1.DeletionFailing, ViaStatus: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			web, old := shop.Replacing(shop.Surge(0))
			web.Spec.Replicas = new(int32(1))
			old.Spec.Replicas = new(int32(1))
			old.Status = appsv1.ReplicaSetStatus{Replicas: 3, ReadyReplicas: 3}
			third := shop.OutdatedPod(old, 2, "a")
			d := makeDeleting(t, interceptor.Funcs{}, web, old, third)
			d.registry = pullfirst.ImageMissing
			for i := 0; i < 2 && tc.mark != nil; i++ {
				other := shop.OutdatedPod(old, i, "a")
				mark := *tc.mark
				mark.Revision = inspect.Digest(&web.Spec.Template)
				mark.Since = shop.Start
				other.Annotations = map[string]string{v1alpha1.AnnotationDeletion: mark.String()}
				if mark.State != v1alpha1.DeletionReleased {
					gate.Keep(other, mark, shop.Start, "")
				}
				d.webhook.marked.observePod(shop.Start, other, false)
			}
			if allowed := d.ask(replicaSetController, third).Allowed; allowed != tc.wantAllowed || gate.Kept(d.stored(third)) == allowed {
				t.Errorf("allowed %t and kept %t, want allowed %t", allowed, gate.Kept(d.stored(third)), tc.wantAllowed)
			}
		})
	}
}

func TestASlowAPIServerEndsNoHold(t *testing.T) {
	t.Parallel()
	web, old := shop.Replacing(shop.Recreate)
	pod := shop.OutdatedPod(old, 0, "a")
	d := makeDeleting(t, interceptor.Funcs{}, web, old, pod)
	if d.ask(replicaSetController, pod).Allowed {
		t.Fatal("the deletion is not held")
	}
	d.webhook.Live = shop.Cluster(web).WithInterceptorFuncs(interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return context.DeadlineExceeded
		},
	}).Build()
	if d.ask(replicaSetController, pod).Allowed {
		t.Error("the deletion passes, because the ReplicaSets could not be listed in time")
	}
}

// listsOnly is the API server for an installation without pre-pulls.
type listsOnly struct {
	reader client.Reader
	set    *appsv1.StatefulSet
}

func (r listsOnly) Get(ctx context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if _, isSet := into.(*appsv1.StatefulSet); isSet {
		return errors.New("forbidden")
	}
	return r.reader.Get(ctx, key, into)
}

func (r listsOnly) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	into.(*appsv1.StatefulSetList).Items = []appsv1.StatefulSet{*r.set}
	return nil
}

func TestAStatefulSetThatIsNewerThanTheCacheIsSeenWithoutThePermissionToGetIt(t *testing.T) {
	t.Parallel()
	cached := shop.StatefulSet()
	cached.Generation = cached.Status.ObservedGeneration
	pod := shop.OutdatedPod(cached, 0, "a")
	d := makeDeleting(t, interceptor.Funcs{}, cached, pod)
	if !d.ask(statefulSetController, pod).Allowed {
		t.Fatal("the cache alone shows a rollout")
	}
	d.webhook.Live = listsOnly{reader: d.webhook.Client, set: shop.StatefulSet()}
	if d.ask(statefulSetController, pod).Allowed {
		t.Error("the deletion passes")
	}
}

func TestARollbackRestartsNoKeptPodWhoseControllerHasNotSeenIt(t *testing.T) {
	t.Parallel()
	awaitsRollback := func(answer admission.Response) bool {
		return !answer.Allowed && answer.Result.Message == wording.RolledBackDeletion
	}
	db, agent := shop.StatefulSet(), shop.DaemonSet()
	for user, object := range map[string]client.Object{statefulSetController: db, daemonSetController: agent} {
		pod := shop.OutdatedPod(object, 0, "a")
		template, _ := workload.TemplateOf(object)
		gate.Keep(pod, v1alpha1.DeletionMark{Revision: inspect.Digest(template), Since: shop.Start, State: v1alpha1.DeletionFailing}, shop.Start, "")
		template.Spec.Containers[0].Image = pod.Spec.Containers[0].Image
		if answer := makeDeleting(t, interceptor.Funcs{}, object, pod).ask(user, pod); !awaitsRollback(answer) {
			t.Errorf("%s is not told to wait for the rollback: %+v", user, answer.Result)
		}
		db.Status.ObservedGeneration = db.Generation
		agent.Status.ObservedGeneration = agent.Generation
		object.SetResourceVersion("")
		pod.ResourceVersion = ""
		if answer := makeDeleting(t, interceptor.Funcs{}, object, pod).ask(user, pod); awaitsRollback(answer) {
			t.Errorf("%s has seen the rollback, and is still told to wait for it", user)
		}
		db.Status.ObservedGeneration = 0
		agent.Status.ObservedGeneration = 0
	}
}

func TestARollbackRestartsNoKeptPodOfADeployment(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		wasHeld  bool
		replicas int32
		allowed  bool
	}{
		"its ReplicaSet is not scaled up yet": {true, 2, false},
		"the rollback also scales down":       {true, 1, true},
		"the deletion was never held":         {false, 2, true},
	} {
		web, old := shop.Replacing(shop.Surge(0))
		pod := shop.OutdatedPod(old, 0, "a")
		if tc.wasHeld {
			mark := v1alpha1.DeletionMark{Revision: inspect.Digest(&web.Spec.Template), Since: shop.Start, State: v1alpha1.DeletionFailing}
			gate.Keep(pod, mark, shop.Start, "")
		}
		shop.Tag("v1")(web)
		web.Spec.Replicas = &tc.replicas
		if answer := makeDeleting(t, interceptor.Funcs{}, web, old, pod).ask(replicaSetController, pod); answer.Allowed != tc.allowed {
			t.Errorf("%s: allowed %v, want %v", name, answer.Allowed, tc.allowed)
		}
	}
}

func TestOnlyAPullAtRiskHoldsADeletion(t *testing.T) {
	t.Parallel()
	always := shop.PullFirstPolicy(v1alpha1.PullFirstAlways)
	waves := shop.PullFirstPolicy(v1alpha1.PullFirstWhenAtRisk)
	waves.Spec.Waves = &v1alpha1.Waves{Size: 2}
	waiting, failing := free(40), free(40)
	waiting.Held = 1
	failing.Breaker = &v1alpha1.BreakerStatus{State: "paused"}
	pullsAlways := func(s *appsv1.StatefulSet) { s.Spec.Template.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }
	annotated := func(key, value string) func(*appsv1.StatefulSet) {
		return func(s *appsv1.StatefulSet) { s.Annotations = map[string]string{key: value} }
	}
	cases := map[string]struct {
		account  v1alpha1.AccountStatus
		registry pullfirst.Risk
		policy   *v1alpha1.PacePolicy
		edit     func(*appsv1.StatefulSet)
		cached   bool
		want     pullfirst.Risk
	}{
		"40 of 100 pulls are left":             {account: free(40)},
		"half of 4 units pays for a pull of 2": {account: free(4)},
		"half of 3 units does not":             {account: free(3), want: pullfirst.QuotaShort},
		"other pods wait for the quota":        {account: waiting, want: pullfirst.QuotaShort},
		"the circuit breaker is open":          {account: failing, want: pullfirst.QuotaShort},
		"the tag is missing":                   {account: free(40), registry: pullfirst.ImageMissing, want: pullfirst.ImageMissing},
		"the registry is down":                 {account: free(40), registry: pullfirst.RegistryFails, want: pullfirst.RegistryFails},
		"the reference is invalid": {account: free(40), want: pullfirst.ImageMissing,
			edit: func(s *appsv1.StatefulSet) { s.Spec.Template.Spec.Containers[0].Image = "acme/web:" }},
		"the node has the image":                  {cached: true, registry: pullfirst.RegistryFails},
		"it has the image, and asks the registry": {cached: true, edit: pullsAlways},
		"it would ask a registry that is down":    {cached: true, edit: pullsAlways, registry: pullfirst.RegistryFails, want: pullfirst.RegistryFails},
		"Always":                                  {account: free(40), policy: always, want: pullfirst.Always},
		"Always, and nothing to download":         {cached: true, policy: always},
		"waves":                                   {account: free(40), policy: waves, want: pullfirst.Waves},
		"paused":                                  {account: free(40), edit: annotated(v1alpha1.AnnotationPaused, "{}"), want: pullfirst.Paused},
		"a policy without the setting":            {policy: shop.Policy()},
		"the annotation turns it on":              {policy: shop.Policy(), edit: annotated(v1alpha1.AnnotationPullFirst, "whenatrisk"), want: pullfirst.QuotaShort},
		"the annotation turns it off":             {edit: annotated(v1alpha1.AnnotationPullFirst, "Never")},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := shop.StatefulSet()
			if c.edit != nil {
				c.edit(db)
			}
			pod := shop.OutdatedPod(db, 2, "a")
			d := makeDeleting(t, interceptor.Funcs{}, db, pod)
			d.offer(c.account)
			d.registry = c.registry
			if c.policy != nil {
				d.webhook.rule(t, shop.Budget(100), c.policy)
			}
			if c.cached {
				d.webhook.fleet = estimate.NewFleet()
				d.hasImage("a", "docker.io/acme/web:v2")
			}
			if got := d.riskFor(statefulSetController, pod); got != c.want {
				t.Errorf("risk %q, want %q", got, c.want)
			}
			if _, marked := gate.DeletionOf(d.stored(pod)); marked != (c.want != "") {
				t.Errorf("the pod is marked: %v", marked)
			}
		})
	}
}

func TestARecreateDeploymentKeepsAllItsPodsOrNone(t *testing.T) {
	t.Parallel()
	// Two pods may cost 4 units, and deletions may count on half of what is free.
	cases := map[string]struct {
		units  int64
		cached bool // on the node of the first pod
		denied bool
	}{
		"the quota covers both":         {units: 8},
		"the quota covers one":          {units: 6, denied: true},
		"only one node lacks the image": {cached: true, denied: true},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			web, old := shop.Replacing(shop.Recreate)
			pods := []*corev1.Pod{shop.OutdatedPod(old, 0, "a"), shop.OutdatedPod(old, 1, "b")}
			d := makeDeleting(t, interceptor.Funcs{}, web, old, pods[0], pods[1])
			d.offer(free(c.units))
			if c.cached {
				d.hasImage("a", "docker.io/acme/web:v2")
			}
			for _, pod := range pods {
				if denied := !d.ask(replicaSetController, pod).Allowed; denied != c.denied {
					t.Errorf("%s: denied %v, want %v", pod.Name, denied, c.denied)
				}
			}
		})
	}
}

// Its controller begins with the lowest ordinal. Three pods may cost 6 units, and deletions may count on half of what is free.
func TestARecreateStatefulSetKeepsAllItsPodsOrNone(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		units  int64
		cached bool // on the node of the first pod
		want   pullfirst.Risk
	}{
		"the quota covers all":            {units: 12},
		"the quota covers two":            {units: 10, want: pullfirst.QuotaShort},
		"only other nodes lack the image": {cached: true, want: pullfirst.QuotaShort},
	} {
		db := shop.StatefulSet()
		db.Spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType
		db.Status = appsv1.StatefulSetStatus{ObservedGeneration: db.Generation, CurrentRevision: "v1", UpdateRevision: "v2"}
		first := shop.OutdatedPod(db, 0, "a")
		d := makeDeleting(t, interceptor.Funcs{}, db, first, shop.OutdatedPod(db, 1, "b"), shop.OutdatedPod(db, 2, "b"))
		d.offer(free(tc.units))
		if tc.cached {
			d.hasImage("a", "docker.io/acme/web:v2")
		}
		answer := d.ask(statefulSetController, first)
		if mark, _ := gate.DeletionOf(d.stored(first)); answer.Allowed != (tc.want == "") || pullfirst.Risk(mark.Risk) != tc.want {
			t.Errorf("%s: allowed %t with the risk %q, want the risk %q", name, answer.Allowed, mark.Risk, tc.want)
		}
	}
}

// The registry serves the manifest, but a node cannot use the image. The DaemonSet's other pods must not be deleted for it.
func TestAHeldDeletionHoldsTheOthersOfItsRollout(t *testing.T) {
	t.Parallel()
	agent := shop.DaemonSet()
	first, second := shop.OutdatedPod(agent, 0, "a"), shop.OutdatedPod(agent, 1, "b")
	d := makeDeleting(t, interceptor.Funcs{}, agent, first, second)
	d.ask(daemonSetController, first)
	d.webhook.see(t.Context(), first, d.stored(first))
	d.offer(free(100))
	if got := d.riskFor(daemonSetController, second); got != pullfirst.OthersHeld {
		t.Errorf("risk %q, want OthersHeld", got)
	}
}

func TestAMarkDecidesOnlyForItsRevisionAndUntilItsDeadline(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		state    v1alpha1.DeletionState
		revision string // empty: the current one
		after    time.Duration
		allowed  bool
	}{
		"released":                         {state: v1alpha1.DeletionReleased, allowed: true},
		"released for another template":    {state: v1alpha1.DeletionReleased, revision: "other"},
		"at the deadline the node tries":   {state: v1alpha1.DeletionPulling, after: 24 * time.Hour},
		"the controller could not end it":  {state: v1alpha1.DeletionQueued, after: 25 * time.Hour, allowed: true},
		"a failing pull has no deadline":   {state: v1alpha1.DeletionFailing, after: 1000 * time.Hour},
		"an overdue hold of an old change": {state: v1alpha1.DeletionQueued, revision: "other", after: 25 * time.Hour},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := shop.StatefulSet()
			pod := shop.OutdatedPod(db, 2, "a")
			mark := v1alpha1.DeletionMark{Revision: inspect.Digest(db.Spec.Template), Since: shop.Start, State: c.state}
			if c.revision != "" {
				mark.Revision = c.revision
			}
			gate.Keep(pod, mark, shop.Start.Add(24*time.Hour), "")
			if c.state == v1alpha1.DeletionReleased {
				gate.AllowDeletion(pod, mark)
			}
			d := makeDeleting(t, interceptor.Funcs{}, db, pod)
			d.clock.SetTime(shop.Start.Add(c.after))
			if got := d.ask(statefulSetController, pod).Allowed; got != c.allowed {
				t.Errorf("allowed %v, want %v", got, c.allowed)
			}
		})
	}
}

func TestAMadeUpRequestMarksNoPod(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	other := shop.OutdatedPod(db, 2, "a")
	other.OwnerReferences = nil
	d := makeDeleting(t, interceptor.Funcs{}, db, other)
	before := d.stored(other)
	d.request(statefulSetController, shop.OutdatedPod(db, 2, "a"), false)
	if diff := cmp.Diff(before, d.stored(other)); diff != "" {
		t.Error(diff)
	}
}

func TestShadowModeReportsNoSoundRelease(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	d := makeDeleting(t, interceptor.Funcs{}, db, pod)
	policy := shop.PullFirstPolicy(v1alpha1.PullFirstAlways)
	policy.Spec.Mode = v1alpha1.Shadow
	d.webhook.rule(t, shop.Budget(100), policy)
	d.offer(free(100))
	if !d.ask(statefulSetController, pod).Allowed || len(d.events.Events) > 0 {
		t.Error("the deletion was denied or reported")
	}
}

func TestShadowModeOnlyReportsADeletion(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	d := makeDeleting(t, interceptor.Funcs{}, db, pod)
	policy := shop.PullFirstPolicy(v1alpha1.PullFirstWhenAtRisk)
	policy.Spec.Mode = v1alpha1.Shadow
	d.webhook.rule(t, shop.Budget(100), policy)
	before := d.stored(pod)
	if !d.ask(statefulSetController, pod).Allowed || d.stored(pod).ResourceVersion != before.ResourceVersion {
		t.Error("the deletion was denied, or the pod was written")
	}
	if len(d.events.Events) != 1 || !strings.Contains(<-d.events.Events, "WouldHoldDeletion") {
		t.Error("there is not one Event WouldHoldDeletion")
	}
}

// injecting is a cluster whose admission changes new pods.
func injecting(change func(*corev1.Pod)) interceptor.Funcs {
	return interceptor.Funcs{Create: func(_ context.Context, _ client.WithWatch, o client.Object, options ...client.CreateOption) error {
		if len((&client.CreateOptions{}).ApplyOptions(options).DryRun) == 0 {
			return errors.New("only a dry run is expected")
		}
		change(o.(*corev1.Pod))
		return nil
	}}
}

// A service mesh was upgraded, and the workload is restarted with the image that it has.
func TestASidecarThatAdmissionAddsIsPulledFirst(t *testing.T) {
	t.Parallel()
	withProxy := func(image string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "proxy", Image: image})
		}
	}
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	withProxy("mesh/proxy:1")(pod)
	d := makeDeleting(t, injecting(withProxy("mesh/proxy:2")), db, pod)
	d.hasImage("a", "docker.io/acme/web:v2")
	if got := d.riskFor(statefulSetController, pod); got != pullfirst.QuotaShort {
		t.Errorf("risk %q, want QuotaShort for the sidecar", got)
	}
}

func TestARestartIsHeldUnlessItsReplacementNeedsNoRegistry(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		admit     func(*corev1.Pod)
		otherNode bool
		secrets   []corev1.LocalObjectReference // of the running pod and its template
		want      pullfirst.Risk
	}{
		"every node has the image":              {admit: func(*corev1.Pod) {}},
		"another node lacks it":                 {admit: func(*corev1.Pod) {}, otherNode: true, want: pullfirst.OtherNodesLack},
		"AlwaysPullImages":                      {admit: func(p *corev1.Pod) { p.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways }, want: pullfirst.Always},
		"a secret that may have been recreated": {admit: func(*corev1.Pod) {}, secrets: []corev1.LocalObjectReference{{Name: "hub"}}, want: pullfirst.Always},
		"an image that is never pulled": {admit: func(p *corev1.Pod) {
			p.Spec.Containers[0].Image = "acme/local:2"
			p.Spec.Containers[0].ImagePullPolicy = corev1.PullNever
		}, want: pullfirst.NeverPulled},
		"a new pull secret": {admit: func(p *corev1.Pod) { p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "new"}} }, want: pullfirst.Always},
	} {
		db := shop.StatefulSet()
		pod := shop.OutdatedPod(db, 2, "a")
		db.Spec.Template.Spec.Containers[0].Image = pod.Spec.Containers[0].Image
		db.Spec.Template.Spec.ImagePullSecrets = tc.secrets
		pod.Spec.ImagePullSecrets = tc.secrets
		d := makeDeleting(t, injecting(tc.admit), db, pod)
		d.webhook.rule(t, shop.Budget(100), shop.PullFirstPolicy(v1alpha1.PullFirstAlways))
		node := shop.Node("a")
		node.Status.NodeInfo.KubeletVersion = "v1.35.0"
		d.webhook.fleet = estimate.FleetOf([]corev1.Node{*node}, []corev1.Pod{*pod})
		if tc.otherNode {
			d.webhook.fleet.Node(shop.Node("b"))
		}
		if got := d.riskFor(statefulSetController, pod); got != tc.want {
			t.Errorf("%s: risk %q, want %q", name, got, tc.want)
		}
	}
}

func TestAKeptPodOutlastsAMomentWithoutReadiness(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		state   v1alpha1.DeletionState
		unready time.Duration
		allowed bool
	}{
		{state: v1alpha1.DeletionQueued, unready: 2 * time.Minute},
		{state: v1alpha1.DeletionQueued, unready: 2*time.Minute + time.Second, allowed: true},
		{state: v1alpha1.DeletionFailing, unready: time.Hour},
	} {
		web, old := shop.Replacing(shop.Recreate)
		pod := shop.OutdatedPod(old, 0, "a")
		gate.Keep(pod, v1alpha1.DeletionMark{Revision: inspect.Digest(web.Spec.Template), Since: shop.Start, State: tc.state}, shop.Start.Add(time.Hour), "")
		pod.Status.Conditions[0].Status = corev1.ConditionFalse
		pod.Status.Conditions[0].LastTransitionTime = metav1.NewTime(shop.Start.Add(-tc.unready))
		if got := makeDeleting(t, interceptor.Funcs{}, web, old, pod).ask(replicaSetController, pod).Allowed; got != tc.allowed {
			t.Errorf("%+v: allowed %t", tc, got)
		}
	}
}

// The controller of a Parallel StatefulSet asks for such a pod out of cycle.
func TestASparedPodThatIsNotReadyStaysUntilItsMarkGoesOrItIsScaledAway(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		change  func(*appsv1.StatefulSet, *corev1.Pod)
		allowed bool
	}{
		"the rollout fails": {func(*appsv1.StatefulSet, *corev1.Pod) {}, false},
		"it is repaired":    {func(_ *appsv1.StatefulSet, p *corev1.Pod) { gate.Unkeep(p) }, true},
		"a scale-down":      {func(s *appsv1.StatefulSet, _ *corev1.Pod) { s.Spec.Replicas = new(int32(1)) }, true},
	} {
		db := shop.StatefulSet()
		db.Spec.PodManagementPolicy = appsv1.ParallelPodManagement
		pod := shop.OutdatedPod(db, 1, "a")
		pod.Status.Conditions[0] = corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(shop.Start.Add(-time.Hour))}
		mark := v1alpha1.DeletionMark{Revision: inspect.Digest(db.Spec.Template), Since: shop.Start, State: v1alpha1.DeletionFailing, Risk: string(pullfirst.RolloutFails)}
		gate.Keep(pod, mark, shop.Start.Add(time.Hour), "")
		tc.change(db, pod)
		if got := makeDeleting(t, interceptor.Funcs{}, db, pod).ask(statefulSetController, pod).Allowed; got != tc.allowed {
			t.Errorf("%s: allowed %t", name, got)
		}
	}
}

func TestARollingDeploymentIsHeldIfAllItsPodsMayGo(t *testing.T) {
	t.Parallel()
	for unavailable, held := range map[string]bool{"1": false, "99%": false, "2": true, "100%": true} {
		for _, paused := range []bool{false, true} {
			web, old := shop.Replacing(shop.Surge(1))
			web.Spec.Strategy.RollingUpdate.MaxUnavailable = new(intstr.Parse(unavailable))
			web.Spec.Paused = paused
			pod := shop.OutdatedPod(old, 0, "a")
			if allowed := makeDeleting(t, interceptor.Funcs{}, web, old, pod).ask(replicaSetController, pod).Allowed; allowed == held {
				t.Errorf("2 replicas, maxUnavailable %s, paused %t: allowed %t", unavailable, paused, allowed)
			}
		}
	}
}

func TestAnImageThatAdmissionSendsToAMirrorWaitsForNoOtherQuota(t *testing.T) {
	t.Parallel()
	toMirror := func(p *corev1.Pod) { p.Spec.Containers[0].Image = "mirror.example.com/" + p.Spec.Containers[0].Image }
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	toMirror(pod)
	if answer := makeDeleting(t, injecting(toMirror), db, pod).ask(statefulSetController, pod); !answer.Allowed {
		t.Errorf("denied for the quota of Docker Hub: %v", answer.Result.Message)
	}
}

// replacementOf returns a pod as its controller creates it.
func replacementOf(owner client.Object) *corev1.Pod {
	pod := shop.OutdatedPod(owner, 2, "")
	pod.Spec.Containers[0].Image = "acme/web:v2"
	pod.Status = corev1.PodStatus{}
	if _, isSet := owner.(*appsv1.ReplicaSet); isSet {
		pod.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = "v2"
	}
	return pod
}

func (d *deleting) gates(pod *corev1.Pod) bool {
	verdict := d.webhook.judge(context.Background(), pod, shop.Namespace(nil), notAsked)
	return verdict.Lead || verdict.Hold
}

func TestTheReplacementOfAKeptPodIsGatedEvenIfQuotaIsPlentiful(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	pod := shop.OutdatedPod(db, 2, "a")
	d := makeDeleting(t, interceptor.Funcs{}, db, pod)
	d.webhook.LastCycle = func() time.Time { return time.Time{} }
	d.ask(statefulSetController, pod)
	d.offer(v1alpha1.AccountStatus{Headroom: 100})
	if d.gates(replacementOf(db)) {
		t.Fatal("a pod is gated although the webhook knows of no held deletion")
	}
	d.webhook.see(t.Context(), d.stored(pod), nil)
	if !d.gates(replacementOf(db)) {
		t.Error("the replacement is not gated, so it cannot be sent to its node")
	}
	d.clock.SetTime(shop.Start.Add(replacedWithin))
	if d.gates(replacementOf(db)) {
		t.Error("later pods are still gated")
	}
}

// The Deployment asks for the deletion and for the new pod at the same time, and the new pod may come first.
func TestWithoutSurgeANewPodIsGatedBeforeTheOldOneIsMarked(t *testing.T) {
	t.Parallel()
	for units, want := range map[int64]bool{0: true, 100: false} {
		web, old := shop.Replacing(func(d *appsv1.Deployment) { d.Spec.Strategy.RollingUpdate.MaxSurge = new(intstr.FromInt(0)) })
		next := shop.ReplicaSet("v2", 2)
		d := makeDeleting(t, interceptor.Funcs{}, web, old, next)
		d.offer(free(units))
		if got := d.gates(replacementOf(next)); got != want {
			t.Errorf("with %d units: gated %v, want %v", units, got, want)
		}
	}
}

func terminate(o metav1.Object) {
	o.SetDeletionTimestamp(&metav1.Time{Time: shop.Start})
	o.SetFinalizers([]string{metav1.FinalizerDeleteDependents})
}

func TestADeletionIsHeldAlthoughTheCacheStillShowsTheStrategyThatPaceImposed(t *testing.T) {
	t.Parallel()
	web, old := shop.Replacing(shop.Surge(1))
	web.Spec.Strategy.RollingUpdate.MaxUnavailable = new(intstr.FromString("100%"))
	pod := shop.OutdatedPod(old, 0, "a")
	imposed := web.DeepCopy()
	gate.Override(imposed, true, nil)
	d := makeDeleting(t, interceptor.Funcs{}, imposed, old.DeepCopy(), pod.DeepCopy())
	d.webhook.Live = shop.Cluster(web, old, pod).Build()
	if d.ask(replicaSetController, pod).Allowed {
		t.Error("the deletion passes")
	}
}
