package controller

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/pullpace/pace/pacer/controller/status"
)

// reviews is an API server whose tokens are the names of their users. Only prometheus may get /metrics.
func reviews(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	kinds := map[string]string{"authentication.k8s.io": "TokenReview", "authorization.k8s.io": "SubjectAccessReview"}
	var answer any
	switch path := strings.Split(strings.Trim(r.URL.Path, "/"), "/"); {
	case path[0] == "api":
		answer = metav1.APIVersions{}
	case len(path) == 1:
		var groups metav1.APIGroupList
		for group := range kinds {
			groups.Groups = append(groups.Groups, metav1.APIGroup{Name: group, Versions: []metav1.GroupVersionForDiscovery{{GroupVersion: group + "/v1", Version: "v1"}}})
		}
		answer = groups
	case r.Method == http.MethodGet:
		kind := kinds[path[1]]
		answer = metav1.APIResourceList{GroupVersion: path[1] + "/v1", APIResources: []metav1.APIResource{{Name: strings.ToLower(kind) + "s", Kind: kind}}}
	case path[1] == authenticationv1.GroupName:
		var review authenticationv1.TokenReview
		review.Status.Authenticated = json.NewDecoder(r.Body).Decode(&review) == nil
		review.Status.User.Username = review.Spec.Token
		answer = review
	default:
		var review authorizationv1.SubjectAccessReview
		err := json.NewDecoder(r.Body).Decode(&review)
		url := review.Spec.NonResourceAttributes
		review.Status.Allowed = err == nil && review.Spec.User == "prometheus" && url != nil && *url == authorizationv1.NonResourceAttributes{Verb: "get", Path: "/metrics"}
		answer = review
	}
	_ = json.NewEncoder(w).Encode(answer) // the client reports a broken answer
}

func TestSecureMetricsNeedAPermittedToken(t *testing.T) {
	t.Parallel()
	api := httptest.NewServer(http.HandlerFunc(reviews))
	defer api.Close()
	scheme, err := Scheme()
	if err != nil {
		t.Fatal(err)
	}
	options := metricsOptions(Options{MetricsAddress: "127.0.0.1:0", MetricsSecure: true}, scheme)
	config := &rest.Config{Host: api.URL, ContentConfig: rest.ContentConfig{ContentType: "application/json"}}
	server, err := metricsserver.NewServer(options, config, api.Client())
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = server.Start(t.Context()) }() // if it fails, it never has an address
	address := server.(interface{ GetBindAddr() string }).GetBindAddr
	err = wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, func(context.Context) (bool, error) { return address() != "", nil })
	if err != nil {
		t.Fatal(err)
	}
	scraper := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} // the certificate is self-signed
	for token, want := range map[string]int{"prometheus": http.StatusOK, "tenant": http.StatusForbidden, "": http.StatusUnauthorized} {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+address()+"/metrics", nil)
		request.Header.Set("Authorization", "Bearer "+token)
		answer, err := scraper.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		if answer.StatusCode != want {
			t.Errorf("token %q: status %d, want %d", token, answer.StatusCode, want)
		}
	}
}

func TestAuthorizedBudgetsNeedMoreThanAToken(t *testing.T) {
	t.Parallel()
	b := makeBench(t, interceptor.Funcs{}) // its API server knows every token, and permits callers nothing
	b.settle()
	for authorize, want := range map[bool]int{false: http.StatusOK, true: http.StatusForbidden} {
		b.cycle.budgets.Authorize = authorize
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, status.BudgetsPath, nil)
		request.Header.Set("Authorization", "Bearer tenant")
		answer := httptest.NewRecorder()
		b.cycle.budgets.ServeHTTP(answer, request)
		if answer.Code != want {
			t.Errorf("authorize %t: status %d, want %d", authorize, answer.Code, want)
		}
	}
}
