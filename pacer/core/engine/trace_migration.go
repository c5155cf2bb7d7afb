package engine

import (
	"bytes"
	"encoding/json"
	"strings"
)

// retiredFields are the paths of the fields that stored traces have, and that no decision depends on.
func retiredFields() []string {
	paths := []string{"restore.evictions.rebalancing"}
	for _, field := range []string{
		"group.follow.spare", "group.follow.rebalance", "group.follow.lasting", "group.follow.stray", "group.follow.firm", "group.follow.wide",
		"group.owner.settled", "pod.moved", "pod.restricted",
	} {
		paths = append(paths, "event."+field, "replace.events."+field)
	}
	return paths
}

// isRetiredCall reports whether a line of a trace records a call that changes nothing in the engine.
func isRetiredCall(line []byte) bool {
	return bytes.HasSuffix(bytes.TrimSpace(line), []byte(`,"export":true}`))
}

// withoutRetiredFields migrates a line of a trace. It leaves what is not well-formed to the decoder, which names the mistake.
func withoutRetiredFields(line []byte) []byte {
	for _, path := range retiredFields() {
		names := strings.Split(path, ".")
		if bytes.Contains(line, []byte(`"`+names[len(names)-1]+`"`)) {
			line = withoutField(line, names)
		}
	}
	return line
}

// withoutField removes the field at a path from an object, or from each object of a list.
func withoutField(value json.RawMessage, path []string) json.RawMessage {
	var items []json.RawMessage
	if json.Unmarshal(value, &items) == nil {
		for i := range items {
			items[i] = withoutField(items[i], path)
		}
		changed, _ := json.Marshal(items) // they were JSON a moment ago
		return changed
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil || fields[path[0]] == nil {
		return value
	}
	if len(path) == 1 {
		delete(fields, path[0])
	} else {
		fields[path[0]] = withoutField(fields[path[0]], path[1:])
	}
	changed, _ := json.Marshal(fields)
	return changed
}
