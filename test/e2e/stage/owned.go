//go:build linux

package stage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/registry"
)

// owned records what a case has created. It is safe for concurrent use.
type owned struct {
	mu         sync.Mutex
	namespaces []string
	// objects are those outside these namespaces.
	objects  []*metav1.PartialObjectMetadata
	hosts    []string
	cleanups []func(context.Context) error
}

// ForCase returns a lab on the same cluster that owns what is created through it: by New, Namespace, AddHost, AddNode, Apply,
// Create and Client.Create. ClearCase removes all that.
func (l *Lab) ForCase(name string) *Lab {
	own := *l
	own.Case = name
	own.owned = new(owned)
	own.Client = interceptor.NewClient(l.Client, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.CreateOption) error {
			if err := c.Create(ctx, object, options...); err != nil {
				return err
			}
			return own.Adopt(object)
		},
	})
	return &own
}

// Adopt makes an object the case's, if another program has created it. It needs only the object's kind, namespace and name.
func (l *Lab) Adopt(object client.Object) error {
	kind, err := l.Client.GroupVersionKindFor(object)
	if err != nil {
		return fmt.Errorf("owning %s: %w", object.GetName(), err)
	}
	l.owned.mu.Lock()
	defer l.owned.mu.Unlock()
	switch {
	case kind.Kind == "Namespace":
		l.owned.namespaces = append(l.owned.namespaces, object.GetName())
	case !slices.Contains(l.owned.namespaces, object.GetNamespace()):
		l.owned.objects = append(l.owned.objects, reference(kind, object.GetNamespace(), object.GetName()))
	}
	return nil
}

func reference(kind schema.GroupVersionKind, namespace, name string) *metav1.PartialObjectMetadata {
	object := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	object.SetGroupVersionKind(kind)
	return object
}

// Cleanup has ClearCase undo a change. Unlike a deferred call, it comes after the evidence, and also works after the time limit.
func (l *Lab) Cleanup(undo func(context.Context) error) {
	l.owned.mu.Lock()
	defer l.owned.mu.Unlock()
	l.owned.cleanups = append(l.owned.cleanups, undo)
}

// Namespace creates a namespace. With paced, it is opted in.
func (l *Lab) Namespace(ctx context.Context, name string, paced bool) error {
	if err := l.Ground.Namespace(ctx, name, paced); err != nil {
		return err
	}
	return l.Adopt(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
}

// Create creates a Deployment.
func (l *Lab) Create(ctx context.Context, d *appsv1.Deployment) error {
	if err := l.Ground.Create(ctx, d); err != nil {
		return err
	}
	return l.Adopt(d)
}

// Apply runs kubectl apply.
func (l *Lab) Apply(ctx context.Context, manifest string) error {
	if err := l.Ground.Apply(ctx, manifest); err != nil {
		return err
	}
	documents := utilyaml.NewYAMLToJSONDecoder(strings.NewReader(manifest))
	for {
		var object metav1.PartialObjectMetadata
		if err := documents.Decode(&object); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("reading a manifest: %w", err)
		}
		if err := l.Adopt(&object); err != nil {
			return err
		}
	}
}

// AddHost adds a registry host. The case owns the images that nodes pull from it.
func (l *Lab) AddHost(config registry.HostConfig) (*registry.Host, error) {
	l.owned.mu.Lock()
	defer l.owned.mu.Unlock()
	l.owned.hosts = append(l.owned.hosts, config.Name)
	return l.Ground.AddHost(config)
}

// AddNode adds a named node with a kubelet, and returns when it is Ready.
func (l *Lab) AddNode(ctx context.Context, options cluster.NodeOptions) error {
	node, err := l.Cluster.AddNode(ctx, options)
	if node != nil { // it may run although it never became Ready
		l.Cleanup(node.Kill)
		err = errors.Join(err, l.Adopt(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node.Name()}}))
	}
	return err
}

// LabelNodes sets a label on nodes until the case ends. Its key must be the case's own.
func (l *Lab) LabelNodes(ctx context.Context, key, value string, nodes ...string) error {
	label := func(ctx context.Context, change string) error {
		return l.Kubectl(ctx, slices.Concat([]string{"label", "nodes"}, nodes, []string{change})...).Tells(0)
	}
	l.Cleanup(func(ctx context.Context) error { return label(ctx, key+"-") })
	return label(ctx, key+"="+value)
}

// ClearCase removes what the case owns, and waits until it is gone. The case must have ended.
func (l *Lab) ClearCase(ctx context.Context) error {
	var errs []error
	for _, undo := range slices.Backward(l.owned.cleanups) {
		errs = append(errs, undo(ctx))
	}
	var namespaces []*metav1.PartialObjectMetadata
	for _, name := range l.owned.namespaces {
		namespaces = append(namespaces, reference(corev1.SchemeGroupVersion.WithKind("Namespace"), "", name))
	}
	// Pods go before their PullBudgets, or those that are held would all start.
	errs = append(errs, l.remove(ctx, namespaces), l.remove(ctx, l.owned.objects))
	// A node lists only 50 images, and Pace knows less about one that has more.
	for _, node := range l.machines {
		errs = append(errs, node.EvictImagesOf(ctx, l.owned.hosts...))
	}
	return errors.Join(errs...)
}

// remove deletes objects, and waits until they are gone.
func (l *Lab) remove(ctx context.Context, objects []*metav1.PartialObjectMetadata) error {
	var errs []error
	for _, object := range objects {
		errs = append(errs, client.IgnoreNotFound(l.Client.Delete(ctx, object)))
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("clearing the case: %w", err)
	}
	for _, object := range objects {
		err := PollEvery(ctx, time.Second, object.Kind+" "+object.Name+" to be gone", func(ctx context.Context) (bool, string, error) {
			err := l.Client.Get(ctx, client.ObjectKeyFromObject(object), object.DeepCopy())
			return apierrors.IsNotFound(err), "it exists", client.IgnoreNotFound(err)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
