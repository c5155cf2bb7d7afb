package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/lists"
)

const (
	// countsEvery is the least time between two sentences that differ only in their counts.
	countsEvery = 10 * time.Second
	// signOfLifeEvery is the longest silence. Some CI systems stop a job that prints nothing.
	signOfLifeEvery = 30 * time.Second
)

// Narrator tells a log in short sentences what a terminal shows as a tree. The zero value has told nothing.
type Narrator struct {
	toldAt  time.Time
	counts  string
	trouble string // the key of the last [Tree.trouble]
}

// Tell returns the sentences that a reader has not had yet.
func (n *Narrator) Tell(t Tree, st Style) (sentences []string) {
	if n.toldAt.IsZero() {
		sentences = t.opening(st)
	}
	key, trouble := t.trouble(st)
	counts, silence := t.counts(), t.At.Sub(n.toldAt)
	switch {
	case t.State == Done:
		sentences = append(sentences, t.Object+" is complete: "+t.runs()+".")
	case key != n.trouble && key == "":
		sentences = append(sentences, "The rollout continues. "+counts)
	case key != n.trouble:
		sentences = append(append(sentences, counts), trouble...)
	case counts != n.counts && silence >= countsEvery:
		sentences = append(sentences, counts)
	case silence >= signOfLifeEvery:
		sentences = append(sentences, joined(" ", "Still "+t.State+" after "+duration(t.At.Sub(t.Started))+".", counts, t.nextStart(st)))
	}
	if len(sentences) > 0 {
		*n = Narrator{toldAt: t.At, counts: counts, trouble: key}
	}
	return sentences
}

// opening says what applies to the rollout.
func (t Tree) opening(st Style) (sentences []string) {
	if t.Terms != nil {
		sentences = t.Terms.sentences()
	}
	for _, a := range firstOf(t.Accounts, 2) {
		sentences = append(sentences, "Quota of "+wording.Registry(a.Name)+": "+a.summary(st).text+".")
	}
	return sentences
}

func (t Tree) counts() string {
	old := len(lists.Filter(t.Old, func(p TreePod) bool { return p.State == TreeOld })) + len(t.kept())
	wave := t.wave()
	return fmt.Sprintf("%d of %s %s ready", t.progress().Ready, prose.Plural(t.Wanted, "new pod"), prose.ByCount(t.Wanted, "is", "are")) +
		when(old > 0, ", and "+prose.Plural(old, "old pod")+prose.ByCount(old, " remains", " remain")) + when(wave != "", " ("+wave+")") + "."
}

// runs says which images a complete workload runs.
func (t Tree) runs() string {
	return prose.Plural(t.Wanted, "pod") + prose.ByCount(t.Wanted, " runs ", " run ") + prose.Enumerate(t.Images, "and")
}

// trouble says why the rollout does not simply go on. key changes when that is worth new sentences, and is empty if there is none.
func (t Tree) trouble(st Style) (key string, sentences []string) {
	r := cmp.Or(t.Rollout, &Rollout{})
	failing := len(lists.Filter(t.Pods(), func(p TreePod) bool { return p.State == TreeFailing || p.State == TreeThrottled }))
	switch d := t.HeldDeletion; {
	case t.State == Failed:
		return Failed, []string{"The rollout has failed: " + asSentence(r.Message)}
	case t.Pause != nil:
		return PausedState + t.Pause.Reason, []string{"The rollout is paused: " + t.Pause.why(maxText), t.Pause.end(), t.Pause.wayBackSentence()}
	case t.State == PausedState:
		return PausedState, []string{"The rollout is paused" + cmp.Or(when(r.Message != "", ": "+asSentence(r.Message)), ".")}
	case t.ControllerDown:
		return "down", []string{controllerDown}
	case r.Steps.Unanswered():
		return "unanswered", []string{asSentence(r.Steps.Gate.Unreachable())}
	case d != nil && d.State != deletionPulling:
		sentences = []string{d.sentence(st, maxText).text}
		if d.Failure != nil {
			sentences = append(sentences, "The kubelet says: "+endOf(d.Failure.Words))
		}
		return d.State + d.Reason, append(sentences, whenAll(d.Rollback != "", "To roll back, run: "+d.Rollback)...)
	case r.Reason != "" && d == nil && !isWave(r.Reason):
		return r.Reason, []string{joined(" ", "Waiting ("+r.Reason+"): "+asSentence(wording.WithoutDemand(r.Message)), t.nextStart(st))}
	case failing > 0:
		return "failing", []string{prose.Plural(failing, "pod") + prose.ByCount(failing, " fails", " fail") + " to pull. The kubelet says: " + endOf(t.Kubelet)}
	}
	return "", nil
}

// isWave reports whether pods wait only for their turn in a wave, which the counts tell.
func isWave(reason string) bool { return slices.Contains([]string{"WaveFull", "Canary"}, reason) }

// nextStart says when what waits is expected to start, or nothing.
func (t Tree) nextStart(st Style) string {
	r := cmp.Or(t.Rollout, &Rollout{})
	waits := t.Pause == nil && (r.New.Held > 0 || r.Steps.Held())
	return when(waits && r.Next.To.After(st.Now), "The held pods are expected to start "+st.expected(r.Next)+".")
}

func asSentence(text string) string { return strings.TrimSuffix(text, ".") + "." }

func whenAll(condition bool, texts ...string) []string {
	if !condition {
		return nil
	}
	return texts
}

// PriceSentence says for a log what a rollout costs, and whether it starts.
func PriceSentence(m Priced, st Style) string {
	return "Cost: " + asSentence(m.Cost.summary(st)) + " Outcome: " + asSentence(m.Outcome)
}
