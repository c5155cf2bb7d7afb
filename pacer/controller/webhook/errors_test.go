package webhook

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/go-logr/logr/funcr"
	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/test/shop"
)

// Admission goes on without the objects that it cannot read. Only the log tells why it may then decide differently.
func TestFailedReadsAreLoggedAndMissingObjectsAreNot(t *testing.T) {
	t.Parallel()
	broken := errors.New("the cache is broken")
	failing := interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return broken
		},
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return broken
		},
	}
	for name, tc := range map[string]struct {
		server interceptor.Funcs
		want   []string
	}{
		"objects are missing": {},
		"reads fail":          {failing, []string{"*v1.Namespace", "*v1.ReplicaSet", "*v1.Deployment", "*v1alpha1.PullBudgetList"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := makeWebhook(t)
			w.Client = shop.Cluster().WithInterceptorFuncs(tc.server).Build()
			var got []string
			ctx := log.IntoContext(t.Context(), funcr.New(func(_, line string) {
				if !strings.Contains(line, broken.Error()) {
					t.Errorf("the line lacks the error: %s", line)
				}
				_, rest, _ := strings.Cut(line, `"type"="`)
				kind, _, _ := strings.Cut(rest, `"`)
				got = append(got, kind)
			}, funcr.Options{}))
			w.caseOf(ctx, shop.Pod(0), w.namespace(ctx, "shop"))
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("logged reads (-want +got):\n%s", diff)
			}
		})
	}
}
