package drain

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// kept marks a pod as the controller does while node new-2 pulls for it. With a class, that pull fails.
func kept(class string) func(*corev1.Pod) {
	mark := v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: began, State: v1alpha1.DeletionPulling, Node: "new-2"}
	if class != "" {
		mark.State = v1alpha1.DeletionFailing
		mark.Failure = v1alpha1.FailedPull{Image: "docker.io/acme/web:1", Class: class}
	}
	return func(p *corev1.Pod) { gate.Keep(p, mark, began.Add(time.Hour), "-") }
}

func released(reason core.Reason) func(*corev1.Pod) {
	mark := v1alpha1.DeletionMark{Revision: v1alpha1.DrainRevision, Since: began, Node: "new-2", Reason: string(reason)}
	return func(p *corev1.Pod) { gate.AllowDeletion(p, mark) }
}

// Node old-1 has been requested, and old-2 is next.
func TestPrePullsBringOnlyWhatTheControllerDoesNot(t *testing.T) {
	t.Parallel()
	const late = time.Minute
	web := func(edit ...func(*corev1.Pod)) corev1.Pod { return pod("web", "old-1", edit...) }
	dns := pod("dns", "old-1", small)
	for name, tc := range map[string]struct {
		pods     []corev1.Pod
		prePulls []v1alpha1.PrePull
		unserved bool // nobody carries out PrePulls
		after    time.Duration
		want     string
		othersGo bool
	}{
		"not marked yet":      {pods: []corev1.Pod{web()}, after: time.Second, want: "images"},
		"never marked":        {pods: []corev1.Pod{web()}, after: late, want: "images, to new-1"},
		"pulling":             {pods: []corev1.Pod{web(kept("")), dns}, after: late, want: "images"},
		"pulled":              {pods: []corev1.Pod{web(released(core.Warm))}, after: time.Second, want: "draining, drain", othersGo: true},
		"expedited":           {pods: []corev1.Pod{web(released(core.Override))}, after: late, want: "draining, drain", othersGo: true},
		"released on quota":   {pods: []corev1.Pod{web(released(core.Budget))}, after: late, want: "images, to new-2"},
		"released at the end": {pods: []corev1.Pod{web(released(core.HoldExpired))}, after: late, want: "images, to new-2"},
		"one pod is left":     {pods: []corev1.Pod{web(released(core.Warm)), dns}, after: late, want: "images, to new-2"},
		"its PrePull is done": {
			pods: []corev1.Pod{web(released(core.Warm)), dns}, prePulls: []v1alpha1.PrePull{ahead("dns", "old-1", "new-2", finished)},
			after: late, want: "draining, drain", othersGo: true,
		},
		"the image is gone":      {pods: []corev1.Pod{web(kept("NotFound"))}, after: late, want: "waiting: web:1 cannot be pulled (NotFound)", othersGo: true},
		"the new node is broken": {pods: []corev1.Pod{web(kept("DNS"))}, after: late, want: "images: fails to pull docker.io/acme/web:1 (DNS)"},

		"never marked, without PrePulls":      {pods: []corev1.Pod{web()}, unserved: true, after: late, want: "draining, drain", othersGo: true},
		"the image is gone, without PrePulls": {pods: []corev1.Pod{web(kept("NotFound")), dns}, unserved: true, after: late, want: "waiting", othersGo: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			requested := node("old-1", gate.Cordon, func(n *corev1.Node) { gate.RequestPreparation(n, began) })
			steps := Next(Cluster{
				Nodes: []corev1.Node{requested, node("old-2"), node("new-1"), node("new-2")},
				Pods:  append(tc.pods, pod("api", "old-2")), PrePulls: tc.prePulls, Now: began.Add(tc.after), AskController: true, PrePullsUnserved: tc.unserved,
				Pool: func(*corev1.Node) bool { return true }, Affordable: func() (int, string) { return 1, "" },
			})
			want, why, _ := strings.Cut(tc.want, ": ")
			if got := describe(steps[0]); got != want || !strings.Contains(steps[0].Why, why) {
				t.Errorf("old-1: %s, since %q; want %s", got, steps[0].Why, tc.want)
			}
			if steps[1].Request != tc.othersGo || len(steps[1].Bring) > 0 {
				t.Errorf("old-2: %s; want a request: %t", describe(steps[1]), tc.othersGo)
			}
		})
	}
}

// The command was stopped for longer than a request lasts, so the controller has removed the mark of a pod whose image is gone.
func TestAnEndedRequestIsRepeatedBeforeAnyEviction(t *testing.T) {
	t.Parallel()
	requested := node("old-1", gate.Cordon, func(n *corev1.Node) { gate.RequestPreparation(n, began) })
	steps := Next(Cluster{
		Nodes: []corev1.Node{requested, node("new-1")}, Pods: []corev1.Pod{pod("web", "old-1")},
		Now: began.Add(pullfirst.RequestLasts), AskController: true, PrePullsUnserved: true,
		Pool: func(*corev1.Node) bool { return true }, Affordable: func() (int, string) { return 1, "" },
	})
	if step := steps[0]; !step.Request || step.Drain {
		t.Errorf("old-1: %s; want another request, and no drain", describe(step))
	}
}
