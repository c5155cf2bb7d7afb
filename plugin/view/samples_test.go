package view

import "time"

func ptr[T any](v T) *T { return &v }

func alive() Controller {
	return Controller{Installed: true, Heartbeat: now.Add(-4 * time.Second), Image: "ghcr.io/pullpace/pacer@sha256:9f2c41", Ready: 2, Wanted: 2}
}

func soon() Window { return Window{From: now.Add(21 * time.Minute), To: now.Add(42 * time.Minute)} }

// chargedBudgets returns an account that Pace no longer reads, because the registry charges for readings.
func chargedBudgets() Budgets {
	b := sampleBudgets().Items[0]
	b.Grade, b.Held, b.Forecast, b.ProbesChargedSince = "Stale", 0, Window{}, now.Add(-time.Minute)
	b.Problems = []Condition{{Type: "Reading", Reason: "ProbesCharged", Message: "docker.io/anonymous: this registry counts HEAD requests against the quota, so Pace stopped probing it"}}
	return Budgets{Controller: alive(), Items: []Budget{b}}
}

func sampleBudgets() Budgets {
	return Budgets{Controller: alive(), Items: []Budget{{
		Name: "hub", Registry: "docker.io", Account: "docker.io/anonymous", Held: 20, Demand: 30, Identity: "Anonymous", SeenAs: "203.0.113.42",
		Limit: ptr[int64](100), WindowSeconds: 3600, Remaining: ptr[int64](58),
		Available: map[string]int64{"node-critical": 58, "serving": 58, "rollout": 50, "batch": 40, "ci": 40},
		Reserved:  3, UngatedDemand: 1, OthersPerHour: "9", Forecast: soon(),
		Flow: Flow{AskedPerHour: "61.00", GivenPerHour: "100.00", OverSeconds: 6 * 3600}, Share: "0.5 of the remaining quota",
		PerPull: []Charge{{Host: "docker.io", Manifests: 2, Mean: "1.00", Samples: 131}, {Host: "cache.corp", Manifests: 1, Mean: "0.00", Samples: 9}}, ReadAt: now.Add(-12 * time.Second), Grade: "OK",
		Spent: []Spent{{End: now.Add(-time.Minute), Units: 22}, {End: now, Units: 11}},
		Window: &Usage{Used: 42, NotThisCluster: ptr[int64](9), UnderWay: 4, Namespaces: []NamespaceUse{
			{"ci", 22, []WorkloadUse{{"Job/nightly", 20, 0}, {"Pod/build-7", 2, 0}}}, {"shop", 11, []WorkloadUse{{"Deployment/api", 11, 4}}},
		}},
		Day: &Usage{Used: 125, NotThisCluster: ptr[int64](24), Unnamed: 8, Namespaces: []NamespaceUse{
			{"ci", 60, []WorkloadUse{{"Job/nightly", 60, 0}}}, {"shop", 33, []WorkloadUse{{"Deployment/api", 29, 12}, {"Deployment/web", 4, 0}}},
		}},
		// A mirror pulls once for each workload. Of 60 pulls it saves 59, of 29-12=17 it saves 16, of 4 it saves 3.
		WouldSave: []Saving{{By: SavedByMirror, Units: 78}, {By: SavedByLogin, Units: 24}, {By: SavedByPolicy, Units: 12, Namespace: "shop", Workload: "Deployment/api"}},
	}, {
		Name: "busy", Registry: "docker.io", Account: "docker.io/busy", Identity: "Credentials", Grade: "OK", Limit: ptr[int64](100), WindowSeconds: 3600, Remaining: ptr[int64](0),
		ReadAt: now.Add(-5 * time.Second), Mirrors: []string{"mirror.corp"}, Window: &Usage{Used: 100, NotThisCluster: ptr[int64](100), Namespaces: []NamespaceUse{}},
		Flow:     Flow{AskedPerHour: "150.00", GivenPerHour: "100.00", OverSeconds: 6 * 3600, HopelessSince: now.Add(-time.Hour)},
		Problems: []Condition{{Type: "Sufficient", Reason: "Hopeless", Message: "docker.io/busy: workloads need 150.00 pulls per hour, and the rate limit allows 100.00 (over the last 6h0m0s). Waiting cannot help, so nothing is held until demand falls"}},
	}, {
		Name: "silent", Registry: "docker.io", Account: "docker.io/silent", Identity: "Credentials", SeenAs: "acme", Grade: "OK", Doubt: "Unseen",
		Limit: ptr[int64](200), WindowSeconds: 3600, Remaining: ptr[int64](200), ReadAt: now.Add(-5 * time.Second),
		Problems: []Condition{{Type: "Reading", Reason: "IdentityMismatch", Message: "docker.io/silent: pulls are anonymous: they do not reduce this account's quota, so the pull secrets are not being used. If a mirror serves the pulls, list it in spec.mirrors"}},
	}, {
		Name: "ghcr", Registry: "ghcr.io", Identity: "Anonymous", Grade: "Never", ReadAt: now.Add(-40 * time.Second),
		Problems: []Condition{{Type: "Reading", Reason: "NoLimit", Message: "ghcr.io/anonymous reports no rate limit, so nothing is held"}},
	}, {
		Name: "ecr", Registry: "1.dkr.ecr.eu-west-1.amazonaws.com", Identity: "NodeCredentials", Grade: "OK", Limit: ptr[int64](20), Remaining: ptr[int64](0),
		Breaker: Breaker{State: "paused", Cause: "a pull was throttled (429)", Until: now.Add(time.Minute)},
	}}}
}

