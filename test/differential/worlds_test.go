package differential

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// condition is the state of the registry in a world.
type condition string

const (
	healthy     condition = "healthy"
	rateLimited condition = "rate-limited"
	outage      condition = "outage"
)

// world identifies a generated scenario.
type world struct {
	seed      uint64
	condition condition
	mode      v1alpha1.Mode
}

// worldNumber returns the nth world. Any 18 in a row have each condition in each mode, and two thirds are in Enforce mode.
func worldNumber(n int) world {
	conditions := []condition{rateLimited, outage, healthy}
	modes := []v1alpha1.Mode{v1alpha1.Enforce, v1alpha1.Enforce, v1alpha1.Shadow, v1alpha1.Enforce, v1alpha1.Enforce, v1alpha1.Off}
	return world{seed: uint64(n), condition: conditions[n%len(conditions)], mode: modes[n/len(conditions)%len(modes)]}
}

func (w world) String() string { return fmt.Sprintf("%d-%s-%s", w.seed, w.condition, w.mode) }

// scenario returns the world as YAML.
func (w world) scenario() string {
	g := &generator{random: rand.New(rand.NewPCG(w.seed, 0))}
	for i := range g.between(2, 3) {
		g.addWorkload(fmt.Sprintf("app-%c", 'a'+i))
	}
	g.addNodeLoss()
	registry := g.addFaults(w.condition)
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: differential}
spec:
  seed: %d
  horizon: 90m
  registries: [{name: hub, host: reg.test, %s}]
  nodePools: [{name: general, nodes: %d, podsPerNode: %d, zones: [a, b]}]
  workloads:%s
  timeline:%s
  faults:%s
  policies: [{name: pace, pace: {policy: {mode: %q}}}]
`, w.seed+1, registry, g.between(5, 8), g.between(5, 12), list(g.workloads), list(g.timeline), list(g.faults), w.mode)
}

// list returns flow mappings as the items of a YAML list.
func list(items []string) string {
	if len(items) == 0 {
		return " []"
	}
	return "\n  - {" + strings.Join(items, "}\n  - {") + "}"
}

// generator draws the parts of a scenario.
type generator struct {
	random    *rand.Rand
	workloads []string
	timeline  []string
	faults    []string
}

func (g *generator) between(least, most int) int { return least + g.random.IntN(most-least+1) }

func (g *generator) oneIn(n int) bool { return g.random.IntN(n) == 0 }

func (g *generator) oneOf(choices ...string) string { return choices[g.random.IntN(len(choices))] }

func (g *generator) at(second int, format string, args ...any) string {
	return fmt.Sprintf("at: %ds, ", second) + fmt.Sprintf(format, args...)
}

func (g *generator) addWorkload(name string) {
	replicas := g.between(3, 8)
	fields := fmt.Sprintf("name: %s, namespace: %s, replicas: %d", name, g.oneOf("shop", "bank"), replicas) + g.podFields(name)
	if g.oneIn(5) {
		deadline := map[int]string{4: ", deadline: 40s", 5: ", deadline: 1h", 8: ", deadline: 1h"}[replicas]
		g.workloads = append(g.workloads, fields+", kind: Job, cold: true"+deadline)
		return
	}
	fields += g.oneOf("", "", ", podDisruptionBudget: {maxUnavailable: 1}", ", podDisruptionBudget: {maxUnavailable: 0}")
	fields += g.oneOf("", "", ", strategy: {maxSurge: 100%, maxUnavailable: 0}")
	switch second := g.between(30, 400); g.random.IntN(4) {
	case 0:
		fields += ", cold: true"
	case 1:
		g.timeline = append(g.timeline, g.at(second, "scale: {workload: %s, replicas: %d}", name, 2*replicas))
	default:
		g.timeline = append(g.timeline, g.at(second, "setImage: {workload: %s}", name))
		if g.oneIn(4) {
			back := second + g.between(5, 200)
			g.timeline = append(g.timeline, g.at(back, "rollback: {workload: %s}", name))
			if back%2 == 0 { // the rollback of a rollback tries the release again
				g.timeline = append(g.timeline, g.at(back+120, "rollback: {workload: %s}", name))
			}
		}
	}
	g.workloads = append(g.workloads, fields)
}

// podFields draws the containers of a pod, and what protects it. No two containers of a pod have the same image.
func (g *generator) podFields(image string) string {
	fields := fmt.Sprintf(", containers: [{image: %s%s}%s]", image, g.oneOf("", "", "", ", imagePullPolicy: Always"), g.oneOf("", "", "", ", {image: logs}"))
	fields += g.oneOf("", "", "",
		", initContainers: [{image: migrate, runs: {constant: 8s}}]",
		", initContainers: [{image: proxy, restartPolicy: Always}]",
		", initContainers: [{image: migrate, runs: {constant: 3s}}, {image: proxy, restartPolicy: Always}]")
	fields += g.oneOf("", "", "", ", localStorage: true", ", doNotDisrupt: true")
	fields += g.oneOf("", ", terminationGracePeriod: 30s")
	fields += g.oneOf("", "", "", ", volumeWait: {constant: 10s}")
	return fields
}

// addNodeLoss replaces some nodes with new ones, which have no image.
func (g *generator) addNodeLoss() {
	if g.oneIn(4) {
		return
	}
	second := g.between(200, 700)
	g.timeline = append(g.timeline,
		g.at(second, "addNodes: {pool: general, count: %d}", g.between(2, 3)),
		g.at(second+g.between(10, 90), "removeNodes: {pool: general, count: %d}", g.between(1, 2)))
}

// addFaults adds the faults of a condition, and returns the registry's limits.
func (g *generator) addFaults(c condition) (limits string) {
	if g.oneIn(4) {
		g.faults = append(g.faults, g.at(g.between(100, 900), "for: 20s, controllerRestart: {}"))
	}
	switch c {
	case rateLimited:
		if g.oneIn(2) { // the quota ends between two probes, so released pods are throttled
			g.faults = append(g.faults, g.at(g.between(20, 500), "for: %ds, quota: {registry: hub, limit: 0}", g.between(200, 500)))
		}
		return fmt.Sprintf("limiters: [{type: RollingLog, limit: %d, window: 20m, headers: %v}]", g.between(10, 24), !g.oneIn(4))
	case outage:
		mode := g.oneOf("Timeout", "Reset", `"503"`)
		g.faults = append(g.faults, g.at(g.between(20, 400), "for: %ds, outage: {registry: hub, mode: %s}", g.between(300, 700), mode))
	}
	return g.oneOf("limiters: [{type: RollingLog, limit: 1000, window: 20m}]", "bandwidth: 10Gbps", "bandwidth: 50Mbps")
}
