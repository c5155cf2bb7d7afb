package controller

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/cache/informertest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/argo"
	"github.com/pullpace/pace/pacer/controller/prepull"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/shop"
)

const statefulSetController = "system:serviceaccount:kube-system:statefulset-controller"

// replica serves all routes from a cluster in memory. StatefulSet db is in a failing rollout that keeps db-2, Deployment web has a
// new template but is paused, and a new pod waits for quota.
type replica struct {
	routes
	cluster client.Client
	pods    map[string]*corev1.Pod
	events  *events.FakeRecorder
	// writes counts the writes that would be stored, and requests all that does not come from a cache.
	writes, requests atomic.Int64
}

func startReplica(t *testing.T, readsAtOnce int) *replica {
	t.Helper()
	db := shop.StatefulSet()
	db.Status = appsv1.StatefulSetStatus{ObservedGeneration: db.Generation, CurrentRevision: "v1", UpdateRevision: "v2"}
	web, oldSet := shop.Replacing(shop.Surge(0))
	web.Spec.Paused = true
	oldSet.Spec.Replicas = web.Spec.Replicas
	r := &replica{events: events.NewFakeRecorder(100), pods: map[string]*corev1.Pod{
		"first": shop.OutdatedPod(db, 0, "a"), "next": shop.OutdatedPod(db, 1, "a"), "kept": shop.OutdatedPod(db, 2, "a"),
		"paused": shop.OutdatedPod(oldSet, 0, "a"), "gated": shop.Pod(7),
	}}
	mark := v1alpha1.DeletionMark{Revision: inspect.Digest(&db.Spec.Template), Since: shop.Start, State: v1alpha1.DeletionFailing}
	gate.Keep(r.pods["kept"], mark, shop.Start.Add(time.Hour), "")
	objects := []client.Object{
		db, web, oldSet, shop.Namespace(nil), shop.OwnNamespace(v1alpha1.LabelPaceProof), shop.Node("a"), shop.Budget(100), shop.DrainPolicy(v1alpha1.PullFirstAlways),
	}
	objects[len(objects)-1].(*v1alpha1.PacePolicy).Spec.PullFirst.Rollouts = v1alpha1.PullFirstAlways
	for _, pod := range r.pods {
		objects = append(objects, pod)
	}
	cached := shop.Cluster(objects...).Build()
	r.cluster = cached
	live := interceptor.NewClient(cached, r.counting())
	writer := interceptor.NewClient(cached, interceptor.Funcs{Create: r.counting().Create, Patch: r.counting().Patch, SubResourcePatch: r.counting().SubResourcePatch})
	limited := limitReads(live, 0, readsAtOnce)
	clock := clocktesting.NewFakePassiveClock(shop.Start)

	r.removal = &removal{client: cached, namespace: v1alpha1.Namespace, newFailsafe: func() *failsafe.Failsafe { return failsafe.Beside(writer, r.events, clock) }}
	r.admission = webhook.New(webhook.Options{
		Client: cached, Live: limited, Cache: &informertest.FakeInformers{Scheme: cached.Scheme()}, Scheme: cached.Scheme(), Clock: clock,
		Namespace: v1alpha1.Namespace, ControllerRuns: func() bool { return !r.removal.underWay(t.Context()) },
		Manifests: func(context.Context, ruleset.Budgeted) int { return 1 }, Admitted: func(ruleset.Verdict) {},
		Writer: writer, StatusWriter: writer.Status(), Events: r.events, DeletionJudged: func(v1alpha1.Mode, string) {},
		Probe: func(context.Context, ruleset.Budgeted, bool) pullfirst.Risk { return pullfirst.ImageMissing },
	})
	r.admission.Fleet().Node(shop.Node("a"))
	ready := func() error { return r.admission.Ready(nil) }
	r.prePulls = prepull.New(prepull.Options{Client: writer, Live: limited, Events: r.events, Clock: clock, Fleet: r.admission.Fleet(), Ready: ready, Price: r.admission.Price})
	r.budgets = &status.Budgets{Client: writer}
	questions := argo.NewQuestions(clock, func() {})
	questions.Lead(true)
	r.steps = argo.NewGate(questions, argo.NewWatch(questions.Allowed, func(workload.Bypass) {}), live, func(string) {})

	go func() { _ = r.admission.Start(t.Context()) }() // an error shows as a webhook that is never ready
	isReady := func(context.Context) (bool, error) { return ready() == nil, nil }
	if err := wait.PollUntilContextTimeout(t.Context(), time.Millisecond, time.Minute, true, isReady); err != nil {
		t.Fatal(errors.Join(err, ready()))
	}
	return r
}

