package pullfirst

import (
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
)

// pullsOf plays pulls one after the other. A negative duration is a pull that fails.
func pullsOf(seconds ...int) *Ahead {
	a := &Ahead{}
	now := time.Unix(0, 0)
	for _, s := range seconds {
		began := now
		now = now.Add((time.Duration(s) * time.Second).Abs())
		if s < 0 {
			a.Failed(now)
		} else {
			a.Pulled(now, began)
		}
	}
	return a
}

func TestHowManyNodesMayPullAhead(t *testing.T) {
	t.Parallel()
	one := Load{AtOnce: 1, Spare: 100}
	ten := Load{AtOnce: 10, Spare: 100}
	for name, tc := range map[string]struct {
		pulls []int
		load  Load
		want  int
	}{
		"no node has pulled":                        {nil, one, 0},
		"the first pull has failed":                 {[]int{-1}, one, 0},
		"one node has pulled":                       {[]int{20}, one, 1 + 8},
		"the release was repaired":                  {[]int{-1, 20}, one, 1 + 8},
		"each pull adds a node":                     {[]int{20, 20, 20}, ten, 10 + 8 + 2},
		"but not beyond 8 for each pod":             {[]int{20, 20, 20}, one, 1 + 8},
		"pulls are under way":                       {[]int{20}, Load{AtOnce: 1, Pulling: 7, Spare: 100}, 2},
		"more are under way than may be":            {[]int{20}, Load{AtOnce: 1, Pulling: 12, Spare: 100}, 0},
		"a wave is smaller":                         {[]int{20}, Load{AtOnce: 1, Wave: 3, Pulling: 1, Spare: 100}, 2},
		"little quota is to spare":                  {[]int{20}, Load{AtOnce: 1, Spare: 2}, 2},
		"a pull takes twice as long, and 10 s":      {[]int{20, 50}, one, 1 + 8},
		"it takes longer":                           {[]int{20, 51}, one, 1 + 4},
		"and so does the next":                      {[]int{20, 51, 51}, one, 1 + 2},
		"a quick pull does not undo the back-off":   {[]int{20, 51, 20}, one, 1 + 4},
		"a later pull fails":                        {[]int{20, -1}, one, 0},
		"it fails twice, and then another succeeds": {[]int{20, -1, -1, 20}, one, 1 + 4},
	} {
		if got := pullsOf(tc.pulls...).Places(tc.load); got != tc.want {
			t.Errorf("%s: %d nodes, want %d", name, got, tc.want)
		}
	}
}

func TestPullsThatBeganBeforeTheTroubleDoNotCount(t *testing.T) {
	t.Parallel()
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	load := Load{AtOnce: 1, Spare: 100}

	slow := pullsOf(20)
	for range 8 {
		slow.Pulled(at(180), at(20))
	}
	if got := slow.Places(load); got != 1+4 {
		t.Errorf("after 8 slow pulls at the same time: %d nodes, want one back-off to 5", got)
	}
	throttled := pullsOf(20, -5)
	throttled.Pulled(at(40), at(20))
	if got := throttled.Places(load); got != 0 {
		t.Errorf("a pull that was under way at the failure lets %d nodes pull", got)
	}
}

// A pull costs at most 2 units.
func TestTheScarcestAccountLimitsThePullsToSpare(t *testing.T) {
	t.Parallel()
	use := func(image core.Image, accounts ...core.AccountID) engine.ImageUse {
		return engine.ImageUse{Image: image, Accounts: accounts}
	}
	proxy := use("proxy", "hub")
	alwaysProxy := proxy
	alwaysProxy.Always = true
	accounts := []engine.View{{Account: "hub", Unclaimed: 12}, {Account: "quay", Unclaimed: 5}}
	for name, tc := range map[string]struct {
		next []engine.ImageUse
		want int
	}{
		"one new image":                   {[]engine.ImageUse{use("app", "hub")}, 6},
		"two new images":                  {[]engine.ImageUse{use("app", "hub"), use("init", "hub")}, 3},
		"a sidecar that runs already":     {[]engine.ImageUse{use("app", "hub"), proxy}, 6},
		"that sidecar with Always":        {[]engine.ImageUse{use("app", "hub"), alwaysProxy}, 3},
		"either of two accounts may pay":  {[]engine.ImageUse{use("app", "hub", "quay")}, 2},
		"an account that is not seen yet": {[]engine.ImageUse{use("app", "ghcr")}, 0},
		"a registry without a budget":     {[]engine.ImageUse{use("app")}, engine.Unbounded},
	} {
		if got := SparePulls(tc.next, []engine.ImageUse{proxy}, accounts); got != tc.want {
			t.Errorf("%s: %d nodes, want %d", name, got, tc.want)
		}
	}
}

func TestANodePullsAboutOneDownloadBeforeItsTurn(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		download  int
		steps     []int // seconds from each deletion to the next cycle
		isGuessed bool
		want      int
	}{
		"no step is known":                         {download: 200, want: 1},
		"nor is the order":                         {download: 200, isGuessed: true, want: 1},
		"a small image and a slow start":           {download: 2, steps: []int{300}, want: 1},
		"the same in a guessed order":              {download: 2, steps: []int{300}, isGuessed: true, want: 1},
		"a small image and a quick start":          {download: 2, steps: []int{5}, want: 1},
		"a guessed order adds 30 s, or 6 pods":     {download: 2, steps: []int{5}, isGuessed: true, want: 7},
		"2 steps are too short for the download":   {download: 20, steps: []int{8}, want: 3},
		"the starts have become slow":              {download: 20, steps: []int{8, 300}, want: 1},
		"a pause of the rollout is soon forgotten": {download: 20, steps: []int{3600, 8}, want: 3},
	} {
		a := pullsOf(tc.download)
		now := time.Unix(1000, 0)
		a.Asked(now, 1)
		for _, step := range tc.steps {
			a.Deleted(now)
			now = now.Add(time.Duration(step) * time.Second)
			a.Asked(now, 1)
		}
		if got := a.Lead(1, tc.isGuessed); got != tc.want {
			t.Errorf("%s: a lead of %d pods, want %d", name, got, tc.want)
		}
	}
}

// Three pods are replaced at a time, a second apart, and each takes 60 s. That one turn follows another deletion by a second says nothing.
func TestPodsThatAreReplacedSideBySideDoNotShortenTheStep(t *testing.T) {
	t.Parallel()
	a := pullsOf(20)
	for _, second := range []int64{100, 101, 102, 160, 161, 162} {
		a.Asked(time.Unix(second, 0), 3)
		a.Deleted(time.Unix(second, 0))
		if got := a.Lead(3, false); got != 3 {
			t.Errorf("at %d s: a lead of %d pods, want the next 3", second, got)
		}
	}
}
