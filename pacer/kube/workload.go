package kube

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/workload"
)

// Deprecated: this is now internal to Pace.
type (
	Altered  = workload.Altered
	Rollout  = workload.Rollout
	Step     = workload.Step
	Run      = workload.Run
	Bypass   = workload.Bypass
	Bypasses = workload.Bypasses
	Kind     = workload.Kind
	Hold     = workload.Hold
	Owner    = workload.Owner
	DueJob   = workload.DueJob
)

// Deprecated: this is now internal to Pace.
const (
	RolloutKind      = workload.RolloutKind
	RolloutHash      = workload.RolloutHash
	StepHealth       = workload.StepHealth
	StepPrePromotion = workload.StepPrePromotion
	GatePath         = workload.GatePath
	Allow            = workload.Allow
	Wait             = workload.Wait
	Abort            = workload.Abort
	BypassPromote    = workload.BypassPromote
	BypassFull       = workload.BypassFull
	BypassTerminate  = workload.BypassTerminate
	BypassRollback   = workload.BypassRollback
	BypassRestart    = workload.BypassRestart
	BypassScale      = workload.BypassScale
	NeverHeld        = workload.NeverHeld
	HeldSingly       = workload.HeldSingly
	Led              = workload.Led
)

// Deprecated: this is now internal to Pace.
func ReadRollout(u *unstructured.Unstructured) (*Rollout, error) {
	return workload.ReadRollout(u)
}

// Deprecated: this is now internal to Pace.
func ReadRun(u *unstructured.Unstructured) (Run, bool) {
	return workload.ReadRun(u)
}

// Deprecated: this is now internal to Pace.
func RunsOf(s Step) (labels.Selector, error) {
	return workload.RunsOf(s)
}

// Deprecated: this is now internal to Pace.
func ArgoGroupVersion() schema.GroupVersion {
	return workload.ArgoGroupVersion()
}

// Deprecated: this is now internal to Pace.
func NewRollout() *unstructured.Unstructured {
	return workload.NewRollout()
}

// Deprecated: this is now internal to Pace.
func NewRollouts() *unstructured.UnstructuredList {
	return workload.NewRollouts()
}

// Deprecated: this is now internal to Pace.
func NewRun() *unstructured.Unstructured {
	return workload.NewRun()
}

// Deprecated: this is now internal to Pace.
func NewRuns() *unstructured.UnstructuredList {
	return workload.NewRuns()
}

// Deprecated: this is now internal to Pace.
func BypassKinds() []Bypass {
	return workload.BypassKinds()
}

// Deprecated: this is now internal to Pace.
func NewBypasses(allowed func(Step) bool) *Bypasses {
	return workload.NewBypasses(allowed)
}

// Deprecated: this is now internal to Pace.
func KindName(object client.Object) string {
	return workload.KindName(object)
}

// Deprecated: this is now internal to Pace.
func TemplateOf(object client.Object) (*corev1.PodTemplateSpec, int) {
	return workload.TemplateOf(object)
}

// Deprecated: this is now internal to Pace.
func Kinds() []Kind {
	return workload.Kinds()
}

// Deprecated: this is now internal to Pace.
func KindOf(name string) Kind {
	return workload.KindOf(name)
}

// Deprecated: this is now internal to Pace.
func ParseOwner(s string) (Owner, bool) {
	return workload.ParseOwner(s)
}

// Deprecated: this is now internal to Pace.
func OwnerOf(p *corev1.Pod) Owner {
	return workload.OwnerOf(p)
}

// Deprecated: this is now internal to Pace.
func PodsIn(object client.Object) *corev1.PodSpec {
	return workload.PodsIn(object)
}

// Deprecated: this is now internal to Pace.
func OwnerOfStep(s Step) Owner {
	return workload.OwnerOfStep(s)
}

// Deprecated: this is now internal to Pace.
func Moves(p *corev1.Pod) bool {
	return workload.Moves(p)
}

// Deprecated: this is now internal to Pace.
func HasLeftRevision(s *appsv1.StatefulSet, pod *corev1.Pod) bool {
	set, _ := workload.As[workload.Ordered](s)
	return set.HasLeftRevision(pod)
}

// Deprecated: this is now internal to Pace.
func DeletesBeforeCreating(object client.Object) bool {
	return workload.DeletesBeforeCreating(object)
}

// Deprecated: this is now internal to Pace.
func UpdatesOnDelete(object client.Object) bool {
	return workload.UpdatesOnDelete(object)
}

// Deprecated: this is now internal to Pace.
func Revision(o metav1.Object) int {
	return workload.Revision(o)
}

// Deprecated: this is now internal to Pace.
func DeletesFirst(d *appsv1.Deployment) bool {
	return workload.DeletesFirst(d)
}

// Deprecated: this is now internal to Pace.
func Bounds(d *appsv1.Deployment) (surge, unavailable int32) {
	return workload.Bounds(d)
}

// Deprecated: this is now internal to Pace.
func SameTemplate(d *appsv1.Deployment, template *corev1.PodTemplateSpec) bool {
	return workload.SameTemplate(d, template)
}

// Deprecated: this is now internal to Pace.
func HasDeadline(j *batchv1.Job) bool {
	return workload.HasDeadline(j)
}

// Deprecated: this is now internal to Pace.
func JobPods(j *batchv1.Job) int {
	return workload.JobPods(j)
}

// Deprecated: this is now internal to Pace.
func ByOwnController(user string, pod *corev1.Pod) bool {
	return workload.ByOwnController(user, pod)
}

// Deprecated: this is now internal to Pace.
func ReturnsUpdated(object client.Object, p *corev1.Pod) bool {
	return workload.ReturnsUpdated(object, p)
}

// Deprecated: this is now internal to Pace.
func ReturnsFromNewestTemplate(object client.Object, set *appsv1.ReplicaSet, p *corev1.Pod) bool {
	return workload.ReturnsFromNewestTemplate(object, set, p)
}

// Deprecated: this is now internal to Pace.
func ControllerLabels() []string {
	return workload.ControllerLabels()
}
