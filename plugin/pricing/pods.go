// Package pricing estimates the pulls of a rollout or of new nodes. It asks the controller if it can, and otherwise pacer/kube.
package pricing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

// The controller looks up an image only after it was asked for a price. So its first answer may lack something, and
// the plugin asks again.
const (
	QuoteTries = 8
	QuotePause = 250 * time.Millisecond
)

// Who computed a price, as `cost` shows it.
const (
	byController = "controller"
	byClient     = "client"
	byBoth       = view.SourceBoth
)

// Workload returns what it costs to start every pod of w, whether they would wait, and what such a wait would break.
func Workload(ctx context.Context, s *cli.Session, c *cluster.Cluster, w *cluster.Workload) (view.Cost, error) {
	w = withClaims(w)
	cost := view.Cost{
		Namespace: w.Namespace, Workload: w.Target().String(), Replicas: w.Replicas, Pods: w.Replicas,
		Source: byClient, Verdict: v1alpha1.QuoteUnknown, Images: []view.Image{}, Accounts: []view.Account{},
	}
	for _, container := range slices.Concat(w.Template.Spec.InitContainers, w.Template.Spec.Containers) {
		if _, _, ok := inspect.NormalImage(container.Image); !ok {
			return cost, fmt.Errorf("container %s: %q is not an image reference; nothing was changed", container.Name, redact.Value(container.Image))
		}
	}
	if len(inspect.Pulls(&w.Template.Spec)) == 0 { // only its operator knows what they run
		cost.Unknown = w.Unknown
		return cost, nil
	}
	controller, err := cluster.ControllerOf(ctx, c.Client)
	if err != nil {
		return cost, err
	}
	s.WarnOfSkew(controller)
	quote, source, err := quote(ctx, s, c.Client, w, controller.Alive(s.Env.Now()))
	if err != nil {
		return cost, err
	}
	cost.Source = source
	addQuote(&cost, quote)
	if w.Kind.RunsOnEachNode() {
		cost.Replicas, cost.Pods = quote.Pods, quote.Pods
	}
	if expected := expectedStart(ctx, c.Client, w); !expected.IsZero() {
		cost.Finish = expected
	}
	if controller.Alive(s.Env.Now()) {
		cost.PullFirst = string(pullFirstOf(ctx, c.Client, w))
	}
	if cost.PullFirst != "" && (cost.NotHeld == string(core.Recreate) || cost.NotHeld == string(core.Excluded)) {
		cost.NotHeld = "" // the new pods get no gate, but their pulls wait all the same
	}
	addClocks(ctx, s, c.Client, &cost, w, quote.DeleteFirst)
	addQuotas(ctx, s, c.Client, &cost, w, quote.DeleteFirst)
	switch { // the steps of an Argo Rollout may wait, its pods never do
	case w.Argo == nil:
	case w.Argo.Gated:
		cost.NotHeld = ""
	default:
		cost.NotHeld = string(core.Excluded)
		cost.Unknown = append(cost.Unknown, "whether a step would wait, because none of its steps is \""+cluster.GateStep+"\"")
	}
	cost.Unknown = append(cost.Unknown, unpacedByPullSecrets(ctx, c.Client, w, quote)...)
	cost.Unknown = append(cost.Unknown, w.Unknown...)
	return cost, nil
}

// withServiceAccountSecrets returns the pod template of a workload, with the pull secrets that admission will add from
// the ServiceAccount. If the user may not read the ServiceAccount, it returns the template as it is.
func withServiceAccountSecrets(ctx context.Context, c client.Reader, w *cluster.Workload) *corev1.PodTemplateSpec {
	template := w.Template.DeepCopy()
	var account corev1.ServiceAccount
	key := client.ObjectKey{Namespace: w.Namespace, Name: ruleset.ServiceAccountOf(&template.Spec)}
	if len(template.Spec.ImagePullSecrets) == 0 && c.Get(ctx, key, &account) == nil {
		template.Spec.ImagePullSecrets = account.ImagePullSecrets
	}
	return template
}

// unpacedByPullSecrets explains why pulls from Docker Hub have no price although there is a PullBudget for it. It
// returns nothing if pull secrets are not the cause.
func unpacedByPullSecrets(ctx context.Context, c client.Reader, w *cluster.Workload, quote v1alpha1.PodQuote) []string {
	unpaced := slices.ContainsFunc(quote.Images, func(i v1alpha1.QuotedImage) bool {
		return i.Account == "" && core.Image(i.Image).Host() == core.DockerHub
	})
	if !unpaced {
		return nil
	}
	budgets, _ := cluster.FiguresOfBudgets(ctx, c) // without them the price still says that nothing paces the image
	template := withServiceAccountSecrets(ctx, c, w)
	for i := range budgets {
		if secrets := ruleset.ExcludingSecrets(&budgets[i], core.DockerHub, w.Namespace, &template.Spec); len(secrets) > 0 {
			return []string{fmt.Sprintf("the rate limit of pull secret %s, so these pulls from Docker Hub are not paced. %s",
				strings.Join(secrets, ", "), ruleset.HowToPacePullSecrets(budgets[i].Name))}
		}
	}
	return nil
}

