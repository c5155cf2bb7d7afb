package model

import (
	"time"

	"github.com/pullpace/pace/simulate/kernel"
	"github.com/pullpace/pace/simulate/scenario"
)

// cronJob is the state of a CronJob's controller. The replicas of its workload are the pods of all unfinished Jobs.
type cronJob struct {
	due    []time.Duration // the Jobs that are still to come
	runs   kernel.Delay
	missed bool // with Forbid, a Job was due while another ran
}

// planJob queues the next time of the schedule.
func (l *workload) planJob(w *World) {
	c := l.cron
	if len(c.due) == 0 {
		return
	}
	w.expect(kernel.Time(c.due[0]), func() {
		c.due = c.due[1:]
		l.startJob(w)
		l.planJob(w)
	})
}

func (l *workload) startJob(w *World) {
	l.cron.missed = l.replicas > 0 && l.spec.ConcurrencyPolicy == scenario.ForbidConcurrent
	if l.cron.missed {
		return
	}
	l.noteCrowding(w.now)
	if l.spec.ConcurrencyPolicy == scenario.ReplaceConcurrent {
		l.replicas = 0
		l.current.trim(w, l.current.total())
	}
	l.replicas += int32(l.spec.Replicas)
	l.noteChange(w)
}

// planCompletion ends a pod of a Job when it has done its work. The latest missed Job starts after the last pod, as it does
// without startingDeadlineSeconds.
func (l *workload) planCompletion(w *World, id PodID) {
	w.expect(w.after(w.pods[id].drawTime(w, l.cron.runs, "job")), func() {
		if w.pods[id].phase != PodRunning {
			return
		}
		l.noteCrowding(w.now)
		l.replicas--
		l.availability.reached--
		w.pods[id].flags |= podCompleted
		id.deletePod(w)
		if l.cron.missed && len(l.cron.due) > 0 {
			l.startJob(w)
		}
	})
}
