package differential

import (
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// difference is a way in which the simulator is known to differ from the controller in a cluster.
type difference struct {
	name   string
	reason string
	// fields are those of the mismatches that it explains. The test fails if no world shows one of them. A difference without
	// fields is beyond what the test can see, and is listed for the reader.
	fields []string
	// when narrows it to some mismatches in these fields. It may be nil.
	when func(mismatch, *cluster) bool
	// changesDecisions has the second engine hear the simulator's value. Otherwise it hears the tracker's, and the comparison of
	// decisions shows that the difference is harmless.
	changesDecisions bool
	// rare says that it may take more worlds than CI runs to show it.
	rare bool
}

// acceptedDifferences lists all that may differ. Any other mismatch fails the test.
func acceptedDifferences() []difference {
	return slices.Concat(differencesInEvents(), mistakesOfTheSimulator(), differencesOutOfSight())
}

// differencesInEvents follow from what the simulator models.
func differencesInEvents() []difference {
	return []difference{{
		name:   "whole seconds",
		reason: "The API server stores times in whole seconds.",
		fields: []string{"Pod.Created", "Pod.HoldUntil", "Node.Created"},
		when: func(m mismatch, _ *cluster) bool {
			return m.simulated.(time.Time).Truncate(time.Second).Equal(m.tracked.(time.Time))
		},
	}, {
		name:   "release at the start",
		reason: "The simulator dates a release at time zero a nanosecond later, because zero means that there was none.",
		fields: []string{"Pod.ReleasedAt"},
		when: func(m mismatch, _ *cluster) bool {
			return m.simulated.(time.Time).Equal(clock(1)) && m.tracked.(time.Time).Equal(clock(0))
		},
	}, {
		name:   "pull within one turn",
		reason: "The tracker drops the Events of a pull that ends before it has seen the pod on a node, or past its init containers.",
		fields: []string{"PullSeen"},
		when: func(m mismatch, c *cluster) bool {
			words := strings.Fields(m.subject)
			p := c.podNamed(words[0])
			return m.simulated == true && (p == nil || p.pullEnded[words[1]+imageTag])
		},
	}, {
		name:   "whole milliseconds",
		reason: "A kubelet reports the duration of a pull in whole milliseconds.",
		fields: []string{"PullSeen.Took"},
		when: func(m mismatch, _ *cluster) bool {
			return m.simulated.(time.Duration).Truncate(time.Millisecond) == m.tracked
		},
	}, {
		name:   "Events under a stated limit",
		reason: "The simulator saves the Events about pulls if the registry states its rate limit, because they then decide nothing beyond the moment until a status shows a start.",
		fields: []string{"PullSeen"},
		when:   func(m mismatch, c *cluster) bool { return m.tracked == true && statesLimit(c.world.Spec()) },
	}, {
		name:   "egress of a node",
		reason: "The simulator names the egress group of every node. The tracker names it only if a PullBudget selects nodes.",
		fields: []string{"Node.Egress"},
		when:   func(m mismatch, _ *cluster) bool { return m.tracked == "" },
	}, {
		name:   "egress of new nodes",
		reason: "The same holds for the nodes that an autoscaler may add.",
		fields: []string{"Pool.Growth.Egress"},
		when:   func(m mismatch, _ *cluster) bool { return len(m.tracked.([]string)) == 0 },
	}, {
		name:   "capacity that no pod needs",
		reason: "The simulator tells the capacity for each group of a pool that grows. The tracker tells it only while a pod of the group has no node.",
		fields: []string{"Group.Capacity"},
		when: func(m mismatch, c *cluster) bool {
			return m.tracked.(*engine.Capacity) == nil && !c.hasPodWithoutNode(m.subject)
		},
	}, {
		name: "name of a pool",
		reason: "The simulator names all node pools that the pods may use. The tracker prefers NodePools, and knows no name for an empty " +
			"pool without an autoscaler. Only messages to people use the name.",
		fields: []string{"Pool.Name"},
		when: func(m mismatch, _ *cluster) bool {
			all := strings.Split(m.simulated.(string), ",")
			return !slices.ContainsFunc(strings.Split(m.tracked.(string), ","), func(name string) bool { return name != "" && !slices.Contains(all, name) })
		},
	}, {
		name:   "time of a failure",
		reason: "The simulator notes when the status is written, and the controller when its next turn reads it. That changes the order of rescues.",
		fields: []string{"PullFailed.At"},
		when: func(m mismatch, _ *cluster) bool {
			return m.tracked.(time.Time).Sub(m.simulated.(time.Time)).Abs() <= time.Second
		},
		changesDecisions: true,
	}, {
		name:   "details of a failure",
		reason: "The tracker reads from the kubelet's message which host failed, and whether it answered. Only messages to people use that.",
		fields: []string{"PullFailed.Failure.Host", "PullFailed.Failure.ServerError"},
		when:   func(m mismatch, _ *cluster) bool { return m.simulated == "" || m.simulated == false },
	}, {
		name:   "lane in Shadow mode",
		reason: "The tracker gives a lane to the pods that Shadow mode would hold, for its report. The simulator makes no such report, and no pod waits.",
		fields: []string{"Pod.Group"},
		when: func(m mismatch, c *cluster) bool {
			lane, sameRevision := strings.CutPrefix(string(m.tracked.(core.GroupID)), string(m.simulated.(core.GroupID)))
			inOtherLane := sameRevision && (engine.Lane(lane) == engine.LaneRepair || engine.Lane(lane) == engine.LaneRollback)
			return inOtherLane && c.world.Spec().Policies[0].Pace.Policy.Mode == v1alpha1.Shadow
		},
		changesDecisions: true,
	}}
}

// mistakesOfTheSimulator are differences that simulate/policy could avoid.
func mistakesOfTheSimulator() []difference {
	return []difference{{
		name:   "end of an init container",
		reason: "Where it ignores the kubelet's Events, the simulator learns that an init container has ended only when the next pull ends or fails.",
		fields: []string{"Pod.Ran", "Pod.Protected"},
		when: func(m mismatch, c *cluster) bool {
			p := c.podNamed(m.subject)
			return m.simulated == true && p.reached > 0 && !slices.ContainsFunc(p.containers, func(c containerState) bool { return c.failure != "" })
		},
	}, {
		name:   "order of holds",
		reason: "The simulator repeats its last decision, although the groups that wait have changed places. None of them is released either way.",
		fields: []string{staleDecision},
		when: func(m mismatch, _ *cluster) bool {
			sorted := func(d any) []string { return slices.Sorted(strings.Lines(actions(d.(engine.Decision)))) }
			return slices.Equal(sorted(m.simulated), sorted(m.tracked))
		},
		rare: true,
	}}
}

// differencesOutOfSight are in what the two sides share in this test, or in what it does not render.
func differencesOutOfSight() []difference {
	return []difference{{
		name: "permissions",
		reason: "The simulated controller may always evict, and its webhook is always called. Only PodDisruptionBudgets and pods that " +
			"start meanwhile make an eviction fail.",
	}, {
		name: "cause of a failure",
		reason: "Simulated pods have no pull secrets, and their kubelets always name the cause. No failure is unproven or has a " +
			"Retry-After, and none is read from an Event.",
	}, {
		name:   "watches",
		reason: "The simulator sees each status in the next turn. A real watch can be late, and then merges changes.",
	}, {
		name:   "restarts of containers",
		reason: "Simulated containers do not crash, so none asks the registry again because of imagePullPolicy Always.",
	}, {
		name: "PullBudgets",
		reason: "Each simulated registry has a PullBudget and 20 minutes of probe results when a run begins. The controller creates one " +
			"for a private registry only after that has answered a node.",
	}, {
		name:   "nodes",
		reason: "Simulated nodes list all their images, and have room for a number of pods. Real ones list 50 images, and run out of CPU and memory.",
	}, {
		name: "releases",
		reason: "A simulated turn writes at least half of its releases, so that a run of a million pods ends, and no write is rejected. " +
			"The controller has a bound and a deadline for each turn.",
	}, {
		name: "admission",
		reason: "The webhook does not gate a pod whose images are on every node. The simulator gates it for one turn. " +
			"The test checks only that the policy lets the webhook gate what the simulator gates.",
	}, {
		name: "new leader",
		reason: "A simulated leader gets the state of its predecessor's last instant. A real one reads the last status that was written, " +
			"and sees the pulls that failed while there was no leader.",
	}, {
		name: "stand-ins",
		reason: "The simulator has no pods for DaemonSets and pre-pulls, and tells the engine of their pulls instead. Pre-pulls take no " +
			"place on a node. Both engines hear the simulator's events about them.",
	}, {
		name: "autoscalers",
		reason: "A simulated NodeClaim is launched at once, and a node is ready when it registers. The status of cluster-autoscaler is " +
			"always current, and is read every 5 s. The real one is written once in each scan, and is read more often while pods wait.",
	}, {
		name:   "not rendered",
		reason: "The worlds have no DaemonSets, Argo Rollouts, mirrors, anti-affinity or system pods, and only one account. Marks on pods are not written.",
	}}
}

func (c *cluster) podNamed(name string) *pod {
	id, _ := podNumber(core.PodID(name))
	return c.pods[id]
}

// hasPodWithoutNode reports whether the tracker has a pod without a node in a group.
func (c *cluster) hasPodWithoutNode(group string) bool {
	for _, p := range c.tracked.pods {
		if string(p.Group) == group && p.Node == "" {
			return true
		}
	}
	return false
}
