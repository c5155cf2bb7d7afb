package report

import (
	"cmp"
	"slices"
	"strings"
)

// Occasion is why an image is pulled.
type Occasion string

// The occasions, in the words of the answer.
const (
	ByDaemonSet   Occasion = "DaemonSets"
	ByNewReplica  Occasion = "new replicas"
	ByRollout     Occasion = "rollouts"
	ByReplacement Occasion = "replaced pods"
	ByJob         Occasion = "Jobs"
	ByPrePull     Occasion = "pre-pulls"
	// ByPullPolicy is a request for an image that the node has. It does not count in [Policy.Pulls].
	ByPullPolicy Occasion = "imagePullPolicy: Always"
)

// Source counts the pulls of one workload from one registry, on one occasion.
type Source struct {
	Occasion           Occasion
	Workload, Registry string
	Pulls              int64
}

// share is the pulls of all sources with the same occasion, or with the same registry.
type share struct {
	Name      string
	Pulls     int64
	workloads []string // the largest first
}

// Who names the largest workloads.
func (s share) Who() string { return few(s.workloads, 3) }

func occasionOf(s Source) string { return string(s.Occasion) }
func registryOf(s Source) string { return s.Registry }

// shares sums up sources by a name, the largest first.
func shares(sources []Source, nameOf func(Source) string) (all []share) {
	seen := map[[2]string]bool{}
	for _, s := range sources {
		name := nameOf(s)
		i := slices.IndexFunc(all, func(sum share) bool { return sum.Name == name })
		if i < 0 {
			i = len(all)
			all = append(all, share{Name: name})
		}
		all[i].Pulls += s.Pulls
		if key := [2]string{name, s.Workload}; !seen[key] {
			seen[key] = true
			all[i].workloads = append(all[i].workloads, s.Workload)
		}
	}
	slices.SortStableFunc(all, func(a, b share) int { return cmp.Compare(b.Pulls, a.Pulls) })
	return all
}

// downloads returns the sources that add up to p.Pulls.
func (p Policy) downloads() []Source {
	return slices.DeleteFunc(slices.Clone(p.Sources), func(s Source) bool { return s.Occasion == ByPullPolicy })
}

// origins says where the pulls of a run come from.
func (p Policy) origins() string {
	var parts, sentences []string
	for _, s := range shares(p.downloads(), occasionOf) {
		parts = append(parts, Grouped(s.Pulls)+" for "+s.Name+" ("+s.Who()+")")
	}
	if len(parts) > 0 {
		total := countOf(p.Pulls, "pull")
		if p.UnfinishedPods > 0 {
			total = countOf(p.Pulls, "completed pull")
		}
		if p.NewNodes > 0 {
			total += ", with " + countOf(int64(p.NewNodes), "new node")
		}
		sentences = append(sentences, "Causes of "+total+": "+strings.Join(parts, "; ")+".")
	}
	if registries := shares(p.downloads(), registryOf); len(registries) > 1 {
		sentences = append(sentences, "The most used registry is "+registries[0].Name+", with "+countOf(registries[0].Pulls, "pull")+".")
	}
	return strings.Join(nonEmpty(append(sentences, p.repeats())...), " ")
}

// repeats says how many requests the pull policy adds, if any.
func (p Policy) repeats() string {
	for _, s := range shares(p.Sources, occasionOf) {
		if s.Name == string(ByPullPolicy) {
			return "`" + s.Name + "` adds " + countOf(s.Pulls, "request") + " for images that the node already has (" + s.Who() + ")."
		}
	}
	return ""
}