func sampleAudit() Audit {
	return Audit{Checked: 41, Running: 42, Unsure: []UnsureImage{{"quay.io/acme/x:1", "there is no PullBudget for quay.io, so Pace does not check it"}}, Images: []LostImage{{
		Image: "docker.io/bitnami/redis:7.0", Why: "NotFound", Text: "the registry does not have that image or tag", Since: now.Add(-26 * time.Hour), Always: true,
		Workloads: []string{"shop/deploy/cart"}, Nodes: []string{"worker-3"}, Remedy: "fix the reference or push the image",
		Save: "podman save -o image.tar docker.io/bitnami/redis:7.0",
	}, {
		Image: "docker.io/acme/old:1", Why: "OldImage", Text: "this node's container runtime no longer supports the image's format",
		Workloads: []string{"a/deploy/one", "b/deploy/two", "c/deploy/three", "d/deploy/four"}, Nodes: []string{"worker-1", "worker-2"}, Remedy: "rebuild and push the image. Nodes with containerd 1 can run it only until they are upgraded",
		Save: "ctr -n k8s.io images mount docker.io/acme/old:1 /mnt && tar -C /mnt -cf files.tar .",
	}}}
}

func sampleCost() Cost {
	return Cost{
		Namespace: "shop", Workload: "deploy/api", Replicas: 80, Pods: 80, Source: "controller", Verdict: "hold", Reason: "WaitingForBudget",
		Images: []Image{
			{Image: "docker.io/acme/api:2.4.1", Account: "docker.io/anonymous", ColdNodes: Units{80, 80}, Units: Units{80, 80}},
			{Image: "docker.io/envoyproxy/envoy", Account: "docker.io/anonymous", ColdNodes: Units{0, 2}, Units: Units{0, 2}, Why: "some nodes list only their 50 largest images"},
		},
		Accounts: []Account{{Name: "docker.io/anonymous", Needs: Units{80, 82}, Free: ptr[int64](50), ReadAt: now.Add(-12 * time.Second),
			Limit: 100, WindowSeconds: 3600, SeenAs: "203.0.113.42", More: soon()}},
		Class: "rollout", Nodes: 117, Finish: soon(), HoldUntil: now.Add(24 * time.Hour), Gated: 450, MaxGated: 500,
		Breaks: []Clock{
			{Name: "helm --wait", Limit: "5m0s", Breaks: "yes", Why: "Helm uses that timeout by default. Set --timeout 45m. After a timeout, --rollback-on-failure (--atomic) rolls back the release"},
			{Name: "progressDeadlineSeconds", Limit: "10m0s", Breaks: "no", Why: "Pace extends this deadline while pods are held"},
		},
		Surge:  20,
		Quotas: []Quota{{"compute", "pods", "20", "92", "150", true}, {"compute", "requests.cpu", "10", "45", "50", false}},
	}
}

