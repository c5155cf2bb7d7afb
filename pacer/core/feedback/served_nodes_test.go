package feedback

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

// The expected value comes from a walk over all failing nodes. Times jump by up to two hours, so that successes expire too.
func TestNodeServedAgreesWithASearch(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	now := time.Unix(1e9, 0)
	var p Pulls
	for step := range 20_000 {
		pod := random.IntN(4)
		a := Attempt{Pod: core.PodID(fmt.Sprint(pod)), Node: core.NodeID(fmt.Sprint(pod % 3)), Image: core.Image(fmt.Sprint("quay.io/app:", random.IntN(3)))}
		now = now.Add(10 * time.Minute)
		at := now.Add(-time.Duration(random.IntN(120)) * time.Minute)
		switch random.IntN(3) {
		case 0:
			p.Failed(at, a)
		case 1:
			p.Succeeded(at, a, false)
		default:
			p.Forget(a.Pod, a.Image)
		}
		r := p.registries["quay.io"]
		for image, f := range r.failing {
			want := false
			for node := range f.nodes {
				want = want || !r.nodes[node].Before(f.since)
			}
			if got := p.Beside(now, Attempt{Image: image}).Facts&NodeServed != 0; got != want {
				t.Fatalf("step %d, %s: NodeServed is %t, want %t", step, image, got, want)
			}
		}
	}
}
