package report

import "slices"

// kubelets says what the kubelets' own limits do to the cluster without Pace, and what to do about them.
func (r Result) kubelets() []string {
	rejections := r.kubeletRefusals(r.Baseline(), nil)
	if rejections != "" && r.KubeletQPSAdvice != "" {
		rejections += " Pace does not pace that limit. " + capitalized(r.KubeletQPSAdvice) + "."
	}
	return nonEmpty(rejections, r.queueing())
}

// kubeletRefusals counts the pods that a CI system would report as failed, although they start in the end.
func (r Result) kubeletRefusals(p Policy, alone *Policy) string {
	effect := ". Many CI systems fail the task of such a pod."
	if r.NoJobs {
		effect = "."
	}
	refused := func(p Policy) string {
		return "reject a pull for " + countOf(p.KubeletRefusedPods, "pod") + " (registryPullQPS)"
	}
	differs := alone != nil && alone.KubeletRefusedPods != p.KubeletRefusedPods
	switch {
	case differs && p.KubeletRefusedPods == 0:
		return "Without " + r.displayName(p) + ", kubelets " + refused(*alone) + effect
	case differs:
		return "Kubelets " + refused(p) + ", and for " + Grouped(alone.KubeletRefusedPods) + " without " + r.displayName(p) + effect
	case p.KubeletRefusedPods > 0:
		return "Kubelets " + refused(p) + effect
	}
	return ""
}

// ShowsQueueing reports whether a run with parallel pulls shows that pods wait in the kubelets' queues.
func (r Result) ShowsQueueing(parallel Policy) bool {
	_, found := r.mostQueued(parallel)
	return !parallel.Troubled() && (found || r.isWorthIt(parallel, r.Baseline()))
}

// mostQueued returns the index of the workload that gains most from parallel pulls, if that is worth a sentence.
func (r Result) mostQueued(parallel Policy) (index int, found bool) {
	base := r.Baseline()
	most := max(worthwhile, r.longestWait(base)/10)
	for i, w := range parallel.Workloads {
		before := base.Workloads[i].ReadySeconds
		if before == nil || w.ReadySeconds == nil || *before-*w.ReadySeconds < most {
			continue
		}
		most = *before - *w.ReadySeconds
		index = i
		found = true
	}
	return index, found
}

// queueing names the workload that waits longest in a kubelet's queue, or is empty.
func (r Result) queueing() string {
	i := slices.IndexFunc(r.Remedies, func(p Policy) bool { return p.ParallelSetting != "" })
	if i < 0 {
		return ""
	}
	parallel := r.Remedies[i]
	base := r.Baseline()
	all := r.compare(parallel, base).time(r.measure())
	text := "Pulls wait in the kubelet's queue. With " + parallel.ParallelSetting + ", " + all + "."
	if index, found := r.mostQueued(parallel); found {
		w := parallel.Workloads[index]
		text = "The pulls of " + w.Name + " wait in the kubelet's queue, behind other images. With " + parallel.ParallelSetting + ", " +
			w.Name + " is ready after " + parallel.since(*w.ReadySeconds) + " instead of " + base.since(*base.Workloads[index].ReadySeconds) +
			", and " + all + "."
	}
	if parallel.KubeletRefusedPods > base.KubeletRefusedPods {
		text += " But kubelets then reject a pull for " + countOf(parallel.KubeletRefusedPods, "pod") + " (registryPullQPS)."
	}
	return text
}
