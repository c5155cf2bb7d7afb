//go:build linux

package main

import (
	"errors"
	"fmt"
	"strings"
)

// These bounds are kept on a machine that does nothing else.
const (
	maxTurn     = 1000. // ms at p99
	maxWebhook  = 10.   // ms at p99
	maxMemory   = 350.  // MB, of a replica
	minReleases = 100.  // a second
)

// bounds collects the bounds that were missed.
type bounds struct{ missed []string }

func (b *bounds) atMost(name string, got, highest float64) {
	if !(got <= highest) {
		b.missed = append(b.missed, fmt.Sprintf("%s is %.3g, %.3g is the most", name, got, highest))
	}
}

func (b *bounds) atLeast(name string, got, lowest float64) {
	if !(got >= lowest) {
		b.missed = append(b.missed, fmt.Sprintf("%s is %.3g, %.3g is the least", name, got, lowest))
	}
}

// err returns the missed bounds.
func (b *bounds) err() error {
	if len(b.missed) == 0 {
		return nil
	}
	return errors.New(strings.Join(b.missed, "; "))
}
