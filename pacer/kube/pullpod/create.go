package pullpod

import (
	"context"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/kube/refusal"
)

// ownPolicy is how the API server names the admission policy of manifests/rbac/prepulls.yaml in a denial.
const ownPolicy = "ValidatingAdmissionPolicy 'pacer-prepulls'"

// Create creates a pod, and returns it as the API server has stored it. A cluster may refuse its resources, as a LimitRange does, or
// its user, as OpenShift does. The user is given up last: only a cluster that refuses a user fills in another, and without one the
// kubelet creates no container from an image that runs as root.
func Create(ctx context.Context, c client.Writer, pod *corev1.Pod) (*corev1.Pod, error) {
	created, rejection := createWithAnyResources(ctx, c, pod)
	if !mayAdapt(rejection) {
		return created, rejection
	}
	if created, err := createWithAnyResources(ctx, c, withoutUser(pod)); !mayAdapt(err) {
		return created, err
	}
	return nil, rejection
}

// urgentCPU is a limit under which a container starts at full speed. The limit also applies to the runtime's own setup of the
// container, which takes seconds with that of [New].
const urgentCPU = "500m"

// CreateUrgent is [Create] for a pod that a rollout waits for. It asks for a higher CPU limit first, which a ResourceQuota or a
// LimitRange may refuse. If Pace's own policy denies what an injector has added, it tries again in a way that has Pace's webhook
// [Strip] that.
func CreateUrgent(ctx context.Context, c client.Client, pod *corev1.Pod) (*corev1.Pod, error) {
	created, err := createUrgent(ctx, c, pod)
	if err != nil && strings.Contains(err.Error(), ownPolicy) {
		return createUrgent(ctx, client.WithFieldOwner(c, refusal.RetryManager), pod)
	}
	return created, err
}

func createUrgent(ctx context.Context, c client.Writer, pod *corev1.Pod) (*corev1.Pod, error) {
	urgent := pod.DeepCopy()
	for i := range urgent.Spec.Containers {
		urgent.Spec.Containers[i].Resources.Limits[corev1.ResourceCPU] = resource.MustParse(urgentCPU)
	}
	if created, err := tryCreate(ctx, c, urgent); !mayAdapt(err) {
		return created, err
	}
	return Create(ctx, c, pod)
}

// createWithAnyResources creates a pod with the smallest requests that its namespace allows, so that it fits on nodes that are
// nearly full. The defaults of the namespace come last, because they are sized for containers that run.
func createWithAnyResources(ctx context.Context, c client.Writer, pod *corev1.Pod) (*corev1.Pod, error) {
	created, rejection := tryCreate(ctx, c, pod)
	if !mayAdapt(rejection) {
		return created, rejection
	}
	// A refusal names the rules of one LimitRange, and a namespace may have several.
	raised := pod.DeepCopy()
	for err := rejection; raiseToMinimum(raised, err); {
		if created, err = tryCreate(ctx, c, raised); !mayAdapt(err) {
			return created, err
		}
	}
	if created, err := tryCreate(ctx, c, withoutResources(pod)); !mayAdapt(err) {
		return created, err
	}
	return nil, rejection
}

// tryCreate sends a copy of a pod to the API server.
func tryCreate(ctx context.Context, c client.Writer, pod *corev1.Pod) (*corev1.Pod, error) {
	created := pod.DeepCopy()
	if err := c.Create(ctx, created); err != nil { // the caller gets only one error
		log.FromContext(ctx).V(1).Info("pre-pull pod not accepted", "pod", client.ObjectKeyFromObject(pod).String(), "cause", err.Error())
		return nil, err
	}
	return created, nil
}

// mayAdapt reports whether a pod with other resources or another user may succeed after an error. Our own policy looks at
// neither: it denies what a webhook has added.
func mayAdapt(err error) bool {
	return refusal.IsFinal(err) && !strings.Contains(err.Error(), ownPolicy)
}

// limitRangeRule finds in a refusal each minimum or ratio of a LimitRange that a pod breaks. The controller may not read
// LimitRanges. For a minimum, the groups are the resource, "Container" or "Pod", and the amount.
var limitRangeRule = regexp.MustCompile(`minimum (\S+) usage per (Container|Pod) is ([\w-]+)|max limit to request ratio`)

// raiseToMinimum gives a pod the minimums that a refusal names, and reports whether that changed the pod. Its requests then
// equal its limits, which meets any ratio.
func raiseToMinimum(pod *corev1.Pod, rejection error) (changed bool) {
	rules := limitRangeRule.FindAllStringSubmatch(rejection.Error(), -1)
	if len(rules) == 0 {
		return false
	}
	for i := range pod.Spec.Containers {
		resources := &pod.Spec.Containers[i].Resources
		for _, rule := range rules {
			name := corev1.ResourceName(rule[1])
			minimum, err := resource.ParseQuantity(rule[3])
			applies := rule[2] == "Container" || i == 0 // the first container meets the minimum of the pod
			if err == nil && applies && minimum.Cmp(resources.Limits[name]) > 0 {
				resources.Limits[name] = minimum
			}
		}
		changed = changed || !equality.Semantic.DeepEqual(resources.Requests, resources.Limits)
		resources.Requests = resources.Limits.DeepCopy()
	}
	return changed
}

func withoutResources(pod *corev1.Pod) *corev1.Pod {
	out := pod.DeepCopy()
	for i := range out.Spec.Containers {
		out.Spec.Containers[i].Resources = corev1.ResourceRequirements{}
	}
	return out
}

func withoutUser(pod *corev1.Pod) *corev1.Pod {
	out := pod.DeepCopy()
	out.Spec.SecurityContext.RunAsUser = nil
	return out
}
