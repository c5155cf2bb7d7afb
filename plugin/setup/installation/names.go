// Package installation has what the commands that install, change, inspect and remove Pace must agree on.
package installation

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
)

// NodeWavesRole is the name of the ClusterRole in manifests.NodeWaves.
const NodeWavesRole = "pacer-node-waves"

func ManifestSource() setup.Source {
	return setup.Source{Files: manifests.Files(), Base: manifests.Base, Image: manifests.Image, Controller: cluster.ControllerName,
		NodeWaves: manifests.NodeWaves, Evictions: manifests.Evictions, Registries: manifests.Registries,
		PrePulls: manifests.PrePulls, Viewers: manifests.Viewers}
}

func ReadIfPresent(ctx context.Context, c client.Reader, namespace, name string, into client.Object) (present bool, err error) {
	err = c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
	if err != nil && !apierrors.IsNotFound(err) {
		return false, fmt.Errorf("reading %s of the existing installation: %w", name, err)
	}
	return err == nil, nil
}
