package dryrun

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/refusal"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// echoName begins the name of a pod that the admission policy pacer-prepulls denies with a description of that pod. echoStart
// begins the description.
const (
	echoName  = ruleset.DryRunName + "echo-"
	echoStart = "pace-admitted|"
)

// Admission is the result of a dry run.
type Admission struct {
	// Pod is as admission would leave it. nil: that is not known.
	Pod *corev1.Pod
	// Rejection is why the API server would not create the pod now, or nil.
	Rejection error
}

// Admit creates a pod as a dry run. It returns an error only if asking again may help.
//
// Admission policies run after all mutations, and before validating webhooks and quotas. So Pace's own can often describe a pod that is rejected.
func Admit(ctx context.Context, c client.Writer, written *corev1.Pod) (Admission, error) {
	pod := written.DeepCopy()
	rejection := c.Create(ctx, pod, client.DryRunAll)
	if rejection == nil {
		return Admission{Pod: pod}, nil
	}
	if !refusal.IsFinal(rejection) {
		return Admission{}, rejection
	}
	pod = written.DeepCopy()
	pod.GenerateName = echoName
	err := c.Create(ctx, pod, client.DryRunAll)
	if err != nil && !refusal.IsFinal(err) {
		return Admission{}, err
	}
	result := Admission{Rejection: rejection}
	if _, echo, found := strings.Cut(fmt.Sprint(err), echoStart); found {
		result.Pod = fromEcho(written, echo)
	}
	return result, nil
}

// IsCausedByRelease reports whether the replacement of a running pod is rejected for what its template has changed. Pace's dry run has
// another user than the real request, so a rejection counts only if a pod without those changes passes the same dry run. A full
// ResourceQuota never counts, because the replacement may fit when the old pod is gone.
//
// The old template is not known, so two pods stand for it. The running pod has all of it, but may be rejected for what others have added,
// as when the API server merges matchLabelKeys a second time. The reverted replacement has nothing from others, but may lack a part.
func (a Admission) IsCausedByRelease(ctx context.Context, c client.Writer, written *corev1.Pod, running func() (*corev1.Pod, error)) (bool, error) {
	if a.Rejection == nil || exceedsQuota(a.Rejection) {
		return false, nil
	}
	pod, err := running()
	if err != nil {
		return false, err
	}
	if passed, err := passes(ctx, c, ruleset.DryRunOfRunning(pod, written)); passed || err != nil {
		return passed, err
	}
	reverted, err := ruleset.DryRunOfReverted(pod, written)
	if err != nil {
		return false, err
	}
	return passes(ctx, c, reverted)
}

// passes reports whether admission accepts a pod, apart from quotas. It returns an error only if asking again may help.
func passes(ctx context.Context, c client.Writer, pod *corev1.Pod) (bool, error) {
	switch err := c.Create(ctx, pod, client.DryRunAll); {
	case err == nil, exceedsQuota(err):
		return true, nil
	case refusal.IsFinal(err):
		return false, nil
	default:
		return false, err
	}
}

// exceedsQuota also means that all other checks have passed, because quotas come last.
func exceedsQuota(err error) bool { return strings.Contains(err.Error(), "exceeded quota") }

// fromEcho returns a pod with the fields that manifests/rbac/prepulls.yaml describes, as in
// "container,app,Always,acme/app:2|secret,hub". Its other fields are as written.
func fromEcho(written *corev1.Pod, echo string) *corev1.Pod {
	pod := written.DeepCopy()
	spec := &pod.Spec
	containers := map[string]corev1.Container{}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		containers[c.Name] = c
	}
	spec.InitContainers = nil
	spec.Containers = nil
	spec.ImagePullSecrets = nil
	spec.Tolerations = nil
	spec.NodeSelector = map[string]string{}
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Image != nil })
	for entry := range strings.SplitSeq(echo, "|") {
		kind, rest, _ := strings.Cut(entry, ",")
		name, rest, _ := strings.Cut(rest, ",")
		policy, image, _ := strings.Cut(rest, ",")
		c := containers[name]
		c.Name = name
		c.Image = image
		c.ImagePullPolicy = corev1.PullPolicy(policy)
		switch kind {
		case "init":
			spec.InitContainers = append(spec.InitContainers, c)
		case "container":
			spec.Containers = append(spec.Containers, c)
		case "volume":
			source := corev1.VolumeSource{Image: &corev1.ImageVolumeSource{Reference: image, PullPolicy: c.ImagePullPolicy}}
			spec.Volumes = append(spec.Volumes, corev1.Volume{Name: name, VolumeSource: source})
		case "account":
			spec.ServiceAccountName = name
		case "secret":
			spec.ImagePullSecrets = append(spec.ImagePullSecrets, corev1.LocalObjectReference{Name: name})
		case "selector":
			spec.NodeSelector[name] = rest
		case "toleration":
			spec.Tolerations = append(spec.Tolerations, tolerationOf(name, rest))
		}
	}
	return pod
}

func tolerationOf(key, fields string) corev1.Toleration {
	operator, rest, _ := strings.Cut(fields, ",")
	value, effect, _ := strings.Cut(rest, ",")
	return corev1.Toleration{Key: key, Operator: corev1.TolerationOperator(operator), Value: value, Effect: corev1.TaintEffect(effect)}
}
