package scenario_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/scenario"
)

func blackFriday(t *testing.T) []byte {
	t.Helper()
	data, err := os.ReadFile("testdata/black-friday.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestScenarioIsReadWhole(t *testing.T) {
	t.Parallel()
	s, err := scenario.Decode(blackFriday(t))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := s.Spec.Registries[0].Limiters[0], (scenario.Limiter{
		Type: scenario.RollingLog, Per: scenario.PerEgressIP, Counts: scenario.CountPull, Limit: 100, Window: 6 * time.Hour,
		Headers: true, HeadWhenEmpty: scenario.HeadAllow,
	}); got != want {
		t.Errorf("limiter is %+v, want %+v", got, want)
	}
	pool := s.Spec.NodePools[0]
	if pool.NIC != 12_500_000_000 || pool.Runtime.Unpack.BytesPerSecond() != 100e6 || pool.Autoscaler.Boot.LogNormal.P99 != 110*time.Second {
		t.Errorf("pool is %+v, want 12.5 Gbit/s, 100 MB/s and boots of 110 s", pool)
	}
	if got, want := s.Spec.Goals[1].Value, (scenario.Value{Number: 1500, Duration: true}); got != want {
		t.Errorf("goal is %+v, want %+v", got, want)
	}
	want := scenario.Strategy{MaxSurge: scenario.Portion{Number: 25, Percent: true}, MaxUnavailable: scenario.Portion{Number: 25, Percent: true}}
	if diff := cmp.Diff(want, s.Spec.Workloads[0].Strategy); diff != "" {
		t.Errorf("strategy (-want +got):\n%s", diff)
	}
}

// TestErrors has every kind of mistake, and the message for it. `decode` reads a whole file. `with` edits the sample,
// with a path and a value on each line.
func TestErrors(t *testing.T) {
	t.Parallel()
	sample := blackFriday(t)
	datadriven.RunTest(t, "testdata/errors.txt", func(t *testing.T, d *datadriven.TestData) string {
		var err error
		switch d.Cmd {
		case "decode":
			_, err = scenario.Decode([]byte(d.Input))
		case "with":
			var edits []scenario.Edit
			for line := range strings.Lines(d.Input) {
				path, value, _ := strings.Cut(strings.TrimSpace(line), " ")
				edits = append(edits, scenario.Edit{Path: path, Value: value})
			}
			_, err = scenario.With(sample, edits...)
		default:
			d.Fatalf(t, "unknown command %q", d.Cmd)
		}
		if err == nil {
			return "ok\n"
		}
		if _, ok := errors.AsType[scenario.Errors](err); !ok {
			t.Errorf("the error is a %T, want Errors", err)
		}
		return err.Error() + "\n"
	})
}

// smallest is the shortest file that is worth a run: the next version of 40 services.
const smallest = `
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: release}
spec:
  start: "08:45"
  nodePools: [{name: nodes, nodes: 20}]
  workloads: [{name: service, count: 40, replicas: 5}]
  timeline: [{at: "09:00", setImage: {workload: service}}]
  options: [{name: a login, registries: [{name: hub, limiters: [{type: RollingLog, per: Account, limit: 200, window: 1h}]}]}]
`

// Fields that a short file leaves out follow from what it says, and Explain lists them.
func TestTheSmallestFile(t *testing.T) {
	t.Parallel()
	s := decoded(t, []byte(smallest))
	if got := len(s.Spec.Images); got != 80 {
		t.Errorf("there are %d images, want two versions of each of 40", got)
	}
	e, hub := s.Spec.Timeline[6], s.Spec.Registries[0]
	if e.At != 15*time.Minute || e.SetImage.Workload != "service-7" || e.SetImage.Image != "service-7-v2" {
		t.Errorf("the seventh entry is %v %+v, want the next version of service-7 after a quarter of an hour", e.At, e.SetImage)
	}
	if hub.Host != "docker.io" || hub.Limiters[0].Limit != 100 || s.Spec.Options[0].Spec.Registries[0].Limiters[0].Limit != 200 {
		t.Errorf("the registry is %+v, want Docker Hub, and twice the limit with a login", hub)
	}
	shown := map[string]string{}
	for _, row := range scenario.Explain(s) {
		if shown[row.Path] != "" {
			t.Errorf("%s is explained twice", row.Path)
		}
		shown[row.Path] = row.Value
	}
	for path, want := range map[string]string{
		"spec.images": "one layer of 100MB each", "spec.workloads[0].image": "service-1", "spec.timeline[0].setImage.image": "service-1-v2",
		"spec.registries": "[{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]",
	} {
		if shown[path] != want {
			t.Errorf("%s is explained as %q, want %q", path, shown[path], want)
		}
	}
}

// The registry of an image follows from the host in its name. An unknown host is an error that names it.
func TestImagesComeFromTheirHosts(t *testing.T) {
	t.Parallel()
	file := strings.NewReplacer("spec:\n", "spec:\n  registries: [{name: hub, host: docker.io}, {name: quay, host: quay.io}]\n", "replicas: 5", "replicas: 5, images: [acme/api:1, quay.io/acme/proxy]",
		"count: 40, ", "", "setImage: {workload: service}", "scale: {workload: service, replicas: 9}").Replace(smallest)
	images := decoded(t, []byte(file)).Spec.Images
	if len(images) != 2 || images[0].Registry != "hub" || images[1].Registry != "quay" {
		t.Errorf("images are %+v, want one of each registry", images)
	}
	if _, err := scenario.Decode([]byte(strings.Replace(file, "quay.io/", "qauy.io/", 1))); err == nil || !strings.Contains(err.Error(), `is "qauy.io", but there is no such registry`) {
		t.Errorf("an image of qauy.io: %v", err)
	}
	undeclared := strings.NewReplacer("{name: hub, host: docker.io}, ", "", "options:", "#", "acme/api:1", "docker.io/acme/api:1, ghcr.io/acme/logs, own").Replace(file)
	spec := decoded(t, []byte(undeclared)).Spec
	if r := spec.Registries; len(r) != 3 || r[1].Limiters[0].Limit != scenario.HubLimit || len(r[2].Limiters) > 0 || spec.Images[2].Registry != "quay" {
		t.Errorf("registries are %+v and images %+v, want Docker Hub with its limit, ghcr.io without, and own from the declared one", r, spec.Images)
	}
}

// A file in the encoding of an old editor is refused, with advice.
func TestABudgetGetsTheHostOfARegistryThatIsOnlyNamed(t *testing.T) {
	t.Parallel()
	withoutOptions, _, _ := strings.Cut(smallest, "options:")
	s := decoded(t, []byte(withoutOptions+"policies: [{name: pace, pace: {budgets: {hub: {}, quay.io: {}}}}]\n"))
	budgets := s.Spec.Policies[0].Pace.Budgets
	if hub, quay := budgets["hub"].Registry, budgets["quay.io"].Registry; hub != "docker.io" || quay != "quay.io" {
		t.Errorf("the budgets are for %q and %q, want docker.io and quay.io", hub, quay)
	}
}

func TestOtherEncodingsAreNamed(t *testing.T) {
	t.Parallel()
	if _, err := scenario.Decode([]byte(strings.Replace(smallest, "a login", "f\xfcr alle", 1))); err == nil || !strings.Contains(err.Error(), "save the file as UTF-8") {
		t.Errorf("a file in Latin-1: %v", err)
	}
}

// Existing files keep their meaning: pools without an egress group are in the default one, and a registry without
// limiters has no limit.
func TestWhatIsLeftOutOfADescribedClusterStaysOut(t *testing.T) {
	t.Parallel()
	s := decoded(t, []byte(strings.Replace(smallest, "nodePools: [{name: nodes, nodes: 20}]",
		"egress: [{name: nat, ips: 2}]\n  registries: [{name: hub, host: docker.io}]\n  nodePools: [{name: nodes, nodes: 20}]", 1)))
	if got := s.Spec.NodePools[0].Egress; got != scenario.DefaultEgress {
		t.Errorf("the pool leaves by %s", got)
	}
	if got := s.Spec.Registries[0].Limiters; len(got) > 0 {
		t.Errorf("the registry has the limits %+v", got)
	}
}

// A default that cannot be read would be an error in every file.
func TestEveryDefaultIsReadAndShown(t *testing.T) {
	t.Parallel()
	s, err := scenario.With(blackFriday(t),
		scenario.Edit{Path: "egress", Value: "[{name: nat}, {name: far}]"},
		scenario.Edit{Path: "mirrors", Value: "[{name: m, for: [hub]}]"},
		scenario.Edit{Path: "nodePools", Value: "[{name: k, nodes: 100, autoscaler: {type: Karpenter, max: 200}}, {name: c, nodes: 1, kubelet: {provider: EKS}, autoscaler: {type: ClusterAutoscaler, max: 2}}, {name: a, kubelet: {provider: AKS}}]"},
		scenario.Edit{Path: "registries", Value: "[{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 6h}]}]"},
		scenario.Edit{Path: "images[app].layers", Value: "[{digest: app}]"},
		scenario.Edit{Path: "workloads", Value: "[{name: web, image: app, topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname}]}, {name: api, kind: Rollout, image: app, steps: [{gate: {}}]}, " +
			"{name: logs, kind: DaemonSet, image: app}, {name: cni, kind: DaemonSet, image: app, strategy: {maxSurge: 1}}]"},
		scenario.Edit{Path: "timeline", Value: "[{at: 1h, replaceNodes: {pool: c}}]"},
		scenario.Edit{Path: "faults", Value: "[{at: 1m, outage: {registry: hub, mode: Slow}}]"},
		scenario.Edit{Path: "policies", Value: "[{name: pace, pace: {}}, {name: slow, staticRate: {rate: 1/m}}]"},
		scenario.Edit{Path: "cluster", Value: "{}"}, scenario.Edit{Path: "seed", Value: "null"},
		scenario.Edit{Path: "replications", Value: "null"}, scenario.Edit{Path: "horizon", Value: "null"},
	)
	if err != nil {
		t.Fatal(err)
	}
	shown := map[string]string{}
	for _, row := range scenario.Explain(s) {
		if row.Source == "" {
			t.Errorf("%s comes from nowhere", row.Path)
		}
		shown[row.Path] = row.Value
	}
	places := strings.NewReplacer("[]", "[0]")
	for _, row := range scenario.Explain(decoded(t, []byte(smallest))) {
		if _, ok := shown[row.Path]; !ok {
			shown[row.Path] = row.Value
		}
	}
	for _, kind := range []string{"StatefulSet", "CronJob"} {
		file := strings.NewReplacer("replicas: 5", "kind: "+kind, "timeline:", "#").Replace(smallest)
		for _, row := range scenario.Explain(decoded(t, []byte(file))) {
			if _, ok := shown[row.Path]; !ok {
				shown[row.Path] = row.Value
			}
		}
	}
	for _, d := range scenario.Defaults() {
		path := "spec." + places.Replace(d.Field)
		if strings.Contains(d.If, "AKS") {
			path = strings.Replace(path, "nodePools[0]", "nodePools[2]", 1)
		}
		if strings.Contains(d.If, "ClusterAutoscaler") || strings.Contains(d.If, "EKS") {
			path = strings.Replace(path, "nodePools[0]", "nodePools[1]", 1)
		}
		if strings.Contains(path, "staticRate") {
			path = strings.Replace(path, "policies[0]", "policies[1]", 1)
		}
		if strings.Contains(path, "steps") {
			path = strings.Replace(path, "workloads[0]", "workloads[1]", 1)
		}
		if strings.Contains(d.If, "maxSurge") {
			path = strings.Replace(path, "workloads[0]", "workloads[3]", 1)
		} else if strings.Contains(d.If, "DaemonSet") {
			path = strings.Replace(path, "workloads[0]", "workloads[2]", 1)
		}
		if got := shown[path]; got != d.Value && d.If != "a node pool has runtime.start" { // the next test has such a pool
			t.Errorf("%s is shown as %q, want %q", path, got, d.Value)
		}
	}
}

// No application starts at once and no network is unlimited, unless the file says so. What it says is never added to.
func TestOrdinaryDefaultsFillOnlyWhatAFileIsSilentOn(t *testing.T) {
	t.Parallel()
	type assumed struct {
		NIC, Egress scenario.Bandwidth
		Startup     time.Duration
	}
	const file = `{apiVersion: pullpace.dev/v1alpha1, kind: Scenario, metadata: {name: a}, spec: {nodePools: [{name: p, nodes: 1}], workloads: [{name: w}]}}`
	for edit, want := range map[scenario.Edit]assumed{
		{Path: "seed", Value: "1"}:                                                      {5e9, 10e9, 5 * time.Second},
		{Path: "egress", Value: "[{name: default}]"}:                                    {5e9, 10e9, 5 * time.Second},
		{Path: "egress", Value: "[{name: default, ips: 2}]"}:                            {5e9, 0, 5 * time.Second},
		{Path: "egress", Value: "[{name: default, bandwidth: 40Gbps}]"}:                 {0, 40e9, 5 * time.Second},
		{Path: "nodePools[p].nic", Value: "0bps"}:                                       {0, 0, 5 * time.Second},
		{Path: "registries", Value: "[{name: hub, host: docker.io, bandwidth: 1Gbps}]"}: {0, 0, 5 * time.Second},
		{Path: "nodePools[p].runtime", Value: "{start: {constant: 1s}}"}:                {5e9, 10e9, 0},
		{Path: "workloads[w].startup", Value: "{constant: 0s}"}:                         {5e9, 10e9, 0},
	} {
		s, err := scenario.With([]byte(file), edit)
		if err != nil {
			t.Fatal(err)
		}
		if got := (assumed{s.Spec.NodePools[0].NIC, s.Spec.Egress[0].Bandwidth, *s.Spec.Workloads[0].Startup.Constant}); got != want {
			t.Errorf("with %v: %+v, want %+v", edit, got, want)
		}
	}
}

// The defaults of policies and budgets are the product's own table, complete.
func TestExplainShowsTheDefaultsOfPace(t *testing.T) {
	t.Parallel()
	rows := scenario.Explain(decoded(t, blackFriday(t)))
	for _, want := range v1alpha1.Defaults() {
		if !slices.ContainsFunc(rows, func(r scenario.Row) bool { return r.Path == want.Field && r.Value == want.Value && r.Source != "" }) {
			t.Errorf("%s is not shown as %s", want.Field, want.Value)
		}
	}
	s, err := scenario.With(blackFriday(t), scenario.Edit{Path: "policies", Value: "[{name: none, unpaced: {}}]"}, scenario.Edit{Path: "goals", Value: "[]"})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range scenario.Explain(s) {
		if !strings.HasPrefix(r.Path, "spec.") {
			t.Errorf("%s is shown without a policy that it is for", r.Path)
		}
	}
}

// A kubelet with parallel pulls does not serialize them, even if the file does not say so.
func TestParallelPullsAreNotSerialized(t *testing.T) {
	t.Parallel()
	for value, want := range map[string]bool{"{}": true, "{maxParallelImagePulls: 1}": true, "{maxParallelImagePulls: 5}": false, "{serializeImagePulls: false}": false} {
		s, err := scenario.With(blackFriday(t), scenario.Edit{Path: "nodePools[0].kubelet", Value: value})
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Spec.NodePools[0].Kubelet.SerializeImagePulls; got != want {
			t.Errorf("kubelet %s: serializeImagePulls is %v, want %v", value, got, want)
		}
	}
}

// Hostile files are refused with little work.
func TestHostileFilesAreRefused(t *testing.T) {
	t.Parallel()
	bomb := "a: &a [x, x, x, x, x, x, x, x, x, x]\n"
	for c := 'b'; c <= 'j'; c++ {
		p := string(c - 1)
		bomb += string(c) + ": &" + string(c) + " [" + strings.TrimSuffix(strings.Repeat("*"+p+", ", 10), ", ") + "]\n"
	}
	tests := map[string]string{
		"20 MB":               "spec: {" + strings.Repeat("a: 1, ", 20<<20/6) + "}",
		"256 kB of unknowns":  "spec: {" + strings.Repeat("a: 1, ", 1<<18/6) + "}",
		"128 kB of limiters":  "spec: {registries: [{limiters: [" + strings.Repeat("{}, ", 1<<17/4) + "]}]}",
		"128 kB of workloads": "spec: {workloads: [" + strings.Repeat("{name: a}, ", 1<<17/11) + "]}",
		"128 kB of faults":    "spec: {faults: [" + strings.Repeat("{at: 1s}, ", 1<<17/10) + "]}",
		"deep":                strings.Repeat("[", 200_000),
		"deep in a field":     "spec: " + strings.Repeat("{spec: ", 100_000),
		"alias bomb":          bomb + "spec: {nodePools: *j}\n",
		"itself":              "spec: &s {timeline: [*s, *s], spec: *s}\n",
		"aliases of a list":   "spec: {images: &i [" + strings.Repeat("{name: a}, ", 2000) + "], policies: [" + strings.Repeat("{pace: {policy: {classes: *i}}}, ", 2000) + "]}",
		"binary":              "\x00\x01\xff",
		"a long name":         "spec: {registries: [{name: " + strings.Repeat("a", 1<<20) + "}]}",
		"an unknown key":      strings.Repeat("k", 1<<20) + ": 1",
		"many bad names":      "spec: {images: [" + strings.Repeat("{name: '?'}, ", 20_000) + "]}",
		"budgets of nothing":  "spec: {policies: [{pace: {budgets: {" + strings.Repeat("a: , ", 20_000) + "}}}]}",
	}
	for name, text := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := scenario.Decode([]byte(text))
			if err == nil {
				t.Fatalf("was read as %+v", s)
			}
			if n := len(err.Error()); n > 4<<20 {
				t.Errorf("the error is %d bytes long", n)
			}
		})
	}
}