func addQuote(cost *view.Cost, q v1alpha1.PodQuote) {
	cost.Verdict, cost.Reason, cost.NotHeld, cost.Class = q.Verdict, q.Reason, q.NotHeld, q.Class
	cost.Missing = q.Missing()
	cost.Nodes, cost.Unknown, cost.Finish, cost.HoldUntil = q.Nodes, q.Unknown, cluster.Window(&q.Finish), q.HoldUntil
	cost.Gated, cost.MaxGated, cost.Placement = q.Gated, q.MaxGated, q.Placement
	cost.Packing = q.Packing
	cost.Images, cost.Accounts = lists.Map(q.Images, imageView), AccountViews(q.Accounts)
	if q.Placement != "" {
		cost.Pulls, cost.Alone = new(view.Units(q.Pulls)), new(view.Units(q.Alone))
	}
	if q.LeftOut > 0 {
		cost.Needs = new(view.Units(q.Needs))
	}
}

// expectedStart returns when the last pod starts that already waits with the same images. Zero: none waits. This time
// is better than the quote's, which takes those pods for further demand.
func expectedStart(ctx context.Context, c client.Reader, w *cluster.Workload) (last view.Window) {
	pods, _ := cluster.HeldPods(ctx, c, w.Namespace) // without them the price is only less exact
	sameImage := func(a, b corev1.Container) bool { return a.Image == b.Image }
	pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool {
		return cluster.OwnerOf(&p) != w.Target().String() || !slices.EqualFunc(p.Spec.Containers, w.Template.Spec.Containers, sameImage)
	})
	for _, group := range cluster.Groups(pods) {
		if group.Expected.To.After(last.To) {
			last = group.Expected
		}
	}
	return last
}

// quote gets a price from the controller. If it gives none, the plugin computes one, which takes the right to list
// nodes.
func quote(ctx context.Context, s *cli.Session, c client.Client, w *cluster.Workload, controllerWorks bool) (quote v1alpha1.PodQuote, source string, err error) {
	if !controllerWorks {
		return quoteLocally(ctx, s, c, w, false)
	}
	ask := v1alpha1.QuoteAsk{Kind: string(w.Kind), Name: w.Name, Pods: w.Replicas}
	ask.DeadlineSeconds = int32(workload.PodDeadline(w.Object).Seconds())
	ask.Strategy = strategyOf(w)
	quote, refused, noAnswer := AskController(ctx, s, c, func() client.Object {
		template := w.Template.DeepCopy()
		pod := &corev1.Pod{Spec: template.Spec}
		pod.Namespace, pod.GenerateName = w.Namespace, "pace-quote-"
		pod.Labels, pod.Annotations = template.Labels, map[string]string{v1alpha1.AnnotationQuote: ask.String()}
		return pod
	})
	failed := cmp.Or(refused, noAnswer)
	if failed == nil && len(quote.Accounts) > 0 {
		return quote, byController, nil
	}
	local, source, err := quoteLocally(ctx, s, c, w, true)
	switch {
	case failed == nil && (err != nil || len(local.Accounts) == 0 || source == byBoth): // the controller saw the same PullBudgets
		return quote, byController, nil
	case failed == nil: // without any PullBudget only the plugin can name a price
		local.NotHeld = quote.NotHeld
	case apierrors.IsForbidden(err):
		// Say first what to fix: the reason why the controller gave no price.
		err = fmt.Errorf("%w (the plugin could not estimate the cost either: %w)", failed, s.ExplainError(err))
	}
	return local, source, err
}

// AskController asks for a price: it creates the object as a dry run, and the webhook answers in an annotation. That
// takes no more than the right to create such an object. It returns the last answer, complete or not.
func AskController(ctx context.Context, s *cli.Session, c client.Client, newObject func() client.Object) (quote v1alpha1.PodQuote, refused, noAnswer error) {
	tries := 0
	_ = s.Every(ctx, QuotePause, func() (bool, error) {
		object := newObject()
		if refused = c.Create(ctx, object, client.DryRunAll, client.FieldOwner(cluster.FieldManager)); refused != nil {
			refused = fmt.Errorf("requesting a cost estimate with a dry run: %w", refused)
			return true, nil
		}
		answer := object.GetAnnotations()[v1alpha1.AnnotationQuote]
		tries++
		if strings.HasPrefix(answer, v1alpha1.AskQuote) { // still the question: not opted in, or the controller is busy
			noAnswer = errors.New("the controller did not answer a dry run; is the namespace opted in?")
			return tries == 2 || tries == QuoteTries, nil
		}
		quote, noAnswer = v1alpha1.ParsePodQuote(answer)
		return noAnswer != nil || quote.Whole() || tries == QuoteTries, nil
	})
	return quote, refused, noAnswer
}

