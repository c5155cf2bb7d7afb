package docs_test

import (
	"os"
	"strings"
	"testing"
)

// The tests of package manifests check the sample, so the page must not differ from it.
func TestTheRolloutsPageShowsTheWholeSample(t *testing.T) {
	t.Parallel()
	sample, err := os.ReadFile("../manifests/integrations/argo-rollouts/samples/canary.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, rollout, _ := strings.Cut(string(sample), "apiVersion:")
	want := "```yaml\napiVersion:" + rollout + "```"
	if !strings.Contains(documents(t)["docs/integrations/argo-rollouts.md"].source, want) {
		t.Errorf("the page lacks:\n%s", want)
	}
}
