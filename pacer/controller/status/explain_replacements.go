package status

import (
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/deletions"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/wording"
)

// ExplainReplacements takes in the gated pods that wait for the pods which they replace. They get a condition but no Event, because
// every sound release has such a wait for each pod.
func (e *Explainer) ExplainReplacements(waiting []deletions.WaitingReplacement) {
	for _, w := range waiting {
		id := inspect.PodID(w.Pod)
		essence := essence{reason: core.WaitingForOldPod, oldPod: w.Wait.For, to: w.Wait.Until.Unix()}
		if !e.isExplained(id, essence) {
			e.tell(id, w.Pod, explanation{reason: essence.reason, essence: essence, message: wording.WaitingReplacement(w.Wait), held: true, quiet: true})
		}
	}
}
