package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/view"
)

// FieldManager owns what the plugin writes. It must not begin with "kubectl": Flux takes fields away from such managers.
const FieldManager = v1alpha1.FieldManager

// The names of Pace's objects, as in the manifests.
const (
	ControllerName = "pacer"
	FailsafeName   = "pacer-failsafe"
	WebhookName    = "pacer"
)

// ControllerOf reads whether the controller is installed and when it last completed a cycle.
func ControllerOf(ctx context.Context, c client.Reader) (known view.Controller, err error) {
	lease, d, err := readPart(ctx, c, v1alpha1.Heartbeat, ControllerName)
	if apierrors.IsForbidden(err) { // the heartbeat names namespaces, so tenants go by the summary
		if summary, deployment, unread := readPart(ctx, c, v1alpha1.SummaryLease, ControllerName); unread == nil && summary.Name != "" {
			lease, d, err = summary, deployment, nil
		}
	}
	known.Installed, known.Version = lease.Name != "" || d != nil, lease.Annotations[v1alpha1.AnnotationVersion]
	known.Heartbeat = ptr.Deref(lease.Spec.RenewTime, metav1.MicroTime{}).Time
	if d != nil {
		known.Ready, known.Wanted = d.Status.ReadyReplicas, Describe(d).Replicas
		if containers := d.Spec.Template.Spec.Containers; len(containers) > 0 {
			known.Image = containers[0].Image
		}
	}
	return known, err
}

// FailsafeOf reads whether the failsafe is installed and when it last checked the holds.
func FailsafeOf(ctx context.Context, c client.Reader) (known view.Failsafe, err error) {
	lease, d, err := readPart(ctx, c, v1alpha1.FailsafeHeartbeat, FailsafeName)
	known.Seen = ptr.Deref(lease.Spec.RenewTime, metav1.MicroTime{}).Time
	if d != nil {
		known.Replicas = view.Replicas{Ready: d.Status.ReadyReplicas, Wanted: Describe(d).Replicas}
	}
	return known, err
}

// readPart reads the heartbeat and the Deployment of the controller or of the failsafe. The heartbeat is empty if there is
// none. The Deployment is nil if it does not exist or if the user may not read it.
func readPart(ctx context.Context, c client.Reader, heartbeat, name string) (lease coordinationv1.Lease, d *appsv1.Deployment, err error) {
	if lease, err = readHeartbeat(ctx, c, heartbeat); err != nil {
		return lease, nil, err
	}
	d = &appsv1.Deployment{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: name}, d); apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		d = nil
	} else if err != nil {
		return lease, nil, fmt.Errorf("reading Deployment %s: %w", name, err)
	}
	return lease, d, nil
}

// readHeartbeat returns an empty Lease if there is none.
func readHeartbeat(ctx context.Context, c client.Reader, name string) (lease coordinationv1.Lease, err error) {
	if err := c.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: name}, &lease); client.IgnoreNotFound(err) != nil {
		return lease, fmt.Errorf("reading the heartbeat %s: %w", name, err)
	}
	return lease, nil
}

var errNoController = errors.New("the controller is not installed")

// Working returns an error unless the controller completed a cycle recently.
func Working(c view.Controller, now time.Time, program string) error {
	switch {
	case !c.Installed:
		return fmt.Errorf("%w: `%s install --dry-run` shows what that would create; nothing was changed", errNoController, program)
	case !c.Alive(now):
		return fmt.Errorf("the controller has not reconciled since %s; check its pods in %s and run `%s status`; nothing was changed",
			c.Heartbeat.UTC().Format(time.RFC3339), v1alpha1.Namespace, program)
	}
	return nil
}

// OptedIn returns an error unless the namespace is opted in.
func OptedIn(ctx context.Context, c client.Reader, namespace string) error {
	var ns corev1.Namespace
	err := c.Get(ctx, client.ObjectKey{Name: namespace}, &ns)
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Errorf("there is no namespace %q: choose another with -n", namespace)
	case err != nil:
		return fmt.Errorf("reading namespace %s: %w", namespace, err)
	case ns.Labels[v1alpha1.LabelPace] != v1alpha1.LabelPaceEnabled:
		return fmt.Errorf("namespace %s is not opted in, so its rollouts are not paced. To opt in, run: %s; nothing was changed",
			namespace, shell.Command("kubectl label namespace %s %s=%s", namespace, v1alpha1.LabelPace, v1alpha1.LabelPaceEnabled))
	case ns.Annotations[v1alpha1.LabelPace] == v1alpha1.AnnotationPaceOff:
		return fmt.Errorf("namespace %s is switched off by its annotation %s: %s: %s; nothing was changed",
			namespace, v1alpha1.LabelPace, v1alpha1.AnnotationPaceOff, shell.Command("kubectl annotate namespace %s %s-", namespace, v1alpha1.LabelPace))
	}
	return nil
}

// errSkew says that the versions of plugin and controller are too far apart: they may read an order differently.
type errSkew struct{ Plugin, Controller string }

func (e *errSkew) Error() string {
	newer, older, remedy := "controller", "plugin", "`kubectl krew upgrade pace`"
	if release(e.Controller).LessThan(release(e.Plugin)) {
		newer, older, remedy = "plugin", "controller", "`install` upgrades it, one minor version at a time"
	}
	return fmt.Sprintf("the plugin is %s and the controller is %s, but they must be at most one minor version apart. The %s is too old for this %s: %s",
		e.Plugin, e.Controller, older, newer, remedy)
}

// Compatible returns an *errSkew if plugin and controller differ by a major version or by more than one minor version.
// A version that is no release, as of a local build, is compatible with everything.
func Compatible(plugin string, c view.Controller) error {
	ours, theirs := release(plugin), release(c.Version)
	if ours == nil || theirs == nil {
		return nil
	}
	apart := max(ours.Minor(), theirs.Minor()) - min(ours.Minor(), theirs.Minor())
	if ours.Major() == theirs.Major() && apart <= 1 {
		return nil
	}
	return &errSkew{Plugin: plugin, Controller: c.Version}
}

// release parses the version of a release. It returns nil for anything else.
func release(text string) *version.Version {
	v, err := version.ParseSemantic(text)
	if err != nil || v.Major() == 0 && v.Minor() == 0 {
		return nil
	}
	return v
}
