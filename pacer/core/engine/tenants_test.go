package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// A registry states no limit, and tells one tenant to come back in ten minutes. The tenant has two pull secrets, so the
// measured limit applies to everybody.
func TestARetryAfterForUnknownCredentialsStopsNoOtherTenant(t *testing.T) {
	t.Parallel()
	now := epoch
	nodes := []core.NodeID{"n0", "n1"}
	e := New(Config{})
	e.Observe(now, Event{Account: &Account{ID: hub, Host: "hub", Learn: true}})
	e.Observe(now, Event{Pool: &Pool{ID: "all", Nodes: nodes}})
	for range 5 {
		now = now.Add(time.Minute)
		e.Observe(now, Event{ProbeResult: &ProbeResult{Account: hub, Observation: quota.Observation{SentAt: now, Status: 200}}})
	}
	group := func(name, namespace, login string) *Group {
		images := []ImageUse{{Image: core.Image("hub/" + name), Accounts: []core.AccountID{hub}}}
		return &Group{ID: core.GroupID(name), Namespace: namespace, Workload: name, Login: login, Class: core.ClassRollout, Pool: "all", Images: images}
	}
	for i, node := range nodes {
		g := group(fmt.Sprint("noisy", i), "noisy", fmt.Sprint("noisy/secret", i))
		failure := feedback.Failure{Class: feedback.Throttled, RetryAfter: 10 * time.Minute}
		e.Observe(now, Event{Node: &Node{ID: node}})
		e.Observe(now, Event{Group: g})
		e.Observe(now, Event{Pod: &Pod{ID: core.PodID(g.ID), Group: g.ID, Phase: PodBound, Node: node, Created: now}})
		e.Observe(now, Event{Failed: &PullFailed{Pod: core.PodID(g.ID), Image: g.Images[0].Image, Account: hub, At: now, UnknownCredentials: true, Failure: failure}})
	}
	e.Observe(now, Event{Group: group("quiet", "quiet", "")})
	e.Observe(now, Event{Pod: &Pod{ID: "quiet", Group: "quiet", Phase: PodGated, Created: now}})
	d := e.Decide(now.Add(longestForeignWait))
	if d.Accounts[0].Learned == nil {
		t.Fatal("no limit was measured")
	}
	if len(d.Releases) != 1 {
		t.Errorf("the other tenant's pod is held: %+v", d.Holds)
	}
}

func TestAMeasuredLimitOfATenantAppliesToAllOfItsPullSecretsAndToNobodyElse(t *testing.T) {
	t.Parallel()
	limit := &feedback.LearnedLimit{OnlyFor: "shop"}
	for _, c := range []struct {
		namespace, login string
		want             bool
	}{{"shop", "shop/a", true}, {"shop", "shop/b", true}, {"shop", "", false}, {"mail", "mail/a", false}} {
		if got := limitApplies(limit, &group{Group: Group{Namespace: c.namespace, Login: c.login}}); got != c.want {
			t.Errorf("namespace %s with pull secrets %q: the limit applies: %t, want %t", c.namespace, c.login, got, c.want)
		}
	}
}
