package controller

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/kube/workload"
)

func TestTheAPIServerIsAskedDirectly(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "http://proxy.test:3128")
	config := &rest.Config{Host: "https://10.96.0.1"}
	BypassProxy(config)
	request := httptest.NewRequest(http.MethodGet, "https://10.96.0.1/api", nil)
	if through, err := config.Proxy(request); err != nil || through != nil {
		t.Errorf("the API server is asked through %v, %v", through, err)
	}
	named := func(*http.Request) (*url.URL, error) { return &url.URL{Host: "named"}, nil }
	config.Proxy = named
	BypassProxy(config)
	if through, _ := config.Proxy(request); through == nil {
		t.Error("the proxy that a kubeconfig names was dropped")
	}
}

// apiServer does just enough of an API server for a controller to start: it knows the kinds, keeps what is written,
// and returns single objects. Its watches report nothing.
type apiServer struct {
	mu      sync.Mutex
	objects map[string][]byte
	// written has a channel for some paths. It is closed at the first write there.
	written map[string]chan struct{}
}

// kindsServed returns the kinds by group and version. Those in capitals have no namespace.
func kindsServed() map[string][]string {
	return map[string][]string{
		"v1": {"NAMESPACES Namespace", "NODES Node", "pods Pod", "secrets Secret", "configmaps ConfigMap"}, "apps/v1": {"deployments Deployment", "replicasets ReplicaSet", "daemonsets DaemonSet", "statefulsets StatefulSet"},
		"batch/v1": {"jobs Job"}, "coordination.k8s.io/v1": {"leases Lease"}, "events.k8s.io/v1": {"events Event"},
		"admissionregistration.k8s.io/v1": {"MUTATINGWEBHOOKCONFIGURATIONS MutatingWebhookConfiguration"},
		"authorization.k8s.io/v1":         {"SELFSUBJECTACCESSREVIEWS SelfSubjectAccessReview"}, "pullpace.dev/v1alpha1": {"PULLBUDGETS PullBudget", "PACEPOLICIES PacePolicy"},
	}
}

func (s *apiServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	path := strings.Trim(r.URL.Path, "/")
	version := strings.TrimPrefix(strings.TrimPrefix(path, "apis/"), "api/")
	w.Header().Set("Content-Type", "application/json")
	answer := func(status int, body any) {
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(body) // whoever left needs no answer
	}
	switch served := kindsServed()[version]; {
	case path == "api":
		answer(http.StatusOK, metav1.APIVersions{TypeMeta: metav1.TypeMeta{Kind: "APIVersions"}, Versions: []string{"v1"}})
	case path == "apis":
		groups := metav1.APIGroupList{TypeMeta: metav1.TypeMeta{Kind: "APIGroupList", APIVersion: "v1"}}
		for gv := range kindsServed() {
			if group, v, ok := strings.Cut(gv, "/"); ok {
				served := metav1.GroupVersionForDiscovery{GroupVersion: gv, Version: v}
				groups.Groups = append(groups.Groups, metav1.APIGroup{Name: group, Versions: []metav1.GroupVersionForDiscovery{served}, PreferredVersion: served})
			}
		}
		answer(http.StatusOK, groups)
	case served != nil:
		list := metav1.APIResourceList{TypeMeta: metav1.TypeMeta{Kind: "APIResourceList", APIVersion: "v1"}, GroupVersion: version}
		for _, kind := range served {
			plural, kind, _ := strings.Cut(kind, " ")
			list.APIResources = append(list.APIResources, metav1.APIResource{Name: strings.ToLower(plural), Kind: kind, Namespaced: plural != strings.ToUpper(plural), Verbs: []string{"get", "list", "watch"}})
		}
		answer(http.StatusOK, list)
	case r.URL.Query().Get("sendInitialEvents") != "":
		answer(http.StatusBadRequest, metav1.Status{Status: metav1.StatusFailure, Code: http.StatusBadRequest}) // then it lists
	case r.URL.Query().Get("watch") != "":
		w.WriteHeader(http.StatusOK)
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	default:
		s.object(w, r, path, answer)
	}
}

