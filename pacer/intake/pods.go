package intake

import (
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Brings returns how far a pod is that only brings images to its node, such as those of a new node's DaemonSets. It
// is held, or pulling with some images there, or done. onNode tells which images are there.
func Brings(p engine.Pod, images []engine.ImageUse, onNode func(core.Image) bool) engine.Pod {
	if p.Started = nil; p.Phase == engine.PodGated {
		return p
	}
	for _, use := range images {
		if onNode(use.Image) {
			p.Started = append(p.Started, use.Image)
		}
	}
	slices.Sort(p.Started)
	if p.Phase = engine.PodBound; len(p.Started) == len(images) {
		p.Phase, p.Started = engine.PodPulled, nil
	}
	return p
}

// Back returns the images that a rollback to an earlier revision would pull: those that the current one does not
// have.
func Back(current, earlier []engine.ImageUse) []engine.ImageUse {
	var pulled []engine.ImageUse
	for _, use := range earlier {
		sameImage := func(other engine.ImageUse) bool { return other.Image == use.Image }
		if len(use.Accounts) > 0 && !slices.ContainsFunc(current, sameImage) {
			pulled = append(pulled, use)
		}
	}
	return pulled
}

// Growth returns the node that an autoscaler may add for pods, which is of one of some kinds. Nil: nothing is added.
// If there is no node that the pods may use, somebody must add one before they can pull.
func Growth(kinds []engine.Growth, noNodes bool) *engine.Growth {
	if len(kinds) == 0 && !noNodes {
		return nil
	}
	return engine.EitherOf(kinds)
}

// Room returns how many more pods of a size fit on nodes that have so much to spare.
func Room(nodes []engine.Spare, size engine.Size) *engine.Room { return RoomSoon(nodes, nil, size) }

// RoomSoon is Room with nodes that are coming and take no pods yet.
func RoomSoon(open, coming []engine.Spare, size engine.Size) *engine.Room {
	room := &engine.Room{}
	for _, spares := range [][]engine.Spare{coming, open} {
		room.Coming = room.Pods
		for _, spare := range spares {
			if pods := spare.Takes(size); pods > 0 {
				room.Pods += pods
				room.Nodes++
			}
		}
	}
	return room
}
