package readings

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/registry"
)

const (
	auditEvery = 24 * time.Hour // how often we ask for an image
	lostEvery  = time.Hour      // the same for a lost image, which may be pushed again
	auditLook  = time.Minute    // how often we look which images run
	auditRate  = 2              // questions a second, to all registries together
	// fineLasts is how long a good answer counts while nobody gives a newer one.
	fineLasts = 2 * auditEvery
	// podsPerLook is how many checks by nodes a look makes for one PullBudget. With 2 s for each, they take 10 s.
	podsPerLook = 20
)

// Audit asks registries, and nodes where a policy says so, whether the cluster's images can still be pulled. If one cannot, the image
// is lost as soon as its nodes are. Audit writes such images into the status. It implements manager.Runnable.
type Audit struct {
	client client.Client
	live   client.Reader
	open   Open
	now    func() time.Time
	// report is called with how many images of a PullBudget are lost.
	report func(budget string, lost int)
	pace   *rate.Limiter

	ofRegistries map[budgetImage]*finding[imagecheck.RegistryAnswer]
	ofNodes      map[imagecheck.Key]*finding[imagecheck.NodeAnswer]
	// public has the uses whose image a registry has served to an anonymous client.
	public map[imagecheck.Key]bool
	// retryAt has the PullBudgets whose registries have throttled the audit, and when it may ask them again.
	retryAt map[string]time.Time

	// unwatched has the templates of the kinds that are in no cache.
	unwatched       map[string][]imagecheck.Template
	unwatchedReadAt time.Time
}

type budgetImage struct {
	budget string
	image  core.Image
}

// finding is the answer about an image that counts.
type finding[A any] struct {
	answer A
	// fine says that the answer calls the image pullable. If it is not conclusive, it says nothing about the image.
	fine, conclusive    bool
	askedAt, answeredAt time.Time
	// again is how long the next question waits, unless the answer is fine. waiting says that no pod ran the image then.
	again   time.Duration
	waiting bool
}

func (f *finding[A]) isDue(now time.Time) bool {
	if f == nil {
		return true
	}
	if f.fine && f.askedAt.Equal(f.answeredAt) {
		return !now.Before(f.askedAt.Add(auditEvery))
	}
	return !now.Before(f.askedAt.Add(max(f.again, lostEvery)))
}

// update returns what counts after a newer answer. An inconclusive one leaves a loss standing, and a good answer for a while.
func (f *finding[A]) update(now time.Time, answer A, fine, conclusive bool) *finding[A] {
	if !conclusive && f != nil && f.conclusive && (!f.fine || now.Sub(f.answeredAt) < fineLasts) {
		f.askedAt = now
		return f
	}
	return &finding[A]{answer: answer, fine: fine, conclusive: conclusive, askedAt: now, answeredAt: now}
}

// NewAudit returns an audit that has asked for nothing yet.
func NewAudit(c client.Client, open Open, now func() time.Time, report func(budget string, lost int)) *Audit {
	return &Audit{
		client: c, live: c, open: open, now: now, report: report, pace: rate.NewLimiter(auditRate, auditRate),
		ofRegistries: map[budgetImage]*finding[imagecheck.RegistryAnswer]{},
		ofNodes:      map[imagecheck.Key]*finding[imagecheck.NodeAnswer]{},
		public:       map[imagecheck.Key]bool{},
		retryAt:      map[string]time.Time{},
		unwatched:    map[string][]imagecheck.Template{},
	}
}

// ReadUncached sets the reader for CronJobs and for the audit's own pods, which the client's cache does not have in time or at all.
func (a *Audit) ReadUncached(live client.Reader) { a.live = live }

// Start asks until ctx ends.
func (a *Audit) Start(ctx context.Context) error {
	return inspect.Repeat(ctx, auditLook, "running images not audited", a.look)
}

// look asks for the images that are due, and writes what is known into the status.
func (a *Audit) look(ctx context.Context) error {
	var budgets v1alpha1.PullBudgetList
	if err := a.client.List(ctx, &budgets); err != nil {
		return fmt.Errorf("listing PullBudgets: %w", err)
	}
	inventory, byBudget, err := a.readUses(ctx, budgets.Items)
	if err != nil {
		return err
	}
	a.forgetUnused(byBudget)
	nodes := imagecheck.Nodes{Client: client.WithFieldOwner(a.client, v1alpha1.FieldManager), Live: a.live}
	errs := []error{nodes.RemoveAbandoned(ctx, inventory, a.now())}
	schema1 := inventory.Schema1()
	deadline := a.now().Add(auditLook) // the status must not wait until all are asked for
	for i := range budgets.Items {
		b := &budgets.Items[i]
		mayAsk := func() bool {
			return ctx.Err() == nil && !podsNeedRequests(b) && a.now().Before(deadline) && !a.now().Before(a.retryAt[b.Name])
		}
		for _, use := range byBudget[b.Name] {
			if use.direct && !b.ProbesCharged() && mayAsk() {
				a.askRegistry(ctx, use.use, b)
			}
		}
		if mayAsk() {
			errs = append(errs, a.askNodes(ctx, nodes, byBudget[b.Name], b))
		}
		errs = append(errs, a.write(ctx, b, byBudget[b.Name], schema1))
	}
	return errors.Join(errs...)
}

