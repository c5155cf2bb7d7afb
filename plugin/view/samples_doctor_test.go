package view

import "time"

// sampleDiagnosis returns what doctor finds where a registry refuses pulls and nobody uses the pull secret.
func sampleDiagnosis() Diagnosis {
	return Diagnosis{
		Verdict: "RateLimited", Summary: "docker.io is throttling pulls: its pull rate limit is exhausted (20 pods, 20 nodes, 3 workloads)", Scope: "cluster", At: now,
		Cluster: DiagnosedCluster{
			Name: "prod-eu-1", Version: "v1.34.4", Nodes: 120, Controller: "absent",
			Architectures: []Counted{{"amd64", 114}, {"arm64", 6}},
			Runtimes: []RuntimeCost{
				{Runtime: "containerd://2.1.4", Nodes: 118, ColdPull: &Units{2, 2}, WarmAlways: &Units{}, OnThrottle: "up to 6 requests without a pause, ignoring Retry-After"},
				{Runtime: "rkt://1", Nodes: 2},
			},
		},
		Evidence: []Evidence{
			{Part: "pods", Count: 400}, {Part: "events", Count: 90, Oldest: now.Add(-time.Hour)}, {Part: "pullbudgets", Unread: "Pace is not installed"},
			{Part: "kubelets", Count: 2, Unread: "2 of 120 nodes were sampled, one from each pool"},
		},
		Waiting: []Waiting{},
		Pulling: Pulling{Pods: 20, Nodes: 20, Causes: []Cause{
			{Kind: "NewNodes", Workload: "logs/daemonset/agent", Pods: 10, Nodes: 10, Since: now.Add(-time.Hour), Text: "logs/daemonset/agent: 10 pods on 10 nodes (new nodes)"},
			{Kind: "Rollout", Workload: "shop/web", Pods: 10, Nodes: 10, Since: now.Add(-time.Hour), Text: "shop/web: 10 pods on 10 nodes (rollout)"},
		}},
		Held: []Counted{{"ImageFailing", 4}},
		Findings: []Finding{{
			Check: "throttled", Severity: "FAIL", Class: "Throttled", Limiter: "pull", Registry: "docker.io", Text: "docker.io is throttling pulls: its pull rate limit is exhausted", Now: true,
			From: now.Add(-66 * time.Minute), To: now.Add(-7 * time.Minute), Pods: 20, Nodes: 20, Workloads: 3, Namespaces: 2,
			Facts:   []Fact{{"kubelet says", "toomanyrequests: You have reached your unauthenticated pull rate limit.", "pods"}, {"whose bucket", "anonymous, according to the registry", "pods"}},
			Objects: []string{"shop/web", "billing/api"}, Fix: "use registry credentials or a mirror, or let Pace pace the pulls",
		}, {
			Check: "silently-anonymous", Severity: "WARN", Text: "no pod or ServiceAccount uses pull secret shop/hub, and 40 pods in the same namespace pull anonymously", Now: true, Pods: 40, Namespaces: 1,
			Facts: []Fact{}, Objects: []string{"shop/hub"}, Fix: "add the Secret to imagePullSecrets in the pods' ServiceAccount, so that new pods authenticate",
		}},
		Clear: []string{"dns", "tls"}, Unknown: []UnknownCheck{{"mirror-in-use", "the API server does not expose the nodes' mirror configuration"}},
		Replay: &DiagnosisReplay{
			Registry: "docker.io", Limit: 100, WindowSeconds: 3600, Pods: 120, Nodes: 40, Seed: 42, Assumed: []string{"the quota starts full, and no other client uses it"},
			AsItIs: &Replayed{Pulls: 120, Throttled: 1604, HalfReadySeconds: ptr(300.0), AllReadySeconds: ptr(3780.0), HorizonSeconds: 86400},
		},
		Upgrade: &Upgrade{Nodes: 40, Alone: &UpgradeRun{Refused: 900, HorizonSeconds: 86400}, Paced: &UpgradeRun{AllReadySeconds: ptr(9000.0), HorizonSeconds: 86400}},
		Fixes: []Fix{
			{Number: 1, Kind: "UseSecret", Title: "use the existing pull secret (1 patch)", Change: "kubectl patch serviceaccount default -n shop\n", Replay: &Replayed{Pulls: 120, HalfReadySeconds: ptr(60.0), AllReadySeconds: ptr(180.0), HorizonSeconds: 86400}},
			{Number: 2, Kind: "Pin", Title: "set imagePullPolicy to IfNotPresent", Change: "kubectl patch\n"},
			{Number: 3, Kind: "Pace", Title: "let Pace keep pulls from docker.io within the rate limit, and change nothing else", Change: "kind: PullBudget\n", Replay: &Replayed{Pulls: 100, HalfReadySeconds: ptr(300.0), HorizonSeconds: 86400}},
		},
	}
}

// narrowDiagnosis returns the diagnosis of one workload whose password is refused.
func narrowDiagnosis() Diagnosis {
	d := sampleDiagnosis()
	d.Verdict, d.Summary = "NotRateLimiting", "pulls of deploy/billing are failing, but not because of a registry's rate limit. Pulling from docker.io failed: the registry rejects the credentials, or the image is private (11 pods, 9 nodes, 1 workload)"
	d.Scope, d.Namespace, d.Replay, d.Fixes, d.Upgrade = "deploy/billing", "billing", nil, nil, nil
	d.Findings = []Finding{{Check: "auth", Severity: "FAIL", Class: "Auth", Registry: "docker.io", Text: "pulling from docker.io failed: the registry rejects the credentials, or the image is private", Now: true,
		Pods: 11, Nodes: 9, Workloads: 1, Namespaces: 1, Facts: []Fact{{"kubelet says", "401 Unauthorized", "pods"}}, Objects: []string{"billing/billing"}, Fix: "renew the pull secret"}}
	d.Pulling = Pulling{Causes: []Cause{}}
	return d
}

// quietDiagnosis returns the diagnosis of a healthy cluster.
func quietDiagnosis() Diagnosis {
	d := sampleDiagnosis()
	d.Verdict, d.Summary, d.Findings, d.Fixes, d.Replay, d.Pulling = "Healthy", "no pull is failing, and no problems were found", nil, nil, nil, Pulling{}
	d.Held = nil
	d.Cluster.Controller = "working"
	return d
}
