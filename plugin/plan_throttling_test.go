package plugin

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/report"
)

func burstFrom(host string, pods int, podFields string) string {
	return fmt.Sprintf("{apiVersion: batch/v1, kind: Job, metadata: {name: bench}, spec: {parallelism: %d, completions: %[1]d, "+
		"template: {spec: {%s restartPolicy: Never, containers: [{name: main, image: %q}]}}}}\n", pods, podFields, host+"/acme/bench:1")
}

func remedyOf(t *testing.T, plan report.Plan, name string) report.Remedy {
	t.Helper()
	i := slices.IndexFunc(plan.Remedies, func(r report.Remedy) bool { return r.Name == name })
	if i < 0 {
		t.Fatalf("no remedy %q among %+v", name, plan.Remedies)
	}
	return plan.Remedies[i]
}

func wantSaid(t *testing.T, h *harness, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(said(h), text) {
			t.Errorf("want %q in\n%s", text, &h.out)
		}
	}
}

func TestPlanOffersToDeclareAPublishedLimit(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		manifests, flags, limit, caution string
		atMostSeconds                    float64
	}{
		"ECR Public": {burstFrom("public.ecr.aws", 30, ""), "--nodes 15 --grow-to 30", "rate: 1/s, burst: 1", "or from nodes in AWS", 30},
		"ECR Public with credentials": {burstFrom("public.ecr.aws", 300, "imagePullSecrets: [{name: ecr}],"), "--nodes 150 --grow-to 300",
			"rate: 10/s, burst: 5", "allows 1 pull per second", 40},
		// 2,000 pulls of 5 requests fill two windows of a minute.
		"ACR, which counts requests": {burstFrom("acme.azurecr.io", 2000, ""), "--nodes 1000 --grow-to 2000",
			"counts: Requests, pulls: 5000, window: 1m", "Check the number first", 120},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := map[string]string{"job.yaml": tc.manifests}
			flags := "-f job.yaml " + tc.flags
			h := repositoryHarness(t, files)
			h.expect(h.run(strings.Fields("plan "+flags)...), ExitHold)
			if strings.Contains(said(h), "do not change a rate limit") {
				t.Errorf("the answer denies that it assumes the limit with credentials:\n%s", &h.out)
			}
			wantSaid(t, h, "a declared limit and Pace", "kind: PullBudget", tc.limit, tc.caution, "too low can make pods wait longer")

			plan, _ := planned(t, repositoryHarness(t, files), flags)
			if r := remedyOf(t, plan, "a declared limit and Pace"); *r.LongestWaitSeconds > tc.atMostSeconds || 10*r.ThrottledPulls > plan.Verdict.ThrottledPulls {
				t.Errorf("with the declared limit, the longest wait is %v s and %d pulls are throttled", *r.LongestWaitSeconds, r.ThrottledPulls)
			}

			files["budget.yaml"] = plan.Declaration.PullBudgets[0].Manifest
			applied, _ := planned(t, repositoryHarness(t, files), flags+" -f budget.yaml")
			if got, want := applied.Verdict.Quotas[0].Unit, plan.Verdict.Quotas[0].Unit; got != want {
				t.Errorf("the printed PullBudget limits each %s, want each %s", got, want)
			}
			if r := remedyOf(t, applied, "Pace"); applied.Declaration != nil || *r.LongestWaitSeconds > tc.atMostSeconds {
				t.Errorf("with the printed PullBudget, the longest wait is %v s, and the advice is %+v", *r.LongestWaitSeconds, applied.Declaration)
			}
		})
	}
}

// crowdedNodes returns nodes that each run some pods of every service.
func crowdedNodes(nodes int, template corev1.Node, podsOfEach int, services ...string) (objects []client.Object) {
	for n := range nodes {
		node := template.DeepCopy()
		node.Name = fmt.Sprint("node-", n)
		objects = append(objects, node)
		for _, service := range services {
			for i := range podsOfEach {
				p := heldPod(fmt.Sprintf("%s-%d-%d", service, n, i), service)
				p.Spec.NodeName = node.Name
				p.Spec.SchedulingGates = nil
				p.Spec.Containers[0].Image = "registry.example.com/" + service + ":1"
				p.Status.Phase = corev1.PodRunning
				objects = append(objects, p)
			}
		}
	}
	return objects
}

func TestPlanOffersToDeclareAMeasuredLimit(t *testing.T) {
	t.Parallel()
	measured := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "our-harbor"}, Spec: v1alpha1.PullBudgetSpec{Registry: "registry.example.com"}}
	measured.Status.Accounts = []v1alpha1.AccountStatus{{Learned: &v1alpha1.LearnedLimit{Strain: "Throttled", ServedPerMinute: 20}}}
	objects := append(crowdedNodes(10, corev1.Node{}, 1, "web"), measured)

	h := newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("plan", "--grow-to", "70"), ExitHold)
	wantSaid(t, h, "registry.example.com allows 20 a minute", `kubectl patch pullbudget our-harbor --type merge -p '{"spec":{"limit":{"source":"Fixed","pulls":20,"window":"1m"}}}'`)

	h = newHarness(t, interceptor.Funcs{}, objects...)
	h.expect(h.run("plan", "--grow-to", "70", "--anonymize"), ExitHold, "kind: PullBudget")
	if strings.Contains(said(h), "harbor") || strings.Contains(said(h), "example.com") {
		t.Errorf("an anonymous answer has names:\n%s", &h.out)
	}
}

// Kubelets of these providers pull in parallel, so that of a new node starts 40 pulls at once. It allows a burst of 10.
func TestPlanSaysThatKubeletsRejectPulls(t *testing.T) {
	t.Parallel()
	onAKS := corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"kubernetes.azure.com/cluster": "shop"}}}
	onAKS.Status.NodeInfo.KubeletVersion = "v1.35.1"
	var onEKS corev1.Node
	onEKS.Status.NodeInfo.KubeletVersion = "v1.35.1-eks-1234"
	for advice, node := range map[string]corev1.Node{"Lower `maxPods` or pre-pull the images, because AKS": onAKS, "Raise `registryPullQPS`": onEKS} {
		t.Run(advice, func(t *testing.T) {
			t.Parallel()
			objects := crowdedNodes(1, node, 10, "web", "api", "cart", "pay")
			plan, code := planned(t, newHarness(t, interceptor.Funcs{}, objects...), "--grow-to 2")
			if pods := plan.Verdict.KubeletRefusedPods; code != ExitOK || pods != 28 {
				t.Errorf("exit code %d, and kubelets reject pulls for %d pods", code, pods)
			}
			h := newHarness(t, interceptor.Funcs{}, objects...)
			h.expect(h.run("plan", "--grow-to", "2"), ExitOK)
			wantSaid(t, h, "Kubelets reject a pull for 28 pods (registryPullQPS)", advice)
		})
	}
}
