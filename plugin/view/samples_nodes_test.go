package view

import "time"

// sampleNodeCost returns the price of a scale-up that needs more than is free.
func sampleNodeCost() NodeCost {
	return NodeCost{
		NodePool: "general", By: "Karpenter NodePool", Present: 117, Nodes: 40, Room: ptr[int64](30), Source: "client, free units by the controller",
		Verdict: "hold", Reason: "WaitingForBudget", Now: ptr[int32](16), Binds: "docker.io/anonymous",
		Images: []NodeImage{
			{Image: "docker.io/acme/agent:1", Workloads: []string{"DaemonSet logs/agent"}, Account: "docker.io/anonymous", ColdNodes: Units{40, 40}, Units: Units{40, 40}},
			{Image: "docker.io/acme/init:1", Workloads: []string{"DaemonSet logs/agent", "DaemonSet net/cni", "DaemonSet net/dns"}, Account: "docker.io/anonymous", ColdNodes: Units{0, 40}, Units: Units{0, 80}, Why: "not known whether nodes of the pool are born with it"},
			{Image: "ghcr.io/acme/dns:2", Workloads: []string{"DaemonSet net/dns"}, ColdNodes: Units{40, 40}, Why: "no PullBudget paces it"},
		},
		Accounts:    []Account{{Name: "docker.io/anonymous", Needs: Units{40, 120}, Free: ptr[int64](50), ReadAt: now, More: soon()}},
		WaitingPods: 3, Finish: soon(), Unknown: []string{"which PullBudgets apply to which namespace, because you lack the permission to list namespaces"},
	}
}

// paidNodeCost returns a scale-up that the limit pays for.
func paidNodeCost() NodeCost {
	c := sampleNodeCost()
	c.Verdict, c.Reason, c.Binds, c.Finish, c.WaitingPods, c.Room, c.Unknown = "allow", "", "", Window{}, 0, nil, nil
	c.Now, c.Accounts[0].Free = ptr[int32](40), ptr[int64](500)
	return c
}

// unknownNodeCost returns a price without a controller.
func unknownNodeCost() NodeCost {
	c := paidNodeCost()
	c.Verdict, c.Source, c.Now, c.Accounts = "unknown", "client", nil, []Account{{Name: "docker.io/anonymous", Needs: Units{40, 120}}}
	c.Unknown = []string{"the remaining quota, because no controller is probing the registry"}
	return c
}

func sampleNodesCheck() NodesCheck {
	return NodesCheck{Decision: "hold", Reason: "WaitingForBudget", RetryAfterSeconds: 1260, Need: Units{40, 120}, Free: ptr[int64](50), Expected: soon(),
		Pool: "general", Nodes: 40, Now: ptr[int32](16), Binds: "docker.io/anonymous", Unknown: []string{"which PullBudgets apply to which namespace, because you lack the permission to list namespaces"}}
}

func blockedUninstall() Uninstall {
	return Uninstall{Blockers: Blockers{
		Blocked: []string{"NodePool general declares the startup taint pullpace.dev/held, so without Pace its new nodes stay unschedulable. Removing the taint makes its nodes drift (12), and Karpenter then replaces them unless a disruption budget prevents it"}, Edits: []string{"kubectl patch nodepool general --type json -p '[]'", "kubectl delete mutatingadmissionpolicy x"},
		Later: []string{"NodePool general: remove the disruption budget when its 12 nodes may be replaced"}, Unknown: []string{"whether kubelets register with the taint, because reading their configuration requires the get permission on nodes/proxy"}, FailsafeFrees: true,
	}}
}

// plannedUpgrade returns an upgrade of six nodes. The limit pays for two of them now.
func plannedUpgrade() NodeCost {
	return NodeCost{
		NodePool: "general", By: "label eks.amazonaws.com/nodegroup", Present: 6, Nodes: 6, Upgrade: true, MovingPods: 12, Verdict: "hold", Now: ptr[int32](2), Finish: soon(),
		Accounts: []Account{{Name: "docker.io/anonymous", Needs: Units{12, 12}, Free: ptr[int64](4), ReadAt: now, More: soon()}},
		Steps:    []UpgradeStep{{Nodes: 2, Verdict: "allow"}, {Nodes: 6, Verdict: "hold", Ready: soon()}}, Simulated: &Upgrade{Not: "the simulator needs longer than 4s; use `kubectl pace simulate import` to run it separately"},
	}
}

// stoppedUpgrade returns an upgrade that somebody stopped: two nodes are done, and two are left.
func stoppedUpgrade() NodesUpgrade {
	return NodesUpgrade{NodePool: "general", State: PausedState, Started: now.Add(-20 * time.Minute), At: now, Nodes: []OldNode{
		{Name: "node-1", State: NodeGone}, {Name: "node-2", State: NodeEmpty},
		{Name: "node-3", State: NodeWaiting, Why: "no new node has capacity for pod shop/api-7d9", NoRoom: true}, {Name: "node-4", State: NodeBringing},
	}}
}
