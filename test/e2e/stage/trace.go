//go:build linux

package stage

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"

	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/trace"
)

// Enforcing returns the install flags that make Pace hold pods and keep a trace of its decisions.
// The trace has room for a whole suite. PACE_INSTALL_FLAGS adds flags, to run a suite on another installation.
func Enforcing() []string {
	return append([]string{"--enforce", "--trace", "128Mi"}, strings.Fields(os.Getenv("PACE_INSTALL_FLAGS"))...)
}

// Replayed lets the plugin repeat all decisions that the controller has taken since it became
// leader. It returns an error unless they are the same, byte for byte.
func (l *Lab) Replayed(ctx context.Context) (view.Replay, error) {
	var replay view.Replay
	trace := l.Kubectl(ctx, "pace", "simulate", "record", "--decisions")
	if trace.Code != 0 {
		return replay, fmt.Errorf("recording: %s", trace)
	}
	file, err := keepTrace(l.Cluster.LogsDir(), "decisions", trace.Stdout)
	if err != nil {
		return replay, err
	}
	out := l.Kubectl(ctx, "pace", "simulate", "replay", file, "-o", "json")
	if err := json.Unmarshal([]byte(out.Stdout), &replay); err != nil {
		return replay, fmt.Errorf("replaying: %w\n%s", err, out)
	}
	switch {
	case out.Code != 0:
		return replay, fmt.Errorf("replaying: %s", l.Kubectl(ctx, "pace", "simulate", "replay", file))
	case replay.Decisions == 0 || replay.Starts == 0:
		return replay, fmt.Errorf("the trace proves nothing: %d decisions, %d starts", replay.Decisions, replay.Starts)
	case replay.Ended != "":
		return replay, fmt.Errorf("the trace ended: %s", replay.Ended)
	}
	return replay, nil
}

// Recorded saves the controller's decisions beside the logs and returns where, or why it could not.
func (l *Lab) Recorded(ctx context.Context, name string) string {
	file, err := l.KeepDecisions(ctx, name)
	if err != nil {
		return err.Error() + "\n"
	}
	return "the trace of the controller: " + file + "\n"
}

// keepTrace writes a trace beside the logs, which are kept when something fails.
func keepTrace(folder, name, text string) (string, error) {
	file, err := os.CreateTemp(folder, name+"-*.jsonl")
	if err != nil {
		return "", fmt.Errorf("keeping a trace: %w", err)
	}
	defer func() { _ = file.Close() }()
	if _, err := file.WriteString(text); err != nil {
		return "", fmt.Errorf("keeping a trace: %w", err)
	}
	return file.Name(), nil
}

// Record starts to record the stage with the plugin. stop ends the recording and returns it.
func (s *Stage) Record(ctx context.Context) (stop func() (trace.Run, error), err error) {
	cmd := s.Command(ctx, "pace", "simulate", "record", "-n", s.Name, "--for", "1h")
	var out, said bytes.Buffer
	watching := make(chan struct{})
	cmd.Stdout, cmd.Stderr = &out, &announcer{out: &said, word: "recording;", announced: watching}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("recording: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	select {
	case <-watching:
	case err := <-ended:
		return nil, fmt.Errorf("recording: %w\n%s", err, said.String())
	}
	return func() (trace.Run, error) {
		if err := errors.Join(cmd.Process.Signal(syscall.SIGINT), <-ended); err != nil {
			return trace.Run{}, fmt.Errorf("recording: %w\n%s", err, said.String())
		}
		return trace.Decode(out.Bytes())
	}, nil
}

// announcer copies what is written to it, and closes a channel when a word has appeared.
type announcer struct {
	out       *bytes.Buffer
	word      string
	announced chan struct{}
	closed    bool
}

// Write implements io.Writer.
func (h *announcer) Write(b []byte) (int, error) {
	n, err := h.out.Write(b)
	if !h.closed && strings.Contains(h.out.String(), h.word) {
		h.closed = true
		close(h.announced)
	}
	return n, err
}

// Predicted lets the plugin compare a recorded run with its simulation. It returns the figures, and
// a table of them.
func (s *Stage) Predicted(ctx context.Context, run trace.Run) (view.Prediction, string, error) {
	var p view.Prediction
	file, err := keepTrace(s.Cluster.LogsDir(), "run-"+s.Name, string(trace.Encode(run)))
	if err != nil {
		return p, "", err
	}
	out := s.Kubectl(ctx, "pace", "simulate", "replay", file, "-o", "json")
	if out.Code != 0 {
		return p, "", fmt.Errorf("replaying: %s", out)
	}
	if err := json.Unmarshal([]byte(out.Stdout), &p); err != nil {
		return p, "", fmt.Errorf("replaying: %w\n%s", err, out)
	}
	table := s.Kubectl(ctx, "pace", "simulate", "replay", file)
	return p, table.Stdout, nil
}
