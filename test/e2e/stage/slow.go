//go:build linux

package stage

import (
	"time"

	"github.com/pullpace/pace/test/registry"
)

// An image from SlowRepository takes SlowDownload on each node, whatever the other nodes do.
const (
	SlowRepository = "slow"
	SlowDownload   = 20 * time.Second
)

// SlowDownloads returns the fault that has this effect on a registry. containerd gets the configuration of an image first, and then its layers.
func SlowDownloads() registry.Fault {
	return registry.Fault{Name: "slow", Repo: SlowRepository, Kinds: []registry.Kind{registry.Blob}, AfterAuth: true, Delay: SlowDownload / 2}
}
