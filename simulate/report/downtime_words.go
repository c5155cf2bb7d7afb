package report

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/pullpace/pace/pacer/text/prose"
)

// maxNamed is how many workloads a sentence about downtime names.
const maxNamed = 3

// downtime says which services go down and for how long, without Pace and with it. It is empty if all restarts are short.
func (r Result) downtime() (sentences []string) {
	alone := r.Baseline()
	main := r.Main()
	name := r.displayName(main)
	switch {
	case !r.HasDowntime():
		return nil
	case main.Alone:
		return []string{"Without Pace, " + main.whatIsDown() + "."}
	case !alone.Alone:
		return []string{"With " + name + ", " + main.whatIsDown() + "."}
	case alone.whatIsDown() == main.whatIsDown():
		return []string{"With or without " + name + ", " + alone.whatIsDown() + "."}
	case hasSimilarDowntime(main, alone):
		return []string{"Without " + name + ", " + alone.whatIsDown() + ".", "With " + name + ", that is about the same."}
	case !alone.hasDowntime():
		return []string{"With " + name + ", " + main.whatIsDown() + ".", "Without " + name + ", " + alone.downtimeBeside(main) + "."}
	}
	return []string{"Without " + name + ", " + alone.whatIsDown() + ".", "With " + name + ", " + main.downtimeBeside(alone) + "."}
}

// hasSimilarDowntime reports whether the same workloads have a long downtime in two runs, and for about as long.
func hasSimilarDowntime(a, b Policy) bool {
	return slices.EqualFunc(a.downtimesLike(a), b.downtimesLike(b), func(x, y WorkloadDowntime) bool {
		return x.Workload == y.Workload && x.Partial == y.Partial && areSimilar(x.Seconds, y.Seconds)
	})
}

func areSimilar(a, b float64) bool { return math.Abs(a-b) <= worseBy*max(a, b) }

// whatIsDown names the long downtimes of a run in a clause.
func (p Policy) whatIsDown() string { return p.downtimeBeside(Policy{}) }

// downtimeBeside is whatIsDown for a reader who has just read that of another run. It also says how short those downtimes are here.
func (p Policy) downtimeBeside(other Policy) string {
	all := p.downtimesLike(p, other)
	var clauses []string
	if services := all.services(); len(services) > 0 {
		clauses = append(clauses, p.servicesDown(services, other))
	}
	// Beside other workloads, the ordinary restarts of a service that stays up are not worth a clause.
	if partial := all.partialServices(); len(partial.long()) > 0 || len(partial) > 0 && len(partial) == len(all) {
		clauses = append(clauses, lackPods("service", partial))
	}
	if daemonSets := all.daemonSets(); len(daemonSets) > 0 {
		clauses = append(clauses, lackPods("DaemonSet", daemonSets))
	}
	return strings.Join(clauses, ", and ")
}

// servicesDown speaks of the long downtimes among some services, or of all if none is long. It only counts them if the
// sentence about the other run has listed many already.
func (p Policy) servicesDown(services downtimes, other Policy) string {
	long := services.long()
	slices.SortStableFunc(long, func(a, b WorkloadDowntime) int { return cmp.Compare(math.Round(b.Seconds), math.Round(a.Seconds)) })
	only := ""
	if len(long) < len(services) {
		only = "only "
	}
	longest := Lasting(services.longest())
	switch {
	case services.longest() == 0 && len(services) == 1:
		return services[0].Workload + " stays up"
	case services.longest() == 0:
		return "no service goes down"
	case len(services) == 1:
		return services[0].Workload + " is down for " + longest
	case len(long) == 0:
		return "each service is down for at most " + longest
	case len(long) > maxNamed && len(other.downtimes().services().long()) > maxNamed:
		return countOf(int64(len(long)), "service") + " are down for up to " + longest
	case len(long) > maxNamed:
		count := Grouped(int64(len(long))) + " of " + countOf(int64(len(p.downtimes().services())), "service")
		return count + " (" + few(long.names(), maxNamed) + ") lose all their pods, and are down for up to " + longest
	case len(long) > 1 && areSimilar(long[0].Seconds, long[len(long)-1].Seconds):
		return only + prose.Enumerate(services.long().names(), "and") + " are down for about " + Lasting(long[0].Seconds)
	}
	each := []string{long[0].Workload + " is down for " + Lasting(long[0].Seconds)}
	for _, d := range long[1:] {
		each = append(each, d.Workload+" for "+Lasting(d.Seconds))
	}
	return only + prose.Enumerate(each, "and")
}

// lackPods says how many pods some workloads of a kind lack, and for how long in total.
func lackPods(kind string, all downtimes) string {
	subject := "the " + kind + "s " + prose.Enumerate(all.names(), "and") + " lack"
	switch {
	case len(all) == 1:
		subject = "the " + kind + " " + all[0].Workload + " lacks"
	case len(all) > maxNamed:
		subject = countOf(int64(len(all)), kind) + " (" + few(all.names(), maxNamed) + ") lack"
	}
	var missing, pods int64
	for _, d := range all {
		missing += d.MissingPods
		pods += d.Pods
	}
	switch {
	case all.total() == 0:
		return subject + " no pod"
	case len(all.long()) == 0:
		return subject + " pods only while they restart (" + podTime(all.total()) + " in total)"
	}
	return subject + " up to " + Grouped(missing) + " of " + countOf(pods, "pod") + " (" + podTime(all.total()) + " in total)"
}

// podTime writes pod-seconds in the largest unit of which there are at least two.
func podTime(seconds float64) string {
	switch {
	case seconds >= 2*3600:
		return countOf(int64(math.Round(seconds/3600)), "pod-hour")
	case seconds >= 2*60:
		return countOf(int64(math.Round(seconds/60)), "pod-minute")
	}
	return countOf(int64(math.Round(seconds)), "pod-second")
}

// downtimeFigure sums up a run's downtime, for a comparison with the other runs of the result: the longest of any service, or
// else the pod-time that workloads lack. It is empty if the first lines of the answer name no downtime.
func (r Result) downtimeFigure(p Policy) string {
	named := r.Baseline().downtimesLike(r.Baseline(), r.Main())
	all := p.downtimesLike(p, r.Baseline(), r.Main())
	switch {
	case len(named) == 0:
		return ""
	case len(named.services()) > 0:
		return Span(new(all.services().longest()))
	}
	return podTime(all.podSeconds())
}
