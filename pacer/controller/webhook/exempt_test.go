package webhook

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// overlay sets the fields of an object that some YAML has.
func overlay(t *testing.T, object client.Object, fields string) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(fields), object); err != nil {
		t.Fatal(err)
	}
}

// checkGate admits a pod while the quota is short. It must get the gate unless there is a reason against that.
func checkGate(t *testing.T, w *Webhook, pod *corev1.Pod, want core.Reason) {
	t.Helper()
	var got core.Reason
	w.Admitted = func(v ruleset.Verdict) { got = v.Reason }
	if gated := gate.Gated(admitPod(t, w, pod, false)); gated != (want == "") || got != want {
		t.Errorf("gated: %t, with the reason %q, want the reason %q", gated, got, want)
	}
}

func TestPodsOfKnativeAndOfGangsGetNoGate(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		fields string
		want   core.Reason
	}{
		"a plain pod":       {`{}`, ""},
		"another scheduler": {`spec: {schedulerName: volcano}`, ""},
		"Knative":           {`metadata: {labels: {serving.knative.dev/revision: web-00001}}`, core.Knative},
		"kube-scheduler":    {`spec: {schedulingGroup: {podGroupName: train}}`, core.Gang},
		"coscheduling":      {`metadata: {labels: {scheduling.x-k8s.io/pod-group: train}}`, core.Gang},
		"Volcano":           {`metadata: {annotations: {scheduling.k8s.io/group-name: train}}`, core.Gang},
		"YuniKorn":          {`metadata: {annotations: {yunikorn.apache.org/task-group-name: workers}}`, core.Gang},
		"Koordinator":       {`metadata: {annotations: {gang.scheduling.koordinator.sh/name: train}}`, core.Gang},
		"KAI":               {`metadata: {annotations: {pod-group-name: train}}`, core.Gang},
		// Such a pod would otherwise have the gate while Pace chooses its node.
		"a gang of a StatefulSet": {
			`{metadata: {ownerReferences: [{kind: StatefulSet, name: db, controller: true}]}, spec: {schedulingGroup: {podGroupName: db}}}`, core.Gang,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pod := newPod(t)
			overlay(t, pod, tc.fields)
			checkGate(t, makeWebhook(t, shop.Namespace(nil)), pod, tc.want)
		})
	}
}

// Volcano and KAI mark such pods only after admission.
func TestPodsOfAJobThatDeclaresAGangGetNoGate(t *testing.T) {
	t.Parallel()
	for fields, want := range map[string]core.Reason{
		`{}`: "",
		`metadata: {annotations: {scheduling.volcano.sh/group-min-member: "1"}}`: "",
		`metadata: {annotations: {scheduling.volcano.sh/group-min-member: "4"}}`: core.Gang,
		`metadata: {annotations: {kai.scheduler/batch-min-member: "4"}}`:         core.Gang,
	} {
		t.Run(fields, func(t *testing.T) {
			t.Parallel()
			job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "train", UID: "1"}}
			overlay(t, job, fields)
			pod := newPod(t)
			overlay(t, pod, `metadata: {ownerReferences: [{apiVersion: batch/v1, kind: Job, name: train, uid: "1", controller: true}]}`)
			checkGate(t, makeWebhook(t, shop.Namespace(nil), job), pod, want)
		})
	}
}

// Knative would write its own strategy and deadline back at each reconcile.
func TestDeploymentsOfKnativeAndOfGangsAreNotChanged(t *testing.T) {
	t.Parallel()
	for fields, wantChanged := range map[string]bool{
		`{}`: true,
		`spec: {template: {metadata: {labels: {serving.knative.dev/revision: web-00001}}}}`: false,
		`metadata: {annotations: {scheduling.volcano.sh/group-min-member: "4"}}`:            false,
	} {
		w := makeWebhook(t, shop.Namespace(nil))
		next := shop.Deployment(shop.Tag("2"), func(d *appsv1.Deployment) { overlay(t, d, fields) })
		written, _ := shop.Write(t, admission.HandlerFunc(w.deployment), "kim", shop.Deployment(), next)
		if _, changed := gate.SavedOf(written); changed != wantChanged {
			t.Errorf("with %s, the Deployment is changed: %t, want %t", fields, changed, wantChanged)
		}
	}
}
