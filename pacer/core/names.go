package core

import "strings"

// Units is what a registry charges. Docker Hub charges one for a pull, others one for a manifest or for any request. It
// is never a number of pods.
type Units int64

// AccountID names what a registry counts pulls for: its host and the identity that it sees, as "host/identity" or
// "host/identity@egress". It is unique in a cluster.
type AccountID string

// GroupID names pods that are alike in workload revision, image set, class and eligible nodes.
type GroupID string

// PodID names one pod, as "namespace/name/uid". A recreated pod with the same name is another pod.
type PodID string

// NodeID is a node's name.
type NodeID string

// PoolID names a set of nodes that pods with the same constraints may use.
type PoolID string

// Image is an image as a node lists it, never empty: a normalised reference ("docker.io/library/nginx:1.27"), or one
// with a digest ("docker.io/library/nginx@sha256:...") if only that tells whether the node has it.
type Image string

// Host returns the registry host of an image, or "" if its name has none.
func (i Image) Host() string { return string(i[:max(0, strings.Index(string(i), "/"))]) }

// DockerHub is the host of Docker Hub in image references.
const DockerHub = "docker.io"

// RegistryHost returns the name that Pace uses for a registry host. Docker Hub has three (distribution/reference,
// normalize.go; containerd, core/remotes/docker/registry.go). A name without a dot or port is a host only because of its
// capitals ("ACME/api"), so it keeps them.
//
// Hosts with the same name share their accounts and credentials. A host that only shares a quota is an alias in
// pacer/core/registries instead.
func RegistryHost(host string) string {
	if !strings.ContainsAny(host, ".:") {
		return host
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if host == "index.docker.io" || host == "registry-1.docker.io" {
		return DockerHub
	}
	return host
}
