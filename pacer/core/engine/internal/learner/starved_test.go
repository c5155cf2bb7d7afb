package learner

import (
	"testing"
	"time"
)

func TestANodeCountsWithItsLastStarvedPullUntilThatIsOld(t *testing.T) {
	t.Parallel()
	var l Learner
	for node := range fewestStarved {
		l.Transferred(at(400), transfer(node, 400, 200), many)
	}
	l.Transferred(at(410), transfer(0, 500, 200), many)
	running := []Transfer{transfer(0, 900, 200), transfer(7, 300, 200), transfer(8, 300, 200)}
	if stall, found := l.Stall(at(420), running, many, many); !found || stall.Took != 500*time.Second {
		t.Errorf("stall %t with %v, want that the ended pull of 500 s stands for its node", found, stall.Took)
	}
	if _, found := l.Stall(at(400).Add(evidenceWithin), running, many, many); found {
		t.Error("three nodes make a stall after the pulls of the others have become too old")
	}
}

func TestAStallIsOnlyForANamespaceWithAllPullsButOne(t *testing.T) {
	t.Parallel()
	for namespaces, want := range map[string]string{"aaaa": "a", "baaa": "a", "aaab": "a", "abab": "", "bcaaaa": ""} {
		var running []Transfer
		for node, namespace := range namespaces {
			pull := transfer(node, 400, 200)
			pull.Namespace = string(namespace)
			running = append(running, pull)
		}
		if stall, found := new(Learner).Stall(at(400), running, many, many); !found || stall.OnlyFor != want {
			t.Errorf("pulls of %s: stall %t only for %q, want one for %q", namespaces, found, stall.OnlyFor, want)
		}
	}
}
