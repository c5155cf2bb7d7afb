//go:build linux

package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
)

// atRest measures while nothing happens.
func (b *bench) atRest(ctx context.Context) error {
	before, err := measure.Look(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	if err := stage.Pass(ctx, b.rest); err != nil {
		return err
	}
	after, err := measure.Look(ctx, b.paced.Lab)
	if err != nil {
		return err
	}
	took := after.At.Sub(before.At)
	b.atRestEach = map[string]float64{}
	for method, requests := range after.Methods {
		b.atRestEach[method] = (requests - before.Methods[method]) / took.Seconds()
	}
	fmt.Printf("rest seconds=%.0f cpu_millicores=%.1f memory_mib=%.0f api_requests_per_minute=%.0f\n", took.Seconds(),
		1000*(after.CPU-before.CPU)/took.Seconds(), after.Memory/(1<<20), (after.Requests-before.Requests)/took.Minutes())
	return nil
}

// printWave prints what pods have cost that started between two measurements. What Pace sends while nothing happens is
// not theirs.
func (b *bench) printWave(name string, before, after measure.Cost) {
	pods, requests, methods := b.rounds*b.pods, 0.0, ""
	for _, method := range slices.Sorted(maps.Keys(after.Methods)) {
		sent := after.Methods[method] - before.Methods[method] - b.atRestEach[method]*after.At.Sub(before.At).Seconds()
		requests += sent
		methods += fmt.Sprintf(" %s=%.2f", strings.ToLower(method), sent/float64(pods))
	}
	fmt.Printf("wave image=%s pods=%d cpu_ms_per_pod=%.1f memory_mib=%.0f api_requests_per_pod=%.2f%s\n", name, pods,
		1000*(after.CPU-before.CPU)/float64(pods), after.Memory/(1<<20), requests/float64(pods), methods)
}
