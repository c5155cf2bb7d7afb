package main

import (
	"bytes"
	"errors"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin"
)

// kustomize prints its warning about a deprecated field to os.Stderr, and that about an unused variable through package log.
func TestNoWarningOfKustomizePrecedesTheVerdict(t *testing.T) {
	const web = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {template: {spec: {containers: [{name: c, image: "acme/web:1"}]}}}}`
	const kustomization = "resources: [web.yaml]\ncommonLabels: {a: b}\nvars: [{name: A, objref: {apiVersion: apps/v1, kind: Deployment, name: web}}]"
	dir := t.TempDir()
	err := errors.Join(
		os.WriteFile(filepath.Join(dir, "web.yaml"), []byte(web), 0o600),
		os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(kustomization), 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}
	for _, flag := range []string{"-f", "-k"} {
		args := []string{"kubectl-pace", "plan", flag, dir, "--nodes", "4", "--grow-to", "8"}
		if printed := stderrOf(t, plugin.System, args); !strings.Contains(printed, "deprecated") || !strings.Contains(printed, "never replaced") {
			t.Fatalf("%s: kustomize has nothing to warn of: %q", flag, printed)
		}
		if printed := stderrOf(t, environment, args); printed != "" {
			t.Errorf("%s: standard error has %q", flag, printed)
		}
	}
}

// stderrOf runs a command that must succeed, and returns what the libraries of the process have written to standard error.
func stderrOf(t *testing.T, newEnv func() plugin.Env, args []string) string {
	t.Helper()
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	stderr := os.Stderr
	os.Stderr = file
	log.SetOutput(file)
	defer func() {
		os.Stderr = stderr
		log.SetOutput(stderr)
	}()
	var out bytes.Buffer
	env := newEnv()
	env.Args = args
	env.Out = &out
	env.Err = &bytes.Buffer{}
	if code := plugin.Main(t.Context(), env); code != plugin.ExitOK || os.Stderr != file {
		t.Fatalf("exit code %d, and standard error is restored: %t\n%s", code, os.Stderr == file, &out)
	}
	printed, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	return string(printed)
}
