package engine

import (
	"time"

	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
)

// A kubelet lists only its 50 largest images, and deletes unused ones without DiskPressure. Nothing then shows that an unlisted
// image is gone, so it counts only while a pod on the node uses it, and for unusedImageFor.
const (
	unusedImageFor    = time.Hour
	expireImagesEvery = 10 * time.Minute
)

// expireAssumedImages forgets the images that kubelets may have deleted unseen, and old refusals and evictions. It returns false if no
// decision can change.
func (c *cluster) expireAssumedImages(now time.Time) (mayHaveForgotten bool) {
	if now.Before(c.expireImagesAt) {
		return false
	}
	c.expireImagesAt = now.Add(expireImagesEvery)
	c.evictions.Prune(now)
	c.forgetUsers()
	refusalEnded := c.forgetLost(now)
	var truncated bitset.Set
	for n := range c.nodes.each(c.nodes.alive) {
		if n.Truncated {
			truncated.Add(n.index)
		}
	}
	if truncated.IsEmpty() {
		return refusalEnded
	}
	for _, g := range c.sortedGroups() {
		for n := range c.nodes.eachOf(g.occupiedNodes(), truncated, nil) {
			for _, u := range g.Images {
				if _, assumed := n.assumed[u.Image]; assumed {
					n.assumed[u.Image] = now
				}
			}
		}
	}
	for n := range c.nodes.each(truncated) {
		c.nodes.forgetAssumedImages(n, now, unusedImageFor)
	}
	return true
}
