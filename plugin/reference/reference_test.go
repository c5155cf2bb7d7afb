package reference

import (
	"bytes"
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	"github.com/pullpace/pace/plugin"
)

var update = flag.Bool("update", false, "rewrite docs/reference/cli.md")

const page = "../../docs/reference/cli.md"

// The page must be what the program says now.
func TestPageIsCurrent(t *testing.T) {
	t.Parallel()
	var got bytes.Buffer
	if err := Write(&got, plugin.New(plugin.Env{Args: []string{"kubectl-pace"}})); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(page, got.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("run go test ./plugin/reference -update (-page +program)\n%s", diff)
	}
}

func TestEveryFlagIsNamedWithItsCommandAndDescribed(t *testing.T) {
	t.Parallel()
	root := plugin.New(plugin.Env{Args: []string{"kubectl-pace"}})
	var got strings.Builder
	if err := Write(&got, root); err != nil {
		t.Fatal(err)
	}
	for _, cmd := range below(root) {
		_, rest, _ := strings.Cut(got.String(), "## "+cmd.CommandPath()+"\n")
		section, _, _ := strings.Cut(rest, "\n## ")
		cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			_, usage := pflag.UnquoteUsage(f)
			if !f.Hidden && (!strings.Contains(section, "--"+f.Name) || !strings.Contains(got.String(), usage)) {
				t.Errorf("the page lacks --%s of %s", f.Name, cmd.CommandPath())
			}
		})
	}
}
