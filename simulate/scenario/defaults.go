package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
)

// Default is the value of a field that a file leaves out.
type Default struct {
	// Field is a path below spec, with [] for each list.
	Field string
	// Value is written as in a file.
	Value string
	// Source says where the value comes from.
	Source string
	// If says in words what other fields must be. Empty: the default always applies.
	If string

	node yaml.Node // Value as YAML, set by parsedDefaults
}

// Sources that several defaults share.
const (
	sourceScheduler  = "kube-scheduler 1.37, client connection"
	sourceController = "kube-controller-manager 1.37, client connection"
	sourceKubelet    = "KubeletConfiguration 1.37"
	sourceContainerd = "containerd 2, transfer service"
	sourceDeployment = "Deployment, apps/v1; Rollout, argoproj.io/v1alpha1"
	sourceDaemonSet  = "DaemonSet, apps/v1"
	sourceScenario   = "scenario"
	sourceAssumed    = "assumed, not measured; set the value of your nodes"
)

// A file that limits the network or times the start in another place has said it, and gets no default on top.
const (
	ifNoBandwidth = "no registry, egress group or node pool has a bandwidth"
	ifOneAddress  = ifNoBandwidth + ", and the group has one address"
	ifNoStart     = "no node pool has runtime.start"
	ifStart       = "a node pool has runtime.start"
)

const ifRolling = "type is not Recreate"

// The strategy of a DaemonSet is filled in after the whole workload is read, because its kind may come last.
const (
	ifDaemonSet = "kind is DaemonSet"
	ifSurging   = "kind is DaemonSet, and maxSurge is above 0"
)

