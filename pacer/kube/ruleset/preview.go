package ruleset

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// A template does not say all that its pods pull, or where they run. Admission adds sidecars, pull secrets, selectors and tolerations,
// and may rewrite images and pull policies. Only a dry run of the pod tells.

// DryRunName begins the name of such a pod. The admission policy pacer-prepulls permits its dry run by this name.
const DryRunName = "pace-dry-run-"

// ReplacementKey names the replacements that are alike.
type ReplacementKey struct {
	Owner    workload.Owner
	Revision string
}

// PreviewRequest asks what replaces a kept pod.
type PreviewRequest struct {
	Key  ReplacementKey
	Kept *corev1.Pod
	// Written is the replacement as its controller will create it. nil: its template is not known.
	Written *corev1.Pod
	// SameTemplate says that the kept pod was made from that template, and so can stand for the replacement if the dry run fails.
	SameTemplate bool
	// Selector is that of the workload. nil: not known.
	Selector *metav1.LabelSelector
}

// Preview is a replacement after admission.
type Preview struct {
	Pod *corev1.Pod
	// Guessed says that Pod is only the template, because its dry run was rejected.
	Guessed bool
	// Form is how its pre-pull pod must be written. Verified says that a dry run in this form was faithful.
	Form     pullpod.Form
	Verified bool
	// NoPrePull says why no pre-pull pod would be faithful, or is empty.
	NoPrePull string
	// Rejection is the error with which the API server would refuse the replacement now, or empty. It may be set without Pod.
	Rejection string
}

// Guess returns the replacement without a dry run.
func (r PreviewRequest) Guess() Preview {
	if r.SameTemplate {
		return Preview{Pod: &corev1.Pod{ObjectMeta: r.Kept.ObjectMeta, Spec: *inspect.MovedSpec(r.Kept)}}
	}
	pod := &corev1.Pod{ObjectMeta: r.Written.ObjectMeta, Spec: *guessSpec(&r.Written.Spec, r.Kept)}
	return Preview{Pod: pod, Guessed: true, NoPrePull: "the dry run of the replacement got no answer"}
}

// PrePullPod returns a pre-pull pod for a replacement, to be tried in dry runs.
func (r PreviewRequest) PrePullPod(replacement *corev1.PodSpec) *corev1.Pod {
	mark := v1alpha1.DeletionMark{Revision: "dry-run", Node: r.Kept.Spec.NodeName}
	return inspect.PrePullPod(inspect.PullStandIn(r.Kept, replacement, mark, time.Time{}, 0), v1alpha1.ReleaseMark{})
}

// guessSpec returns the spec of a template with what admission has added to a sibling. It shares memory with the template.
func guessSpec(template *corev1.PodSpec, sibling *corev1.Pod) *corev1.PodSpec {
	spec := *template
	spec.ServiceAccountName = ServiceAccountOf(&spec)
	if secrets := ServiceAccountSecrets(&spec, sibling); len(secrets) > 0 {
		spec.ImagePullSecrets = secrets
	}
	spec.Tolerations = slices.Concat(spec.Tolerations, inspect.ConditionTolerations(sibling))
	return &spec
}

// DryRunPod returns the pod that a workload's controller will create in place of a running one.
func DryRunPod(object client.Object, running *corev1.Pod) *corev1.Pod {
	template, _ := workload.TemplateOf(object)
	pod := PodFromTemplate(template, running)
	if w, isRolling := workload.As[workload.Rolling](object); isRolling {
		w.Complete(pod, running)
	}
	return pod
}

