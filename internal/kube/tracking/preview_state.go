package tracking

import (
	"time"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/internal/pullfirst"
	"github.com/pullpace/pace/pacer/core"
)

// trackedReplacement is the answers for one ReplacementKey.
type trackedReplacement struct {
	key    ruleset.ReplacementKey
	wanted bool // by a hold in this reconcile
	// searchedInVain has the zones of the kept pods that found no node in this reconcile. Their siblings need not search all nodes again.
	searchedInVain []string

	// preview is a guess until resolved is set.
	preview    ruleset.Preview
	resolved   bool
	pulls      string // its PullIdentity
	images     []inspect.Pull
	previewDue time.Time
	rejection  string // of the last dry run that got an answer; see [ruleset.Preview.Rejection]

	probe    ProbeResult
	probedAt time.Time
}

// ProbeRequest asks whether the registries serve the images of a replacement.
type ProbeRequest struct {
	Key    ruleset.ReplacementKey
	Images []ProbedImage
}

// ProbedImage is an image that a replacement will request.
type ProbedImage struct {
	Image ruleset.Budgeted
	// Running is the kept pod's image from the same repository, if the pod has pull secrets. If a probe misses that too, the registry
	// hides the repository from Pace.
	Running core.Image
}

// ProbeResult is the first image that a registry does not serve. It is zero if nothing speaks against any.
type ProbeResult struct {
	Image core.Image
	Risk  pullfirst.Risk
}
