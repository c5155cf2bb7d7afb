package engine

import "slices"

// find returns the pull, or nil if there is none.
func (k pullKey) find() *pull {
	for _, p := range k.node.pulls {
		if p.key.account == k.account && p.key.image == k.image {
			return p
		}
	}
	return nil
}

// link adds a new pull to its node and its account.
func (p *pull) link() {
	a := p.key.account
	p.key.node.pulls = append(p.key.node.pulls, p)
	p.nodes.all.Add(p.key.node.index)
	p.index = int32(len(a.pulls))
	a.pulls = append(a.pulls, p)
	a.touch(p.key.node.index)
}

// unlink takes a pull from its node, its account and its pods.
func (p *pull) unlink() {
	isThis := func(q *pull) bool { return q == p }
	p.key.node.pulls = slices.DeleteFunc(p.key.node.pulls, isThis)
	p.nodes.all.Remove(p.key.node.index)
	p.nodes.failed.Remove(p.key.node.index)
	for _, waiting := range p.pods {
		waiting.pulls = slices.DeleteFunc(waiting.pulls, isThis)
	}
	a := p.key.account
	a.touch(p.key.node.index)
	last := len(a.pulls) - 1
	a.pulls[last].index = p.index
	a.pulls[p.index] = a.pulls[last]
	a.pulls[last] = nil
	a.pulls = a.pulls[:last]
}

// hasFailed reports whether the last attempt of a pod that waits for the pull has failed.
func (p *pull) hasFailed() bool { return p.nodes.failed.Has(p.key.node.index) }

// accountOn returns the account that a pull to the node is charged to, or nil.
func (u *use) accountOn(n *node) *account {
	for _, a := range u.accounts {
		if a.Egress == "" || a.Egress == n.Egress {
			return a
		}
	}
	return nil
}

// keyOn identifies the pull of the image to a node. Its account is nil if none pays there.
func (u *use) keyOn(n *node) pullKey {
	return pullKey{image: u.image, account: u.accountOn(n), node: n}
}

// presentOn reports whether the node can start the image without asking the registry.
func (u *use) presentOn(n *node) bool {
	if u.nodes == nil || !u.nodes.Has(n.index) {
		return false
	}
	return !u.always || !n.AlwaysCosts
}

// missingOn reports whether a node lacks one of the paced images.
func missingOn(n *node, uses []use) bool {
	for i := range uses {
		if uses[i].paced && !uses[i].presentOn(n) {
			return true
		}
	}
	return false
}
