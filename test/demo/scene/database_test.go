package scene

import "testing"

func TestSimulatedDatabaseStaysUp(t *testing.T) {
	t.Parallel()
	d, err := ReadDatabase()
	if err != nil {
		t.Fatal(err)
	}
	played, err := d.Simulate(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := played.Verdict(); err != nil {
		t.Error(err)
	}
	if err := (Upgrades{Paced: played.Alone}).Verdict(); err == nil {
		t.Errorf("the verdict also accepts the rollout without Pace: %+v", played.Alone)
	}
}
