package inspect

// Index groups values by a key, and by an ID under that key. It has no empty groups.
type Index[K, ID comparable, V any] map[K]map[ID]V

// Note adds the value under its key, or removes it if it is not there any more.
func (x Index[K, ID, V]) Note(key K, id ID, v V, exists bool) {
	switch {
	case !exists:
		if delete(x[key], id); len(x[key]) == 0 {
			delete(x, key)
		}
	case x[key] == nil:
		x[key] = map[ID]V{id: v}
	default:
		x[key][id] = v
	}
}
