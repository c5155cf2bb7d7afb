package status

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

func TestTheBooksAreForCallersOfTheCluster(t *testing.T) {
	t.Parallel()
	c := shop.Cluster().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			review := o.(*authenticationv1.TokenReview)
			review.Status.Authenticated = review.Spec.Token == "good"
			return nil
		}}).Build()
	leader, follower := &Budgets{Client: c}, &Budgets{Client: c}
	leader.Set(engine.Decision{ID: "d1"}, tracking.NewTracker())
	cases := map[string]struct {
		to     *Budgets
		method string
		auth   string
		want   int
	}{
		"known":    {leader, http.MethodGet, "Bearer good", http.StatusOK},
		"unknown":  {leader, http.MethodGet, "Bearer bad", http.StatusUnauthorized},
		"nobody":   {leader, http.MethodGet, "", http.StatusUnauthorized},
		"basic":    {leader, http.MethodGet, "Basic good", http.StatusUnauthorized},
		"writing":  {leader, http.MethodPost, "Bearer good", http.StatusMethodNotAllowed},
		"follower": {follower, http.MethodGet, "Bearer good", http.StatusServiceUnavailable},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := httptest.NewRequestWithContext(t.Context(), tc.method, BudgetsPath, nil)
			r.Header.Set("Authorization", tc.auth)
			w := httptest.NewRecorder()
			tc.to.ServeHTTP(w, r)
			if w.Code != tc.want {
				t.Errorf("status %d, want %d", w.Code, tc.want)
			}
		})
	}
}
