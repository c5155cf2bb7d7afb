package controller

import (
	"context"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/workload"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
)

// concentration has the concentrated workloads, for the status and the metrics.
type concentration struct {
	checkedAt time.Time
	crowded   []engine.Crowded
}

// update lists the workloads again if the engine has looked at them since the last call.
func (c *concentration) update(check engine.SpreadCheck, e *engine.Engine) {
	if check.At.Equal(c.checkedAt) {
		return
	}
	c.checkedAt = check.At
	_, c.crowded = e.Rebalance(check.At)
}

// createCopies creates the PrePull for some copies. It has the same name each time, so that it is made once.
func createCopies(ctx context.Context, c client.Writer, copies engine.Copies) {
	owner, _ := workload.ParseOwner(copies.Workload)
	name := inspect.Digest([]string{copies.Workload, copies.Revision, strconv.Itoa(copies.Nodes)})
	err := c.Create(ctx, &v1alpha1.PrePull{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: owner.Namespace, Name: "spare-" + name,
			Labels: map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace},
		},
		Spec: v1alpha1.PrePullSpec{
			Workload: &v1alpha1.PrePullWorkload{Kind: owner.Kind, Name: owner.Name}, Nodes: new(intstr.FromInt(copies.Nodes)),
			TTLSecondsAfterFinished: new(int32(engine.CopiesLast / time.Second)),
		},
	}, client.FieldOwner(v1alpha1.FieldManager))
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
	case apierrors.IsForbidden(err), meta.IsNoMatchError(err), apierrors.IsNotFound(err): // PrePulls are not installed, or not allowed
		log.FromContext(ctx).V(1).Info("PrePull for spare copies not created", "workload", copies.Workload, "cause", err.Error())
	default:
		log.FromContext(ctx).Error(err, "no spare nodes for images", "workload", copies.Workload)
	}
}
