package webhook

import (
	"context"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

// countingReader counts the requests that pass through it.
type countingReader struct {
	reader client.Reader
	reads  int
}

func (c *countingReader) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	c.reads++
	return c.reader.Get(ctx, key, object, options...)
}

func (c *countingReader) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	c.reads++
	return c.reader.List(ctx, list, options...)
}

type reviewCase struct {
	user    string
	evicts  bool
	pod     *corev1.Pod
	objects []client.Object
	// repeated says that the same request was answered before.
	repeated bool

	wantReason string
	wantReads  int
}

func reviewCases() map[string]reviewCase {
	db := shop.StatefulSet()
	ofDB := shop.OutdatedPod(db, 2, "a")
	surging, surgingSet := shop.Replacing(shop.Surge(1))
	recreating, recreatingSet := shop.Replacing(shop.Recreate)
	return map[string]reviewCase{
		"by a person":       {user: "admin", pod: ofDB, objects: []client.Object{db}, wantReason: "OtherCaller"},
		"by a drainer":      {user: "admin", evicts: true, pod: ofDB, objects: []client.Object{db}, wantReason: "DrainsNotHeld"},
		"with a surge":      {user: replicaSetController, pod: shop.OutdatedPod(surgingSet, 0, "a"), objects: []client.Object{surging, surgingSet}, wantReason: "PullFirstOff"},
		"of a bare set":     {user: replicaSetController, pod: withoutDeployment(shop.OutdatedPod(surgingSet, 0, "a")), wantReason: "OtherKind"},
		"of an unknown set": {user: statefulSetController, pod: ofDB, wantReason: "WorkloadUnknown", wantReads: 2}, // a get and a list
		// The workload and the pod.
		"of a StatefulSet": {user: statefulSetController, pod: ofDB, objects: []client.Object{db}, wantReason: "KeptForRollout", wantReads: 2},
		"of a kept pod":    {user: statefulSetController, pod: ofDB, objects: []client.Object{db}, repeated: true, wantReason: "KeptForRollout", wantReads: 1},
		// The workload, its ReplicaSets and the pod.
		"with Recreate": {
			user: replicaSetController, pod: shop.OutdatedPod(recreatingSet, 0, "a"), objects: []client.Object{recreating, recreatingSet},
			wantReason: "KeptForRollout", wantReads: 3,
		},
	}
}

// withoutDeployment removes the label by which a pod is known to belong to a Deployment.
func withoutDeployment(pod *corev1.Pod) *corev1.Pod {
	pod.Labels = nil
	return pod
}

// start returns a webhook, and a function that sends it the request.
func (c reviewCase) start(t testing.TB) (*deleting, func(context.Context)) {
	objects := []client.Object{c.pod.DeepCopy()}
	for _, object := range c.objects {
		objects = append(objects, object.DeepCopyObject().(client.Object))
	}
	d := makeDeleting(t, interceptor.Funcs{}, objects...)
	d.webhook.rule(t, shop.Budget(100), shop.PullFirstPolicy(v1alpha1.PullFirstAlways))
	if c.repeated {
		d.ask(c.user, c.pod)
	}
	request := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{
		Namespace: c.pod.Namespace, Name: c.pod.Name, UserInfo: authenticationv1.UserInfo{Username: c.user},
		OldObject: shop.Raw(d.stored(c.pod)), Object: shop.Raw(&policyv1.Eviction{}),
	}}
	handle := d.webhook.deletion
	if c.evicts {
		handle = d.webhook.eviction
	}
	return d, func(ctx context.Context) { handle(ctx, request) }
}

func TestADeletionLogsItsReasonAndReadsOnlyWhatThatNeeds(t *testing.T) {
	t.Parallel()
	for name, tc := range reviewCases() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d, send := tc.start(t)
			live := &countingReader{reader: d.client}
			d.webhook.Live = live
			var last string
			send(log.IntoContext(t.Context(), funcr.New(func(_, line string) { last = line }, funcr.Options{})))
			if live.reads != tc.wantReads {
				t.Errorf("%d requests to the API server, want %d", live.reads, tc.wantReads)
			}
			if !strings.Contains(last, `"reason"="`+tc.wantReason+`"`) || !strings.Contains(last, "shop/"+tc.pod.Name) {
				t.Errorf("the log ends with %q, want the pod and the reason %s", last, tc.wantReason)
			}
		})
	}
}

func BenchmarkDeletion(b *testing.B) {
	for _, name := range []string{"with a surge", "of a kept pod", "by a drainer"} {
		b.Run(name, func(b *testing.B) {
			_, send := reviewCases()[name].start(b)
			for b.Loop() {
				send(b.Context())
			}
		})
	}
}
