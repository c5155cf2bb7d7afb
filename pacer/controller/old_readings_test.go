package controller

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/controller/status"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/test/shop"
)

// The limit is 12 pulls in 90 s, and the last probe found none left four minutes ago. A new pod waits for the next
// probe. Its condition and Event must not say that the quota is exhausted, or name a time.
func TestAHoldSaysNothingFromAProbeResultOlderThanItsWindow(t *testing.T) {
	t.Parallel()
	budget := shop.Budget(0)
	budget.Spec.Limit = nil
	b := makeBench(t, interceptor.Funcs{}, budget, shop.Policy(), shop.Namespace(nil), shop.Node("n1"))
	b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 12, HasLimit: true, HasRemaining: true, Window: 90 * time.Second}}
	for range 3 {
		if err := b.take(10 * time.Second); err != nil {
			t.Fatalf("turn: %v", err)
		}
	}
	b.clock.Step(4 * time.Minute)
	b.cycle.feed.put(shop.Pod(1), false)
	if err := b.take(0); err != nil {
		t.Fatalf("turn: %v", err)
	}
	request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, status.BudgetsPath, nil)
	request.Header.Set("Authorization", "Bearer good")
	response := httptest.NewRecorder()
	b.cycle.budgets.ServeHTTP(response, request)
	var decision status.Answer
	if err := json.Unmarshal(response.Body.Bytes(), &decision); err != nil || len(decision.Holds) != 1 {
		t.Fatalf("holds %+v, error %v, want one hold", decision.Holds, err)
	}
	hold := decision.Holds[0].Hold
	text := wording.Timed(wording.Hold("pod", hold, ""), hold.Expected)
	if hold.Reason != core.WaitingForReading || strings.Contains(text, "exhausted") || !hold.Expected.IsZero() {
		t.Errorf("%s: %s", hold.Reason, text)
	}
}