// quoteLocally computes a price from what the user may list. It needs nodes; with the namespace and pods it is more
// exact. Without any PullBudget nothing waits, and it uses those that `install` would propose.
func quoteLocally(ctx context.Context, s *cli.Session, c client.Reader, w *cluster.Workload, controllerWorks bool) (quote v1alpha1.PodQuote, source string, err error) {
	in := estimate.ToQuote{Class: core.ClassRollout, Now: s.Env.Now(), ControllerRuns: controllerWorks}
	in.Template, in.Replicas, in.EachNode = withServiceAccountSecrets(ctx, c, w), int(w.Replicas), w.Kind.RunsOnEachNode()
	var unknown []string
	if in.Budgets, in.Rules, unknown, err = rulesOf(cluster.Budgets(ctx, c)); err != nil {
		return quote, "", err
	}
	if len(in.Budgets) == 0 {
		in.ControllerRuns = false // there are no free units that the controller could know
		var census setup.Census
		census.Add(&corev1.Pod{Spec: in.Template.Spec})
		// Pulls with a pull secret are priced as if Pace had a copy of it. Otherwise they would have no price.
		secrets := lists.Map(in.Template.Spec.ImagePullSecrets, func(ref corev1.LocalObjectReference) string { return ref.Name })
		var notes []string
		in.Budgets, notes = proposedBudgets(s, census, ruleset.Known{Secrets: lists.Filter(secrets, func(name string) bool { return name != "" })})
		unknown = append(unknown, notes...)
		in.Rules, _ = ruleset.NewRules(in.Budgets, nil)
	}
	nodes, err := cluster.List[corev1.Node](ctx, c, "nodes", &corev1.NodeList{}, nil)
	if err != nil {
		return quote, "", err
	}
	var ns corev1.Namespace
	if c.Get(ctx, client.ObjectKey{Name: w.Namespace}, &ns) == nil {
		in.Namespace = &ns
	} else { // the name alone tells which pull secrets are known to be anonymous
		in.Namespace = &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.Namespace, Labels: map[string]string{corev1.LabelMetadataName: w.Namespace}}}
	}
	pods, _ := cluster.List[corev1.Pod](ctx, c, "pods", &corev1.PodList{}, nil)
	in.Fleet = estimate.FleetOf(nodes, pods)
	var sets appsv1.DaemonSetList
	if adds, err := estimate.ReadAdditions(ctx, c); err == nil && c.List(ctx, &sets) == nil {
		in.Adds = adds.WithDaemonSets(sets.Items)
	}
	quote = estimate.Quote(in)
	quote.Unknown = append(quote.Unknown, unknown...)
	source = byClient
	if in.ControllerRuns {
		source = byBoth
	} else if controllerWorks {
		quote.Verdict = v1alpha1.QuoteAllow
	}
	return quote, source, nil
}

// imageView returns the price of an image. The nodes that must pull it are a range if we cannot tell which have it.
func imageView(i v1alpha1.QuotedImage) view.Image {
	cold := view.Units{Min: int64(i.Cold), Max: int64(i.Cold) + int64(i.Unsure)}
	return view.Image{Image: i.Image, Account: i.Account, Units: view.Units(i.Units), Why: i.Why, ColdNodes: cold}
}

func AccountViews(accounts []v1alpha1.QuotedAccount) []view.Account {
	return lists.Map(accounts, func(a v1alpha1.QuotedAccount) view.Account {
		return view.Account{
			Name: a.Account, Needs: view.Units(a.Needs), Free: a.Free, ReadAt: a.ReadAt, ReadingTooOld: a.ReadingTooOld, Unlimited: a.Unlimited, SeenAs: a.SeenAs,
			Limit: a.Limit, WindowSeconds: int64(ptr.Deref(a.Window, metav1.Duration{}).Seconds()), More: cluster.Window(&a.More),
		}
	})
}

// rulesOf takes the result of listing the PullBudgets. unknown tells what is wrong with those that cannot be used.
func rulesOf(budgets []v1alpha1.PullBudget, listing error) (_ []v1alpha1.PullBudget, rules *ruleset.Rules, unknown []string, err error) {
	if listing != nil && !meta.IsNoMatchError(listing) {
		return nil, nil, nil, listing
	}
	rules, unusable := ruleset.NewRules(budgets, nil)
	if unusable != nil {
		unknown = []string{"an invalid PullBudget: " + unusable.Error()}
	}
	return budgets, rules, unknown, nil
}

// proposedBudgets returns the PullBudgets that `install` would propose for some pods, and a note about each for the user.
func proposedBudgets(s *cli.Session, census setup.Census, known ruleset.Known) (budgets []v1alpha1.PullBudget, notes []string) {
	proposals, _ := census.Propose(known)
	for _, p := range proposals {
		note := fmt.Sprintf("the rate limit, because there is no PullBudget. The estimate assumes PullBudget %s for %s, which `%s install` proposes", p.Budget.Name, p.Budget.Spec.Registry, s.Program())
		if p.Budget.Spec.Credentials != nil {
			note += " once the pull secret is copied to " + v1alpha1.Namespace
		}
		budgets = append(budgets, p.Budget)
		notes = append(notes, note)
	}
	return budgets, notes
}
