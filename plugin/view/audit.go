package view

import (
	"io"
	"strings"
	"time"
)

// Audit lists the running images that could not be pulled again.
type Audit struct {
	Images  []LostImage `json:"images"`  // the worst first
	Checked int32       `json:"checked"` // how many running images Pace looked up in their registry within a day
	Running int32       `json:"running"` // how many images run
	// Unsure are the images that may be lost or not: nobody could find out.
	Unsure  []UnsureImage `json:"unsure,omitempty"`
	Unknown []string      `json:"unknown,omitempty"`
}

// UnsureImage is an image that may or may not be there, and why that is not known.
type UnsureImage struct {
	Image string `json:"image"`
	Why   string `json:"why"`
}

// LostImage is an image that exists only on the disks of nodes.
type LostImage struct {
	Image     string    `json:"image"`
	Why       string    `json:"why"`
	Text      string    `json:"text"`
	Since     time.Time `json:"since,omitzero"`
	Always    bool      `json:"always,omitempty"` // its imagePullPolicy: the next restart of a container asks the registry, and fails
	Workloads []string  `json:"workloads"`
	Nodes     []string  `json:"nodes"`
	Remedy    string    `json:"remedy"`
	Save      string    `json:"save,omitempty"` // the command that writes it to a file on the first of the nodes
}

// maxUnsure is how many unsure images a page lists.
const maxUnsure = 20

// AuditPage lists the images that could not be pulled again, and how to save them.
func AuditPage(w io.Writer, a Audit, st Style) error {
	p := fitted(st)
	p.line("%s", choose([]phrase{
		{len(a.Images) > 0, Noun(len(a.Images), "image") + " can no longer be pulled. Running pods are not affected, but new pods can start only on nodes that have the image.", bad},
		{len(a.Unsure) > 0, "Pace found no image that can no longer be pulled, but " + Noun(len(a.Unsure), "image") + " could not be checked.", warn},
		{len(a.Unknown) > 0, "Pace found no image that can no longer be pulled, but not all images could be checked.", warn},
		{true, "All running images can still be pulled.", good},
	}))
	for _, image := range a.Images {
		p.blank()
		p.line("%s", image.Image)
		p.field("  cause", "%s%s", image.Text, when(!image.Since.IsZero(), " (first seen at "+st.clock(image.Since)+")"))
		p.optional("  warning", when(image.Always, "the next container restart will fail, because imagePullPolicy is Always"), bad)
		p.field("  used by", "%s", Few(image.Workloads, 3))
		p.field("  cached on", "%s: %s", Noun(len(image.Nodes), "node"), Few(image.Nodes, 3))
		p.field("  fix", "%s", image.Remedy)
		switch {
		case len(image.Nodes) == 0 || image.Save == "":
		case strings.Contains(image.Save, "files.tar"):
			p.field("  recovery", "The node does not keep the image's layers. To save the image's files, run this on node %s, then build a new image FROM scratch with the exported files:", image.Nodes[0])
			p.commandField("", "%s", image.Save)
		default:
			p.field("  recovery", "To save the cached image, run this on node %s, then push the exported image to your own registry:", image.Nodes[0])
			p.commandField("", "%s", image.Save)
		}
	}
	shown := a.Unsure[:min(len(a.Unsure), maxUnsure)]
	p.section(rows([]string{"NOT CHECKED"}, shown, func(i UnsureImage) []any { return []any{i.Image} }).withNotes(Each(shown, func(i UnsureImage) string { return i.Why })))
	p.moreRows(len(a.Unsure) - maxUnsure)
	if len(a.Images)+len(a.Unsure) > 0 {
		p.blank()
	}
	p.field("checked", "%d of %s, each once a day", a.Checked, Noun(a.Running, "image"))
	p.repeated("unknown", a.Unknown, warn)
	return p.flush(w)
}
