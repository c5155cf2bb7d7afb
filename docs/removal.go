// Package docs embeds the script that people need if Pace itself no longer works. The plugin prints it.
package docs

import _ "embed"

//go:embed removal.sh
var removal string

// Removal returns the script of docs/removal.md: bash with nothing but kubectl.
func Removal() string { return removal }
