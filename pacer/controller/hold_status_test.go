package controller

import (
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/test/shop"
)

func (b *bench) storedHolds() *v1alpha1.HoldsStatus {
	b.t.Helper()
	budget := shop.Budget(0)
	if err := b.client.Get(b.t.Context(), client.ObjectKeyFromObject(budget), budget); err != nil {
		b.t.Fatal(err)
	}
	return budget.Status.Holds
}

// Three of eight pods are held, and then deleted one by one. Their conditions are written once, so they must count no pods.
func TestThePullBudgetCountsHeldPodsAndTheirConditionsDoNot(t *testing.T) {
	t.Parallel()
	b := fiveOfEight(t)
	b.mustTake(settled)
	held := b.held(0, 1, 2, 3, 4, 5, 6, 7)
	if len(held) != 8-5 {
		t.Fatalf("the pods %v are held, want 3", held)
	}
	for i, number := range held {
		b.mustTake(3 * time.Second)
		holds := b.storedHolds()
		if holds == nil || len(holds.Entries) != 1 {
			t.Fatalf("the holds are %+v, want one entry", holds)
		}
		if entry, want := holds.Entries[0], len(held)-i; entry.Reason != string(core.WaitingForBudget) || int(entry.Pods) != want {
			t.Errorf("the entry is %+v, want %d pods that wait for quota", entry, want)
		}
		gone := b.pod(number)
		if message := b.heldConditions()[gone.Name].Message; !strings.Contains(message, "rate limit") || strings.Contains(message, " pod") {
			t.Errorf("the condition says %q, want the cause without a number of pods", message)
		}
		if err := b.client.Delete(t.Context(), gone); err != nil {
			t.Fatal(err)
		}
		b.cycle.feed.put(gone, true)
	}
	b.mustTake(3 * time.Second)
	if holds := b.storedHolds(); holds != nil {
		t.Errorf("the holds are %+v, want none", holds)
	}
}
