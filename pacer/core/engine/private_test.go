package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
)

func withPullSecret(g *Group) { g.Login = g.Namespace + "/registry" }

func ofAnotherTenantWithPullSecret(g *Group) {
	ofAnotherTenant(g)
	withPullSecret(g)
}

// spendQuota leaves no pull for an hour.
func (m *machine) spendQuota() {
	m.charged = append(m.charged, slices.Repeat([]time.Time{m.now}, int(m.remaining()))...)
	m.advance(time.Minute)
	m.probe()
}

// The quota is spent, and n1 has the image of web.
func TestNoPodIsSentToAnotherNamespacesPrivateImage(t *testing.T) {
	t.Parallel()
	othersRunIt := func(m *machine) { m.runForOthersOn("n1", ofAnotherTenantWithPullSecret) }
	and := func(then func(*machine)) func(*machine) {
		return func(m *machine) {
			othersRunIt(m)
			then(m)
		}
	}
	pulledOnAFullNode := func(edit func(*Group)) func(*machine) {
		return and(func(m *machine) {
			m.likeWeb("third", edit)
			m.runOn("n2", "third")
			m.spare("n2", 0)
		})
	}
	for name, tc := range map[string]struct {
		before func(*machine)
		want   bool
	}{
		"others pulled it without a secret": {func(m *machine) { m.runForOthersOn("n1", ofAnotherTenant) }, true},
		"others pulled it with a secret":    {othersRunIt, false},
		"their pod is gone": {and(func(m *machine) {
			m.remove(m.phase(PodPulled, every)[0])
			m.advance(time.Hour)
		}), false},
		"their pull is under way": {func(m *machine) {
			m.likeWeb("other", ofAnotherTenantWithPullSecret)
			m.bind(m.createWithWeb("other"), "n1")
		}, false},
		"web has a secret that was never tried": {and(func(m *machine) { m.likeWeb("web", withPullSecret) }), false},
		"its namespace has pulled it too": {pulledOnAFullNode(func(g *Group) {
			g.Workload = "Deployment/shop/api"
			withPullSecret(g)
		}), true},
		"a pod without a secret has pulled it too": {pulledOnAFullNode(func(g *Group) { g.Workload = "Deployment/shop/api" }), true},
		"the registry serves it to anybody": {and(func(m *machine) {
			m.observe(Event{Shape: &ImageShape{Image: "web", Manifests: 1, Public: true}})
		}), true},
		"its own namespace pulled it with a secret": {func(m *machine) {
			m.runForOthersOn("n1", func(g *Group) {
				g.Workload = "Deployment/shop/api"
				withPullSecret(g)
			})
		}, true},
		"nobody knows who pulled it, and the registry asks for credentials": {func(m *machine) {
			m.haveWeb("n1")
			m.observe(Event{Shape: &ImageShape{Image: "web", Denied: true}})
		}, false},
	} {
		m := withWeb()
		tc.before(m)
		m.spendQuota()
		m.create("web")
		d := m.decide()
		isLed := slices.ContainsFunc(d.Releases, func(r Release) bool { return r.Node == "n1" || slices.Contains(r.Nodes, "n1") })
		if isLed != tc.want {
			t.Errorf("%s: releases %+v, want one to n1: %t", name, d.Releases, tc.want)
		}
	}
}

func TestAPrivateCopyStillCountsForWhatAPodCosts(t *testing.T) {
	t.Parallel()
	m := withWeb()
	m.likeWeb("other", ofAnotherTenantWithPullSecret)
	for _, node := range []core.NodeID{"n0", "n1", "n2", "n3"} {
		m.runOn(node, "other")
	}
	m.spendQuota()
	m.create("web")
	if d := m.decide(); len(d.Releases) != 1 || d.Releases[0].Node != "" || len(d.Releases[0].Nodes)+len(d.Releases[0].Cost) > 0 {
		t.Errorf("releases %+v and holds %+v, want the pod released for nothing, to any node", d.Releases, d.Holds)
	}
}
