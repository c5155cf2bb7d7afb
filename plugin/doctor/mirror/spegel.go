package mirror

import (
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/inspect"
)

// Requests counts what a node's runtime has asked its Spegel for since Spegel started.
type Requests struct{ Hits, Misses float64 }

var (
	requestsSample = regexp.MustCompile(`(?m)^spegel_mirror_requests_total\{(.*)\} (\S+)`)
	registryLabel  = regexp.MustCompile(`\bregistry="([^"]*)"`)
)

// ParseRequests reads Spegel's metrics, by registry. It returns false for a page that is not Spegel's, because missing counters
// would look like a runtime that never asks.
func ParseRequests(page string) (map[string]Requests, bool) {
	all := map[string]Requests{}
	for _, sample := range requestsSample.FindAllStringSubmatch(page, -1) {
		label := registryLabel.FindStringSubmatch(sample[1])
		count, err := strconv.ParseFloat(sample[2], 64)
		if label == nil || err != nil {
			return nil, false
		}
		host := inspect.Host(label[1])
		r := all[host]
		switch {
		case strings.Contains(sample[1], `source="external"`): // older versions also count the requests of other nodes
		case strings.Contains(sample[1], `cache="hit"`):
			r.Hits += count
		default:
			r.Misses += count
		}
		all[host] = r
	}
	return all, strings.Contains("\n"+page, "\nspegel_")
}

// MetricsPort returns the port that Spegel's chart names metrics, or 0.
func MetricsPort(p *corev1.Pod) int32 {
	for _, c := range p.Spec.Containers {
		for _, port := range c.Ports {
			if port.Name == "metrics" {
				return port.ContainerPort
			}
		}
	}
	return 0
}
