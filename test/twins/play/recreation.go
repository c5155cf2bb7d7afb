//go:build linux

package play

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/gate"
)

// recreation is what a guard knows of a Recreate Deployment. Kubernetes itself may start any version if a pause meets pods that shut
// down, so only pods that Pace has kept count.
type recreation struct {
	seen, wasKept sets.Set[types.UID]
	// mayStart has the versions that a paused hold may start, which are those that ran or were wanted in it. nil: no hold is paused.
	mayStart sets.Set[int]
	// isUnprotected says that Pace has been removed.
	isUnprotected bool
}

// checkRecreation judges the pods that are new since the last look. pods includes the terminating ones.
func (g *guard) checkRecreation(pods []*corev1.Pod, w wanted) {
	r := &g.recreation
	wasKept := func(p *corev1.Pod) bool { return r.wasKept.Has(p.UID) }
	switch {
	case !w.paused:
		r.mayStart = nil
	case r.mayStart == nil && slices.ContainsFunc(pods, wasKept):
		r.mayStart = sets.New(w.version.number)
	case r.mayStart != nil:
		r.mayStart.Insert(w.version.number)
	}
	for _, p := range pods {
		if mark, _ := gate.DeletionOf(p); gate.Kept(p) && !mark.Drains() {
			r.wasKept.Insert(p.UID)
		}
		if r.mayStart != nil && r.seen.Has(p.UID) {
			r.mayStart.Insert(versionOf(p))
		}
	}
	for _, p := range pods {
		if r.seen.Has(p.UID) || r.isUnprotected {
			continue
		}
		r.seen.Insert(p.UID)
		if i := slices.IndexFunc(pods, func(old *corev1.Pod) bool { return wasKept(old) && versionOf(old) != versionOf(p) }); i >= 0 {
			g.report(MixesVersions, fmt.Sprintf("%s is created before %s has exited", p.Name, pods[i].Name))
		}
		if r.mayStart != nil && !r.mayStart.Has(versionOf(p)) {
			g.report(StartsInPause, fmt.Sprintf("%s has version %d", p.Name, versionOf(p)))
		}
	}
}
