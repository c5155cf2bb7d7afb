package view

import (
	"io"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
)

// Audit lists the images in use that could not be pulled again.
type Audit struct {
	Images  []LostImage `json:"images"`  // the worst first
	Checked int32       `json:"checked"` // how many images have a conclusive answer
	Running int32       `json:"running"` // how many images are in use
	// Unsure are the images that may be lost or not: nobody could find out.
	Unsure  []UnsureImage `json:"unsure,omitempty"`
	Unknown []string      `json:"unknown,omitempty"`
	// OnlyOnNodes are the images that are not pulled from a registry, so that a new node must already have them.
	OnlyOnNodes []LostImage `json:"onlyOnNodes,omitempty"`
	// TagsUnchecked are the images that a node has pulled by digest, and whose tags nobody could ask for.
	TagsUnchecked []string `json:"tagsUnchecked,omitempty"`
	// PlatformsUnchecked are the images that count as checked, although nobody has asked for the manifests of the nodes' platforms.
	PlatformsUnchecked []string `json:"platformsUnchecked,omitempty"`
	// FromNodes says that nodes were asked too.
	FromNodes bool `json:"fromNodes,omitempty"`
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
	// SaveFiles is the command that saves only its files, if Save fails because the node has discarded the layers.
	SaveFiles string `json:"saveFiles,omitempty"`
	// Failing is how many pods fail to pull it now.
	Failing int `json:"failing,omitempty"`
}

// maxUnsure is how many images of one reason a page names without -o wide.
const maxUnsure = 10

// AuditPage lists the images that could not be pulled again, and how to save them.
func AuditPage(w io.Writer, a Audit, st Style) error {
	p := fitted(st)
	const noneLost = "Pace found no image that can no longer be pulled, but "
	p.line("%s", choose([]phrase{
		{len(a.Images) > 0, prose.Plural(len(a.Images), "image") + " can no longer be pulled. New pods can start only on nodes that have the image.", bad},
		{len(a.OnlyOnNodes) > 0, "Only nodes have " + prose.Plural(len(a.OnlyOnNodes), "image") + ". Pods cannot start on a new node unless it is given the image.", warn},
		{len(a.Unsure) > 0, noneLost + prose.Plural(len(a.Unsure), "image") + " could not be checked.", warn},
		{len(a.Unknown) > 0, noneLost + "not all images could be checked.", warn},
		{len(a.TagsUnchecked) > 0, noneLost + "the tags of " + prose.Plural(len(a.TagsUnchecked), "image") + " could not be checked.", warn},
		{a.Running == 0, "No image is in use here. To check all namespaces, add -A.", good},
		{len(a.PlatformsUnchecked) > 0, "The registries still have the tags of all images in use.", good},
		{true, "All images in use can still be pulled.", good},
	}))
	for _, image := range slices.Concat(a.Images, a.OnlyOnNodes) {
		p.blank()
		p.lostImage(image, st)
	}
	var reasons []string
	byReason := map[string][]string{}
	for _, image := range a.Unsure {
		if byReason[image.Why] == nil {
			reasons = append(reasons, image.Why)
		}
		byReason[image.Why] = append(byReason[image.Why], image.Image)
	}
	for _, why := range reasons {
		p.imagesBelow("NOT CHECKED: "+why, byReason[why], st)
	}
	p.imagesBelow("TAG NOT CHECKED: a node has pulled the image by digest, but this machine cannot see its tag. "+
		"To check private tags too, run `docker login` for the registry here", a.TagsUnchecked, st)
	p.blank()
	how := "without trying the pods' credentials"
	if a.FromNodes {
		how = "from this machine and from nodes"
	}
	p.field("checked", "%d of %s, %s", a.Checked, prose.Plural(a.Running, "image"), how)
	if n := len(a.PlatformsUnchecked); n > 0 {
		p.field("platforms", "not checked for %s, because that may use quota, or the nodes could not be read", prose.Plural(n, "image"))
	}
	if !a.FromNodes && a.Running > 0 {
		p.field("next", "To check private images and credentials as the nodes do, add --from-nodes.")
	}
	p.repeated("unknown", a.Unknown, warn)
	return p.flush(w)
}

func (p *page) lostImage(image LostImage, st Style) {
	p.line("%s", image.Image)
	p.field("  cause", "%s%s", image.Text, when(!image.Since.IsZero(), " (first seen at "+st.clock(image.Since)+")"))
	p.optional("  warning", when(image.Always, "the next container restart will fail, because imagePullPolicy is Always"), bad)
	p.optional("  failing", when(image.Failing > 0, prose.Plural(image.Failing, "pod")+" cannot pull it now"), bad)
	p.field("  used by", "%s", prose.Few(image.Workloads, 3))
	if len(image.Nodes) == 0 {
		p.field("  cached on", "no node, as far as nodes report their images")
	} else {
		p.field("  cached on", "%s: %s", prose.Plural(len(image.Nodes), "node"), prose.Few(image.Nodes, 3))
	}
	p.field("  fix", "%s", image.Remedy)
	switch {
	case len(image.Nodes) == 0 || image.Save == "":
	case strings.Contains(image.Save, "files.tar"):
		p.field("  recovery", "The node does not keep the image's layers. To save the image's files, run this on node %s, then build a new image FROM scratch with the exported files:", image.Nodes[0])
		p.commandField("", "%s", image.Save)
	default:
		p.field("  recovery", "To save the cached image, run this on node %s, then push the exported image to your own registry:", image.Nodes[0])
		p.commandField("", "%s", image.Save)
		if image.SaveFiles != "" {
			p.field("", "If that fails because the node has discarded the layers, as on GKE and Talos, save the files and build a new image FROM scratch:")
			p.commandField("", "%s", image.SaveFiles)
		}
	}
}

// imagesBelow prints a sentence and the images that it is about, unless there are none.
func (p *page) imagesBelow(sentence string, images []string, st Style) {
	if len(images) == 0 {
		return
	}
	p.blank()
	p.line("%s.", sentence)
	shown := images
	if !st.Wide {
		shown = images[:min(len(images), maxUnsure)]
	}
	for _, image := range shown {
		p.line("  %s", image)
	}
	if more := len(images) - len(shown); more > 0 {
		p.line("  and %d more, which -o wide lists", more)
	}
}
