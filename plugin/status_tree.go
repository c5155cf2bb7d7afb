package plugin

import (
	"context"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/status/tree"
	"github.com/pullpace/pace/plugin/view"
)

// showTree shows a workload or a node pool node by node. With watch, it does so until all is ready.
func showTree(ctx context.Context, s *cli.Session, c *cluster.Cluster, o *statusOptions) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	const remark = "nothing was changed"
	reader := tree.NewReader(s, c, o.target)
	read, err := reader.Open(ctx)
	if err != nil {
		return s.StoppedWatching(ctx, remark, err)
	}
	// A wide tree may be longer than the terminal, and a dumb terminal cannot move its cursor.
	redraws := o.watch && o.out == "table" && s.Env.Terminal && s.Env.Vars["TERM"] != "dumb"
	screen := cli.LiveScreen{S: s}
	var shown view.Tree
	frames := 0
	err = s.Every(ctx, cli.RedrawEvery, func() (bool, error) {
		reader.Refresh(ctx)
		tree, err := read()
		reader.AddLost(ctx, &tree)
		switch {
		case err != nil:
		case redraws:
			err = screen.DrawTree(tree)
		case !shown.Same(tree):
			s.Separator(o.out, frames)
			err = cli.Show(s, o.out, tree, view.TreePage)
			shown = tree
			frames++
		}
		if err != nil || !o.watch {
			return true, err
		}
		return tree.State == view.Done, cli.ExitIf(nil, tree.State == view.Failed, cli.ExitError)
	})
	return s.StoppedWatching(ctx, remark, err)
}
