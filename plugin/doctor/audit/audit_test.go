package audit

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/plugin/cluster"
)

type servesAll struct{}

func (servesAll) RoundTrip(*http.Request) (*http.Response, error) {
	answer := httptest.NewRecorder()
	answer.Header().Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
	return answer.Result(), nil
}

// BenchmarkRun gives each workload its own image. The time for each workload must not grow with their number.
func BenchmarkRun(b *testing.B) {
	scheme, err := cluster.Scheme()
	if err != nil {
		b.Fatal(err)
	}
	for _, workloads := range []int{100, 1000, 10000} {
		b.Run(fmt.Sprint(workloads), func(b *testing.B) {
			objects := fake.NewClientBuilder().WithScheme(scheme)
			for i := range workloads {
				objects.WithObjects(&corev1.Pod{
					ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: fmt.Sprint("app-", i)},
					Spec:       corev1.PodSpec{NodeName: fmt.Sprint("n", i%100), Containers: []corev1.Container{{Image: fmt.Sprintf("r.test/app-%d:1", i)}}},
					Status:     corev1.PodStatus{Phase: corev1.PodRunning},
				})
			}
			options := Options{Client: objects.Build(), Transport: servesAll{}, Notef: b.Logf, Progressf: func(string, ...any) {}}
			for b.Loop() {
				if model, err := Run(b.Context(), options); err != nil || int(model.Checked) != workloads {
					b.Fatalf("%d images checked: %v", model.Checked, err)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*workloads), "µs/workload")
		})
	}
}
