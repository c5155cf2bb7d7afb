package metrics

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/core/engine"
)

// unknownPool is the label of a pool whose nodes have no common name.
const unknownPool = "(unknown)"

// collectScaleUps reports the state of each pool that grows, and its unguarded pods. Pools with the same name are summed up.
func (b *board) collectScaleUps(out chan<- prometheus.Metric, scaleUps []engine.ScaleUp) {
	var states, unguarded []share
	for _, s := range scaleUps {
		pool := cmp.Or(s.Name, unknownPool)
		states = append(states, share{labels: labels{pool, string(s.State)}, n: 1})
		for _, pods := range s.Unguarded {
			unguarded = append(unguarded, share{labels: labels{pool, string(pods.Reason)}, n: float64(pods.Pods)})
		}
	}
	unname := func(l labels) labels { return labels{unnamed, l[1]} }
	for _, s := range nameLargest(states, unname) {
		out <- b.scaleUpState.sample(s.n, s.labels[:2]...)
	}
	for _, s := range nameLargest(unguarded, unname) {
		out <- b.scaleUpUnguardedPods.sample(s.n, s.labels[:2]...)
	}
}
