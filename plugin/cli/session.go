// Package cli has what all commands share: the process that they run in, exit codes, common flags, and the ways to print and to wait.
package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Session is what all commands of one run share.
type Session struct {
	Env          Env
	Flags        *genericclioptions.ConfigFlags
	PoolLabel    string    // the flag --pool-label, if the command has it
	lastProgress time.Time // when progressf last printed something
	simulating   progressSchedule
}

func (s *Session) Connect() (*cluster.Cluster, error) {
	return s.Env.Connect(s.Flags, cluster.Options{
		UserAgent: cluster.FieldManager + "/" + s.Env.Version,
		InPod:     s.Env.Vars["KUBERNETES_SERVICE_HOST"] != "",
		Warn:      func(text string) { s.Notef("Warning: %s", text) },
	})
}

// WithCluster returns a function for cobra's RunE that connects and then calls run.
func (s *Session) WithCluster(run func(context.Context, *cluster.Cluster) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		if flag := cmd.Flag("pool-label"); flag != nil {
			s.PoolLabel = flag.Value.String()
		}
		c, err := s.Connect()
		if err != nil {
			return err
		}
		return run(cmd.Context(), c)
	}
}

func (s *Session) Style() view.Style {
	style := view.Style{Program: s.Program(), Now: s.Env.Now(), Location: s.Env.Location, PoolLabel: s.PoolLabel}
	if s.Env.Terminal {
		style.Width, style.Color = s.Env.Width(), s.Env.Vars["NO_COLOR"] == "" && s.Env.Vars["TERM"] != "dumb"
		if s.Env.Height != nil {
			style.Height = s.Env.Height()
		}
	}
	return style
}

func (s *Session) Notef(format string, args ...any) {
	fmt.Fprintln(s.Env.Err, s.InSameCluster(prose.Clean(fmt.Sprintf(format, args...))))
}

// Progressf is notef, but prints at most every 5 seconds.
func (s *Session) Progressf(format string, args ...any) {
	if now := s.Env.Now(); now.Sub(s.lastProgress) >= 5*time.Second {
		s.lastProgress = now
		s.Notef(format, args...)
	}
}

// DelayProgress makes the first Progressf wait like the others, so that a quick command prints none.
func (s *Session) DelayProgress() { s.lastProgress = s.Env.Now() }

func (s *Session) ExplainError(err error) error { return cluster.Explain(err, s.Program()) }

// Examples formats command lines for the help text. A line that starts with "#" describes the commands below it.
func (s *Session) Examples(lines ...string) string {
	var text strings.Builder
	for i, line := range lines {
		switch {
		case !strings.HasPrefix(line, "#"):
			line = s.Program() + " " + line
		case i > 0:
			text.WriteString("\n")
		}
		text.WriteString("  " + line + "\n")
	}
	return strings.TrimSuffix(text.String(), "\n")
}

func NewSession(env Env) *Session {
	return &Session{Env: env, Flags: genericclioptions.NewConfigFlags(true)}
}

// Program returns what the user types to run the plugin: "kubectl pace", or the name of the file.
func (s *Session) Program() string {
	if len(s.Env.Args) == 0 {
		return "kubectl pace"
	}
	name := strings.TrimSuffix(filepath.Base(s.Env.Args[0]), ".exe")
	if command, ok := strings.CutPrefix(name, "kubectl-"); ok {
		return "kubectl " + strings.ReplaceAll(command, "-", " ")
	}
	return name
}