// DryRunOfRunning returns a pod like a running one, to be tried in place of its template. StatefulSets and DaemonSets have that only
// in a ControllerRevision, which Pace may not read. Containers and volumes that the replacement lacks are left out, because admission
// may have added them and would do so again.
func DryRunOfRunning(running, replacement *corev1.Pod) *corev1.Pod {
	pod := PodFromTemplate(&corev1.PodTemplateSpec{ObjectMeta: running.ObjectMeta, Spec: *inspect.MovedSpec(running)}, running)
	gate.Clean(pod)
	written := sets.New[string]()
	for _, c := range slices.Concat(replacement.Spec.InitContainers, replacement.Spec.Containers) {
		written.Insert(c.Name)
	}
	isAdded := func(c corev1.Container) bool { return !written.Has(c.Name) }
	spec := &pod.Spec
	spec.InitContainers = slices.DeleteFunc(spec.InitContainers, isAdded)
	if rest := slices.DeleteFunc(slices.Clone(spec.Containers), isAdded); len(rest) > 0 {
		spec.Containers = rest
	}
	isAddedVolume := func(name string) bool {
		return !slices.ContainsFunc(replacement.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name })
	}
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return isAddedVolume(v.Name) })
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			c := &containers[i]
			c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return isAddedVolume(m.Name) })
		}
	}
	return pod
}

func PodFromTemplate(template *corev1.PodTemplateSpec, running *corev1.Pod) *corev1.Pod {
	template = template.DeepCopy()
	pod := &corev1.Pod{Spec: template.Spec}
	pod.ObjectMeta = metav1.ObjectMeta{Namespace: running.Namespace, GenerateName: DryRunName, Labels: template.Labels, Annotations: template.Annotations}
	for _, key := range workload.ControllerLabels() {
		if value, has := running.Labels[key]; has {
			metav1.SetMetaDataLabel(&pod.ObjectMeta, key, value)
		}
	}
	if owner := metav1.GetControllerOf(running); owner != nil {
		owner.BlockOwnerDeletion = nil // that needs a permission on the owner
		pod.OwnerReferences = []metav1.OwnerReference{*owner}
	}
	return pod
}

// PullsAlike reports whether two pods have the same images, pull policies and credentials. A pre-pull pod is faithful if that is
// true of it and the replacement, both after admission.
func PullsAlike(a, b *corev1.PodSpec) bool { return PullIdentity(a) == PullIdentity(b) }

// PullIdentity names all that decides whether a node can pull for a pod.
func PullIdentity(spec *corev1.PodSpec) string {
	always := map[core.Image]bool{}
	for _, pull := range inspect.Pulls(spec) {
		always[pull.Image] = pull.Always
	}
	return fmt.Sprint(always, inspect.Preloaded(spec), InvalidImage(spec), credentialsOf(spec))
}

// credentialsOf includes the ServiceAccount, because a kubelet's credential provider may use its token.
func credentialsOf(spec *corev1.PodSpec) string {
	secrets := sets.New[string]()
	for _, secret := range spec.ImagePullSecrets {
		secrets.Insert(secret.Name)
	}
	return fmt.Sprint(ServiceAccountOf(spec), sets.List(secrets))
}

// InvalidImage returns the first reference of a pod that names no image, or nothing.
func InvalidImage(spec *corev1.PodSpec) string {
	for _, c := range inspect.ImageUsers(spec) {
		if _, _, valid := inspect.NormalImage(c.Image); !valid && c.Image != "" && c.ImagePullPolicy != corev1.PullNever {
			return c.Image
		}
	}
	return ""
}

// AsksRegistry reports whether the replacement of a pod may ask the registry on a node that has its images. Newer kubelets do so for
// credentials that they have not seen with an image (KEP-2535). Pace cannot read pull secrets, so any of them may be new.
func AsksRegistry(next *corev1.PodSpec, kept *corev1.Pod, node *corev1.Node) bool {
	pulls := inspect.Pulls(next)
	if slices.ContainsFunc(pulls, func(p inspect.Pull) bool { return p.Always }) {
		return true
	}
	usesSecrets := inspect.HasPullSecrets(next) || inspect.HasPullSecrets(&kept.Spec)
	return len(pulls) > 0 && usesSecrets && inspect.ChecksSecrets.MatchString(node.Status.NodeInfo.KubeletVersion)
}

// WithoutVersion returns the repository of an image, followed by "@" if it has a digest.
func WithoutVersion(reference string) string {
	image, _, _ := inspect.NormalImage(reference)
	if repository, _, pinned := strings.Cut(string(image), "@"); pinned {
		return repository + "@"
	}
	return string(image[:max(strings.LastIndex(string(image), ":"), 0)])
}
