package simulate_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/scenario"
)

// Ten services need 280 pulls if they spread, and Docker Hub allows 100.
const tenServicesGrow = `workloads: [{name: web, count: 10, replicas: 4}],
	timeline: [{at: 0s, addNodes: {pool: general, count: 140}}, {at: 0s, scale: {workload: web, replicas: 32}}]`

func TestTheProposedPatchDoesWhatTheAnswerSays(t *testing.T) {
	t.Parallel()
	s := withSpec(t, "nodePools: [{name: general, nodes: 20, podsPerNode: 3}], "+tenServicesGrow)
	r := run(t, s, simulate.Options{Trials: simulate.CheapTrials, PolicyName: "shop"})
	better := r.BetterPolicy()
	if better == nil || !strings.HasPrefix(better.Command, "kubectl patch pacepolicy shop --type merge -p '"+better.Patch) {
		t.Fatalf("with the defaults, the longest wait is %v s, and the advice is %+v", *r.Main().PodReadySeconds.Max, better)
	}
	var patched v1alpha1.PacePolicy
	if err := json.Unmarshal([]byte(better.Patch), &patched); err != nil {
		t.Fatal(err)
	}
	s.Spec.Policies[1].Pace = &scenario.Pace{Policy: patched.Spec}
	s.Spec.Seed = 77 // the search has not seen it
	after := run(t, s, simulate.Options{Trials: simulate.CheapTrials})
	if wait := *after.Main().PodReadySeconds.Max; wait > 300 || after.BetterPolicy() != nil {
		t.Errorf("with %s, the longest wait is %v s, and the advice is %+v", better.Patch, wait, after.BetterPolicy())
	}
}

// Each of 140 new nodes needs its own pull for the DaemonSet, whatever the policy.
func TestNoPolicyIsProposedWhereNoneHelps(t *testing.T) {
	t.Parallel()
	s := withSpec(t, `nodePools: [{name: general, nodes: 5, daemonSets: [agent]}], workloads: [{name: web, replicas: 5}],
		timeline: [{at: 0s, addNodes: {pool: general, count: 140}}, {at: 0s, scale: {workload: web, replicas: 145}}]`)
	if better := run(t, s, simulate.Options{Trials: simulate.CheapTrials}).BetterPolicy(); better != nil {
		t.Errorf("the advice is %+v", better)
	}
}

func TestTheAnswerNamesTheCapacityOnlyIfItIsAGuess(t *testing.T) {
	t.Parallel()
	for pool, isNamed := range map[string]bool{"": true, "podsPerNode: 3": false} {
		answer := answerTo(t, "nodePools: [{name: general, nodes: 20, "+pool+"}], "+tenServicesGrow)
		if strings.Contains(answer, "if a node takes 110 pods instead of 3 (`podsPerNode`)") != isNamed {
			t.Errorf("with %q:\n%s", pool, answer)
		}
	}
}

// 30 pulls are needed, and 10 are left until the others return.
func TestASpentQuotaReturnsWhenTheScenarioSays(t *testing.T) {
	t.Parallel()
	for fields, returns := range map[string]float64{"spent: 90": 3600, "spent: 90, spentFor: 10m": 600, "spent: 70": 0} {
		r := run(t, withSpec(t, `registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h, `+fields+`}]}],
			nodePools: [{name: general, nodes: 30}], workloads: [{name: web, replicas: 30, cold: true}], policies: [{name: none, unpaced: {}}]`),
			simulate.Options{Verdict: true})
		const longestBackOff = 300
		q := r.Verdict.Quotas[0]
		if last := *r.Main().LastPullStartSeconds; last < returns || last > returns+longestBackOff+30 || q.Needed != q.Spent+30 {
			t.Errorf("%s: the last pull starts after %v s, and the quota is %+v", fields, last, q)
		}
	}
}
