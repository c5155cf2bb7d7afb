//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
)

// These steps stand for the injectors, rewriters, policies and quotas of ordinary clusters. Each acts on its own namespace only.

// Mutations of new pods, as CEL expressions.
const (
	// addsProxy rewrites its own output again, as Kyverno's sample replace-image-registry does.
	addsProxy = `object.spec.containers.transformList(i, c, c.image.startsWith('REGISTRY/'),
		JSONPatch{op: 'replace', path: '/spec/containers/' + string(i) + '/image', value: c.image.replace('REGISTRY/', 'REGISTRY/proxy/')})`
	// pullsAlways is the admission plugin AlwaysPullImages.
	pullsAlways = `object.spec.containers.transformList(i, c,
		JSONPatch{op: 'add', path: '/spec/containers/' + string(i) + '/imagePullPolicy', value: 'Always'}) +
		(has(object.spec.initContainers) ? [JSONPatch{op: 'add', path: '/spec/initContainers/0/imagePullPolicy', value: 'Always'}] : [])`
	// misleadsPrePulls leaves no way to write a faithful pre-pull pod.
	misleadsPrePulls = `object.metadata.?labels[?'pullpace.dev/pre-pull'].hasValue() ?
		[JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'REGISTRY/unknown:1'}] : []`
)

// injects returns the mutation of a service mesh that sets the image of the sidecar.
func injects(image string) string {
	return `has(object.spec.initContainers) ? [JSONPatch{op: 'replace', path: '/spec/initContainers/0/image', value: 'REGISTRY/` + image + `'}] : []`
}

// Demands on new pods, as CEL expressions.
const (
	hasTeam    = `object.metadata.?labels.team.orValue('') == 'shop' && 'tier' in object.metadata.labels && 'app' in object.metadata.labels`
	hasProbes  = `object.spec.containers.all(c, c.name == 'app' || has(c.readinessProbe))`
	hasNoNode  = `!has(object.spec.nodeName)`
	hasOneName = `object.spec.containers.all(c, c.name == 'app')`
)

const podPolicy = `
apiVersion: %[1]s
kind: %[2]s
metadata: {name: %[3]s}
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[3]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [%[4]s], resources: [pods]}]
  %[5]s
---
apiVersion: %[1]s
kind: %[2]sBinding
metadata: {name: %[3]s}
spec: {policyName: %[3]s, %[6]s}
`

// mutate changes new pods from now on, in place of an earlier mutation.
func mutate(patch string) step { return mutateOn("CREATE", patch) }

func mutateOn(operations, patch string) step {
	return func(ctx context.Context, r *release) error {
		const kind = "MutatingAdmissionPolicy"
		apiVersion, err := r.PolicyAPIVersion(kind)
		if err != nil {
			return err
		}
		version := inspect.Digest(patch)
		signed := fmt.Sprintf(`object.metadata.?name.orValue('') == 'sample' ? [JSONPatch{op: 'add', path: '/spec/hostname', value: '%s'}] : (%s)`, version, r.expand(patch))
		rule := fmt.Sprintf("reinvocationPolicy: Never\n  mutations: [{patchType: JSONPatch, jsonPatch: {expression: %q}}]", signed)
		if err := r.Apply(ctx, fmt.Sprintf(podPolicy, apiVersion, kind, r.Name, operations, rule, "")); err != nil {
			return err
		}
		return r.awaitAdmission(ctx, func(sample *corev1.Pod, _ error) bool { return sample.Spec.Hostname == version })
	}
}

// demand rejects new pods that do not meet all of some conditions.
func demand(conditions ...string) step {
	return func(ctx context.Context, r *release) error {
		rule := fmt.Sprintf("validations: [{expression: %q, message: %s}]", strings.Join(conditions, " && "), stage.Denial)
		manifest := fmt.Sprintf(podPolicy, "admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", r.Name, "CREATE", rule, "validationActions: [Deny]")
		if err := r.Apply(ctx, manifest); err != nil {
			return err
		}
		return r.awaitAdmission(ctx, rejectedWith(stage.Denial))
	}
}

// rejectUpdates rejects everybody's updates of scheduled pods, as a policy does that is newer than they are.
func rejectUpdates(ctx context.Context, r *release) error {
	rule := fmt.Sprintf("validations: [{expression: %q, message: %s}]", hasNoNode, stage.Denial)
	manifest := fmt.Sprintf(podPolicy, "admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", r.Name, "UPDATE", rule, "validationActions: [Deny]")
	if err := r.Apply(ctx, manifest); err != nil {
		return err
	}
	return stage.Poll(ctx, "updates to be rejected", func(ctx context.Context) (bool, string, error) {
		said := r.Kubectl(ctx, "label", "pods", "--all", "sample=true", "--dry-run=server", "-n", r.Name)
		return strings.Contains(said.Stderr, stage.Denial), said.String(), nil
	})
}

// fillQuota adds a ResourceQuota that the running pods fill, such as pods=1.
func fillQuota(hard string) step {
	return func(ctx context.Context, r *release) error {
		if err := kubectl("create", "quota", "full", "--hard="+hard)(ctx, r); err != nil {
			return err
		}
		return r.awaitAdmission(ctx, rejectedWith("exceeded quota"))
	}
}

func rejectedWith(text string) func(*corev1.Pod, error) bool {
	return func(_ *corev1.Pod, err error) bool { return err != nil && strings.Contains(err.Error(), text) }
}

// awaitAdmission creates a pod as a dry run until admission treats it as expected.
func (r *release) awaitAdmission(ctx context.Context, isExpected func(*corev1.Pod, error) bool) error {
	return stage.Poll(ctx, "a rule of admission to be in force", func(ctx context.Context) (bool, string, error) {
		sample := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: r.Name, Name: "sample"}}
		requests := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1m")}
		sample.Spec.Containers = []corev1.Container{{Name: "sample", Image: oldImage, Resources: corev1.ResourceRequirements{Requests: requests}}}
		err := r.Client.Create(ctx, sample, client.DryRunAll)
		return isExpected(sample, err), fmt.Sprint("error: ", err), nil
	})
}

// restricted are the values with which the pods meet the restricted Pod Security Standard.
const restricted = "container.securityContext.runAsNonRoot=true,container.securityContext.runAsUser=1000," +
	"container.securityContext.allowPrivilegeEscalation=false,container.securityContext.capabilities.drop={ALL}," +
	"container.securityContext.seccompProfile.type=RuntimeDefault"

// selectsNoPrePull returns an error if a label selector matches the pre-pull pod, or if there is no such pod.
func selectsNoPrePull(selectors ...string) step {
	return func(ctx context.Context, r *release) error {
		pods, err := r.Pods(ctx, "")
		i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return isPrePull(&p) })
		if i < 0 {
			return errors.Join(err, errors.New("there is no pre-pull pod"))
		}
		for _, text := range selectors {
			if selector, err := labels.Parse(text); err != nil || selector.Matches(labels.Set(pods[i].Labels)) {
				return errors.Join(err, fmt.Errorf("%s selects the pre-pull pod, whose labels are %v", text, pods[i].Labels))
			}
		}
		return nil
	}
}
