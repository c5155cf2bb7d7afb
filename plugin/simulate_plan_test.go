package plugin

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/simulate/scenario"
)

// repositoryHarness has no cluster, and reads from the root of the repository. files has further files, and gets those written.
func repositoryHarness(t *testing.T, files map[string]string) *harness {
	t.Helper()
	h := simulateHarness(t, nil)
	h.env.ReadDir = func(name string) ([]fs.DirEntry, error) { return os.ReadDir(filepath.Join("..", name)) }
	h.env.ReadFile = func(name string) ([]byte, error) {
		if text, ok := files[name]; ok {
			return []byte(text), nil
		}
		return os.ReadFile(filepath.Join("..", name))
	}
	h.env.WriteFile = func(name string, text []byte) error {
		files[name] = string(text)
		return nil
	}
	return h
}

const importShop = "simulate import -f docs/samples/shop --nodes 40 "

func eventsOf(spec scenario.Spec) (all []string) {
	for _, e := range spec.Timeline {
		switch {
		case e.AddNodes != nil:
			all = append(all, fmt.Sprint("add ", e.AddNodes.Count))
		case e.Scale != nil:
			all = append(all, fmt.Sprint(e.Scale.Workload, " to ", e.Scale.Replicas))
		case e.SetImage != nil:
			all = append(all, "new "+e.SetImage.Workload)
		case e.ReplaceNodes != nil:
			all = append(all, fmt.Sprint("replace ", e.ReplaceNodes.Nodes.Number))
		}
	}
	for _, f := range spec.Faults {
		all = append(all, f.Outage.Registry+" down")
	}
	for _, m := range spec.Mirrors {
		all = append(all, fmt.Sprint("cached ", m.Warm))
	}
	for _, l := range spec.Registries[0].Limiters {
		all = append(all, fmt.Sprint(l.Limit, " per ", l.Per))
	}
	return all
}

// The sample has 20 replicas of web, and an autoscaler that takes checkout to 40.
func TestImportTurnsFlagsIntoEvents(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string][]string{
		"":                           {"add 40", "checkout to 40", "web to 40", "100 per EgressIP"},
		"--grow-to 200 --login":      {"add 160", "checkout to 40", "web to 100", "200 per Account"},
		"--grow-by 1.1 --login=paid": {"add 4", "checkout to 40", "web to 22"},
		"--roll-out":                 {"new checkout", "new db", "new logs", "new metrics", "new web", "100 per EgressIP"},
		"--replace-nodes --outage index.docker.io --mirror quay.io": {"replace 40", "docker.io down", "cached [quay.io/acme/metrics:1.8]", "100 per EgressIP"},
	} {
		h := repositoryHarness(t, nil)
		h.expect(h.run(strings.Fields(importShop+flags)...), ExitOK)
		if diff := cmp.Diff(want, eventsOf(h.scenario().Spec)); diff != "" || strings.Contains(h.err.String(), "doubles") != (flags == "") {
			t.Errorf("%q says %q (-want +got)\n%s", flags, &h.err, diff)
		}
	}
}

// The cluster has three pods on two nodes.
func TestImportPlansForALiveCluster(t *testing.T) {
	t.Parallel()
	h := importHarness(t, interceptor.Funcs{})
	job := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report"}, Spec: batchv1.CronJobSpec{Schedule: "@daily"}}
	job.Spec.JobTemplate.Spec.Template.Spec.Containers = []corev1.Container{{Name: "c", Image: "acme/report:1"}}
	if err := h.client.Create(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	h.expect(h.run("simulate", "import", "--grow-by", "3", "--login"), ExitOK, `kind: CronJob, schedule: "@daily"`, "podsPerNode: 3 ") // the fullest node's two, and a spare
	if diff := cmp.Diff([]string{"add 4", "shop/api to 9", "200 per Account"}, eventsOf(h.scenario().Spec)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	h.expect(h.run("simulate", "import"), ExitOK, "\n  timeline: []")
}

func TestImportKeepsWhatManifestsSay(t *testing.T) {
	t.Parallel()
	h := repositoryHarness(t, nil)
	h.expect(h.run(strings.Fields(importShop)...), ExitOK, "name: db, kind: StatefulSet", "replicas: 6, namespace: default, podDisruptionBudget: {maxUnavailable: 1}",
		`schedule: "30 0 * * *", concurrencyPolicy: Forbid, image: "docker.io/acme/invoices:latest", imagePullPolicy: Always`)
	h.expect(h.run(strings.Fields(importShop+"--anonymize --roll-out --mirror docker.io --outage quay.io")...), ExitOK)
	if found := regexp.MustCompile(`(?i)acme|docker|quay|checkout|invoices`).FindString(h.out.String()); found != "" {
		t.Errorf("the anonymous file says %q", found)
	}
}

func TestNamesInManifestsStayTextInAScenario(t *testing.T) {
	t.Parallel()
	const odd = `{apiVersion: example.com/v1, kind: Cache, metadata: {name: "a\nspec: {}\u2028b: c"}, spec: {image: "localhost/cache:1"}}`
	h := repositoryHarness(t, map[string]string{"odd.yaml": odd})
	h.expect(h.run("simulate", "import", "-f", "odd.yaml", "--nodes", "2", "--roll-out"), ExitOK, "code: PodCounts")
}

func TestImportRejectsAPlanThatDoesNotFit(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--nodes 0": "set --nodes", "--grow-to 30": "cannot grow to 30", "--grow-by NaN": "a factor above 1", "--grow-to 50 --grow-by 2": "cannot be combined",
		"--outage ghcr.io": "the registries are docker.io, quay.io", "--login=gold": "paid",
	} {
		h := repositoryHarness(t, nil)
		h.expect(h.run(strings.Fields(importShop+flags)...), ExitUsage, want)
	}
}

func TestSimulateGivenManifestsPrintsACommandThatWorks(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"docs/samples", "docs/samples/shop", "docs/samples/shop/shop.yaml", "my shop.yaml"} {
		h := repositoryHarness(t, map[string]string{"my shop.yaml": shopFiles})
		h.expect(h.run("simulate", path), ExitUsage, "not a scenario")
		_, command, _ := strings.Cut(h.err.String(), "Run: kubectl pace ")
		command, _, _ = strings.Cut(command, " > ")
		h.expect(h.run(words(command)...), ExitOK, "kind: Scenario")
	}
}
