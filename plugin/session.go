package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/internal/input"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// session is what all commands of one run share.
type session struct {
	env          Env
	flags        *genericclioptions.ConfigFlags
	poolLabel    string    // the flag --pool-label, if the command has it
	lastProgress time.Time // when progressf last printed something
	simulating   progressSchedule
}

func (s *session) connect() (*cluster.Cluster, error) {
	return s.env.Connect(s.flags, cluster.Options{
		UserAgent: cluster.FieldManager + "/" + s.env.Version,
		InPod:     s.env.Vars["KUBERNETES_SERVICE_HOST"] != "",
		Warn:      func(text string) { s.notef("Warning: %s", text) },
	})
}

// withCluster returns a function for cobra's RunE that connects and then calls run.
func (s *session) withCluster(run func(context.Context, *cluster.Cluster) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, _ []string) error {
		if flag := cmd.Flag("pool-label"); flag != nil {
			s.poolLabel = flag.Value.String()
		}
		c, err := s.connect()
		if err != nil {
			return err
		}
		return run(cmd.Context(), c)
	}
}

func (s *session) style() view.Style {
	style := view.Style{Program: s.env.program(), Now: s.env.Now(), Location: s.env.Location, PoolLabel: s.poolLabel}
	if s.env.Terminal {
		style.Width, style.Color = s.env.Width(), s.env.Vars["NO_COLOR"] == "" && s.env.Vars["TERM"] != "dumb"
		if s.env.Height != nil {
			style.Height = s.env.Height()
		}
	}
	return style
}

func (s *session) notef(format string, args ...any) {
	fmt.Fprintln(s.env.Err, s.inSameCluster(view.Clean(fmt.Sprintf(format, args...))))
}

// progressf is notef, but prints at most every 5 seconds.
func (s *session) progressf(format string, args ...any) {
	if now := s.env.Now(); now.Sub(s.lastProgress) >= 5*time.Second {
		s.lastProgress = now
		s.notef(format, args...)
	}
}

func (s *session) explainError(err error) error { return cluster.Explain(err, s.env.program()) }

// readInput is readText for input that has no limit of its own.
func (s *session) readInput(file string) ([]byte, error) { return s.readText(file, input.MaxFile) }

// readText reads a file, or standard input for "-", as UTF-8 with Unix line ends. It refuses what is larger than the limit.
func (s *session) readText(file string, limit input.Size) (content []byte, err error) {
	if file == "-" {
		content, err = input.Read(s.env.In, limit)
	} else {
		content, err = s.env.ReadFile(file)
	}
	if _, tooLarge := errors.AsType[input.TooLargeError](err); tooLarge || input.Size(len(content)) > limit {
		return nil, fmt.Errorf("%s: %w", file, input.TooLargeError{Limit: limit})
	}
	if errors.Is(err, fs.ErrNotExist) && input.IsPattern(file) && !strings.Contains(file, "://") {
		return nil, fmt.Errorf("%s: this command does not expand patterns; name the file, or remove the quotes", file)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	return input.Text(content), nil
}

// every calls f now and then once per interval, until f is done or fails, or ctx ends.
func (s *session) every(ctx context.Context, interval time.Duration, f func() (done bool, err error)) error {
	tick, stop := s.env.Tick(interval)
	defer stop()
	for {
		if done, err := f(); done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick:
		}
	}
}

// runWithWatch makes run the action of cmd, and adds the flag --watch that repeats it.
func (s *session) runWithWatch(cmd *cobra.Command, run func(context.Context, *cluster.Cluster) error) {
	watch := cmd.Flags().BoolP("watch", "w", false, "refresh the output every 5 seconds until interrupted")
	cmd.RunE = s.withCluster(func(ctx context.Context, c *cluster.Cluster) error {
		return s.repeatIf(ctx, *watch, func() error { return run(ctx, c) })
	})
}

// repeatIf calls run once, or with watch every 5 seconds on a cleared screen until ctx ends.
func (s *session) repeatIf(ctx context.Context, watch bool, run func() error) error {
	between := ""
	err := s.every(ctx, 5*time.Second, func() (bool, error) {
		_, err := io.WriteString(s.env.Out, between)
		if between = "\n"; s.env.Terminal {
			between = "\x1b[H\x1b[2J" // clear the screen
		}
		if err == nil {
			err = run()
		}
		return !watch, err
	})
	if watch && ctx.Err() != nil {
		return nil
	}
	return err
}

// pollInterval is the time between two looks at something that a command waits for.
const pollInterval = 2 * time.Second

