package kube

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"
	informers "sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/intake"
)

// Deprecated: this is now internal to Pace.
type (
	AutoscalerStatus               = inspect.AutoscalerStatus
	Pull                           = inspect.Pull
	Index[K, ID comparable, V any] = inspect.Index[K, ID, V]
	NodeTemplate                   = inspect.NodeTemplate
	PullFailure                    = inspect.PullFailure
)

// Deprecated: this is now internal to Pace.
const (
	LabelNodePool = inspect.LabelNodePool
	ListedImages  = inspect.ListedImages
	PrePullKind   = inspect.PrePullKind
)

// Deprecated: this is now internal to Pace.
func AutoscalerStatusOf(c *corev1.ConfigMap) AutoscalerStatus {
	return inspect.AutoscalerStatusOf(c)
}

// Deprecated: this is now internal to Pace.
func ReadAutoscalerStatus(ctx context.Context, c client.Reader) (AutoscalerStatus, error) {
	return inspect.ReadAutoscalerStatus(ctx, c)
}

// Deprecated: this is now internal to Pace.
func ReadAutoscalerStatusIn(ctx context.Context, c client.Reader, namespace string) (AutoscalerStatus, error) {
	return inspect.ReadAutoscalerStatusIn(ctx, c, namespace)
}

// Deprecated: this is now internal to Pace.
func Digest(v any) string {
	return inspect.Digest(v)
}

// Deprecated: this is now internal to Pace.
func ServedBy(p *corev1.Pod, host string) (served bool) {
	return inspect.ServedBy(p, host)
}

// Deprecated: this is now internal to Pace.
func WhyNeverHeld(p *corev1.Pod) core.Reason {
	return inspect.WhyNeverHeld(p)
}

// Deprecated: this is now internal to Pace.
func Host(host string) string {
	return inspect.Host(host)
}

// Deprecated: this is now internal to Pace.
func NormalImage(ref string) (image core.Image, host string, ok bool) {
	return inspect.NormalImage(ref)
}

// Deprecated: this is now internal to Pace.
func ImageUsers(spec *corev1.PodSpec) []corev1.Container {
	return inspect.ImageUsers(spec)
}

// Deprecated: this is now internal to Pace.
func Pulls(spec *corev1.PodSpec) []Pull {
	return inspect.Pulls(spec)
}

// Deprecated: this is now internal to Pace.
func Preloaded(spec *corev1.PodSpec) []Pull {
	return inspect.Preloaded(spec)
}

// Deprecated: this is now internal to Pace.
func MovedSpec(p *corev1.Pod) *corev1.PodSpec {
	return inspect.MovedSpec(p)
}

// Deprecated: this is now internal to Pace.
func StaysInZone(p *corev1.Pod) bool {
	return inspect.StaysInZone(p)
}

// Deprecated: this is now internal to Pace.
func NodePodID(n *corev1.Node) core.PodID {
	return inspect.NodePodID(n)
}

// Deprecated: this is now internal to Pace.
func AttemptsOn429(runtime string) int {
	return inspect.AttemptsOn429(runtime)
}

// Deprecated: this is now internal to Pace.
func TakesPods(n *corev1.Node) bool {
	return inspect.TakesPods(n)
}

// Deprecated: this is now internal to Pace.
func ReadsSchema1(n *corev1.Node) (now, next bool) {
	return inspect.ReadsSchema1(n)
}

// Deprecated: this is now internal to Pace.
func PoolLabels() []string {
	return inspect.PoolLabels()
}

// Deprecated: this is now internal to Pace.
func PoolName(labels map[string]string) string {
	return inspect.PoolName(labels)
}

// Deprecated: this is now internal to Pace.
func Draining(n *corev1.Node) bool {
	return inspect.Draining(n)
}

// Deprecated: this is now internal to Pace.
func DrainMayWait(n *corev1.Node) bool {
	return inspect.DrainMayWait(n)
}

// Deprecated: this is now internal to Pace.
func EvictionMayWait(n *corev1.Node) bool {
	return inspect.EvictionMayWait(n)
}

// Deprecated: this is now internal to Pace.
func TemplateOfNode(n *corev1.Node) NodeTemplate {
	return inspect.TemplateOfNode(n)
}

// Deprecated: this is now internal to Pace.
func NodePoolKind() schema.GroupVersionKind {
	return inspect.NodePoolKind()
}

// Deprecated: this is now internal to Pace.
func NodeClaimKind() schema.GroupVersionKind {
	return inspect.NodeClaimKind()
}

// Deprecated: this is now internal to Pace.
func NodePoolTemplate(pool *unstructured.Unstructured) (NodeTemplate, error) {
	return inspect.NodePoolTemplate(pool)
}

