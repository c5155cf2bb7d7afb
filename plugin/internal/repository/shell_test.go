package repository

import (
	"io/fs"
	"testing"

	"github.com/pullpace/pace/internal/input"
)

// Any file without an extension is taken for a script, so no text may cause a panic.
func FuzzScript(f *testing.F) {
	f.Add("A=(-f a)\nfor a in $(ls `pwd`); do cat <<E | $K apply \"${A[@]}\" -f - 2>&1 \\\n\nkind: A\nE\ndone")
	f.Add("a: {env: {A: b}, dir: c, args: [helm, install, a, '{{ b }}'], k8s: {definition: {}}, run: 'echo $(oc create -f <(cat a)) > b'}")
	f.Fuzz(func(_ *testing.T, text string) {
		r := &repository{listings: map[string]listing{}}
		r.ReadDir = func(string) ([]fs.DirEntry, error) { return nil, fs.ErrNotExist }
		r.ReadText = func(string, input.Size) ([]byte, error) { return nil, fs.ErrNotExist }
		for _, path := range []string{"/shop/up", "/shop/up.yaml"} {
			r.newScript(&file{path: path, source: &source{dir: "/shop"}}).check([]byte(text))
		}
	})
}
