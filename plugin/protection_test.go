package plugin

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

func answerOf[T any](h *harness, args ...string) (answer T) {
	h.t.Helper()
	h.run(append(args, "-o", "json")...)
	if err := json.Unmarshal(h.out.Bytes(), &answer); err != nil {
		h.t.Fatalf("%s: %v: %s", args, err, &h.err)
	}
	return answer
}

// protectionCase is a workload named db. Its fields are pieces of YAML.
type protectionCase struct {
	kind, namespace, annotation, spec, pod, policy string
	reason                                         string
	// onlyLive says that plan assumes otherwise.
	onlyLive bool
}

func (c protectionCase) manifests() (workload, policy string) {
	workload = fmt.Sprintf(`{apiVersion: apps/v1, kind: %s, metadata: {name: db, namespace: %s, annotations: {pullpace.dev/pull-first: %q}},
		spec: {%s selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {%s containers: [{name: db, image: "ghcr.io/acme/db:1"}]}}}}`,
		c.kind, c.namespace, c.annotation, c.spec, c.pod)
	policy = `{apiVersion: pullpace.dev/v1alpha1, kind: PacePolicy, metadata: {name: default}, spec: {` + cmp.Or(c.policy, "pullFirst: {rollouts: Always}") + `}}`
	return workload, policy
}

func TestDoctorExplainAndPlanAgreeOnWhoIsProtected(t *testing.T) {
	t.Parallel()
	const onDelete, critical = "updateStrategy: {type: OnDelete},", "priorityClassName: system-node-critical,"
	for _, tc := range []protectionCase{
		{kind: "StatefulSet"},
		{kind: "Deployment", spec: "strategy: {type: Recreate},"},
		{kind: "StatefulSet", policy: "pullFirst: {only: true}"},
		{kind: "DaemonSet", pod: critical, annotation: "Always"},
		{kind: "StatefulSet", spec: onDelete, policy: "pullFirst: {rollouts: Always, operators: {serviceAccounts: [{namespace: shop, name: operator}]}}"},
		{kind: "StatefulSet", spec: onDelete, reason: "OnDelete"},
		{kind: "DaemonSet", spec: onDelete, reason: "OnDeleteDaemonSet"},
		{kind: "DaemonSet", pod: critical, reason: "SystemDaemonSet"},
		{kind: "StatefulSet", pod: critical, annotation: "Always", reason: "SystemWorkload"},
		{kind: "DaemonSet", namespace: "kube-system", annotation: "Always", reason: "KubeSystem"},
		{kind: "StatefulSet", annotation: "Never", reason: "AnnotatedNever"},
		{kind: "StatefulSet", annotation: "WhenAtRisk", reason: "AnnotatedWhenAtRisk"},
		{kind: "StatefulSet", policy: "mode: Enforce", reason: "PolicyNever"},
		{kind: "StatefulSet", policy: "pullFirst: {rollouts: WhenAtRisk}", reason: "PolicyWhenAtRisk"},
		{kind: "StatefulSet", policy: "mode: Shadow, pullFirst: {rollouts: Always}", reason: "ShadowMode", onlyLive: true},
		{kind: "StatefulSet", policy: "podSelector: {matchLabels: {app: web}}", reason: "NoPolicy", onlyLive: true},
		{kind: "StatefulSet", namespace: "other", reason: "NotOptedIn", onlyLive: true},
		{kind: "StatefulSet", namespace: "paused", reason: "SwitchedOff", onlyLive: true},
	} {
		t.Run(tc.kind+"/"+tc.reason, func(t *testing.T) {
			t.Parallel()
			tc.namespace = cmp.Or(tc.namespace, "shop")
			workloadText, policyText := tc.manifests()
			workload := workload.KindOf(tc.kind).Object.DeepCopyObject().(client.Object)
			paused := metav1.ObjectMeta{Name: "paused", Labels: map[string]string{v1alpha1.LabelPace: "enabled"}, Annotations: map[string]string{v1alpha1.AnnotationPace: "off"}}
			objects := pacedCluster(workload, &corev1.Namespace{ObjectMeta: paused},
				&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "other"}}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "kube-system"}})
			if err := errors.Join(yaml.Unmarshal([]byte(workloadText), workload), yaml.Unmarshal([]byte(policyText), objects[3])); err != nil {
				t.Fatal(err)
			}
			h := newHarness(t, interceptor.Funcs{}, objects...)
			explained := answerOf[view.Explanation](h, "explain", strings.ToLower(tc.kind)+"/db", "-n", tc.namespace).PullFirst
			if explained == nil || explained.Reason != tc.reason || explained.Protected != (tc.reason == "") {
				t.Fatalf("explain says %+v", explained)
			}
			answers := map[string][]report.Protection{"doctor": answerOf[view.Diagnosis](h, "doctor").PullFirst}
			if !tc.onlyLive {
				files := repositoryHarness(t, map[string]string{"db.yaml": workloadText + "\n---\n" + policyText})
				answers["plan"] = answerOf[report.Plan](files, "plan", "-f", "db.yaml", "--nodes", "3", "--roll-out").PullFirst
			}
			for command, all := range answers {
				if len(all) != 1 || all[0].Reason != explained.Reason || all[0].Remedy != explained.Remedy {
					t.Errorf("%s says %+v, and explain %+v", command, all, explained)
				}
			}
		})
	}
}

