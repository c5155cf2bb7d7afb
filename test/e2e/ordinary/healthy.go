//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	// initRuns is twice the minute after which Pace replaces a pod whose pull has stalled.
	initRuns = 2 * time.Minute
	// configMapAfter lies between two attempts of a kubelet to mount a volume. Its delay doubles from 0.5 s, so these come
	// after 64 s and 128 s. The pods then wait about as long as those with the init container.
	configMapAfter = 90 * time.Second
	// laterServices need 12 pulls on 4 nodes. That is more than the 8 at once that Pace allows a slow registry, so Pace would
	// concentrate them.
	laterServices = 3
)

// waitWithoutPulling lets two pods on each node wait for two minutes, one for a ConfigMap and one for its init container. Pace
// must not evict them or blame the registry, and must not touch the services that another namespace releases afterwards.
func waitWithoutPulling(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	other, err := s.OtherNamespace(ctx, "other", true)
	if err != nil {
		return err
	}
	unpaced, err := s.OtherNamespace(ctx, "unpaced", false)
	if err != nil {
		return err
	}
	witness, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	otherWitness, err := other.Witness(ctx)
	if err != nil {
		return err
	}
	waiting, err := startWaitingPods(ctx, s)
	if err != nil {
		return err
	}
	began := time.Now()
	want, err := releaseServices(ctx, unpaced, "unpaced")
	if err != nil {
		return err
	}
	if err := endWaiting(ctx, s, began.Add(configMapAfter)); err != nil {
		return err
	}
	r.Note("waited", since(began))
	got, err := releaseServices(ctx, other, "paced")
	if err != nil {
		return err
	}
	r.Note("nodes", got)
	r.Note("nodes_without_pace", want)
	if !slices.Equal(got, want) {
		err = fmt.Errorf("the services run on %v nodes, want %v as without Pace", got, want)
	}
	return errors.Join(err, checkStillThere(ctx, s, waiting), checkNothingLearned(ctx, s),
		checkUntouched(ctx, s, witness), checkUntouched(ctx, other, otherWitness))
}

// waitingApps returns the Deployments whose pods wait, with the cause.
func waitingApps(initRuns time.Duration) map[string]trait {
	return map[string]trait{"volume": withConfigMap, "init": withInitContainer(initRuns)}
}

// startWaitingPods returns the waiting pods when all have a node. One node has each image, because Pace evicts a pod only
// if its successor can start somewhere.
func startWaitingPods(ctx context.Context, s *stage.Stage) (waiting []corev1.Pod, err error) {
	replicas := len(s.Cluster.Nodes())
	for app := range waitingApps(initRuns) {
		if err := s.Push(ctx, s.Image(app)); err != nil {
			return nil, err
		}
		if err := deploy(ctx, s, "has-"+app, 1, withImage(s.Image(app))); err != nil {
			return nil, err
		}
	}
	for app, cause := range waitingApps(initRuns) {
		if err := s.Await(ctx, "has-"+app); err != nil {
			return nil, err
		}
		if err := deploy(ctx, s, app, replicas, cause, preferringOwnNodes); err != nil {
			return nil, err
		}
	}
	for app := range waitingApps(initRuns) {
		pods, err := awaitBound(ctx, s, app, replicas)
		if err != nil {
			return nil, err
		}
		waiting = append(waiting, pods...)
	}
	return waiting, nil
}

// endWaiting creates the ConfigMap at a time, and waits until all pods are Ready. It looks at the PullBudget until then,
// because the fast pulls that follow would end a suspicion.
func endWaiting(ctx context.Context, s *stage.Stage, at time.Time) error {
	var learned error
	err := stage.Poll(ctx, "the time to create the ConfigMap", func(ctx context.Context) (bool, string, error) {
		learned = checkNothingLearned(ctx, s)
		return learned != nil || time.Now().After(at), "it is too early", nil
	})
	if err := errors.Join(err, learned); err != nil {
		return err
	}
	if err := s.Client.Create(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: configMap}}); err != nil {
		return fmt.Errorf("creating the ConfigMap: %w", err)
	}
	for app := range waitingApps(initRuns) {
		if err := s.Await(ctx, app); err != nil {
			return err
		}
	}
	return nil
}

// releaseServices starts services with as many pods as there are nodes, and returns on how many nodes each runs.
func releaseServices(ctx context.Context, s *stage.Stage, prefix string) ([]int, error) {
	apps := serviceNames(prefix, laterServices)
	for _, app := range apps {
		if err := deploy(ctx, s, app, len(s.Cluster.Nodes()), preferringOwnNodes); err != nil {
			return nil, err
		}
	}
	if err := s.Await(ctx, apps...); err != nil {
		return nil, err
	}
	return nodesOf(ctx, s, apps)
}

// checkStillThere returns an error for each of those pods that was evicted.
func checkStillThere(ctx context.Context, s *stage.Stage, before []corev1.Pod) error {
	now, err := s.Pods(ctx, "")
	if err != nil {
		return err
	}
	for _, p := range before {
		if !slices.ContainsFunc(now, func(q corev1.Pod) bool { return q.UID == p.UID && q.DeletionTimestamp == nil }) {
			err = errors.Join(err, fmt.Errorf("pod %s was evicted", p.Name))
		}
	}
	return err
}

// checkNothingLearned returns an error if the PullBudget blames the registry.
func checkNothingLearned(ctx context.Context, s *stage.Stage) error {
	var budget v1alpha1.PullBudget
	if err := s.Client.Get(ctx, client.ObjectKey{Name: s.Name}, &budget); err != nil {
		return fmt.Errorf("reading the PullBudget: %w", err)
	}
	if len(budget.Status.Accounts) == 0 {
		return errors.New("the PullBudget has no account")
	}
	if learned := budget.Status.Accounts[0].Learned; learned != nil {
		return fmt.Errorf("a limit was learned for a healthy registry: %+v", *learned)
	}
	return nil
}

// checkUntouched returns an error for each pod that Pace has held, or for which it has chosen nodes. A pod may pass the
// scheduling gate without a hold, for example while Pace looks up a new image.
func checkUntouched(ctx context.Context, s *stage.Stage, witness *stage.Witness) error {
	holds, err := witness.Sights(func(seen stage.Sight) bool { return seen.Held != "" })
	for _, hold := range holds {
		err = errors.Join(err, fmt.Errorf("pod %s/%s was held: %s", s.Name, hold.Pod, hold.Held))
	}
	pods, listErr := s.Pods(ctx, "")
	for _, p := range pods {
		if p.Spec.Affinity != nil && p.Spec.Affinity.NodeAffinity != nil {
			err = errors.Join(err, fmt.Errorf("pod %s/%s got a node affinity: %s", s.Name, p.Name, p.Spec.Affinity.NodeAffinity))
		}
	}
	return errors.Join(err, listErr)
}
