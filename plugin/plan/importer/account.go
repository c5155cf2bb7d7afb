package importer

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// manyOmissions is more than anybody adds to the input one by one.
const manyOmissions = 12

// assumptionCode matches a value of --accept that may be the code of an assumption.
var assumptionCode = regexp.MustCompile(`^[A-Z][A-Za-z]+$`)

// acceptedCodes returns the values of --accept that are not about the manifests, but about what the import or the simulation finds.
func (o *Importer) acceptedCodes(files manifest.Result) []string {
	return lists.Filter(o.Manifests.accepted(), func(name string) bool {
		isOfManifests := func(m manifest.Omission) bool {
			return name == string(m.Cause) || strings.HasPrefix(m.Handle+"/", name+"/")
		}
		return assumptionCode.MatchString(name) && !slices.ContainsFunc(files.Omissions, isOfManifests)
	})
}

// addAccepted adds the accepted codes to a draft, if there is one, so that a saved scenario has the same verdict.
func (o *Importer) addAccepted(d *draft.Scenario, files manifest.Result) {
	if codes := o.acceptedCodes(files); d != nil && len(codes) > 0 {
		d.Spec.Assumptions = append(d.Spec.Assumptions, draft.Assumption{
			Code: report.AcceptedAssumptions, Weight: scenario.LeftOut, Objects: codes,
			Message: "The verdict leaves out what is not counted under the accepted codes.",
		})
	}
}

// Answer returns the plan of a result, with the account of the input and the commands that complete it.
func (o *Importer) Answer(source *Source, result report.Result) report.Plan {
	files := source.files
	plan := result.Plan()
	if o.anonymize || o.Manifests.repository == nil { // all of these have names
		return plan
	}
	// The import and the simulation find omissions too, such as injected sidecars.
	further := lists.Filter(result.Missing(), func(a report.Assumption) bool {
		return !slices.ContainsFunc(files.Omissions, func(m manifest.Omission) bool { return !m.Accepted && string(m.Cause) == a.Code })
	})
	if o.Manifests.Given() {
		plan.Input = inputOf(files.Account, further)
	}
	if result.Readings != nil {
		for _, g := range result.Readings.Guesses {
			for i, s := range g.Settlements {
				g.Settlements[i].Command = o.Manifests.repeat() + " " + s.Flag
			}
		}
	}
	if result.Verdict == nil || result.Verdict.Result != report.CannotTell {
		return plan
	}
	switch {
	case !result.MayLackPulls(): // any other omission may hide a DaemonSet, so only the user can name it
		plan.AcceptCommand = o.Manifests.repeat() + " --accept " + result.Missing()[0].Code
	case needsTheCluster(files.Omissions):
		plan.DoFirst = "Much is not counted, so ask the live cluster: run `plan` without -f, -k and --nodes."
		plan.DoFirstCommand = ""
	}
	return plan
}

// needsTheCluster reports whether much is missing, and no flag adds it.
func needsTheCluster(omissions []manifest.Omission) bool {
	open := sets.New[string]()
	for _, m := range omissions {
		switch {
		case m.Accepted:
		case m.Cause == manifest.Undeployed, m.Cause == manifest.SeveralClusters, m.Cause == manifest.Remote:
			return false
		default:
			open.Insert(m.Handle)
		}
	}
	return len(open) > manyOmissions
}

func inputOf(account []manifest.Entry, further []report.Assumption) *report.Input {
	in := &report.Input{Counted: []report.InputEntry{}, NoPull: []report.InputEntry{}, NotCounted: []report.InputEntry{}}
	lists := map[manifest.List]*[]report.InputEntry{manifest.Counted: &in.Counted, manifest.NoPull: &in.NoPull, manifest.NotCounted: &in.NotCounted}
	listed := sets.New[manifest.Entry]()
	for _, e := range account {
		if e.List == manifest.NotCounted && listed.Has(e) { // such as a base that several kustomizations lack
			continue
		}
		listed.Insert(e)
		*lists[e.List] = append(*lists[e.List], report.InputEntry{
			Source: e.Source, Line: e.Line, Name: e.Name, Namespace: e.Namespace,
			Reason: e.Reason, Code: string(e.Cause), Accepted: e.Accepted, Command: e.Command,
		})
	}
	for _, a := range further {
		in.NotCounted = append(in.NotCounted, report.InputEntry{Name: a.Code, Reason: a.Sentence(len(a.Message)), Code: a.Code})
	}
	return in
}

// Coverage says how many workloads of which input a draft has.
func (o *Importer) Coverage(d *draft.Scenario) *report.Coverage {
	names := sets.New(lists.Map(d.Spec.Workloads, func(w draft.Workload) string { return w.Name })...)
	for _, pool := range d.Spec.NodePools {
		names.Insert(pool.DaemonSets...)
	}
	c := &report.Coverage{Workloads: len(names), Input: "the cluster"}
	switch {
	case o.pool != "":
		c.Input = "the node pool " + prose.Clean(d.Spec.NodePools[0].Name)
	case !o.Manifests.Given():
		for _, e := range d.Spec.Timeline {
			if e.AddNodes != nil {
				c.Grown = append(c.Grown, e.AddNodes.Pool)
			}
		}
	case o.anonymize:
		c.Input = "the manifests"
	default:
		const named = 3
		c.Input = prose.Few(lists.Map(slices.Concat(o.Manifests.files, o.Manifests.kustomize), describePath), named)
	}
	return c
}

func describePath(path string) string {
	switch filepath.Clean(path) {
	case "-":
		return "standard input"
	case ".":
		return "the current directory"
	}
	return prose.Clean(redact.Credentials(path))
}
