//go:build linux

package stage

import (
	"context"
	"errors"
	"path"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

func TestACaseClearsWhatItCreatedAndNothingOfAnother(t *testing.T) {
	t.Parallel()
	var undone []string
	recording := interceptor.Funcs{Delete: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.DeleteOption) error {
		undone = append(undone, path.Join(o.GetNamespace(), o.GetName()))
		return c.Delete(ctx, o, options...)
	}}
	lab := &Lab{Client: fake.NewClientBuilder().WithInterceptorFuncs(recording).Build()}
	own, other := lab.ForCase("own"), lab.ForCase("other")
	node := func(name string) *corev1.Node { return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}} }
	err := errors.Join(
		other.Client.Create(t.Context(), node("other-node")),
		own.Client.Create(t.Context(), node("own-node")),
		own.Client.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "own"}}),
		own.Client.Create(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "inside"}}),
		own.Client.Create(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "outside"}}),
		client.IgnoreAlreadyExists(own.Client.Create(t.Context(), node("other-node"))),
	)
	if err != nil {
		t.Fatal(err)
	}
	stuck := errors.New("the label stays")
	own.Cleanup(func(context.Context) error { return stuck })
	if err := own.ClearCase(t.Context()); !errors.Is(err, stuck) {
		t.Errorf("clearing ended with %v, want the error of the cleanup", err)
	}
	if diff := cmp.Diff([]string{"own", "own-node", "kube-system/outside"}, undone); diff != "" {
		t.Errorf("deleted (-want +got):\n%s", diff)
	}
}
