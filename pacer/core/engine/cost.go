package engine

import (
	"cmp"
	"slices"

	"github.com/pullpace/pace/pacer/core"
)

// Cost is a number of units on one account.
type Cost struct {
	Account core.AccountID `json:"account"`
	Units   core.Units     `json:"units"`
}

// addCost adds a cost to a list that is sorted by account.
func addCost(costs []Cost, c Cost) []Cost {
	i, found := slices.BinarySearchFunc(costs, c.Account, func(k Cost, id core.AccountID) int { return cmp.Compare(k.Account, id) })
	if found {
		costs[i].Units += c.Units
		return costs
	}
	return slices.Insert(costs, i, c)
}

// paysTo reports whether one of the costs is on an account.
func paysTo(costs []Cost, id core.AccountID) bool {
	return slices.ContainsFunc(costs, func(c Cost) bool { return c.Account == id })
}
