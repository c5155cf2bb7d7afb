package plugin

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/simulate"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// importedFrom returns the scenario that `plan` simulates with some flags.
func importedFrom(t *testing.T, files map[string]string, flags string) *scenario.Scenario {
	t.Helper()
	h := repositoryHarness(t, files)
	h.expect(h.run(strings.Fields("simulate import "+flags)...), cli.ExitOK)
	sc, err := scenario.Decode(h.out.Bytes())
	if err != nil {
		t.Fatalf("%s: %v", flags, err)
	}
	return sc
}

// verdictOf returns the verdict of `plan` without its margin in nodes, which is much quicker.
func verdictOf(t *testing.T, files map[string]string, flags string) *report.Verdict {
	t.Helper()
	sc := importedFrom(t, files, flags)
	sc.Spec.Policies = slices.DeleteFunc(sc.Spec.Policies, func(p scenario.Policy) bool { return p.Unpaced == nil })
	r, err := simulate.Run(t.Context(), sc, simulate.Options{Verdict: true, Seeds: simulate.PlanSeeds})
	if err != nil {
		t.Fatalf("%s: %v", flags, err)
	}
	return r.Verdict
}

// In a day, 7,200 pods start. They miss a given node of 200 with a probability of (199/200)^7200, which is next to nothing.
func TestACronJobNeedsAsManyPullsAtNeighbouringSizes(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int64{199, 200, 201} {
		v := verdictOf(t, nil, fmt.Sprint("-f plugin/testdata/planning/repositories/cronjob.yaml --nodes 40 --grow-to ", nodes))
		if v.Result != report.DoNotHold || v.Quotas[0].Total != nodes {
			t.Errorf("%d nodes: %s with %+v, want a pull on each node", nodes, v.Result, v.Quotas)
		}
	}
}

// A rollout on 100 nodes cannot need over 100 pulls.
func TestAStatefulSetDoesNotHoldAtOneLuckySize(t *testing.T) {
	t.Parallel()
	const flags = "-f plugin/testdata/planning/inputs/margin.yaml --roll-out --nodes "
	plan, _ := planned(t, repositoryHarness(t, nil), flags+"150")
	margin := plan.Verdict.Margin.Nodes
	if margin < 100 {
		t.Errorf("the margin is %d nodes, want 100 at least", margin)
	}
	for _, nodes := range []int{149, 145, 140, 120, margin, margin - 1, margin - 2} {
		if v := verdictOf(t, nil, fmt.Sprint(flags, nodes)); nodes <= margin && v.Result != report.Hold {
			t.Errorf("the margin is %d nodes, but %d give %s", margin, nodes, v.Result)
		}
	}
}

// The search tries only some sizes below the margin. This test tries all, for workloads whose pulls depend on where pods land.
func TestThePullsHoldAtEverySizeBelowTheMargin(t *testing.T) {
	t.Parallel()
	seeds := uint64(12)
	if testing.Short() {
		seeds = 3
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(seed, 0))
			between := func(low, high int) int { return low + r.IntN(high-low+1) }
			pods := func(name string) string {
				return fmt.Sprintf(`template: {spec: {restartPolicy: Always, containers: [{name: c, image: "acme/%s:1"}]}}`, name)
			}
			object := func(apiVersion, kind, name, spec string) string {
				return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: {%s}}\n", apiVersion, kind, name, spec)
			}
			manifests := object("apps/v1", "Deployment", "web", fmt.Sprintf("replicas: %d, %s", between(1, 4), pods("web")))
			var flags string
			var least int
			if seed%2 == 0 {
				least = between(90, 130)
				flags = fmt.Sprintf("--nodes %d --grow-to ", least)
				job := fmt.Sprintf("parallelism: %d, %s", between(14, 22), strings.Replace(pods("sync"), "Always", "Never", 1))
				manifests += object("batch/v1", "CronJob", "sync", `schedule: "*/10 0 * * *", jobTemplate: {spec: {`+job+"}}")
				manifests += object("apps/v1", "Deployment", "api", fmt.Sprintf("replicas: %d, %s", between(10, 25), pods("api")))
			} else {
				flags = "--roll-out --nodes "
				manifests += object("apps/v1", "StatefulSet", "db", fmt.Sprintf("replicas: %d, %s", between(105, 150), pods("db")))
			}
			files := map[string]string{"in.yaml": manifests}
			flags = "-f in.yaml " + flags
			plan, _ := planned(t, repositoryHarness(t, files), fmt.Sprint(flags, between(140, 260)))
			margin := plan.Verdict.Margin.Nodes
			if margin == 0 {
				t.Fatalf("there is no margin in nodes: %s", plan.Summary)
			}
			for nodes := least + 1; nodes <= margin; nodes++ {
				if v := verdictOf(t, files, fmt.Sprint(flags, nodes)); v.Result != report.Hold {
					t.Errorf("%s%d gives %s, below the margin of %d", flags, nodes, v.Result, margin)
				}
			}
		})
	}
}

// interrupter ends a command when it first writes.
type interrupter struct {
	io.Writer
	interrupt context.CancelFunc
}

func (i interrupter) Write(text []byte) (int, error) {
	i.interrupt()
	return i.Writer.Write(text)
}

// If the command is interrupted at its first word, it has the verdict and no remedy.
func TestTheVerdictIsPrintedBeforeRemediesAreSimulated(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"table", "json"} {
		h := repositoryHarness(t, planFiles())
		ctx, interrupt := context.WithCancel(t.Context())
		h.env.Out = interrupter{Writer: &h.out, interrupt: interrupt}
		h.env.Err = interrupter{Writer: &h.err, interrupt: interrupt}
		h.env.Args = strings.Fields("kubectl-pace plan -f agents.yaml --nodes 40 --grow-to 200 -o " + format)
		code := Main(ctx, h.env)
		first := map[string]string{"table": h.out.String(), "json": h.err.String()}[format]
		if !strings.HasPrefix(first, "Pods would wait") || strings.Count(first, "Pods would wait") != 1 {
			t.Errorf("-o %s: want the verdict first and once, got\n%s", format, first)
		}
		if code != cli.ExitError || !strings.Contains(said(h), "interrupted before Pace") || strings.Contains(said(h), "a mirror") {
			t.Errorf("-o %s: exit code %d, and more than the verdict was simulated:\n%s", format, code, &h.out)
		}
	}
}

func TestALargeEventIsSimulatedWithPace(t *testing.T) {
	t.Parallel()
	const workloads = 2000
	var manifests strings.Builder
	for i := range workloads {
		const text = "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: w%d}, spec: {replicas: 2, template: {spec: {containers: [{name: c, image: 'registry.example/a/w%[1]d:1'}]}}}}\n"
		fmt.Fprintf(&manifests, text, i)
	}
	h := repositoryHarness(t, map[string]string{"in.yaml": manifests.String()})
	plan, code := planned(t, h, fmt.Sprintf("-f in.yaml --nodes %d --grow-by 1.4", workloads/4))
	if code != cli.ExitOK || plan.Verdict.Pulls != workloads || !slices.ContainsFunc(plan.Remedies, func(r report.Remedy) bool { return r.Name == "Pace" }) {
		t.Errorf("exit code %d, %d pulls, remedies %+v", code, plan.Verdict.Pulls, plan.Remedies)
	}
}
