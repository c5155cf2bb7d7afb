package capture

import (
	"cmp"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// rollOut gives every workload a new image.
func (s *capture) rollOut() {
	s.assume(scenario.Assumption{
		Code: "Rollout", Weight: scenario.Assumed, Action: editTimeline,
		Message: "Each workload is assumed to get a new image at the same time. Jobs and bare pods keep theirs.",
	})
	for _, w := range s.sortedWorkloads() {
		if !slices.Contains([]string{jobKind, cronJobKind, podKind}, w.kind()) {
			s.timeline = append(s.timeline, draft.Event{SetImage: s.releaseOf(w)})
		}
	}
}

// releaseOf says which containers of a workload get a new image: all in the high reading, and otherwise the main one.
func (s *capture) releaseOf(w *workload) *draft.SetImage {
	release := &draft.SetImage{Workload: w.name}
	if len(w.pulls) == 1 {
		return release
	}
	taken := s.decideFor(w, guess.RenewedContainers, guess.Low)
	if taken.Side == guess.High {
		release.AllContainers = true
		return release
	}
	containers := lists.Filter(w.sample.Spec.Containers, isPulled)
	if len(containers) == 0 {
		return release
	}
	candidates := mainContainers(w, containers)
	byRisk := func(a, b corev1.Container) int {
		return cmp.Or(cmp.Compare(s.riskOf(a), s.riskOf(b)), cmp.Compare(a.Image, b.Image))
	}
	main := candidates[0]
	switch {
	case taken.SettledBy != "": // the user has not said which it is, so the verdict must be right for each
		main = slices.MaxFunc(candidates, byRisk)
	case s.plan.Reading.Side == guess.Low:
		main = slices.MinFunc(candidates, byRisk)
	}
	if main.Name != containers[0].Name && main.Name != "" {
		release.Container = s.names.called("container", main.Name)
	}
	return release
}

// mainContainers returns the containers that may be the application of a workload, by the strongest sign that any has.
func mainContainers(w *workload, containers []corev1.Container) []corev1.Container {
	program := func(c corev1.Container) string { return path.Base(inspect.RepositoryOf(pullsOf(c)[0].Image)) }
	endsName := func(word string) bool { return strings.HasSuffix(w.owner.Name, "-"+word) } // Helm puts the release first
	for _, isMain := range []func(corev1.Container) bool{
		func(c corev1.Container) bool {
			return c.Name == w.sample.Annotations["kubectl.kubernetes.io/default-container"]
		},
		func(c corev1.Container) bool { return c.Name == w.owner.Name || program(c) == w.owner.Name },
		func(c corev1.Container) bool {
			return endsName(c.Name) || endsName(program(c)) || c.Name == "main" || c.Name == "app"
		},
	} {
		if found := lists.Filter(containers, isMain); len(found) > 0 {
			return found
		}
	}
	return containers
}

// risk ranks how likely a pull is to be throttled or to fail.
type risk int

const (
	noRateLimit risk = iota
	otherRateLimit
	hubRateLimit
	registryDown
)

// riskOf returns the risk of the new image of a container.
func (s *capture) riskOf(c corev1.Container) risk {
	switch host := s.images[pullsOf(c)[0].Image].host; {
	case slices.Contains(s.plan.Outages, host):
		return registryDown
	case slices.Contains(s.plan.Mirrors, host) || len(s.rateLimitOf(host).limiters) == 0:
		return noRateLimit
	case registries.QuotaHost(host) == core.DockerHub:
		return hubRateLimit
	}
	return otherRateLimit
}
