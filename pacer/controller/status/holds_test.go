package status

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// Of 20,000 held workloads, the last one has a reason of its own.
func TestSharedEntriesStaySmallAndNameRareCauses(t *testing.T) {
	t.Parallel()
	const workloads = 20_000
	var holds []workloadHold
	for i := range workloads {
		hold := engine.Hold{Count: 2, Reason: core.WaitingForBudget, Account: "docker.io/anonymous"}
		holds = append(holds, workloadHold{Hold: hold, workload: fmt.Sprint("Deployment/shop/service-", i)})
	}
	holds[workloads-1].Reason = core.Reserve
	entries := sharedEntries(holds)
	if len(entries) != 2 {
		t.Fatalf("%d entries, want one for each reason", len(entries))
	}
	rare, common := entries[0], entries[1]
	if rare.Reason != string(core.Reserve) || len(rare.Workloads) != 1 || rare.Unnamed != 0 {
		t.Errorf("the first entry is %+v, want the rare reason with its workload", rare)
	}
	if len(common.Workloads)+int(common.Unnamed) != workloads-1 || common.Pods != 2*(workloads-1) {
		t.Errorf("%d named and %d unnamed workloads with %d pods, want all others", len(common.Workloads), common.Unnamed, common.Pods)
	}
	// JSON adds 3 bytes to each name of about 28.
	if stored, _ := json.Marshal(entries); len(stored) > maxNameBytes*5/4 {
		t.Errorf("the entries take %d bytes", len(stored))
	}
}
