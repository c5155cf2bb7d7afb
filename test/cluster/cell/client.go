//go:build linux

package cell

import (
	"context"
	"errors"
	"fmt"
	"net/rpc"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// Cell sends requests to a cell. It is safe for concurrent use.
type Cell struct {
	rpc *rpc.Client
}

// Root is a cell that this process has started.
type Root struct {
	*Cell
	cmd      *exec.Cmd
	lifeline func() error
}

type RootOptions struct {
	// Binary is a program that calls Serve with its argument and standard input.
	Binary string
	// Socket is the path of the socket that it serves.
	Socket string
	// Log receives its output.
	Log string
	// Env is its environment. Processes in the cell inherit it, and their programs are looked up in
	// its PATH.
	Env []string
}

// StartRoot starts a cell that ends when this process does.
func StartRoot(ctx context.Context, o RootOptions) (*Root, error) {
	out, err := os.OpenFile(o.Log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return nil, fmt.Errorf("opening log: %w", err)
	}
	defer out.Close()
	cmd := exec.Command(o.Binary, o.Socket)
	cmd.Stdout, cmd.Stderr, cmd.Env = out, out, o.Env
	// The cell needs its own session. Otherwise Ctrl-C would reach its processes before their owner
	// can decide what to do.
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: namespaces, Setsid: true}
	lifeline, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("making lifeline: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("starting a process in namespaces of its own: %w", err)
	}
	r := &Root{cmd: cmd, lifeline: lifeline.Close}
	r.Cell, err = Dial(ctx, o.Socket)
	if err != nil {
		return nil, errors.Join(err, r.Stop())
	}
	return r, nil
}

// PID returns the process ID of the cell's first process, outside the cell.
func (r *Root) PID() int { return r.cmd.Process.Pid }

// Stop ends the cell and everything in it, and waits until all is gone.
func (r *Root) Stop() error {
	if r.Cell != nil {
		r.Close()
	}
	err := r.lifeline()
	if kill := r.cmd.Process.Kill(); kill != nil && !errors.Is(kill, os.ErrProcessDone) {
		err = errors.Join(err, kill)
	}
	// The status only says that it was killed. The kernel lets PID 1 of a namespace end after all
	// others.
	_ = r.cmd.Wait()
	return err
}

// Dial connects to a cell that may still be starting.
func Dial(ctx context.Context, socket string) (*Cell, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // beside other clusters, a start may take over 10 s
	defer cancel()
	for {
		client, err := rpc.Dial("unix", socket)
		if err == nil {
			return &Cell{rpc: client}, nil
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("connecting to cell: %w", err)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// Close ends the connection, not the cell.
func (c *Cell) Close() { _ = c.rpc.Close() }

// Start starts a process and returns its ID inside the cell.
func (c *Cell) Start(ctx context.Context, p Process) (pid int, err error) {
	return ask[int](ctx, c, "Start", p)
}

// Wait waits until a process has ended and returns its exit status.
func (c *Cell) Wait(ctx context.Context, pid int) (status int, err error) {
	return ask[int](ctx, c, "Wait", pid)
}

// Signal sends a signal to a process that Start returned. It is no error if the process has ended.
func (c *Cell) Signal(ctx context.Context, pid int, signal syscall.Signal) error {
	_, err := ask[None](ctx, c, "Signal", Signal{PID: pid, Number: int(signal)})
	return err
}

// Mount does the mounts in order.
func (c *Cell) Mount(ctx context.Context, mounts ...Mount) error {
	_, err := ask[None](ctx, c, "Mount", mounts)
	return err
}

// Run executes a command and returns its output. Any status other than 0 is an error that contains
// the output.
func (c *Cell) Run(ctx context.Context, args ...string) (string, error) {
	result, err := ask[Result](ctx, c, "Run", Process{Args: args})
	if err != nil {
		return "", fmt.Errorf("running %q: %w", strings.Join(args, " "), err)
	}
	output := string(result.Output)
	if result.Status != 0 {
		return output, fmt.Errorf("running %q: exit status %d: %s", strings.Join(args, " "), result.Status, strings.TrimSpace(output))
	}
	return output, nil
}

// ask sends one request. Each answer has its own memory, since it may still arrive after the caller
// has given up.
func ask[T any](ctx context.Context, c *Cell, method string, request any) (T, error) {
	answer := new(T)
	call := c.rpc.Go("Cell."+method, request, answer, make(chan *rpc.Call, 1))
	select {
	case <-call.Done:
		return *answer, call.Error
	case <-ctx.Done():
		var none T
		return none, ctx.Err()
	}
}
