package plugin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/progress"
	"github.com/pullpace/pace/plugin/view"
)

// liveRollout watches a rollout and shows how far it is: as a screen on a terminal, else as a line for each change.
type liveRollout struct {
	*rolloutOptions
	cluster     *cluster.Cluster
	watch       *progress.Watch
	started     time.Time
	readAt      time.Time    // when the accounts were read last
	heldSince   time.Time    // since when something of it waits; zero: nothing does
	shown       view.Rollout // shown last
	screenLines int          // lines of the last screen, which the next one replaces
}

// firstListsWithin is the least time for the first lists, so that even a tiny --max-wait reports a rollout that is done.
const firstListsWithin = 10 * time.Second

func (o *rolloutOptions) watch(ctx context.Context, c *cluster.Cluster, w workload) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l := &liveRollout{rolloutOptions: o, cluster: c, started: o.s.env.Now()}
	// The first lists are retried until they succeed, so --max-wait must end them too.
	giveUp := time.AfterFunc(max(o.maxWait, firstListsWithin), cancel)
	if w.argo != nil {
		l.watch, err = progress.StartArgo(ctx, c.Client, w.argo)
	} else {
		l.watch, err = progress.Start(ctx, c.Client, w.Deployment)
	}
	if !giveUp.Stop() {
		o.s.notef("%s and its pods could not be listed within --max-wait %s; %s", o.target, o.maxWait, l.stillRunning())
		return &exitError{code: ExitPaused}
	}
	if err != nil {
		return o.s.stoppedWatching(ctx, l.stillRunning(), err)
	}
	if o.s.env.Terminal {
		if keys, restore, err := o.s.env.Keys(); err == nil {
			defer restore()
			return l.run(ctx, keys)
		}
	}
	return l.run(ctx, nil)
}

// stillRunning says how to watch the rollout again.
func (l *liveRollout) stillRunning() string {
	return "the rollout continues: " + l.s.env.program() + shell.Command(" rollout %s --follow -n %s", l.target, l.cluster.Namespace)
}

// run shows every change until the rollout ends. On a terminal it draws at most twice a second.
func (l *liveRollout) run(ctx context.Context, keys <-chan byte) error {
	tick, stop := l.s.env.Tick(500 * time.Millisecond)
	defer stop()
	changed := l.watch.Changed
	for {
		done, err := l.update(ctx)
		if done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return l.s.stoppedWatching(ctx, l.stillRunning(), ctx.Err())
		case <-changed:
			if l.s.env.Terminal {
				changed = nil // no further change until the next tick
			}
		case <-tick:
			changed = l.watch.Changed
		case key := <-keys:
			if quit := l.press(ctx, key, keys); quit {
				return nil
			}
		}
	}
}

// update shows the current state, and reports whether the rollout has ended.
func (l *liveRollout) update(ctx context.Context) (bool, error) {
	world, ok := l.watch.World()
	if !ok {
		return true, fmt.Errorf("%s was deleted", l.target)
	}
	now := l.s.env.Now()
	world.Accounts = l.shown.Accounts
	if now.Sub(l.readAt) >= 10*time.Second {
		l.readAt = now
		// A user who may not read PullBudgets sees no accounts.
		if rows, err := accountsFor(ctx, l.cluster.Client, world.Deployment, now); err == nil {
			world.Accounts = view.Each(rows, cluster.Account)
		}
	}
	r := world.State(now)
	r.Started, r.HeldMax, r.Log = l.started, l.shown.HeldMax, l.shown.Log
	if r.New.Held == 0 && !r.Steps.Held() {
		l.heldSince = time.Time{}
	} else {
		l.heldSince = cmp.Or(l.heldSince, now)
		r.HeldMax = max(r.HeldMax, now.Sub(l.heldSince))
	}
	r.Message = l.s.inSameCluster(r.Message)
	if err := l.show(r); err != nil {
		return true, err
	}
	return l.s.waitVerdict(r.State, patience{started: l.started, timeout: l.maxWait, flag: "--max-wait", remark: l.stillRunning()})
}

