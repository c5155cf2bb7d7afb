package cli

import (
	"errors"
	"fmt"
)

// The exit codes of every command.
const (
	ExitOK     = 0 // done, or allowed
	ExitError  = 1 // something went wrong; nothing was changed unless it says so
	ExitUsage  = 2 // the command line is wrong
	ExitHold   = 3 // it would be held, there are findings, or a goal was missed
	ExitPaused = 4 // paused, or timed out
	// ExitUnknown: nothing is known to be wrong, but not everything could be found out.
	ExitUnknown = 5
)

// CodeError ends the program with a code.
type CodeError struct {
	Code int
	Err  error // nil if the command has printed the reason already
}

func (e *CodeError) Error() string { return fmt.Sprint(e.Err) }

func (e *CodeError) Unwrap() error { return e.Err }

// IsVerdict reports whether err is only an exit code: the command has printed the reason.
func IsVerdict(err error) bool {
	exit, ok := errors.AsType[*CodeError](err)
	return ok && exit.Err == nil
}

// ExitIf returns err. If there is none and condition is true, it returns a CodeError with code.
func ExitIf(err error, condition bool, code int) error {
	if err != nil || !condition {
		return err
	}
	return &CodeError{Code: code}
}

// Usagef returns an error that ends the program with ExitUsage.
func Usagef(format string, args ...any) error {
	return &CodeError{Code: ExitUsage, Err: fmt.Errorf(format, args...)}
}
