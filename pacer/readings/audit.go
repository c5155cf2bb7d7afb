package readings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/packed"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/registry"
)

const (
	auditEvery = 24 * time.Hour // how often we ask for an image
	lostEvery  = time.Hour      // the same for a lost image, which may be pushed again
	auditLook  = time.Minute    // how often we look which images run
	auditRate  = 2              // questions a second, to all registries together
)

// Audit asks registries whether they still have the images that run in the cluster. If one does not, the image is
// lost as soon as its nodes are. Audit writes such images into the status. It implements manager.Runnable.
type Audit struct {
	client client.Client
	open   Open
	now    func() time.Time
	// report is called with how many images of a PullBudget are lost.
	report func(budget string, lost int)
	pace   *rate.Limiter
	known  map[ruleset.Budgeted]*finding
	// retryAt has the PullBudgets whose registries have throttled the audit, and when it may ask them again.
	retryAt map[string]time.Time
}

// finding is what a registry said about an image.
type finding struct {
	askedAt  time.Time
	answered bool           // it said something that we believe
	lost     feedback.Class // why a pull would fail; empty: the registry has the image
	unsure   string         // why the last answer tells nothing
}

// due returns when to ask again.
func (f *finding) due() time.Time {
	if f.answered && f.lost == "" {
		return f.askedAt.Add(auditEvery)
	}
	return f.askedAt.Add(lostEvery)
}

// NewAudit returns an audit that has asked for nothing yet.
func NewAudit(c client.Client, open Open, now func() time.Time, report func(budget string, lost int)) *Audit {
	return &Audit{
		client: c, open: open, now: now, report: report, pace: rate.NewLimiter(auditRate, auditRate),
		known: map[ruleset.Budgeted]*finding{}, retryAt: map[string]time.Time{},
	}
}

// Start asks until ctx ends.
func (a *Audit) Start(ctx context.Context) error {
	return inspect.Repeat(ctx, auditLook, "running images not audited", a.look)
}

// look asks for the images that are due, and writes what is known into the status.
func (a *Audit) look(ctx context.Context) error {
	var budgets v1alpha1.PullBudgetList
	var nodes corev1.NodeList
	if err := errors.Join(a.client.List(ctx, &budgets), a.client.List(ctx, &nodes, client.UnsafeDisableDeepCopy)); err != nil {
		return fmt.Errorf("listing PullBudgets and nodes: %w", err)
	}
	running, err := a.running(ctx, budgets.Items)
	if err != nil {
		return err
	}
	schema1, schema1Next := true, true // all nodes read it, now and after an upgrade
	for i := range nodes.Items {
		now, next := inspect.ReadsSchema1(&nodes.Items[i])
		schema1, schema1Next = schema1 && now, schema1Next && next
	}
	maps.DeleteFunc(a.known, func(image ruleset.Budgeted, _ *finding) bool { return !slices.Contains(running[image.Budget], image) })
	maps.DeleteFunc(a.retryAt, func(_ string, at time.Time) bool { return !a.now().Before(at) })
	deadline := a.now().Add(auditLook) // the status must not wait until all are asked for
	for i := range budgets.Items {
		b := &budgets.Items[i]
		for _, image := range running[b.Name] {
			if ctx.Err() == nil && !b.ProbesCharged() && !podsNeedRequests(b) && a.now().Before(deadline) {
				a.ask(ctx, image, b)
			}
		}
		if err := a.write(ctx, b, running[b.Name], schema1, schema1Next); err != nil {
			return err
		}
	}
	return nil
}

// podsNeedRequests reports whether pods wait for a limit on requests, or are using it. Each question would get one of them throttled.
func podsNeedRequests(b *v1alpha1.PullBudget) bool {
	return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool {
		return a.Counts == v1alpha1.CountsRequests && (a.Held > 0 || a.Open > 0)
	})
}

// running returns the images of running pods, by the PullBudget that paces them. An image has a login if all pods
// that run it have one.
func (a *Audit) running(ctx context.Context, budgets []v1alpha1.PullBudget) (map[string][]ruleset.Budgeted, error) {
	rules, _ := ruleset.NewRules(budgets, nil) // invalid ones pace nothing
	var namespaces corev1.NamespaceList
	if err := a.client.List(ctx, &namespaces); err != nil {
		return nil, fmt.Errorf("listing what runs: %w", err)
	}
	labels := map[string]map[string]string{}
	for i := range namespaces.Items {
		labels[namespaces.Items[i].Name] = namespaces.Items[i].Labels
	}
	running := map[ruleset.Budgeted]bool{}
	err := packed.Each(ctx, a.client, func(p *corev1.Pod) {
		if p.Status.Phase != corev1.PodRunning {
			return
		}
		for _, image := range rules.Auditable(&p.Spec, labels[p.Namespace]) {
			running[image] = true
		}
	}, packed.SkipReplicas{})
	if err != nil {
		return nil, fmt.Errorf("listing what runs: %w", err)
	}
	byBudget := map[string][]ruleset.Budgeted{}
	for _, image := range slices.SortedFunc(maps.Keys(running), func(a, b ruleset.Budgeted) int { return cmp.Compare(a.Image, b.Image) }) {
		if withoutLogin := (ruleset.Budgeted{Image: image.Image, Budget: image.Budget}); image == withoutLogin || !running[withoutLogin] {
			byBudget[image.Budget] = append(byBudget[image.Budget], image)
		}
	}
	return byBudget, nil
}

