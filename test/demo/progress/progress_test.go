package progress

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// The clock of these tests is synctest's: nothing waits.

func TestSilenceIsBroken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var said bytes.Buffer
		o := New(&said)
		failed := errors.New("failed")
		pods := 0
		err := o.While(func() string { pods++; return "pods" }, func() error {
			time.Sleep(40 * time.Second)
			return failed
		})
		if !errors.Is(err, failed) {
			t.Errorf("the error of the work is lost: %v", err)
		}
		if want := "  12 s: pods\n  24 s: pods\n  36 s: pods\n"; said.String() != want {
			t.Errorf("said %q, want %q", said.String(), want)
		}
	})
}

func TestNothingIsAddedToWhatIsSaidAnyway(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var said bytes.Buffer
		o := New(&said)
		err := o.While(func() string { return "silent" }, func() error {
			for range 5 {
				time.Sleep(quiet - time.Second)
				o.Say("line")
			}
			time.Sleep(quiet + time.Second)
			return nil
		})
		if want := "line\nline\nline\nline\nline\n  67 s: silent\n"; err != nil || said.String() != want {
			t.Errorf("said %q (%v), want %q", said.String(), err, want)
		}
	})
}
