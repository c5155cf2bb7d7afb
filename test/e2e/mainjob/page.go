//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/test/e2e/stage"
)

// A pageStep is a command in a page of the manual, with the output that the page shows for it.
type pageStep struct {
	command string
	shown   string
}

// pageSteps returns the commands of all console blocks. Each must begin with a prompt, so that none is left out unnoticed.
func pageSteps(page string) ([]pageStep, error) {
	var steps []pageStep
	for _, rest := range strings.Split(page, "```console\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		if !strings.HasPrefix(block, "$ ") {
			return nil, fmt.Errorf("this block does not begin with a prompt:\n%s", block)
		}
		for _, step := range strings.Split("\n"+block, "\n$ ")[1:] {
			command, shown, _ := strings.Cut(step, "\n")
			steps = append(steps, pageStep{command: command, shown: shown})
		}
	}
	return steps, nil
}

// varying matches what differs between two runs.
var varying = regexp.MustCompile(strings.Join([]string{
	`\b\d\d:\d\d(:\d\d)?\b`,             // a time of day
	`\b(\d+(\.\d+)?(ms|[hms]))+\b`,      // an age, such as 1m30s
	`(\b\d+ (second|minute|hour)s? ?)+`, // a duration in words
	`\bnode-\d+\b`,                      // the scheduler's choice
	`-[0-9a-f]{16}\b`,                   // the suffix of a pre-pull pod
}, "|"))

// progress matches the lines that a simulation writes to standard error if it takes some seconds, as on a busy machine.
var progress = regexp.MustCompile(`(?m)^\S+: (running for |the full answer can take ).*\n`)

// isShownBy reports whether a command printed what the page shows. Line breaks may differ, and a line of three dots stands for any
// text. If the page shows nothing, any output will do.
func (p pageStep) isShownBy(printed string) bool {
	steady := func(text string) string {
		return varying.ReplaceAllString(strings.Join(strings.Fields(text), " "), "*")
	}
	if strings.TrimSpace(p.shown) == "" {
		return true
	}
	parts := strings.Split("\n"+p.shown+"\n", "\n...\n")
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(steady(part))
	}
	return regexp.MustCompile(`\A` + strings.Join(parts, `.*`) + `\z`).MatchString(steady(progress.ReplaceAllString(printed, "")))
}

// onlyLooks reports whether the command shows a state that takes some seconds to come about. A reader would repeat it.
func (p pageStep) onlyLooks() bool {
	return regexp.MustCompile(`^kubectl (get|pace (status|explain|doctor))\b`).MatchString(p.command)
}

// An expectation is what the text of a page says about a command, beyond its output.
type expectation struct {
	exitCode int
	// after, if set, checks the cluster once the command has run.
	after func(context.Context) error
}

// A reader runs the commands of a page as they stand, in the root of the repository.
type reader struct {
	stage *stage.Stage
	page  string
	// registries carries the plugin's requests to registries, none of which leaves the test.
	registries http.RoundTripper
	// expectations has an entry for each command that needs one.
	expectations map[string]expectation
}

// looksFor is how long a reader repeats a command that only looks.
const looksFor = 90 * time.Second

func (r reader) follow(ctx context.Context) error {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return err
	}
	page, err := os.ReadFile(filepath.Join(tree.Root, r.page))
	if err != nil {
		return err
	}
	steps, err := pageSteps(string(page))
	if err != nil {
		return err
	}
	for command := range r.expectations {
		if !strings.Contains(string(page), "\n$ "+command+"\n") {
			return fmt.Errorf("%s lacks the command %s", r.page, command)
		}
	}
	authority := filepath.Join(r.stage.Cluster.LogsDir(), "registry-ca.pem")
	if err := os.WriteFile(authority, r.stage.Registry.CA().PEM(), 0o600); err != nil {
		return err
	}
	proxy, stop, err := proxyTo(r.stage, r.registries)
	if err != nil {
		return err
	}
	defer stop()
	shell := terminal{folder: tree.Root, authority: authority, env: append(r.stage.Command(ctx).Env,
		"HTTPS_PROXY="+proxy, "NO_PROXY="+apiServer(r.stage), "SSL_CERT_FILE="+authority, "DOCKER_CONFIG="+r.stage.Cluster.LogsDir())}

	// All steps run even if one prints something else, so that one run shows all that the page must change.
	var differences []error
	for _, step := range steps {
		expected := r.expectations[step.command]
		printed, code := shell.read(ctx, step)
		fmt.Printf("$ %s\n%s", step.command, printed)
		if code != expected.exitCode {
			differences = append(differences, fmt.Errorf("%s exits with code %d, want %d", step.command, code, expected.exitCode))
		}
		if !step.isShownBy(printed) {
			differences = append(differences, fmt.Errorf("%s shows another output for %s", r.page, step.command))
		}
		if expected.after == nil {
			continue
		}
		if err := expected.after(ctx); err != nil {
			return errors.Join(append(differences, fmt.Errorf("after %s: %w", step.command, err))...)
		}
	}
	return errors.Join(differences...)
}

// A terminal is the shell of a reader.
type terminal struct {
	folder string
	env    []string
	// authority is the file with the test registry's CA. A reader's registry has a public certificate.
	authority string
}

// read returns the output and the exit code of a step.
func (t terminal) read(ctx context.Context, step pageStep) (printed string, code int) {
	if !step.onlyLooks() {
		return t.run(ctx, step.command)
	}
	looking, cancel := context.WithTimeout(ctx, looksFor)
	defer cancel()
	_ = stage.Poll(looking, "the page's output", func(context.Context) (bool, string, error) { // the caller reports the difference
		printed, code = t.run(ctx, step.command)
		return step.isShownBy(printed), "", nil
	})
	return printed, code
}

func (t terminal) run(ctx context.Context, command string) (printed string, code int) {
	command = strings.Replace(command, "kubectl pace install", "kubectl pace install --ca-bundle "+t.authority, 1)
	bash := exec.CommandContext(ctx, "bash", "-c", command)
	bash.Dir = t.folder
	bash.Env = t.env
	bash.WaitDelay = slack
	out, err := bash.CombinedOutput()
	if bash.ProcessState == nil {
		return err.Error(), -1
	}
	return string(out), bash.ProcessState.ExitCode()
}
