package scenario

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/text/input"
)

const smallScenario = "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: t}\nspec:\n  nodePools: [{name: p, nodes: 1}]\n"

// largeWorkload is what an import writes for a workload with eight containers, with its image and its events.
const largeWorkload = `
- {name: team-100/checkout-service-10000, kind: StatefulSet, podManagementPolicy: Parallel, replicas: 3, namespace: team-100,
  initContainers: [{name: migrate, image: &i "registry.example.com/team-payments/checkout-service-10000@sha256:DIGEST"}, {name: b, image: *i}],
  containers: [&c {name: application, image: *i, imagePullPolicy: Always}, *c, *c, *c, *c, *c], nodePools: [general, spot],
  podDisruptionBudget: {maxUnavailable: 1}, strategy: {maxSurge: 1, maxUnavailable: 0}, localStorage: true,
  topologySpreadConstraints: [&s {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}, *s],
  podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
- {name: *i, registry: registry.example.com, multiArch: true, layers: [{digest: *i, size: 100Mi}]}
- {at: 0s, setImage: {workload: team-100/checkout-service-10000}}
- {at: 0s, scale: {workload: team-100/checkout-service-10000, replicas: 15}}
`

// Decoding 20,000 of them would take too long for a test.
func TestTheLimitsOfAFileAllowTheMostWorkloads(t *testing.T) {
	t.Parallel()
	root, err := parse([]byte(strings.Replace(largeWorkload, "DIGEST", strings.Repeat("0", 64), 1)))
	if err != nil {
		t.Fatal(err)
	}
	text, err := yaml.Marshal(root)
	if err != nil {
		t.Fatal(err)
	}
	if values, size := maxWorkloads*valuesIn(root), maxWorkloads*len(text); values > maxValues || size > MaxFileBytes {
		t.Errorf("%d such workloads have %d values and %d bytes, but the limits are %d and %d", maxWorkloads, values, size, maxValues, MaxFileBytes)
	}
	field, _ := reflect.TypeFor[Spec]().FieldByName("Workloads")
	if got, want := field.Tag.Get("want"), fmt.Sprint("0..", maxWorkloads); got != want {
		t.Errorf("spec.workloads has the range %s, want %s", got, want)
	}
}

func TestAnAssumptionMayBeLong(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a", maxText+1)
	text := smallScenario + "  assumptions: [{code: A, weight: Assumed, message: &long " + long + ", objects: [*long]}]\n"
	if _, err := Decode([]byte(text)); err != nil {
		t.Errorf("a long assumption is refused: %v", err)
	}
	if _, err := Decode([]byte(text + "  workloads: [{name: *long, count: 9}]\n")); err == nil || !strings.Contains(err.Error(), "line 7: has a value that is longer") {
		t.Errorf("the same text as a name gives %.200v, want the limit", err)
	}
}

func TestOversizedInputIsRefusedBeforeItIsRead(t *testing.T) {
	t.Parallel()
	var labels []string
	for i := range maxFields + 1 {
		labels = append(labels, fmt.Sprintf("l%d: a", i))
	}
	// Each text has further mistakes, which would be reported if it were read.
	for text, want := range map[string]string{
		"  workloads: [" + strings.Repeat(",", maxValues):                     "line 6: the document exceeds the limit of 4000000 values",
		"  workloads: [" + strings.Repeat("{}, ", maxWorkloads+1) + "]":       "line 6: spec.workloads: has 20001 entries, want 0 to 20000",
		"  workloads: [{nodeSelector: {" + strings.Join(labels, ", ") + "}}]": "line 6: has a mapping with more than the limit of 1000 fields",
	} {
		if _, err := Decode([]byte(smallScenario + text)); err == nil || err.Error() != want {
			t.Errorf("got %.200v, want %q", err, want)
		}
	}
}

func TestImagesThatAreOnlyNamedAreLimited(t *testing.T) {
	t.Parallel()
	var names []string
	for i := range maxImages + 2 {
		names = append(names, fmt.Sprint("i", i))
	}
	_, err := Decode([]byte(smallScenario + "  workloads: [{name: w, replicas: 1, images: [" + strings.Join(names, ", ") + "]}]"))
	if want := "line 6: spec.workloads: name more than the limit of 20000 images"; err == nil || err.Error() != want {
		t.Errorf("got %.200v, want %q", err, want)
	}
}

func TestOptionsCannotMultiplyALargeFile(t *testing.T) {
	t.Parallel()
	// The aliases make the file 610,000 values large. Their field is unknown, which is reported once the file is read.
	large := smallScenario + "  padding: [&a [" + strings.Repeat("a, ", 999) + "]" + strings.Repeat(", *a", 609) + "]\n"
	for option, want := range map[string]string{"{name: o}, ": "keep at most 19", "mirror, ": "spec.padding"} {
		_, err := Decode([]byte(large + "  options: [" + strings.Repeat(option, maxOptions) + "]"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("options such as %sgive %.200v, want %q", option, err, want)
		}
	}
}

func TestTheReferenceHasTheLimits(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/limits.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.ReplaceAll(string(page), ",", "")
	for what, limit := range map[string]any{
		"Size of a scenario file":             input.Size(MaxFileBytes),
		"Values in a scenario file":           maxValues,
		"or that an option or `--path` adds":  maxCopiedValues,
		"Fields in one mapping":               maxFields,
		"options that are no standard remedy": maxValuesOfOptions,
	} {
		if row := fmt.Sprintf("%s | %v |", what, limit); !strings.Contains(rows, row) {
			t.Errorf("the page has no row that ends with %q", row)
		}
	}
}
