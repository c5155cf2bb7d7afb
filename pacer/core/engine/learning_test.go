package engine

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// The errors of containerd have no Retry-After. A registry that states no limit throttles two pulls, and then a probe.
func TestPullsWaitForTheRetryAfterOfAProbe(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		login      string        // of the throttled pulls
		probeAfter time.Duration // since they failed
		status     int
		retryAfter time.Duration
		want       time.Duration // how long the next pod waits after the probe
	}{
		"a short delay":                    {"", time.Second, 429, 7 * time.Second, 7 * time.Second},
		"a long delay":                     {"", time.Second, 429, time.Hour, longestForeignWait},
		"no delay":                         {"", time.Second, 429, 0, 0},
		"the probe is not throttled":       {"", time.Second, 401, 7 * time.Second, 0},
		"no pull was throttled for long":   {"", time.Minute, 429, 7 * time.Second, 0},
		"the pulls have other credentials": {"shop/secret", time.Second, 429, 7 * time.Second, 0},
	} {
		now := epoch
		nodes := []core.NodeID{"n0", "n1", "n2"}
		e := New(Config{})
		e.Observe(now, Event{Account: &Account{ID: hub, Host: "hub", Learn: true}})
		e.Observe(now, Event{Pool: &Pool{ID: "all", Nodes: nodes}})
		for range 5 {
			now = now.Add(time.Minute)
			e.Observe(now, Event{ProbeResult: &ProbeResult{Account: hub, Observation: quota.Observation{SentAt: now, Status: 200}}})
		}
		for _, app := range []string{"first", "next"} {
			images := []ImageUse{{Image: core.Image("hub/" + app), Accounts: []core.AccountID{hub}}}
			e.Observe(now, Event{Group: &Group{ID: core.GroupID(app), Namespace: "shop", Workload: app, Login: tc.login, Class: core.ClassRollout, Pool: "all", Images: images}})
		}
		for _, node := range nodes[:2] {
			e.Observe(now, Event{Node: &Node{ID: node}})
			e.Observe(now, Event{Pod: &Pod{ID: core.PodID(node), Group: "first", Phase: PodBound, Node: node, Created: now}})
			e.Observe(now, Event{Failed: &PullFailed{Pod: core.PodID(node), Image: "hub/first", Account: hub, At: now, Failure: feedback.Failure{Class: feedback.Throttled}}})
		}
		now = now.Add(tc.probeAfter)
		answer := quota.Observation{SentAt: now, Status: tc.status, Header: quota.Header{RetryAfter: tc.retryAfter}}
		e.Observe(now, Event{ProbeResult: &ProbeResult{Account: hub, Observation: answer}})
		e.Observe(now, Event{Pod: &Pod{ID: "next", Group: "next", Phase: PodGated, Created: now}})
		var waited time.Duration
		for waited < time.Minute && len(e.Ask(now.Add(waited)).Releases) == 0 {
			waited += time.Second
		}
		if waited != tc.want {
			t.Errorf("%s: the next pod waits for %s, want %s", name, waited, tc.want)
		}
	}
}
