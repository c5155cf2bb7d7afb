package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Blocked lists the workloads that cannot start while registries are down, those with most waiting pods first; namespace ""
// is all. It reads pods only during an outage, because a large cluster has tens of thousands.
func Blocked(ctx context.Context, c client.Reader, namespace string, budgets []v1alpha1.PullBudget) ([]view.Blocked, error) {
	down := lists.Filter(budgets, func(b v1alpha1.PullBudget) bool {
		return slices.ContainsFunc(b.Status.Accounts, func(a v1alpha1.AccountStatus) bool { return a.OpenFor().OfRoute() })
	})
	if len(down) == 0 {
		return nil, nil
	}
	workloads := map[[2]string]view.Blocked{}
	err := Each(ctx, c, &corev1.PodList{}, func(pod *corev1.Pod) {
		next, blocked := blockedPod(pod, down)
		if !blocked {
			return
		}
		key := [2]string{next.Namespace, next.Workload}
		next.Waiting += workloads[key].Waiting
		next.Always = next.Always || workloads[key].Always
		workloads[key] = next
	}, client.InNamespace(namespace))
	if err != nil {
		return nil, fmt.Errorf("listing pods: %w", err)
	}
	return slices.SortedFunc(maps.Values(workloads), func(a, b view.Blocked) int {
		return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Workload, b.Workload))
	}), nil
}

// blockedPod reports whether a pod waits for a registry that is down, or would have to after a restart.
func blockedPod(pod *corev1.Pod, down []v1alpha1.PullBudget) (view.Blocked, bool) {
	if pod.DeletionTimestamp != nil || inspect.Finished(pod) || inspect.PullsFirst(pod) {
		return view.Blocked{}, false
	}
	out := view.Blocked{Namespace: pod.Namespace, Workload: OwnerOf(pod)}
	held := gate.Gated(pod) && HoldOf(pod).Reason == string(core.BreakerOpen)
	failing := inspect.Failing(pod)
	for _, pull := range inspect.Pulls(&pod.Spec) {
		if !slices.ContainsFunc(down, func(b v1alpha1.PullBudget) bool { return ruleset.Covers(b, pull.Host) }) {
			continue
		}
		out.Registry = pull.Host
		out.Always = out.Always || pull.Always
		if held || slices.ContainsFunc(failing, func(f inspect.PullFailure) bool { return f.Image == pull.Image }) {
			out.Waiting = 1
		}
	}
	return out, out.Always || out.Waiting > 0
}