func (a *Audit) forgetUnused(byBudget map[string][]budgetedUse) {
	images := map[budgetImage]bool{}
	keys := map[imagecheck.Key]bool{}
	byNodes := map[imagecheck.Key]bool{}
	for budget, uses := range byBudget {
		for _, u := range uses {
			images[budgetImage{budget: budget, image: u.use.Key.Image}] = true
			keys[u.use.Key] = true
			byNodes[u.use.Key] = u.byNodes
		}
	}
	maps.DeleteFunc(a.ofRegistries, func(image budgetImage, _ *finding[imagecheck.RegistryAnswer]) bool { return !images[image] })
	maps.DeleteFunc(a.ofNodes, func(key imagecheck.Key, _ *finding[imagecheck.NodeAnswer]) bool { return !byNodes[key] })
	maps.DeleteFunc(a.public, func(key imagecheck.Key, _ bool) bool { return !keys[key] })
	maps.DeleteFunc(a.retryAt, func(_ string, at time.Time) bool { return !a.now().Before(at) })
}

// podsNeedRequests reports whether pods wait for a limit on requests, or are using it. Each question would get one of them throttled.
func podsNeedRequests(b *v1alpha1.PullBudget) bool {
	return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool {
		return a.Counts == v1alpha1.CountsRequests && (a.Held > 0 || a.Open > 0)
	})
}

// askRegistry asks for an image if it is due.
func (a *Audit) askRegistry(ctx context.Context, use *imagecheck.Use, b *v1alpha1.PullBudget) {
	image := budgetImage{budget: b.Name, image: use.Key.Image}
	now := a.now()
	known := a.ofRegistries[image]
	hasArrived := known != nil && !known.fine && known.waiting && use.Runs() // as after a tag that was pushed late
	shares := min(int(imagecheck.Interval(use.Host)*auditRate/time.Second), auditRate)
	if !known.isDue(now) && !hasArrived || a.pace.WaitN(ctx, max(shares, 1)) != nil {
		return
	}
	answer := imagecheck.RegistryAnswer{Why: "the credentials of the PullBudget cannot be used"}
	asker, err := a.open(ctx, b)
	if err == nil {
		answer, err = imagecheck.AskRegistry(ctx, asker, use.Question(b))
	}
	if err != nil {
		log.FromContext(ctx).V(1).Info("image not audited", "image", use.Key.Image, "budget", b.Name, "cause", err.Error())
	}
	if throttled, ok := errors.AsType[*registry.ThrottledError](err); ok {
		// Further requests would take from a limit that pulls need, and leave each image unchecked for an hour.
		a.retryAt[b.Name] = a.now().Add(min(max(throttled.RetryAfter, auditLook), quota.MaxRetryAfter))
	}
	a.ofRegistries[image] = known.update(now, answer, answer.Reply == imagecheck.Serves, answer.Reply != imagecheck.NoReply)
	a.ofRegistries[image].waiting = !use.Runs()
}

// askNodes makes the checks by nodes that are due, as far as the quota and one look allow.
func (a *Audit) askNodes(ctx context.Context, nodes imagecheck.Nodes, uses []budgetedUse, b *v1alpha1.PullBudget) error {
	now := a.now()
	allowance := imagecheck.Allowance(b)
	var due []*imagecheck.Use
	for _, u := range uses {
		known := a.ofNodes[u.use.Key]
		// The registry has the image again, so the node need not wait for its back-off.
		direct := a.ofRegistries[budgetImage{budget: b.Name, image: u.use.Key.Image}]
		wasMissing := known != nil && known.answer.Failure == feedback.NotFound
		if wasMissing && direct != nil && direct.fine && direct.answeredAt.After(known.askedAt) {
			known.again = 0
		}
		if !u.byNodes || !known.isDue(now) || len(due) == podsPerLook {
			continue
		}
		if u.use.Copies[0].UsesQuota || b.ProbesCharged() {
			if allowance--; allowance < 0 {
				a.ofNodes[u.use.Key] = known.update(now, imagecheck.SparedQuota(), false, false)
				continue
			}
		}
		due = append(due, u.use)
	}
	return nodes.AskAll(ctx, due, func(use *imagecheck.Use, answer imagecheck.NodeAnswer) {
		known := a.ofNodes[use.Key]
		next := known.update(now, answer, answer.Pulled, answer.Why == "")
		// The end of any pod restarts Karpenter's consolidateAfter, so hourly checks would keep the node for ever.
		if known != nil && !known.fine && !answer.Pulled {
			next.again = min(2*max(known.again, lostEvery), auditEvery)
		}
		a.ofNodes[use.Key] = next
	})
}