// Defaults returns the defaults of a scenario. Fields without a default are zero, empty or absent. The defaults of
// policies and budgets are in pacer/api.
func Defaults() []Default {
	return []Default{
		{Field: "seed", Value: "1", Source: sourceScenario},
		{Field: "replications", Value: "1", Source: sourceScenario},
		{Field: "horizon", Value: "24h", Source: sourceScenario},
		{Field: "cluster.createQPS", Value: "20", Source: sourceController},
		{Field: "cluster.createBurst", Value: "30", Source: sourceController},
		{Field: "cluster.bindQPS", Value: "50", Source: sourceScheduler},
		{Field: "cluster.bindBurst", Value: "100", Source: sourceScheduler},
		{Field: "registries", Value: fmt.Sprintf("[{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: %d, window: %gh}]}]", HubLimit, HubWindow.Hours()), Source: "Docker Hub without credentials, docs/registries.md"},
		{Field: "registries[].rtt", Value: "{constant: 0s}", Source: sourceScenario},
		{Field: "registries[].limiters[].per", Value: "EgressIP", Source: "Docker Hub, anonymous pulls"},
		{Field: "registries[].limiters[].counts", Value: "Pull", Source: "Docker Hub"},
		{Field: "registries[].limiters[].headers", Value: "true", Source: "Docker Hub"},
		{Field: "registries[].limiters[].headWhenEmpty", Value: "Allow", Source: "Docker Hub until 2025; users have reported Deny since"},
		{Field: "egress[].ips", Value: "1", Source: sourceScenario},
		{Field: "egress[].bandwidth", Value: "10Gbps", Source: sourceAssumed, If: ifOneAddress},
		{Field: "mirrors[].rtt", Value: "{constant: 0s}", Source: sourceScenario},
		{Field: "mirrors[].egress", Value: DefaultEgress, Source: sourceScenario},
		{Field: "nodePools[].egress", Value: DefaultEgress, Source: "scenario: one address"},
		{Field: "nodePools[].nic", Value: "5Gbps", Source: sourceAssumed, If: ifNoBandwidth},
		{Field: "nodePools[].podsPerNode", Value: strconv.Itoa(MaxPods), Source: sourceKubelet + ", maxPods"},
		{Field: "nodePools[].kubelet.serializeImagePulls", Value: "false", Source: "Amazon EKS AMI, nodeadm; Bottlerocket on AWS", If: "provider is EKS"},
		{Field: "nodePools[].kubelet.serializeImagePulls", Value: "false", Source: "AKS, from Kubernetes 1.31", If: "provider is AKS"},
		{Field: "nodePools[].kubelet.serializeImagePulls", Value: "true", Source: sourceKubelet, If: "maxParallelImagePulls is not above 1"},
		{Field: "nodePools[].kubelet.registryPullQPS", Value: "5", Source: sourceKubelet},
		{Field: "nodePools[].kubelet.registryBurst", Value: "10", Source: sourceKubelet},
		{Field: "nodePools[].runtime.type", Value: string(Containerd), Source: sourceScenario},
		{Field: "nodePools[].runtime.attemptsOn429", Value: "5", Source: "containerd 2, resolver"},
		{Field: "nodePools[].runtime.maxConcurrentDownloads", Value: "3", Source: sourceContainerd},
		{Field: "nodePools[].runtime.unpack", Value: "100MBps", Source: sourceAssumed},
		{Field: "nodePools[].runtime.sandbox", Value: "{constant: 0s}", Source: sourceScenario},
		{Field: "nodePools[].runtime.start", Value: "{constant: 0s}", Source: sourceScenario},
		{Field: "nodePools[].autoscaler.boot", Value: "{lognormal: {p50: 45s, p99: 110s}}", Source: sourceAssumed, If: "type is Karpenter"},
		{Field: "nodePools[].autoscaler.boot", Value: "{lognormal: {p50: 120s, p99: 304s}}", Source: sourceAssumed, If: "type is ClusterAutoscaler"},
		{Field: "nodePools[].autoscaler.batchIdle", Value: "1s", Source: "Karpenter 1.14", If: "type is Karpenter"},
		{Field: "nodePools[].autoscaler.batchMax", Value: "10s", Source: "Karpenter 1.14", If: "type is Karpenter"},
		{Field: "nodePools[].autoscaler.scanInterval", Value: "10s", Source: "cluster-autoscaler, scan-interval", If: "type is ClusterAutoscaler"},
		{Field: "images[].layers[].size", Value: "100MB", Source: sourceAssumed},
		{Field: "workloads[].kind", Value: string(Deployment), Source: sourceScenario},
		{Field: "workloads[].imagePullPolicy", Value: string(IfNotPresent), Source: "Pod, v1"},
		{Field: "workloads[].podManagementPolicy", Value: string(OrderedReady), Source: "StatefulSet, apps/v1", If: "kind is StatefulSet"},
		{Field: "workloads[].replicas", Value: "1", Source: "Job, batch/v1, parallelism", If: "kind is CronJob"},
		{Field: "workloads[].schedule", Value: `"@hourly"`, Source: sourceScenario, If: "kind is CronJob"},
		{Field: "workloads[].concurrencyPolicy", Value: string(AllowConcurrent), Source: "CronJob, batch/v1", If: "kind is CronJob"},
		{Field: "workloads[].runs", Value: "{constant: 30s}", Source: sourceScenario, If: "kind is CronJob"},
		{Field: "workloads[].class", Value: "rollout", Source: "PacePolicy, defaultClass"},
		{Field: "workloads[].namespace", Value: "default", Source: sourceScenario},
		{Field: "workloads[].startup", Value: "{constant: 5s}", Source: sourceAssumed, If: ifNoStart},
		{Field: "workloads[].startup", Value: "{constant: 0s}", Source: sourceScenario, If: ifStart},
		{Field: "workloads[].strategy.maxSurge", Value: "25%", Source: sourceDeployment, If: ifRolling},
		{Field: "workloads[].strategy.maxUnavailable", Value: "25%", Source: sourceDeployment, If: ifRolling},
		{Field: "workloads[].strategy.maxSurge", Value: "0", Source: sourceDaemonSet, If: ifDaemonSet},
		{Field: "workloads[].strategy.maxUnavailable", Value: "1", Source: sourceDaemonSet, If: ifDaemonSet},
		{Field: "workloads[].strategy.maxUnavailable", Value: "0", Source: sourceScenario, If: ifSurging},
		{Field: "workloads[].topologySpreadConstraints[].maxSkew", Value: "1", Source: sourceScenario},
		{Field: "workloads[].topologySpreadConstraints[].whenUnsatisfiable", Value: string(DoNotSchedule), Source: sourceScenario},
		{Field: "timeline[].replaceNodes.step", Value: "1", Source: sourceAssumed},
		{Field: "timeline[].replaceNodes.every", Value: "5m", Source: sourceAssumed},
		{Field: "workloads[].steps[].gate.interval", Value: "20s", Source: "ClusterAnalysisTemplate pull-budget"},
		{Field: "faults[].outage.factor", Value: "10", Source: sourceScenario, If: "mode is Slow"},
		{Field: "policies", Value: "[{name: none, unpaced: {}}, {name: pace, pace: {}}]", Source: sourceScenario},
		{Field: "policies[].staticRate.burst", Value: "1", Source: sourceScenario},
	}
}