// Deprecated: this is now internal to Pace.
func NodeClaimTemplate(claim *unstructured.Unstructured) (NodeTemplate, error) {
	return inspect.NodeClaimTemplate(claim)
}

// Deprecated: this is now internal to Pace.
func RunsSpegel(spec *corev1.PodSpec) bool {
	return inspect.RunsSpegel(spec)
}

// Deprecated: this is now internal to Pace.
func HasEmbeddedMirror(n *corev1.Node) bool {
	return inspect.HasEmbeddedMirror(n)
}

// Deprecated: this is now internal to Pace.
func TargetOf(p *corev1.Pod) string {
	return inspect.TargetOf(p)
}

// Deprecated: this is now internal to Pace.
func ToleratesHold(spec *corev1.PodSpec) bool {
	return inspect.ToleratesHold(spec)
}

// Deprecated: this is now internal to Pace.
func PodID(p *corev1.Pod) core.PodID {
	return inspect.PodID(p)
}

// Deprecated: this is now internal to Pace.
func OnlyPulls(p *corev1.Pod) bool {
	return inspect.OnlyPulls(p)
}

// Deprecated: this is now internal to Pace.
func PullsFirst(p *corev1.Pod) bool {
	return inspect.PullsFirst(p)
}

// Deprecated: this is now internal to Pace.
func Finished(p *corev1.Pod) bool {
	return inspect.Finished(p)
}

// Deprecated: this is now internal to Pace.
func Unschedulable(p *corev1.Pod) bool {
	return inspect.Unschedulable(p)
}

// Deprecated: this is now internal to Pace.
func Started(p *corev1.Pod) bool {
	return inspect.Started(p)
}

// Deprecated: this is now internal to Pace.
func LoginOf(p *corev1.Pod) string {
	return inspect.LoginOf(p)
}

// Deprecated: this is now internal to Pace.
func Serves(pod *corev1.Pod) bool {
	return inspect.Serves(pod)
}

// Deprecated: this is now internal to Pace.
func UnreadySince(pod *corev1.Pod) time.Time {
	return inspect.UnreadySince(pod)
}

// Deprecated: this is now internal to Pace.
func IsStandIn(p *corev1.Pod) bool {
	return inspect.IsStandIn(p)
}

// Deprecated: this is now internal to Pace.
func PrePullPod(standIn *corev1.Pod, mark v1alpha1.ReleaseMark) *corev1.Pod {
	return inspect.PrePullPod(standIn, mark)
}

// Deprecated: this is now internal to Pace.
func KeptPodName(name string) string {
	return inspect.KeptPodName(name)
}

// Deprecated: this is now internal to Pace.
func Protection(p *corev1.Pod) string {
	return inspect.Protection(p)
}

// Deprecated: this is now internal to Pace.
func ProtectionFromDrain(p *corev1.Pod) string {
	return inspect.ProtectionFromDrain(p)
}

// Deprecated: this is now internal to Pace.
func PullFails(p *corev1.Pod) (fails bool) {
	return inspect.PullFails(p)
}

// Deprecated: this is now internal to Pace.
func Failing(p *corev1.Pod) []PullFailure {
	return inspect.Failing(p)
}

// Deprecated: this is now internal to Pace.
func FailedPull(reason, message string) (image string, ok bool) {
	return inspect.FailedPull(reason, message)
}

// Deprecated: this is now internal to Pace.
func Quoted(message, before string) string {
	return inspect.Quoted(message, before)
}

// Deprecated: this is now internal to Pace.
func ContainerIn(fieldPath string) string {
	return inspect.ContainerIn(fieldPath)
}

// Deprecated: this is now internal to Pace.
func EventTimes(e *corev1.Event) (first, last time.Time) {
	return inspect.EventTimes(e)
}

// Deprecated: this is now internal to Pace.
func SpreadRules(p *corev1.Pod) []intake.SpreadRule {
	return inspect.SpreadRules(p)
}

// Deprecated: this is now internal to Pace.
func FillsRoom(p *corev1.Pod) bool {
	return inspect.FillsRoom(p)
}

// Deprecated: this is now internal to Pace.
func ForbidsPacking(annotations map[string]string) bool {
	return inspect.ForbidsPacking(annotations)
}

// Deprecated: this is now internal to Pace.
func Repeat(ctx context.Context, every time.Duration, failed string, look func(context.Context) error) error {
	return inspect.Repeat(ctx, every, failed, look)
}

// Deprecated: this is now internal to Pace.
func Watch(ctx context.Context, c informers.Informers, see func(kind int, before, after client.Object), objects ...client.Object) (seen toolscache.InformerSynced, stop func(), err error) {
	return inspect.Watch(ctx, c, see, objects...)
}
