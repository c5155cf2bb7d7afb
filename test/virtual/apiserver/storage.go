package apiserver

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/storage"
)

// resourceStorage is what the registry of one resource takes for etcd. It holds no lock while it calls back, because admission runs
// there, and a goroutine that waits for a mutex stops virtual time.
type resourceStorage struct {
	database  func() *Database
	prefix    string
	codec     runtime.Codec
	newObject func() runtime.Object
}

var _ storage.Interface = (*resourceStorage)(nil)

func (s *resourceStorage) Create(_ context.Context, key string, object, out runtime.Object, _ uint64) error {
	next, err := s.encode(object)
	if err != nil {
		return err
	}
	if !s.database().swap(s.prefix, key, nil, next) {
		return storage.NewKeyExistsError(key, 0)
	}
	copyInto(out, next.object)
	return nil
}

func (s *resourceStorage) Get(_ context.Context, key string, options storage.GetOptions, out runtime.Object) error {
	current := s.database().get(s.prefix, key)
	switch {
	case current != nil:
		copyInto(out, current.object)
		return nil
	case options.IgnoreNotFound:
		return runtime.SetZeroValue(out)
	}
	return storage.NewKeyNotFoundError(key, 0)
}

// GetList returns one page with everything, as the watch cache may.
func (s *resourceStorage) GetList(_ context.Context, key string, options storage.ListOptions, list runtime.Object) error {
	d := s.database()
	d.mu.Lock()
	defer d.mu.Unlock()
	if err := meta.SetList(list, d.table(s.prefix).selected(selectionOf(key, options))); err != nil {
		return fmt.Errorf("listing %s: %w", key, err)
	}
	return s.Versioner().UpdateList(list, d.revision, "", nil)
}

func (s *resourceStorage) GuaranteedUpdate(_ context.Context, key string, out runtime.Object, ignoreNotFound bool,
	preconditions *storage.Preconditions, update storage.UpdateFunc, _ runtime.Object,
) error {
	for {
		current := s.database().get(s.prefix, key)
		object := s.newObject()
		if current != nil {
			object = current.object.DeepCopyObject()
		} else if !ignoreNotFound {
			return storage.NewKeyNotFoundError(key, 0)
		}
		if err := preconditions.Check(key, object); err != nil {
			return err
		}
		revision, err := s.Versioner().ObjectResourceVersion(object)
		if err != nil {
			return err
		}
		updated, _, err := update(object, storage.ResponseMeta{ResourceVersion: revision})
		if err != nil {
			return err
		}
		next, err := s.encode(updated)
		if err != nil {
			return err
		}
		if current != nil && bytes.Equal(current.encoded, next.encoded) {
			copyInto(out, current.object)
			return nil
		}
		if s.database().swap(s.prefix, key, current, next) {
			copyInto(out, next.object)
			return nil
		}
	}
}

func (s *resourceStorage) Delete(ctx context.Context, key string, out runtime.Object, preconditions *storage.Preconditions,
	validate storage.ValidateObjectFunc, _ runtime.Object, _ storage.DeleteOptions,
) error {
	for {
		current := s.database().get(s.prefix, key)
		if current == nil {
			return storage.NewKeyNotFoundError(key, 0)
		}
		if err := preconditions.Check(key, current.object); err != nil {
			return err
		}
		if err := validate(ctx, current.object.DeepCopyObject()); err != nil {
			return err
		}
		if s.database().swap(s.prefix, key, current, nil) {
			copyInto(out, current.object)
			return nil
		}
	}
}

// encode also decodes the object again, because that cuts its times to seconds and applies defaults.
func (s *resourceStorage) encode(object runtime.Object) (*record, error) {
	if err := s.Versioner().PrepareObjectForStorage(object); err != nil {
		return nil, err
	}
	encoded, err := runtime.Encode(s.codec, object)
	if err != nil {
		return nil, fmt.Errorf("encoding %T: %w", object, err)
	}
	decoded, _, err := s.codec.Decode(encoded, nil, s.newObject())
	if err != nil {
		return nil, fmt.Errorf("decoding %T: %w", object, err)
	}
	return &record{object: decoded, encoded: encoded}, nil
}

func (s *resourceStorage) GetCurrentResourceVersion(context.Context) (uint64, error) {
	d := s.database()
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.revision, nil
}

func (*resourceStorage) Versioner() storage.Versioner { return storage.APIObjectVersioner{} }

// These serve metrics, health checks and the watch cache, none of which runs here.

func (*resourceStorage) Stats(context.Context) (storage.Stats, error)        { return storage.Stats{}, nil }
func (*resourceStorage) ReadinessCheck() error                               { return nil }
func (*resourceStorage) RequestWatchProgress(context.Context) error          { return nil }
func (*resourceStorage) EnableResourceSizeEstimation(storage.KeysFunc) error { return nil }
func (*resourceStorage) CompactRevision() int64                              { return 0 }

func copyInto(out, object runtime.Object) {
	reflect.ValueOf(out).Elem().Set(reflect.ValueOf(object.DeepCopyObject()).Elem())
}

func setRevision(object runtime.Object, revision uint64) {
	_ = storage.APIObjectVersioner{}.UpdateObject(object, revision) // it fails only without metadata, which every stored object has
}

// A selection is what a list or a watch asks for.
type selection struct {
	key     string
	options storage.ListOptions
}

func selectionOf(key string, options storage.ListOptions) selection {
	if options.Recursive {
		key = strings.TrimSuffix(key, "/") + "/"
	}
	return selection{key: key, options: options}
}

func (s selection) matches(key string, r *record) bool {
	hasKey := key == s.key || s.options.Recursive && strings.HasPrefix(key, s.key)
	if r == nil || !hasKey {
		return false
	}
	matches, err := s.options.Predicate.Matches(r.object)
	return matches && err == nil
}
