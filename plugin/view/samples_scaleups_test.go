package view

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/wording"
)

func growingStatus() Status {
	s := idleStatus()
	apart := wording.Unguarded(engine.UnguardedOnePodPerNode)
	s.ScaleUps = []ScaleUp{
		{
			Pool: "3f9a", Name: "spot", Account: "docker.io/anonymous", State: "MarksIgnored", NeedsAction: true, TimesIgnored: 2,
			Since: now.Add(-3 * time.Minute), Deadline: now.Add(37 * time.Minute), Namespace: "shop", Workload: "deploy/worker",
		},
		{
			Pool: "81c0", Name: "general", Account: "docker.io/anonymous", State: "NodesRequested", NeedsAction: true, Waiting: 40, Marked: 30,
			Since: now.Add(-5 * time.Second), Deadline: now.Add(20 * time.Second), Namespace: "shop", Workload: "deploy/web",
			Unguarded: []UnguardedPods{{Reason: "OnePodPerNode", Pods: 12, Namespace: "shop", Workload: "deploy/api", Cause: apart.Cause, Advice: apart.Advice}},
		},
	}
	return s
}

func sampleGuard() *ScaleUpGuard {
	apart := wording.Unguarded(engine.UnguardedOnePodPerNode)
	names := []string{"shop/api", "shop/edge", "shop/proxy", "shop/web"}
	return &ScaleUpGuard{
		Workloads: 16,
		Unguarded: []UnguardedWorkloads{{Reason: "OnePodPerNode", Workloads: len(names), Objects: names, Cause: apart.Cause, Advice: apart.Advice}},
		Unknown:   "cannot tell whether Pace sees an autoscaler: you may not get configmaps in kube-system",
	}
}

func unguardedDiagnosis() Diagnosis {
	d := quietDiagnosis()
	d.Guard = sampleGuard()
	return d
}

func unguardedNodesCheck() NodesCheck {
	c := sampleNodesCheck()
	c.Guard = sampleGuard()
	return c
}
