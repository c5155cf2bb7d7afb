// Package ref has references by name that need no lookup. Pods refer to their group and their node this way, because watches
// may show a pod before either of them, or after they are gone.
package ref

// Ref leads to the object that has a name now.
type Ref[K ~string, T any] struct {
	name   K
	target *T // nil: not seen yet, or gone
	users  int
}

// Name returns the name that the reference stands for.
func (r *Ref[K, T]) Name() K { return r.name }

// Get returns the object, or nil. r may be nil.
func (r *Ref[K, T]) Get() *T {
	if r == nil {
		return nil
	}
	return r.target
}

// Table holds a Ref for each name that is in use or has an object.
type Table[K ~string, T any] map[K]*Ref[K, T]

// Find returns the object that has a name, or nil.
func (t Table[K, T]) Find(name K) *T { return t[name].Get() }

// Set says which object has a name; nil: none has.
func (t Table[K, T]) Set(name K, target *T) {
	r := t.entry(name)
	r.target = target
	t.forgetUnused(r)
}

// Change returns the reference to a name for a user that had the old one until now. old may be nil.
func (t Table[K, T]) Change(old *Ref[K, T], name K) *Ref[K, T] {
	if old != nil && old.name == name {
		return old
	}
	next := t.entry(name)
	next.users++
	t.Release(old)
	return next
}

// Release notes that a user no longer needs a reference. r may be nil.
func (t Table[K, T]) Release(r *Ref[K, T]) {
	if r != nil {
		r.users--
		t.forgetUnused(r)
	}
}

func (t Table[K, T]) entry(name K) *Ref[K, T] {
	r := t[name]
	if r == nil {
		r = &Ref[K, T]{name: name}
		t[name] = r
	}
	return r
}

func (t Table[K, T]) forgetUnused(r *Ref[K, T]) {
	if r.users == 0 && r.target == nil {
		delete(t, r.name)
	}
}