// patience says how long a command watches a change that it started.
type patience struct {
	started time.Time
	timeout time.Duration
	flag    string // the flag that sets timeout
	remark  string // what goes on in the cluster after the command ended
}

// waitUntilDone reads obj again and calls look, until the state that it returns is final or the time is over.
func (s *session) waitUntilDone(ctx context.Context, c client.Reader, obj client.Object, p patience, look func() (state string, err error)) error {
	err := s.every(ctx, pollInterval, func() (bool, error) {
		if err := c.Get(ctx, client.ObjectKeyFromObject(obj), obj); err != nil {
			return true, fmt.Errorf("checking progress: %w", err)
		}
		state, err := look()
		if err != nil {
			return true, err
		}
		return s.waitVerdict(state, p)
	})
	return s.stoppedWatching(ctx, p.remark, err)
}

// waitVerdict reports whether the wait is over, with the exit code as an error.
func (s *session) waitVerdict(state string, p patience) (bool, error) {
	switch {
	case state == view.Done:
		return true, nil
	case state == view.Failed:
		return true, &exitError{code: ExitError}
	case state == view.PausedState:
		return true, &exitError{code: ExitPaused}
	case s.env.Now().Sub(p.started) > p.timeout:
		s.notef("not done after %s %s; %s", p.flag, p.timeout, p.remark)
		return true, &exitError{code: ExitPaused}
	}
	return false, nil
}

// stoppedWatching returns err, unless the user interrupted the command. A person who does that knows what
// happened. A script gets ExitPaused.
func (s *session) stoppedWatching(ctx context.Context, remark string, err error) error {
	if ctx.Err() == nil {
		return err
	}
	s.notef("stopped watching; %s", remark)
	return exitIf(nil, !s.env.Terminal, ExitPaused)
}

// examples formats command lines for the help text. A line that starts with "#" describes the commands below it.
func (s *session) examples(lines ...string) string {
	var text strings.Builder
	for i, line := range lines {
		switch {
		case !strings.HasPrefix(line, "#"):
			line = s.env.program() + " " + line
		case i > 0:
			text.WriteString("\n")
		}
		text.WriteString("  " + line + "\n")
	}
	return strings.TrimSuffix(text.String(), "\n")
}

// output is the -o flag.
type output string

func (o *output) add(cmd *cobra.Command, byDefault string) {
	cmd.Flags().StringVarP((*string)(o), "output", "o", byDefault, "output format: table, wide, json, yaml or name")
	checkFirst(cmd, func() error {
		return oneOf("output format", cmp.Or(string(*o), "table"), "table", "wide", "json", "yaml", "name")
	})
}

func (o output) forPeople() bool { return o == "table" || o == "wide" }

// show prints a model in the format that the user chose. render prints the formats for people.
func show[M interface{ Names() []string }](s *session, o output, model M, render func(io.Writer, M, view.Style) error) error {
	switch o {
	case "json":
		return view.JSON(s.env.Out, model)
	case "yaml":
		return view.YAML(s.env.Out, model)
	case "name":
		for _, name := range model.Names() {
			if _, err := fmt.Fprintln(s.env.Out, view.Clean(name)); err != nil {
				return err
			}
		}
		return nil
	}
	style := s.style()
	style.Wide = o == "wide"
	return printPage(s, model, style, render)
}

// separator prints what stands between answer i and the one before it.
func (s *session) separator(o output, i int) {
	switch {
	case i == 0 || o == "json" || o == "name":
	case o == "yaml":
		fmt.Fprintln(s.env.Out, "---")
	default:
		fmt.Fprintln(s.env.Out)
	}
}

// showProgress prints a page on a terminal, and a line of key=value pairs elsewhere.
func showProgress[M any](s *session, model M, page, line func(io.Writer, M, view.Style) error) error {
	if s.env.Terminal {
		return printPage(s, model, s.style(), page)
	}
	return line(s.env.Out, model, s.style())
}

// dryRun is the --dry-run flag.
type dryRun string

func (d *dryRun) add(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(d), "dry-run", "none", `print the changes without making them; with "server", the API server also validates them`)
	cmd.Flags().Lookup("dry-run").NoOptDefVal = "client"
	checkFirst(cmd, func() error { return oneOf("--dry-run", string(*d), "none", "client", "server") })
}

// client returns a client whose writes the API server only checks if the user asked for --dry-run=server.
// With --dry-run=client the commands themselves write nothing.
func (d dryRun) client(c client.WithWatch) client.Client {
	if d == "server" {
		return client.NewDryRunClient(c)
	}
	return c
}

func (d dryRun) on() bool { return d != "none" }
