package policy

import (
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/simulate/model"
)

// pullEvent passes on a kubelet's Event about a pull. The size of an image that is still being pulled is known only if a
// node lists it.
func (c *controller) pullEvent(e model.Event) {
	seen := engine.PullSeen{Image: c.registries.images[e.Image], Ended: e.Kind == model.PullReported, Took: e.Took}
	if seen.Ended || c.nodes.listed[e.Image] {
		seen.Bytes = c.world.ImageSize(e.Image)
	}
	switch {
	case e.Pod != model.None:
		seen.Pod = c.pods.name(e.Pod)
	case c.pullsFirst(e):
		if h := c.deletions.pulling(e.Puller); h != nil {
			seen.Pod = h.standIn
		}
	default:
		if !seen.Ended {
			c.nodePulls.daemonPulls(e)
		}
		for first := range c.nodePulls.pulling(e.Node, e.Image) {
			seen.Pod = first.pod
			break
		}
	}
	if seen.Pod == "" {
		return
	}
	if seen.Ended { // a status that shows the start comes later, but may come in the same cycle
		c.pullEnds = append(c.pullEnds, seen)
	} else {
		c.pullNews = append(c.pullNews, engine.Event{Pull: &seen})
	}
	c.signal()
}

// announcePullEnds tells of the pulls that have ended since the last cycle.
func (f *feed) announcePullEnds() {
	for i := range f.pullEnds {
		f.tell(engine.Event{Pull: &f.pullEnds[i]})
	}
	f.pullEnds = nil
}
