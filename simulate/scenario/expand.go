package scenario

import (
	"strconv"

	"go.yaml.in/yaml/v4"
)

// groups has the number of copies that a name stands for, by the field in which the name occurs.
type groups map[string]map[string]int

// copyOf tells which entry of the file a copy comes from, and whether it is a second or later copy.
type copyOf struct {
	path     string
	repeated bool
}

// expand writes out images and workloads with a count, and everything that names them. It runs before defaults are
// filled in.
func (d *decoder) expand(spec *yaml.Node) {
	images, digests := d.counts(spec, "images")
	workloads, _ := d.counts(spec, "workloads")
	if len(images)+len(workloads) == 0 {
		return
	}
	d.repeat("spec.", spec, "images", groups{"name": images, "digest": digests})
	d.repeat("spec.", spec, "workloads", groups{"name": workloads, "image": images, "images": images, "container": images})
	d.repeat("spec.", spec, "timeline", groups{"workload": workloads, "image": images, "container": images})
	for _, list := range []string{"nodePools", "mirrors"} {
		for i, holder := range itemsOf(fieldOf(spec, list)) {
			d.repeat(itemPath("spec."+list, i)+".", holder, "warm", groups{"": images})
			d.repeat(itemPath("spec."+list, i)+".", holder, "daemonSets", groups{"": images})
		}
	}
}

// counts returns the copies that entries of a list stand for, by name. digests has their last layers, which copies do
// not share.
func (d *decoder) counts(spec *yaml.Node, list string) (names, digests map[string]int) {
	names, digests = map[string]int{}, map[string]int{}
	for i, entry := range itemsOf(fieldOf(spec, list)) {
		count := fieldOf(entry, "count")
		if count == nil {
			continue
		}
		n, err := strconv.Atoi(count.Value)
		if err != nil || n < 1 || n > maxCopies {
			written := strconv.Quote(count.Value)
			if count.Kind != yaml.ScalarNode {
				written = "a " + kindOf(count)
			}
			d.failAt(itemPath("spec."+list, i)+".count", count.Line, "is %s, want a number from 1 to %d", written, maxCopies)
			n = 1
		}
		names[textOf(entry, "name")] = n
		if layers := itemsOf(fieldOf(entry, "layers")); len(layers) > 0 {
			digests[textOf(layers[len(layers)-1], "digest")] = 1
		}
	}
	return names, digests
}

// repeat replaces entries of a list by copies, if they have a count or name something that has one.
func (d *decoder) repeat(path string, holder *yaml.Node, list string, groups groups) {
	var out []*yaml.Node
	for i, entry := range itemsOf(fieldOf(holder, list)) {
		n := max(groups[""][entry.Value], groups["name"][textOf(entry, "name")])
		for _, field := range entry.Content {
			n = max(n, groups["workload"][textOf(field, "workload")])
		}
		for member := range max(n, 1) {
			d.copies[itemPath(path+list, len(out))] = copyOf{itemPath(path+list, i), member > 0}
			if n > 0 {
				entry = d.copyFor(groups, "", itemsOf(fieldOf(holder, list))[i], member+1)
			}
			out = append(out, entry)
			if d.nodes > maxCopiedValues {
				d.failAt(itemPath(path+list, i), entry.Line, "expands to more than %d values", maxCopiedValues)
				return
			}
		}
	}
	if len(out) > 0 {
		fieldOf(holder, list).Content = out
	}
}

// copyFor returns a copy of n for one member of a group. Names of the group get the number of the member.
func (d *decoder) copyFor(groups groups, field string, n *yaml.Node, number int) *yaml.Node {
	out := *n
	out.Content = make([]*yaml.Node, 0, len(n.Content))
	if d.nodes++; d.nodes > maxCopiedValues {
		return &out
	}
	if n.Kind == yaml.ScalarNode && groups[field][n.Value] > 0 {
		out.Value, out.Tag = n.Value+"-"+strconv.Itoa(number), "!!str"
	}
	for i, c := range n.Content {
		switch {
		case n.Kind != yaml.MappingNode: // list entries belong to the same field as the list
			out.Content = append(out.Content, d.copyFor(groups, field, c, number))
		case i%2 == 1 && (field != "" || n.Content[i-1].Value != "count"):
			out.Content = append(out.Content, n.Content[i-1], d.copyFor(groups, groupOf(field, n.Content[i-1].Value), c, number))
		}
	}
	return &out
}

// groupOf returns which groups apply to a field of a mapping. The name of a container is numbered as the timeline's
// references to it are, and those may be names of images.
func groupOf(holder, field string) string {
	if holder == "nodeSelector" { // a label may be called name or image
		return holder
	}
	if field == "name" && (holder == "containers" || holder == "initContainers") {
		return "container"
	}
	return field
}
