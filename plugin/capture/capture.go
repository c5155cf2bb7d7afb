// Package capture turns the objects of a cluster, or of manifests, into a scenario that is simulated, or that a person edits and commits. It is
// pure: objects in, a draft out. What the objects do not tell, and what they tell but a scenario cannot express, becomes an entry
// in the scenario's assumptions. The timeline has the events of a [Plan].
package capture

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/capture/guess"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// Cluster is what was read from a cluster.
type Cluster struct {
	Pool              *NamedPool // nil unless the cluster was narrowed to one pool
	Nodes             []corev1.Node
	Pods              []corev1.Pod
	Deployments       []appsv1.Deployment
	DaemonSets        []appsv1.DaemonSet // without them, DaemonSets are only images of their pools
	StatefulSets      []appsv1.StatefulSet
	CronJobs          []batchv1.CronJob
	Rollouts          []unstructured.Unstructured // Rollouts of Argo, if the cluster has them
	DisruptionBudgets []policyv1.PodDisruptionBudget
	Autoscalers       []autoscalingv2.HorizontalPodAutoscaler
	Claims            []corev1.PersistentVolumeClaim
	PullSecrets       sets.Set[kubeworkload.Owner] // those that exist, by namespace and name; nil if that is not known
	Budgets           []v1alpha1.PullBudget
	Policies          []v1alpha1.PacePolicy // the oldest first
	Kubelets          map[string]Kubelet    // configurations of some kubelets, by node
	Unread            []string              // what could not be read, in words
	UnreadWorkloads   []string              // the same for objects whose pods the scenario then lacks
	Now               time.Time             // when it was read
}

// capture collects what the file will say about a cluster.
type capture struct {
	Cluster
	names             Names
	secretHosts       map[kubeworkload.Owner][]string // the registries of the pull secrets in manifests
	hasAnonymousPods  bool                            // the login of the plan applies only to hubAccount
	rules             *ruleset.Rules
	pools             []*pool // pools of the nodes that ordinary pods may use
	nodes             map[string]*pool
	unusableNodes     []*corev1.Node // they have taints or are cordoned
	addresses         map[string]int // how many public addresses each egress has, by its name in the file
	images            map[core.Image]*image
	workloads         map[kubeworkload.Owner]*workload
	objects           map[kubeworkload.Owner]metav1.Object // of workloads, and those that their pods name
	namesakes         map[kubeworkload.Owner]int           // how many further workloads have come from objects of one name
	disruptionBudgets map[podLabel][]disruptionBudget
	pending           sets.Set[kubeworkload.Owner] // the owners of pods without a node
	suspended         []string                     // workloads that start no pods until they are resumed
	rescheduled       []string                     // CronJobs that would never be due
	assumptions       []scenario.Assumption
	guesses           []guess.Guess
	plan              Plan
	timeline          []draft.Event
	timelineComment   string
}

type image struct {
	name, host string
	size       int64
}

func newCapture(c Cluster, names Names) *capture {
	s := &capture{
		Cluster: c, names: names, nodes: map[string]*pool{}, addresses: map[string]int{}, images: map[core.Image]*image{},
		workloads: map[kubeworkload.Owner]*workload{}, objects: map[kubeworkload.Owner]metav1.Object{}, namesakes: map[kubeworkload.Owner]int{},
		disruptionBudgets: map[podLabel][]disruptionBudget{}, pending: sets.New[kubeworkload.Owner](),
	}
	// Invalid budgets and policies are skipped, as the controller does.
	s.rules, _ = ruleset.NewRules(c.Budgets, c.Policies)
	s.readNodes()
	return s
}

// Draft returns the cluster as a scenario of that name, with the events of a plan. The error says why the plan does not fit the cluster.
func Draft(c Cluster, name string, names Names, plan Plan) (*draft.Scenario, error) {
	return names.inOrder(func(names Names) (*draft.Scenario, error) {
		s := read(c, names)
		if err := s.adopt(plan); err != nil {
			return nil, err
		}
		return s.draftOfCluster(name), nil
	})
}

// read collects what a cluster runs.
func read(c Cluster, names Names) *capture {
	s := newCapture(c, names)
	s.readObjects()
	s.readPods()
	s.readCronJobs()
	s.suspendJobs()
	for _, a := range s.Autoscalers {
		if w := s.workloads[kubeworkload.Owner{Kind: a.Spec.ScaleTargetRef.Kind, Namespace: a.Namespace, Name: a.Spec.ScaleTargetRef.Name}]; w != nil {
			w.ceiling = max(w.ceiling, int(a.Spec.MaxReplicas))
		}
	}
	for i := range s.Nodes {
		for _, listed := range s.Nodes[i].Status.Images {
			for _, ref := range listed.Names {
				if name, _, ok := inspect.NormalImage(ref); ok && s.images[name] != nil {
					s.images[name].size = max(s.images[name].size, listed.SizeBytes)
				}
			}
		}
	}
	return s
}

// hosts returns the registries of all images and budgets, sorted by their names in the file.
func (s *capture) hosts() []string {
	seen := sets.New(lists.Map(s.Budgets, func(b v1alpha1.PullBudget) string { return inspect.Host(b.Spec.Registry) })...)
	for _, i := range s.images {
		seen.Insert(i.host)
	}
	return slices.SortedFunc(maps.Keys(seen), func(a, b string) int { return cmp.Compare(s.names.registry(a), s.names.registry(b)) })
}

// upgradeSteps is how many steps an upgrade takes. A step begins every 5 min, the default of replaceNodes, so all nodes
// are replaced within an hour if nothing waits.
const upgradeSteps = 12

// Upgrade returns the scenario of a [Plan] that replaces nodes, for only some nodes of a cluster: those that replaced reports, but
// at most count.
func Upgrade(c Cluster, replaced func(*corev1.Node) bool, count int) (*scenario.Scenario, error) {
	s := read(c, Plain())
	for _, p := range s.pools {
		nodes := max(min(len(lists.Filter(p.nodes, replaced)), count), 0)
		count -= nodes
		p.spared = p.size - nodes
	}
	if err := s.adopt(Plan{ReplaceNodes: true}); err != nil {
		return nil, err
	}
	if len(s.timeline) == 0 {
		return nil, errors.New("none of these nodes accepts ordinary pods")
	}
	return s.draftOfCluster("upgrade").Decode()
}
