package doctor

import (
	"slices"
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// checked adds a PullBudget of Docker Hub with the result of the controller's daily check.
func (b builder) checked(images v1alpha1.ImagesStatus) {
	b.Budgets = append(b.Budgets, v1alpha1.PullBudget{Spec: v1alpha1.PullBudgetSpec{Registry: "docker.io"}, Status: v1alpha1.PullBudgetStatus{Images: &images}})
}

func (b builder) losesVault() {
	b.runs("shop", "vault", "docker.io/acme/vault:7", "node-2")
	b.checked(v1alpha1.ImagesStatus{Running: 4, Checked: 4, Lost: []v1alpha1.LostImage{{Image: "docker.io/acme/vault:7", Why: "NotFound"}}})
}

func TestUncheckedImagesDoNotCountAsFine(t *testing.T) {
	t.Parallel()
	all := v1alpha1.ImagesStatus{Running: 3, Checked: 3}
	for name, tc := range map[string]struct {
		plant   func(builder)
		isClear bool
	}{
		"all are checked": {func(b builder) { b.checked(all) }, true},
		"no PullBudget":   {func(builder) {}, false},
		"one is not due":  {func(b builder) { b.checked(v1alpha1.ImagesStatus{Running: 3, Checked: 2}) }, false},
		"one is unsure": {func(b builder) {
			b.checked(v1alpha1.ImagesStatus{Running: 3, Checked: 3, Unsure: []v1alpha1.UnsureImage{{Image: "docker.io/acme/web:1.0"}}})
		}, false},
		"another registry": {func(b builder) {
			b.checked(all)
			b.runs("shop", "tool", "quay.io/acme/tool:1", "node-1")
		}, false},
	} {
		b := healthy()
		tc.plant(b)
		if d := Diagnose(b.Snapshot, Scope{}, nil); d.Verdict != Healthy || slices.Contains(d.Clear, CheckLostImage) != tc.isClear {
			t.Errorf("%s: the verdict is %s, and the checks %v are clear", name, d.Verdict, d.Clear)
		}
	}
}
