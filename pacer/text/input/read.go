// Package input reads files and streams within stated limits, and gives the same text however an editor saved it. It does
// not know what the text means. docs/reference/limits.md lists the limits.
package input

import (
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"
)

// Size is a number of bytes.
type Size int64

// Units of Size.
const (
	KiB Size = 1 << 10
	MiB Size = 1 << 20
)

// MaxFile limits every file and stream. Most kinds of input have a lower limit of their own.
const MaxFile = 512 * MiB

// String returns the size in the largest unit that divides it, such as "64 MiB".
func (s Size) String() string {
	switch {
	case s > 0 && s%MiB == 0:
		return fmt.Sprintf("%d MiB", s/MiB)
	case s > 0 && s%KiB == 0:
		return fmt.Sprintf("%d KiB", s/KiB)
	}
	return fmt.Sprintf("%d bytes", int64(s))
}

// TooLargeError says that a file or stream is larger than its limit.
type TooLargeError struct {
	Limit Size
}

func (e TooLargeError) Error() string {
	return fmt.Sprintf("is larger than the limit of %s", e.Limit)
}

// Error is a mistake in a line of a text, or the line in which the text exceeds a limit.
type Error struct {
	Line    int // counts from 1; 0 if the whole text is meant
	Problem string
}

func (e Error) Error() string {
	if e.Line == 0 {
		return e.Problem
	}
	return "line " + strconv.Itoa(e.Line) + ": " + e.Problem
}

// IsPattern reports whether a file name has the wildcards of a shell.
func IsPattern(name string) bool { return strings.ContainsAny(name, "*?[") }

// Read returns all bytes of r, or a TooLargeError. It reads at most one byte more than the limit, so an endless stream is
// refused too. A regular file that is too large is not read at all.
func Read(r io.Reader, limit Size) ([]byte, error) {
	if sizeOf(r) > limit {
		return nil, TooLargeError{Limit: limit}
	}
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if Size(len(data)) > limit {
		return nil, TooLargeError{Limit: limit}
	}
	return data, err
}

// sizeOf returns the size of a regular file, and 0 for anything else.
func sizeOf(r io.Reader) Size {
	file, ok := r.(fs.File)
	if !ok {
		return 0
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return 0
	}
	return Size(info.Size())
}
