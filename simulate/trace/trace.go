// Package trace reads and writes recordings of real scale-ups: what the pods of a cluster went through and when, one
// JSON object on each line, with a scenario of the same cluster. Compare shows how far a simulation of that scenario was
// off.
//
// The package watches no cluster and runs no simulation. The trace of a controller's decisions is another format, that
// of the engine.
package trace

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/simulate/report"
)

// Run is a whole recording.
type Run struct {
	Begin    Begin
	Nodes    []Node
	Images   []Image
	Pods     []Pod
	Registry []Registry
	// Scenario is YAML, or empty if there is none yet.
	Scenario string
}

// Begin describes the recording and its program.
type Begin struct {
	// At and Until are when the recording began and ended. All times are by the clock of the recorder.
	At    time.Time `json:"at"`
	Until time.Time `json:"until"`
	// Version is that of the recording program, Cluster that of the API server.
	Version string `json:"version,omitempty"`
	Cluster string `json:"cluster,omitempty"`
	// Policy is the name that the policy of the run has in the scenario.
	Policy string `json:"policy,omitempty"`
}

// Node is a node as it was at the end.
type Node struct {
	Name    string `json:"name"`
	Zone    string `json:"zone,omitempty"`
	Runtime string `json:"runtime,omitempty"`
	// Created is set if the node joined during the run.
	Created time.Time `json:"created,omitzero"`
}

// Image is an image that was pulled. Its size is 0 if the kubelet did not report one.
type Image struct {
	Name  string `json:"name"`
	Bytes int64  `json:"bytes,omitempty"`
}

// Pod is what happened to one pod. A time is zero if the event did not happen.
type Pod struct {
	Namespace string    `json:"namespace"`
	Name      string    `json:"name"`
	Workload  string    `json:"workload,omitempty"`
	Images    []string  `json:"images,omitempty"`
	Node      string    `json:"node,omitempty"`
	Created   time.Time `json:"created"`
	// Held means that the pod was created with Pace's gate. Released is when the gate was taken off.
	Held      bool      `json:"held,omitempty"`
	Released  time.Time `json:"released,omitzero"`
	Scheduled time.Time `json:"scheduled,omitzero"`
	Ready     time.Time `json:"ready,omitzero"`
	Gone      time.Time `json:"gone,omitzero"`
	Pulls     []Pull    `json:"pulls,omitempty"`
}

// Pull is how pulling one image for a pod went.
type Pull struct {
	Image string `json:"image"`
	// Began is when the kubelet first reported the pull, Pulled when it was done.
	Began  time.Time `json:"began,omitzero"`
	Pulled time.Time `json:"pulled,omitzero"`
	// Took is how long the last attempt took, as the kubelet reports it.
	Took time.Duration `json:"tookNanoseconds,omitempty"`
	// Throttled counts attempts that ended with 429, Failed other failures.
	Throttled int `json:"throttled,omitempty"`
	Failed    int `json:"failed,omitempty"`
}

// Registry is what a registry knows about the run, if somebody could ask it.
type Registry struct {
	Host string `json:"host"`
	// Units were charged to the cluster. Throttled counts the answers of 429 that it got.
	Units     int64 `json:"units"`
	Throttled int64 `json:"throttled"`
}

// line is one line of a recording. Exactly one field is set.
type line struct {
	Run      *Begin    `json:"run,omitempty"`
	Node     *Node     `json:"node,omitempty"`
	Image    *Image    `json:"image,omitempty"`
	Pod      *Pod      `json:"pod,omitempty"`
	Registry *Registry `json:"registry,omitempty"`
	Scenario *string   `json:"scenario,omitempty"`
}

const maxLine = 4 << 20

// Is reports whether a text starts like a recording.
func Is(text []byte) bool { return beginning.Match(text) }

var beginning = regexp.MustCompile(`\A\s*\{\s*"run"\s*:`)

// Encode writes a recording.
func Encode(r Run) []byte {
	var out bytes.Buffer
	writeLines(&out, "run", r.Begin)
	writeLines(&out, "node", r.Nodes...)
	writeLines(&out, "image", r.Images...)
	writeLines(&out, "pod", r.Pods...)
	writeLines(&out, "registry", r.Registry...)
	if r.Scenario != "" {
		writeLines(&out, "scenario", r.Scenario)
	}
	return out.Bytes()
}

// writeLines writes a line for each value, with the value in a field.
func writeLines[T any](out *bytes.Buffer, field string, values ...T) {
	for _, v := range values {
		_ = json.NewEncoder(out).Encode(map[string]T{field: v}) // only a time beyond the year 9999 could fail
	}
}

// Decode reads a recording. Its error names the line.
func Decode(text []byte) (Run, error) {
	var r Run
	number := 0
	for now := range bytes.SplitSeq(text, []byte{'\n'}) {
		number++
		if len(bytes.TrimSpace(now)) == 0 {
			continue
		}
		if err := r.take(now, r.Begin.At.IsZero()); err != nil {
			return r, fmt.Errorf("reading trace line %d: %w", number, err)
		}
	}
	if r.Begin.At.IsZero() {
		return r, fmt.Errorf("reading the trace: it is empty")
	}
	return r, nil
}

