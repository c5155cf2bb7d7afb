package doctor

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
)

// Workload is a StatefulSet, DaemonSet, Job or CronJob.
type Workload struct {
	workload.Owner
	Controller *metav1.OwnerReference // nil if no other object manages the workload
	Pods       *corev1.PodSpec        // from its pod template
	Deadline   time.Duration          // see [workload.PodDeadline]
}

// indexWorkloads returns the workloads whose objects were read, including Deployments.
func (s *Snapshot) indexWorkloads() map[workload.Owner]Workload {
	index := map[workload.Owner]Workload{}
	for i := range s.Deployments {
		d := &s.Deployments[i]
		owner := workload.Owner{Kind: "Deployment", Namespace: d.Namespace, Name: d.Name}
		index[owner] = Workload{Owner: owner, Controller: metav1.GetControllerOf(d), Pods: &d.Spec.Template.Spec}
	}
	for _, w := range s.Workloads {
		index[w.Owner] = w
	}
	return index
}

// definitionLabels name the definition of pods that get a new owner for each run. The most general comes first.
var definitionLabels = []struct{ label, kind string }{
	{"actions.github.com/scale-set-name", "AutoscalingRunnerSet"},
	{"runner-deployment-name", "RunnerDeployment"},
	{"scaledjob.keda.sh/name", "ScaledJob"},
	{"tekton.dev/pipeline", "Pipeline"},
	{"tekton.dev/task", "Task"},
	{"workflows.argoproj.io/cron-workflow", "CronWorkflow"},
	{"workflows.argoproj.io/workflow-template", "WorkflowTemplate"},
	{"spark-app-name", "SparkApplication"},
	{"dag_id", "DAG"},
}

var (
	// scheduledJob matches "backup-29541000". The first digits tell minutes since 1970 from a date such as 20260302.
	scheduledJob = regexp.MustCompile(`^(.+)-(?:2[6-9]|[34]\d)\d{6}$`)
	// generatedName matches a name that the API server completed from generateName.
	generatedName = regexp.MustCompile(`^(.+-)[bcdfghjklmnpqrstvwxz2456789]{5}$`)
	// gitLabPod matches the pods of a GitLab runner, which have no owner.
	gitLabPod = regexp.MustCompile(`^(runner-.+-)project-\d+-concurrent-`)
)

// workloadOf returns what a person edits to change a pod: the CronJob, for example, and not each of its Jobs.
func (e *exam) workloadOf(p *corev1.Pod) workload.Owner {
	owner := workload.OwnerOf(cmp.Or(e.keptFor(p), p))
	if kind := workload.KindOf(owner.Kind); kind.Serves || kind.Replaces {
		return owner
	}
	if parent := e.parentOfJob(owner); parent != owner {
		return parent
	}
	for _, d := range definitionLabels {
		if name := p.Labels[d.label]; name != "" {
			return workload.Owner{Kind: d.kind, Namespace: p.Namespace, Name: name}
		}
	}
	if prefix := runPrefix(owner.Name); prefix != "" && owner.Kind != "Job" && owner.Kind != "Node" {
		owner.Name = prefix + "*"
	}
	return owner
}

// parentOfJob returns the object that created a Job, or else the workload itself.
func (e *exam) parentOfJob(owner workload.Owner) workload.Owner {
	job, read := e.workloads[owner]
	switch {
	case owner.Kind != "Job":
	case job.Controller != nil:
		owner.Kind = job.Controller.Kind
		owner.Name = job.Controller.Name
	case !read && scheduledJob.MatchString(owner.Name):
		owner.Kind = "CronJob"
		owner.Name = scheduledJob.FindStringSubmatch(owner.Name)[1]
	}
	return owner
}

func (e *exam) podInScope(p *corev1.Pod) bool {
	kept := e.keptFor(p)
	return e.scope.contains(p) || kept != nil && e.scope.Node == "" && e.scope.contains(kept) || e.scope.Owner.Kind == "CronJob" && e.workloadOf(p) == e.scope.Owner
}

// patchTemplate returns the command that merges fields into a workload's pod spec. It returns "" for kinds whose template is
// immutable or in an unknown place.
func patchTemplate(owner workload.Owner, fields string) string {
	patch := `{"spec":{"template":{"spec":{` + fields + `}}}}`
	switch {
	case workload.Is[workload.Rolling](owner.Kind):
	case owner.Kind == workload.CronJobKind:
		patch = `{"spec":{"jobTemplate":` + patch + `}}`
	default:
		return ""
	}
	return shell.Command("kubectl patch %s %s -n %s -p %s", strings.ToLower(owner.Kind), owner.Name, owner.Namespace, patch)
}

func revisionLabel(p *corev1.Pod) string {
	return cmp.Or(workload.KindOf(workload.OwnerOf(p).Kind).HashLabel, appsv1.ControllerRevisionHashLabelKey)
}

// recreateCommand returns the command that replaces a pod and its siblings if they have still not started. It returns "" if
// nothing would replace the pod, or if its owner would count the deletion as a failure.
func recreateCommand(p *corev1.Pod) string {
	if p == nil || p.Status.Phase != corev1.PodPending {
		return ""
	}
	kind := workload.KindOf(workload.OwnerOf(p).Kind)
	if !kind.Serves && !kind.Replaces {
		return ""
	}
	if label := revisionLabel(p); p.Labels[label] != "" {
		return shell.Command("kubectl delete pod -n %s -l %s=%s --field-selector status.phase=Pending", p.Namespace, label, p.Labels[label])
	}
	return shell.Command("kubectl delete pod -n %s --field-selector metadata.name=%s,status.phase=Pending", p.Namespace, p.Name)
}
