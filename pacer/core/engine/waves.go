package engine

import "github.com/pullpace/pace/pacer/core"

// ownWaves returns the waves of a group's workload, if they apply now.
func (g *Group) ownWaves() Waves {
	if !g.RollsOut {
		return Waves{}
	}
	return g.OwnWaves
}

// WaveSize returns the smaller one of the wave sizes of a group's policy and workload, or 0 if neither has one.
func (g *Group) WaveSize() int { return core.SmallerLimit(g.Waves.Size, g.ownWaves().Size) }

func (g *Group) hasWaves() bool {
	return g.WaveSize() > 0 || g.Waves.Canary > 0 || g.ownWaves().Canary > 0
}
