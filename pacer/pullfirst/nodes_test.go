package pullfirst

import "testing"

func TestAReplacementSharesANodeOnlyAsFarAsMayLast(t *testing.T) {
	t.Parallel()
	const none = -1
	own := Target{Own: true, Siblings: 1, Has: true}
	warm := Target{Siblings: 1, Has: true}
	empty := Target{}
	for name, tc := range map[string]struct {
		move    Move
		targets []Target
		want    int
	}{
		"a stateless pod stays":                {Move{Siblings: 7}, []Target{own, empty}, 0},
		"a stateful pod leaves its sibling":    {Move{Siblings: 7, Stateful: true}, []Target{own, empty}, 1},
		"unless a volume may tie it":           {Move{Siblings: 7, Stateful: true, Tied: true}, []Target{own, empty}, 0},
		"or every node has a sibling":          {Move{Siblings: 7, Stateful: true}, []Target{warm, {Own: true, Siblings: 1}}, 1},
		"a stateless pod moves to its images":  {Move{Siblings: 7}, []Target{empty, warm}, 1},
		"a stateful pod does not":              {Move{Siblings: 7, Stateful: true}, []Target{empty, warm}, 0},
		"not even if no other node could pull": {Move{Siblings: 7, Stateful: true, NeedsImages: true}, []Target{warm}, none},
	} {
		tc.move.Risk = NodeFails
		if got := tc.move.Choose(tc.targets); got != tc.want {
			t.Errorf("%s: chose target %d, want %d", name, got, tc.want)
		}
	}
}
