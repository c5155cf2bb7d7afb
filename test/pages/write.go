package pages

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pullpace/pace/pacer/controller/metrics"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/failsafe"
)

// collected is a registry of metrics that only remembers them.
type collected struct{ collectors []prometheus.Collector }

func (c *collected) Register(m prometheus.Collector) error {
	c.collectors = append(c.collectors, m)
	return nil
}

func (c *collected) MustRegister(all ...prometheus.Collector) {
	c.collectors = append(c.collectors, all...)
}

func (c *collected) Unregister(prometheus.Collector) bool { return false }

// Metrics returns the page about the metrics.
func Metrics() string {
	var pacer, watchdog collected
	metrics.New(&pacer)
	failsafe.NewMetrics(&watchdog)
	return generated + "# Metrics\n\nPace serves Prometheus metrics on port 8080 at `/metrics`. See [Monitoring](../operations.md#monitoring) for the\nalerts and the dashboard.\n\n" +
		"## Controller\n\nEvery replica serves metrics, but only the leader reports metrics from scheduling cycles, in which Pace decides which pods to release.\n\n" + pacer.table() +
		"\n## Failsafe\n\n" + watchdog.table()
}

func (c *collected) table() string {
	// A description has no methods for its name and labels, so they are read from its text.
	parts := regexp.MustCompile(`fqName: "([^"]*)", help: "((?:[^"\\]|\\.)*)".*variableLabels: \{([^}]*)\}`)
	var rows []string
	for _, one := range c.collectors {
		for _, d := range descriptions(one) {
			if m := parts.FindStringSubmatch(d); m != nil {
				rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", m[1], strings.ReplaceAll(m[3], ",", ", "), cell(m[2])))
			}
		}
	}
	slices.Sort(rows)
	return "| metric | labels | meaning |\n| --- | --- | --- |\n" + strings.Join(rows, "")
}

func descriptions(c prometheus.Collector) []string {
	descs := make(chan *prometheus.Desc)
	go func() {
		defer close(descs)
		c.Describe(descs)
	}()
	var out []string
	for d := range descs {
		out = append(out, d.String())
	}
	return out
}

// Reasons returns the page with all Reasons.
func Reasons() string {
	var b strings.Builder
	b.WriteString(generated + "# Reasons\n\nA Reason is a one-word code for why a pod, a node or an Argo Rollout step is held, was released or is not paced. Conditions, Events,\nmetric labels and the command line use only the Reasons on this page.\n")
	for _, answer := range []struct {
		answer core.Answer
		title  string
		shown  string // where a pod shows the Reason
	}{
		{core.Held, "Held", "`kubectl describe pod` shows the Reason in the `pullpace.dev/Held` condition and in an Event.\n`kubectl pace explain pod/NAME` adds details. The metric `pullpace_held_pods` counts pods by Reason."},
		{core.Released, "Released", "An Event on the pod shows the Reason, and the annotation `pullpace.dev/release` shows the reserved quota.\nThe metric `pullpace_releases_total` counts releases by Reason."},
		{core.NotHeld, "Not held", "`kubectl pace explain pod/NAME` shows the Reason. The metric `pullpace_admissions_total` counts pods by Reason."},
	} {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\n| Reason | meaning | what to do |\n| --- | --- | --- |\n", answer.title, answer.shown)
		for _, r := range core.Reasons() {
			if r.Answer == answer.answer {
				fmt.Fprintf(&b, "| [%s](../reasons/%s.md) | %s | %s |\n", r.Reason, r.Reason, cell(r.Text), cell(r.Remedy))
			}
		}
	}
	return b.String()
}
