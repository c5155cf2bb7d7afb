package dryrun

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/refusal"
	"github.com/pullpace/pace/pacer/kube"
)

// echoName begins the name of a pod that the admission policy pacer-prepulls denies with a description of that pod. echoStart
// begins the description.
const (
	echoName  = kube.DryRunName + "echo-"
	echoStart = "pace-admitted|"
)

// Admit returns a pod as admission would leave it.
//
// A ResourceQuota rejects the dry run if the replacement fits only when the old pod is gone. Admission policies run after all
// mutations and before quotas, so Pace's own can still tell the result.
func Admit(ctx context.Context, c client.Writer, written *corev1.Pod) (*corev1.Pod, error) {
	pod := written.DeepCopy()
	rejection := c.Create(ctx, pod, client.DryRunAll)
	if rejection == nil {
		return pod, nil
	}
	if !isRejection(rejection) {
		return nil, rejection
	}
	pod = written.DeepCopy()
	pod.GenerateName = echoName
	err := c.Create(ctx, pod, client.DryRunAll)
	if !isRejection(err) {
		return nil, cmp.Or(err, rejection)
	}
	if _, echo, found := strings.Cut(err.Error(), echoStart); found {
		return fromEcho(written, echo), nil
	}
	return nil, rejection
}

// isRejection is false if a webhook did not answer. The replacement could not be created now either, so it is worth asking again.
func isRejection(err error) bool { return refusal.Is(err) && !apierrors.IsInternalError(err) }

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
