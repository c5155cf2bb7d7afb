// Package kube forwards to the packages under internal/kube, which translate between the objects of a cluster and the decision
// core.
//
// Deprecated: these packages are internal to Pace. What this package has keeps working, but nothing is added to it.
package kube
