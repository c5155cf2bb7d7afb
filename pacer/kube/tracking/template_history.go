package tracking

import "slices"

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
