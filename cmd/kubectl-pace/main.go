// Command kubectl-pace is the plugin `kubectl pace`. With a link named `pace` it also is a command of its own. In the image
// that it makes of itself it is called `pacer`, and runs as the controller.
package main

import (
	"context"
	"log"
	"os"
	"path/filepath"

	"github.com/pullpace/pace/pacer"
	"github.com/pullpace/pace/plugin"
)

// The linker sets both in a release.
var (
	stamp  string // the version
	digest string // the digest of the controller's image
)

func main() {
	if filepath.Base(os.Args[0]) == pacer.Name {
		os.Exit(pacer.Main(stamp))
	}
	ctx, stop := plugin.Interruptible(context.Background())
	code := plugin.Main(ctx, environment())
	stop()
	plugin.Exit(code)
}

func environment() plugin.Env {
	env := plugin.System().Stamped(stamp, digest)
	env.MuteLibraries = muteLibraries
	return env
}

// muteLibraries implements Env.MuteLibraries. kustomize has no option against its warnings, so this replaces the standard error of the
// whole process, which only a program that runs one command may do.
func muteLibraries() (restore func()) {
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return func() {}
	}
	stderr := os.Stderr
	os.Stderr = null
	log.SetOutput(null)
	return func() {
		os.Stderr = stderr
		log.SetOutput(stderr)
		null.Close()
	}
}
