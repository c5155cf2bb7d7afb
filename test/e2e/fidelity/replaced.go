//go:build linux

package fidelity

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/simulate/trace"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// Two nodes run the agent and a pod of each app. Two others, which have none of these images, take
// their place one after the other.
const (
	labelPool     = "pace.test/fidelity"
	replacedNodes = stage.Nodes / 2
	eachNode      = apps + 1 // pulls
	replaceEvery  = 20 * time.Second
	// replaceLimit refuses one pull of each node at first.
	replaceLimit = eachNode - 1
)

// replacement is the same in a scenario.
func replacement() play {
	return play{
		nodes: replacedNodes, room: apps, replicas: replacedNodes, crowd: true, pool: "\n    daemonSets: [" + stage.Agent + "]",
		timeline: []string{fmt.Sprintf("replaceNodes: {pool: nodes, step: 1, every: %s}", replaceEvery)},
	}
}

// compareReplacement compares nodes that are replaced without Pace with their simulation.
func compareReplacement(ctx context.Context, lab *stage.Lab, r *suite.Report) error {
	free := stage.Options{NotPaced: true, NoBudget: true, Limit: noLimit}
	before, err := measureReplacement(ctx, lab, lab.Case+"-before", free)
	if err != nil {
		return err
	}
	s, err := lab.New(ctx, lab.Case, free)
	if err != nil {
		return err
	}
	run, err := replaceNodes(ctx, s, replaceLimit)
	if err != nil {
		return err
	}
	after, err := measureReplacement(ctx, lab, lab.Case+"-after", free)
	if err != nil {
		return err
	}
	run.Begin.Policy = "none"
	s.Options.Limit = replaceLimit
	return judgeRun(ctx, r, s, run, replacement(), before, after)
}

// measureReplacement measures the same on a stage whose registry refuses nothing.
func measureReplacement(ctx context.Context, lab *stage.Lab, name string, free stage.Options) (*machine, error) {
	s, err := lab.New(ctx, name, free)
	if err != nil {
		return nil, err
	}
	run, err := replaceNodes(ctx, s, noLimit)
	if err != nil {
		return nil, err
	}
	f := s.Own()
	f.NotBefore = run.Begin.At
	m := &machine{}
	if m.wave, err = timesOf(run, s.Registry.Log().Entries(f)); err != nil {
		return nil, err
	}
	m.crowd = m.wave // the pods of a node start together, whoever paces them
	for _, image := range run.Images {
		m.size = max(m.size, image.Bytes)
	}
	return m, s.ClearAway(ctx)
}

// replaceNodes fills two nodes while nothing is refused. Then it replaces them under a limit, and records that.
func replaceNodes(ctx context.Context, s *stage.Stage, limit int64) (trace.Run, error) {
	nodes := s.Cluster.Nodes()
	old, fresh := nodes[:replacedNodes], nodes[replacedNodes:2*replacedNodes]
	for _, n := range old {
		if err := setPool(ctx, s, n.Name(), true); err != nil {
			return trace.Run{}, err
		}
	}
	if err := fillPool(ctx, s); err != nil {
		return trace.Run{}, err
	}
	s.Host.SetLimit(0, limit)
	if err := stage.Pass(ctx, s.Options.Window); err != nil { // none of it is used then
		return trace.Run{}, err
	}
	charged := s.Charges("")
	run, err := recordRun(ctx, s, replacedNodes*eachNode, func(ctx context.Context) error {
		for i := range old {
			if i > 0 {
				if err := stage.Pass(ctx, replaceEvery); err != nil {
					return err
				}
			}
			if err := errors.Join(setPool(ctx, s, fresh[i].Name(), true), setPool(ctx, s, old[i].Name(), false), evict(ctx, s, old[i].Name())); err != nil {
				return err
			}
		}
		_, err := s.AwaitPods(ctx, "", "all pods to be Ready on the new nodes", func(pods []corev1.Pod) bool {
			moved := func(p *corev1.Pod) bool {
				return stage.Ready(p) && slices.ContainsFunc(fresh, func(n *cluster.Node) bool { return n.Name() == p.Spec.NodeName })
			}
			return len(pods) == replacedNodes*eachNode && stage.Count(pods, moved) == len(pods)
		})
		return err
	})
	run.Registry = []trace.Registry{{Host: s.Host.Name(), Units: s.Charges("") - charged, Throttled: int64(s.Throttled(time.Time{}))}}
	for _, n := range fresh {
		err = errors.Join(err, setPool(ctx, s, n.Name(), false))
	}
	return run, err
}

// fillPool runs the agent and the apps on the nodes of the pool.
func fillPool(ctx context.Context, s *stage.Stage) error {
	if err := s.RunAgent(ctx, labelPool); err != nil {
		return err
	}
	var names []string
	for i := range apps {
		d, err := s.Deployment(ctx, fmt.Sprintf("app-%d", i+1), replacedNodes)
		if err != nil {
			return err
		}
		d.Spec.Template.Spec.NodeSelector = map[string]string{labelPool: s.Name}
		if err := s.Create(ctx, d); err != nil {
			return err
		}
		names = append(names, d.Name)
	}
	return s.Await(ctx, names...)
}

// setPool adds a node to the pool, or takes it out.
func setPool(ctx context.Context, s *stage.Stage, node string, member bool) error {
	value := "null"
	if member {
		value = fmt.Sprintf("%q", s.Name)
	}
	patch := client.RawPatch("application/merge-patch+json", fmt.Appendf(nil, `{"metadata":{"labels":{%q:%s}}}`, labelPool, value))
	return s.Client.Patch(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}}, patch)
}

// evict deletes the pods of apps on a node, as a drain does.
func evict(ctx context.Context, s *stage.Stage, node string) error {
	pods, err := s.Pods(ctx, "")
	for i := range pods {
		if p := &pods[i]; p.Spec.NodeName == node && p.Labels["app"] != stage.Agent {
			err = errors.Join(err, s.Client.Delete(ctx, p))
		}
	}
	return err
}
