package inspect

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// autoscalerImage matches the images of cluster-autoscaler and their copies, but not its operator's.
var autoscalerImage = regexp.MustCompile(`cluster-autoscaler(?:-(?:amd64|arm64|s390x))?(?:[:@][^/]*)?$`)

// IsAutoscaler reports whether a container runs cluster-autoscaler.
func IsAutoscaler(c corev1.Container) bool {
	const name = "cluster-autoscaler"
	if len(c.Command) > 0 && path.Base(c.Command[0]) == name {
		return true
	}
	return strings.Contains(c.Image, name) && autoscalerImage.MatchString(c.Image) // the first test is much cheaper
}

// RunsAutoscaler reports whether a pod runs cluster-autoscaler, or is about to.
func RunsAutoscaler(p *corev1.Pod) bool {
	return p.DeletionTimestamp == nil && slices.ContainsFunc(p.Spec.Containers, IsAutoscaler) && !OnlyPulls(p)
}

// knowsTaint reports whether the flags of cluster-autoscaler make ours a startup taint. --ignore-taint is the older name
// of --startup-taint. The flags may be part of a shell script.
func knowsTaint(c corev1.Container) bool {
	line := strings.Join(slices.Concat(c.Command, c.Args), " ")
	words := strings.Fields(strings.NewReplacer("=", " ", `"`, " ", "'", " ").Replace(line))
	for i := 1; i < len(words); i++ {
		flag, value := words[i-1], words[i]
		isNamed := (flag == "--startup-taint" || flag == "--ignore-taint") && value == v1alpha1.Taint
		if isNamed || flag == "--startup-taint-prefix" && strings.HasPrefix(v1alpha1.Taint, value) {
			return true
		}
	}
	return false
}

// WhyTaintUnknown says why a cluster-autoscaler may take a held node for a full one, and order another. It is empty if there
// is no such autoscaler. pods are those that run one.
//
// Only a pod in its namespace answers for the status. Otherwise any tenant could vouch for the autoscaler of a managed cluster.
func WhyTaintUnknown(pods []*corev1.Pod, status AutoscalerStatus) string {
	lacksFlag := func(c corev1.Container) bool { return IsAutoscaler(c) && !knowsTaint(c) }
	for _, p := range pods {
		if slices.ContainsFunc(p.Spec.Containers, lacksFlag) {
			return "cluster-autoscaler (pod " + p.Namespace + "/" + p.Name + ") does not know Pace's taint"
		}
	}
	writesStatus := func(p *corev1.Pod) bool { return p.Namespace == cmp.Or(status.Namespace, metav1.NamespaceSystem) }
	if status.Runs && !slices.ContainsFunc(pods, writesStatus) {
		return "a cluster-autoscaler whose flags Pace cannot see may not know Pace's taint"
	}
	return ""
}
