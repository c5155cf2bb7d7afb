package plugin

import (
	"cmp"
	"context"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/view"
)

// readScaleUps reads the namespaces that opted in, and what Pace can see of the autoscalers. They only serve advice, so no error
// ends the command.
func (r *snapshotReader) readScaleUps(ctx context.Context) {
	if len(r.Budgets) == 0 || len(r.Policies) == 0 {
		return
	}
	var err error
	if r.Namespaces == nil {
		r.Namespaces, err = listOptedIn(ctx, r.c)
		r.noteUnread(doctor.Namespaces, err)
	}
	reader := &denialRecorder{Reader: r.c}
	r.Additions, err = kube.ReadAdditions(ctx, reader)
	r.noteUnread(doctor.Autoscalers, cmp.Or(err, reader.denied))
}

func (r *snapshotReader) noteUnread(part doctor.Part, err error) {
	if err != nil {
		r.Unread[part] = r.s.explainError(err).Error()
	}
}

// denialRecorder keeps the first request that was forbidden. [kube.ReadAdditions] treats an autoscaler that may not be read like
// one that does not exist.
type denialRecorder struct {
	client.Reader
	denied error
}

func (r *denialRecorder) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	return r.record(r.Reader.Get(ctx, key, obj, opts...))
}

func (r *denialRecorder) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return r.record(r.Reader.List(ctx, list, opts...))
}

func (r *denialRecorder) record(err error) error {
	if r.denied == nil && apierrors.IsForbidden(err) {
		r.denied = err
	}
	return err
}

// guardOfPool returns the workloads that Pace would not guard if a pool grew, or nil. priced has what the price of the new nodes has
// read already.
func (s *session) guardOfPool(ctx context.Context, c client.Reader, pool cluster.Pool, priced kube.ToQuoteNodes) *view.ScaleUpGuard {
	if len(priced.Budgets) == 0 {
		return nil
	}
	r := s.newSnapshot(c)
	r.Budgets = priced.Budgets
	r.Pods = priced.Pods
	var noPolicies, noNodes, noDeployments error
	r.Policies, noPolicies = cluster.Policies(ctx, c)
	r.Nodes, noNodes = cluster.List[corev1.Node](ctx, c, "nodes", &corev1.NodeList{}, nil)
	r.Deployments, noDeployments = cluster.List[appsv1.Deployment](ctx, c, "deployments", &appsv1.DeploymentList{}, nil)
	r.noteUnread(doctor.Budgets, noPolicies)
	r.noteUnread(doctor.Nodes, noNodes)
	r.noteUnread(doctor.Deployments, noDeployments)
	r.readScaleUps(ctx)
	return doctor.GuardOfPool(r.Snapshot, pool)
}
