// Package kube translates between objects of a cluster and the decision core, in both directions.
// No other package knows both vocabularies.
//
// A [Tracker] turns changes of nodes, pods, workloads, namespaces, PullBudgets and PacePolicies
// into engine events, one object at a time, so that a turn never reads the whole cluster. It also
// answers what the core cannot know, such as which pods of a group to release.
//
// [Rules] are all PullBudgets and PacePolicies. They decide which pods are held at admission.
//
// A [Fleet] keeps what prices depend on. [Price] says what it costs to start pods, and [Quote] also
// whether they would wait. The controller answers dry runs with it, and the plugin uses it if no
// controller answers.
//
// The files use each other without cycles: docs/contributing/architecture.md has the layers. The package talks
// to no API server, apart from [ReadAdditions], [ReadAutoscalerStatus] and [Watch], and never
// decides when a pod is released.
package kube
