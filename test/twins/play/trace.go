//go:build linux

package play

import (
	"fmt"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
)

// A Trace tells what happened in a history, with the seconds since its first step. It is safe for concurrent use, and its zero value is empty.
type Trace struct {
	mu      sync.Mutex
	began   time.Time
	entries []traceEntry
}

type traceEntry struct {
	at           time.Time
	source, text string
}

// Add adds a line, unless it repeats the last.
func (t *Trace) Add(source, text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if n := len(t.entries); n == 0 || t.entries[n-1].source != source || t.entries[n-1].text != text {
		t.entries = append(t.entries, traceEntry{at: time.Now(), source: source, text: text})
	}
}

func (t *Trace) of(source string) func(text string) {
	return func(text string) { t.Add(source, text) }
}

// begin forgets how the workloads have started.
func (t *Trace) begin() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.began = time.Now()
	t.entries = nil
}

func (t *Trace) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var text strings.Builder
	for _, e := range t.entries {
		origin := t.began
		if origin.IsZero() {
			origin = t.entries[0].at
		}
		fmt.Fprintf(&text, "%8.2f  %-4s  %s\n", e.at.Sub(origin).Seconds(), e.source, e.text)
	}
	return text.String()
}

// describe returns what a trace tells about a pod.
func describe(p *corev1.Pod) string {
	words := []string{p.Name}
	add := func(holds bool, word string) {
		if holds {
			words = append(words, word)
		}
	}
	add(p.Annotations[annotationVersion] != "", "v"+p.Annotations[annotationVersion])
	add(p.Spec.NodeName != "", "on "+p.Spec.NodeName)
	add(stage.Held(p), "gated")
	add(inspect.Unschedulable(p), "unschedulable")
	add(cannotPull(p), "cannot pull")
	add(stage.Ready(p), "Ready")
	add(inspect.Finished(p), string(p.Status.Phase))
	add(p.DeletionTimestamp != nil, "terminating")
	if mark, isKept := gate.DeletionOf(p); isKept {
		add(true, fmt.Sprint("kept:", strings.Fields(strings.Join([]string{mark.Risk, string(mark.State), mark.Reason, mark.Node}, " "))))
		add(p.Labels[v1alpha1.LabelFailing] != "", "by the policy")
	}
	return strings.Join(words, " ")
}
