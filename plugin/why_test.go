package plugin

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/plugin/view"
)

// Package view cannot import the constants that it rewords, so a typing error there would go unnoticed.
func TestCostRewordsTheReasonsOfItsJSON(t *testing.T) {
	t.Parallel()
	for _, why := range []string{estimate.WhyBornWith, estimate.WhyMaybeBorn, estimate.WhyOwnAccount, estimate.WhyMirror, estimate.WhyWarm} {
		var page strings.Builder
		cost := view.Cost{Workload: "deploy/api", Images: []view.Image{{Image: "docker.io/acme/api:1", Why: why}}}
		if err := view.CostPage(&page, cost, view.Style{}); err != nil {
			t.Fatal(err)
		}
		if got := page.String(); !strings.Contains(got, "docker.io/acme/api:1") || strings.Contains(got, why) {
			t.Errorf("want a row for the image that does not say %q, got:\n%s", why, got)
		}
	}
}
