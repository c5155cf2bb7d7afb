package inspect

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	informers "sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Repeat calls look at an interval until ctx ends. It logs errors and goes on.
func Repeat(ctx context.Context, every time.Duration, failed string, look func(context.Context) error) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := look(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, failed)
		}
	}, every)
	return nil
}

// Watch calls see for every object of some kinds that is added (before is nil), changed or deleted
// (after is nil). seen reports whether see was called for all objects that existed at first. stop
// ends the calls.
func Watch(ctx context.Context, c informers.Informers, see func(kind int, before, after client.Object), objects ...client.Object) (seen toolscache.InformerSynced, stop func(), err error) {
	var undo []func()
	stop = func() {
		for _, u := range undo {
			u()
		}
	}
	var all []toolscache.InformerSynced
	for i, kind := range objects {
		handler := toolscache.ResourceEventHandlerFuncs{
			AddFunc: func(o any) { see(i, nil, o.(client.Object)) },
			UpdateFunc: func(before, after any) {
				previous, current := before.(client.Object), after.(client.Object)
				if previous.GetUID() != current.GetUID() { // we missed the deletion in between
					see(i, previous, nil)
					previous = nil
				}
				see(i, previous, current)
			},
			DeleteFunc: func(o any) {
				if last, ok := o.(toolscache.DeletedFinalStateUnknown); ok {
					o = last.Obj
				}
				if object, ok := o.(client.Object); ok {
					see(i, object, nil)
				}
			},
		}
		var registration toolscache.ResourceEventHandlerRegistration
		informer, err := c.GetInformer(ctx, kind, informers.BlockUntilSynced(false))
		if err == nil {
			registration, err = informer.AddEventHandler(handler)
		}
		if err != nil {
			stop()
			return nil, nil, fmt.Errorf("watching %T: %w", kind, err)
		}
		undo = append(undo, func() { _ = informer.RemoveEventHandler(registration) })
		all = append(all, registration.HasSynced)
	}
	return func() bool {
		return !slices.ContainsFunc(all, func(synced toolscache.InformerSynced) bool { return !synced() })
	}, stop, nil
}