// ask asks for an image if it is due. If nobody can tell, what was known stays.
func (a *Audit) ask(ctx context.Context, image ruleset.Budgeted, b *v1alpha1.PullBudget) {
	f, now := cmp.Or(a.known[image], &finding{}), a.now()
	if now.Before(f.due()) || now.Before(a.retryAt[b.Name]) || a.pace.Wait(ctx) != nil {
		return
	}
	a.known[image] = f
	f.askedAt = now
	asker, err := a.open(ctx, b)
	if err != nil {
		log.FromContext(ctx).V(1).Info("image not audited", "image", image.Image, "budget", b.Name, "cause", err.Error())
		f.unsure = "the credentials of the PullBudget cannot be used"
		return
	}
	_, _, err = asker.Shape(ctx, string(image.Image))
	if throttled, ok := errors.AsType[*registry.ThrottledError](err); ok {
		// Further requests would take from a limit that pulls need, and leave each image unchecked for an hour.
		a.retryAt[b.Name] = a.now().Add(min(max(throttled.RetryAfter, auditLook), quota.MaxRetryAfter))
	}
	lost := feedback.Class("")
	switch {
	case err == nil:
	case errors.Is(err, registry.ErrNoImage) && believed(image, b):
		lost = feedback.NotFound
	case errors.Is(err, registry.ErrDenied) && b.Spec.Credentials != nil:
		lost = feedback.Auth
	case errors.Is(err, registry.ErrOldImage):
		lost = feedback.OldImage
	default:
		log.FromContext(ctx).V(1).Info("image not audited", "image", image.Image, "budget", b.Name, "cause", err.Error())
		f.unsure = whyUnsure(err)
		return
	}
	f.answered, f.lost = true, lost
}

// whyUnsure says in words why an error does not tell whether nodes can pull an image.
func whyUnsure(err error) string {
	switch {
	case errors.Is(err, registry.ErrHidden):
		return "the registry denies anonymous access, so the image is private or has been deleted"
	case errors.Is(err, registry.ErrNoImage):
		return "the registry tells Pace that the image does not exist, but nodes use other credentials or a mirror"
	}
	return "the registry did not say whether it has the image"
}

// write updates the status of a PullBudget. schema1 says that all nodes can pull images of schema 1, and schema1Next
// that this stays so when they are upgraded.
func (a *Audit) write(ctx context.Context, b *v1alpha1.PullBudget, running []ruleset.Budgeted, schema1, schema1Next bool) error {
	status := &v1alpha1.ImagesStatus{Running: int32(len(running)), Lost: []v1alpha1.LostImage{}}
	previous := map[core.Image]v1alpha1.LostImage{}
	for _, l := range cmp.Or(b.Status.Images, &v1alpha1.ImagesStatus{}).Lost {
		previous[core.Image(l.Image)] = l
	}
	for _, image := range running {
		lost, known := previous[image.Image], a.known[image]
		// After a restart the previous status counts until the registry was asked again.
		if known != nil && known.answered {
			status.Checked++
			if why := string(known.lost); lost.Why != why {
				lost = v1alpha1.LostImage{Image: string(image.Image), Why: why, Since: metav1.NewTime(known.askedAt.Truncate(time.Second))}
			}
		}
		unsure := v1alpha1.UnsureImage{Image: string(image.Image)}
		switch {
		case lost.Why == string(feedback.OldImage) && schema1Next:
		case lost.Why == string(feedback.OldImage) && schema1:
			unsure.Why = "its format is obsolete: these nodes can pull it, but nodes with containerd 2 cannot"
		case lost.Why != "":
			if len(status.Lost) < v1alpha1.MostLost {
				status.Lost = append(status.Lost, lost)
			}
			continue
		case b.ProbesCharged():
			unsure.Why = "this registry counts HEAD requests against the quota"
		case known == nil:
			unsure.Why = "Pace has not checked the registry yet"
		case !known.answered:
			unsure.Why = known.unsure
		}
		if unsure.Why != "" && len(status.Unsure) < v1alpha1.MostLost {
			status.Unsure = append(status.Unsure, unsure)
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