func (r *replica) counting() interceptor.Funcs {
	return interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
			r.requests.Add(1)
			return c.Get(ctx, key, o, options...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			r.requests.Add(1)
			return c.List(ctx, list, options...)
		},
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, options ...client.CreateOption) error {
			r.requests.Add(1)
			_, isReview := o.(*authenticationv1.TokenReview)
			if !isReview && len(new(client.CreateOptions).ApplyOptions(options).DryRun) == 0 {
				r.writes.Add(1)
			}
			return nil
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			r.writes.Add(1)
			return c.Patch(ctx, o, patch, options...)
		},
		SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
			r.writes.Add(1)
			return nil
		},
	}
}

func review(user, kind string, about metav1.Object, operation admissionv1.Operation, object runtime.RawExtension) []byte {
	request := &admissionv1.AdmissionRequest{
		UID: "made-up", Kind: metav1.GroupVersionKind{Kind: kind}, Namespace: about.GetNamespace(), Name: about.GetName(), Operation: operation,
		UserInfo: authenticationv1.UserInfo{Username: user}, Object: object,
	}
	if operation == admissionv1.Delete {
		request.Object, request.OldObject = request.OldObject, request.Object
	}
	body, _ := json.Marshal(admissionv1.AdmissionReview{TypeMeta: metav1.TypeMeta{APIVersion: "admission.k8s.io/v1", Kind: "AdmissionReview"}, Request: request})
	return body
}

func deletionOf(user string, pod *corev1.Pod) []byte {
	return review(user, "Pod", pod, admissionv1.Delete, shop.Raw(pod))
}

// madeUp returns a request for each kind of thing that some route is asked.
func (r *replica) madeUp() map[string][]byte {
	const namespaceController = "system:serviceaccount:kube-system:namespace-controller"
	own := shop.OwnNamespace(v1alpha1.LabelPaceProof)
	own.DeletionTimestamp = &metav1.Time{Time: shop.Start}
	controller := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: "pacer-0"}}
	disguised := r.pods["kept"].DeepCopy()
	gate.Unkeep(disguised)
	overridden := r.pods["kept"].DeepCopy()
	overridden.Annotations[v1alpha1.AnnotationOverride] = v1alpha1.Order{At: shop.Start, Now: true}.String()
	job := shop.Pod(8)
	job.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: "unknown", Controller: new(true)}}
	prePull := &v1alpha1.PrePull{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}}
	if err := json.Unmarshal([]byte(`{"workload": {"kind": "StatefulSet", "name": "db"}}`), &prePull.Spec); err != nil {
		panic(err)
	}
	return map[string][]byte{
		"Pace's namespace is deleted":      review("admin", "Namespace", own, admissionv1.Delete, shop.Raw(own)),
		"the controller goes with it":      deletionOf(namespaceController, controller),
		"a kept pod without its mark":      deletionOf(statefulSetController, disguised),
		"the pod after the kept one":       deletionOf(statefulSetController, r.pods["next"]),
		"the last pod of the rollout":      deletionOf(statefulSetController, r.pods["first"]),
		"a pod of a paused Deployment":     deletionOf("system:serviceaccount:kube-system:replicaset-controller", r.pods["paused"]),
		"an eviction without a drain":      review("admin", "Eviction", r.pods["next"], admissionv1.Create, shop.Raw(&policyv1.Eviction{})),
		"an order to release":              review("admin", "Pod", overridden, admissionv1.Update, shop.Raw(overridden)),
		"a release by Pace":                review("system:serviceaccount:pullpace-system:pacer", "Pod", disguised, admissionv1.Update, shop.Raw(disguised)),
		"a pod of an unknown Job":          review("admin", "Pod", job, admissionv1.Create, shop.Raw(job)),
		"a new Deployment":                 review("admin", "Deployment", shop.Deployment(), admissionv1.Create, shop.Raw(shop.Deployment())),
		"a PrePull":                        review("admin", "PrePull", prePull, admissionv1.Create, shop.Raw(prePull)),
		"a step of a Rollout that is none": []byte(`{"namespace": "shop", "rollout": "web", "uid": "1", "hash": "a", "step": "1"}`),
	}
}

