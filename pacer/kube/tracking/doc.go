// Package tracking follows a cluster for the engine. A [Tracker] turns changes of nodes, pods, workloads, namespaces, PullBudgets
// and PacePolicies into engine events, one object at a time, so that a cycle never reads the whole cluster. It also answers what the
// core cannot know, such as which pods of a group to release.
//
// It talks to no API server, and never decides when a pod is released. docs/contributing/architecture.md explains the names of its files.
package tracking
