package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Eight pods fail on eight nodes, more than a failure rate needs. The same words pause the account if they are the
// registry's, and keep no pod waiting if they are a mirror's.
func TestAMirrorThatFailsPausesNoAccount(t *testing.T) {
	t.Parallel()
	const nodes = 8
	for _, end := range []string{"no such host", "i/o timeout", "connection refused", "x509: certificate has expired", "502 Bad Gateway", "429 Too Many Requests"} {
		for host, pauses := range map[string]bool{"registry-1.docker.io": true, "cache.example.com": false} {
			f := newFailer(nodes, quota.Settings{Fixed: &quota.Fixed{Pulls: 1000, Window: time.Hour}})
			failure := feedback.Classify("", `Head "https://`+host+`/v2/acme/api/manifests/1": `+end, "docker.io")
			var pods []core.PodID
			for i := range nodes {
				pods = append(pods, f.create(fmt.Sprint("g", i%2)))
			}
			f.carryOut(f.engine.Decide(f.now))
			for i, id := range pods {
				f.bind(id, core.NodeID(fmt.Sprint("n", i)))
				f.fails(id, failure, f.now)
			}
			f.create("g0")
			d := f.engine.Decide(f.now)
			if state := d.Accounts[0].Breaker.State; (state != feedback.OK) != pauses || (len(d.Holds) > 0) != pauses {
				t.Errorf("%s of %s: the account is %s and %d groups wait, want a pause: %t", end, host, state, len(d.Holds), pauses)
			}
		}
	}
}

// 55 of 100 pulls are left, and 12 pods may pull on 12 nodes, so a shortage is forecast. Not so behind a mirror, where one
// pull in five was charged.
func TestBehindAMirrorNoShortageIsForecast(t *testing.T) {
	t.Parallel()
	for charged, wantPlaced := range map[float64]bool{1: true, 0.2: false} {
		m := followed(100, 55, 12, 10)
		learned := quota.Charge{Host: core.Image("web").Host(), Manifests: 1, Mean: charged, Samples: 10, Batches: 3, Most: 1}
		m.engine.cluster.accounts[hub].ledger.Restore(m.now, quota.State{Charges: []quota.Charge{learned}})
		m.advance(time.Minute)
		m.probe()
		m.follower("web", Follow{MinNodes: 3}, 12)
		d := m.decide()
		if placed := d.Releases[0].Node != ""; placed != wantPlaced || len(d.Holds) > 0 {
			t.Errorf("%v a pull: %+v go and %+v wait, want nodes chosen: %t", charged, d.Releases, d.Holds, wantPlaced)
		}
	}
}