// show draws the screen, or prints a line if something changed. The screen lists the last 4 changes of the state.
func (l *liveRollout) show(r view.Rollout) error {
	before := l.shown
	if before.State != "" && (before.State != r.State || before.Reason != r.Reason) {
		entry := r.At.In(l.s.env.Location).Format("15:04:05") + " " + r.State
		if r.Reason != "" {
			entry += ": " + r.Reason
		}
		r.Log = append(r.Log, entry)
		r.Log = r.Log[max(len(r.Log)-4, 0):]
	}
	l.shown = r
	switch {
	case l.s.env.Terminal:
		return l.draw(r)
	case before.Same(r):
		return nil
	}
	return view.RolloutLine(l.s.env.Out, r, l.s.style())
}

// draw replaces the last screen. A terminal that sends single keys needs \r\n at the end of a line.
func (l *liveRollout) draw(r view.Rollout) error {
	var screen bytes.Buffer
	style := l.s.style()
	if err := errors.Join(view.RolloutScreen(&screen, r, style), view.Keys(&screen, style)); err != nil {
		return err
	}
	var out strings.Builder
	if l.screenLines > 0 {
		fmt.Fprintf(&out, "\x1b[%dA", l.screenLines)
	}
	l.screenLines = 0
	for line := range strings.Lines(screen.String()) {
		out.WriteString("\x1b[2K" + view.Cut(strings.TrimSuffix(line, "\n"), style.Width) + "\r\n")
		l.screenLines++
	}
	_, err := io.WriteString(l.s.env.Out, out.String()+"\x1b[J") // clear what is left of a longer screen
	return err
}

// press does what a key stands for. quit is true if the user wants to stop watching.
func (l *liveRollout) press(ctx context.Context, key byte, keys <-chan byte) (quit bool) {
	world, exists := l.watch.World()
	switch {
	case key == 'q' || key == 3: // Ctrl-C is a key like any other here, not a signal
		l.notef("stopped watching; %s", l.stillRunning())
		return true
	case key == 'e' && exists:
		l.printExplanation(ctx)
	case key == 'u' && exists:
		var err error
		if world.Argo != nil {
			err = cluster.UndoArgo(ctx, l.cluster.Client, world.Argo)
		} else {
			err = cluster.Undo(ctx, l.cluster.Client, world.Deployment)
		}
		if err != nil {
			l.notef("not undone: %v", l.s.explainError(err))
		} else {
			l.notef("rolled back to the previous revision")
		}
	case key == 'r':
		l.release(ctx, keys)
	}
	return false
}

// notef prints a remark that stays: the next screen is drawn below it.
func (l *liveRollout) notef(format string, args ...any) {
	l.screenLines = 0
	fmt.Fprintf(l.s.env.Out, "%s\r\n", l.s.inSameCluster(view.Clean(fmt.Sprintf(format, args...))))
}

func (l *liveRollout) printExplanation(ctx context.Context) {
	_, e, err := l.s.explainTarget(ctx, l.cluster, l.target)
	if err != nil {
		l.notef("%v", l.s.explainError(err))
		return
	}
	var page bytes.Buffer
	_ = view.ExplanationPage(&page, e.Explanation, l.s.style()) // writing to a buffer cannot fail
	l.screenLines = 0
	_, _ = io.WriteString(l.s.env.Out, strings.ReplaceAll(l.s.inSameCluster(page.String()), "\n", "\r\n"))
}

// release asks for a reason and releases all pods of the rollout.
func (l *liveRollout) release(ctx context.Context, keys <-chan byte) {
	reason, _ := term.NewTerminal(keyReader{l.s.env.Out, ctx, keys}, "Reason for expediting this rollout: ").ReadLine()
	if strings.TrimSpace(reason) == "" {
		l.notef("not expedited: no reason was given")
		return
	}
	o := &releaseOptions{orderOptions: orderOptions{s: l.s, verb: "release", reason: reason, dry: "none"}}
	if err := o.releaseOne(ctx, l.target); err != nil {
		l.notef("not expedited: %v", l.s.explainError(err))
		return
	}
	l.notef("expedite requested: %s", reason)
}

// keyReader makes the keys of a terminal a Reader, for term.Terminal to edit a line.
type keyReader struct {
	io.Writer
	ctx  context.Context
	keys <-chan byte
}

func (r keyReader) Read(b []byte) (int, error) {
	const escape, interrupt = 27, 3
	select {
	case <-r.ctx.Done():
		return 0, r.ctx.Err()
	case b[0] = <-r.keys:
		if b[0] == escape { // give the line up, as with Ctrl-C
			b[0] = interrupt
		}
		return 1, nil
	}
}
