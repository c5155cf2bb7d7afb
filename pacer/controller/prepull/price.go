package prepull

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"gomodules.xyz/jsonpatch/v2"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// priced is the last quote for a PrePull.
type priced struct {
	pricedAt time.Time
	quote    v1alpha1.PodQuote
}

// priceEvery is how often the end of a PrePull is estimated anew.
const priceEvery = 30 * time.Second

// estimate prices the pulls that a PrePull has not begun, to know when it will be done. Nodes in begun have a pod
// already: their pulls are in the books, and would count twice.
func (p *Puller) estimate(ctx context.Context, prePull *v1alpha1.PrePull, plan *plan, begun map[string]bool, now time.Time) {
	missing := plan.missing(begun)
	if len(missing) == 0 || now.Sub(p.priced[prePull.UID].pricedAt) < priceEvery {
		return
	}
	quote, err := p.price(ctx, prePull, plan, missing)
	if err != nil {
		log.FromContext(ctx).V(1).Info("not priced", "prePull", client.ObjectKeyFromObject(prePull), "cause", err.Error())
		return // too much else is being priced; the next look may succeed
	}
	p.priced[prePull.UID] = priced{now, quote}
}

// missing returns the nodes that lack an image and are not in begun.
func (p *plan) missing(begun map[string]bool) []estimate.Place {
	return slices.DeleteFunc(slices.Clone(p.nodes), func(place estimate.Place) bool { return place.Has || begun[place.Node] })
}

// price quotes the pulls that bring the images of a plan to some nodes.
func (p *Puller) price(ctx context.Context, prePull *v1alpha1.PrePull, plan *plan, nodes []estimate.Place) (v1alpha1.PodQuote, error) {
	var namespace corev1.Namespace
	if err := p.Client.Get(ctx, client.ObjectKey{Name: prePull.Namespace}, &namespace); err != nil {
		return v1alpha1.PodQuote{}, fmt.Errorf("reading the namespace: %w", err)
	}
	pod := plan.pod(prePull, "", p.Clock.Now())
	hostnames := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn}
	for _, place := range nodes {
		hostnames.Values = append(hostnames.Values, place.Hostname)
	}
	pod.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms = []corev1.NodeSelectorTerm{
		{MatchExpressions: []corev1.NodeSelectorRequirement{hostnames}}}
	return p.Price(ctx, ruleset.Template{
		Namespace: &namespace, Owner: kubeworkload.Owner{Kind: inspect.PrePullKind, Namespace: prePull.Namespace, Name: prePull.Name},
		Pods: &corev1.PodTemplateSpec{Spec: pod.Spec}, EachNode: true,
	}, len(nodes))
}

// Path is where the API server asks about a PrePull that somebody creates.
const Path = "/price-prepulls"

// Handle tells whoever creates a PrePull what it costs and when it will be done. The answer is a Warning, or an
// annotation if a dry run asks for it by that annotation. It implements admission.Handler and changes nothing that is
// stored.
func (p *Puller) Handle(ctx context.Context, req admission.Request) admission.Response {
	var prePull v1alpha1.PrePull
	if err := json.Unmarshal(req.Object.Raw, &prePull); err != nil {
		log.FromContext(ctx).Error(err, "object not decoded, admitted unchanged", "kind", req.Kind.Kind)
		return admission.Allowed("")
	}
	if p.Ready() != nil || prePull.Spec.NewNodes {
		return admission.Allowed("")
	}
	prePull.Namespace = req.Namespace
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, quoteWanted := prePull.Annotations[v1alpha1.AnnotationQuote]
	quote, err := p.quote(ctx, &prePull)
	switch {
	case err != nil:
		return admission.Allowed("").WithWarnings(wording.Warning("pace: " + err.Error()))
	case !quoteWanted:
		return admission.Allowed("").WithWarnings(warning(quote))
	case req.DryRun == nil || !*req.DryRun:
		return admission.Allowed("")
	}
	return admission.Patched("", jsonpatch.NewOperation("replace", "/metadata/annotations/pullpace.dev~1quote", quote.String()))
}

func (p *Puller) quote(ctx context.Context, prePull *v1alpha1.PrePull) (v1alpha1.PodQuote, error) {
	plan, err := p.plan(ctx, prePull, nil)
	if err != nil {
		return v1alpha1.PodQuote{}, err
	}
	missing := plan.missing(nil)
	quote := v1alpha1.PodQuote{At: p.Clock.Now().UTC().Truncate(time.Second), Images: []v1alpha1.QuotedImage{}, Verdict: v1alpha1.QuoteAllow}
	if len(missing) > 0 {
		if quote, err = p.price(ctx, prePull, plan, missing); err != nil {
			return quote, err
		}
	}
	quote.Pods, quote.Nodes = int32(len(missing)), int32(len(plan.nodes))
	return quote, nil
}

func warning(q v1alpha1.PodQuote) string {
	if missing := q.Missing(); len(missing) > 0 {
		return wording.Warning("pace: " + missing[0] + ", so no node can pull it. Push the image, or correct its name.")
	}
	text := fmt.Sprintf("pace: %d of %d %s the images", q.Pods, q.Nodes, prose.ByCount(q.Nodes, "node lacks", "nodes lack"))
	if q.Pods == 0 {
		return prose.ByCount(q.Nodes, "pace: the node has the images", fmt.Sprintf("pace: all %d nodes have the images", q.Nodes))
	}
	if len(q.Accounts) > 0 && q.Needs.Max > 0 {
		text += fmt.Sprintf(", which needs %s from %s", prose.Plural(q.Needs.Max, "pull"), wording.Registry(q.Accounts[0].Account))
	}
	when := ". The pulls start now."
	if q.Verdict == v1alpha1.QuoteHold {
		when = ". The pulls start as the rate limit allows."
	}
	if !q.Finish.To.IsZero() {
		when = ". The last node should have them " + wording.When(q.At, quota.Range{From: q.Finish.From.Time, To: q.Finish.To.Time}, nil) + "."
	}
	return wording.Warning(text + when)
}
