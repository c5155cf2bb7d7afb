package view

import (
	"cmp"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// NodeOnlyImage is an image that a new node does not get from a registry.
type NodeOnlyImage = report.NodeOnlyImage

// NodeOnlyImages are the images that keep pods from starting on a new node.
type NodeOnlyImages struct {
	LostImages      []NodeOnlyImage `json:"lostImages,omitempty"`      // they can no longer be pulled
	PreloadedImages []NodeOnlyImage `json:"preloadedImages,omitempty"` // their imagePullPolicy is Never
}

// maxNodeOnly is how many lost images a page names without `-o wide`, and how many preloaded ones.
const maxNodeOnly = 3

// LostSentence says which workloads need a lost image, and where its copies are. Every command uses these words.
func LostSentence(i NodeOnlyImage, cause string) string {
	text := cmp.Or(i.Image, "An image") + " can no longer be pulled" + when(cause != "", " ("+cause+")") +
		", so " + cmp.Or(prose.Few(i.Workloads, 3), "its pods") + " cannot start on a new node."
	const always = "Because imagePullPolicy is Always, the next container restart fails even on a node with a copy."
	return joined(" ", text, copiesSentence(i), when(i.Always, always))
}

func copiesSentence(i NodeOnlyImage) string {
	last := "The last known " + prose.ByCount(len(i.Nodes), "copy is", "copies are") + " on " + nodeNames(i.Nodes)
	switch {
	case len(i.Nodes) == 0:
		return ""
	case i.LastCopies:
		return last + ", and will be deleted with " + prose.ByCount(len(i.Nodes), "that node.", "these nodes.")
	case len(i.ReplacedNodes) == 0:
		return last + "."
	}
	remaining := lists.Filter(i.Nodes, func(node string) bool { return !slices.Contains(i.ReplacedNodes, node) })
	return "The " + prose.ByCount(len(i.ReplacedNodes), "copy", "copies") + " on " + nodeNames(i.ReplacedNodes) + " will be deleted, but " +
		prose.ByCount(len(remaining), "another remains", "others remain") + " on " + nodeNames(remaining) + "."
}

// PreloadedSentence says that new nodes need an image that no kubelet pulls.
func PreloadedSentence(i NodeOnlyImage) string {
	return "New nodes must already have " + cmp.Or(i.Image, "an image") + ", because its imagePullPolicy is Never. Otherwise " +
		cmp.Or(prose.Few(i.Workloads, 3), "its pods") + " cannot start there." + when(len(i.Nodes) > 0, " It now runs on "+nodeNames(i.Nodes)+".")
}

func nodeNames(nodes []string) string {
	return prose.ByCount(len(nodes), "node ", "nodes ") + prose.Few(nodes, 3)
}

// AuditArguments returns the arguments of the command that shows how to save lost images. They name the namespace if there is
// only one, because the reader may lack permissions for the others.
func AuditArguments(lost []NodeOnlyImage) string {
	var namespaces []string
	for _, image := range lost {
		for _, workload := range image.Workloads {
			namespace, _, _ := strings.Cut(workload, "/")
			namespaces = lists.AppendNew(namespaces, namespace)
		}
	}
	if len(namespaces) == 1 {
		return shell.Command("audit -n %s", namespaces[0])
	}
	return "audit -A"
}

func (s Style) auditCommand(lost []NodeOnlyImage) string { return s.command(AuditArguments(lost)) }

// nodeOnlyImages adds the lost images, and then the preloaded ones.
func (p *page) nodeOnlyImages(images NodeOnlyImages) {
	limit := maxNodeOnly
	if p.style.Wide {
		limit = len(images.LostImages) + len(images.PreloadedImages)
	}
	p.lostImages(images.LostImages, limit)
	p.imageSummaries("preloaded", images.PreloadedImages, limit, warn)
}

// nodeOnlySection is nodeOnlyImages after a blank line, unless there are none.
func (p *page) nodeOnlySection(images NodeOnlyImages) {
	if len(images.LostImages)+len(images.PreloadedImages) > 0 {
		p.blank()
		p.nodeOnlyImages(images)
	}
}

func (p *page) lostImages(lost []NodeOnlyImage, limit int) {
	p.imageSummaries("lost image", lost, limit, bad)
}

func (p *page) imageSummaries(name string, images []NodeOnlyImage, limit int, colour paint) {
	shown := firstOf(images, limit)
	for _, image := range shown {
		p.write(fieldWidth, p.named(name, "")+p.whole(painted{image.Summary, colour})) // a cut would hide the nodes
	}
	if more := len(images) - len(shown); more > 0 {
		p.field(when(limit == 0, name), "%s (-o wide lists all)", prose.Plural(more, when(limit > 0, "more ")+"image"))
	}
}

// lastCopiesOn warns against deleting machines that have the last copies of a lost image.
func (p *page) lastCopiesOn(nodes []string, lost []NodeOnlyImage) {
	atStake := lists.Filter(lost, func(i NodeOnlyImage) bool {
		return i.LastCopies && slices.ContainsFunc(i.Nodes, func(node string) bool { return slices.Contains(nodes, node) })
	})
	if len(atStake) > 0 {
		names := prose.Few(lists.Map(atStake, func(i NodeOnlyImage) string { return i.Image }), maxNodeOnly)
		p.line("%s", painted{"When the drain began, the old nodes had the last known copies of " + names + ". Make sure that a registry has a copy before you delete them.", bad})
	}
}
