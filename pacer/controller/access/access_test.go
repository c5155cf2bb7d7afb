package access

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// reviewer is an API server whose tokens are the names of groups. Only the group monitoring may get /metrics.
type reviewer struct{ client.Writer }

func (reviewer) Create(_ context.Context, o client.Object, _ ...client.CreateOption) error {
	switch review := o.(type) {
	case *authenticationv1.TokenReview:
		review.Status.Authenticated = review.Spec.Token != "expired"
		review.Status.User = authenticationv1.UserInfo{Username: "kim", Groups: []string{review.Spec.Token}}
	case *authorizationv1.SubjectAccessReview:
		if slices.Contains(review.Spec.Groups, "unlucky") {
			return errors.New("the API server is away")
		}
		url := review.Spec.NonResourceAttributes
		review.Status.Allowed = slices.Contains(review.Spec.Groups, "monitoring") && url != nil && url.Path == "/metrics"
	}
	return nil
}

func TestOnlyCallersWithThePermissionPass(t *testing.T) {
	t.Parallel()
	metrics := Permission{URL: &authorizationv1.NonResourceAttributes{Verb: "get", Path: "/metrics"}}
	budgets := Permission{Resource: &authorizationv1.ResourceAttributes{Verb: "list", Group: "pullpace.dev", Resource: "pullbudgets"}}
	for name, tc := range map[string]struct {
		needed Permission
		header string
		want   int
	}{
		"permitted":           {metrics, "Bearer monitoring", http.StatusNoContent},
		"a tenant":            {metrics, "Bearer shop", http.StatusForbidden},
		"another permission":  {budgets, "Bearer monitoring", http.StatusForbidden},
		"no answer":           {metrics, "Bearer unlucky", http.StatusForbidden},
		"an invalid token":    {metrics, "Bearer expired", http.StatusUnauthorized},
		"no token":            {metrics, "", http.StatusUnauthorized},
		"any token is enough": {Permission{}, "Bearer shop", http.StatusNoContent},
	} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		r.Header.Set("Authorization", tc.header)
		w := httptest.NewRecorder()
		new(Reviewer).Require(reviewer{}, tc.needed, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })).ServeHTTP(w, r)
		if w.Code != tc.want {
			t.Errorf("%s: status %d (%s), want %d", name, w.Code, w.Body, tc.want)
		}
	}
}
