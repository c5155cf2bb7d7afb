package measure

import (
	"errors"
	"fmt"
	"strings"
)

// Bounds collects the bounds that were missed. NaN misses every bound, so a figure without samples cannot pass.
type Bounds struct{ missed []string }

// AtMost notes a figure that is too high.
func (b *Bounds) AtMost(name string, got, highest float64) {
	if !(got <= highest) {
		b.missed = append(b.missed, fmt.Sprintf("%s is %.3g, want at most %.3g", name, got, highest))
	}
}

// AtLeast notes a figure that is too low.
func (b *Bounds) AtLeast(name string, got, lowest float64) {
	if !(got >= lowest) {
		b.missed = append(b.missed, fmt.Sprintf("%s is %.3g, want at least %.3g", name, got, lowest))
	}
}

// Err returns the missed bounds.
func (b *Bounds) Err() error {
	if len(b.missed) == 0 {
		return nil
	}
	return errors.New(strings.Join(b.missed, "; "))
}
