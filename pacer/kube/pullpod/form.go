package pullpod

import (
	"cmp"
	"iter"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Form is how a pre-pull pod must be written for the admission rules of a namespace. The zero value changes nothing.
type Form struct {
	// Images has what to write for an image that a webhook rewrites each time. For example, the replacement pulls
	// example.com/proxy/app, because admission puts proxy/ before every path. The pre-pull pod must then name example.com/app.
	Images map[string]string
	// Conforms adds what policies commonly demand of every pod: Labels, probes, a group and a read-only file system.
	Conforms bool
	Labels   map[string]string
	// Scheduled leaves the node to the pod's node affinity, because a policy forbids nodeName.
	Scheduled bool
}

// Apply returns a copy of a pre-pull pod in this form.
func (f Form) Apply(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		c.Image = cmp.Or(f.Images[c.Image], c.Image)
	}
	if f.Conforms {
		pod.Labels = labels.Merge(f.Labels, pod.Labels)
		conform(&pod.Spec)
	}
	if f.Scheduled {
		pod.Spec.NodeName = ""
	}
	return pod
}

func conform(spec *corev1.PodSpec) {
	// The probes never run, because no container does. Some policies want them to differ.
	probe := func(port int32) *corev1.Probe {
		return &corev1.Probe{ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(port)}}}
	}
	spec.SecurityContext.RunAsGroup = new(int64(Nobody))
	for i := range spec.Containers {
		c := &spec.Containers[i]
		c.LivenessProbe = probe(1)
		c.ReadinessProbe = probe(2)
		c.SecurityContext.RunAsNonRoot = new(true)
		c.SecurityContext.ReadOnlyRootFilesystem = new(true)
	}
}

// Placeholder is the value of a label that the pod must have, but that must not lead to it.
const Placeholder = "pre-pull"

// Unselected returns the labels of a workload's pods, changed so that none of the selectors matches because of them. A key stays if
// another value is enough, because most policies only demand that the label is set.
func Unselected(own map[string]string, selectors []labels.Selector) map[string]string {
	out := labels.Merge(own, nil)
	for changed := true; changed; {
		changed = false
		for _, selector := range selectors {
			requirements, _ := selector.Requirements()
			for _, r := range requirements {
				value, has := out[r.Key()]
				if !has || !selector.Matches(out) || r.Matches(labels.Set{}) {
					continue
				}
				changed = true
				out[r.Key()] = Placeholder
				if value == Placeholder {
					delete(out, r.Key())
				}
			}
		}
	}
	return out
}

// Forms yields the forms to try, the plainest first. Most namespaces accept that one, so podLabels is called only after it.
func Forms(podLabels func() []map[string]string) iter.Seq[Form] {
	return func(yield func(Form) bool) {
		if !yield(Form{}) {
			return
		}
		for _, set := range podLabels() {
			for _, scheduled := range []bool{false, true} {
				if !yield(Form{Conforms: true, Labels: set, Scheduled: scheduled}) {
					return
				}
			}
		}
	}
}
