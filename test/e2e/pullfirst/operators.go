//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
)

// operatorAccount is the ServiceAccount that the policy of a case names.
const operatorAccount = "operator"

// operatedReleases have an operator, or a stand-in for one.
func operatedReleases() []stage.Case {
	return []stage.Case{
		operatorCase("operator-deletes",
			start(db()), upgradeTo(missingTag), isDeniedTo(deletePod), staysUp, isDeniedTo(deletePod), push(missingTag), replaceAll(deletePod), ends, pulledOnce),
		operatorCase("operator-evicts",
			start(db()), upgradeTo(missingTag), staysUp, isDeniedTo(evictPod), upgradeTo(newTag), replaceAll(evictPod), ends, pulledOnce),
		operatorCase("operator-comes-late",
			start(db()), upgradeTo(newTag), awaitAllReleased, replaceAll(withoutDenial(deletePod)), ends, pulledOnce, pulledBeforeDeletions),
		operatorCase("operator-rolls-back",
			start(db()), upgradeTo(missingTag), staysUp, isDeniedTo(deletePod), rollBack, noticedNothing),
		releaseCase("operator-moves-on", ampleQuota(),
			start(ledger(), queue(), worker()), giveOneOwner, updateWithTimeouts, push(missingTag), ends, restartedOneByOne),
	}
}

// operatorCase is a release of OnDelete StatefulSets under a policy that names their operator.
func operatorCase(name string, steps ...step) stage.Case {
	o := ampleQuota()
	operators := &v1alpha1.Operators{ServiceAccounts: []v1alpha1.ServiceAccountReference{{Namespace: name, Name: operatorAccount}}}
	o.Policy = &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstAlways, Operators: operators}}
	return releaseCase(name, o, append([]step{set("onDelete=true"), addOperatorAccount}, steps...)...)
}

func addOperatorAccount(ctx context.Context, r *release) error {
	dir, err := os.MkdirTemp("", "pace-operator-")
	if err != nil {
		return fmt.Errorf("making a folder for a kubeconfig: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = os.RemoveAll(dir) })
	r.operatorConfig = filepath.Join(dir, "kubeconfig")
	return r.AccountConfig(ctx, r.Name, operatorAccount, "cluster-admin", r.operatorConfig)
}

// A removal is how an operator asks for the end of a pod.
type removal func(ctx context.Context, pods typedcorev1.PodInterface, name string) error

func deletePod(ctx context.Context, pods typedcorev1.PodInterface, name string) error {
	return pods.Delete(ctx, name, metav1.DeleteOptions{})
}

func evictPod(ctx context.Context, pods typedcorev1.PodInterface, name string) error {
	return pods.EvictV1(ctx, &policyv1.Eviction{ObjectMeta: metav1.ObjectMeta{Name: name}})
}

// withoutDenial is an operator that does not try again.
func withoutDenial(remove removal) removal {
	return func(ctx context.Context, pods typedcorev1.PodInterface, name string) error {
		if err := remove(ctx, pods, name); err != nil {
			return errors.New("the only attempt failed: " + err.Error())
		}
		return nil
	}
}

func (r *release) asOperator(ctx context.Context, remove removal, ordinal int) error {
	config, err := clientcmd.BuildConfigFromFlags("", r.operatorConfig)
	if err != nil {
		return fmt.Errorf("reading the operator's kubeconfig: %w", err)
	}
	c, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("making the operator's client: %w", err)
	}
	return remove(ctx, c.CoreV1().Pods(r.Name), fmt.Sprint(db().name, "-", ordinal))
}

// isDeniedTo has the operator ask for each pod of db.
func isDeniedTo(remove removal) step {
	return func(ctx context.Context, r *release) error {
		for ordinal := range db().pods {
			if err := r.asOperator(ctx, remove, ordinal); !apierrors.IsTooManyRequests(err) {
				return fmt.Errorf("the answer for pod %d is %v, want 429", ordinal, err)
			}
		}
		return nil
	}
}

// replaceAll does what rollout-operator does: it removes an outdated pod whenever all are Ready, and tries again after a denial.
func replaceAll(remove removal) step {
	return func(ctx context.Context, r *release) error {
		for ordinal := range db().pods {
			var answer error
			err := stage.PollEvery(ctx, time.Second, "the operator not to be denied", func(ctx context.Context) (bool, string, error) {
				answer = r.asOperator(ctx, remove, ordinal)
				return !apierrors.IsTooManyRequests(answer), fmt.Sprint(answer), nil
			})
			if err := errors.Join(err, answer); err != nil {
				return err
			}
			_, err = r.AwaitPods(ctx, db().name, "the replacement to be Ready", func(pods []corev1.Pod) bool {
				return stage.Count(pods, func(p *corev1.Pod) bool { return stage.Ready(p) && !r.recorder.old[p.UID] }) > ordinal
			})
			if err != nil {
				return err
			}
		}
		return nil
	}
}

func awaitAllReleased(ctx context.Context, r *release) error {
	isReleased := func(p *corev1.Pod) bool {
		mark, _ := gate.DeletionOf(p)
		return mark.State == v1alpha1.DeletionReleased
	}
	_, err := r.AwaitPods(ctx, db().name, "all nodes to have pulled", func(pods []corev1.Pod) bool { return stage.Count(pods, isReleased) == db().pods })
	return err
}
