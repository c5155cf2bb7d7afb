package view

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// Shadow is the answer of `status --shadow`: what Pace would have done in mode Enforce.
type Shadow struct {
	Policies        []string         `json:"policies"`       // the policies that counted
	Watching        []string         `json:"watching"`       // those that are still in mode Shadow
	Since           time.Time        `json:"since,omitzero"` // when counting began, in whole hours
	Pods            int64            `json:"pods"`           // pods that would have waited
	Rollouts        int64            `json:"rollouts"`
	Nodes           int64            `json:"nodes"`                     // always 0: mode Shadow does not count nodes yet
	LongestSeconds  int64            `json:"longestSeconds"`            // the longest wait
	LongestWorkload string           `json:"longestWorkload,omitempty"` // the workload that would have waited longest
	Throttled       int64            `json:"throttled"`                 // answers of 429
	Saved           int64            `json:"saved"`                     // answers of 429 to pods that would still have waited then
	HeldForNothing  int64            `json:"heldForNothing"`            // pods that would have waited although their pulls were free
	Paged           int64            `json:"paged"`                     // pods that would have waited for 15 minutes, which pages somebody
	Evicted         int64            `json:"evicted"`                   // pods that would have been evicted while they waited for a registry
	Holds           []ShadowHold     `json:"holds"`                     // what would wait now
	Workloads       []ShadowWorkload `json:"workloads"`                 // those with most pods since counting began
	Namespaces      int              `json:"namespaces"`                // how many are opted in

	// Deletions has the rollouts whose old pods Pace would have kept running, as far back as the cluster keeps Events.
	Deletions []ShadowDeletion `json:"deletions,omitempty"`
	Unknown   []string         `json:"unknown,omitempty"` // parts that could not be read, each with the reason
}

// ShadowHold counts the pods of a workload that would wait now.
type ShadowHold struct {
	Policy    string    `json:"policy"`
	Namespace string    `json:"namespace"`
	Workload  string    `json:"workload"`
	Pods      int64     `json:"pods"`
	Reason    string    `json:"reason"`
	Message   string    `json:"message"`
	Since     time.Time `json:"since"`
	Expected  Window    `json:"expected,omitzero"`
}

// ShadowWorkload counts the pods of a workload that would have waited.
type ShadowWorkload struct {
	Namespace string `json:"namespace"`
	Workload  string `json:"workload"`
	Pods      int64  `json:"pods"`
}

// ShadowPage shows what Pace would have done, and the command that switches it on.
func ShadowPage(w io.Writer, s Shadow, st Style) error {
	p := fitted(st)
	if len(s.Policies) == 0 {
		p.line("%s", painted{"There is nothing to report, because no PacePolicy is or has been in Shadow mode.", warn})
		p.nextCommand("%s", st.command("status"))
		return p.flush(w)
	}
	row := func(name, format string, args ...any) {
		const nameWidth = 19
		p.write(nameWidth, p.format("%-*s", nameWidth, name)+p.format(format, args...))
	}
	row("would have held", "%s in %s, %s%s; nothing in kube-system", painted{prose.Plural(s.Pods, "pod"), bold}, prose.Plural(s.Rollouts, "rollout"), prose.Plural(s.Nodes, "node"),
		when(s.LongestSeconds > 0, fmt.Sprintf("; longest %s (%s)", seconds(s.LongestSeconds), dash(s.LongestWorkload))))
	row("would have saved", "%d of %s (429)", s.Saved, prose.Plural(s.Throttled, "throttled pull"))
	row("held needlessly", "%s%s", prose.Plural(s.HeldForNothing, "pod"), when(s.HeldForNothing > 0, " (the image was on the node or in a mirror, so the pull used no quota)"))
	row("would have alerted", "%s", cmp.Or(when(s.Paged > 0, fmt.Sprintf("KubePodNotReady %dx (held for 15 min)", s.Paged)), "no alerts"))
	if s.Evicted > 0 {
		row("would have evicted", "%s that had not started, so that their replacements start sooner", prose.Plural(s.Evicted, "pod"))
	}
	deletions := firstOf(s.Deletions, 5)
	if st.Wide {
		deletions = s.Deletions
	}
	for _, d := range deletions {
		row("would have kept", "the old pods of %s", d.sentence(st, maxText))
	}
	if more := len(s.Deletions) - len(deletions); more > 0 {
		row("", "and those of %s (-o wide lists all)", prose.Plural(more, "more rollout"))
	}
	for _, text := range s.Unknown {
		row("unknown", "%s", painted{text, warn})
	}
	row("counted", "since %s (%s ago) by policy %s; %s opted in", st.clock(s.Since), st.age(s.Since), strings.Join(s.Policies, ", "), prose.Plural(s.Namespaces, "namespace"))
	p.section(rows([]string{"NAMESPACE", "WORKLOAD", ">WOULD HOLD NOW", "?REASON", ">FOR", "?WOULD START"}, s.Holds, func(h ShadowHold) []any {
		return []any{h.Namespace, h.Workload, h.Pods, painted{dash(h.Reason), warn}, st.age(h.Since), st.starts(h.Reason, h.Expected)}
	}).withNotes(lists.Map(s.Holds, func(h ShadowHold) string { return h.Message })))
	if st.Wide {
		p.section(rows([]string{"NAMESPACE", "WORKLOAD", ">WOULD HAVE HELD"}, s.Workloads, func(w ShadowWorkload) []any { return []any{w.Namespace, w.Workload, w.Pods} }))
	}
	p.blank()
	switch {
	case s.Namespaces == 0:
		p.nextCommand("%s", optIn)
	case len(s.Watching) == 0:
		p.nextCommand("%s", st.command("status"))
	}
	for _, policy := range s.Watching {
		p.commandField("to enforce", "%s", st.quotedCommand("mode enforce --policy %s --dry-run", policy))
	}
	p.optional("", when(len(s.Watching) > 0, "That lists what would change. To switch, run it again without --dry-run."))
	return p.flush(w)
}
