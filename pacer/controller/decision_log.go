package controller

import (
	"context"
	"strings"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// decisionVerbosity is the log level from which cycles say what they released and held.
const decisionVerbosity = 2

// decisionLog logs each hold when it begins or changes, and one summary for each cycle. Its zero value is ready.
type decisionLog struct {
	logged map[loggedHold]bool // the holds of the last cycle
}

// loggedHold has the parts of a hold whose change is worth a line. The position in the queue, the remaining quota and the
// expected start are left out, because one release changes them for every hold.
type loggedHold struct {
	group   core.GroupID
	reason  core.Reason
	account core.AccountID
	node    string // set if a node is held
	count   int
}

// cycle logs the holds of a decision. started is the number of pods and nodes that the cycle released.
func (l *decisionLog) cycle(ctx context.Context, tracker *tracking.Tracker, d engine.Decision, started int) {
	logger := log.FromContext(ctx).V(decisionVerbosity)
	if !logger.Enabled() {
		return
	}
	logger = logger.WithValues("decision", d.ID)
	current := make(map[loggedHold]bool, len(d.Holds))
	held := 0
	changed := 0
	for _, hold := range d.Holds {
		held += hold.Count
		for _, entry := range entriesOf(tracker, hold) {
			current[entry] = true
			if !l.logged[entry] {
				changed++
				logHold(logger, tracker, hold, entry)
			}
		}
	}
	l.logged = current
	logger.Info("turn decided", "released", started, "held", held, "holds", len(d.Holds), "changedHolds", changed)
}

// entriesOf returns one entry for each node that a hold keeps tainted, or one entry for a group of pods.
func entriesOf(tracker *tracking.Tracker, hold engine.Hold) []loggedHold {
	entry := loggedHold{group: hold.Group, reason: hold.Reason, account: hold.Account, count: hold.Count}
	if !tracker.IsNodeGroup(hold.Group) {
		return []loggedHold{entry}
	}
	var entries []loggedHold
	for _, node := range tracker.HeldNodes(hold.Group) {
		entry.node = node.Name
		entry.count = 1
		entries = append(entries, entry)
	}
	return entries
}

func logHold(logger logr.Logger, tracker *tracking.Tracker, hold engine.Hold, entry loggedHold) {
	group, _ := tracker.Group(hold.Group)
	if !hold.Expected.IsZero() {
		logger = logger.WithValues("expectedFrom", hold.Expected.From, "expectedTo", hold.Expected.To)
	}
	logger.Info("held", "workload", group.Workload, "account", hold.Account, "node", entry.node, "reason", hold.Reason,
		"count", entry.count, "need", hold.Need, "free", hold.Free, "ahead", hold.Ahead)
}

// logRelease logs a pod, a node or a step of a Rollout whose release has been written.
func logRelease(logger logr.Logger, s *start) {
	if !logger.Enabled() {
		return
	}
	var owner, pod string
	node := string(s.release.Node)
	switch object := s.object.(type) {
	case *corev1.Pod:
		owner = workload.OwnerOf(object).String()
		pod = object.Namespace + "/" + object.Name
	case *corev1.Node:
		node = object.Name
	default:
		owner = workload.OwnerOfStep(s.step).String()
	}
	var accounts []string
	for _, cost := range s.release.Cost {
		accounts = append(accounts, string(cost.Account))
	}
	logger.Info("released", "decision", s.options.Mark.Decision, "workload", owner, "account", strings.Join(accounts, ","),
		"node", node, "reason", s.release.Reason, "pod", pod, "count", len(s.ids))
}

// logThrottled logs the pulls among the events that a paced registry answered with 429.
func logThrottled(ctx context.Context, tracker *tracking.Tracker, events []engine.Event) {
	var nodes map[core.PodID]string
	for _, event := range events {
		failed := event.Failed
		if failed == nil || failed.Class != feedback.Throttled || failed.Account == "" {
			continue
		}
		if nodes == nil {
			nodes = nodesOfFailingPods(tracker)
		}
		namespace, rest, _ := strings.Cut(string(failed.Pod), "/")
		name, _, _ := strings.Cut(rest, "/")
		log.FromContext(ctx).Info("a pull was throttled", "account", failed.Account, "pod", namespace+"/"+name,
			"node", nodes[failed.Pod], "image", failed.Image)
	}
}

func nodesOfFailingPods(tracker *tracking.Tracker) map[core.PodID]string {
	nodes := map[core.PodID]string{}
	for _, pull := range tracker.FailingPulls() {
		nodes[inspect.PodID(pull.Pod)] = pull.Pod.Spec.NodeName
	}
	return nodes
}
