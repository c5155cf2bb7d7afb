package view

import (
	"cmp"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
)

// Down is a service that is down because of a pull: it has no ready pod, or it is a DaemonSet and some nodes have none.
type Down struct {
	// Namespace is the namespace of the workload.
	Namespace string `json:"namespace"`
	// Workload is its kind and name, such as deploy/api.
	Workload string `json:"workload"`
	// Nodes is the number of nodes on which a DaemonSet waits for the pull.
	Nodes int `json:"nodes,omitempty"`
	// Cause is Failing if a pull fails, Held if Pace holds the pods, or Pulling if a pull is in progress.
	Cause string `json:"cause"`
	// Reason is the failure class if a pull fails, and the Reason of the hold if the pods are held.
	Reason string `json:"reason,omitempty"`
	// Message is from the kubelet or from Pace.
	Message string `json:"message,omitempty"`
	// Image is the image that the pods wait for.
	Image string `json:"image,omitempty"`
	// Registry is the host of that image's registry.
	Registry string `json:"registry,omitempty"`
	// Since is when the oldest waiting pod was created.
	Since time.Time `json:"since,omitzero"`
	// Expected is when the last held pod starts.
	Expected Window `json:"expected,omitzero"`
	// Command replaces a pod that its StatefulSet does not replace.
	Command string `json:"command,omitempty"`
}

// The causes of [Down].
const (
	DownFailing = "Failing" // a pull fails
	DownHeld    = "Held"    // Pace holds the pods
	DownPulling = "Pulling" // a pull is in progress
)

func (d Down) sentence(st Style) string {
	reason := when(d.Reason != "", " ("+d.Reason+")")
	cause := "it is still pulling " + d.Image
	switch {
	case d.Cause == DownHeld:
		cause = "Pace holds its pods" + reason
	case d.Cause == DownFailing && d.Image == "" && d.Registry != "":
		cause = "it cannot pull from " + wording.Registry(d.Registry)
	case d.Cause == DownFailing:
		cause = "it cannot pull " + cmp.Or(d.Image, "its image") + reason
	}
	return d.Namespace + "/" + d.Workload + " has no ready pod" + when(d.Nodes > 0, " on "+prose.Plural(d.Nodes, "node")) + ", because " + cause + "." +
		when(!d.Since.IsZero(), " It has waited for "+st.age(d.Since)+".")
}

// down adds the services that are down.
func (p *page) down(all []Down, limit statusLimits) {
	if len(all) == 0 {
		return
	}
	p.line("%s", painted{prose.ByCount(len(all), "1 service is down because of an image pull.", prose.Plural(len(all), "service")+" are down because of image pulls."), bad})
	for i, d := range shownOf(p, all, limit.down, "stopped service") {
		p.field("down", "%s", painted{d.sentence(p.style), bad})
		if d.Cause == DownFailing && i < limit.downDetails {
			p.optional("  kubelet", endOf(d.Message))
		}
		if d.Command != "" {
			p.field("  fix", "The StatefulSet has changed since, but does not replace a pod that never became ready. Run:")
			p.commandField("", "%s", d.Command)
		}
	}
}