// recreateCost returns the price of pods that Pace never holds.
func recreateCost() Cost {
	c := sampleCost()
	c.NotHeld, c.HoldUntil, c.Quotas = "Recreate", time.Time{}, nil
	return c
}

func cheapCost() Cost {
	c := sampleCost()
	c.Verdict, c.Reason, c.Finish, c.Breaks = "allow", "", Window{}, nil
	c.Accounts = []Account{{Name: "docker.io/anonymous", Needs: Units{80, 82}, Free: ptr[int64](90), ReadAt: now}, {Name: "ghcr.io/anonymous", Unlimited: true}}
	return c
}

// followingCost returns the price of pods that join nodes with their image.
func followingCost() Cost {
	c := cheapCost()
	c.Images, c.Quotas, c.MaxGated = c.Images[:1], nil, 0
	c.Images[0].Units, c.Accounts[0].Needs = Units{3, 3}, Units{3, 3}
	c.Pulls, c.Alone, c.Placement = &Units{3, 3}, &Units{80, 80}, "3 pulls instead of 80: 77 pods join nodes that have the image"
	return c
}

func clientCost() Cost {
	c := sampleCost()
	c.Source, c.Verdict, c.Finish, c.HoldUntil, c.Quotas, c.MaxGated = "client", "unknown", Window{}, time.Time{}, nil, 0
	c.Accounts = []Account{{Name: "docker.io", Needs: Units{80, 82}}}
	c.Unknown = []string{"the remaining quota, because no controller is probing the registry"}
	return c
}

// guarding returns a failsafe that works.
func guarding() Failsafe { return Failsafe{Replicas{1, 1}, now.Add(-8 * time.Second)} }

func sampleStatus() Status {
	return Status{
		Controller: alive(), Failsafe: guarding(), Webhook: true,
		Policies: []Policy{{"default", "Enforce", 500}}, Namespaces: []string{"billing", "shop"},
		Held: []HeldGroup{{
			Namespace: "shop", Workload: "deploy/api", Pods: 20, Reason: "WaitingForBudget", Message: "Docker Hub has 8 pulls left; needed: up to 30 pulls for 20 pods",
			Since: now.Add(-21 * time.Minute), Until: now.Add(55 * time.Minute), Expected: soon(),
		}},
		HeldNodes: []HeldNode{{Name: "node-7", Reason: "WaitingForBudget", Message: "Docker Hub has 8 pulls left; needed: up to 12 pulls for 1 node", Since: now.Add(-time.Minute), Until: now.Add(9 * time.Minute)}},
		Accounts:  sampleBudgets().Items,
		Gate:      Gate{State: GateActive, Reason: "Proven", Message: "a dry-run pod was gated in 7 ms", AskedAt: now.Add(-40 * time.Second)},
		Slipped:   Slipped{Pods: 7, Newest: []string{"shop/api-7d9f8c6b5-1", "shop/api-7d9f8c6b5-2"}},
		Problems:  []Condition{{Type: "Ready", Reason: "Invalid", Message: "reading PacePolicy \"old\": spec.mode"}},
		Unknown:   []string{`held nodes: forbidden: user "kim" cannot list nodes in the whole cluster; nothing was changed. Ask an administrator for that permission`},
		AtRisk:    AtRisk{Workloads: 1, Worst: riskyStatus().AtRisk.Worst[:1]},
		Crowded:   Crowded{Workloads: 1, Worst: []Crowd{{Namespace: "shop", Workload: "deploy/web", Pods: 8, Fullest: 4, Nodes: 2, Spread: 6}}},
	}
}

func idleStatus() Status {
	return Status{Controller: alive(), Failsafe: guarding(), Webhook: true, Policies: []Policy{{"default", "Shadow", 500}}}
}