// applies reports whether the other fields have the values that a default needs.
func (d *decoder) applies(def Default, given map[string]string) bool {
	field, want, _ := strings.Cut(def.If, " is ")
	switch {
	case def.If == ifNoBandwidth:
		return !d.limitsNetwork
	case def.If == ifOneAddress:
		return !d.limitsNetwork && cmp.Or(given["ips"], "1") == "1"
	case def.If == ifStart || def.If == ifNoStart:
		return d.timesStart == (def.If == ifStart)
	case def.If == ifRolling:
		return given["type"] != string(Recreate)
	case want == "not above 1":
		n, _ := strconv.Atoi(given[field])
		return n <= 1
	}
	return given[field] == want
}

// anyHas reports whether an entry of a list has a value at a path of fields.
func anyHas(list *yaml.Node, path ...string) bool {
	return slices.ContainsFunc(itemsOf(list), func(n *yaml.Node) bool {
		for _, name := range path {
			n = fieldOf(n, name)
		}
		return n != nil && !isNull(n)
	})
}

// parsedDefaults returns the defaults by field. A test makes sure that all values can be parsed.
func parsedDefaults() map[string][]Default {
	out := map[string][]Default{}
	for _, def := range Defaults() {
		if err := yaml.Unmarshal([]byte(def.Value), &def.node); err == nil {
			out[def.Field] = append(out[def.Field], def)
		}
	}
	return out
}

// fieldInDefaults returns a path as the table of defaults has it, with [] in place of each index. It runs for every absent field, for
// which a regular expression is too slow.
func fieldInDefaults(path string) string {
	var field strings.Builder
	field.Grow(len(path))
	for rest := strings.TrimPrefix(path, "spec."); rest != ""; {
		before, index, isList := strings.Cut(rest, "[")
		field.WriteString(before)
		if isList {
			field.WriteString("[]")
		}
		_, rest, _ = strings.Cut(index, "]")
	}
	return field.String()
}

// fillDefault gives a missing field its default and notes that. given has the fields beside it. A struct gets the
// defaults of its own fields. It returns false if there is no default.
func (d *decoder) fillDefault(path string, given map[string]string, f structField, v reflect.Value) bool {
	for _, def := range d.defaults[fieldInDefaults(path)] {
		if d.applies(def, given) {
			d.fillingDefault = true
			d.value(path, def.node.Content[0], v)
			d.fillingDefault = false
			d.noteDefault(path, def.Value, def.Source)
			return true
		}
	}
	if f.nested {
		d.value(path, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}, v)
	}
	return f.nested
}

// Row is a default that was used: the field, its value, and why.
type Row struct {
	Path   string `json:"path"`
	Value  string `json:"value"`
	Source string `json:"source"`
}

// Explain returns all defaults that were used. If a policy is pace, it adds those of policies and budgets.
func Explain(s *Scenario) []Row {
	rows := slices.Clone(s.defaulted)
	if !slices.ContainsFunc(s.Spec.Policies, func(p Policy) bool { return p.Pace != nil }) {
		return rows
	}
	for _, d := range v1alpha1.Defaults() {
		rows = append(rows, Row{Path: d.Field, Value: d.Value, Source: "pacer, unless a policy or budget says otherwise"})
	}
	return rows
}

// DefaultEgress is the egress group of node pools that name none.
const DefaultEgress = "default"

// fillImplied fills in what follows from other parts of the file: the default egress group, the registries of images,
// and the images of workloads.
func (d *decoder) fillImplied() {
	d.declaredRegistries = len(d.Registries)
	for _, r := range d.Registries {
		d.noteHost(r)
	}
	used := slices.ContainsFunc(d.NodePools, func(p NodePool) bool { return p.Egress == DefaultEgress }) ||
		slices.ContainsFunc(d.Mirrors, func(m Mirror) bool { return m.Egress == DefaultEgress })
	there := slices.ContainsFunc(d.Egress, func(e Egress) bool { return e.Name == DefaultEgress })
	if used && !there && !d.isWrong("spec.egress") {
		path, group := itemPath("spec.egress", len(d.Egress)), Egress{Name: DefaultEgress, IPs: 1}
		d.fillDefault(path+".bandwidth", nil, structField{}, reflect.ValueOf(&group.Bandwidth).Elem())
		d.Egress = append(d.Egress, group)
	}
	if !d.given("spec.images") {
		d.noteDefault("spec.images", fmt.Sprintf("one layer of %dMB each", defaultLayer/1e6), sourceAssumed)
	}
	for i := range d.Images {
		if image := &d.Images[i]; image.Registry == "" {
			image.Registry = d.registryOf(image.Name)
			d.noteDefault(itemPath("spec.images", i)+".registry", image.Registry, "the image's name")
		}
	}
	for i := range d.Workloads {
		if w := &d.Workloads[i]; w.Image == "" && len(w.Images) == 0 && len(w.Containers) == 0 {
			w.Image = w.Name
			d.noteDefault(itemPath("spec.workloads", i)+".image", w.Name, "the workload's name")
		}
		if w := &d.Workloads[i]; w.Kind == DaemonSet {
			d.fillDaemonSetStrategy(itemPath("spec.workloads", i)+".strategy", &w.Strategy)
		}
	}
}

