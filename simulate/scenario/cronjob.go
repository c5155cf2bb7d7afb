package scenario

import (
	"errors"
	"iter"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// ConcurrencyPolicy is what a CronJob does if a Job is due before the last one has finished.
type ConcurrencyPolicy string

// The choices of Kubernetes.
const (
	AllowConcurrent   ConcurrencyPolicy = "Allow"
	ForbidConcurrent  ConcurrencyPolicy = "Forbid"
	ReplaceConcurrent ConcurrencyPolicy = "Replace"
)

// parseSchedule uses the parser of Kubernetes' CronJob controller.
func parseSchedule(text string) (cron.Schedule, error) {
	if strings.Contains(text, "TZ") { // the API server rejects it too, and the parser panics on a zone alone
		return nil, errors.New("time zones are not supported")
	}
	return cron.ParseStandard(text)
}

// JobTimes returns when the Jobs of a CronJob are due, since the start of the run. None is due just before the horizon, because
// its pods would count as never ready although nothing delays them.
func (s *Spec) JobTimes(w *Workload) iter.Seq[time.Duration] {
	return func(yield func(time.Duration) bool) {
		schedule, err := parseSchedule(w.Schedule)
		if err != nil {
			return // Decode reports it
		}
		clock, _ := time.Parse(timeOfDay, s.Start) // without a start, this is midnight
		start := time.Date(2024, time.January, 1, clock.Hour(), clock.Minute(), 0, 0, time.UTC)
		end := start.Add(s.Horizon - min(s.Horizon/10, 10*time.Minute))
		for due := schedule.Next(start.Add(-time.Second)); !due.IsZero() && due.Before(end); due = schedule.Next(due) {
			if !yield(due.Sub(start)) {
				return
			}
		}
	}
}

// checkCronJob checks the schedule, and returns how many pods all Jobs have. It stops counting above a limit.
func (d *decoder) checkCronJob(path string, w *Workload, limit int) (pods int) {
	_, err := parseSchedule(w.Schedule)
	d.require(err == nil, path+".schedule", `is %q, want a cron schedule such as "*/15 * * * *": %v`, w.Schedule, err)
	for range d.JobTimes(w) {
		pods += max(w.Replicas, 1)
		if pods > limit {
			break
		}
	}
	return pods
}
