//go:build linux

package stage

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// SharedState lists what all cases of a cluster depend on: objects without a namespace, the labels and taints of nodes, and the default policy.
func (l *Lab) SharedState(ctx context.Context) ([]string, error) {
	const kinds = "namespaces,pullbudgets,pacepolicies,persistentvolumes,priorityclasses,clusterrolebindings," +
		"validatingadmissionpolicies,validatingwebhookconfigurations,mutatingwebhookconfigurations"
	names := l.Kubectl(ctx, "get", kinds, "-o", "name")
	var nodes corev1.NodeList
	var policy v1alpha1.PacePolicy
	if err := errors.Join(names.Tells(0), l.Client.List(ctx, &nodes), l.Client.Get(ctx, client.ObjectKey{Name: "default"}, &policy)); err != nil {
		return nil, err
	}
	state := strings.Fields(names.Stdout)
	for _, n := range nodes.Items {
		state = append(state, fmt.Sprintf("node/%s labels %v, taints %v", n.Name, n.Labels, n.Spec.Taints))
	}
	policy.Spec.NamespaceSelector = nil // it leaves out the stages that have a policy of their own
	spec, err := json.Marshal(policy.Spec)
	return append(state, "the default policy "+string(spec)), err
}

// AwaitSharedState returns an error unless the cluster soon is as it was. Karpenter takes a moment to remove the nodes of a NodePool.
func (l *Lab) AwaitSharedState(ctx context.Context, before []string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	return Poll(ctx, "the cases to have left nothing", func(ctx context.Context) (bool, string, error) {
		now, err := l.SharedState(ctx)
		diff := cmp.Diff(before, now)
		return diff == "", "(-before +after)\n" + diff, err
	})
}
