package view

func enforcingMode() Mode {
	effects := &Effects{
		Registries: []string{"docker.io", "ghcr.io"}, MaxHoldSeconds: 86400, DeleteFirst: "SurgeOnly", Steers: true, RequestsNodes: true,
		Evicts: true, HoldsNodes: true, NodeHoldSeconds: 600,
	}
	policy := PolicyMode{Name: "default", Mode: "Enforce", Previous: "Shadow", Namespaces: []string{"shop", "web"}, Effects: effects}
	return Mode{Requested: "Enforce", Result: ModeDone, ControllerWorks: true, Policies: []PolicyMode{policy}}
}

func managedMode() Mode {
	manager := &PolicyManager{Tool: "Argo CD", Object: "Application pace", Field: ChartModeValue, Suspend: "argocd app set pace --sync-policy none"}
	policy := PolicyMode{Name: "default", Mode: "Enforce", Namespaces: []string{"shop", "web"}, Manager: manager}
	return Mode{Requested: "Shadow", Result: ModeManaged, ControllerWorks: true, Policies: []PolicyMode{policy}, Held: &Holds{Pods: 37, Nodes: 3, Deployments: 2}}
}
