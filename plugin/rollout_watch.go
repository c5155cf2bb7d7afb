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

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cli/order"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/cluster/progress"
	"github.com/pullpace/pace/plugin/status/explain"
	"github.com/pullpace/pace/plugin/view"
)

// liveRollout watches a rollout and shows how far it is: as a tree on a terminal, else as a line for each change.
type liveRollout struct {
	*rolloutOptions
	cluster   *cluster.Cluster
	watch     *progress.Watch
	follower  *follower
	heldSince time.Time    // since when something of it waits; zero: nothing does
	shown     view.Rollout // shown last
}

// firstListsWithin is the least time for the first lists, so that even a tiny --max-wait reports a rollout that is done.
const firstListsWithin = 10 * time.Second

func (o *rolloutOptions) watch(ctx context.Context, c *cluster.Cluster, w *cluster.Workload) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	l := &liveRollout{rolloutOptions: o, cluster: c, follower: o.newFollower(ctx, c, w)}
	// The first lists are retried until they succeed, so --max-wait must end them too.
	giveUp := time.AfterFunc(max(o.maxWait, firstListsWithin), cancel)
	l.watch, err = progress.Start(ctx, c.Client, w)
	if err == nil && o.s.Env.Terminal { // lines of key=value pairs say nothing of nodes
		err = l.follower.reader.WatchNodes(ctx)
	}
	if !giveUp.Stop() {
		o.s.Notef("%s and its pods could not be listed within --max-wait %s; %s", o.Target, o.maxWait, l.follower.patience.Remark)
		return &cli.CodeError{Code: cli.ExitPaused}
	}
	if err != nil {
		return l.follower.stopped(ctx, err)
	}
	if o.s.Env.Terminal {
		if keys, restore, err := o.s.Env.Keys(); err == nil {
			defer restore()
			return l.run(ctx, keys)
		}
	}
	return l.run(ctx, nil)
}

// run shows every change until the rollout ends. On a terminal it draws at most twice a second.
func (l *liveRollout) run(ctx context.Context, keys <-chan byte) error {
	tick, stop := l.s.Env.Tick(cli.RedrawEvery)
	defer stop()
	changed := l.watch.Changed
	for {
		done, err := l.update(ctx)
		if done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return l.follower.stopped(ctx, ctx.Err())
		case <-changed:
			if l.s.Env.Terminal {
				changed = nil // no further change until the next tick
			}
		case <-tick:
			changed = l.watch.Changed
		case key := <-keys:
			if quit := l.press(ctx, key, keys); quit {
				return &cli.CodeError{Code: cli.ExitPaused}
			}
		}
	}
}

// update shows the current state, and reports whether the rollout has ended.
func (l *liveRollout) update(ctx context.Context) (bool, error) {
	world, ok := l.watch.World()
	if !ok {
		return true, fmt.Errorf("%s was deleted", l.Target)
	}
	l.follower.reader.Refresh(ctx)
	tree := l.follower.reader.OfRollout(ctx, world)
	r, now := tree.Rollout, tree.At
	r.HeldMax = l.shown.HeldMax
	if r.New.Held == 0 && !r.Steps.Held() && r.HeldDeletion == nil {
		l.heldSince = time.Time{}
	} else {
		l.heldSince = cmp.Or(l.heldSince, now)
		r.HeldMax = max(r.HeldMax, now.Sub(l.heldSince))
	}
	if !l.s.Env.Terminal { // the screen does this for its whole page
		r.Message = l.s.InSameCluster(r.Message)
	}
	if err := l.show(tree); err != nil {
		return true, err
	}
	return l.follower.verdict(tree, world.Workload.Object)
}

// show draws the tree, or prints a line and sentences if something changed.
func (l *liveRollout) show(tree view.Tree) error {
	before := l.shown
	l.shown = *tree.Rollout
	if l.s.Env.Terminal {
		return l.draw(tree)
	}
	defer l.follower.narrate(tree)
	if before.Same(l.shown) {
		return nil
	}
	return view.RolloutLine(l.s.Env.Out, l.shown, l.s.Style())
}

// draw draws the tree, and below it the keys.
func (l *liveRollout) draw(tree view.Tree) error {
	var page strings.Builder
	style := l.s.Style()
	if style.Height > 0 {
		style.Height--
	}
	if err := errors.Join(view.TreePage(&page, tree, style), view.Keys(&page, style)); err != nil {
		return err
	}
	return l.follower.screen.Draw(page.String())
}

// press does what a key stands for. quit is true if the user wants to stop watching.
func (l *liveRollout) press(ctx context.Context, key byte, keys <-chan byte) (quit bool) {
	world, exists := l.watch.World()
	switch {
	case key == 'q' || key == 3: // Ctrl-C is a key like any other here, not a signal
		l.notef("stopped watching; %s", l.follower.patience.Remark)
		return true
	case key == 'e' && exists:
		l.printExplanation(ctx)
	case key == 'u' && exists:
		if err := cluster.Undo(ctx, l.cluster.Client, world.Workload); err != nil {
			l.notef("not undone: %v", l.s.ExplainError(err))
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
	l.follower.screen.Keep()
	fmt.Fprintf(l.s.Env.Out, "%s\r\n", l.s.InSameCluster(prose.Clean(fmt.Sprintf(format, args...))))
}

func (l *liveRollout) printExplanation(ctx context.Context) {
	_, e, err := explain.Target(ctx, l.s, l.cluster, l.Target)
	if err != nil {
		l.notef("%v", l.s.ExplainError(err))
		return
	}
	var page bytes.Buffer
	_ = view.ExplanationPage(&page, e.Explanation, l.s.Style()) // writing to a buffer cannot fail
	l.follower.screen.Keep()
	_, _ = io.WriteString(l.s.Env.Out, strings.ReplaceAll(l.s.InSameCluster(page.String()), "\n", "\r\n"))
}

// release asks for a reason and releases all pods of the rollout.
func (l *liveRollout) release(ctx context.Context, keys <-chan byte) {
	reason, _ := term.NewTerminal(keyReader{l.s.Env.Out, ctx, keys}, "Reason for expediting this rollout: ").ReadLine()
	if strings.TrimSpace(reason) == "" {
		l.notef("not expedited: no reason was given")
		return
	}
	o := &releaseOptions{Options: order.Options{Session: l.s, Verb: "release", Reason: reason, DryRun: "none"}}
	if err := o.releaseOne(ctx, l.Target); err != nil {
		l.notef("not expedited: %v", l.s.ExplainError(err))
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