// riskyStatus returns a status with every kind of risk.
func riskyStatus() Status {
	s := idleStatus()
	refill := now.Add(25 * time.Minute)
	s.AtRisk = AtRisk{Workloads: 6, Worst: []Risk{
		{Namespace: "shop", Workload: "deploy/web", Node: "node-1", Waiting: 5, Pods: 8, ImageNodes: 2, ImageOn: []string{"node-1", "node-2"}, Account: "docker.io/anonymous", Need: 1, Expected: Window{From: refill, To: refill}},
		{Namespace: "shop", Workload: "deploy/api", Node: "node-4", Waiting: 4, Pods: 4, ImageNodes: 40, ImageOn: []string{"node-1", "node-2", "node-3"}, Account: "docker.io/anonymous", Need: 2, Free: 1, Expected: soon()},
		{Namespace: "billing", Workload: "statefulset/db", Node: "node-3", Waiting: 1, Pods: 1, ImageNodes: 1, ImageOn: []string{"node-3"}, Account: "quay.io/acme", Need: 1},
		{Namespace: "billing", Workload: "deploy/mail", Node: "node-3", Waiting: 1, Pods: 1, ImageNodes: 1, ImageOn: []string{"node-3"}, Account: "quay.io/acme", Need: 1},
	}}
	return s
}

func brokenStatus() Status {
	s := sampleStatus()
	s.Gate = Gate{State: GateBroken, Reason: "NotCalled", Message: "a dry-run pod was not gated after 2001 ms: the webhook timed out, or the API server cannot reach or does not trust it", AskedAt: now.Add(-3 * time.Second)}
	return s
}

func deadStatus() Status {
	s := sampleStatus()
	s.Controller.Heartbeat = now.Add(-time.Hour)
	s.Gate.AskedAt = s.Controller.Heartbeat
	s.Failsafe = Failsafe{Replicas{0, 1}, now.Add(-time.Hour)}
	return s
}

func guardedStatus() Status {
	s := deadStatus()
	s.Failsafe = guarding()
	return s
}

func unguardedExplanation() Explanation {
	e := sampleExplanation()
	e.Failsafe = &Failsafe{}
	return e
}

func sampleExplanation() Explanation {
	return Explanation{
		Namespace: "shop", Object: "pod/api-7d9f8c6b5-x2lqp", Answer: "Held", Reason: "WaitingForBudget",
		Meaning: "the registry's rate limit is exhausted", Message: "Docker Hub's rate limit is exhausted; needed: up to 1 pull for 1 pod",
		Remedy: "wait until the time shown, use credentials or a mirror, or move to the front of the queue: `kubectl pace expedite --reason`", Since: now.Add(-21 * time.Minute), Until: now.Add(time.Hour), Expected: soon(), Workload: "deploy/api", Decision: "5c1e",
		Accounts: []Account{{Name: "docker.io/anonymous", Needs: Units{1, 1}, Free: ptr[int64](0), ReadAt: now.Add(-9 * time.Second), More: soon()}},
		History:  []Entry{{At: now.Add(-21 * time.Minute), Reason: "WaitingForBudget", Note: "held"}},
		Groups:   sampleStatus().Held, Failsafe: ptr(guarding()), Unknown: []string{`events: forbidden: user "kim" cannot list events in namespace shop; nothing was changed. Ask an administrator for the role view, or for that permission`},
	}
}

// pausedExplanation returns a pod that waits because failing pulls have paused the account.
func pausedExplanation() Explanation {
	e := sampleExplanation()
	e.Reason, e.Meaning, e.Remedy = "BreakerOpen", "pulls are failing, so the registry's circuit breaker is open", "Pace retries with one pod, and `kubectl pace budget` shows when. To continue now: `kubectl pace resume budget/NAME --reason`"
	e.Message = "docker.io/anonymous is paused: a pull was throttled (429)"
	e.Accounts[0].Breaker = Breaker{State: "paused", Cause: "a pull was throttled (429)", Until: now.Add(40 * time.Second)}
	return e
}

