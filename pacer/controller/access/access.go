// Package access restricts the controller's HTTP endpoints to users of the cluster. The API server decides who a caller is
// and what the caller may do, so operators grant access with ordinary RBAC.
package access

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"golang.org/x/time/rate"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Permission is what a caller must be allowed to do. At most one field is set. The zero value asks only for a valid token.
type Permission struct {
	Resource *authorizationv1.ResourceAttributes
	URL      *authorizationv1.NonResourceAttributes
}

const (
	reviewsPerSecond = 20
	reviewsAtOnce    = 100
)

// Reviewer has the API server review the callers of one endpoint. It limits how often, because anybody can send a token. Its zero
// value is ready, and it is safe for concurrent use.
type Reviewer struct {
	once    sync.Once
	limiter *rate.Limiter
}

// Require returns a handler that passes a request to next only if its bearer token has the permission. If the API server
// cannot tell, the request is refused.
func (v *Reviewer) Require(c client.Writer, p Permission, next http.Handler) http.Handler {
	v.once.Do(func() { v.limiter = rate.NewLimiter(reviewsPerSecond, reviewsAtOnce) })
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" && !v.limiter.Allow() {
			w.Header().Set("Retry-After", "1")
			http.Error(w, "too many requests", http.StatusTooManyRequests)
			return
		}
		user, err := authenticate(r, c)
		allowed := false
		if user != nil {
			allowed, err = p.isGranted(r.Context(), c, user)
		}
		if err != nil {
			log.FromContext(r.Context()).Error(err, "request refused", "path", r.URL.Path)
		}
		switch {
		case user == nil:
			http.Error(w, "a bearer token of this cluster is required", http.StatusUnauthorized)
		case !allowed:
			http.Error(w, fmt.Sprintf("user %q may not %s", user.Username, p), http.StatusForbidden)
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// String names the permission as RBAC does.
func (p Permission) String() string {
	switch {
	case p.Resource != nil:
		return p.Resource.Verb + " " + p.Resource.Resource + "." + p.Resource.Group
	case p.URL != nil:
		return p.URL.Verb + " " + p.URL.Path
	}
	return ""
}

// authenticate returns the user whose token a request carries, or nil.
func authenticate(r *http.Request, c client.Writer) (*authenticationv1.UserInfo, error) {
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	if !ok || token == "" {
		return nil, nil
	}
	review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token}}
	if err := c.Create(r.Context(), review); err != nil {
		return nil, fmt.Errorf("reviewing a token: %w", err)
	}
	if !review.Status.Authenticated {
		return nil, nil
	}
	return &review.Status.User, nil
}

func (p Permission) isGranted(ctx context.Context, c client.Writer, user *authenticationv1.UserInfo) (bool, error) {
	if p == (Permission{}) {
		return true, nil
	}
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User:                  user.Username,
		UID:                   user.UID,
		Groups:                user.Groups,
		Extra:                 map[string]authorizationv1.ExtraValue{},
		ResourceAttributes:    p.Resource,
		NonResourceAttributes: p.URL,
	}}
	for key, values := range user.Extra {
		review.Spec.Extra[key] = authorizationv1.ExtraValue(values)
	}
	if err := c.Create(ctx, review); err != nil {
		return false, fmt.Errorf("asking whether %q may %s: %w", user.Username, p, err)
	}
	return review.Status.Allowed, nil
}
