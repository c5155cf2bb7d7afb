package inventory

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/plugin/doctor"
)

// ReadScaleUps reads the namespaces that opted in, and what Pace can see of the autoscalers. They only serve advice, so no error
// ends the command.
func (r *Reader) ReadScaleUps(ctx context.Context) {
	if len(r.Budgets) == 0 || len(r.Policies) == 0 {
		return
	}
	var err error
	if r.Namespaces == nil {
		r.Namespaces, err = ListOptedIn(ctx, r.c)
		r.NoteUnread(doctor.Namespaces, err)
	}
	reader := &denialRecorder{Reader: r.c}
	r.Additions, err = estimate.ReadAdditions(ctx, reader)
	r.NoteUnread(doctor.Autoscalers, cmp.Or(err, reader.denied))
}

func (r *Reader) NoteUnread(part doctor.Part, err error) {
	if err != nil {
		r.Unread[part] = r.s.ExplainError(err).Error()
	}
}

// denialRecorder keeps the first request that was forbidden. [estimate.ReadAdditions] treats an autoscaler that may not be read like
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
