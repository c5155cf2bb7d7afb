package capture

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/simulate/scenario"
)

// decide records a guess, and returns it with the side that the plan's reading takes.
func (s *capture) decide(g guess.Guess, usual guess.Side, names ...string) guess.Guess {
	g = s.plan.Reading.Decide(g, usual, names...)
	s.guesses = append(s.guesses, g)
	return g
}

// decideFor is decide for a guess about a workload.
func (s *capture) decideFor(w *workload, code guess.Code, usual guess.Side) guess.Guess {
	return s.decide(guess.Guess{Code: code, Subject: w.name, Workload: w.name}, usual, fullName(w.owner), w.name, w.owner.Name)
}

func mayDropDaemonSet(g guess.Guess) bool {
	return g.Side == guess.Low && g.Code == guess.NodeSelectors
}

// pathName returns what the scenario calls a file or a directory.
func (s *capture) pathName(path string) string {
	if s.names.hidden() {
		return s.names.called("path", path)
	}
	return path
}

// assumeGuesses says which side the scenario has taken of each guess.
func (s *capture) assumeGuesses() {
	for _, wording := range guess.Wordings() {
		for _, side := range []guess.Side{guess.High, guess.Low} {
			taken := lists.Filter(s.guesses, func(g guess.Guess) bool { return g.Code == wording.Code && g.Side == side })
			s.assumeOf(wording.Noun, scenario.Assumption{
				Code: string(wording.Code), Weight: scenario.Assumed, Message: wording.Message(side),
				Objects: lists.Distinct(lists.Map(taken, func(g guess.Guess) string { return g.Subject })),
				Action:  "To change that, use --assume " + string(wording.Code) + "=" + string(side.Opposite()) + ".",
			})
		}
	}
}

// dropNamesakes keeps, in the low reading, only the smallest of the workloads that share a name and have no namespace. They may be installed
// into different namespaces, or be variants of which one replaces the other.
func (s *capture) dropNamesakes() {
	if len(s.namesakes) == 0 {
		return
	}
	all := lists.Filter(s.sortedWorkloads(), func(w *workload) bool { return w.writtenAs.Name != "" })
	slices.SortStableFunc(all, func(a, b *workload) int {
		return cmp.Or(max(a.replicas, a.maximum)-max(b.replicas, b.maximum), len(a.pulls)-len(b.pulls), cmp.Compare(imagesOf(a), imagesOf(b)))
	})
	kept := sets.New[kubeworkload.Owner]()
	for _, w := range all {
		g := guess.Guess{Code: guess.Namesakes, Subject: s.names.called("workload", w.writtenAs.Name), Workload: w.name}
		if kept.Has(w.writtenAs) && s.decide(g, guess.High, w.writtenAs.Name).Side == guess.Low {
			delete(s.workloads, w.owner)
		}
		kept.Insert(w.writtenAs)
	}
}

// imagesOf returns the images of a workload as a text that does not depend on the order of its containers.
func imagesOf(w *workload) string {
	images := lists.Map(w.pulls, func(p inspect.Pull) string { return string(p.Image) })
	slices.Sort(images)
	return strings.Join(images, " ")
}

// withSetups returns the plan. In the low reading, it adds the mirrors and the credentials that the files set up. Files do not show
// whether an account is paid, so the low reading assumes that it is.
func (s *capture) withSetups(setups []manifest.Setup) Plan {
	isAnonymous := !s.logsIn(core.DockerHub)
	setups = slices.Concat(setups, s.loginsOfPods())
	plan := s.plan
	plan.Mirrors = slices.Clone(plan.Mirrors)
	for _, host := range s.hosts() {
		if slices.Contains(s.plan.Mirrors, host) {
			continue
		}
		for _, setup := range setups {
			g := guess.Guess{Subject: s.pathName(setup.Source), Registry: s.names.registry(host)}
			switch isForHost := setup.Registry == "" || inspect.Host(setup.Registry) == host; {
			case !isForHost:
			case setup.Kind == manifest.Mirror:
				g.Code = guess.RepositoryMirror
				if s.decide(g, guess.High).Side == guess.Low {
					plan.Mirrors = lists.AppendNew(plan.Mirrors, host)
				}
			case host == core.DockerHub && isAnonymous:
				g.Code = guess.RepositoryLogin
				if s.decide(g, guess.High).Side == guess.Low {
					plan.Login = PaidLogin
				}
			}
		}
	}
	return plan
}

// loginsOfPods returns the pull secrets that are likely to be for Docker Hub: by their names, or because a pod pulls from nowhere else.
func (s *capture) loginsOfPods() (setups []manifest.Setup) {
	for _, w := range s.sortedWorkloads() {
		fromHub := len(lists.Filter(w.pulls, func(p inspect.Pull) bool { return p.Host == core.DockerHub }))
		if fromHub == 0 || !s.mayLogIn(w, core.DockerHub) {
			continue
		}
		for _, secret := range s.pullSecretsOf(w) {
			if fromHub == len(w.pulls) || manifest.NamesDockerHub(secret.Name) {
				setups = lists.AppendNew(setups, manifest.Setup{Kind: manifest.Login, Registry: core.DockerHub, Source: "Secret/" + secret.Name})
			}
		}
	}
	return setups
}