// failingExplanation returns a pod that was released but whose image does not exist.
func failingExplanation() Explanation {
	return Explanation{
		Namespace: "shop", Object: "pod/api-1", Answer: "Released", Reason: "Budget", Decision: "d7", Workload: "deploy/api", Meaning: "there is enough quota for its pulls",
		Failing: []FailingPull{{
			Container: "api", Image: "docker.io/acme/api:2.4.9", Class: "NotFound", Words: `failed to resolve image: docker.io/acme/api:2.4.9: not found`,
			Text: "the registry does not have that image or tag", Pauses: "this revision", Remedy: "fix the reference or push the image", Pods: 1,
		}, {
			Container: "proxy", Image: "docker.io/envoyproxy/envoy:1", Class: "Throttled", Kind: "Pull", Also: "Auth", Words: "429 Too Many Requests\n\x1b[2Jtoomanyrequests",
			Text: "the registry returned 429, because one of its rate limits was exceeded", Pauses: "the account", Remedy: "wait, because pulls resume automatically. To get more quota, use credentials or a mirror, or pin images. See `kubectl pace budget`", Pods: 4,
		}},
		Accounts: []Account{{Name: "docker.io/anonymous", Free: ptr[int64](0), ReadAt: now.Add(-9 * time.Second), Breaker: Breaker{State: "trying one", Cause: "a pull was throttled (429)"}}},
	}
}

func sampleRollout() Rollout {
	return Rollout{
		Namespace: "shop", Workload: "deploy/api", From: "41", To: "42", State: HeldState,
		Images:   []ImageChange{{"api", "docker.io/acme/api:2.4.0", "docker.io/acme/api:2.4.1"}},
		Replicas: 80, Ready: 80, Least: 60, New: Progress{Ready: 50, Held: 20, ToCome: 10}, OldReady: 30,
		Reason: "WaitingForBudget", Message: "Docker Hub's rate limit is exhausted; needed: up to 30 pulls for 20 pods", Until: now.Add(time.Hour), Next: soon(),
		Accounts: []Account{{Name: "docker.io/anonymous", Free: ptr[int64](0), ReadAt: now.Add(-9 * time.Second)}},
		Errors:   Failures{Throttled: 1, Pull: 2}, Started: now.Add(-200 * time.Second), At: now,
	}
}

func doneRollout() Rollout {
	r := sampleRollout()
	r.State, r.New, r.OldReady, r.Reason, r.Next = Done, Progress{Ready: 80}, 0, "", Window{}
	r.Errors, r.HeldMax = Failures{}, 26*time.Minute+12*time.Second
	return r
}

func sampleCheck() Check {
	return Check{Decision: "hold", Reason: "WaitingForBudget", RetryAfterSeconds: 1260, Need: Units{80, 82}, Free: ptr[int64](50), Expected: soon(),
		Namespace: "shop", Workload: "deploy/api", Message: "Docker Hub has 50 pulls left; needed: up to 82 pulls for 80 pods"}
}

func sampleOrder() Order {
	return Order{Verb: "release", Reason: "the shop is down", By: "kim@example.com", DryRun: true, Objects: []Ordered{
		{Namespace: "shop", Object: "deploy/api", Change: "released", Note: "20 held pods"}, {Object: "budget/hub", Change: "unchanged"},
	}}
}

func sampleInstall() Install {
	return Install{Server: "v1.37.2", Image: "ghcr.io/pullpace/pacer:v0.3.0", Mode: "Shadow", Objects: []Applied{
		{Kind: "Namespace", Name: "pullpace-system", Change: "created"},
		{Kind: "Deployment", Namespace: "pullpace-system", Name: "pacer", Change: "configured"},
	}, Controller: Replicas{2, 2}, Apart: Apart{2, 2}, Failsafe: Replicas{1, 1}, ImageApart: true,
		Proof: Proof{7, 2, "Ignore", 10250}, Notes: []string{"the installed image is kept; --push, --load or --image replaces it"},
		Found: &Found{Pods: 2790, Registries: 3, Budgets: []FoundBudget{
			{Name: "docker-hub", Registry: "docker.io", Pods: 2600, Change: "created"},
			{Name: "docker-hub-hub", Registry: "docker.io", Identity: "Credentials", Pods: 80, Change: "created"},
			{Name: "quay", Registry: "quay.io", Pods: 190, Change: "kept", Why: "If this registry requires credentials, Pace cannot read its rate limit. To provide them, set spec.credentials."},
		}}}
}

// shownInstall returns a dry run.
func shownInstall() Install {
	i := sampleInstall()
	i.DryRun, i.Controller, i.Failsafe, i.Notes, i.Apart, i.Proof = true, Replicas{}, Replicas{}, nil, Apart{}, Proof{}
	i.Found = &Found{Pods: 7, Registries: 1, Budgets: []FoundBudget{{Name: "ghcr", Registry: "ghcr.io", Pods: 7, Change: "would create",
		Manifest: "apiVersion: pullpace.dev/v1alpha1\nkind: PullBudget\nmetadata:\n  name: ghcr\nspec:\n  registry: ghcr.io\n"}}}
	return i
}

