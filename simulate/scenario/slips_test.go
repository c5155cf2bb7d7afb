package scenario

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input/inputtest"
)

var (
	slipSeed      = flag.Uint64("slip-seed", 1, "chooses the slips")
	slipsPerField = flag.Int("slips", 2, "how many slips each field gets; 12 is all of them")
)

func everyField(t *testing.T) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/every-field.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Decode(text); err != nil {
		t.Fatal(err)
	}
	return text
}

func TestTheSampleHasEveryField(t *testing.T) {
	t.Parallel()
	root, err := parse(everyField(t))
	if err != nil {
		t.Fatal(err)
	}
	d := &decoder{fields: map[reflect.Type][]structField{}}
	present := map[string]bool{}
	var visit func(*yaml.Node, reflect.Type)
	visit = func(n *yaml.Node, of reflect.Type) {
		switch {
		case of.Kind() == reflect.Pointer:
			visit(n, of.Elem())
		case of.Kind() == reflect.Slice:
			for _, item := range n.Content {
				visit(item, of.Elem())
			}
		case of.Kind() == reflect.Struct && of.PkgPath() == ownPackage && of != reflect.TypeFor[Option]():
			for _, f := range d.fieldsOf(of) {
				name, value := of.Name()+"."+f.name, fieldOf(n, f.name)
				present[name] = present[name] || value != nil
				if value != nil {
					visit(value, of.Field(f.index).Type)
				}
			}
		}
	}
	visit(root, reflect.TypeFor[Scenario]())
	for name, isPresent := range present {
		if !isPresent {
			t.Errorf("add %s to testdata/every-field.yaml", name)
		}
	}
}

func TestASlipInAnyFieldGetsItsLineAndCause(t *testing.T) {
	t.Parallel()
	for _, slip := range inputtest.Slips(inputtest.InBlocks(t, everyField(t)), *slipSeed, *slipsPerField) {
		answer := ""
		if _, err := Decode([]byte(slip.Text)); err != nil {
			answer = err.Error()
		}
		slip.Check(t, answer)
	}
}

func TestTheLimitOfPodsIsCheckedWithoutATimeline(t *testing.T) {
	t.Parallel()
	const file = "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: s}\nspec:\n  nodePools: [{name: n, %s}]\n  workloads: [%s]\n"
	for name, tc := range map[string]struct{ pool, workloads, want string }{
		"at the limit":         {"nodes: 1", "{name: a, image: a, cold: true, replicas: 10000000}", ""},
		"two workloads":        {"nodes: 1", "{name: a, image: a, cold: true, replicas: 10000000}, {name: b, image: a, cold: true, replicas: 10000000}", "line 6: spec.workloads[1]: makes 20000000 pods"},
		"copies":               {"nodes: 1", "{name: a, count: 20, image: a, cold: true, replicas: 1000000}", "line 6: spec.workloads[0]: makes 11000000 pods"},
		"DaemonSets":           {"nodes: 500000", "{name: a, count: 40, image: a, kind: DaemonSet}", "line 6: spec.workloads[0]: makes 10500000 pods"},
		"DaemonSets of a pool": {"nodes: 500000, daemonSets: [" + strings.Join(strings.Split("abcdefghijklmnopqrstu", ""), ", ") + "]", "", "line 5: spec.nodePools[0].daemonSets: makes 10500000 pods"},
	} {
		_, err := Decode(fmt.Appendf(nil, file, tc.pool, tc.workloads))
		if (err == nil) != (tc.want == "") || err != nil && (!strings.HasPrefix(err.Error(), tc.want) || strings.Contains(err.Error(), "\n")) {
			t.Errorf("%s: %v, want only %q", name, err, tc.want)
		}
	}
}
