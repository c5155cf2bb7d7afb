package doctor

import (
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// A Job keeps the template that its CronJob had at the time, and a pod that cannot pull does not count against backoffLimit. So the
// Job outlasts the correction of the CronJob.

// jobOf returns the name of the Job through which a CronJob runs a failing pod, or "".
func jobOf(f failure) string {
	if f.named == nil || f.owner.Kind != workload.CronJobKind {
		return ""
	}
	if job := workload.OwnerOf(f.named); job.Kind == "Job" {
		return job.Name
	}
	return ""
}

// changeSinceJob says what the CronJob has changed that may end the failure of one of its Jobs. It is empty if there is no such change.
// It compares the two templates, because a webhook may have rewritten the images of the pod.
func (e *exam) changeSinceJob(f failure) string {
	job, jobRead := e.workloads[workload.Owner{Kind: "Job", Namespace: f.namespace, Name: jobOf(f)}]
	cron, cronRead := e.workloads[f.owner]
	if !f.ongoing || !jobRead || !cronRead || f.ofSandbox() || f.LockedOut {
		return ""
	}
	name := e.failingContainer(f).Name
	before, declared := containerNamed(job.Pods, name)
	after, kept := containerNamed(cron.Pods, name)
	isUsed := slices.ContainsFunc(containersOf(cron.Pods), func(c corev1.Container) bool { return c.Image == before.Image })
	gainedSecret := !sets.New(job.Pods.ImagePullSecrets...).HasAll(cron.Pods.ImagePullSecrets...)
	switch {
	case !declared: // an injected sidecar
		return ""
	case !kept && !isUsed:
		return "no longer uses the image"
	case kept && e.mayEndFailure(f, before.Image, after.Image):
		return "now uses " + after.Image
	case f.denied() && gainedSecret:
		return "now has another pull secret"
	case f.denied() && ruleset.ServiceAccountOf(job.Pods) != ruleset.ServiceAccountOf(cron.Pods):
		return "now has another ServiceAccount"
	case f.neverPulls() && kept && after.ImagePullPolicy != corev1.PullNever:
		return "now has another imagePullPolicy"
	}
	return ""
}

func (e *exam) cronJobOf(f failure) batchv1.CronJobSpec {
	for i := range e.CronJobs {
		if c := &e.CronJobs[i]; c.Namespace == f.namespace && c.Name == f.owner.Name {
			return c.Spec
		}
	}
	return batchv1.CronJobSpec{}
}

// blocksLaterRuns reports whether a CronJob skips its runs because of a failing pod. It ignores Jobs that were started by hand.
func (e *exam) blocksLaterRuns(f failure) bool {
	return f.ongoing && scheduledJob.MatchString(jobOf(f)) && e.cronJobOf(f).ConcurrencyPolicy == batchv1.ForbidConcurrent
}

// findOutdatedJobs returns the failing Jobs that each CronJob has left behind.
func (e *exam) findOutdatedJobs() map[workload.Owner][]string {
	jobs := map[workload.Owner][]string{}
	for _, f := range e.failures {
		if f.Class != feedback.Throttled && e.changeSinceJob(f) != "" {
			jobs[f.owner] = lists.AppendNew(jobs[f.owner], jobOf(f))
		}
	}
	return jobs
}

// findBusyJobs returns the Jobs that would lose work if they were deleted.
func (e *exam) findBusyJobs() sets.Set[podKey] {
	jobs := sets.New[podKey]()
	for i := range e.Pods {
		p := &e.Pods[i]
		if owner := workload.OwnerOf(p); owner.Kind == "Job" && (p.Status.Phase == corev1.PodRunning || p.Status.Phase == corev1.PodSucceeded) {
			jobs.Insert(podKey{p.Namespace, owner.Name})
		}
	}
	return jobs
}

func deleteJobs(namespace string, names ...string) string {
	values := lists.Map(names, func(name string) any { return name })
	return shell.Command("kubectl delete job"+strings.Repeat(" %s", len(names))+" -n %s", append(values, namespace)...)
}

// judgeOutdatedJob replaces the advice about the image, which the CronJob may have followed already.
func (e *exam) judgeOutdatedJob(f failure, fault feedback.Fault) feedback.Fault {
	const shown = 10
	jobs := e.outdatedJobs()[f.owner]
	if len(jobs) == 0 { // the pod is outside the scope
		jobs = []string{jobOf(f)}
	}
	listed := jobs[:min(len(jobs), shown)]
	cron := e.cronJobOf(f)
	fault.Part = feedback.AtImage
	fault.Cause = "CronJob " + f.namespace + "/" + f.owner.Name + " has been changed and " + e.changeSinceJob(f) + ", but " +
		prose.ByCount(len(jobs), "an old Job keeps", "old Jobs keep") + " the earlier template"
	if e.blocksLaterRuns(f) {
		fault.Cause += " and, because concurrencyPolicy is Forbid, " + prose.ByCount(len(jobs), "blocks", "block") + " every later run"
	}
	fault.Remedy = "delete the old " + prose.ByCount(len(jobs), "Job", "Jobs") + ": `" + deleteJobs(f.namespace, listed...) + "`"
	if len(jobs) > shown {
		fault.Remedy += ". Then run doctor again for the other " + prose.Plural(len(jobs)-shown, "Job")
	}
	if slices.ContainsFunc(listed, func(job string) bool { return e.busyJobs().Has(podKey{f.namespace, job}) }) {
		fault.Remedy += ". Some pods have already started, so first check that their work can be repeated"
	}
	switch {
	case cron.Suspend != nil && *cron.Suspend:
		fault.Remedy += ". The CronJob is suspended, so it starts no new Job until you resume it"
	case cron.ConcurrencyPolicy == batchv1.ReplaceConcurrent && scheduledJob.MatchString(jobOf(f)):
		fault.Remedy += ". Or wait for the next run, which replaces it"
	}
	return fault
}

// blockedRunFacts names the CronJobs that a correction alone would not get running again.
func (e *exam) blockedRunFacts(failures []failure) []view.Fact {
	jobs := sets.New[string]()
	for _, f := range failures {
		if e.blocksLaterRuns(f) && !e.isSuperseded(f) {
			jobs.Insert(f.namespace + "/" + jobOf(f))
		}
	}
	if len(jobs) == 0 {
		return nil
	}
	return optionalFact("later runs", "are skipped while Job "+firstThree(sets.List(jobs))+" waits, because concurrencyPolicy is Forbid. If you change the CronJob, also delete the Job", Workloads)
}
