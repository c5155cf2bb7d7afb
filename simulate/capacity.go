package simulate

import (
	"context"
	"fmt"
	"slices"

	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// withOtherCapacity repeats the run with Pace on nodes that are full if they had room, and the reverse. Pace saves pulls by putting pods
// beside their images, so a guess of podsPerNode may decide its whole gain.
func withOtherCapacity(ctx context.Context, r report.Result, spec *scenario.Spec, o Options) (report.Result, error) {
	main := r.Main()
	full := spec.FullNodes()
	if full == 0 || !main.Paced || !r.Baseline().Troubled() || !o.Trials.affords(cost(main)) {
		return r, nil
	}
	other := scenario.MaxPods
	if spec.NodePools[0].PodsPerNode >= other {
		other = full
	}
	if other == spec.NodePools[0].PodsPerNode {
		return r, nil
	}
	variant := scenario.Option{Spec: *spec}
	eachPool(func(p *scenario.NodePool) { p.PodsPerNode = other })(&variant.Spec)
	otherwise, err := runOnce(ctx, variant, main.Name, o)
	condition := fmt.Sprintf("a node takes %s instead of %d (`podsPerNode`)", counted(other, "pod"), spec.NodePools[0].PodsPerNode)
	r.Doubts = append(slices.Clip(r.Doubts), report.Doubt{Condition: condition, Assumed: main, Otherwise: otherwise})
	return r, err
}
