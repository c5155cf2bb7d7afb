package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/internal/manifest"
	"github.com/pullpace/pace/plugin/internal/repository"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// addAlternatives gives a source the alternatives among which the user has yet to choose, and has not accepted to leave out.
func (o *Importer) addAlternatives(source *Source, common capture.Manifests, names capture.Names) {
	isAccepted := func(m manifest.Omission) bool { return m.Cause == manifest.Alternative && m.Accepted }
	if o.Manifests.repository == nil || slices.ContainsFunc(common.Files.Omissions, isAccepted) {
		return
	}
	with := func(files manifest.Result, isPart bool) *Source {
		return o.onNodes(capture.Manifests{Files: files, Namespace: common.Namespace, IsPart: isPart}, names, o.nodes)
	}
	var results []manifest.Result
	var parts []*Source
	for i, a := range o.Manifests.repository.choices.Alternatives {
		if a.Reader == nil || a.Reader.Finish(a.Choose) != nil { // the command for that choice will say why
			return
		}
		results = append(results, a.Reader.Result(*o.Session.Flags.Namespace))
		part := with(results[i], true)
		part.Choice = view.Few(a.Choose, 2)
		if o.anonymize {
			part.Choice = fmt.Sprint("alternative-", i+1)
		}
		parts = append(parts, part)
	}
	if len(parts) > 0 {
		source.Alternatives = parts
		source.Together = with(common.Files.Together(results), false)
	}
}

// choiceOf returns an alternative with its command. That has only the first few choices, and its answer asks for the others.
func (o *Importer) choiceOf(a repository.Alternative) report.Alternative {
	const mostChoices = 4
	flags := view.Each(a.Choose[:min(len(a.Choose), mostChoices)], func(name string) string { return shell.Command(" --choose %s", name) })
	return report.Alternative{Name: strings.Join(a.Choose, ", "), Command: o.Manifests.repeat() + strings.Join(flags, "")}
}
