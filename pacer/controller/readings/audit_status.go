package readings

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// write updates the status of a PullBudget. uses are in the order of their images.
func (a *Audit) write(ctx context.Context, b *v1alpha1.PullBudget, uses []budgetedUse, schema1 imagecheck.Schema1) error {
	status := &v1alpha1.ImagesStatus{Lost: []v1alpha1.LostImage{}}
	previous := map[string]v1alpha1.LostImage{}
	for _, l := range cmp.Or(b.Status.Images, &v1alpha1.ImagesStatus{}).Lost {
		previous[l.Image] = l
	}
	for len(uses) > 0 {
		image := string(uses[0].use.Key.Image)
		var all imageVerdicts
		for ; len(uses) > 0 && string(uses[0].use.Key.Image) == image; uses = uses[1:] {
			all.add(uses[0].use.Key.Credentials, a.judge(uses[0], b, schema1, previous[image]))
		}
		status.Running++
		if all.unsure == "" {
			status.Checked++
		} else if len(status.Unsure) < v1alpha1.MostLost {
			status.Unsure = append(status.Unsure, v1alpha1.UnsureImage{Image: image, Why: all.unsure})
		}
		if all.cause != "" && len(status.Lost) < v1alpha1.MostLost {
			status.Lost = append(status.Lost, all.record(image, previous[image], a.now()))
		}
	}
	a.report(b.Name, len(status.Lost))
	if equality.Semantic.DeepEqual(b.Status.Images, status) {
		return nil
	}
	next := b.DeepCopy()
	next.Status.Images = status
	err := a.client.Status().Patch(ctx, next, client.MergeFrom(b), client.FieldOwner(v1alpha1.FieldManager))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("writing the images of PullBudget %q: %w", b.Name, err)
	}
	return nil
}

// judge weighs what is known of a use. A loss on record stands until somebody can tell, which also carries it over a restart.
func (a *Audit) judge(u budgetedUse, b *v1alpha1.PullBudget, schema1 imagecheck.Schema1, previous v1alpha1.LostImage) imagecheck.Verdict {
	key := u.use.Key
	image := ruleset.Budgeted{Image: key.Image, Budget: b.Name, Login: u.use.HasPullSecrets}
	e := imagecheck.Evidence{AppliesToKubelets: imagecheck.AppliesToKubelets(image, b), Schema1: schema1}
	switch known := a.ofRegistries[budgetImage{budget: b.Name, image: key.Image}]; {
	case !u.direct:
		e.Registry.Why = "no PullBudget selects its pods"
	case b.ProbesCharged():
		e.Registry.Why = "this registry counts HEAD requests against the quota"
	case known != nil:
		e.Registry = known.answer
	}
	if e.Registry.Reply == imagecheck.Serves && b.Spec.Credentials == nil {
		a.public[key] = true
	}
	e.WasPublic = a.public[key]
	if known := a.ofNodes[key]; known != nil {
		e.Node = known.answer
	} else if u.byNodes {
		e.Node.Why = "no node has been asked yet"
	}
	verdict := imagecheck.Judge(u.use, e)
	if verdict.State != imagecheck.Unsure || previous.Why == "" || !imagecheck.Affects(previous, key.Credentials) {
		return verdict
	}
	forAll := previous.Credentials == ""
	cause := feedback.Class(previous.Why)
	// If the registry has replied and no node is asked, no later answer will tell more about the loss that a node once reported.
	outdated := e.Registry.Reply != imagecheck.NoReply && !u.byNodes && !forAll && cause != imagecheck.CauseHidden
	available := e.Registry.Reply == imagecheck.Obsolete || e.Registry.Reply == imagecheck.Serves && (forAll || cause == imagecheck.CauseHidden)
	if outdated || available {
		return verdict
	}
	return imagecheck.Verdict{State: imagecheck.Lost, Cause: cause, ForAll: forAll}
}

// imageVerdicts sums up the verdicts about one image with all its credentials.
type imageVerdicts struct {
	cause   feedback.Class // of the first loss
	forAll  bool
	lostFor []imagecheck.Credentials
	unsure  string // why the first inconclusive check was so
}

func (all *imageVerdicts) add(credentials imagecheck.Credentials, v imagecheck.Verdict) {
	switch v.State {
	case imagecheck.Lost:
		if all.cause == "" || v.ForAll {
			all.cause = v.Cause
		}
		all.forAll = all.forAll || v.ForAll
		all.lostFor = append(all.lostFor, credentials)
	case imagecheck.Unsure, imagecheck.OnlyOnNodes:
		all.unsure = cmp.Or(all.unsure, v.Why)
	}
}

func (all *imageVerdicts) record(image string, previous v1alpha1.LostImage, now time.Time) v1alpha1.LostImage {
	lost := v1alpha1.LostImage{Image: image, Why: string(all.cause), Since: metav1.NewTime(now.Truncate(time.Second))}
	if previous.Why != "" {
		lost.Since = previous.Since
	}
	if !all.forAll {
		lost.Credentials = imagecheck.Record(sets.New(all.lostFor...))
	}
	return lost
}