func sampleUninstall() Uninstall {
	return Uninstall{Released: 20, Restored: 1, Untainted: 1, Stripped: 7,
		Deleted:  []Applied{{Kind: "Deployment", Namespace: "pullpace-system", Name: "pacer", Change: "deleted"}},
		Searched: Searched{Nodes: 120, Pods: 4310, Workloads: 388}, Kept: Kept{CRDs: 3, Budgets: 4, Policies: 1}}
}

func leftUninstall() Uninstall {
	u := sampleUninstall()
	u.Left, u.Notes = Left{Gates: 1}, []string{`pod shop/api-1: forbidden: user "kim" cannot patch pods in namespace shop`}
	return u
}

func sampleShadow() Shadow {
	return Shadow{
		Policies: []string{"default"}, Watching: []string{"default"}, Since: now.Add(-24 * time.Hour), Namespaces: 2,
		Pods: 37, Rollouts: 4, LongestSeconds: 1320, LongestWorkload: "shop/deploy/api", Throttled: 1912, Saved: 1910, HeldForNothing: 1, Paged: 2,
		Holds: []ShadowHold{{Policy: "default", Namespace: "shop", Workload: "deploy/api", Pods: 12, Reason: "WaitingForBudget",
			Message: "Docker Hub's rate limit is exhausted; needed: up to 12 pulls for 12 pods", Since: now.Add(-5 * time.Minute), Expected: soon()}},
		Workloads: []ShadowWorkload{{"shop", "deploy/api", 30}, {"shop", "deploy/web", 7}},
	}
}

func sampleReplay() Replay {
	return Replay{
		File: "decisions.jsonl", Recorded: "v0.3.0", Replayed: "v0.3.0", Calls: 9412, Starts: 1, Decisions: 1204,
		From: now.Add(-4*time.Minute - 31*time.Second), To: now,
		Limits: []ReplayLimit{
			{Account: "docker.io/anonymous", Limit: 100, WindowSeconds: 21600, Readings: 812, Rules: []ReplayRule{
				{"RollingLog", 0.984}, {"FixedWindow", 0.016}, {"TokenBucket", 0}, {"SlidingCounter", 0}}},
			{Account: "quay.io/anonymous", Limit: 20, WindowSeconds: 60, Readings: 1},
		},
	}
}

func differingReplay() Replay {
	r := sampleReplay()
	r.Replayed, r.Decisions, r.Ended = "v0.4.0", 17, "the trace has reached 67108864 bytes"
	head := `{"id":"81ba7fd2","at":"2026-03-02T14:06:02Z","holds":[{"group":"shop/api","count":20,"reason":"WaitingForBudget","need":20,"free":`
	r.Difference = &ReplayDifference{
		Decision: 17, At: now.Add(-238 * time.Second), Byte: len(head), Recorded: head + `0,"ahead":0}]}`, Replayed: head + `1,"ahead":0}]}`,
	}
	return r
}

func samplePrediction() Prediction {
	value := func(v float64) *float64 { return &v }
	return Prediction{
		File: "run.jsonl", Recorded: "v0.3.0", Cluster: "v1.37.2", Scenario: "fidelity", Policy: "none", Replications: 200, Seed: 1, Pods: 24,
		Rows: []PredictionRow{
			{Metric: "unitsCharged", Predicted: value(24), Min: value(24), Max: value(24)},
			{Metric: "pulls", Actual: value(24), Predicted: value(24), Min: value(24), Max: value(24), Error: value(0), Within: true},
			{Metric: "throttledAttempts", Actual: value(1024), Predicted: value(1000), Min: value(980), Max: value(1010), Error: value(-24)},
			{Metric: "podReadySeconds.p50", Actual: value(16.01), Predicted: value(18.05), Min: value(15.9), Max: value(19.5), Error: value(2.04), Within: true},
			{Metric: "podReadySeconds.max", Actual: value(46.5)},
		},
	}
}
