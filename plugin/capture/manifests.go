package capture

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/internal/manifest"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// Manifests is what was read from files, with what files do not say.
type Manifests struct {
	Files manifest.Result
	// Namespace is that of the objects which name none.
	Namespace string
	// Nodes is the size of the cluster that runs them.
	Nodes int
}

// kubeletMaxPods is the kubelet's default.
const kubeletMaxPods = 110

// FromManifests returns a scenario in which the workloads of some files run on one pool of nodes.
func FromManifests(m Manifests, name string, names Names, plan Plan) ([]byte, error) {
	s := newCapture(Cluster{}, names)
	s.pools = []*pool{{name: "nodes", size: m.Nodes, zones: sets.New([]string{"a", "b", "c"}[:min(m.Nodes, 3)]...)}}
	for _, b := range m.Files.DisruptionBudgets {
		b.Namespace = cmp.Or(b.Namespace, m.Namespace)
		s.DisruptionBudgets = append(s.DisruptionBudgets, b)
	}
	s.Unread = append(view.Each(m.Files.Unpriced, manifest.Unpriced.String), m.Files.LeftOut...)
	for _, w := range m.Files.Workloads {
		s.declare(w, cmp.Or(w.Deployment.Namespace, m.Namespace))
	}
	if len(s.images) == 0 {
		return nil, errors.New("no workload in the files names an image to pull")
	}
	s.shortenNames()
	if err := s.adopt(plan); err != nil {
		return nil, err
	}
	return s.writeAssumed(name), nil
}

// declare adds a workload of a file, and its object as if a cluster had it.
func (s *capture) declare(w manifest.Workload, namespace string) {
	d := w.Deployment
	name := cmp.Or(strings.TrimRight(d.Name, "-."), "unnamed") // a generateName ends with a dash
	owner := kube.Owner{Kind: d.Kind, Namespace: namespace, Name: name}
	for i := 2; s.workloads[owner] != nil; i++ { // one custom resource may have several kinds of pods
		owner.Name = fmt.Sprint(name, "-", i)
	}
	meta := metav1.ObjectMeta{Namespace: namespace, Name: owner.Name, Annotations: d.Annotations}
	switch o := w.Object.(type) {
	case *appsv1.Deployment:
		s.Deployments = append(s.Deployments, appsv1.Deployment{ObjectMeta: meta, Spec: o.Spec})
	case *appsv1.DaemonSet:
		s.DaemonSets = append(s.DaemonSets, appsv1.DaemonSet{ObjectMeta: meta, Spec: o.Spec})
	case *appsv1.StatefulSet:
		s.StatefulSets = append(s.StatefulSets, appsv1.StatefulSet{ObjectMeta: meta, Spec: o.Spec})
	case *batchv1.CronJob:
		if isSuspended(o) {
			s.Unread = append(s.Unread, "when the suspended CronJob "+name+" will run, so it is left out")
			return
		}
		s.CronJobs = append(s.CronJobs, batchv1.CronJob{ObjectMeta: meta, Spec: o.Spec})
	}
	if w.Argo != nil {
		rollout := w.Argo.Object.DeepCopy()
		rollout.SetNamespace(namespace)
		s.Rollouts = append(s.Rollouts, *rollout)
	}
	added := s.addTemplate(owner, &d.Spec.Template, int(cluster.Replicas(d)))
	if w.Unscaled != nil && owner.Kind != daemonSetKind && owner.Kind != cronJobKind {
		added.maximum = added.replicas
		added.replicas = int(*w.Unscaled)
	} else {
		s.Unread = append(s.Unread, w.Unknown()...)
	}
	s.Unread = append(s.Unread, view.Each(w.Unpriced, manifest.Unpriced.String)...)
}

// shortenNames calls each workload by the name in its manifest, unless another has that name too. Custom resources keep
// their kind, because they are often called "main".
func (s *capture) shortenNames() {
	users := map[string]int{}
	for owner := range s.workloads {
		users[owner.Name]++
	}
	for owner, w := range s.workloads {
		if users[owner.Name] == 1 && kube.KindOf(owner.Kind).Short != "" {
			w.name = s.names.called("workload", owner.Name)
		}
	}
}

// writeAssumed writes a scenario whose nodes and image sizes are assumed, and leaves the rest to the defaults.
func (s *capture) writeAssumed(name string) []byte {
	p, pool, workloads := &page{}, s.pools[0], s.sortedWorkloads()
	p.linef("# From manifests: %s with %s. Correct the assumptions that do not fit your cluster.", view.Noun(len(workloads), "workload"), view.Noun(len(s.images), "image"))
	if s.names.hidden() && len(s.Unread) > 0 {
		s.Unread = []string{"some pods or images, which are named only without --anonymize"}
	}
	for _, unknown := range slices.Compact(s.Unread) {
		p.linef("# Unknown: %s.", view.Clean(unknown))
	}
	p.header(name)
	s.writeRegistries(p)
	p.linef("  egress: [{name: %s, ips: 1}]   # Assumed: all nodes share one public IP, as behind a NAT gateway.", scenario.DefaultEgress)
	p.linef("  # Assumed: every pod may run on every node.")
	p.linef("  # Assumed: no other DaemonSets run. List the images of your CNI, logging and monitoring agents in daemonSets.")
	pods := view.Sum(workloads, func(w *workload) int { return max(w.replicas, w.maximum) })
	room, assumed := pool.tightRoom, assumedFull
	if room == 0 {
		room = max(kubeletMaxPods, divideUp(2*pods, pool.size)) // twice, so that rollouts can surge
		assumed = "Assumed: CPU and memory suffice for this many pods (podsPerNode)."
	}
	p.linef("  # %s", assumed)
	p.linef("  nodePools: [{name: %s, nodes: %d, zones: %s, podsPerNode: %d, daemonSets: []}]",
		pool.name, pool.size, quoteAll(sets.List(pool.zones)), room)
	p.linef("  # Assumed: each image has 100 MB, and a pod is ready 5 seconds after its start.")
	if !s.namesTellRegistries() {
		p.linef("  images:")
		s.writeImages(p, "")
	}
	if len(s.CronJobs) > 0 {
		p.linef("  # Assumed: the run starts at midnight (start), and the pods of CronJobs run for 30 seconds (runs).")
	}
	p.linef("  workloads:")
	for _, w := range workloads {
		s.writeWorkload(p, w)
	}
	s.writePlan(p)
	return []byte(p.String())
}

// namesTellRegistries reports whether a scenario finds the registry of each image without a list of images.
func (s *capture) namesTellRegistries() bool {
	for ref, i := range s.images {
		if i.name != string(ref) || !strings.ContainsAny(i.host, ".:") {
			return false
		}
	}
	return true
}