// Too many images on too many nodes are refused. A large cluster is not.
func TestCachesAreBounded(t *testing.T) {
	t.Parallel()
	images := "["
	for i := range 5000 {
		images += fmt.Sprintf("{name: i%d, registry: hub, layers: [{digest: d%d, size: 1Mi}]},", i, i)
	}
	images += "{name: app, registry: hub}, {name: logs, registry: hub}]"
	for nodes, wrong := range map[string]bool{"5000": false, "490000": true} {
		_, err := scenario.With(blackFriday(t), scenario.Edit{Path: "images", Value: images},
			scenario.Edit{Path: "nodePools[0].nodes", Value: nodes}, scenario.Edit{Path: "nodePools[0].autoscaler.max", Value: nodes})
		if got := err != nil && strings.Contains(err.Error(), "too much memory"); got != wrong || !wrong && err != nil {
			t.Errorf("%s nodes: %v", nodes, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	sample, err := os.ReadFile("testdata/black-friday.yaml")
	if err != nil {
		f.Fatal(err)
	}
	f.Add(sample)
	for _, seed := range []string{
		"", "a", "spec:", "spec: &s {timeline: [*s]}", "spec: {policies: [{pace: {policy: {maxHold: 1}, budgets: {a: {limit: {rate: x}}}}}]}",
		"spec: {nodePools: [{nodes: 9223372036854775807, podsPerNode: 9223372036854775807}]}", "? {a: b} : c", "<<: {a: b}", "spec: !!binary aGk=",
		"spec: {faults: [{at: 1s, natCollapse: {from: a, to: a}}]}", "spec: {horizon: 2562047h47m16.854775807s}", "--- a\n--- b\n",
		"spec: {workloads: [{kind: Rollout, steps: [{gate: {interval: 1h}}, {setWeight: -1}, {pause: {duration: 0}}, {setCanaryScale: {replicas: 1, weight: 2}}, gate, {}]}]}",
		"spec: {workloads: [{steps: &s [{gate: {}, setWeight: 2147483648}], trafficRouting: *s}]}",
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		s, err := scenario.Decode(data)
		if (s == nil) == (err == nil) {
			t.Errorf("scenario %v and error %v, want one of them", s, err)
		}
		if s != nil {
			scenario.Explain(s)
		}
	})
}

func TestARefusalNamesTheLimit(t *testing.T) {
	t.Parallel()
	const head = "apiVersion: pullpace.dev/v1alpha1\nkind: Scenario\nmetadata: {name: t}\n"
	long := strings.Repeat("a", 1024)
	for text, want := range map[string]string{
		strings.Repeat("#", scenario.MaxFileBytes+1):                           "is larger than the limit of 64 MiB",
		head + "spec: " + strings.Repeat("[", 200) + strings.Repeat("]", 200):  "line 4: is nested deeper than the limit of 200 levels",
		head + "spec: " + strings.Repeat("[", 20_000):                          "is nested deeper than the limit of 200 levels",
		head + "spec: [&a " + long + strings.Repeat(", *a", 16*1024+1) + "]":   "line 4: aliases expand to more than the limit of 16 MiB",
		head + "spec: {workloads: [{count: 10000, name: b" + long + "}]}":      "line 4: has a value that is longer than the limit of 1024 bytes",
		"metadata: {story: &s b" + long + "}\nspec: {workloads: [{name: *s}]}": "line 2: has a value that is longer than the limit of 1024 bytes",
		// 9,999 copies of a pool with 100 zones are more than a million values.
		head + "spec: {nodePools: [{name: p, nodes: 1, zones: [" + zones(100) + "]}], options: [{name: more, nodePools: 10000}]}": "exceeds the limit of 524288 values",
	} {
		if _, err := scenario.Decode([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %.200v, want %q", err, want)
		}
	}
	story := strings.Replace(head, "name: t", "name: t, story: b"+long, 1) + "spec: {nodePools: [{name: p, nodes: 1}]}"
	if _, err := scenario.Decode([]byte(story)); err != nil {
		t.Errorf("a long story is refused: %v", err)
	}
}

func zones(count int) string {
	names := make([]string, count)
	for i := range names {
		names[i] = fmt.Sprint("z", i)
	}
	return strings.Join(names, ", ")
}

func TestWhatCopyingFromAPageLeavesIsNamed(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"```yaml\nkind: Scenario\n```\n":                    "line 1: is not valid YAML: remove the lines with ```",
		"# a\u00a0b\napiVersion:\u00a0v1\nkind: Scenario\n": "line 2: is not valid YAML: it has a no-break space",
	} {
		if _, err := scenario.Decode([]byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
