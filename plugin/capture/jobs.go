package capture

import (
	"iter"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/utils/ptr"

	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// isBatch reports whether a kind runs its pods only while there is work, as Job, ScaledJob, PyTorchJob, JobSet, PipelineRun,
// Workflow, SparkApplication and AutoscalingRunnerSet do. A CronJob has its schedule instead.
func isBatch(kind string) bool {
	endings := []string{"Job", "JobSet", "Run", "Workflow", "SparkApplication", "RunnerSet", "RunnerDeployment"}
	return kind != cronJobKind && slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(kind, ending) })
}

// batchSize returns how many pods a batch workload starts. A Job's pods may take turns, and each may land on another node. So
// 1,000 completions, 5 at a time, count as 200 pods on 200 nodes.
func (s *capture) batchSize(w *workload) int {
	job := objectOf[batchv1.Job](s, w.owner)
	if job == nil || w.maximum == 0 {
		return w.maximum
	}
	nodes := lists.Sum(s.pools, func(p *pool) int { return p.size + p.added })
	return max(w.maximum, min(int(ptr.Deref(job.Spec.Completions, 0)), nodes))
}

// startBatches starts the batch work of an event that adds no nodes.
func (s *capture) startBatches() {
	for _, w := range s.sortedWorkloads() {
		if !w.batch {
			continue
		}
		most, _ := s.mostReplicas(w)
		const sameNodes = 1 // the cluster does not grow
		replicas := s.autoscaled(w, min(s.batchSize(w), most), sameNodes, sameNodes)
		if replicas > w.replicas {
			s.timeline = append(s.timeline, draft.Event{Scale: &draft.Scale{Workload: w.name, Replicas: replicas}})
		}
	}
}

func isSuspended(job *batchv1.CronJob) bool { return ptr.Deref(job.Spec.Suspend, false) }

// isSuspendedJob reports whether an owner is a Job that starts no pods until it is resumed, or a CronJob that makes such Jobs.
func (s *capture) isSuspendedJob(owner kubeworkload.Owner) bool {
	switch o := s.objects[owner].(type) {
	case *batchv1.Job:
		return ptr.Deref(o.Spec.Suspend, false)
	case *batchv1.CronJob:
		return ptr.Deref(o.Spec.JobTemplate.Spec.Suspend, false)
	}
	return false
}

// suspendJobs takes the pods from the Jobs that are suspended.
func (s *capture) suspendJobs() {
	for _, w := range s.sortedWorkloads() {
		if s.isSuspendedJob(w.owner) {
			w.replicas = 0
			s.suspended = append(s.suspended, w.name)
		}
	}
}

// readCronJobs makes workloads of the CronJobs of a cluster, which mostly have no pod to be found by.
func (s *capture) readCronJobs() {
	for i := range s.CronJobs {
		job := &s.CronJobs[i]
		owner := kubeworkload.Owner{Kind: cronJobKind, Namespace: job.Namespace, Name: job.Name}
		if isSuspended(job) {
			s.suspended = append(s.suspended, s.names.called("workload", fullName(owner)))
			continue
		}
		template, pods := kubeworkload.TemplateOf(&batchv1.Job{Spec: job.Spec.JobTemplate.Spec})
		s.addTemplate(owner, template, pods)
	}
}

// belongsToCronJob reports whether a CronJob of the scenario stands for a Job. It names its Jobs after itself and a minute.
func (s *capture) belongsToCronJob(job kubeworkload.Owner) bool {
	name, found := strings.CutSuffix(strings.TrimRight(job.Name, "0123456789"), "-")
	cronJob := objectOf[batchv1.CronJob](s, kubeworkload.Owner{Kind: cronJobKind, Namespace: job.Namespace, Name: name})
	return job.Kind == jobKind && found && cronJob != nil && !isSuspended(cronJob)
}

// asCronJob sets the fields that only a CronJob has, and names what it left out.
func (s *capture) asCronJob(d *draft.Workload, job *batchv1.CronJob) (leftOut []string) {
	d.Kind = scenario.CronJob
	if job == nil {
		return nil
	}
	d.Deadline = kubeworkload.PodDeadline(job)
	// Older clusters accept a time zone before the schedule. A scenario has none.
	words := slices.DeleteFunc(strings.Fields(job.Spec.Schedule), func(word string) bool { return strings.Contains(word, "TZ=") })
	if strings.Contains(job.Spec.Schedule, "TZ=") {
		leftOut = append(leftOut, "the time zone in its schedule")
	}
	schedule := strings.Join(words, " ")
	if daily := everyDay(words); s.plan.HasEvent() && !isDue(schedule) && isDue(daily) {
		schedule = daily
		s.rescheduled = append(s.rescheduled, d.Name)
	}
	if schedule == "" {
		leftOut = append(leftOut, "its missing schedule: it runs hourly here")
	}
	d.Schedule = schedule
	if policy := job.Spec.ConcurrencyPolicy; policy == batchv1.ForbidConcurrent || policy == batchv1.ReplaceConcurrent {
		d.ConcurrencyPolicy = scenario.ConcurrencyPolicy(policy)
	}
	return leftOut
}

// jobsOfTheDay returns when a schedule starts Jobs on the simulated day.
func jobsOfTheDay(schedule string) iter.Seq[time.Duration] {
	spec := scenario.Spec{Horizon: wholeDayHorizon}
	return spec.JobTimes(&scenario.Workload{Schedule: schedule})
}

// isDue reports whether a schedule starts a Job on the simulated day.
func isDue(schedule string) bool {
	for range jobsOfTheDay(schedule) {
		return true
	}
	return false
}

// everyDay returns a schedule with the same times of day, on every day. The event may happen on the day of a weekly CronJob.
func everyDay(schedule []string) string {
	switch {
	case len(schedule) == 5:
		return schedule[0] + " " + schedule[1] + " * * *"
	case slices.Equal(schedule, []string{"@weekly"}):
		return "@daily"
	case len(schedule) == 2 && schedule[0] == "@every":
		if _, err := time.ParseDuration(schedule[1]); err == nil {
			return "@daily"
		}
	}
	return ""
}

func (s *capture) assumeJobs() {
	s.assumeOf("workload", scenario.Assumption{
		Code: "BatchWork", Weight: scenario.Assumed, Action: editTimeline, Objects: s.namesOf(func(w *workload) bool { return w.batch && w.maximum > 0 }),
		Message: "The batch work of %s is assumed to start all its pods with the event, and to outlast it.",
	})
	s.assumeOf("CronJob", scenario.Assumption{
		Code: "CronJobDays", Weight: scenario.LeftOut, Objects: s.rescheduled,
		Message: "The simulated day is a Monday, on which the schedule of %s is never due. Such Jobs run here as they do on their own day.",
	})
	s.assumeOf("workload", scenario.Assumption{
		Code: "Suspended", Weight: scenario.LeftOut, Objects: s.suspended,
		Message: "No pods start for %s with `suspend: true`.",
		Action:  "To count the pods of a Job that will be resumed, add a `scale` event to the scenario's `timeline`.",
	})
}
