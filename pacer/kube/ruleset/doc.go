// Package ruleset applies PullBudgets and PacePolicies. [Rules] are all of them, and say which budget pays for a pull, which pods are
// held at admission, and which deletions and evictions wait for a pull. It never decides when a hold ends.
package ruleset
