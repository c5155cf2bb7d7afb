package inventory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/lists"
)

// These bounds keep doctor fast in a large cluster.
const (
	maxSpegelPods = 100
	spegelWithin  = 3 * time.Second
)

// readSpegel reads the metrics of Spegel's newest pods through the API server.
func (r *Reader) readSpegel(ctx context.Context, c *cluster.Cluster) {
	agents := mirror.FindAgents(r.Nodes, r.Pods)
	if agents.Kind != mirror.Spegel || c.Kubernetes == nil {
		return
	}
	pods := slices.SortedFunc(maps.Values(agents.Pods), func(a, b *corev1.Pod) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	pods = lists.Filter(pods, func(p *corev1.Pod) bool { return mirror.MetricsPort(p) != 0 })
	pods = pods[:min(len(pods), maxSpegelPods)]
	ctx, cancel := context.WithTimeout(ctx, spegelWithin)
	defer cancel()
	pages := make([][]byte, len(pods))
	errs := make([]error, len(pods))
	var group sync.WaitGroup
	for i, p := range pods {
		group.Go(func() {
			pages[i], errs[i] = c.Kubernetes.CoreV1().Pods(p.Namespace).ProxyGet("http", p.Name, fmt.Sprint(mirror.MetricsPort(p)), "metrics", nil).DoRaw(ctx)
		})
	}
	group.Wait()
	r.SpegelMetrics = map[string]string{}
	for i, p := range pods {
		if errs[i] == nil {
			r.SpegelMetrics[p.Spec.NodeName] = string(pages[i])
		}
	}
	if err := cmp.Or(errs...); err != nil && len(r.SpegelMetrics) == 0 {
		r.Unread[doctor.SpegelMetrics] = "reading them requires the get permission on pods/proxy: " + err.Error()
	} else if len(r.SpegelMetrics) < len(agents.Pods) {
		r.Cut[doctor.SpegelMetrics] = fmt.Sprintf("%d of %d pods were read", len(r.SpegelMetrics), len(agents.Pods))
	}
}
