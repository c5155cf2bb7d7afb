//go:build linux

package distribution

import (
	"os/exec"
	"runtime"
	"syscall"
)

// startBound starts a program that ends at the latest with this process. The channel gets its result, and is then closed.
func startBound(cmd *exec.Cmd) (<-chan error, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	started := make(chan error)
	ended := make(chan error, 1)
	go func() {
		defer close(ended)
		// Linux sends that signal when the starting thread ends, and the start of every cluster ends a thread. See prctl(2).
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		started <- err
		if err == nil {
			ended <- cmd.Wait()
		}
	}()
	return ended, <-started
}
