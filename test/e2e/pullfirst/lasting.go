//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// lastingHolds are failing holds that meet an eviction, a scale-down or a node that cannot pull.
func lastingHolds() []stage.Case {
	workers := service{name: "worker", kind: "deploy", pods: 3}
	return []stage.Case{
		releaseCase("evicted", ampleQuota(),
			start(db(), ledger(), worker(), shipper()), upgradeTo(missingTag), staysUp, evictionsAreDenied, rollBack, noticedNothing),
		releaseCase("scaled-down", ampleQuota(),
			set("workers=3"), start(workers, ledger()), upgradeTo(missingTag), staysUp, kubectl("scale", "deploy", "--all", "--replicas=1"), keepsOnePodOfEach),
		releaseCase("scaled-down-with-release", ampleQuota(),
			set("workers=3"), start(workers), set("workers=1"), upgradeTo(missingTag), keepsOnePodOfEach).Nightly(),
		releaseCase("own-node-cannot-pull", ampleQuota(),
			start(queue()), breakNodeOfFirstPod, upgradeTo(newTag), endsSoon, pulledBeforeDeletions),
		releaseCase("one-agent-cannot-pull", ampleQuota(),
			start(agent()), breakNodeOfFirstPod, upgradeTo(newTag), updatesAllButOne),
		releaseCase("agents-await-old-pod", ampleQuota(),
			set("agentsAtOnce=100%"), start(agent()), breakNodeOfFirstPod, set("pod.readinessGates[0].conditionType="+readinessGate), upgradeTo(newTag), losesAllOldPods),
	}
}

// rejectedReplacements are releases whose pods could pull, but not be created or started.
func rejectedReplacements() []stage.Case {
	validates := besideWebhook(stage.WebhookOptions{})
	return []stage.Case{
		releaseCase("image-rejected", ampleQuota(),
			validates, start(eachKind()...), follows(deniesNewImage), upgradeTo(newTag), staysUp, says("ReplacementFailing", stage.Denial),
			prints(stage.Denial, "pace", "explain", queue().String()), isDeniedAgain, follows(nil), endsSoon),
		releaseCase("pod-security-violated", whenAtRisk(ampleQuota()),
			start(queue()), labelNamespace("pod-security.kubernetes.io/enforce=baseline"), set("pod.hostPID=true"), upgradeTo(""), staysUp, rollBack, noticedNothing),
		releaseCase("service-account-missing", ampleQuota(),
			start(ledger(), queue()), set("pod.serviceAccountName=later"), upgradeTo(newTag), staysUp, isDeniedAgain,
			kubectl("create", "serviceaccount", "later"), endsSoon, pulledBeforeDeletions).Nightly(),
		releaseCase("never-pulled", ampleQuota(),
			start(queue(), shipper()), set("container.imagePullPolicy=Never"), upgradeTo(newTag), staysUp, isDeniedAgain, rollBack, noticedNothing),
		releaseCase("only-pace-rejected", ampleQuota(),
			validates, start(queue()), follows(deniesPodsOfPace), upgradeTo(newTag), endsSoon),
	}
}

func isOld(r *release) func(*corev1.Pod) bool {
	return func(p *corev1.Pod) bool { return r.recorder.old[p.UID] && p.DeletionTimestamp == nil }
}

// keptByPolicy waits until the API server would deny the deletion of every pod that a controller asks for, which for a DaemonSet is any.
func keptByPolicy(ctx context.Context, r *release) error {
	_, err := r.AwaitPods(ctx, "", "the kept pods to have the policy's label", func(pods []corev1.Pod) bool {
		return !slices.ContainsFunc(pods, func(p corev1.Pod) bool {
			isAskedFor := gate.Kept(&p) || metav1.GetControllerOf(&p).Kind == "DaemonSet"
			return isAskedFor && p.Labels["pullpace.dev/failing"] == ""
		})
	})
	return err
}

// evictionsAreDenied evicts every old pod, as a descheduler would.
func evictionsAreDenied(ctx context.Context, r *release) error {
	// A replica of the webhook may see the marks a moment after this test.
	if err := isDeniedAgain(ctx, r); err != nil {
		return err
	}
	pods, err := r.Pods(ctx, "")
	for _, p := range pods {
		if !isOld(r)(&p) {
			continue
		}
		answer := r.Client.SubResource("eviction").Create(ctx, &p, &policyv1.Eviction{})
		if !apierrors.IsTooManyRequests(answer) || !strings.Contains(answer.Error(), "would not come back") {
			err = errors.Join(err, fmt.Errorf("the eviction of %s got the answer %v", p.Name, answer))
		}
	}
	return err
}

