package simulate

import (
	"context"
	"slices"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// ofKubelets relaxes the kubelets' own two limits on pulls.
func ofKubelets(spec *scenario.Spec) []relaxation {
	setting := parallelSetting(spec)
	return []relaxation{{
		limit:  "the kubelets' own pull rate limit (registryPullQPS)",
		change: "without it",
		advice: kubeletQPSAdvice(spec),
		apply:  eachPool(func(p *scenario.NodePool) { p.Kubelet.RegistryPullQPS = 0 }),
	}, {
		limit:  "the kubelet's queue, in which pulls wait for earlier ones",
		change: "with " + setting,
		advice: "configure the kubelets with " + setting,
		apply:  eachPool(pullInParallel),
	}}
}

// kubeletQPSAdvice says what to do about pulls that kubelets reject.
func kubeletQPSAdvice(spec *scenario.Spec) string {
	if slices.ContainsFunc(spec.NodePools, func(p scenario.NodePool) bool { return p.Kubelet.Provider == scenario.AKS }) {
		return "lower `maxPods` or pre-pull the images, because AKS has no setting for that limit"
	}
	return "raise `registryPullQPS` and `registryBurst` in the kubelet configuration, or pre-pull the images"
}

func pullInParallel(p *scenario.NodePool) {
	p.Kubelet.SerializeImagePulls = false
	p.Kubelet.MaxParallelImagePulls = 0
}

// parallelSetting returns the kubelet configuration that [pullInParallel] stands for. It is empty if no kubelet queues pulls.
func parallelSetting(spec *scenario.Spec) string {
	serial := slices.ContainsFunc(spec.NodePools, func(p scenario.NodePool) bool { return p.Kubelet.SerializeImagePulls })
	bounded := slices.ContainsFunc(spec.NodePools, func(p scenario.NodePool) bool { return p.Kubelet.MaxParallelImagePulls > 1 })
	switch {
	case serial && bounded:
		return "`serializeImagePulls: false` and no `maxParallelImagePulls`"
	case serial:
		return "`serializeImagePulls: false`"
	case bounded:
		return "no `maxParallelImagePulls`"
	}
	return ""
}

// withParallelPulls adds a remedy if a workload waits in the kubelet's queue. The longest wait may not show that: a small image
// behind one large image is minutes late, and the large one takes as long either way.
func withParallelPulls(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	baseline := r.Baseline()
	setting := parallelSetting(spec)
	if setting == "" || baseline.Troubled() { // among throttled pulls, any change favours some workloads by chance
		return r, nil
	}
	option := scenario.Option{Name: "parallel pulls", Action: "configure the kubelets with " + setting, Spec: *spec}
	eachPool(pullInParallel)(&option.Spec)
	outcome, err := runOnce(ctx, option, baseline.Name, o)
	if err != nil {
		return r, err
	}
	outcome.ParallelSetting = setting
	if r.ShowsQueueing(outcome) {
		r.Remedies = slices.Insert(slices.Clip(r.Remedies), 0, outcome) // it is less work than the others
	}
	return r, nil
}