func (r *Run) take(text []byte, first bool) error {
	if len(text) > maxLine {
		return fmt.Errorf("it is %d bytes long, want %d at most", len(text), maxLine)
	}
	var l line
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&l); err != nil {
		return redact.Error(err)
	}
	if dec.More() {
		return fmt.Errorf("more than one object")
	}
	set := add(&r.Nodes, l.Node) + add(&r.Images, l.Image) + add(&r.Pods, l.Pod) + add(&r.Registry, l.Registry)
	if l.Scenario != nil {
		set++
	}
	if l.Run != nil {
		set++
	}
	switch {
	case first != (l.Run != nil) || set != 1:
		return fmt.Errorf("want the run first, and then one of node, image, pod, registry, scenario in a line")
	case first && (l.Run.At.IsZero() || l.Run.Until.Before(l.Run.At)):
		return fmt.Errorf("the run is from %s until %s", l.Run.At, l.Run.Until)
	case first:
		r.Begin = *l.Run
	case l.Pod != nil:
		return l.Pod.check(r.Begin)
	case l.Scenario != nil && r.Scenario != "":
		return fmt.Errorf("a second scenario")
	case l.Scenario != nil:
		r.Scenario = *l.Scenario
	}
	return nil
}

// add appends a value if there is one, and returns how many it appended.
func add[T any](list *[]T, one *T) int {
	if one == nil {
		return 0
	}
	*list = append(*list, *one)
	return 1
}

// check refuses times in the wrong order and negative figures.
func (p Pod) check(b Begin) error {
	times := []time.Time{b.At, p.Created, p.Scheduled, p.Ready}
	times = slices.DeleteFunc(times, time.Time.IsZero)
	if !slices.IsSortedFunc(times, time.Time.Compare) || p.Created.IsZero() {
		return fmt.Errorf("pod %s/%s: want it created after the run began, then scheduled, then ready", p.Namespace, p.Name)
	}
	for _, pull := range p.Pulls {
		if pull.Throttled < 0 || pull.Failed < 0 || pull.Took < 0 {
			return fmt.Errorf("pod %s/%s: a pull has a negative figure", p.Namespace, p.Name)
		}
	}
	return nil
}

// Actual returns the figures of the run, like those of a simulated one. Times count from the creation of the first pod.
// told is false if no registry reported units and answers of 429; both are zero then.
func (r Run) Actual() (figures report.Policy, registryTold bool) {
	raw := report.Raw{FirstPull: report.Never, LastPull: report.Never}
	var firstCreated time.Time // when the first pod was created
	for _, p := range r.Pods {
		firstCreated = quota.Earlier(firstCreated, p.Created)
	}
	for _, p := range r.Pods {
		for _, pull := range p.Pulls {
			raw.ThrottledAttempts += int64(pull.Throttled)
			if !pull.Pulled.IsZero() {
				raw.Pulls++
			}
		}
		if !p.Ready.IsZero() {
			raw.Took = append(raw.Took, p.Ready.Sub(p.Created))
			raw.ReadyAt = append(raw.ReadyAt, p.Ready.Sub(firstCreated))
		} else if p.Gone.IsZero() {
			raw.Unfinished++
		}
	}
	for _, registry := range r.Registry {
		raw.UnitsCharged += registry.Units
		raw.Throttled += registry.Throttled
	}
	slices.Sort(raw.Took)
	slices.Sort(raw.ReadyAt)
	return report.NewPolicy(r.Begin.Policy, raw, report.Bound{}), len(r.Registry) > 0
}

// Row compares one figure of a run with the prediction. Unknown values are nil.
type Row struct {
	Metric string
	Actual *float64
	// Predicted is the median of all replications, Min and Max are their range.
	Predicted, Min, Max *float64
}

// Error returns the predicted value less the actual one, or false if one of them is unknown.
func (r Row) Error() (difference float64, ok bool) {
	if r.Actual == nil || r.Predicted == nil {
		return 0, false
	}
	return *r.Predicted - *r.Actual, true
}

// Within reports whether the actual value is within the range of the replications.
func (r Row) Within() bool {
	if r.Actual == nil || r.Min == nil || r.Max == nil {
		return false
	}
	return *r.Actual >= *r.Min && *r.Actual <= *r.Max
}

// compared returns the metrics that Compare uses, in order.
func compared() []string {
	return []string{
		"unitsCharged", "pulls", "throttled", "throttledAttempts", "unfinishedPods",
		"podReadySeconds.p50", "podReadySeconds.p95", "podReadySeconds.max",
	}
}

// Compare compares a run with a prediction.
func (r Run) Compare(predicted report.Policy) ([]Row, error) {
	actual, registryTold := r.Actual()
	var rows []Row
	for _, name := range compared() {
		metric, _ := report.MetricOf(name) // all of them exist
		row := Row{Metric: name, Predicted: metric.Of(predicted)}
		if registryTold || name != "unitsCharged" && name != "throttled" { // only a registry knows these two
			row.Actual = metric.Of(actual)
		}
		row.Min, row.Max = row.Predicted, row.Predicted
		if spread, ok := predicted.Spread[name]; ok {
			row.Predicted, row.Min, row.Max = spread.P50, spread.Min, spread.Max
		}
		rows = append(rows, row)
	}
	return rows, nil
}