// keepsOnePodOfEach waits until a scale-down to one replica has left each service a failing hold and no other old pod.
func keepsOnePodOfEach(ctx context.Context, r *release) error {
	var lost error
	_, err := r.AwaitPods(ctx, "", "only the surplus to go", func(pods []corev1.Pod) bool {
		isDone := true
		for _, s := range r.services {
			old := slices.DeleteFunc(slices.Clone(pods), func(p corev1.Pod) bool { return p.Labels["app"] != s.name || !isOld(r)(&p) })
			if len(old) == 0 {
				lost = fmt.Errorf("%s has lost all its pods", s)
			}
			isDone = isDone && len(old) == 1 && replacementFails(&old[0])
		}
		return isDone || lost != nil
	})
	return errors.Join(err, lost)
}

// breakNodeOfFirstPod keeps one node from finding the stage's registry.
func breakNodeOfFirstPod(ctx context.Context, r *release) error {
	pods, err := r.Pods(ctx, r.services[0].name)
	if err == nil {
		r.Cluster.Node(pods[0].Spec.NodeName).SetNameBroken(r.Host.Name(), true)
	}
	return err
}

// updatesAllButOne waits until every node has a Ready pod, and only one of them is old and kept.
func updatesAllButOne(ctx context.Context, r *release) error {
	s := r.services[0]
	_, err := r.AwaitPods(ctx, s.name, "the other nodes to be updated", func(pods []corev1.Pod) bool {
		return stage.Count(pods, stage.Ready) == s.pods && stage.Count(pods, isOld(r)) == 1 && stage.Count(pods, replacementFails) == 1
	})
	return err
}

func losesAllOldPods(ctx context.Context, r *release) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	_, err := r.AwaitPods(ctx, "", "all old pods to go", func(pods []corev1.Pod) bool { return stage.Count(pods, isOld(r)) == 0 })
	return err
}

// drainHold lets kubectl drain, which retries every 5 s, be denied several times.
const drainHold = 30 * time.Second

func shortDrainHold(o stage.Options) stage.Options {
	o.Policy = &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PullFirst: &v1alpha1.PullFirst{
		Rollouts: v1alpha1.PullFirstAlways, MaxDrainHold: &metav1.Duration{Duration: drainHold},
	}}
	return o
}

// drainLeavesNoPrePull evicts the pre-pull pod of the first service from its cordoned node, as Karpenter and Cluster API do until none is left.
func drainLeavesNoPrePull(ctx context.Context, r *release) error {
	isItsPrePull := func(p *corev1.Pod) bool { return strings.HasPrefix(p.Name, "pre-pull-"+r.services[0].name) }
	pods, err := r.AwaitPods(ctx, "", "a pre-pull pod", func(pods []corev1.Pod) bool { return stage.Count(pods, isItsPrePull) == 1 })
	if err != nil {
		return err
	}
	pod := &pods[slices.IndexFunc(pods, func(p corev1.Pod) bool { return isItsPrePull(&p) })]
	if err := errors.Join(kubectl("cordon", pod.Spec.NodeName)(ctx, r), r.Client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{})); err != nil {
		return err
	}
	// The new pre-pull may wait for a circuit breaker, which opens for 30 s.
	hasNone := func(ctx context.Context, r *release) error {
		_, err := r.AwaitPods(ctx, r.services[0].name, "the hold to go on without a pre-pull", func(pods []corev1.Pod) bool {
			mark, _ := gate.DeletionOf(&pods[0])
			return mark.Reason == v1alpha1.NotPrePulled
		})
		return err
	}
	return r.take(ctx, within(2*time.Minute, hasNone), says("NotPrePulled", "is being drained"), kubectl("uncordon", pod.Spec.NodeName), awaitFailingPrePulls)
}

// drainWaitsForItsDeadline drains the pods of all services from their nodes at once.
func drainWaitsForItsDeadline(ctx context.Context, r *release) error {
	r.began = time.Now()
	drained := make(chan string)
	for _, node := range r.Cluster.Nodes() {
		go func() {
			drained <- r.Kubectl(ctx, "drain", node.Name(), "--ignore-daemonsets", "--delete-emptydir-data", "--pod-selector=team=shop").Stderr
		}()
	}
	err := r.take(ctx, says("ReplacementFailing", "evicted anyway and go down"), prints("takes its pods down", "pace", "explain", queue().String()))
	var said strings.Builder
	for range r.Cluster.Nodes() {
		said.WriteString(<-drained)
	}
	if denialsIn(r.Name, said.String()) == 0 {
		err = errors.Join(err, fmt.Errorf("no eviction was denied:\n%s", &said))
	}
	all, watchErr := r.outcomes()
	for _, s := range r.services[1:] {
		// Pace counts in whole seconds.
		if lost := all[s].firstDeletion; lost < drainHold-time.Second {
			err = errors.Join(err, fmt.Errorf("%s lost its pod after %s, want that after %s", s, seconds(lost), drainHold))
		}
	}
	return errors.Join(err, watchErr)
}
