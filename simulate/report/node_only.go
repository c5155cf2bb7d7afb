package report

import (
	"slices"
	"strings"
)

// NodeOnlyImage is an image that a new node does not get from a registry.
type NodeOnlyImage struct {
	// Image is the image reference. With --anonymize, it is absent, as are all other names.
	Image string `json:"image,omitempty"`
	// Why is the cause that `audit` reports, such as NotFound, or Never if that is the image's pull policy.
	Why string `json:"why"`
	// Summary says the same as the other fields, in sentences. Its wording may change.
	Summary string `json:"summary"`
	// Always is true if the pull policy is Always, so that even a node with a copy cannot restart the container.
	Always bool `json:"always,omitempty"`
	// Workloads lists the affected workloads.
	Workloads []string `json:"workloads,omitempty"`
	// Nodes lists the nodes that have a copy because they run the image.
	Nodes []string `json:"nodes,omitempty"`
	// ReplacedNodes lists those of the nodes that are replaced or drained.
	ReplacedNodes []string `json:"replacedNodes,omitempty"`
	// LastCopies is true if all nodes with a copy are replaced or drained.
	LastCopies bool `json:"lastCopies,omitempty"`
}

// PreloadedImages is the code with which a user says that new nodes get the images that are never pulled.
const PreloadedImages = "PreloadedImages"

// WithNodeOnlyImages adds what no simulation shows: the images that new nodes cannot pull, and those that they never pull. If their
// nodes are replaced, the verdict is DoNotHold. The simulation must then have left out the pods of the lost images.
func (r Result) WithNodeOnlyImages(lost, preloaded []NodeOnlyImage, replacesNodes bool) Result {
	r.LostImages = lost
	r.PreloadedImages = preloaded
	if r.Verdict == nil || len(r.missingOnNewNodes()) == 0 || !replacesNodes {
		return r
	}
	verdict := *r.Verdict
	verdict.OtherPulls = verdict.Result
	verdict.Result = DoNotHold
	verdict.LongestWaitSeconds = nil
	r.Verdict = &verdict
	return r
}

// missingOnNewNodes returns the lost images, or else the preloaded ones unless the user has accepted them.
func (r Result) missingOnNewNodes() []NodeOnlyImage {
	acceptsPreloaded := func(a Assumption) bool {
		return a.Code == AcceptedAssumptions && slices.Contains(a.Objects, PreloadedImages)
	}
	if len(r.LostImages) > 0 || slices.ContainsFunc(r.Assumptions, acceptsPreloaded) {
		return r.LostImages
	}
	return r.PreloadedImages
}

// FailsForLostImages reports whether pulls would fail because of an image that only nodes have, whatever the simulation found.
func (r Result) FailsForLostImages() bool { return r.Verdict != nil && r.Verdict.OtherPulls != "" }

// lostSummary is [Result.Summary] for a result that fails for lost images.
func (r Result) lostSummary() (headline, detail string) {
	var workloads []string
	for _, image := range r.missingOnNewNodes() {
		workloads = append(workloads, image.Workloads...)
	}
	slices.Sort(workloads)
	who := "some pods"
	if len(workloads) > 0 {
		who = few(slices.Compact(workloads), 2)
	}
	cause, leftOut := countOf(int64(len(r.LostImages)), "image")+" can no longer be pulled", "All figures leave out the pods that cannot start."
	if len(r.LostImages) == 0 {
		cause, leftOut = "no kubelet pulls "+countOf(int64(len(r.PreloadedImages)), "image"), ""
	}
	headline = pullsWouldFail + ": " + who + " cannot start on a new node, because " + cause + "."
	v := r.Verdict
	others := "The other pulls succeed: the rest of the event " + v.use() + v.spare() + "."
	switch v.OtherPulls {
	case DoNotHold:
		wait, _ := r.timing(v.Run, byLongestWait)
		others = "Other pods would wait too: " + v.shortage() + ". Among those, " + wait + "."
	case CannotTell:
		others = "Of the other pulls, " + v.countedPart() + ", but not everything is counted."
	}
	return headline, strings.Join(slices.Concat([]string{others}, r.downtime(), nonEmpty(leftOut)), " ")
}

// restoreFirst puts the lost images before any remedy, because no remedy brings them back.
func (p *Plan) restoreFirst(r Result) {
	step := "Before you replace the nodes, push each lost image again, restore access to it, or give its workloads another image."
	if len(r.LostImages) == 0 {
		step = "Before you replace the nodes, make sure that new nodes get each preloaded image. If they do, add --accept " + PreloadedImages + "."
	}
	if p.DoFirst != "" && (r.Verdict.OtherPulls == DoNotHold || r.HasDowntime()) {
		step += " Next, for the other workloads: " + p.DoFirst
	}
	p.DoFirst = step
}
