//go:build linux

package distribution

import (
	"errors"
	"os/exec"
	"runtime"
	"sync"
	"testing"
)

func TestAProgramOutlivesTheThreadOfItsCaller(t *testing.T) {
	cat := exec.Command("cat")
	input, err := cat.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	var ended <-chan error
	var caller sync.WaitGroup
	caller.Go(func() {
		runtime.LockOSThread() // so the thread ends with this goroutine
		ended, err = startBound(cat)
	})
	caller.Wait()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(input.Close(), <-ended); err != nil {
		t.Errorf("the program did not run to its end: %v", err)
	}
}
