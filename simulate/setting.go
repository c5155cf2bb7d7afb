package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// setting says in one sentence what a scenario simulates. It reads the fields and not the story, which people forget to
// update when they enter their own numbers.
func setting(spec *scenario.Spec) string {
	text := cast(spec)
	if actions := workloadActions(spec); len(actions) > 0 {
		text += " " + listed(actions)
	}
	if events := nodeEvents(spec); len(events) > 0 {
		text += " while " + listed(events)
	}
	switch len(spec.Faults) {
	case 0:
	case 1:
		text += ", with a " + faultName(spec.Faults[0])
	default:
		text += ", with " + counted(len(spec.Faults), "fault")
	}
	return text + "; " + rateLimits(spec)
}

// cast names the workloads and the nodes at the start.
func cast(spec *scenario.Spec) string {
	noun := "node"
	if slices.ContainsFunc(spec.NodePools, func(p scenario.NodePool) bool { return p.Autoscaler != nil }) {
		noun = "autoscaled node"
	}
	nodes := counted(nodesAtStart(spec), noun)
	if len(spec.Clusters) > 1 {
		nodes += " in " + counted(len(spec.Clusters), "cluster")
	}
	if len(spec.Workloads) == 0 {
		return nodes
	}
	kind := string(spec.Workloads[0].Kind)
	pods := 0
	for _, w := range spec.Workloads {
		if string(w.Kind) != kind {
			kind = "workload"
		}
		if w.RunsAtStart() {
			pods += w.Replicas
		}
	}
	text := counted(len(spec.Workloads), kind)
	if pods > 0 {
		text += " (" + counted(pods, "pod") + ")"
	}
	return text + " on " + nodes
}

// workloadActions returns what the workloads do, as predicates.
func workloadActions(spec *scenario.Spec) []string {
	most := spec.Pods()
	var running, added, jobs int
	for _, w := range spec.Workloads {
		if w.Kind == scenario.CronJob {
			for range spec.JobTimes(&w) {
				jobs++
			}
			continue
		}
		added += most[w.Name]
		if !w.Cold {
			running += w.Replicas
			added -= w.Replicas
		}
	}
	var images, rollbacks, prePulls int
	for _, e := range spec.Timeline {
		switch {
		case e.SetImage != nil:
			images++
		case e.Rollback != nil:
			rollbacks++
		case e.PrePull != nil:
			prePulls++
		}
	}
	var actions []string
	add := func(applies bool, verb, object string) {
		if len(spec.Workloads) == 1 {
			verb += "s"
		}
		if applies {
			actions = append(actions, verb+" "+object)
		}
	}
	add(added > 0 && running == 0, "start", counted(added, "pod"))
	add(added > 0 && running > 0, "grow", "to "+counted(running+added, "pod"))
	add(jobs > 0, "run", counted(jobs, "scheduled Job"))
	add(prePulls > 0, "pre-pull", "images")
	add(images == 1, "roll", "out a new image")
	add(images > 1, "roll", "out "+counted(images, "new image"))
	add(rollbacks > 0, "roll", "back")
	add(len(actions) == 0 && len(spec.Workloads) > 0, "run", "unchanged")
	return actions
}

// nodeEvents returns what happens to nodes, as clauses.
func nodeEvents(spec *scenario.Spec) []string {
	var joined, lost int
	for _, e := range spec.Timeline {
		switch {
		case e.AddNodes != nil:
			joined += e.AddNodes.Count
		case e.RemoveNodes != nil:
			lost += e.RemoveNodes.Count
		}
	}
	var events []string
	add := func(nodes int, one, several string) {
		switch {
		case nodes == 1:
			events = append(events, "1 node "+one)
		case nodes > 1:
			events = append(events, counted(nodes, "node")+" "+several)
		}
	}
	add(joined, "joins", "join")
	add(lost, "is lost", "are lost")
	add(spec.NewNodes()-joined, "is replaced", "are replaced")
	return events
}

func faultName(f scenario.Fault) string {
	switch {
	case f.Quota != nil:
		return "change of the rate limit"
	case f.Outage != nil && f.Outage.Mode == scenario.OutageSlow:
		return "registry slowdown"
	case f.Outage != nil:
		return "registry outage"
	case f.ImageFailure != nil && f.ImageFailure.Mode == scenario.ImageMissing:
		return "missing image"
	case f.ImageFailure != nil:
		return "denial of pulls"
	case f.MirrorLoss != nil:
		return "mirror outage"
	case f.NATCollapse != nil:
		return "NAT failover"
	case f.CachePurge != nil:
		return "purge of image caches"
	case f.HeaderLies != nil:
		return "fault in the rate limit headers"
	}
	return "restart of Pace's controller"
}

// rateLimits says what the registries allow. With several rate limits, it names the first and counts the others.
func rateLimits(spec *scenario.Spec) string {
	limited := limitedRegistries(spec)
	if len(limited) == 0 {
		return "no rate limit is simulated"
	}
	others := -1
	for _, r := range limited {
		others += len(r.Limiters)
	}
	first := limited[0].Limiters[0]
	text := registryName(limited[0]) + " allows " + allowance(first, func(n int64) string { return counted(int(n), unitOf(first)) })
	if others > 0 {
		text += " (" + counted(others, "more limit") + ")"
	}
	return text
}

// unitOf returns what a limiter counts.
func unitOf(l scenario.Limiter) string {
	switch l.Counts {
	case scenario.CountManifestGET:
		return "manifest request"
	case scenario.CountRequest:
		return "request"
	}
	return "pull"
}

// limitInWords says whose limit it is, how much it allows, and who shares it.
func limitInWords(r *scenario.Registry, l scenario.Limiter) string {
	return registryName(r) + ", " + allowance(l, report.Grouped)
}

// allowance says how much a limiter allows, and who shares it.
func allowance(l scenario.Limiter, amount func(int64) string) string {
	text := amount(l.Limit) + " at a time"
	switch {
	case l.Type == scenario.TokenBucket:
		text = fmt.Sprintf("%s %s, %s at once", amount(l.Rate.Units), every(l.Rate.Every), report.Grouped(l.Burst))
	case l.Windowed():
		text = amount(l.Limit) + " " + every(l.Window)
	}
	scope := map[scenario.Scope]string{scenario.PerAccount: " per user", scenario.PerRegistry: " for all clients together"}[l.Per]
	return text + cmp.Or(scope, " per egress IP")
}

func every(d time.Duration) string {
	text := report.Lasting(d.Seconds())
	switch unit, one := strings.CutPrefix(text, "1 "); {
	case !one || strings.Contains(unit, " "):
		return "in " + text
	case unit == "hour":
		return "an hour"
	default:
		return "a " + unit
	}
}

func registryName(r *scenario.Registry) string {
	if core.RegistryHost(r.Host) == core.DockerHub {
		return "Docker Hub"
	}
	return r.Host
}

func limitedRegistries(spec *scenario.Spec) []*scenario.Registry {
	var limited []*scenario.Registry
	for i := range spec.Registries {
		if len(spec.Registries[i].Limiters) > 0 {
			limited = append(limited, &spec.Registries[i])
		}
	}
	return limited
}

func nodesAtStart(spec *scenario.Spec) int {
	nodes := 0
	for i := range spec.NodePools {
		nodes += spec.NodePools[i].Nodes
	}
	return nodes
}

func counted(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return report.Grouped(int64(n)) + " " + noun
}

// listed joins words as in "a, b and c".
func listed(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}
