// Command pacer runs in a cluster, as the controller, as the failsafe or as a probe.
package main

import (
	"os"

	"github.com/pullpace/pace/pacer"
)

// stamp is the version of a release. The linker sets it.
var stamp string

func main() { os.Exit(pacer.Main(stamp)) }
