package engineworld

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/quota"
)

// Run plays the scenarios of a file. Every command takes key=value arguments:
//
//	world [slots=N] [scheduler=firstfit] [write=D] [bind=D] [rtt=D]
//	limiter name= type=rolling|fixed|bucket|sliding limit= window= [phase=] [reserve=PERCENT]
//	        [rollback-need=N] [foreign-every=D] [counts-denied] [silent] [egress=]
//	        [windowless] [late=D] (headers without a window; headers that lag, not for a bucket)
//	        [heads-charge] (a probe costs a unit, and gets a 429 where none is left)
//	image name= account=(a,b) [manifests=1] [pull=3s] [unshaped]
//	nodes count= [egress=] [zone=] [of=] [hold=D] [at=]   (of= is a group that holds these nodes)
//	warm image= count= [from=N]
//	group name= pods= images=(a,b) [class=rollout] [namespace=default] [lane=] [weight=] [canary=] [wave=] [by=]
//	        [init=D] [stuck=D] [hold=D] [more=N] [ungated] [whole] [pinned] [at=]
//	scale name= by=N [every=D for=D] [at=] override name= [now] [at=]
//	limit account= value= [at=]           foreign account= units= [at=]
//	headers account= [at=] [for=]         (the registry sends no headers)
//	outage account= [at=] [for=]          (no answer to probes; pulls still work)
//	pause account=|group= [at=] [for=]    crash [at=] [for=] [lost]
//	fail [account=] [image=] [node=] [class=Reset] [kind=] [wait=D] [heads] [at=] [for=]
//	        (attempts for that account, image or node fail; with heads also the account's probes)
//	recreate name= [at=]                  resume account= [at=]
//	run until=D                           until all pods are done and nothing else is planned, at most until D
//	expect                                with lines `name op expression`; values has the names
//	show holds|releases|namespaces|accounts|breakers [span=D]
//
// Times count from the start of the world.
func Run(t *testing.T, path string) {
	w := New()
	datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
		a := args{pos: d.Pos, list: slices.Clone(d.CmdArgs)}
		if d.Cmd == "world" {
			w = New()
		}
		out, err := commands{w}.command(t, d, a)
		if err != nil {
			t.Fatalf("%s: %s: %v", d.Pos, d.Cmd, err)
		}
		return out
	})
}

func (w commands) command(t *testing.T, d *datadriven.TestData, a args) (string, error) {
	switch d.Cmd {
	case "run":
		w.run(a.span("until", 48*time.Hour))
		return w.summary(), nil
	case "expect":
		broken, err := w.expect(d.Input)
		if broken != "" {
			t.Errorf("%s: %s", d.Pos, broken)
		}
		return "ok\n", err
	case "show":
		return w.show(a), nil
	case "world":
		w.slots, w.firstFit = a.int("slots", 0), a.text("scheduler", "") == "firstfit"
		w.write, w.bind, w.rtt = a.span("write", w.write), a.span("bind", w.bind), a.span("rtt", w.rtt)
		return "", nil
	}
	return "", w.execute(d.Cmd, a)
}

// execute carries out a command, now or at its time.
func (w commands) execute(cmd string, a args) error {
	act, err := w.action(cmd, a)
	if err != nil {
		return err
	}
	if start := a.span("at", 0); start > 0 {
		w.pendingActions++
		w.runAt(start, func() { w.pendingActions--; act() })
		return nil
	}
	act()
	return nil
}

// action returns what a command does when its time has come.
func (w commands) action(cmd string, a args) (func(), error) {
	switch cmd {
	case "limiter":
		return w.limiterAction(a)
	case "image":
		return func() { w.addImage(a) }, nil
	case "group":
		return w.groupAction(a)
	case "nodes":
		return func() { w.addNodes(a) }, nil
	case "warm":
		return func() { w.warm(core.Image(a.text("image", "")), a.int("from", 0), a.int("count", 0)) }, nil
	case "crash":
		return func() { w.crash(a.span("for", 0), !a.has("lost")) }, nil
	case "fail":
		return w.failAction(a), nil
	case "pause":
		return func() { w.pause(a, true); w.undoLater(a, func() { w.pause(a, false) }) }, nil
	}
	if r := w.registries[core.AccountID(a.text("account", ""))]; r != nil {
		return w.registryAction(cmd, a, r)
	}
	if g := a.text("name", ""); cmd == "recreate" {
		return func() { w.recreate(w.groupNamed(g)) }, nil
	}
	if g := a.text("name", ""); cmd == "scale" || cmd == "override" {
		return func() { w.groupCommand(cmd, a, w.groupNamed(g)) }, nil
	}
	return nil, fmt.Errorf("unknown command or account")
}

