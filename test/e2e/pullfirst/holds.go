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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// webhook is named in the message of every deletion that Pace denies.
const webhook = "deletions.pullpace.dev"

// policy is named in the message of every deletion that the API server denies by itself.
const policy = "pacer-failing-holds"

// deletions counts the attempts of a service's controller to delete its pods.
type deletions struct{ asked, denied int }

// deletions reads them from the API server's audit log, which has only those by the controllers' own service accounts.
func (r *release) deletions() (map[service]deletions, error) {
	entries, err := r.Audit()
	all := map[service]deletions{}
	for _, e := range entries {
		i := slices.IndexFunc(r.services, func(s service) bool { return strings.HasPrefix(e.Object.Name, s.name+"-") })
		byController := strings.HasPrefix(e.User.Username, "system:serviceaccount:kube-system:")
		if i < 0 || !byController || e.Verb != "delete" || e.Object.Namespace != r.Name {
			continue
		}
		count := all[r.services[i]]
		count.asked++
		if strings.Contains(e.Response.Message, webhook) || strings.Contains(e.Response.Message, policy) {
			count.denied++
		}
		all[r.services[i]] = count
	}
	return all, err
}

// awaitPodOfEach waits until each service has a pod that matches, and returns these pods. It fails at once if a service loses a pod.
func (r *release) awaitPodOfEach(ctx context.Context, goal string, matches func(*corev1.Pod) bool) (map[service]*corev1.Pod, error) {
	found := map[service]*corev1.Pod{}
	_, err := r.AwaitPods(ctx, "", goal, func(pods []corev1.Pod) bool {
		clear(found)
		for _, s := range r.services {
			if i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Labels["app"] == s.name && matches(&p) }); i >= 0 {
				found[s] = &pods[i]
			}
		}
		return len(found) == len(r.services) || r.checkUndisturbed(r.services...) != nil
	})
	return found, errors.Join(err, r.checkUndisturbed(r.services...))
}

// failuresToLongestBackOff is how often a controller must fail until it waits for 1,000 s. It begins with 5 ms and doubles, and
// 5 ms * 2^18 is 1,311 s.
const failuresToLongestBackOff = 19

// holdForQuota upgrades the release while the quota is spent. It returns when a deletion of every service is held, and their
// controllers back off as they would after a hold of hours. So the rollouts go on only if something wakes the controllers.
func holdForQuota(ctx context.Context, r *release) error {
	r.spendQuota()
	if err := r.upgrade(ctx, newTag); err != nil {
		return err
	}
	kept, err := r.awaitPodOfEach(ctx, "a deletion of each service to be held", gate.Kept)
	if err != nil {
		return err
	}
	for attempt := range failuresToLongestBackOff {
		if err := r.provokeDenials(ctx, kept, attempt); err != nil {
			return err
		}
	}
	return nil
}

// provokeDenials changes a pod of each service, which makes its controller try again, and waits until Pace has denied that.
func (r *release) provokeDenials(ctx context.Context, pods map[service]*corev1.Pod, attempt int) error {
	before, err := r.deletions()
	if err != nil {
		return err
	}
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{"pace.test/attempt":"%d"}}}`, attempt))
	for _, p := range pods {
		if err := r.Client.Patch(ctx, p, patch); err != nil {
			return errors.Join(fmt.Errorf("annotating pod %s: %w", p.Name, err), r.checkUndisturbed(r.services...))
		}
	}
	err = stage.Poll(ctx, "each controller to be denied again", func(context.Context) (bool, string, error) {
		after, err := r.deletions()
		waiting := slices.ContainsFunc(r.services, func(s service) bool { return after[s].denied == before[s].denied })
		return !waiting || r.checkUndisturbed(r.services...) != nil, fmt.Sprintf("%+v", after), err
	})
	return errors.Join(err, r.checkUndisturbed(r.services...))
}

// cleanedWithin is ample for one scheduling cycle, and for a kubelet to remove a pre-pull pod.
const cleanedWithin = 30 * time.Second

// awaitClean waits until no pod has a gate or a mark of a hold, and no pre-pull pod is left.
func (r *release) awaitClean(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cleanedWithin)
	defer cancel()
	_, err := r.AwaitPods(ctx, "", "all marks and pre-pull pods to be gone", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Touched) == 0 })
	return err
}

// wroteNothingTo returns an error if the audit log has a write of Pace to an object of the namespace whose name begins so.
func wroteNothingTo(prefix string) step {
	return func(_ context.Context, r *release) error {
		entries, err := r.Audit()
		for _, e := range entries {
			byPace := strings.HasPrefix(e.User.Username, "system:serviceaccount:"+v1alpha1.Namespace+":")
			if byPace && e.Object.Namespace == r.Name && strings.HasPrefix(e.Object.Name, prefix) {
				err = errors.Join(err, fmt.Errorf("the audit log has %s %s %s by Pace", e.Verb, e.Object.Resource, e.Object.Name))
			}
		}
		return err
	}
}
