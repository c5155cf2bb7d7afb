package draft

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/pullpace/pace/simulate/scenario"
)

func small() *Scenario {
	return &Scenario{Name: "small", Spec: Spec{
		Horizon:   time.Hour,
		NodePools: []NodePool{{Name: "nodes", Nodes: 3, PodsPerNode: 110}},
		Workloads: []Workload{{Source: "Deployment shop/web", Name: "web", Namespace: "shop", Image: "docker.io/acme/web:1", Replicas: new(2)}},
	}}
}

// A saved file must give the result that `plan` printed, whatever text of the user it has.
func TestADraftAndItsFileAreTheSameScenario(t *testing.T) {
	t.Parallel()
	looksLikeAnotherType := rapid.SampledFrom([]string{"true", "no", "null", "~", "503", "1e3", "0x10", "1_000", ".inf", "2027-01-01", "1.0", "a: b", "# c", "<<"})
	rapid.Check(t, func(t *rapid.T) {
		d := small()
		objects := rapid.SliceOfN(rapid.OneOf(looksLikeAnotherType, rapid.StringN(1, 40, -1)), 1, 5).Draw(t, "objects")
		d.Spec.Assumptions = []Assumption{{Code: "Some", Weight: scenario.Assumed, Message: objects[0], Objects: objects}}
		d.Spec.Workloads[0].Namespace = rapid.SampledFrom([]string{"true", "null", "007", "on"}).Draw(t, "namespace")
		direct, err := d.Decode()
		if err != nil {
			t.Fatal(err)
		}
		ofFile, err := scenario.Decode(d.YAML())
		if err != nil {
			t.Fatalf("%v:\n%s", err, d.YAML())
		}
		if diff := cmp.Diff(direct, ofFile, cmpopts.IgnoreUnexported(scenario.Scenario{})); diff != "" {
			t.Errorf("(-draft +file)\n%s", diff)
		}
	})
}

func TestAnEmptyListIsNotAnAbsentOne(t *testing.T) {
	t.Parallel()
	d := small()
	for _, registries := range [][]Registry{nil, {{Name: "docker.io", Host: "docker.io"}}} {
		d.Spec.Registries = registries
		sc, err := d.Decode()
		if err != nil {
			t.Fatal(err)
		}
		if hasDefault := len(sc.Spec.Registries[0].Limiters) > 0; hasDefault != (registries == nil) {
			t.Errorf("with the registries %v, the limiters are %v", registries, sc.Spec.Registries[0].Limiters)
		}
	}
}

func TestAnErrorNamesTheUsersObject(t *testing.T) {
	t.Parallel()
	for want, spoil := range map[string]func(*Spec){
		"Deployment shop/web cannot be simulated: replicas ": func(s *Spec) { s.Workloads[0].Replicas = new(-1) },
		"the growth of Deployment shop/web cannot be":        func(s *Spec) { s.Timeline = []Event{{Scale: &Scale{Workload: "web", Replicas: 1 << 30}}} },
		"node pool nodes cannot be simulated: podsPerNode ":  func(s *Spec) { s.NodePools[0].PodsPerNode = 1 << 30 },
		"the rate limit of docker.io cannot be": func(s *Spec) {
			s.Registries = []Registry{{Name: "docker.io", Host: "docker.io", Limiters: []Limiter{{Type: scenario.RollingLog, Limit: new(int64(-1)), Window: time.Hour}}}}
		},
		"its list of workloads ": func(s *Spec) {
			for i := range 20_000 { // one more than the limit, with the first
				s.Workloads = append(s.Workloads, Workload{Name: fmt.Sprint("w", i), Namespace: "shop", Image: "docker.io/acme/web:1", Replicas: new(0)})
			}
		},
	} {
		d := small()
		spoil(&d.Spec)
		if _, err := d.Decode(); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "line ") {
			t.Errorf("the error is %v, want %q and no line", err, want)
		}
	}
}
