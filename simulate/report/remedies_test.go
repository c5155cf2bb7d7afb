package report

import (
	"strings"
	"testing"
)

// Without any remedy, pods wait for an hour.
func TestWhatToDoFirst(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		pace, mirror, both, baked, bakedAndPace float64
		want                                    string
	}{
		"a tie goes against Pace": {50, 60, 60, 3600, 3600, `Do first: use the option "a mirror". `},
		"and to less work":        {3600, 300, 300, 280, 280, `Do first: use the option "a mirror". `},
		"a clear winner":          {3600, 300, 300, 100, 100, `Do first: use the option "baking". `},
		"Pace alone":              {60, 3600, 60, 3600, 60, "Do first: use Pace. "},
		"a combination":           {1800, 1800, 60, 3600, 1800, `"a mirror", together with Pace. `},
		"Pace spoils the best":    {3600, 300, 600, 3600, 3600, "On top of that, Pace makes this worse: the last pod is ready after 10 minutes"},
		"Pace spoils another":     {3600, 300, 300, 290, 800, "Pace makes pods wait longer with baking."},
	} {
		r := resultOf(ran("none", 3600, 0), ran("pace", tc.pace, 0), ran("none", tc.mirror, 0).With("a mirror"), ran("pace", tc.both, 0).With("a mirror"),
			ran("none", tc.baked, 0).With("baking"), ran("pace", tc.bakedAndPace, 0).With("baking"))
		if answer := strings.Join(r.Answer(), "\n"); !strings.Contains(answer, tc.want) {
			t.Errorf("%s: want %q in\n%s", name, tc.want, answer)
		}
	}
}
