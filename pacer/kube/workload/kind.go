package workload

import (
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Kind says how Pace treats one kind of workload.
type Kind struct {
	Name  string // as Kubernetes writes it: Deployment
	Short string // as kubectl and our messages write it: deploy
	Also  string // another short form that people type
	Group string // of its API
	// Object is an empty one. nil: Pace reads only its pods.
	Object client.Object
	// Watched objects are in the controller's cache, and each change of one reaches the Tracker.
	Watched bool
	// HashLabel is a label of its pods. Its value ends the name of the ReplicaSet that owns them.
	// Empty: the workload itself owns them.
	HashLabel string
	Hold      Hold
	EachNode  bool // one of its pods runs on each node
	// Eventful workloads get Events that say what happens to their pods.
	Eventful bool
	// Serves says that its pods run until they are replaced, on nodes that the scheduler chooses.
	// A new node gets the images of such workloads ahead, if Pace can read their Object.
	Serves bool
	// Replaces says that an evicted pod that this kind owns is made again, and that nobody counts it as a failure. Others
	// may: a kubelet marks an evicted pod as failed (kubernetes: pkg/kubelet/status/status_manager.go), and then Argo
	// Workflows fails the step (workflow/controller/operator.go) and Tekton the TaskRun (pkg/pod/status.go).
	Replaces bool
}

// Hold says what admission does with the pods of a kind.
type Hold int

const (
	// NeverHeld pods start at once. Those of kinds that we do not know are treated as Led, and never evicted.
	NeverHeld Hold = iota
	// HeldSingly pods wait one by one.
	HeldSingly
	// PlacedOnly pods never wait for the limit, but go to nodes that have their image. This is for workloads
	// that often make the next pod only when the last one is ready.
	PlacedOnly
)

const (
	CronJobKind     = "CronJob"
	DaemonSetKind   = "DaemonSet"
	DeploymentKind  = "Deployment"
	JobKind         = "Job"
	PodKind         = "Pod"
	ReplicaSetKind  = "ReplicaSet"
	StatefulSetKind = "StatefulSet"
)

// KindName returns the kind of an object, as Kubernetes writes it. Typed objects do not carry it, but their Go
// type has the same name.
func KindName(object client.Object) string {
	if untyped, ok := object.(*unstructured.Unstructured); ok {
		return untyped.GetKind()
	}
	return reflect.TypeOf(object).Elem().Name() // a packed.Pod is a Pod too
}
