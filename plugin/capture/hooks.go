package capture

import (
	"strings"

	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/simulate/scenario"
)

// hook says when Helm or Argo CD starts the pods of an object.
type hook int

const (
	noHook hook = iota
	// releaseHook runs with every upgrade or sync.
	releaseHook
	// otherHook is for an installation, a test, a failure or a removal. Argo CD runs those of an installation with every sync.
	otherHook
)

func hookOf(annotations map[string]string) hook {
	events := strings.ToLower(annotations["argocd.argoproj.io/hook"] + "," + annotations["helm.sh/hook"])
	found := noHook
	for event := range strings.SplitSeq(events, ",") {
		switch strings.TrimSpace(event) {
		case "":
		case "presync", "sync", "postsync", "pre-upgrade", "post-upgrade":
			return releaseHook
		default:
			found = otherHook
		}
	}
	return found
}

// stopIdleHooks gives no pods to the hooks that the event does not run. Only a rollout is a release.
func (s *capture) stopIdleHooks() {
	var idle []string
	for _, w := range s.sortedWorkloads() {
		switch {
		case w.hook == noHook:
			continue
		case !s.plan.RollOut:
			idle = append(idle, w.name)
		case w.hook == releaseHook || s.decideFor(w, guess.Hooks, guess.High).Side == guess.High:
			continue
		}
		w.replicas = 0
		w.maximum = 0
	}
	s.assumeOf("hook", scenario.Assumption{
		Code: "IdleHooks", Weight: scenario.Assumed, Objects: idle,
		Message: "No pods start for %s of Helm or Argo CD, because hooks run only during a release.",
		Action:  "To count a release too, add --roll-out.",
	})
}