func planOfDatabase(t *testing.T, spec, flags string) report.Plan {
	t.Helper()
	text, _ := protectionCase{kind: "StatefulSet", namespace: "shop", spec: spec}.manifests()
	plan, _ := planned(t, repositoryHarness(t, map[string]string{"db.yaml": text}), "-f db.yaml --nodes 4 --roll-out "+flags)
	return plan
}

// The assumed outage lasts an hour, and a restart takes 5 s.
func TestPlanSaysThatAServiceLacksAMemberForLong(t *testing.T) {
	t.Parallel()
	plan := planOfDatabase(t, "replicas: 3,", "--outage ghcr.io")
	if len(plan.Downtime) != 1 || !strings.Contains(plan.Summary, "db lacks up to 1 of 3 pods") || !strings.HasPrefix(plan.DoFirst, "Use Pace") {
		t.Fatalf("%s\n%s\n%+v", plan.Summary, plan.DoFirst, plan.Downtime)
	}
	if d := plan.Downtime[0]; d.Figure != "missingPodSeconds" || d.WithoutPace < 3600 || *d.WithPace > 2*3*5 {
		t.Errorf("the downtime is %+v, and %v with Pace", d, *d.WithPace)
	}
	if ordinary := planOfDatabase(t, "replicas: 3,", ""); len(ordinary.Downtime) > 0 {
		t.Errorf("ordinary restarts are named: %+v", ordinary.Downtime)
	}
}

func TestPlanBlamesNoAnnotationThatNobodySet(t *testing.T) {
	t.Parallel()
	text := strings.Join(planOfDatabase(t, "updateStrategy: {type: OnDelete},", "--outage ghcr.io").AgainstDowntime, " ")
	if !strings.Contains(text, "OnDelete") || strings.Contains(text, "annotation") || strings.Contains(text, "Never") {
		t.Errorf("plan says: %s", text)
	}
}

func TestAPodOfARevertedRevisionIsToBeDeleted(t *testing.T) {
	t.Parallel()
	const command = "kubectl delete pod db-0 -n shop"
	for revision, isLeft := range map[string]bool{"bad": true, "new": false} {
		pod := unpulled(runningPod("db-0", "StatefulSet", "db"), "ErrImagePull", noSuchTag)
		pod.Labels[appsv1.StatefulSetRevisionLabel] = revision
		h := newHarness(t, interceptor.Funcs{}, database(), pod)
		for _, args := range []string{"doctor", "explain sts/db -n shop", "explain pod/db-0 -n shop"} {
			h.run(strings.Fields(args)...)
			if text := said(h); strings.Contains(text, command) != isLeft || strings.Contains(text, "push the image") == isLeft {
				t.Errorf("for revision %s, %s says:\n%s", revision, args, &h.out)
			}
		}
	}
}
