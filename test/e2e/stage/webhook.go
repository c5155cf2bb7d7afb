//go:build linux

package stage

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strings"
	"sync/atomic"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A Webhook stands for another team's policy engine. It sees the writes of pods in one namespace, and fails closed.
type Webhook struct {
	rule   atomic.Pointer[Rule]
	called atomic.Bool
}

// A Write is what a Webhook is asked about.
type Write struct {
	Pod                     *corev1.Pod
	User                    string
	Creates, DryRun, Status bool
}

// A Rule answers the writes of service accounts. Those of the test and of kubelets always pass. With an error, the call fails.
type Rule func(ctx context.Context, w Write) (Ruling, error)

// A Ruling is an answer. Its zero value admits the write unchanged.
type Ruling struct {
	// Denies gives no status code, as Kyverno does.
	Denies bool
	// Patch is a JSON patch. It needs [WebhookOptions.Mutates].
	Patch string
}

// ErrDown is what a Rule returns while its policy engine restarts.
var ErrDown = errors.New("the policy engine is down")

// WebhookOptions say how a Webhook is registered.
type WebhookOptions struct {
	Mutates bool
	// SeesStatus adds the subresource pods/status.
	SeesStatus bool
}

// The timeout is that of sigstore's policy-controller. The name sorts after that of Pace's configuration.
const webhookConfiguration = `
apiVersion: admissionregistration.k8s.io/v1
kind: %[1]sWebhookConfiguration
metadata: {name: policy-%[2]s}
webhooks:
- name: policy.example.com
  admissionReviewVersions: [v1]
  clientConfig: {url: "https://%[3]s", caBundle: %[4]s}
  failurePolicy: Fail
  sideEffects: None
  timeoutSeconds: 25
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [%[5]s]}]
`

func (o WebhookOptions) kind() string {
	if o.Mutates {
		return "Mutating"
	}
	return "Validating"
}

// Configuration returns the manifest that registers a Webhook at an address for a namespace.
func (o WebhookOptions) Configuration(namespace, address, caBundle string) string {
	resources := "pods"
	if o.SeesStatus {
		resources += ", pods/status"
	}
	return fmt.Sprintf(webhookConfiguration, o.kind(), namespace, address, caBundle, resources)
}

// StartWebhook returns once the API server calls the new Webhook, which admits everything until it gets a Rule.
func (s *Stage) StartWebhook(ctx context.Context, o WebhookOptions) (*Webhook, error) {
	host := s.Cluster.HostAddress().String()
	certificate, err := s.Cluster.ServerCertificate(host)
	if err != nil {
		return nil, err
	}
	listener, err := tls.Listen("tcp", net.JoinHostPort(host, "0"), &tls.Config{Certificates: []tls.Certificate{certificate}})
	if err != nil {
		return nil, fmt.Errorf("listening for a webhook: %w", err)
	}
	w := &Webhook{}
	server := &http.Server{Handler: w, ErrorLog: log.New(io.Discard, "", 0)}
	go func() { _ = server.Serve(listener) }()  // it ends with Close
	s.Cleanup(func(ctx context.Context) error { // while a webhook that is down sees their status, pods cannot terminate
		return errors.Join(s.Kubectl(ctx, "delete", o.kind()+"WebhookConfiguration/policy-"+s.Name, "--ignore-not-found").Tells(0), server.Close())
	})
	trusted := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]}))
	if err := s.Apply(ctx, o.Configuration(s.Name, listener.Addr().String(), trusted)); err != nil {
		return nil, err
	}
	return w, Poll(ctx, "the API server to call a new webhook", func(ctx context.Context) (bool, string, error) {
		sample := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: "sample"}}
		sample.Spec.Containers = []corev1.Container{{Name: "sample", Image: Unmetered}}
		err := s.Client.Create(ctx, sample, client.DryRunAll)
		return w.called.Load(), fmt.Sprint("error: ", err), nil
	})
}

// Follow replaces the Rule. With nil, everything is admitted.
func (w *Webhook) Follow(rule Rule) { w.rule.Store(&rule) }

func (w *Webhook) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.called.Store(true)
	body, err := io.ReadAll(r.Body) // only then does the context end when the caller gives up
	var review admissionv1.AdmissionReview
	if err == nil {
		err = json.Unmarshal(body, &review)
	}
	if err == nil {
		review.Response, err = w.answer(r.Context(), review.Request)
	}
	if err != nil {
		http.Error(out, err.Error(), http.StatusServiceUnavailable)
		return
	}
	review.Request = nil
	out.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(out).Encode(review) // the caller may have given up
}

func (w *Webhook) answer(ctx context.Context, request *admissionv1.AdmissionRequest) (*admissionv1.AdmissionResponse, error) {
	response := &admissionv1.AdmissionResponse{UID: request.UID, Allowed: true}
	rule := w.rule.Load()
	if rule == nil || *rule == nil || !strings.HasPrefix(request.UserInfo.Username, "system:serviceaccount:") {
		return response, nil
	}
	write := Write{
		Pod: &corev1.Pod{}, User: request.UserInfo.Username,
		Creates: request.Operation == admissionv1.Create, DryRun: request.DryRun != nil && *request.DryRun, Status: request.SubResource != "",
	}
	if err := json.Unmarshal(request.Object.Raw, write.Pod); err != nil {
		return nil, err
	}
	ruling, err := (*rule)(ctx, write)
	if ruling.Denies {
		response.Allowed = false
		response.Result = &metav1.Status{Message: Denial}
	}
	if ruling.Patch != "" {
		response.Patch = []byte(ruling.Patch)
		response.PatchType = new(admissionv1.PatchTypeJSONPatch)
	}
	return response, err
}
