//go:build linux

package play

import (
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	cmdutil "k8s.io/kubectl/pkg/cmd/util"
	"k8s.io/kubectl/pkg/polymorphichelpers"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/twins/history"
)

// undo runs the code of `kubectl rollout undo`, and then wants whichever version that has chosen.
func (s *side) undo(ctx context.Context) error {
	// A Recreate Deployment records a revision only once its old pods have gone, so an undo can go wrong without any hold, as in Kubernetes.
	if s.history.Kind == history.Recreate && len(s.pods(isKept)) == 0 {
		return s.rollOut(ctx, s.previous)
	}
	workload := s.workload()
	kind, err := s.client.GroupVersionKindFor(workload)
	if err != nil {
		return err
	}
	_, clientset := s.cluster.Clients()
	rollbacker, err := polymorphichelpers.RollbackerFor(kind.GroupKind(), clientset)
	if err != nil {
		return err
	}
	if _, err := rollbacker.Rollback(workload, nil, 0, cmdutil.DryRunNone); err != nil {
		s.guard.report(UndoesWrongly, err.Error())
		return s.rollOut(ctx, s.previous)
	}
	if err := s.client.Get(ctx, client.ObjectKeyFromObject(workload), workload); err != nil {
		return err
	}
	number, err := strconv.Atoi(templateOf(workload).Annotations[annotationVersion])
	if err != nil {
		return fmt.Errorf("reading the version after the undo: %w", err)
	}
	s.guard.checkUndo(number, s.previous.number, s.pods(isLive))
	s.previous = s.wanted.version
	s.wanted.version = s.versions[number]
	return nil
}

func isKept(p *corev1.Pod) bool { return isLive(p) && gate.Kept(p) }