func (w commands) registryAction(cmd string, a args, r *registry) (func(), error) {
	switch cmd {
	case "limit":
		return func() { r.limiter.setLimit(int64(a.int("value", 0))) }, nil
	case "foreign":
		return func() { w.chargeForeign(r, a.int("units", 1)) }, nil
	case "headers":
		return func() { r.silent = true; w.undoLater(a, func() { r.silent = false }) }, nil
	case "resume":
		return func() { w.resume(r) }, nil
	case "outage":
		return func() { r.down = true; w.undoLater(a, func() { r.down = false }) }, nil
	}
	return nil, fmt.Errorf("unknown command for an account")
}

// undoLater calls undo after the time in the argument `for`, if there is one.
func (w commands) undoLater(a args, undo func()) {
	if d := a.span("for", 0); d > 0 {
		w.pendingActions++
		w.after(d, func() { w.pendingActions--; undo() })
	}
}

func (w commands) limiterAction(a args) (func(), error) {
	l, err := newLimiter(a.text("type", "rolling"), int64(a.int("limit", 0)), a.span("window", 0), a.span("phase", 0))
	if err != nil {
		return nil, err
	}
	id := core.AccountID(a.text("name", ""))
	need := a.int("rollback-need", 0)
	r := &registry{limiter: l, kind: a.text("type", "rolling"), countsDenied: a.has("counts-denied"), silent: a.has("silent"),
		foreignEvery: a.span("foreign-every", 0), phase: a.span("phase", 0), late: a.span("late", 0), windowless: a.has("windowless"), headsCharge: a.has("heads-charge"),
		account: engine.Account{ID: id, Host: string(id), Egress: a.text("egress", ""), RollbackNeed: core.Units(need),
			Settings: quota.Settings{ReservePercent: a.int("reserve", 0), RollbackReserve: need > 0}}}
	return func() {
		w.registries[id] = r
		account := r.account
		w.observe(engine.Event{Account: &account})
		if r.foreignEvery > 0 {
			w.after(r.foreignEvery/2, func() { w.pullByOthers(r) })
		}
	}, nil
}

// pullByOthers makes somebody else pull now, and again every foreignEvery.
func (w commands) pullByOthers(r *registry) {
	w.chargeForeign(r, 1)
	w.after(r.foreignEvery, func() { w.pullByOthers(r) })
}

func (w commands) addImage(a args) {
	i := &image{name: core.Image(a.text("name", "")),
		manifests: a.int("manifests", 1), pull: a.span("pull", 3*time.Second), unshaped: a.has("unshaped")}
	for _, id := range a.values("account") {
		i.accounts = append(i.accounts, core.AccountID(id))
	}
	w.images[i.name] = i
	if !i.unshaped {
		w.observe(engine.Event{Shape: &engine.ImageShape{Image: i.name, Manifests: i.manifests}})
	}
}

func (w commands) groupAction(a args) (func(), error) {
	class, err := core.ParseClass(a.text("class", "rollout"))
	if err != nil {
		return nil, err
	}
	g := &group{initFor: a.span("init", 0), stuck: a.span("stuck", 0), hold: a.span("hold", 0), ungated: a.has("ungated"),
		Group: engine.Group{ID: core.GroupID(a.text("name", "")), Namespace: a.text("namespace", "default"), Class: class,
			Weight: a.int("weight", 0), Lane: engine.Lane(a.text("lane", "")), Pool: "all", More: a.int("more", 0), Whole: a.has("whole"), Pinned: a.has("pinned"),
			Waves: engine.Waves{By: a.text("by", ""), Size: a.int("wave", 0), Canary: a.int("canary", 0)}}}
	g.Workload = "Deployment/" + g.Namespace + "/" + string(g.ID)
	for _, name := range a.values("images") {
		img := w.images[core.Image(name)]
		if img == nil {
			return nil, fmt.Errorf("no image %q", name)
		}
		g.Images = append(g.Images, engine.ImageUse{Image: img.name, Accounts: img.accounts})
	}
	return func() { w.addGroup(g, a.int("pods", 0)) }, nil
}

func (w commands) warm(name core.Image, from, count int) {
	for _, n := range w.nodes[from : from+count] {
		n.cache[name] = true
		w.observeNode(n)
	}
}