// object reads, lists or keeps objects.
func (s *apiServer) object(w http.ResponseWriter, r *http.Request, path string, answer func(int, any)) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	stored, there := s.objects[path]
	switch {
	case r.Method == http.MethodGet && there:
		_, _ = w.Write(stored)
	case r.Method == http.MethodGet:
		for gv, kinds := range kindsServed() {
			for _, kind := range kinds {
				if plural, name, _ := strings.Cut(strings.ToLower(kind), " "); name != "" && strings.HasSuffix(path, "/"+plural) {
					_, kind, _ := strings.Cut(kind, " ")
					answer(http.StatusOK, metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{Kind: kind + "List", APIVersion: gv}, ListMeta: metav1.ListMeta{ResourceVersion: "1"}})
					return
				}
			}
		}
		answer(http.StatusNotFound, metav1.Status{Status: metav1.StatusFailure, Code: http.StatusNotFound, Reason: metav1.StatusReasonNotFound})
	default:
		if r.Method == http.MethodPatch {
			if body, err = jsonpatch.MergePatch(stored, body); err != nil {
				answer(http.StatusBadRequest, metav1.Status{Status: metav1.StatusFailure, Code: http.StatusBadRequest})
				return
			}
		}
		var named metav1.PartialObjectMetadata
		if r.Method == http.MethodPost && json.Unmarshal(body, &named) == nil {
			path += "/" + named.Name
		}
		s.objects[path] = body
		if signal := s.written[path]; signal != nil {
			close(signal)
			delete(s.written, path)
		}
		_, _ = w.Write(body)
	}
}

func freePort(t testing.TB) int {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().(*net.TCPAddr).Port
}

// All parts run together, against an API server that has only the configuration of the webhook.
func TestTheControllerStartsAnswersAndEnds(t *testing.T) {
	const beat, hook = "apis/coordination.k8s.io/v1/namespaces/pullpace-system/leases/" + v1alpha1.Heartbeat, "apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/pacer"
	turned := make(chan struct{})
	api := &apiServer{written: map[string]chan struct{}{beat: turned}, objects: map[string][]byte{
		hook: []byte(`{"apiVersion":"admissionregistration.k8s.io/v1","kind":"MutatingWebhookConfiguration","metadata":{"name":"pacer","resourceVersion":"1"},"webhooks":[{"name":"pods.pullpace.dev","clientConfig":{}}]}`)}}
	server := httptest.NewServer(api)
	defer server.Close()
	port := freePort(t)
	o := Options{MetricsAddress: "0", HealthAddress: "0", GateAddress: "127.0.0.1:0", TraceAddress: "127.0.0.1:0", Trace: 1 << 20, Registerer: prometheus.NewRegistry()}.withDefaults()
	scheme, err := Scheme()
	if err != nil {
		t.Fatal(err)
	}
	certificate := webhook.NewCertificate(o.Namespace, o.WebhookService, o.WebhookConfig, nil)
	options := managerOptions(o, scheme, newWebhookServer("127.0.0.1", port, certificate))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	mgr, err := manager.New(&rest.Config{Host: server.URL, QPS: -1, ContentConfig: rest.ContentConfig{ContentType: "application/json"}}, options)
	if err != nil {
		t.Fatal(err)
	}
	if err := compose(ctx, mgr, o, certificate); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	select {
	case <-turned:
	case err := <-ended:
		t.Fatalf("ended before a turn was completed: %v", err)
	case <-time.After(time.Minute):
		t.Fatal("no turn was completed within a minute")
	}
	ready := func(context.Context) (bool, error) {
		return certificate.Ready(nil) == nil && mgr.GetWebhookServer().StartedChecker()(nil) == nil, nil
	}
	if err := wait.PollUntilContextTimeout(ctx, 10*time.Millisecond, time.Minute, true, ready); err != nil {
		t.Fatalf("the webhook is not ready: %v, %v", certificate.Ready(nil), err)
	}
	api.mu.Lock()
	var config admissionregistrationv1.MutatingWebhookConfiguration
	err = json.Unmarshal(api.objects[hook], &config)
	api.mu.Unlock()
	roots := x509.NewCertPool()
	if err != nil || !roots.AppendCertsFromPEM(config.Webhooks[0].ClientConfig.CABundle) {
		t.Fatalf("%v, no authority in %+v", err, config.Webhooks)
	}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, ServerName: "pacer.pullpace-system.svc"}}}
	review := `{"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","request":{"uid":"1","object":{}}}`
	for path, want := range map[string]int{"/mutate-pods": 200, "/mutate-deployments": 200, "/mutate-orders": 200, "/warn-workloads": 200, workload.GatePath: 200, status.BudgetsPath: 405, "/": 404} {
		response, err := client.Post(fmt.Sprintf("https://127.0.0.1:%d%s", port, path), "application/json", strings.NewReader(review))
		if err != nil {
			t.Errorf("%s: %v", path, err)
			continue
		}
		if response.StatusCode != want {
			t.Errorf("%s: status %d, want %d", path, response.StatusCode, want)
		}
		_ = response.Body.Close()
	}
	client.CloseIdleConnections()
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("ended with %v", err)
	}
}
