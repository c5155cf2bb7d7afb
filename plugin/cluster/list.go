package cluster

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/pager"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/cluster/objectlist"
)

// Each visits every object of a kind, page by page. The kind is that of the empty list.
func Each[T client.Object](ctx context.Context, c client.Reader, empty client.ObjectList, visit func(T), opts ...client.ListOption) error {
	visitRedacted := func(o runtime.Object) {
		inspect.RedactErrors(o)
		visit(o.(T))
	}
	if s, ok := c.(streaming); ok {
		if _, ok := empty.(*corev1.PodList); ok {
			return s.eachPod(ctx, (&client.ListOptions{}).ApplyOptions(opts), func(p *corev1.Pod) { visitRedacted(p) })
		}
	}
	pages := pager.New(func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
		page := empty.DeepCopyObject().(client.ObjectList)
		return page, c.List(ctx, page, append(opts[:len(opts):len(opts)], client.Limit(o.Limit), client.Continue(o.Continue))...)
	})
	return pages.EachListItem(ctx, metav1.ListOptions{}, func(o runtime.Object) error {
		visitRedacted(o)
		return nil
	})
}

// Objects lists the objects of a kind. It returns none if the cluster does not know the kind.
func Objects(ctx context.Context, c client.Reader, kind schema.GroupVersionKind, opts ...client.ListOption) ([]unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	err := c.List(ctx, list, opts...)
	if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("listing objects of kind %s: %w", kind.Kind, err)
	}
	return list.Items, nil
}

// Metadata returns an empty list for Each that reads only the metadata of a kind.
func Metadata(group schema.GroupVersion, kind string) client.ObjectList {
	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(group.WithKind(kind))
	return list
}

// List returns the objects that match; matches may be nil. The kind is that of the empty list, and errors call it by the
// noun.
func List[T any, P object[T]](ctx context.Context, c client.Reader, noun string, empty client.ObjectList, matches func(P) bool, opts ...client.ListOption) ([]T, error) {
	var found []P
	err := Each(ctx, c, empty, func(obj P) {
		if matches == nil || matches(obj) {
			found = append(found, obj)
		}
	}, opts...)
	if err != nil {
		return nil, fmt.Errorf("listing %s: %w", noun, err)
	}
	return objectlist.Of(found), nil
}

type object[T any] interface {
	*T
	client.Object
}

// streaming is a client that decodes pods one by one while the API server still sends the list. A whole list of 60,000
// pods would take hundreds of MB, and pages are slower because client and server wait for each other.
type streaming struct {
	client.WithWatch
	core rest.Interface // for the API group of pods
}

// eachPod visits every pod. It asks for the whole list, because API servers have that in memory but read pages from disk.
func (s streaming) eachPod(ctx context.Context, o *client.ListOptions, visit func(*corev1.Pod)) error {
	body, err := s.core.Get().NamespaceIfScoped(o.Namespace, o.Namespace != "").Resource("pods").
		VersionedParams(o.AsListOptions(), clientgoscheme.ParameterCodec).SetHeader("Accept", runtime.ContentTypeProtobuf).Stream(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	return readPods(body, visit)
}

// The tags of protobuf fields. The API server sends a message whose second field is the list, and whose fourth field, the
// content type, ends it. Each second field of the list is a pod. Source: k8s.io/apimachinery
// pkg/runtime/generated.proto (Unknown) and k8s.io/api core/v1/generated.proto (PodList).
const (
	secondField = 2<<3 | 2
	fourthField = 4<<3 | 2
)

// readPods decodes a list of pods in protobuf. To save memory it drops fields that only the containers need.
func readPods(from io.Reader, visit func(*corev1.Pod)) error {
	r := bufio.NewReaderSize(from, 1<<20)
	if magic, err := r.Peek(4); err != nil || string(magic) != "k8s\x00" {
		return errors.Join(errors.New("the API server sends no protobuf"), err)
	}
	_, _ = r.Discard(4)
	var text []byte
	for inside := false; ; {
		tag, err := binary.ReadUvarint(r)
		size, cut := binary.ReadUvarint(r)
		switch err = cmp.Or(err, cut); {
		case err != nil:
			return fmt.Errorf("reading a list of pods: %w", err)
		case tag == fourthField:
			return nil
		case tag == secondField && !inside:
			inside = true
			continue
		case size > 64<<20: // the API server stores no object that large
			return fmt.Errorf("reading a list of pods: one of %d bytes", size)
		}
		text = slices.Grow(text[:0], int(size))[:size]
		if _, err := io.ReadFull(r, text); err != nil {
			return fmt.Errorf("reading a list of pods: %w", err)
		}
		if tag != secondField {
			continue
		}
		p := &corev1.Pod{}
		if err := p.Unmarshal(text); err != nil {
			return fmt.Errorf("reading a pod: %w", err)
		}
		p.ManagedFields = nil
		for _, containers := range [][]corev1.Container{p.Spec.InitContainers, p.Spec.Containers} {
			for i := range containers {
				c := &containers[i]
				c.Env, c.EnvFrom, c.VolumeMounts, c.LivenessProbe, c.ReadinessProbe, c.StartupProbe = nil, nil, nil, nil, nil, nil
			}
		}
		visit(p)
	}
}