// fillDaemonSetStrategy replaces the defaults of a Deployment by those of a DaemonSet.
func (d *decoder) fillDaemonSetStrategy(path string, s *Strategy) {
	d.replaceDefault(path, "maxSurge", ifDaemonSet, &s.MaxSurge)
	condition := ifDaemonSet
	if s.MaxSurge.Number > 0 {
		condition = ifSurging
	}
	d.replaceDefault(path, "maxUnavailable", condition, &s.MaxUnavailable)
}

// replaceDefault gives a field of a strategy the default with that condition, unless the file has a value.
func (d *decoder) replaceDefault(strategy, field, condition string, value *Portion) {
	path := child(strategy, field)
	shown, _ := d.pathInFile(path)
	row, defaulted := d.rowAt[shown]
	for _, def := range d.defaults["workloads[].strategy."+field] {
		if defaulted && def.If == condition && value.UnmarshalText([]byte(def.Value)) == nil {
			d.rows[row].Value, d.rows[row].Source = def.Value, def.Source
		}
	}
}

// noteDefault notes the value of a field that the file left out.
func (d *decoder) noteDefault(path, value, source string) {
	if shown, again := d.pathInFile(path); !again {
		d.rowAt[shown] = len(d.rows)
		d.rows = append(d.rows, Row{Path: shown, Value: value, Source: source})
	}
}

// isKnownAndUndeclared reports whether a host is that of a well-known registry which the file does not describe. Any other
// host may be a misspelling of a declared one, whose rate limit would then silently not apply.
func (d *decoder) isKnownAndUndeclared(host string) bool {
	return registries.WellKnown(host) && d.registryAt[core.RegistryHost(host)] == ""
}

// addRegistry adds a registry that the file names but does not describe, and returns its index.
func (d *decoder) addRegistry(path, host string) int {
	r, value := Registry{Name: host, Host: host}, "a registry without a known limit"
	if host == core.DockerHub {
		r.Limiters = []Limiter{hubLimiter(PerEgressIP, HubLimit)}
		value = "Docker Hub without credentials"
	}
	d.noteDefault(path, value, "spec.registries does not list it")
	d.names["registries"].index[host] = len(d.Registries)
	d.Registries = append(d.Registries, r)
	d.noteHost(r)
	return len(d.Registries) - 1
}

func (d *decoder) noteHost(r Registry) {
	host := core.RegistryHost(r.Host)
	d.registryAt[host] = cmp.Or(d.registryAt[host], r.Name)
}

func hubLimiter(per Scope, limit int64) Limiter {
	return Limiter{Type: RollingLog, Per: per, Counts: CountPull, Limit: limit, Window: HubWindow, Headers: true, HeadWhenEmpty: HeadAllow}
}

// addImage adds an image that the file names but does not describe.
func (d *decoder) addImage(path string, image Image) {
	image.Registry = cmp.Or(image.Registry, d.registryOf(image.Name))
	if _, known := d.resolve(path, image.Registry, "registries"); !known {
		d.wrong[itemPath("spec.images", len(d.Images))] = true // the file has no such entry that a second error could name
	}
	d.names["images"].index[image.Name] = len(d.Images)
	d.Images = append(d.Images, image)
}

// nextVersion returns the image for a workload's n-th setImage without an image. Only its last layer is new.
func (d *decoder) nextVersion(path, image string, n int) string {
	version := fmt.Sprintf("-v%d", n+1)
	from, known := d.names["images"].index[image]
	if _, there := d.names["images"].index[image+version]; known && !there {
		next := d.Images[from]
		next.Name += version
		next.Layers = slices.Clone(next.Layers)
		if last := len(next.Layers) - 1; last >= 0 {
			next.Layers[last].Digest += version
		}
		d.names["images"].index[next.Name] = len(d.Images)
		d.Images = append(d.Images, next)
		d.versions++
	}
	return image + version
}

// registryOf returns the registry of an image: the one with its host. Without a host it is Docker Hub, or the only
// registry of the scenario. If the scenario has no such registry, it returns the host, so that the error names it.
func (d *decoder) registryOf(image string) string {
	host := core.RegistryHost(core.Image(image).Host())
	if !strings.ContainsAny(host, ".:") {
		if host = core.DockerHub; d.declaredRegistries == 1 {
			return d.Registries[0].Name
		}
	}
	return cmp.Or(d.registryAt[host], host)
}
