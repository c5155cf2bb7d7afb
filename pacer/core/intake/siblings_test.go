package intake

import (
	"testing"
	"time"
)

func TestOnlyTheSuccessorsOfARefusedPodNeedTheGate(t *testing.T) {
	t.Parallel()
	var s Siblings[string]
	deleted := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s.SeeRefusedDeletion("web", deleted)
	soon := deleted.Add(time.Second)
	if web, api, later := s.NeedGate(soon, "web"), s.NeedGate(soon, "api"), s.NeedGate(deleted.Add(successorWithin), "web"); !web || api || later {
		t.Errorf("the gate is needed by web: %t, by api: %t, by web a minute later: %t; want only the first", web, api, later)
	}
}
