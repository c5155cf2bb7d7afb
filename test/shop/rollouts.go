package shop

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// Rollout returns Rollout shop/web with 6 replicas, at a step of its new revision v2. The steps are: ask Pace, half of
// the pods, ask Pace. Then come all pods.
func Rollout(step int) *unstructured.Unstructured {
	return fromYAML(fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {namespace: shop, name: web, uid: r1, generation: 2}
spec:
  replicas: 6
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: app, image: "acme/web:2"}]}
  strategy: {canary: {steps: [{analysis: {}}, {setWeight: 50}, {analysis: {}}]}}
status: {currentPodHash: v2, stableRS: v1, currentStepIndex: %d, observedGeneration: "2"}
`, step))
}

// Run returns the AnalysisRun of a step of Rollout. last is the last answer that it got.
func Run(step, phase, last string) *unstructured.Unstructured {
	u := fromYAML(fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: AnalysisRun
metadata:
  namespace: shop
  name: web-v2-2-%[1]s
  uid: run-%[1]s
  creationTimestamp: "2026-03-01T12:00:00Z"
  labels: {rollouts-pod-template-hash: v2, step-index: "%[1]s", rollout-type: Step}
  ownerReferences: [{apiVersion: argoproj.io/v1alpha1, kind: Rollout, name: web, uid: r1, controller: true}]
spec: {metrics: [{name: pull-budget, provider: {web: {url: "http://pacer.pullpace-system.svc/v1/gate"}}}]}
status: {phase: %[2]q, metricResults: [{name: pull-budget, measurements: [{value: %[3]q, finishedAt: "2026-03-01T12:00:01Z"}]}]}
`, step, phase, last))
	if step == workload.StepHealth {
		u.SetLabels(map[string]string{"rollouts-pod-template-hash": "v2", "rollout-type": "Background"})
	}
	return u
}

func fromYAML(text string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &u.Object); err != nil {
		panic(err)
	}
	return u
}

// OwnNamespace returns the namespace that Pace runs in. label says whether its pods are paced.
func OwnNamespace(label string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.Namespace, Labels: map[string]string{v1alpha1.LabelPace: label}}}
}
