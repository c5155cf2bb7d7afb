package learner

import "time"

// Stall is evidence that a registry does not keep up.
type Stall struct {
	// OnlyFor is a namespace if nearly all starved pulls are of its pods. Tenants can forge the Events of their own pods.
	OnlyFor string
	// Took is how long the slowest of the pulls has run. BytesPerSecond is what all nodes get together, at most.
	Took           time.Duration
	BytesPerSecond int64
}

// starvedSum adds up starved pulls, one for each node.
type starvedSum struct {
	nodes    int
	longest  time.Duration
	together int64
	// namespaces are the first two that were seen. No other can have all pulls but one.
	namespaces [2]namespacePulls
}

type namespacePulls struct {
	name  string
	nodes int
}

func (s *starvedSum) add(t *Transfer) {
	s.nodes++
	s.longest = max(s.longest, t.Took)
	s.together += int64(t.rate()) * int64(t.Load)
	for i := range s.namespaces {
		if n := &s.namespaces[i]; n.nodes == 0 || n.name == t.Namespace {
			n.name = t.Namespace
			n.nodes++
			return
		}
	}
}

// stall describes the pulls. There must be at least three.
func (s *starvedSum) stall() Stall {
	stall := Stall{Took: s.longest, BytesPerSecond: max(1, s.together/int64(s.nodes))}
	for _, n := range s.namespaces {
		if s.nodes-n.nodes < 2 {
			stall.OnlyFor = n.name
		}
	}
	return stall
}
