package history

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestAPrintedHistoryReplaysTheDrawnOne(t *testing.T) {
	t.Parallel()
	for seed := range uint64(1000) {
		text := Draw(seed).String()
		if parsed, err := Parse(text); err != nil || !reflect.DeepEqual(parsed, Draw(seed)) {
			t.Fatalf("seed %d: %q is read as %+v, %v", seed, text, parsed, err)
		}
	}
}

func TestOneCampaignHasEveryKindTraitAndVerb(t *testing.T) {
	t.Parallel()
	unusedKinds, unusedTraits, unusedVerbs := kinds(), traits(), verbs()
	for seed := range uint64(1000) {
		h := Draw(seed)
		unusedKinds = slices.DeleteFunc(unusedKinds, func(k Kind) bool { return h.Kind == k })
		unusedTraits = slices.DeleteFunc(unusedTraits, func(t Trait) bool { return h.Has(t) })
		unusedVerbs = slices.DeleteFunc(unusedVerbs, func(v Verb) bool { return h.Does(v) })
	}
	if len(unusedKinds)+len(unusedTraits)+len(unusedVerbs) > 0 {
		t.Errorf("never drawn: %v %v %v", unusedKinds, unusedTraits, unusedVerbs)
	}
}

func TestAMistypedHistoryIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"sidecar: release":                      "kinds",
		"recreate sidcar: release":              `"sidcar"`,
		"recreate: 5s release":                  `"5s"`,
		"recreate: scale":                       `"scale"`,
		"recreate reported=8: release":          `"reported=8"`,
		"recreate: undo":                        "earlier release",
		"recreate":                              "no step",
		"rolling replicas=4 host-port: release": "more than 4 nodes",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want an error with %s", text, err, want)
		}
	}
}

func TestShrinkingKeepsOnlyWhatTheFailureNeeds(t *testing.T) {
	t.Parallel()
	h, err := Parse("no-surge replicas=7 stop=10s sidecar pod-quota pdb: restart 2s break 20s evict 4s push")
	if err != nil {
		t.Fatal(err)
	}
	got := Shrink(h, func(h History) bool { return h.Replicas > 1 && h.Has(PodQuota) && h.Does(Break) && h.Does(Push) })
	if want := "no-surge replicas=2 pod-quota: break 24s push"; got.String() != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
