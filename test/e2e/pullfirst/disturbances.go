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

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
)

// readinessGate is the condition by which a case makes pods Ready.
const readinessGate = "pace.test/ready"

// startWithReadinessGate is start for a service whose readiness the case controls.
func startWithReadinessGate(s service) step {
	return func(ctx context.Context, r *release) error {
		r.services = []service{s}
		create := func(ctx context.Context, r *release) error { return r.create(ctx) }
		return r.take(ctx, set("pod.readinessGates[0].conditionType="+readinessGate), create, setReady(corev1.ConditionTrue), recordOnceReady)
	}
}

// setReady sets the readiness of the first service's pods, and waits until they show it.
func setReady(status corev1.ConditionStatus) step {
	return func(ctx context.Context, r *release) error {
		s := r.services[0]
		pods, err := r.AwaitPods(ctx, s.name, "all pods to exist", func(pods []corev1.Pod) bool { return len(pods) == s.pods })
		// The annotation makes the kubelet look at the pod at once.
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%[1]q:%[2]q}},"status":{"conditions":[{"type":%[1]q,"status":%[2]q}]}}`, readinessGate, status)
		for i := range pods {
			err = errors.Join(err, r.Client.Status().Patch(ctx, &pods[i], client.RawPatch(types.StrategicMergePatchType, patch)))
		}
		if err != nil {
			return err
		}
		_, err = r.AwaitPods(ctx, s.name, "the pods to show their readiness", func(pods []corev1.Pod) bool {
			return !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return stage.Ready(&p) != (status == corev1.ConditionTrue) })
		})
		return err
	}
}

// isKeptWhileUnready has the controller ask for the deletion of pods that are not Ready. The usual steps would take that for an outage.
func isKeptWhileUnready(ctx context.Context, r *release) error {
	s := r.services[0]
	before, err := r.deletions()
	if err := errors.Join(err, kubectl("annotate", "pods", "--selector=app="+s.name, "pace.test/attempt=unready")(ctx, r)); err != nil {
		return err
	}
	return stage.Poll(ctx, "the controller to ask again", func(context.Context) (bool, string, error) {
		after, err := r.deletions()
		if count := after[s]; count.denied < count.asked {
			err = errors.Join(err, fmt.Errorf("only %d of %d deletions were denied", count.denied, count.asked))
		}
		return after[s].asked > before[s].asked, fmt.Sprintf("%+v", after[s]), err
	})
}

// awaitFailingPrePulls waits until each service has a pre-pull pod whose pull has failed.
func awaitFailingPrePulls(ctx context.Context, r *release) error {
	_, err := r.AwaitPods(ctx, "", "a pre-pull of each service to fail", func(pods []corev1.Pod) bool {
		lacksFailure := func(s service) bool {
			return !slices.ContainsFunc(pods, func(p corev1.Pod) bool {
				return strings.HasPrefix(p.Name, "pre-pull-"+s.name) && len(inspect.Failing(&p)) > 0
			})
		}
		return !slices.ContainsFunc(r.services, lacksFailure) || r.checkUndisturbed(r.services...) != nil
	})
	return errors.Join(err, r.checkUndisturbed(r.services...))
}

// longBackOff is a kubelet's wait after its fourth attempt. The waits are 10, 20, 40 and 80 s.
const longBackOff = 80 * time.Second

// awaitLongBackOff returns when that wait begins for the only pre-pull pod.
func awaitLongBackOff(ctx context.Context, r *release) error {
	return stage.Poll(ctx, "the kubelet's fourth attempt", func(ctx context.Context) (bool, string, error) {
		var events corev1.EventList
		err := r.Client.List(ctx, &events, client.InNamespace(r.Name), client.MatchingFields{"reason": "Pulling"})
		return slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return e.Count >= 4 }), fmt.Sprint(len(events.Items), " Events"), err
	})
}

// slowDownload is how long a download takes after slowDownRegistry.
const slowDownload = 50 * time.Second

func slowDownRegistry(_ context.Context, r *release) error {
	const layerBytes = 64 << 10 // of the one layer that a node lacks
	r.Host.Inject(registry.Fault{Name: "slow", Kinds: []registry.Kind{registry.Blob}, BytesPerSecond: layerBytes / int64(slowDownload.Seconds())})
	return nil
}

// ranDuringDownload returns an error if an old pod went before most of slowDownload had passed.
func ranDuringDownload(_ context.Context, r *release) error {
	all, err := r.outcomes()
	for s, o := range all {
		if o.firstDeletion < slowDownload*9/10 {
			err = errors.Join(err, fmt.Errorf("%s lost its pod after %s, during a download of %s", s, seconds(o.firstDeletion), slowDownload))
		}
	}
	return err
}

// selectByRuntimeClass gives the next pods a RuntimeClass that selects another node than the one of the first pod.
func selectByRuntimeClass(ctx context.Context, r *release) error {
	pods, err := r.Pods(ctx, r.services[0].name)
	if err != nil {
		return err
	}
	nodes := r.Cluster.Nodes()
	other := nodes[0].Name()
	if other == pods[0].Spec.NodeName {
		other = nodes[1].Name()
	}
	const class = "apiVersion: node.k8s.io/v1\nkind: RuntimeClass\nmetadata: {name: %s}\nhandler: runc\nscheduling: {nodeSelector: {%s: %s}}"
	return errors.Join(r.Apply(ctx, fmt.Sprintf(class, r.Name, corev1.LabelHostname, other)), set("pod.runtimeClassName="+r.Name)(ctx, r))
}

// losesOldPods waits until the deletions pass, before any deadline of a hold could have helped.
func losesOldPods(ctx context.Context, r *release) error {
	return r.awaitDeletions(ctx, time.Now().Add(time.Minute), r.services...)
}

// awaitFailingPod waits until a pod has failed to pull.
func awaitFailingPod(name string) step {
	return func(ctx context.Context, r *release) error {
		_, err := r.AwaitPods(ctx, "", name+" to fail to pull", func(pods []corev1.Pod) bool {
			return slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Name == name && len(inspect.Failing(&p)) > 0 })
		})
		return err
	}
}
