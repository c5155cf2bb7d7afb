package main

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pullpace/pace/test/demo/progress"
)

func TestTheDemoPlaysWhatTheMachineAllows(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		canStartCluster bool
		args            []string
		parts           []string
		namesSudo       bool
	}{
		"root":           {canStartCluster: true, parts: []string{"simulated", "real"}},
		"no root":        {parts: []string{"simulated"}, namesSudo: true},
		"only simulated": {args: []string{"-simulated"}, parts: []string{"simulated"}},
	} {
		var said strings.Builder
		var played []string
		play := func(_ context.Context, _ *progress.Output, program string, _ []string) error {
			played = append(played, filepath.Base(program))
			return nil
		}
		d := demo{out: progress.New(&said), canStartCluster: tc.canStartCluster, play: play}
		if err := d.run(t.Context(), tc.args); err != nil || !slices.Equal(played, tc.parts) {
			t.Errorf("%s: played %q with error %v, want %q", name, played, err, tc.parts)
		}
		if strings.Contains(said.String(), `sudo -H env "PATH=$PATH" make demo`) != tc.namesSudo {
			t.Errorf("%s: the demo says %q", name, said.String())
		}
	}
}
