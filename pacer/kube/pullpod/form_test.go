package pullpod

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/labels"
)

func TestNoSelectorMatchesBecauseOfACopiedLabel(t *testing.T) {
	t.Parallel()
	own := map[string]string{"app": "db", "team": "shop"}
	for text, want := range map[string]string{
		"app=other":              "app=db,team=shop",
		"app=db":                 "app=pre-pull,team=shop",
		"app=db,team=shop":       "app=pre-pull,team=shop",
		"app=db;team=shop":       "app=pre-pull,team=pre-pull",
		"app":                    "team=shop",
		"app=pre-pull;app=db":    "team=shop",
		"app!=other,team=shop":   "app=db,team=pre-pull",
		"app in (db, pre-pull);": "team=shop",
	} {
		var selectors []labels.Selector
		for one := range strings.SplitSeq(text, ";") {
			selector, err := labels.Parse(one)
			if err != nil {
				t.Fatal(err)
			}
			selectors = append(selectors, selector)
		}
		if got := labels.Set(Unselected(own, selectors)).String(); got != want {
			t.Errorf("beside the selectors %q: %s, want %s", text, got, want)
		}
	}
}
