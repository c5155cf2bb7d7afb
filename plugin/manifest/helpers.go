package manifest

import (
	"cmp"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// helper is an image that a well-known operator names in its settings, and runs only for certain objects. Those objects bound its
// pulls, whereas the image of an unknown operator may run on every node.
type helper struct {
	// images and operators are the last parts of repositories, which stay the same in a mirror.
	images string
	// operators is empty if the name of the image leaves no doubt. Otherwise, one of these must name the image.
	operators string
	// runsFor has the kinds for which it runs once, or once beside each of their pods.
	runsFor string
}

const (
	ofPrometheus = "Prometheus PrometheusAgent Alertmanager ThanosRuler"
	ofWorkflows  = "Workflow CronWorkflow WorkflowTemplate ClusterWorkflowTemplate"
)

var helpers = []helper{
	{images: "cert-manager-acmesolver", runsFor: "Certificate Ingress Gateway"},
	{images: "acmesolver", operators: "cert-manager cert-manager-controller", runsFor: "Certificate Ingress Gateway"},
	{images: "prometheus-config-reloader", runsFor: ofPrometheus},
	{images: "prometheus-operator prometheus alertmanager thanos configmap-reload", operators: "prometheus-operator", runsFor: ofPrometheus},
	{images: "argoexec argo-workflow-exec", runsFor: ofWorkflows},
	{images: "busybox", operators: "local-path-provisioner", runsFor: "PersistentVolumeClaim StatefulSet"},
	{images: "cloudnative-pg postgresql", operators: "cloudnative-pg", runsFor: "Cluster Pooler"},
	{images: "gha-runner-scale-set-controller", operators: "gha-runner-scale-set-controller", runsFor: "AutoscalingRunnerSet"},
	{images: "grafana", operators: "grafana-operator", runsFor: "Grafana"},
	{images: "rabbitmq default-user-credential-updater", operators: "cluster-operator rabbitmq-cluster-operator", runsFor: "RabbitmqCluster"},
	{images: "velero-restore-helper velero-restic-restore-helper", runsFor: "Restore"},
}

func hasName(names, image string) bool {
	return strings.Contains(" "+names+" ", " "+nameOf(image)+" ")
}

// nameOf returns the last part of an image's repository.
func nameOf(image string) string { return path.Base(repositoryOf(image)) }

// runs reports whether a container of the object has one of some images.
func (o *object) runs(names string) bool {
	return slices.ContainsFunc(o.workloads, func(w Workload) bool {
		return slices.ContainsFunc(ContainerImages(w.Description.Template.Spec), func(image string) bool { return hasName(names, image) })
	})
}

// mounts reports whether the pods of the object have another object as a volume.
func (o *object) mounts(other *object) bool {
	isOther := func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == other.key.Name }
	return other.key.Kind == "ConfigMap" && other.key.Namespace == o.key.Namespace &&
		slices.ContainsFunc(o.workloads, func(w Workload) bool { return slices.ContainsFunc(w.Description.Template.Spec.Volumes, isOther) })
}

// countHelpers turns the mentions of helpers into Jobs with as many pods as the helpers can have.
func (r *Reader) countHelpers() (jobs []Workload) {
	counted := map[string]bool{}
	for _, h := range helpers {
		for _, m := range r.takeMentions(h) {
			if counted[m.image] {
				continue
			}
			counted[m.image] = true
			pods := r.boundOf(h)
			jobs = append(jobs, helperJob(m, pods))
			r.Remark(BoundedHelper, nameOf(m.image)+": "+prose.Plural(pods, "pod"))
		}
	}
	return jobs
}

// mention is an image that an object in a namespace mentions.
type mention struct{ image, namespace string }

// takeMentions removes the mentions of a helper from the objects, and returns them.
func (r *Reader) takeMentions(h helper) (taken []mention) {
	operators := lists.Filter(r.objects, func(o *object) bool { return o.runs(h.operators) })
	for _, o := range r.objects {
		readsIt := func(operator *object) bool { return operator == o || operator.mounts(o) }
		if h.operators != "" && !slices.ContainsFunc(operators, readsIt) {
			continue
		}
		o.references = slices.DeleteFunc(o.references, func(ref reference) bool {
			isOwn := ref.inImageField && len(o.workloads) > 0
			isHelper := hasName(h.images, ref.image) && !isOwn
			if isHelper {
				taken = append(taken, mention{image: ref.image, namespace: o.key.Namespace})
			}
			return isHelper
		})
	}
	return taken
}

// boundOf returns how many pods have a helper if it runs for all objects at once. Without any such object, it is counted once.
func (r *Reader) boundOf(h helper) int {
	kinds := strings.Fields(h.runsFor)
	bound := 0
	for _, o := range r.objects {
		if slices.Contains(kinds, o.key.Kind) {
			pods := lists.Sum(o.workloads, func(w Workload) int { return int(w.Description.Replicas) })
			bound = min(bound+cmp.Or(pods, o.instances), maxHelpers)
		}
	}
	return max(bound, 1)
}

// maxHelpers is the number of nodes in the largest cluster that Kubernetes supports. Each node pulls an image once.
const maxHelpers = 5000

// instancesOf returns how often a helper may run for an object without pods: once for each host name that needs a certificate,
// and once for any other object.
func instancesOf(u *unstructured.Unstructured) int {
	length := func(list any) int {
		items, _ := list.([]any)
		return len(items)
	}
	switch spec := mapAt(u.Object, "spec"); u.GetKind() {
	case "Certificate":
		return max(length(spec["dnsNames"]), 1)
	case "Gateway":
		return length(spec["listeners"])
	case "Ingress":
		return lists.Sum(mapsIn(spec["tls"]), func(tls map[string]any) int { return length(tls["hosts"]) })
	}
	return 1
}

func helperJob(m mention, pods int) Workload {
	job := cluster.Target{Kind: cluster.Job, Name: nameOf(m.image)}
	return Workload{Description: cluster.DescribePods(job, m.namespace, corev1.PodSpec{Containers: containersOf([]string{m.image})}, int32(pods))}
}