func (w commands) groupCommand(cmd string, a args, g *group) {
	change := a.int("by", 0)
	if every := a.span("every", 0); every > 0 {
		w.arrive(g, change, every, w.now+a.span("for", every))
		return
	}
	switch {
	case cmd == "override":
		w.observe(engine.Event{Override: &engine.Override{Group: g.ID, Now: a.has("now")}})
	case change < 0:
		w.removePods(g, -change)
	default:
		w.addPods(g, change)
	}
}

// arrive adds pods now and then at each interval, until the end.
func (w commands) arrive(g *group, count int, every, end time.Duration) {
	w.addPods(g, count)
	if w.now+every <= end {
		w.pendingActions++
		w.after(every, func() { w.pendingActions--; w.arrive(g, count, every, end) })
	}
}

func (w commands) pause(a args, on bool) {
	if r := w.registries[core.AccountID(a.text("account", ""))]; r != nil {
		r.account.Paused = on
		account := r.account
		w.observe(engine.Event{Account: &account})
		return
	}
	g := w.groupNamed(a.text("group", ""))
	g.Paused = on
	seen := g.Group
	w.observe(engine.Event{Group: &seen})
}

// maxEvents ends a world that goes round in circles.
const maxEvents = 3_000_000

// run lets time pass until all pods are done and no action is planned.
func (w commands) run(until time.Duration) {
	w.requestTurn()
	for w.unfinished > 0 || w.pendingActions > 0 {
		if !w.step(until) {
			w.now = max(w.now, until)
			return
		}
		if w.ran > maxEvents {
			w.breaksRule("goes round in circles")
			return
		}
	}
}

func (w commands) show(a args) string {
	switch {
	case a.has("holds"):
		return w.report.list(false)
	case a.has("releases"):
		return w.report.list(true)
	case a.has("breakers"):
		return w.report.breakerList()
	case a.has("namespaces"):
		return w.report.namespaces(a.span("span", time.Hour))
	}
	var out strings.Builder
	for _, v := range w.report.accounts {
		fmt.Fprintf(&out, "%s grade=%s remaining=%d/%d reserved=%d ungated=%d foreign/h=%v held=%d unlimited=%v%s\n", v.Account, v.Grade,
			v.Remaining, v.Limit, v.Reserved, v.Ungated, v.ForeignPerHour, v.Held, v.Unlimited, heads(v))
	}
	return out.String()
}

// heads returns since when the engine knows that the registry charges for HEADs, for show.
func heads(v engine.View) string {
	if v.HeadsCharged.IsZero() {
		return ""
	}
	return fmt.Sprintf(" heads-charged=%v", v.HeadsCharged.Sub(epoch).Round(time.Second))
}

// expect checks lines `name op expression`. An expression is a sum of products of numbers, spans and names, such as
// `2*bound + 30s`. It returns the lines that are false. They fail the test and do not go into the golden file, where
// they could be overlooked.
func (w commands) expect(input string) (string, error) {
	values := w.values()
	var out strings.Builder
	out.WriteString(w.report.brokenRuleList())
	for line := range strings.Lines(input) {
		fields := strings.Fields(line)
		if len(fields) < 3 {
			return "", fmt.Errorf("line %q: want `name op expression`", line)
		}
		left, ok := values[fields[0]]
		if !ok {
			return "", fmt.Errorf("line %q: no value %q", line, fields[0])
		}
		right, err := evaluate(strings.Join(fields[2:], ""), values)
		if err != nil {
			return "", fmt.Errorf("line %q: %w", line, err)
		}
		if !holds(left, fields[1], right) {
			fmt.Fprintf(&out, "not %s: %v is not %s %v\n", strings.TrimSpace(line), left, fields[1], right)
		}
	}
	return out.String(), nil
}

func holds(a float64, op string, b float64) bool {
	switch op {
	case "==":
		return a == b
	case "<=":
		return a <= b
	case ">=":
		return a >= b
	}
	return false
}

func evaluate(expr string, values map[string]float64) (float64, error) {
	var sum float64
	for term := range strings.SplitSeq(expr, "+") {
		product := 1.0
		for factor := range strings.SplitSeq(term, "*") {
			f, err := atom(factor, values)
			if err != nil {
				return 0, err
			}
			product *= f
		}
		sum += product
	}
	return sum, nil
}

func atom(s string, values map[string]float64) (float64, error) {
	if v, ok := values[s]; ok {
		return v, nil
	}
	if n, err := strconv.ParseFloat(s, 64); err == nil {
		return n, nil
	}
	d, err := time.ParseDuration(s)
	if err != nil {
		return 0, fmt.Errorf("%q is no value, number or span", s)
	}
	return d.Seconds(), nil
}
