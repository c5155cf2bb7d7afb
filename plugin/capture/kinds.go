package capture

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

const (
	cronJobKind        = "CronJob"
	daemonSetKind      = "DaemonSet"
	deploymentKind     = "Deployment"
	jobKind            = "Job"
	podKind            = "Pod"
	statefulSetKind    = "StatefulSet"
	claimKind          = "PersistentVolumeClaim"
	serviceAccountKind = "ServiceAccount"
)

// readObjects lets objectOf find the objects of a cluster.
func (s *capture) readObjects() {
	index(s, deploymentKind, s.Deployments)
	index(s, daemonSetKind, s.DaemonSets)
	index(s, statefulSetKind, s.StatefulSets)
	index(s, cronJobKind, s.CronJobs)
	index(s, claimKind, s.Claims)
	for i := range s.Rollouts {
		if r, err := kubeworkload.ReadRollout(&s.Rollouts[i]); err == nil {
			s.objects[kubeworkload.Owner{Kind: kubeworkload.RolloutKind, Namespace: r.Namespace, Name: r.Name}] = r.Typed
		}
	}
	for i := range s.DisruptionBudgets {
		s.addDisruptionBudget(&s.DisruptionBudgets[i])
	}
}

// object is a pointer to an object of type T.
type object[T any] interface {
	*T
	metav1.Object
}

func index[T any, P object[T]](s *capture, kind string, list []T) {
	for i := range list {
		o := P(&list[i])
		s.objects[kubeworkload.Owner{Kind: kind, Namespace: o.GetNamespace(), Name: o.GetName()}] = o
	}
}

// objectOf returns the object with a kind and a name, or nil.
func objectOf[T any, P object[T]](s *capture, key kubeworkload.Owner) *T {
	o, _ := s.objects[key].(P)
	return o
}

// asStatefulSet sets the fields that only a StatefulSet has, and names what it left out.
func asStatefulSet(d *draft.Workload, set *appsv1.StatefulSet) (leftOut []string) {
	d.Kind = scenario.StatefulSet
	if set == nil {
		return nil
	}
	if set.Spec.PodManagementPolicy == appsv1.ParallelPodManagement {
		d.PodManagementPolicy = scenario.Parallel
	}
	strategy := set.Spec.UpdateStrategy
	rolls := strategy.Type == "" || strategy.Type == appsv1.RollingUpdateStatefulSetStrategyType
	if r := strategy.RollingUpdate; !rolls || r != nil && ptr.Deref(r.Partition, 0) > 0 {
		leftOut = []string{"its update strategy: a new image replaces every pod here, one at a time"}
	}
	return leftOut
}

// addTemplate adds a workload that is known by its pod template. It may run in every pool.
func (s *capture) addTemplate(owner kubeworkload.Owner, template *corev1.PodTemplateSpec, replicas int) *workload {
	template = template.DeepCopy()
	sample := &corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}
	sample.Namespace = owner.Namespace
	fillDefaults(sample.Spec.InitContainers, sample.Spec.HostNetwork)
	fillDefaults(sample.Spec.Containers, sample.Spec.HostNetwork)
	for _, v := range sample.Spec.Volumes {
		if v.Image != nil && v.Image.PullPolicy == "" && isLatest(v.Image.Reference) {
			v.Image.PullPolicy = corev1.PullAlways
		}
	}
	w := &workload{
		name: s.names.called("workload", fullName(owner)), owner: owner, replicas: replicas, sample: sample,
		pools: sets.New(lists.Map(s.pools, func(p *pool) string { return p.name })...),
	}
	s.workloads[owner] = w
	w.pulls = s.addImages(sample)
	return w
}

// fillDefaults does what the API server does. An image without a tag, or with the tag latest, is pulled always. In the
// node's network, every port is a host port.
func fillDefaults(containers []corev1.Container, hostNetwork bool) {
	for i, c := range containers {
		if c.ImagePullPolicy == "" && isLatest(c.Image) {
			containers[i].ImagePullPolicy = corev1.PullAlways
		}
		for j, port := range c.Ports {
			if hostNetwork {
				c.Ports[j].HostPort = port.ContainerPort
			}
		}
	}
}

// isLatest reports whether an image has the tag latest, or neither a tag nor a digest.
func isLatest(reference string) bool {
	name, _, hasDigest := strings.Cut(reference, "@")
	image, _, _ := inspect.NormalImage(reference)
	return hasDigest && strings.HasSuffix(name, ":latest") || strings.HasSuffix(string(image), ":latest")
}
