package tracking

import (
	"reflect"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// accountTracker announces the accounts of the PullBudgets, and finds the accounts that a pull draws on.
type accountTracker struct {
	events   *eventQueue
	nodes    *nodeState
	policies *policyState

	byID         map[core.AccountID]engine.Account // as last announced
	budgetOf     map[core.AccountID]string         // the PullBudget that declares an account
	egress       map[string][]string               // the egress groups of each PullBudget, sorted
	accountLists map[string]accountList            // by the names of the PullBudgets that a pull draws on
	peers        inspect.PeerMirrors

	nodesDirty  bool // nodes or DaemonSets changed since the accounts were computed
	egressDirty bool // egress groups changed since the pods were translated

	askedAt    map[core.Image]time.Time // the paced images, and when a failing pull last made us ask for each
	keptImages int                      // how many of them were in use when the others were last forgotten
	newImages  []PacedImage             // the images that NewImages has not returned yet
}

// accountList is the accounts that a pull may draw on. Pulls that draw on the same PullBudgets
// share one.
type accountList struct {
	accounts []core.AccountID
	// digest stands for the accounts when a group is named. Where each node is an account of its
	// own, the full list has thousands.
	digest []core.AccountID
}

// PacedImage is an image whose pulls are charged to an account.
type PacedImage struct {
	Image   core.Image
	Account core.AccountID
	Login   bool // its pods have pull secrets, so the registry may tell them more than others
}

// refreshAccounts computes the accounts again if nodes or DaemonSets changed. New nodes may be
// accounts of their own, or begin to serve each other images.
func (t *accountTracker) refreshAccounts() {
	if !t.nodesDirty {
		return
	}
	t.nodesDirty = false
	var peers inspect.PeerMirrors
	for _, set := range inspect.InOrder(t.nodes.daemonSets) {
		if inspect.IsSpegel(set) {
			peers.Spegels = append(peers.Spegels, &set.Spec.Template.Spec)
		}
	}
	for _, n := range t.nodes.byID {
		peers.Embedded = peers.Embedded || inspect.HasEmbeddedMirror(n.object)
	}
	changed := !reflect.DeepEqual(peers, t.peers)
	t.peers = peers
	if changed || slices.ContainsFunc(ruleset.Budgets(t.policies.rules), func(b *ruleset.Budget) bool { return b.PerNode }) {
		t.announceAccounts()
	}
}

// announceAccounts computes the accounts of all PullBudgets and emits what differs from before.
func (t *accountTracker) announceAccounts() {
	clear(t.accountLists)
	next := map[core.AccountID]engine.Account{}
	before := t.egress
	t.budgetOf = map[core.AccountID]string{}
	t.egress = map[string][]string{}
	nodes := make([]*corev1.Node, 0, len(t.nodes.byID))
	for _, n := range t.nodes.byID {
		nodes = append(nodes, n.object)
	}
	for _, b := range ruleset.Budgets(t.policies.rules) {
		t.egress[b.Name] = b.Groups(nodes)
		served := t.peers.Serve(b.Hosts)
		for _, group := range t.egress[b.Name] {
			a := b.Account(group, served)
			if _, taken := next[a.ID]; !taken {
				next[a.ID] = a
				t.budgetOf[a.ID] = b.Name
			}
		}
	}
	t.egressDirty = t.egressDirty || !reflect.DeepEqual(before, t.egress)
	for id, a := range inspect.InOrder(next) {
		if !reflect.DeepEqual(a, t.byID[id]) {
			t.events.emit(engine.Event{Account: &a})
		}
	}
	for id := range inspect.InOrder(t.byID) {
		if _, stays := next[id]; !stays {
			t.events.emit(engine.Event{AccountGone: id})
		}
	}
	t.byID = next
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

// unusedImagesKept is how many images that no pod uses are remembered at least, so that a CronJob needs no new lookup.
const unusedImagesKept = 1024

// forgetUnusedImages bounds askedAt, because whoever may create pods can name any number of images. It waits until their
// number has doubled, so the search costs a constant for each image.
func (t *accountTracker) forgetUnusedImages(groups *groupState) {
	if len(t.askedAt) < 2*t.keptImages+unusedImagesKept {
		return
	}
	used := map[core.Image]time.Time{}
	for _, g := range groups.byID {
		for _, use := range g.announced.Images {
			if askedAt, known := t.askedAt[use.Image]; known {
				used[use.Image] = askedAt
			}
		}
	}
	t.askedAt = used
	t.keptImages = len(used)
}

// takeNewImages implements [Tracker.NewImages].
func (t *accountTracker) takeNewImages() []PacedImage {
	images := t.newImages
	t.newImages = nil
	return images
}

// accountListFor returns the accounts that a pull from the host may draw on. The node decides which
// of them it is.
func (t *accountTracker) accountListFor(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) accountList {
	budgets := ruleset.BudgetsFor(t.policies.rules, host, spec, namespaceLabels)
	var key strings.Builder
	for _, b := range budgets {
		key.WriteString(b.Name + "/")
	}
	list, known := t.accountLists[key.String()]
	if !known {
		list.accounts = ruleset.AccountIDs(budgets, t.egress)
		list.digest = list.accounts
		if len(list.accounts) > 1 {
			list.digest = []core.AccountID{core.AccountID(inspect.Digest(list.accounts))}
		}
		t.accountLists[key.String()] = list
	}
	return list
}

func (t *accountTracker) accountsFor(host string, spec *corev1.PodSpec, namespaceLabels map[string]string) []core.AccountID {
	return t.accountListFor(host, spec, namespaceLabels).accounts
}

// imageUses returns the images of pods with their accounts, and the same in the short form that
// names groups.
func (t *accountTracker) imageUses(spec *corev1.PodSpec, namespaceLabels map[string]string) (uses, identified []engine.ImageUse) {
	for _, image := range inspect.Pulls(spec) {
		list := t.accountListFor(image.Host, spec, namespaceLabels)
		uses = append(uses, engine.ImageUse{Image: image.Image, Always: image.Always, Repeats: image.Repeats, Accounts: list.accounts})
		identified = append(identified, engine.ImageUse{Image: image.Image, Always: image.Always, Accounts: list.digest})
	}
	return uses, identified
}

// lookEvery is how often the registry is asked for an image that cannot be pulled, however many pods want it.
const lookEvery = time.Minute

// lookAgain requests another lookup of an image that a node failed to pull.
func (t *accountTracker) lookAgain(now time.Time, p *trackedPod, f engine.PullFailed) {
	if f.Account != "" && f.OfWorkload() && now.Sub(t.askedAt[f.Image]) >= lookEvery {
		t.askedAt[f.Image] = now
		t.newImages = append(t.newImages, PacedImage{f.Image, f.Account, len(p.object().Spec.ImagePullSecrets) > 0})
	}
}

// invalidate notes that nodes or DaemonSets changed, so refreshAccounts must compute the accounts again.
func (t *accountTracker) invalidate() { t.nodesDirty = true }

// noteTranslated notes that all pods are being translated with the current egress groups.
func (t *accountTracker) noteTranslated() { t.egressDirty = false }