func send(t *testing.T, handler http.Handler, method string, body []byte) string {
	request := httptest.NewRequestWithContext(t.Context(), method, "/", bytes.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Authorization", "Bearer made-up")
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)
	return response.Body.String()
}

func (r *replica) deniesDeletion(t *testing.T, pod *corev1.Pod) bool {
	return strings.Contains(send(t, r.byPath()["/validate-deletions"], http.MethodPost, deletionOf(statefulSetController, pod)), `"allowed":false`)
}

func TestMadeUpRequestsChangeNothingOnAnyRoute(t *testing.T) {
	t.Parallel()
	r := startReplica(t, admissionReadsAtOnce)
	for path, handler := range r.byPath() {
		for name, body := range r.madeUp() {
			send(t, handler, http.MethodPost, body)
			send(t, handler, http.MethodGet, body)
			if writes := r.writes.Swap(0); writes+int64(len(r.events.Events)) > 0 {
				t.Fatalf("%s, %s: %d writes and %d Events", path, name, writes, len(r.events.Events))
			}
			if !r.deniesDeletion(t, r.pods["kept"]) {
				t.Fatalf("%s, %s: the kept pod may be deleted afterwards", path, name)
			}
		}
	}
}

func TestNoRouteLetsAStrangerLoadTheAPIServer(t *testing.T) {
	t.Parallel()
	for path := range startReplica(t, 0).byPath() {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			// The other limits admit 100 requests at once, and 20 a second.
			const rounds, atOnce, perSecond = 120, 100, 20
			r := startReplica(t, atOnce)
			handler, bodies := r.byPath()[path], r.madeUp()
			began := time.Now()
			for range rounds {
				for _, body := range bodies {
					send(t, handler, http.MethodPost, body)
					send(t, handler, http.MethodGet, nil)
				}
			}
			if got, most := r.requests.Load(), atOnce+10+int64(perSecond*time.Since(began).Seconds()); got > most {
				t.Errorf("%d requests to the API server, want %d at most", got, most)
			}
		})
	}
}

// A stranger has used up the reads. The rollout's own first deletion must still be held.
func TestADeletionIsHeldWithoutReadsFromTheAPIServer(t *testing.T) {
	t.Parallel()
	r := startReplica(t, 0)
	pod := r.pods["kept"].DeepCopy()
	gate.Unkeep(pod)
	if err := r.cluster.Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	if !r.deniesDeletion(t, pod) || r.writes.Load() != 1 {
		t.Errorf("the deletion passed, or the pod was marked %d times", r.writes.Load())
	}
}

func TestATerminatingNamespaceReleasesEverything(t *testing.T) {
	t.Parallel()
	r := startReplica(t, admissionReadsAtOnce)
	own := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.Namespace}}
	keep := client.RawPatch("application/merge-patch+json", []byte(`{"metadata": {"finalizers": ["example.com/keep"]}}`))
	if err := errors.Join(r.cluster.Patch(t.Context(), own, keep), r.cluster.Delete(t.Context(), own)); err != nil {
		t.Fatal(err)
	}
	send(t, r.byPath()[removalPath], http.MethodPost, r.madeUp()["the controller goes with it"])
	var held corev1.PodList
	if err := r.cluster.List(t.Context(), &held, client.HasLabels{v1alpha1.LabelHeld}); err != nil || len(held.Items) > 0 || r.writes.Load() != 2 {
		t.Errorf("%d pods are held after %d writes, want none after 2: %v", len(held.Items), r.writes.Load(), err)
	}
}
