package view

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// incidentStatus returns so many workloads of 10 pods that wait for Docker Hub. The one with the highest number has waited longest.
func incidentStatus(workloads int) Status {
	s := idleStatus()
	s.Policies[0].Mode = "Enforce"
	s.Gate = sampleStatus().Gate
	s.Namespaces = []string{"shop"}
	s.Accounts = sampleBudgets().Items[:1]
	for i := range workloads {
		s.Held = append(s.Held, HeldGroup{
			Namespace: "shop", Workload: fmt.Sprintf("deploy/service-%03d", i), Pods: 10, Reason: "WaitingForBudget", Account: "docker.io/anonymous",
			Message: fmt.Sprintf("Docker Hub has 50 pulls left; needed: up to 3 pulls for 10 pods; ahead: %d pods", 10*i),
			Since:   now.Add(-time.Duration(i) * time.Second), Until: now.Add(time.Hour), Expected: soon(),
		})
	}
	return s
}

// worstStatus has many items in every list, with long names and messages.
func worstStatus() Status {
	s := incidentStatus(300)
	long := strings.Repeat("a long message ", 60)
	s.Gate = brokenStatus().Gate
	s.Slipped, s.Crowded, s.AtRisk = sampleStatus().Slipped, sampleStatus().Crowded, riskyStatus().AtRisk
	for i := range 50 {
		name := fmt.Sprintf("payments-production-%d", i)
		s.Held = append(s.Held, HeldGroup{Namespace: name, Workload: "deploy/kube-prometheus-operator", Pods: 1, Reason: "ImageFailing", Message: name + long, Since: now.Add(-time.Hour)})
		s.HeldNodes = append(s.HeldNodes, HeldNode{Name: name, Reason: "WaitingForBudget"})
		s.Accounts = append(s.Accounts, Budget{Name: name, Registry: name, Breaker: Breaker{State: "paused", Class: "Throttled"}, Concurrency: Concurrency{Learned: &Learned{}}})
		s.ScaleUps = append(s.ScaleUps, growingStatus().ScaleUps...)
		s.Blocked = append(s.Blocked, Blocked{Namespace: name, Workload: "deploy/api", Always: true})
		s.Stuck = append(s.Stuck, StuckHold{Namespace: name, Object: "deploy/api", Command: "kubectl pace expedite deploy/api"})
		s.Suspended = append(s.Suspended, Suspension{Namespace: name})
		s.Problems = append(s.Problems, Condition{Reason: name, Message: long})
	}
	return s
}

func drawStatus(t *testing.T, s Status, st Style) string {
	t.Helper()
	var out strings.Builder
	st.Now = now
	if err := StatusPage(&out, s, st); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestStatusFitsOneScreen(t *testing.T) {
	t.Parallel()
	for name, s := range map[string]Status{"incident": incidentStatus(3000), "worst": worstStatus(), "sample": sampleStatus()} {
		for lines, st := range map[int]Style{30: {}, 29: {Width: 80, Height: 30}, 23: {Width: 80, Height: 24}} {
			page := drawStatus(t, s, st)
			if got := strings.Count(page, "\n"); got > lines {
				t.Errorf("%s has %d lines, want at most %d:\n%s", name, got, lines, page)
			}
		}
	}
}

func TestStatusStatesACauseOnceAndCountsEveryPod(t *testing.T) {
	t.Parallel()
	const workloads = 100
	row := regexp.MustCompile(`(?m)^shop +deploy/service-(\d+) +10  WaitingForBudget +\S+  14:31-14:52$`)
	page := drawStatus(t, incidentStatus(workloads), Style{Width: 80})
	expectToFit(t, "the page", page, 80)
	shown := row.FindAllStringSubmatch(page, -1)
	for i, match := range shown {
		if number, _ := strconv.Atoi(match[1]); number != workloads-1-i {
			t.Errorf("row %d is service %d, want those that have waited longest first", i, number)
		}
	}
	rest := workloads - len(shown)
	for _, once := range []string{"Docker Hub has 50 pulls left", "1000 pods of 100 workloads", fmt.Sprintf("and %d more workloads with %d pods", rest, 10*rest)} {
		if got := strings.Count(strings.Join(strings.Fields(page), " "), once); got != 1 || len(shown) == 0 {
			t.Errorf("%q is there %d times, want once above some rows:\n%s", once, got, page)
		}
	}
	if got := len(row.FindAllString(drawStatus(t, incidentStatus(workloads), Style{Wide: true}), -1)); got != workloads {
		t.Errorf("-o wide has %d rows, want %d", got, workloads)
	}
}
