package kube

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
)

// templateHistory is the pod templates that this process has seen of a StatefulSet or DaemonSet. Kubernetes has them only in
// ControllerRevisions, which Pace may not read.
type templateHistory struct {
	digests []string // in the order of their first use
	current string
	// wentBack says that the current template is older than the one that it has replaced. So v1, v2, v1 is a rollback, and a
	// second attempt at v2 is none.
	wentBack bool
}

// templatesKept is the default revisionHistoryLimit.
const templatesKept = 10

func (h *templateHistory) add(digest string) {
	if digest == h.current {
		return
	}
	known := slices.Index(h.digests, digest)
	h.wentBack = known >= 0 && known < slices.Index(h.digests, h.current)
	h.current = digest
	if known < 0 {
		h.digests = append(h.digests[max(0, len(h.digests)+1-templatesKept):], digest)
	}
}

// rollsBack reports whether the rollout that is under way returns to a template that ran before.
func (w *trackedWorkload) rollsBack() bool {
	if w.deployment != nil {
		return slices.ContainsFunc(w.Revisions, func(r *setRevision) bool {
			return r.Template != nil && SameTemplate(w.deployment, r.Template) && w.GoesBack(r)
		})
	}
	// Even a new leader sees the rollback of a rollout that was not complete.
	s, isSet := w.set.(*appsv1.StatefulSet)
	undoesRollout := isSet && s.Status.ObservedGeneration >= s.Generation && s.Status.UpdateRevision != "" && s.Status.UpdateRevision == s.Status.CurrentRevision
	return undoesRollout || w.templates.wentBack
}
