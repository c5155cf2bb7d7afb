//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/pullpace/pace/simulate/report"
)

// measurement is one command for one plugin.
type measurement struct {
	name    string
	plugin  plugin
	command command

	usage
	events int64 // 0 if the output does not count them
}

// run runs the command once, and keeps the figures if they are the lowest so far.
func (m *measurement) run(ctx context.Context) error {
	output, used, err := m.plugin.run(ctx, m.command)
	if err != nil {
		return fmt.Errorf("measuring %s: %w", m.name, err)
	}
	var result struct {
		Events int64 `json:"events"`
	}
	if json.Unmarshal(output, &result) == nil { // an import prints YAML
		m.events = result.Events
	}
	if m.cpu == 0 {
		m.usage = used
	}
	m.cpu = min(m.cpu, used.cpu)
	m.peakKiB = min(m.peakKiB, used.peakKiB)
	return nil
}

// ratio compares two measurements of the same run, so it says more than either on a busy machine.
type ratio struct {
	name string
	of   *measurement
	to   *measurement
	goal goal
}

func (r ratio) cpu() float64    { return r.of.cpu.Seconds() / r.to.cpu.Seconds() }
func (r ratio) memory() float64 { return float64(r.of.peakKiB) / float64(r.to.peakKiB) }
func (r ratio) events() float64 { return float64(r.of.events) / float64(r.to.events) }

// goal is what a ratio should be.
type goal struct {
	text  string
	isMet func(ratio) bool
}

func cpuAtMost(factor float64) goal {
	return goal{
		text:  fmt.Sprintf("CPU at most %g", factor),
		isMet: func(r ratio) bool { return r.cpu() <= factor },
	}
}

// cpuAtMostPlus allows some more time, for a run that is compared with a very short one.
func cpuAtMostPlus(factor float64, more time.Duration) goal {
	return goal{
		text:  fmt.Sprintf("CPU at most %g, plus %v", factor, more),
		isMet: func(r ratio) bool { return (r.of.cpu - more).Seconds() <= factor*r.to.cpu.Seconds() },
	}
}

func asTheEvents() goal {
	return goal{
		text:  "CPU and memory at most as the events",
		isMet: func(r ratio) bool { return max(r.cpu(), r.memory()) <= r.events() },
	}
}

// benchmark is what to measure, and what to compare.
type benchmark struct {
	plans        []*measurement // those that -against repeats with an earlier plugin
	measurements []*measurement
	ratios       []ratio
}

func (b *benchmark) measure(name string, p plugin, c command) *measurement {
	m := &measurement{name: name, plugin: p, command: c}
	b.measurements = append(b.measurements, m)
	return m
}

func (b *benchmark) print(w io.Writer) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "COMMAND\tCPU\tMEMORY\tEVENTS")
	for _, m := range b.measurements {
		events := "-"
		if m.events > 0 {
			events = report.Grouped(m.events)
		}
		fmt.Fprintf(table, "%s\t%.2f s\t%d MiB\t%s\n", m.name, m.cpu.Seconds(), m.peakKiB/1024, events)
	}
	fmt.Fprintln(table, "\nRATIO\tCPU\tMEMORY\tEVENTS\tGOAL\tRESULT")
	for _, r := range b.ratios {
		events := "-"
		if r.of.events > 0 && r.to.events > 0 {
			events = fmt.Sprintf("%.2f", r.events())
		}
		result := "missed"
		if r.goal.isMet(r) {
			result = "met"
		}
		fmt.Fprintf(table, "%s\t%.2f\t%.2f\t%s\t%s\t%s\n", r.name, r.cpu(), r.memory(), events, r.goal.text, result)
	}
	return table.Flush()
}
