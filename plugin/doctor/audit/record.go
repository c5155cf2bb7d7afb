package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cluster"
)

// losses has the images that the controller has recorded as lost.
type losses map[string][]v1alpha1.LostImage

func lossesIn(budgets []v1alpha1.PullBudget) losses {
	all := losses{}
	for _, b := range budgets {
		if b.Status.Images == nil {
			continue
		}
		for _, lost := range b.Status.Images.Lost {
			all[lost.Image] = append(all[lost.Image], lost)
		}
	}
	return all
}

func (l losses) of(use *imagecheck.Use) (v1alpha1.LostImage, bool) {
	for _, lost := range l[string(use.Key.Image)] {
		if !use.Key.Never && imagecheck.Affects(lost, use.Key.Credentials) {
			return lost, true
		}
	}
	return v1alpha1.LostImage{}, false
}

func verdictOf(lost v1alpha1.LostImage) imagecheck.Verdict {
	return imagecheck.Verdict{State: imagecheck.Lost, Cause: feedback.Class(lost.Why)}
}

// record is what Pace's controller knows. It is empty if Pace is not installed, or if the user may not read it.
type record struct {
	budgets []v1alpha1.PullBudget
	losses  losses
	scope   *imagecheck.Scope
	// current says that the controller runs, and that all objects which decide its scope could be read.
	current bool
	// coverage has the uses that the controller checks.
	coverage map[imagecheck.Key]coverage
}

type coverage struct {
	budget  string
	byNodes bool
}

func readRecord(ctx context.Context, c client.Reader, now time.Time) (*record, error) {
	r := &record{scope: imagecheck.NewScope(nil, nil, nil), coverage: map[imagecheck.Key]coverage{}}
	var err error
	r.budgets, err = cluster.Budgets(ctx, c)
	if len(r.budgets) == 0 || err != nil {
		return r, ignoreUnreadable(err)
	}
	r.losses = lossesIn(r.budgets)
	policies, policiesErr := cluster.List[v1alpha1.PacePolicy](ctx, c, "pacepolicies", &v1alpha1.PacePolicyList{}, nil)
	namespaces, namespacesErr := cluster.List[corev1.Namespace](ctx, c, "namespaces", &corev1.NamespaceList{}, nil)
	controller, controllerErr := cluster.ControllerOf(ctx, c)
	needsLabels := slices.ContainsFunc(r.budgets, func(b v1alpha1.PullBudget) bool {
		return b.Spec.Match != nil && b.Spec.Match.NamespaceSelector != nil
	})
	r.scope = imagecheck.NewScope(r.budgets, policies, namespaces)
	r.current = controller.Alive(now) && (namespacesErr == nil || !needsLabels)
	return r, errors.Join(ignoreUnreadable(policiesErr), ignoreUnreadable(namespacesErr), ignoreUnreadable(controllerErr))
}

func ignoreUnreadable(err error) error {
	if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// notePod notes which uses of a pod the controller checks.
func (r *record) notePod(pod *corev1.Pod, uses []*imagecheck.Use) {
	for _, use := range uses {
		if _, known := r.coverage[use.Key]; known || len(r.budgets) == 0 {
			continue
		}
		image, _ := r.scope.Direct(use.Key.Image, pod.Namespace, &pod.Spec)
		c := coverage{budget: image.Budget, byNodes: use.Digest() != "" && r.scope.AsksNodes(pod)}
		if c.budget == "" && c.byNodes {
			c.budget = r.scope.AnyBudget(use.Host)
		}
		r.coverage[use.Key] = c
	}
}

// budgetFor returns the PullBudget that checks a use, or else any of its registry, or nil.
func (r *record) budgetFor(use *imagecheck.Use) *v1alpha1.PullBudget {
	name := r.coverage[use.Key].budget
	i := slices.IndexFunc(r.budgets, func(b v1alpha1.PullBudget) bool {
		return b.Name == name || name == "" && ruleset.Covers(b, use.Host)
	})
	if i < 0 {
		return nil
	}
	return &r.budgets[i]
}

// listedWithin is how soon a status accounts for the images of a new pod. The controller looks once a minute, and may then ask for as long.
const listedWithin = 3 * time.Minute

// complete adds what the controller knows to the verdict of the audit's own checks.
func (r *record) complete(use *imagecheck.Use, e imagecheck.Evidence, now time.Time) result {
	own := result{use: use, verdict: imagecheck.Judge(use, e)}
	if lost, found := r.losses.of(use); found && !isRefuted(lost, e, own.verdict) {
		if own.verdict.State != imagecheck.Lost {
			own.verdict = verdictOf(lost)
		}
		own.since = lost.Since.Time
		return own
	}
	// The controller may reach a registry that this machine does not, and may have credentials.
	outOfSight := e.Registry.Reply == imagecheck.NoReply || e.Registry.Reply == imagecheck.Hidden || e.OtherLogin
	covered := r.coverage[use.Key]
	if own.verdict.State != imagecheck.Unsure || !outOfSight || e.Node.Why != "" || covered.budget == "" {
		return own
	}
	b := r.budgetFor(use)
	switch why := r.whyNotVouched(b, use, now); {
	case why != "":
		own.verdict.Why += ". The controller's daily check does not tell either: " + why
	case b.Spec.Credentials != nil, e.Registry.Reply == imagecheck.NoReply && !covered.byNodes:
		own.verdict = imagecheck.Judge(use, imagecheck.Evidence{Registry: imagecheck.RegistryAnswer{Reply: imagecheck.Serves}})
	case covered.byNodes:
		e.Node = imagecheck.NodeAnswer{Pulled: true}
		own.verdict = imagecheck.Judge(use, e)
	}
	return own
}

// isRefuted reports whether the audit's own checks show that a recorded loss has ended. An answer of the registry alone says nothing
// about credentials that were rejected.
func isRefuted(lost v1alpha1.LostImage, e imagecheck.Evidence, own imagecheck.Verdict) bool {
	aboutRegistry := lost.Credentials == "" && lost.Why != string(feedback.Auth) || lost.Why == string(imagecheck.CauseHidden)
	if aboutRegistry && e.Registry.Reply == imagecheck.Serves && !e.OtherLogin {
		return true
	}
	// A node pulls by digest even if the tag is gone.
	return e.Node.Pulled && (own.State == imagecheck.Pullable || own.State == imagecheck.DigestPullable && lost.Credentials != "")
}

// whyNotVouched says why the absence of an image from a PullBudget's lists does not show that it is fine.
func (r *record) whyNotVouched(b *v1alpha1.PullBudget, use *imagecheck.Use, now time.Time) string {
	images := b.Status.Images
	if images == nil || now.Sub(use.Since) < listedWithin {
		return "it has not checked the image yet"
	}
	if i := slices.IndexFunc(images.Unsure, func(u v1alpha1.UnsureImage) bool { return u.Image == string(use.Key.Image) }); i >= 0 {
		return images.Unsure[i].Why
	}
	switch {
	case len(images.Unsure) == v1alpha1.MostLost || len(images.Lost) == v1alpha1.MostLost:
		return fmt.Sprintf("PullBudget %s lists only the first %d findings", b.Name, v1alpha1.MostLost)
	case !r.current:
		return "the controller is not running, or you may not read which images it checks"
	}
	return ""
}
