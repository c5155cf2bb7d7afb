package doctor

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Scripts compare these fields with the words that the reference gives.
func TestReferenceListsTheValuesThatThereAre(t *testing.T) {
	t.Parallel()
	text := func(file string) string {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	constants := regexp.MustCompile(`(?m)^\t[A-Z]\w* += "(\w+)"$`).FindAllStringSubmatch(text("fixes.go"), -1)
	kinds := lists.Map(constants, func(match []string) string { return match[1] })
	states := lists.Map([]view.Controller{{Installed: true, Heartbeat: now}, {Installed: true}, {}}, func(c view.Controller) string {
		b := healthy()
		b.Controller = c
		return Diagnose(b.Snapshot, Scope{}, nil).Cluster.Controller
	})
	page := text("../../docs/reference/doctor.md")
	for begins, values := range map[string][]string{"Kind is ": kinds, "the state of Pace's controller: ": states} {
		last := len(values) - 1
		if want := begins + strings.Join(values[:last], ", ") + " or " + values[last] + "."; !strings.Contains(page, want) {
			t.Errorf("the reference does not say %q", want)
		}
	}
}

func TestVerbFitsTheNumberOfNodePools(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.holds("10m")
	for _, want := range []string{"1 Karpenter NodePool does not declare", "2 Karpenter NodePools do not declare"} {
		b.NodePools = append(b.NodePools, cluster.KarpenterPool{Name: "pool-" + want[:1]})
		if got := Diagnose(b.Snapshot, Scope{}, nil).Summary; !strings.Contains(got, want) {
			t.Errorf("%q does not say %q", got, want)
		}
	}
}
