//go:build linux

package frames

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/pullpace/pace/test/e2e/stage"
)

// The size of the terminal.
const (
	columns = 80
	rows    = 24
)

// Frame is one drawing of a live view.
type Frame struct {
	At time.Time
	// Text has no escape sequences.
	Text string
}

// Record runs a command of the plugin on a terminal until it ends, and returns its frames. It keeps all output in the logs, as
// NAME.terminal, which cat replays.
func Record(ctx context.Context, s *stage.Stage, name string, args ...string) ([]Frame, error) {
	master, terminal, err := openTerminal()
	if err != nil {
		return nil, fmt.Errorf("opening a terminal: %w", err)
	}
	defer master.Close()
	cmd := s.Command(ctx, append([]string{"pace"}, args...)...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = terminal, terminal, terminal
	cmd.Env = append(cmd.Env, "TERM=xterm", "NO_COLOR=")
	if err := errors.Join(cmd.Start(), terminal.Close()); err != nil {
		return nil, fmt.Errorf("starting %q: %w", args, err)
	}
	frames, output := readFrames(bufio.NewReader(master))
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("%q: %w; it ended with:\n%s", args, err, escape.ReplaceAllString(output[max(len(output)-3000, 0):], ""))
	}
	return frames, os.WriteFile(filepath.Join(s.Cluster.LogsDir(), name+".terminal"), []byte(output), 0o644)
}

var escape = regexp.MustCompile("\x1b\\[[0-9]*[A-Za-z]|\r")

// readFrames reads until the command has closed its terminal. Each line of a frame is cleared first, and so is all below the frame.
func readFrames(from *bufio.Reader) (frames []Frame, output string) {
	const clearLine, clearBelow = "\x1b[2K", "\x1b[J"
	var all strings.Builder
	begin := 0
	for {
		text, err := from.ReadString(clearBelow[len(clearBelow)-1])
		all.WriteString(text)
		if err != nil {
			return frames, all.String()
		}
		if strings.HasSuffix(text, clearBelow) {
			_, frame, _ := strings.Cut(all.String()[begin:], clearLine)
			frames = append(frames, Frame{At: time.Now(), Text: escape.ReplaceAllString(frame, "")})
			begin = all.Len()
		}
	}
}

// openTerminal returns the two ends of a new pseudoterminal.
func openTerminal() (master, terminal *os.File, err error) {
	master, err = os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		return nil, nil, err
	}
	fd := int(master.Fd())
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	err = errors.Join(err, unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0), unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: rows, Col: columns}))
	if err == nil {
		terminal, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	}
	if err != nil {
		return nil, nil, errors.Join(err, master.Close())
	}
	return master, terminal, nil
}
