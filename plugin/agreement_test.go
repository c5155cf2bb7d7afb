package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// poolOfAgents returns a pool of nodes that each run a pod of a DaemonSet from Docker Hub.
func poolOfAgents(nodes int) []client.Object {
	set := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "logs", Name: "agent"}}
	set.Spec.Template.Spec.Containers = []corev1.Container{{Name: "agent", Image: "docker.io/acme/agent:1"}}
	objects := []client.Object{set}
	for i := range nodes {
		name := fmt.Sprint("node-", i)
		objects = append(objects, poolNode(name, "eks.amazonaws.com/nodegroup", "general"), runningOn(name, "DaemonSet", set, set.Spec.Template.Spec))
	}
	return objects
}

func runningOn(node, kind string, owner client.Object, spec corev1.PodSpec) *corev1.Pod {
	spec.NodeName = node
	started := lists.Map(spec.Containers, func(c corev1.Container) corev1.ContainerStatus {
		return corev1.ContainerStatus{Name: c.Name, Image: c.Image, ImageID: c.Image + "@sha256:1", Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	})
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: owner.GetNamespace(), Name: owner.GetName() + "-" + node,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: kind, Name: owner.GetName(), Controller: new(true)}},
		},
		Spec:   spec,
		Status: corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: started},
	}
}

// servicesAndACronJob returns workloads of which pods alone do not tell all: the CronJob has none.
func servicesAndACronJob() []client.Object {
	db := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}}
	db.Spec.Template.Spec.Containers = []corev1.Container{{Name: "db", Image: "docker.io/acme/db:1"}, {Name: "proxy", Image: "ghcr.io/acme/proxy:1"}}
	report := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report"}, Spec: batchv1.CronJobSpec{Schedule: "*/30 * * * *"}}
	report.Spec.JobTemplate.Spec.Template.Spec.Containers = []corev1.Container{{Name: "report", Image: "docker.io/acme/report:latest"}}
	objects := []client.Object{db, report}
	for i := range 3 {
		objects = append(objects, runningOn(fmt.Sprint("node-", i), "StatefulSet", db, db.Spec.Template.Spec))
	}
	return objects
}

func TestPlanDoctorAndCostAgreeOnReplacingAllNodes(t *testing.T) {
	t.Parallel()
	declared := &v1alpha1.PullBudget{ObjectMeta: metav1.ObjectMeta{Name: "hub"}, Spec: v1alpha1.PullBudgetSpec{
		Registry: "docker.io", Limit: &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: 10, Window: &metav1.Duration{Duration: 6 * time.Hour}},
	}}
	// agentPulls is 0 where other pods pull too. Otherwise each new node pulls one image.
	for name, tc := range map[string]struct {
		objects             []client.Object
		hooks               interceptor.Funcs
		allowed, agentPulls int64
		throttled           bool
	}{
		"without Pace, over the published limit":   {poolOfAgents(120), noCRDs(), 100, 120, true},
		"without Pace, within the published limit": {poolOfAgents(12), noCRDs(), 100, 12, false},
		"without Pace, with a CronJob":             {append(poolOfAgents(12), servicesAndACronJob()...), noCRDs(), 100, 0, false},
		"with Pace and no PullBudget":              {pacedCluster(poolOfAgents(120)...), interceptor.Funcs{}, 100, 120, true},
		"with a probed limit":                      {pacedCluster(append(poolOfAgents(120), nodesBudget(95))...), interceptor.Funcs{}, 100, 120, true},
		"with a declared limit and a CronJob":      {pacedCluster(slices.Concat(poolOfAgents(12), servicesAndACronJob(), []client.Object{declared})...), interceptor.Funcs{}, 10, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { // its clock stands still, so a busy machine lets no simulation time out
				h := newHarness(t, tc.hooks, tc.objects...)
				plan, planCode := planned(t, h, "--replace-nodes")
				quotas := plan.Verdict.Quotas
				if len(quotas) != 1 || quotas[0].Allowed != tc.allowed || (planCode == ExitHold) != tc.throttled {
					t.Fatalf("plan exits with code %d and has the quotas %+v, want one of %d", planCode, quotas, tc.allowed)
				}
				var diagnosis view.Diagnosis
				var cost view.NodeCost
				h.run("doctor", "-o", "json")
				noDiagnosis := json.Unmarshal(h.out.Bytes(), &diagnosis)
				costCode := h.run("cost", "upgrade", "general", "-o", "json")
				if err := errors.Join(noDiagnosis, json.Unmarshal(h.out.Bytes(), &cost)); err != nil {
					t.Fatal(err, &h.err)
				}
				for command, upgrade := range map[string]*view.Upgrade{"doctor": diagnosis.Upgrade, "cost upgrade": cost.Simulated} {
					if upgrade == nil || upgrade.Pulls != plan.Verdict.Pulls || upgrade.Quota == nil || *upgrade.Quota != quotas[0] {
						t.Errorf("%s simulates %#v, but plan has %d pulls and %+v", command, upgrade, plan.Verdict.Pulls, quotas)
					}
				}
				if tc.agentPulls > 0 && (quotas[0].Total != tc.agentPulls || cost.Total().Min != tc.agentPulls) {
					t.Errorf("plan counts %d pulls and cost %v, want %d", quotas[0].Total, cost.Total(), tc.agentPulls)
				}
				if costCode != planCode {
					t.Errorf("cost upgrade exits with code %d, and plan with %d", costCode, planCode)
				}
				if h.run("doctor"); strings.Contains(h.out.String(), "node upgrade") != tc.throttled {
					t.Errorf("doctor should warn of a node upgrade: %t\n%s", tc.throttled, &h.out)
				}
			})
		})
	}
}

func TestCostOfAnUpgradeWithoutPaceNamesTheLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, noCRDs(), poolOfAgents(120)...)
		h.expect(h.run("cost", "upgrade", "general"), ExitHold, "HOLD  pulls would be throttled: replacing 120 nodes takes 120 pulls from Docker Hub, which allows 100")
	})
}

// The role view has no access to nodes, Secrets and Pace's cluster-scoped objects.
func TestDoctorWorksForAViewer(t *testing.T) {
	t.Parallel()
	h := newHarness(t, refusing("Node", "Secret", "PullBudget", "PacePolicy"), poolOfAgents(3)...)
	h.expect(h.run("doctor"), ExitOK, "no pull is failing")
}

func TestEachKindIsListedOnce(t *testing.T) {
	t.Parallel()
	lists := map[string]int{}
	counting := interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		lists[fmt.Sprintf("%T", list)]++
		return c.List(ctx, list, opts...)
	}}
	for _, command := range []string{"doctor", "cost upgrade general", "plan --replace-nodes"} {
		synctest.Test(t, func(t *testing.T) {
			clear(lists)
			newHarness(t, counting, pacedCluster(append(poolOfAgents(3), nodesBudget(95))...)...).run(strings.Fields(command)...)
			for _, kind := range []string{"*v1.PodList", "*v1.StatefulSetList", "*v1.CronJobList", "*v1alpha1.PullBudgetList"} {
				if lists[kind] != 1 {
					t.Errorf("%s asks for a %s %d times", command, kind, lists[kind])
				}
			}
		})
	}
}

func TestAnErrorOfPlanNamesTheUsersObject(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{})
	h.env.ReadFile, h.env.ReadDir = os.ReadFile, os.ReadDir
	h.expect(h.run("plan", "-f", "testdata/planning/inputs/unseen-line.yaml", "--nodes", "40", "--grow-to", "160"), ExitError, "CronJob default/report cannot be simulated: schedule")
}
