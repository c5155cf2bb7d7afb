package engine

import (
	"maps"
	"slices"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine/internal/bitset"
	"github.com/pullpace/pace/pacer/core/engine/internal/lost"
)

// A kubelet may start any pod from an image that it has, whoever pulled it. Pace must not turn that into a way to run another
// namespace's private image. So such a copy is no reason to choose a node. It still counts for what a pod costs there.

func (g *group) useOf(image core.Image) lost.Use { return lost.Use{Workload: g.Workload, Image: image} }

// noteUser notes that a pod of a group has an image on its node, or waits for it there.
func (c *cluster) noteUser(g *group, u *use) {
	if g.Login == "" || !u.paced {
		return
	}
	users := c.users[u.image]
	if users == nil {
		users = &imageUsers{downloaded: map[string]bool{}}
		c.users[u.image] = users
	}
	if _, known := users.downloaded[g.Namespace]; !known {
		users.downloaded[g.Namespace] = false
	}
}

// noteDownload takes in a pull that has succeeded. If pods with different credentials shared it, nobody knows whose were sent.
func (c *cluster) noteDownload(running *pull) {
	users := c.users[running.key.image]
	if users == nil || running.wasPresent || len(running.pods) == 0 {
		return
	}
	first := running.pods[0].group.Get()
	differs := func(p *pod) bool { return p.group.Get() == nil || p.group.Get().Login != first.Login }
	switch {
	case first == nil || slices.ContainsFunc(running.pods, differs):
	case first.Login == "":
		users.public = true
	default:
		users.downloaded[first.Namespace] = true
	}
}

// forgetUsers drops the images that no node has or pulls.
func (c *cluster) forgetUsers() {
	pulling := map[core.Image]bool{}
	for _, a := range c.accountList {
		for _, running := range a.pulls {
			pulling[running.key.image] = true
		}
	}
	maps.DeleteFunc(c.users, func(image core.Image, _ *imageUsers) bool { return c.nodes.imageNodes[image] == nil && !pulling[image] })
}

// mayBePrivate reports whether pods of a group may lack the right to an image. That is so if another namespace uses it with pull
// secrets, or if they have none and the registry asks for credentials, unless the registry has shown otherwise.
func (c *cluster) mayBePrivate(g *group, image core.Image) bool {
	access := c.images.access[image]
	if access == accessPublic {
		return false
	}
	users := c.users[image]
	if users != nil && (users.public || users.downloaded[g.Namespace]) {
		return false
	}
	if access == accessDenied && g.Login == "" {
		return true
	}
	if users == nil {
		return false
	}
	_, usesIt := users.downloaded[g.Namespace]
	return !usesIt || len(users.downloaded) > 1
}

// privateCopies returns the nodes that need no pull for a group only because of an image that may be private to others.
func (c *cluster) privateCopies(g *group) (nodes bitset.Set) {
	uses := c.uses(g)
	for i := range uses {
		if u := &uses[i]; u.paced && c.mayBePrivate(g, u.image) {
			others := c.nodesHavingImages(nil, g, uses, true)
			for n := range c.runs.Nodes(g.useOf(u.image)) {
				if c.nodes.exists(n) {
					others.Remove(n.index)
				}
			}
			nodes.AddAll(others)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	for _, member := range g.revision.groups { // a pod joins its siblings for their sake
		nodes.RemoveAll(member.occupiedNodes())
		for n := range member.inbound {
			nodes.Remove(n.index)
		}
	}
	return nodes
}

// privateCopiesOn counts the images of a group that a node has, and that may be private to others.
func (c *cluster) privateCopiesOn(g *group, n *node) (images int) {
	uses := c.uses(g)
	for i := range uses {
		if u := &uses[i]; u.paced && u.presentOn(n) && c.mayBePrivate(g, u.image) && !c.runs.Has(g.useOf(u.image), n) {
			images++
		}
	}
	return images
}
