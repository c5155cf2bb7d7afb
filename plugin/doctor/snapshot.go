package doctor

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Part is a part of a cluster that is read with a request of its own. A reader may lack the permission for some.
type Part string

const (
	Pods            Part = "pods"
	Nodes           Part = "nodes"
	Events          Part = "events"
	Pulled          Part = "events of pulls"
	Pulling         Part = "events of starting pulls"
	ReplicaSets     Part = "replicasets"
	Deployments     Part = "deployments"
	Secrets         Part = "secrets"
	ServiceAccounts Part = "serviceaccounts"
	Budgets         Part = "pullbudgets"
	Kubelets        Part = "kubelets"
	DaemonSets      Part = "daemonsets"
	StatefulSets    Part = "statefulsets"
	NodePools       Part = "nodepools"
	Namespaces      Part = "namespaces"
	Autoscalers     Part = "autoscalers"
	Workloads       Part = "workloads"
	Services        Part = "services"
	Ingresses       Part = "ingresses"
	SpegelMetrics   Part = "metrics of Spegel"
)

// Snapshot is what was read from a cluster at one moment. The diagnosis does not change it.
type Snapshot struct {
	// Down has the services that are down because of a pull.
	Down             []view.Down
	Now              time.Time // when it was read
	Context, Version string    // the reader's name for the cluster, and its version of Kubernetes; both may be empty

	Nodes       []corev1.Node
	Pods        []corev1.Pod
	Deployments []appsv1.Deployment
	ReplicaSets []metav1.PartialObjectMetadata // only metadata
	// Events has warnings, and the beginnings and ends of pulls. API servers delete events after an hour by default.
	Events          []corev1.Event
	Secrets         []Secret // pull secrets by name; their content is not read, so nobody knows their registry
	ServiceAccounts []corev1.ServiceAccount
	Budgets         []v1alpha1.PullBudget
	Policies        []v1alpha1.PacePolicy
	Controller      view.Controller
	DaemonSets      []appsv1.DaemonSet   // only read if there is a policy
	StatefulSets    []appsv1.StatefulSet // the same, or if one of their pods fails to pull
	NodePools       []cluster.KarpenterPool
	Kubelets        map[string]capture.Kubelet // configurations of some kubelets, by node
	Workloads       []Workload                 // only of the kinds that a fix may change
	CronJobs        []batchv1.CronJob          // only read together with the Jobs in Workloads
	IdlePods        []corev1.Pod               // the templates of workloads that run no pod; only read if an image is lost
	Services        []corev1.Service           // only read if a pull fails
	Ingresses       []networkingv1.Ingress     // the same
	SpegelMetrics   map[string]string          // in Prometheus' text format, by node
	Namespaces      []corev1.Namespace         // only those that opted in, and only read if Pace is installed
	SwitchedOff     []corev1.Namespace         // those that opted in, and have the annotation that turns Pace off
	Installation    pullfirst.Installation     // only read if there is a policy
	Additions       estimate.Additions         `json:"-"` // what autoscalers add; only read if Pace is installed

	Unread map[Part]string // why a part could not be read
	Cut    map[Part]string // what was left out of a part because it is too large
	Only   string          // the only namespace that was read; empty for all
}

// NotInstalled is the reason in Snapshot.Unread for Pace's own objects if the cluster has no Pace.
const NotInstalled = "Pace is not installed"

// Secret is a pull secret by name.
type Secret struct{ Namespace, Name string }

func (s *Snapshot) wasRead(p Part) bool { return s.Unread[p] == "" }

// lacks reports whether a part may have objects that were not read. A cluster without Pace has none of Pace's.
func (s *Snapshot) lacks(p Part) bool { return !s.wasRead(p) && s.Unread[p] != NotInstalled }

// HoldsNodes reports whether a policy holds new nodes.
func (s *Snapshot) HoldsNodes() bool { return len(s.policiesThatHoldNodes()) > 0 }

func (s *Snapshot) policiesThatHoldNodes() []v1alpha1.PacePolicy {
	return lists.Filter(s.Policies, func(p v1alpha1.PacePolicy) bool {
		_, holds := p.Spec.HoldsNodes()
		return holds
	})
}

// Scope is what a diagnosis is about: a workload (Owner), a Pod, a Node or, if empty, the whole cluster.
type Scope struct {
	Name      string // the object as the plugin prints it: deploy/api
	Owner     workload.Owner
	Pod       string
	Node      string
	Namespace string // the namespace of the workload or pod
}

func (s Scope) wholeCluster() bool { return s.Name == "" }

func (s Scope) contains(p *corev1.Pod) bool {
	switch {
	case s.wholeCluster():
		return true
	case s.Node != "":
		return p.Spec.NodeName == s.Node
	case s.Pod != "":
		return p.Namespace == s.Namespace && p.Name == s.Pod
	case s.Owner.Kind == "ReplicaSet":
		ref := metav1.GetControllerOf(p)
		return ref != nil && workload.Owner{Kind: ref.Kind, Namespace: p.Namespace, Name: ref.Name} == s.Owner
	}
	return workload.OwnerOf(p) == s.Owner
}

// finished reports whether a pod will not pull any more.
func finished(p *corev1.Pod) bool {
	return inspect.Finished(p) || p.DeletionTimestamp != nil
}
