package repository

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
)

// These are Argo CD's names for the cluster that it runs in.
const (
	ownCluster = "in-cluster"
	ownServer  = "https://kubernetes.default.svc"
)

// destination returns the cluster that the name or the address in an Application stands for.
func destination(written string) string {
	if slices.Contains([]string{ownServer, ownServer + ".cluster.local"}, strings.TrimSuffix(strings.TrimSuffix(written, "/"), ":443")) {
		return ownCluster
	}
	return written
}

// clusters returns the names of the clusters that get pods, or something that is not counted.
func (g *rendering) clusters() sets.Set[string] {
	all := sets.New[string]()
	for _, out := range g.outputs {
		if out.at.cluster != "" && out.hasPods() {
			all.Insert(out.at.cluster)
		}
	}
	for _, d := range g.deployers {
		if d.outcome.List == manifest.NotCounted {
			all.Insert(d.at.cluster)
		}
	}
	for _, missing := range g.gaps {
		all.Insert(missing.cluster)
	}
	return all.Delete("")
}

// clustersLeftOut returns the clusters whose objects are not counted. An event happens in one cluster, so of several that is all,
// until the user has accepted to leave out all but one.
func (g *rendering) clustersLeftOut() sets.Set[string] {
	all := g.clusters()
	open := lists.Filter(sets.List(all), func(name string) bool { return !g.reader.Accepts("", name, manifest.SeveralClusters) })
	if len(open) == 1 {
		all.Delete(open[0])
	}
	return all
}
