package apiserver

import (
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
)

// keptChanges is how far back a watch can begin, for each resource.
const keptChanges = 500

// A Database stands for etcd and the watch cache. Its zero value is empty.
type Database struct {
	mu       sync.Mutex
	revision uint64
	tables   map[string]*table // by the key prefix of the resource
}

// A table has the objects of one resource.
type table struct {
	records map[string]*record
	// changes has all changes after the revision compacted.
	changes   []change
	compacted uint64
	watchers  []*watcher
}

// A record is one version of an object. It never changes.
type record struct {
	object runtime.Object
	// encoded lacks the resource version, so that an update which changes nothing can be recognized.
	encoded []byte
}

// A change has no previous record if it creates an object, and no next one if it deletes an object.
type change struct {
	revision       uint64
	key            string
	previous, next *record
}

// Clone returns a database with the same objects, and without watches.
func (d *Database) Clone() *Database {
	d.mu.Lock()
	defer d.mu.Unlock()
	clone := &Database{revision: d.revision, tables: map[string]*table{}}
	for prefix, t := range d.tables {
		clone.tables[prefix] = &table{records: maps.Clone(t.records), compacted: d.revision}
	}
	return clone
}

// table needs the lock.
func (d *Database) table(prefix string) *table {
	if d.tables == nil {
		d.tables = map[string]*table{}
		d.revision = 1 // to clients, 0 means any revision
	}
	if d.tables[prefix] == nil {
		d.tables[prefix] = &table{records: map[string]*record{}}
	}
	return d.tables[prefix]
}

func (d *Database) get(prefix, key string) *record {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.table(prefix).records[key]
}

// swap replaces a record, unless another writer has done so first. It sets the resource version of the next record's object.
func (d *Database) swap(prefix, key string, previous, next *record) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	t := d.table(prefix)
	if t.records[key] != previous {
		return false
	}
	d.revision++
	if next == nil {
		delete(t.records, key)
	} else {
		setRevision(next.object, d.revision)
		t.records[key] = next
	}
	c := change{revision: d.revision, key: key, previous: previous, next: next}
	t.changes = append(t.changes, c)
	if len(t.changes) > keptChanges {
		t.compacted = t.changes[0].revision
		t.changes = t.changes[1:]
	}
	t.watchers = slices.DeleteFunc(t.watchers, (*watcher).isStopped)
	for _, w := range t.watchers {
		w.notify(c)
	}
	return true
}

// selected returns copies of the objects that match, in the order of their keys.
func (t *table) selected(s selection) (objects []runtime.Object) {
	for _, key := range slices.Sorted(maps.Keys(t.records)) {
		if r := t.records[key]; s.matches(key, r) {
			objects = append(objects, r.object.DeepCopyObject())
		}
	}
	return objects
}
