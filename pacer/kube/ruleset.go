package kube

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Deprecated: this is now internal to Pace.
type (
	Case           = ruleset.Case
	Verdict        = ruleset.Verdict
	Deletion       = ruleset.Deletion
	Replacement    = ruleset.Replacement
	DrainTerms     = ruleset.DrainTerms
	RegistryUse    = ruleset.RegistryUse
	Known          = ruleset.Known
	Proposal       = ruleset.Proposal
	ReplacementKey = ruleset.ReplacementKey
	PreviewRequest = ruleset.PreviewRequest
	Preview        = ruleset.Preview
	Rules          = ruleset.Rules
	InvalidError   = ruleset.InvalidError
	Budgeted       = ruleset.Budgeted
	Station        = ruleset.Station
	Template       = ruleset.Template
	Terms          = ruleset.Terms
)

// Deprecated: this is now internal to Pace.
const (
	UnusedFor  = ruleset.UnusedFor
	DryRunName = ruleset.DryRunName
)

// Deprecated: this is now internal to Pace.
func DeploymentCase(d *appsv1.Deployment, namespace *corev1.Namespace) Case {
	return ruleset.DeploymentCase(d, namespace)
}

// Deprecated: this is now internal to Pace.
func Propose(uses map[string]*RegistryUse, known Known) (proposals []Proposal, notes []string) {
	return ruleset.Propose(uses, known)
}

// Deprecated: this is now internal to Pace.
func Expected(budgets []v1alpha1.PullBudget) (expected []v1alpha1.PullBudget) {
	return ruleset.Expected(budgets)
}

// Deprecated: this is now internal to Pace.
func Replaced(budgets []v1alpha1.PullBudget) []v1alpha1.PullBudget {
	return ruleset.Replaced(budgets)
}

// Deprecated: this is now internal to Pace.
func Covers(b v1alpha1.PullBudget, hosts ...string) bool {
	return ruleset.Covers(b, hosts...)
}

// Deprecated: this is now internal to Pace.
func PaceIt(host string) string {
	return ruleset.PaceIt(host)
}

// Deprecated: this is now internal to Pace.
func MayExpire(b *v1alpha1.PullBudget) bool {
	return ruleset.MayExpire(b)
}

// Deprecated: this is now internal to Pace.
func UnusedSince(b *v1alpha1.PullBudget) time.Time {
	return ruleset.UnusedSince(b)
}

// Deprecated: this is now internal to Pace.
func LongestUnused(budgets []v1alpha1.PullBudget) []v1alpha1.PullBudget {
	return ruleset.LongestUnused(budgets)
}

// Deprecated: this is now internal to Pace.
func ByItself(user authenticationv1.UserInfo, pod *corev1.Pod) bool {
	return ruleset.ByItself(user, pod)
}

// Deprecated: this is now internal to Pace.
func DryRunPod(workload client.Object, running *corev1.Pod) *corev1.Pod {
	return ruleset.DryRunPod(workload, running)
}

// Deprecated: this is now internal to Pace.
func DryRunOfRunning(running, replacement *corev1.Pod) *corev1.Pod {
	return ruleset.DryRunOfRunning(running, replacement)
}

// Deprecated: this is now internal to Pace.
func PullsAlike(a, b *corev1.PodSpec) bool {
	return ruleset.PullsAlike(a, b)
}

// Deprecated: this is now internal to Pace.
func InvalidImage(spec *corev1.PodSpec) string {
	return ruleset.InvalidImage(spec)
}

// Deprecated: this is now internal to Pace.
func AsksRegistry(next *corev1.PodSpec, kept *corev1.Pod, node *corev1.Node) bool {
	return ruleset.AsksRegistry(next, kept, node)
}

// Deprecated: this is now internal to Pace.
func ExcludingSecrets(b *v1alpha1.PullBudget, host, namespace string, spec *corev1.PodSpec) []string {
	return ruleset.ExcludingSecrets(b, host, namespace, spec)
}

// Deprecated: this is now internal to Pace.
func CoversPod(b *v1alpha1.PullBudget, namespace string, spec *corev1.PodSpec) bool {
	return ruleset.CoversPod(b, namespace, spec)
}

// Deprecated: this is now internal to Pace.
func SelectsOtherPods(before, after client.Object) bool {
	return ruleset.SelectsOtherPods(before, after)
}

// Deprecated: this is now internal to Pace.
func RefusedAsAnonymous(message string) bool {
	return ruleset.RefusedAsAnonymous(message)
}

// Deprecated: this is now internal to Pace.
func HowToPacePullSecrets(budget string) string {
	return ruleset.HowToPacePullSecrets(budget)
}

// Deprecated: this is now internal to Pace.
func ServiceAccountSecrets(template *corev1.PodSpec, sibling *corev1.Pod) []corev1.LocalObjectReference {
	return ruleset.ServiceAccountSecrets(template, sibling)
}

// Deprecated: this is now internal to Pace.
func ServiceAccountOf(spec *corev1.PodSpec) string {
	return ruleset.ServiceAccountOf(spec)
}

// Deprecated: this is now internal to Pace.
func NewRules(budgets []v1alpha1.PullBudget, policies []v1alpha1.PacePolicy) (*Rules, error) {
	return ruleset.NewRules(budgets, policies)
}

// Deprecated: this is now internal to Pace.
func Stations(budgets []v1alpha1.PullBudget) []Station {
	return ruleset.Stations(budgets)
}
