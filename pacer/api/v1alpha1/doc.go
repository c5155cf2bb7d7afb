// Package v1alpha1 is the API of Pace. A PullBudget says what a registry allows, a
// PacePolicy which pods wait and how, and a PrePull which images nodes get before
// they need them. The package has these types with their defaults and validation, the
// names that Pace uses in a cluster, and the only conversion to the types of
// pacer/core.
//
// It decides nothing and talks to no API server.
//
// +kubebuilder:object:generate=true
// +groupName=pullpace.dev
package v1alpha1

//go:generate go tool controller-gen object paths=. output:object:dir=.
//go:generate go tool controller-gen crd:generateEmbeddedObjectMeta=true paths=. output:crd:dir=../../../manifests/crd
