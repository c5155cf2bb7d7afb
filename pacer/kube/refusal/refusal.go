// Package refusal describes what happens when the API server rejects a release: which errors are rejections, where the
// controller has suspended holds, and which holds only a person can end.
//
// The controller and the failsafe each publish a [Report] on their heartbeat Lease, which the webhook, the failsafe and
// the plugin read anyway. Every authenticated user may read the failsafe's Lease, so its Report names no object and quotes no error.
package refusal

import (
	"encoding/json"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/text/shell"
)

// Is reports whether the API server or an admission controller rejected a request. Other errors are transport faults,
// which a retry may overcome.
func Is(err error) bool {
	if err == nil {
		return false
	}
	// A webhook chooses the status code of its denial, and one that fails closed causes a 500. Only the message shows
	// both: see ToStatusErr and ErrCallingWebhook in k8s.io/apiserver.
	message := err.Error()
	byWebhook := strings.Contains(message, `" denied the request`) || strings.Contains(message, "failed calling webhook")
	return byWebhook || apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) ||
		apierrors.IsMethodNotSupported(err) || apierrors.IsRequestEntityTooLargeError(err)
}

// IsFinal reports whether a request was rejected for what it is. That is not so if a webhook has failed or has not answered.
func IsFinal(err error) bool { return Is(err) && !apierrors.IsInternalError(err) }

// RetryManager is the field manager with which the controller repeats a rejected write. Only such writes reach the
// webhook that reverts what other admission controllers changed.
const RetryManager = "pullpace-retry"

// Annotation holds a Report on a heartbeat Lease.
const Annotation = "pullpace.dev/refusals"

// Nodes stands for all nodes in place of a namespace.
const Nodes = ""

// Report is what a component knows about rejected releases.
type Report struct {
	// Suspended is written by the controller. Its keys are namespaces, or Nodes.
	Suspended map[string]Suspension `json:"suspended,omitempty"`
	// Released is written by the controller. It lists the kept pods whose deletion passes, although their marks could not be changed.
	Released []types.UID `json:"released,omitempty"`
	// Stuck is written by the failsafe. It lists the objects whose hold only a person can end.
	Stuck []types.UID `json:"stuck,omitempty"`
}

// Suspension says that Pace gates no pods in a namespace, or holds no nodes, because it could not release one there.
type Suspension struct {
	Since       time.Time `json:"since"`
	LastRefusal time.Time `json:"lastRefusal"`
	// TrialAt is when admission may gate one replaceable pod, to test whether releases work again. Zero: never.
	TrialAt time.Time `json:"trialAt,omitzero"`
}

// Parse reads the value of Annotation. A missing or damaged value is an empty Report.
func Parse(text string) Report {
	var report Report
	if json.Unmarshal([]byte(text), &report) != nil {
		return Report{}
	}
	return report
}

// String returns the value of Annotation, which is empty if there is nothing to report.
func (r Report) String() string {
	if len(r.Suspended)+len(r.Released)+len(r.Stuck) == 0 {
		return ""
	}
	text, _ := json.Marshal(r) // these types cannot fail
	return string(text)
}

// Command returns the command with which a person ends the hold of an object such as "pod/web", using their own
// permissions. The namespace of a node is empty.
func Command(object, namespace string) string {
	if namespace == Nodes {
		return shell.Command("kubectl pace expedite %s --now --reason stuck", object)
	}
	return shell.Command("kubectl pace expedite %s -n %s --now --reason stuck", object, namespace)
}
