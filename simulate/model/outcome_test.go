package model

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// The only pod never becomes Ready, and its image takes no time.
func TestWaitsOfAPodThatIsNeverReadyCountOnce(t *testing.T) {
	t.Parallel()
	startup := 10 * time.Minute
	for name, tc := range map[string]struct {
		edit func(*scenario.Spec)
		want report.Waits
	}{
		"throttled for the whole hour": {
			edit: func(s *scenario.Spec) { s.Registries[0].Limiters = []scenario.Limiter{hourly(0)} },
			want: report.Waits{report.ForLimit: time.Hour.Seconds()},
		},
		"deleted while it starts": {
			edit: func(s *scenario.Spec) {
				s.Workloads[0].Startup.Constant = &startup
				s.Timeline = []scenario.Entry{{At: time.Minute, Scale: &scenario.Scale{Workload: "web"}}}
			},
			want: report.Waits{report.ForStart: startup.Seconds()},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := spec(tc.edit)
			s.Horizon = time.Hour
			if diff := cmp.Diff(tc.want, play(t, s, nil).Waits, cmpopts.EquateApprox(0, 0.001)); diff != "" {
				t.Errorf("seconds by cause (-want +got)\n%s", diff)
			}
		})
	}
}
