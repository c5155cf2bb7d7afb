//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/test/e2e/stage"
)

// systemReleases are those of a node agent in kube-system, as a CNI plugin has it.
func systemReleases() []stage.Case {
	permit := installWith("--pull-first-kube-system")
	optIn := labelNamespace(v1alpha1.LabelPace + "=" + v1alpha1.LabelPaceEnabled)
	annotate := func(s service) step { return kubectl("annotate", s.String(), v1alpha1.AnnotationPullFirst+"=Always") }
	return []stage.Case{
		releaseCase("system-agent", ampleQuota(),
			permit, inKubeSystem, optIn, start(agent()), annotate(agent()), upgradeTo(missingTag), staysUp, isDeniedAgain, explainsFailure(agent(), missingTag),
			slowDownRegistry, upgradeTo(newTag), losesOldPodsLater, ranDuringDownload, repairRegistry, ends, pulledOnce),
		releaseCase("network-repair", ampleQuota(),
			permit, inKubeSystem, optIn, start(agent()), annotate(agent()),
			kubectl("patch", agent().String(), "-p", `{"spec":{"updateStrategy":{"rollingUpdate":{"maxUnavailable":1}}}}`),
			breakPodNetwork, setImage(agent(), newTag), says("FailedCreatePodSandBox", "pre-pull"), ends, waitedOnce),
		releaseCase("kube-system-revoked", ampleQuota(),
			installWith("--pull-first-kube-system", "--pull-first-only"), inKubeSystem, optIn, start(shipper()), annotate(shipper()), upgradeTo(missingTag), staysUp,
			prints("for held deletions", "pace", "mode", "enforce", "--dry-run"), installWith("--pull-first-kube-system=false"), losesOldPods, isClean).Nightly(),
		releaseCase("kube-system-left-alone", ampleQuota(),
			inKubeSystem, optIn, start(shipper(), queue()), annotate(shipper()), annotate(queue()),
			prints("does not permit", "pace", "explain", shipper().String()), upgradeAndWait,
			kubectl("annotate", shipper().String(), v1alpha1.AnnotationPullFirst+"-"), permit,
			prints("must opt in", "pace", "doctor"), recordOnceReady, upgradeTo(missingTag), losesOldPods, wroteNothingTo("")),
	}
}

// inKubeSystem moves the release to that namespace, and gives its pods the node's network and the highest priority.
func inKubeSystem(ctx context.Context, r *release) error {
	moved := *r.Stage
	moved.Name = metav1.NamespaceSystem
	r.Stage = &moved
	// As on GKE, the test cluster admits that priority only where a ResourceQuota names it.
	err := r.Apply(ctx, `{apiVersion: v1, kind: ResourceQuota, metadata: {name: critical, namespace: kube-system}, spec: {hard: {pods: 100},
  scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical]}]}}}`)
	if err != nil {
		return err
	}
	return set("pod.hostNetwork=true,pod.priorityClassName=system-node-critical")(ctx, r)
}

func losesOldPodsLater(ctx context.Context, r *release) error {
	return r.awaitDeletions(ctx, time.Now().Add(slowDownload+pullfirst.TriesWithin), r.services...)
}

func breakPodNetwork(_ context.Context, r *release) (err error) {
	for _, n := range r.Cluster.Nodes() {
		err = errors.Join(err, n.BreakPodNetwork())
	}
	return err
}

// waitedOnce returns an error unless the first pod went within the documented two minutes, and all others together took less than it.
func waitedOnce(_ context.Context, r *release) error {
	all, err := r.outcomes()
	for s, o := range all {
		r.report.Note("went_on_after", seconds(o.firstDeletion))
		if o.firstDeletion > pullfirst.TriesWithin || o.done > 2*o.firstDeletion {
			err = errors.Join(err, fmt.Errorf("%s lost its first pod after %s, and was done after %s", s, seconds(o.firstDeletion), seconds(o.done)))
		}
	}
	return err
}
