//go:build linux

// Package play plays a history at once in two namespaces, of which only one is opted in, and compares them. The real and the virtual
// cluster share all of it, so that a history means the same on both.
package play

import (
	"context"

	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/twins/history"
)

// A Cluster has Pace installed in Enforce mode. Its methods are what a history cannot do through the API server.
type Cluster interface {
	// Clients have all permissions.
	Clients() (client.Client, kubernetes.Interface)
	// Nodes returns at least as many names as NodesFor asks for.
	Nodes() []string
	NewStage(ctx context.Context, name string, o stage.Options) (Stage, error)
	Push(ctx context.Context, image string) error
	StartWebhook(ctx context.Context, namespace string) (*stage.Webhook, error)
	PowerOff(ctx context.Context, node string) error
	// ShutDown begins a graceful node shutdown.
	ShutDown(ctx context.Context, node string) error
	PowerOn(ctx context.Context, node string) error
}

// A Stage is a namespace with a registry host and a quota of its own.
type Stage struct {
	Name string
	Host *registry.Host
	// Identity is whom the registry charges for the nodes' pulls.
	Identity registry.Identity
	Log      *registry.Log
}

// NodesFor returns how many nodes a history needs. Both sides share theirs, unless a step on one side's node would hit the other side.
func NodesFor(h history.History) int {
	if h.DisturbsNodes() {
		return 2 * history.Nodes
	}
	return history.Nodes
}
