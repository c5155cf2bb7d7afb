package kube

import (
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// accountTracker announces the accounts of the PullBudgets.
type accountTracker struct{ *changes }

// refreshAccounts computes the accounts again if nodes or DaemonSets changed. New nodes may be
// accounts of their own, or begin to serve each other images.
func (t *accountTracker) refreshAccounts() {
	if !t.nodesDirty {
		return
	}
	t.nodesDirty = false
	peers := false
	for _, set := range t.daemonSets {
		peers = peers || RunsSpegel(&set.Spec.Template.Spec)
	}
	for _, n := range t.nodes {
		peers = peers || HasEmbeddedMirror(n.object)
	}
	if peers != t.peers || slices.ContainsFunc(t.rules.budgets, func(b *budget) bool { return b.perNode }) {
		t.peers = peers
		t.announceAccounts()
	}
}

// announceAccounts computes the accounts of all PullBudgets and emits what differs from before.
func (t *accountTracker) announceAccounts() {
	clear(t.accountLists)
	next, before := map[core.AccountID]engine.Account{}, t.egress
	t.budgetOf, t.egress = map[core.AccountID]string{}, map[string][]string{}
	nodes := make([]*corev1.Node, 0, len(t.nodes))
	for _, n := range t.nodes {
		nodes = append(nodes, n.object)
	}
	for _, b := range t.rules.budgets {
		t.egress[b.name] = b.groups(nodes)
		for _, group := range t.egress[b.name] {
			a := b.account(group, t.peers)
			if _, taken := next[a.ID]; !taken {
				next[a.ID], t.budgetOf[a.ID] = a, b.name
			}
		}
	}
	t.egressDirty = t.egressDirty || !reflect.DeepEqual(before, t.egress)
	for id, a := range inOrder(next) {
		if !reflect.DeepEqual(a, t.accounts[id]) {
			t.emit(engine.Event{Account: &a})
		}
	}
	for id := range inOrder(t.accounts) {
		if _, stays := next[id]; !stays {
			t.emit(engine.Event{AccountGone: id})
		}
	}
	t.accounts = next
}

// notePacedImages keeps the images that are new and draw on an account, for NewImages.
func (t *accountTracker) notePacedImages(g engine.Group) {
	for _, use := range g.Images {
		if _, seen := t.askedAt[use.Image]; len(use.Accounts) > 0 && !seen {
			t.askedAt[use.Image] = time.Time{}
			t.newImages = append(t.newImages, PacedImage{use.Image, use.Accounts[0], g.Login != ""})
		}
	}
}

// NewImages returns the paced images that were first seen since the last call, and those whose pulls are refused.
func (t *accountTracker) NewImages() []PacedImage {
	images := t.newImages
	t.newImages = nil
	return images
}
