package gate

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

// Without the webhook, as during an uninstall, the controller writes twice. The second write meets a conflict if the Deployment
// controller is faster, and the next cycle asks again.
func TestADeadlineThatPaceSetNeverBecomesTheUsers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		over     Over
		deadline *int32
		edit     int32 // what the user writes between the two cycles
		want     int32
	}{
		"the rollout is complete": {over: OverAll, want: 600},
		"pods are held again":     {want: 600},
		"it gets more time":       {deadline: new(int32(630)), want: 600},
		"the user edits it":       {over: OverAll, edit: 900, want: 900},
	} {
		d := &appsv1.Deployment{Spec: appsv1.DeploymentSpec{ProgressDeadlineSeconds: new(int32(600))}}
		Override(d, false, new(int32(612)))
		Ask(d, c.over, c.deadline)
		if c.edit > 0 {
			d.Spec.ProgressDeadlineSeconds = &c.edit
		}
		Ask(d, c.over, c.deadline)
		ApplyRequest(d)
		if saved, _ := SavedOf(d); saved.Replaced != nil {
			t.Errorf("%s: the replaced deadline is still saved: %s", name, saved)
		}
		Clean(d)
		if got := *d.Spec.ProgressDeadlineSeconds; got != c.want {
			t.Errorf("%s: progressDeadlineSeconds is %d in the end, want %d", name, got, c.want)
		}
	}
}
