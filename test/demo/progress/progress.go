// Package progress writes output that is never silent for long. While something runs it reports how
// far it is, unless other lines appear anyway.
package progress

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// quiet is the longest time without output. It is longer than the 10 seconds between the messages
// of other programs, so these are enough.
const quiet = 12 * time.Second

// Output passes on what is written and remembers when. It is safe for concurrent use.
type Output struct {
	writer io.Writer

	mu   sync.Mutex
	last time.Time
}

// New returns an Output that writes to the writer.
func New(to io.Writer) *Output { return &Output{writer: to, last: time.Now()} }

// Write implements io.Writer.
func (o *Output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.last = time.Now()
	return o.writer.Write(p)
}

// Say writes a line.
func (o *Output) Say(format string, args ...any) { fmt.Fprintf(o, format+"\n", args...) }

// untilQuiet returns how long the output may still be silent.
func (o *Output) untilQuiet() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	return quiet - time.Since(o.last)
}

// While calls work. Meanwhile it writes the progress whenever there was no other output for a
// while.
func (o *Output) While(progress func() string, work func() error) error {
	done := make(chan struct{})
	var reporter sync.WaitGroup
	began := time.Now()
	reporter.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(o.untilQuiet()):
				if o.untilQuiet() <= 0 {
					o.Say("%4.0f s: %s", time.Since(began).Seconds(), progress())
				}
			}
		}
	})
	defer reporter.Wait()
	defer close(done)
	return work()
}
