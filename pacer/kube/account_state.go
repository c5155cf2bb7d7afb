package kube

import (
	"maps"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// accountState is what is known of accounts.
type accountState struct {
	accounts     map[core.AccountID]engine.Account // as last announced
	budgetOf     map[core.AccountID]string         // the PullBudget that declares an account
	egress       map[string][]string               // the egress groups of each PullBudget, sorted
	accountLists map[string]accountList            // by the names of the PullBudgets that a pull draws on
	peers        bool                              // nodes serve each other images

	nodesDirty  bool // nodes or DaemonSets changed since the accounts were computed
	egressDirty bool // egress groups changed since the pods were translated

	askedAt   map[core.Image]time.Time // every paced image so far, and when a failing pull last made us ask for it
	newImages []PacedImage             // those that NewImages has not returned yet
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

// BudgetOf returns the name of the PullBudget that declares an account.
func (s *accountState) BudgetOf(id core.AccountID) string { return s.budgetOf[id] }

// EgressOf returns the egress group of an account. Empty: the account covers every node.
func (s *accountState) EgressOf(id core.AccountID) string { return s.accounts[id].Egress }

// Accounts returns the accounts that a PullBudget declares, sorted.
func (s *accountState) Accounts(name string) []core.AccountID {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.budgetOf)), func(id core.AccountID) bool { return s.budgetOf[id] != name })
}

// ResumedSince reports whether a person resumed an account at that time or later.
func (s *accountState) ResumedSince(account core.AccountID, since time.Time) bool {
	resumed := s.accounts[account].Resumed
	return !resumed.IsZero() && !resumed.Before(since)
}
