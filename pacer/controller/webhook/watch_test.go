package webhook

import (
	"fmt"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/shop"
)

func TestWhatIsHeldIsCounted(t *testing.T) {
	t.Parallel()
	held := &gatedPods{pods: inspect.Index[string, types.UID, bool]{}}
	elsewhere := func(p *corev1.Pod) { p.Namespace = "other" }
	released := func(p *corev1.Pod) { gate.Release(p, gate.ReleaseOptions{}) }
	steps := []struct {
		name string
		do   func()
		want int
	}{
		{"nothing", func() {}, 0},
		{"a pod", func() { held.count(shop.Pod(1), false) }, 1},
		{"the same again", func() { held.count(shop.Pod(1), false) }, 1},
		{"another", func() { held.count(shop.Pod(2), false) }, 2},
		{"one of another namespace", func() { held.count(shop.Pod(3, elsewhere), false) }, 2},
		{"a pod is let go", func() { held.count(shop.Pod(1, released), false) }, 1},
		{"and ends", func() { held.count(shop.Pod(1, released), true) }, 1},
		{"a held pod ends", func() { held.count(shop.Pod(2), true) }, 0},
		{"an end is told twice", func() { held.count(shop.Pod(2), true) }, 0},
	}
	for _, s := range steps {
		s.do()
		if got := held.in("shop"); got != s.want {
			t.Errorf("%s: %d held, want %d", s.name, got, s.want)
		}
	}
}

// BenchmarkAdmit admits one pod while others are held in its namespace. The limit is near, and all of 1000 nodes are
// searched for its image.
func BenchmarkAdmit(b *testing.B) {
	for _, held := range []int{0, 5000} {
		b.Run(fmt.Sprintf("held=%d", held), func(b *testing.B) {
			objects := []client.Object{shop.Namespace(nil)}
			for i := range held {
				objects = append(objects, shop.Pod(i, func(p *corev1.Pod) { p.UID = types.UID(fmt.Sprint(i)) }))
			}
			a := makeWebhook(b, objects...)
			a.LastCycle = func() time.Time { return shop.Start }
			for i := range 1000 {
				node := shop.Node(fmt.Sprint("node-", i))
				node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/acme/web:1"}}}
				a.fleet.Node(node)
			}
			a.fleet.NodeGone("a")
			a.fleet.NodeGone("b")
			request := admission.Request{AdmissionRequest: admissionv1.AdmissionRequest{Namespace: "shop", Object: runtime.RawExtension{Raw: sent(nil)}}}
			for b.Loop() {
				if response := a.pod(b.Context(), request); !response.Allowed {
					b.Fatal("a pod was denied")
				}
			}
		})
	}
}
