package webhook

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/packed"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/pacer/wording"
)

const maxWarnings = 3

// warn tells whoever writes a workload how many pulls its pods need, whether they wait, and until when. People
// without the plugin see nothing else of Pace. It changes nothing.
func (w *Webhook) warn(ctx context.Context, req admission.Request) (response admission.Response) {
	object, next, pods, err := w.readTemplate(req, req.Object)
	if object != nil {
		defer func() { response = response.WithWarnings(ignoredWaves(object)...) }()
	}
	_, old, oldPods, errOld := w.readTemplate(req, req.OldObject)
	if err := errors.Join(err, errOld); err != nil {
		log.FromContext(ctx).Error(err, "object not decoded, admitted unchanged", "kind", req.Kind.Kind)
		return admission.Allowed("")
	}
	sameTemplate := apiequality.Semantic.DeepEqual(next.Pods, old.Pods)
	if sameTemplate {
		pods -= oldPods
	}
	rollsOut := !sameTemplate && oldPods > 0
	if pods <= 0 {
		return admission.Allowed("")
	}
	next.Namespace = w.namespace(ctx, req.Namespace)
	isPaused := next.Deployment != nil && next.Deployment.Spec.Paused
	if isPaused || next.Namespace == nil {
		return admission.Allowed("")
	}
	ctx, cancel := context.WithTimeout(ctx, 400*time.Millisecond) // the writer waits for it
	defer cancel()
	if old.Pods != nil && len(old.Pods.Spec.ImagePullSecrets) == 0 { // so those of its pods are from the ServiceAccount
		w.addServiceAccountSecrets(ctx, next)
	}
	quote, err := w.Price(ctx, next, pods)
	if err != nil {
		log.FromContext(ctx).V(1).Info("not warned", "workload", next.Owner.String(), "cause", err.Error())
		return admission.Allowed("")
	}
	workload := workload.KindOf(req.Kind.Kind).Short + "/" + req.Name
	texts := warnings(workload, quote)
	if rollsOut && len(texts) > 0 && w.pullsFirst(ctx, object) {
		texts = pullFirstWarnings(workload, quote)
	}
	if d := next.Deployment; d != nil && d.Annotations["meta.helm.sh/release-name"] != "" {
		texts = append(texts, helmGivesUp(quote)...)
	}
	return admission.Allowed("").WithWarnings(texts...)
}

// ignoredWaves names the annotations for waves that have no valid value.
func ignoredWaves(object client.Object) (texts []string) {
	if _, err := v1alpha1.OwnWaves(object.GetAnnotations()); err != nil {
		for line := range strings.SplitSeq(err.Error(), "\n") {
			texts = append(texts, "pace: "+line)
		}
	}
	return texts
}

// addServiceAccountSecrets adds to a template the pull secrets that the newest pod of its workload got from the
// ServiceAccount. They decide which rate limit counts.
func (w *Webhook) addServiceAccountSecrets(ctx context.Context, t ruleset.Template) {
	if len(t.Pods.Spec.ImagePullSecrets) > 0 {
		return
	}
	var newest *corev1.Pod
	err := packed.Each(ctx, w.Client, func(pod *corev1.Pod) {
		if workload.OwnerOf(pod) == t.Owner && (newest == nil || pod.CreationTimestamp.After(newest.CreationTimestamp.Time)) {
			newest = pod
		}
	}, client.InNamespace(t.Owner.Namespace))
	if err != nil {
		log.FromContext(ctx).Error(err, "pods not listed, so the template is priced as it is written")
	}
	if newest != nil {
		t.Pods.Spec.ImagePullSecrets = ruleset.ServiceAccountSecrets(&t.Pods.Spec, newest)
	}
}

// helmGivesUp warns that Helm's default timeout ends before the last pod starts. No object says which timeout Helm
// was given. Pods that start sooner would be refused, which does not help Helm either.
func helmGivesUp(q v1alpha1.PodQuote) []string {
	wait := q.Finish.To.Sub(q.At)
	if q.NotHeld != "" || q.Verdict != v1alpha1.QuoteHold || wait <= estimate.HelmWait {
		return nil
	}
	return []string{"pace: Helm waits 5 minutes by default, and with --rollback-on-failure (--atomic) it then rolls back. Set --timeout " + estimate.HelmTimeout(wait) + "."}
}

// readTemplate returns a written workload, its pod template, and how many pods it wants. It returns 0 pods for
// kinds that get no warnings, and if there is no object.
func (w *Webhook) readTemplate(req admission.Request, raw runtime.RawExtension) (object client.Object, t ruleset.Template, pods int, err error) {
	kind := workload.KindOf(req.Kind.Kind)
	if warned := kind.Serves || kind.EachNode; len(raw.Raw) == 0 || !warned {
		return nil, t, 0, nil
	}
	object = kind.Object.DeepCopyObject().(client.Object)
	err = w.decoder.DecodeRaw(raw, object)
	object.SetNamespace(req.Namespace)
	t.Owner, t.EachNode = workload.Owner{Kind: kind.Name, Namespace: req.Namespace, Name: req.Name}, kind.EachNode
	t.Deployment, _ = object.(*appsv1.Deployment)
	t.Pods, pods = workload.TemplateOf(object)
	return object, t, pods, err
}

