package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// wave is a group of pods that needed images of a registry at about the same time.
type wave struct {
	from               time.Time
	pods               []*corev1.Pod
	withImage, refused int
}

// waveOf returns the refused pods, and all others that pull from the registry and were created at most 15 minutes
// before the first failure.
func (e *exam) waveOf(host string, failures []failure) wave {
	w, refused := wave{}, sets.New[podKey]()
	var first time.Time
	for _, f := range failures {
		refused.Insert(podKey{f.namespace, f.pod})
		if f.named != nil {
			first = quota.Earlier(first, f.named.CreationTimestamp.Time)
		}
		first = quota.Earlier(first, f.from)
	}
	if first.IsZero() {
		return w
	}
	ofAnonymousQuota := !slices.ContainsFunc(failures, func(f failure) bool { return f.Class != feedback.Throttled || len(f.secrets()) > 0 })
	for i := range e.Pods {
		p := &e.Pods[i]
		refusedPod := refused.Has(podKey{p.Namespace, p.Name})
		pulls := p.Spec.NodeName != "" && slices.ContainsFunc(e.pullsOf(p), func(x inspect.Pull) bool { return x.Host == host })
		if !pulls || p.CreationTimestamp.Time.Before(first.Add(-15*time.Minute)) && !refusedPod {
			continue
		}
		// A pod that pulls from nowhere else has its pull secret for this registry, and so another quota.
		isElsewhere := func(x inspect.Pull) bool { return x.Host != host }
		if ofAnonymousQuota && len(p.Spec.ImagePullSecrets) > 0 && !slices.ContainsFunc(e.pullsOf(p), isElsewhere) {
			continue
		}
		w.pods = append(w.pods, p)
		w.from = quota.Earlier(w.from, p.CreationTimestamp.Time)
		if inspect.Started(p) && !inspect.PullFails(p) {
			w.withImage++
		} else if refusedPod {
			w.refused++
		}
	}
	return w
}

// pulling counts the pods that pull now, and says why.
func (e *exam) pulling() view.Pulling {
	pods := e.pullingPods
	return view.Pulling{Pods: len(pods), Nodes: len(nodesUnder(pods)), Causes: e.causes(pods)}
}

func nodesUnder(pods []*corev1.Pod) sets.Set[string] {
	return sets.New(lists.Map(pods, func(p *corev1.Pod) string { return p.Spec.NodeName })...)
}

var causeText = map[string]string{
	"NewNodes": " (new nodes)", "Rollout": " (rollout)", "NewWorkload": " (new workload)", "ScaleUp": " (scale-up or replacement)",
	"Bare": " (created manually or by a pipeline)", "Recreated": " (replacement)",
}

// soonAfter tells causes apart: a pod that is created within this time after its ReplicaSet belongs to a rollout,
// within this time after its node to new nodes.
const soonAfter = 10 * time.Minute

// causes says why pods pull. The ages of their nodes and ReplicaSets tell it.
func (e *exam) causes(pods []*corev1.Pod) []view.Cause {
	setCreated, revisions := e.setsCreated(), map[podKey]int{}
	for i := range e.ReplicaSets {
		rs := &e.ReplicaSets[i]
		if ref := metav1.GetControllerOf(rs); ref != nil {
			revisions[podKey{rs.Namespace, ref.Name}]++
		}
	}
	type key struct {
		kind  string
		owner workload.Owner
	}
	found, began := map[key][]*corev1.Pod{}, map[key]time.Time{}
	for _, p := range pods {
		owner, ref, created := e.workloadOf(p), metav1.GetControllerOf(p), p.CreationTimestamp.Time
		k, since := key{"Recreated", owner}, created
		var setBegan time.Time // when the pod's ReplicaSet was created; zero if it is not known
		if ref != nil && ref.Kind == "ReplicaSet" {
			setBegan = setCreated[podKey{p.Namespace, ref.Name}]
		}
		switch n := e.nodes[p.Spec.NodeName]; {
		case n != nil && created.Sub(n.CreationTimestamp.Time) < soonAfter:
			k.kind, since = "NewNodes", n.CreationTimestamp.Time
		case ref == nil:
			k.kind = "Bare"
		case setBegan.IsZero():
		case created.Sub(setBegan) >= soonAfter:
			k.kind = "ScaleUp"
		case revisions[podKey{p.Namespace, owner.Name}] > 1:
			k.kind, since = "Rollout", setBegan
		default:
			k.kind, since = "NewWorkload", setBegan
		}
		found[k] = append(found[k], p)
		began[k] = quota.Earlier(began[k], since)
	}
	out := make([]view.Cause, 0, len(found))
	for k, pods := range found {
		c := view.Cause{Kind: k.kind, Workload: workloadName(k.owner), Pods: len(pods), Nodes: len(nodesUnder(pods)), Since: began[k]}
		c.Text = fmt.Sprintf("%s: %s on %s%s", c.Workload, prose.Plural(c.Pods, "pod"), prose.Plural(c.Nodes, "node"), causeText[c.Kind])
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b view.Cause) int {
		return cmp.Or(cmp.Compare(b.Pods, a.Pods), cmp.Compare(a.Workload, b.Workload), cmp.Compare(a.Kind, b.Kind))
	})
	return out
}
