package webhook

import (
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

func TestPodsOfJobsAtAdmission(t *testing.T) {
	t.Parallel()
	ofJob := sent(func(p map[string]any) {
		p["metadata"].(map[string]any)["ownerReferences"] = []any{map[string]any{"apiVersion": "batch/v1", "kind": "Job", "name": "seed", "uid": "job", "controller": true}}
	})
	cases := map[string]struct {
		cached, live []client.Object
		want         time.Duration // how long the gate may stay
	}{
		"no deadline":                   {cached: []client.Object{shop.Job(1)}, want: 24 * time.Hour},
		"a deadline":                    {cached: []client.Object{shop.Job(1, shop.Within(600))}, want: 15 * time.Second},
		"a short deadline":              {cached: []client.Object{shop.Job(1, shop.Within(40))}},
		"too young for the cache":       {live: []client.Object{shop.Job(1)}, want: 24 * time.Hour},
		"too young, with a deadline":    {live: []client.Object{shop.Job(1, shop.Within(600))}, want: 15 * time.Second},
		"another Job of the same name":  {cached: []client.Object{shop.Job(1, func(j *batchv1.Job) { j.UID = "older" })}},
		"a Job that nobody knows about": {},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := makeWebhook(t, append(tc.cached, shop.Namespace(nil))...)
			a.Live = shop.Cluster(tc.live...).Build()
			pod := admitted(t, a, ofJob, false)
			var got time.Duration
			if _, gated := pod["spec"].(map[string]any)["schedulingGates"]; gated {
				until, err := time.Parse(time.RFC3339, pod["metadata"].(map[string]any)["annotations"].(map[string]any)[v1alpha1.AnnotationHoldUntil].(string))
				if err != nil {
					t.Fatal(err)
				}
				got = until.Sub(shop.Start)
			}
			if got != tc.want {
				t.Errorf("gated for %s, want %s", got, tc.want)
			}
		})
	}
}

func TestTheQuoteOfAJobSaysWhetherItIsHeld(t *testing.T) {
	t.Parallel()
	a := makeWebhook(t, shop.Namespace(nil), readBudget(0))
	a.rule(t, readBudget(0), shop.Policy())
	for _, kind := range []string{"Job", "CronJob"} {
		for seconds, want := range map[int32]string{0: "", 40: "Excluded", 600: "Excluded"} {
			got := quoted(t, a, v1alpha1.QuoteAsk{Kind: kind, Name: "seed", Pods: 2, DeadlineSeconds: seconds})
			if got.NotHeld != want || got.HoldUntil.IsZero() != (want != "") {
				t.Errorf("%s with %d s: not held for %q, held until %s; want %q", kind, seconds, got.NotHeld, got.HoldUntil, want)
			}
		}
	}
}