// warnings says what a quote means: one line for each account that is charged, the scarcest first.
func warnings(workload string, q v1alpha1.PodQuote) (out []string) {
	for _, missing := range q.Missing() {
		out = append(out, wording.Warning(fmt.Sprintf("pace: %s. Pods of %s cannot start.", missing, workload)))
	}
	if len(out) > 0 || !isPriced(q) {
		return out[:min(len(out), maxWarnings)]
	}
	notHeld := core.Reason(q.NotHeld)
	for _, a := range q.Accounts {
		if a.Unlimited || a.Needs.Max == 0 {
			continue
		}
		short := a.Free == nil || *a.Free < a.Needs.Max
		if a.ReadingTooOld {
			short = a.Limit < a.Needs.Max // only that much is still known
		}
		if notHeld != "" && !short {
			continue // the pods start now in any case, so there is no news
		}
		if len(out) == maxWarnings {
			return append(out, "pace: More rate limits apply. To see them all, run: "+shell.Command("kubectl pace cost %s", workload))
		}
		text := fmt.Sprintf("pace: %s needs %s. %s", workload, pullsNeeded(a, q), outlook(a, q, notHeld))
		out = append(out, wording.Warning(text))
	}
	if capacity := q.MaxGated - q.Gated; notHeld == "" && q.Verdict == v1alpha1.QuoteHold && q.Pods > capacity {
		out = append(out, wording.Warning(fmt.Sprintf("pace: At most %s per namespace can be held, and %d already are, so the rest of %s starts now.", prose.Plural(int(q.MaxGated), "pod"), q.Gated, workload)))
	}
	return out
}

// pullFirstWarnings is warnings for a rollout whose old pods are kept until the new ones can pull.
func pullFirstWarnings(workload string, q v1alpha1.PodQuote) (out []string) {
	for _, missing := range q.Missing() {
		out = append(out, wording.Warning(fmt.Sprintf("pace: %s. New pods of %s cannot start, so Pace keeps the old ones running.", missing, workload)))
	}
	if len(out) > 0 {
		return out[:min(len(out), maxWarnings)]
	}
	for _, a := range q.Accounts {
		if !a.Unlimited && a.Needs.Max > 0 && (a.Free == nil || *a.Free < a.Needs.Max || a.ReadingTooOld) {
			out = append(out, wording.Warning(fmt.Sprintf("pace: %s needs %s. %s, so Pace keeps each old pod running until its replacement's images are pulled.",
				workload, pullsNeeded(a, q), remaining(a, q.At))))
		}
	}
	return out[:min(len(out), maxWarnings)]
}

// isPriced reports whether a quote has numbers, and Pace paces these pods at all.
func isPriced(q v1alpha1.PodQuote) bool {
	notHeld := core.Reason(q.NotHeld)
	return q.Verdict != v1alpha1.QuoteUnknown && notHeld != core.NotOptedIn && notHeld != core.NoBudget
}

// pullsNeeded says how many pulls start the pods. If that is known it also says how many pods join nodes that have
// their image.
func pullsNeeded(a v1alpha1.QuotedAccount, q v1alpha1.PodQuote) string {
	switch {
	case q.Placement != "" && len(q.Accounts) == 1:
		return q.Placement
	case a.Needs.Min == a.Needs.Max:
		return prose.Plural(int(a.Needs.Max), "pull")
	}
	return fmt.Sprintf("%d-%d pulls", a.Needs.Min, a.Needs.Max)
}

// outlook says how many pulls an account has left, and when the pods start or why some may be refused.
func outlook(a v1alpha1.QuotedAccount, q v1alpha1.PodQuote, notHeld core.Reason) string {
	left := remaining(a, q.At)
	switch {
	case a.Free != nil && *a.Free >= a.Needs.Max:
		return left + ", so all its pods start now."
	case a.ReadingTooOld && notHeld == "" && q.Verdict == v1alpha1.QuoteHold:
		return left + ", so Pace probes again before it starts the pods."
	case notHeld == core.Recreate:
		return left + ". With strategy Recreate, pods cannot be held, so some pulls may be throttled."
	case notHeld == core.Shadow:
		return left + ". In Shadow mode, pulls may be throttled. In Enforce mode, the last pod would start " + when(q) + "."
	case notHeld != "":
		return left + ". These pods are never held, so some pulls may be throttled."
	case q.Verdict == v1alpha1.QuoteAllow: // a pull secret may be checked again, and nobody waits for that
		return left + ". Its pods start now, but some pulls may be throttled."
	case strings.Contains(a.Account, "/anonymous"):
		return left + ", so the last pod starts " + when(q) + ". To start sooner, use a pull secret."
	}
	return left + ", so the last pod starts " + when(q) + "."
}

// ageShownAfter is the age from which a warning says how old a number is. While pods wait, probes are more frequent.
const ageShownAfter = 30 * time.Second

// remaining says how many pulls an account has left, and how old that number is.
func remaining(a v1alpha1.QuotedAccount, now time.Time) string {
	name := wording.Registry(a.Account)
	age := ""
	if a.ReadingTooOld || !a.ReadAt.IsZero() && now.Sub(a.ReadAt) >= ageShownAfter {
		age = fmt.Sprintf(" (probed %s ago)", wording.Age(now, a.ReadAt))
	}
	switch {
	case a.Free == nil:
		return fmt.Sprintf("%s's rate limit is not known yet", name)
	case a.ReadingTooOld && *a.Free >= a.Needs.Max:
		return fmt.Sprintf("%s had %d left%s", name, *a.Free, age)
	case a.ReadingTooOld:
		return fmt.Sprintf("%s's remaining quota is not known%s", name, age)
	case *a.Free > 0:
		return fmt.Sprintf("%s has %d left%s", name, *a.Free, age)
	}
	return fmt.Sprintf("%s's rate limit is exhausted%s", name, age)
}

func when(q v1alpha1.PodQuote) string {
	if q.Finish.To.IsZero() {
		return "at an unknown time"
	}
	return wording.When(q.At, quota.Range{From: q.Finish.From.Time, To: q.Finish.To.Time}, nil)
}
