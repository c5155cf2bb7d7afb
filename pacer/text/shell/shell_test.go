package shell_test

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/text/shell"
)

func TestCommand(t *testing.T) {
	t.Parallel()
	tests := []struct {
		pattern string
		values  []any
		want    string
	}{
		{"kubectl get deploy/%s -n %s | wc -l", []any{"api", "shop"}, "kubectl get deploy/api -n shop | wc -l"},
		{"cat %s", []any{"q$(echo X).yaml"}, "cat 'q$(echo X).yaml'"},
		{"cat %s", []any{"-x.yaml"}, "cat ./-x.yaml"},
		{"cat %s%s", []any{"", "-x"}, "cat ./-x"},
		{"cat %s", []any{"-"}, "cat -"},
		{"cat %s", []any{""}, "cat ''"},
		{"cat %s %s", []any{"~root", "=ls"}, "cat '~root' '=ls'"},
		{"cat %s", []any{"it's"}, `cat 'it'\''s'`},
		{"cat %s", []any{`C:\a b`}, `cat 'C:\a b'`},
		{"cat %s", []any{`a\'; b`}, `cat 'a'\\\''; b'`},
		{"cat %s", []any{"a\n\x1b[2J'"}, `cat $'a\012\033[2J\047'`},
		{"helm template %s", []any{"--post-renderer=./x"}, "helm template ./--post-renderer=./x"},
		{"x --offset=%d --share 10%% %d%%", []any{-1, 5}, "x --offset=-1 --share 10% 5%"},
		{`x -p {"replicas":%d}`, []any{3}, `x -p '{"replicas":3}'`},
	}
	for _, tc := range tests {
		if got := shell.Command(tc.pattern, tc.values...); got != tc.want {
			t.Errorf("Command(%q, %q) = %s, want %s", tc.pattern, tc.values, got, tc.want)
		}
	}
}

// The reference is a real shell: it must hand every text to the program unchanged, as one argument.
func TestAShellReadsEveryTextBackAsOneArgument(t *testing.T) {
	t.Parallel()
	bash, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("bash is not installed")
	}
	pieces := strings.Split("a,7,-,=,~,$,$(echo X),`,',\",\\, ,\n,\t,;,&,|,*,?,[,{,},#,!,%s,é,\xff,\u202e", ",")
	random := rand.New(rand.NewPCG(1, 2))
	var script, want strings.Builder
	for range 2000 {
		text := ""
		for range random.IntN(6) {
			text += pieces[random.IntN(len(pieces))]
		}
		script.WriteString(shell.Command(`printf '%%s\0' %s`, text) + "\n")
		if len(text) > 1 && text[0] == '-' {
			want.WriteString("./")
		}
		want.WriteString(text + "\x00")
	}
	cmd := exec.CommandContext(t.Context(), bash)
	cmd.Dir = t.TempDir()
	cmd.Stdin = strings.NewReader(script.String())
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Split(string(out), "\x00")
	for i, text := range strings.Split(want.String(), "\x00") {
		if i >= len(got) || got[i] != text {
			t.Fatalf("the shell did not read %q from %s", text, strings.Split(script.String(), "\n")[i])
		}
	}
}
