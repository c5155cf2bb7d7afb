package capture

import (
	"strings"
	"testing"
	"time"
)

func TestEachJobOfOneDayIsCounted(t *testing.T) {
	t.Parallel()
	for schedule, want := range map[string]int64{
		"49 23 * * *":                    1,
		"50 23 * * *":                    1,
		"59 23 * * *":                    1,
		"50,55,59 23 * * *":              3,
		"55 11,23 * * *":                 2,
		"0,55 0,23 * * *":                4,
		"55 23 * * FRI":                  1,
		"59 23 31 12 *":                  1,
		"55 23 29 2 *":                   1,
		"CRON_TZ=Asia/Tokyo 55 23 * * *": 1,
		"TZ=UTC @weekly":                 1,
		"@monthly":                       1,
		"@yearly":                        1,
		"@every 24h":                     1,
		"@every 168h":                    1,
	} {
		s := question{manifests: cronJob("v1", "schedule: '"+schedule+"'")}.scenario(t)
		alone, _ := runs(t, s)
		if alone.Pulls != want || alone.UnfinishedPods > 0 {
			t.Errorf("%s: %d pulls and %d unfinished pods, want %d and none", schedule, alone.Pulls, alone.UnfinishedPods, want)
		}
	}
}

func TestALateCronJobStartsNoOtherCronJobTwice(t *testing.T) {
	t.Parallel()
	midnight := strings.ReplaceAll(cronJob("v1", "schedule: '@daily'"), "report", "cleanup")
	if alone, _ := runs(t, question{manifests: midnight + cronJob("v1", "schedule: '59 23 * * *'")}.scenario(t)); alone.Pulls != 2 {
		t.Errorf("%d pulls, want one for each CronJob", alone.Pulls)
	}
}

func TestOnlyALateCronJobLengthensTheRun(t *testing.T) {
	t.Parallel()
	for _, schedule := range []string{"49 23 * * *", "@hourly", "*/10 * * * *", "* * * * *"} {
		if got := (question{manifests: cronJob("v1", "schedule: '"+schedule+"'")}).scenario(t).Spec.Horizon; got != 24*time.Hour {
			t.Errorf("%s: the horizon is %v, want 24h", schedule, got)
		}
	}
}
