package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// An adapter is all that Pace knows of one kind of workload. A new kind needs a file with its adapter, an entry in the list of
// adapters, and the permissions to watch it.
type adapter struct {
	kind Kind
	// adapt returns an object of the kind as a Workload, and any other as nil. nil: Pace reads no template of this kind.
	adapt func(client.Object) Workload
	// deleter is the service account in kube-system that deletes the pods which an object of this kind owns, and apiVersion is
	// that of their owner reference. Empty: no deletion is held.
	deleter, apiVersion string
	waking              Waking
	// list is set if an installation may have the permission to list such objects, but not to get one.
	list client.ObjectList
}

// adapters has the kinds in the order in which the controller takes in their changes.
var adapters = []adapter{
	daemonSetAdapter(), deploymentAdapter(), replicaSetAdapter(), jobAdapter(),
	{kind: Kind{Name: CronJobKind, Short: "cronjob", Also: "cj", Group: "batch"}},
	statefulSetAdapter(),
	// OpenShift's DeploymentConfigs run their pods by these, and give a release up after a deadline: so no pod waits.
	{kind: Kind{Name: "ReplicationController", Short: "rc", Hold: PlacedOnly, Serves: true, Replaces: true}},
	rolloutAdapter(),
	// A pod without an owner is its own workload. CI runners make such pods.
	{kind: Kind{Name: PodKind, Short: "pod", Also: "po", Object: &corev1.Pod{}, Hold: HeldSingly}},
}

func adapterOf(kind string) adapter {
	for i := range adapters {
		if adapters[i].kind.Name == kind {
			return adapters[i]
		}
	}
	return adapter{kind: Kind{Name: kind}}
}

// adapting returns a function for adapter.adapt.
func adapting[T client.Object](wrap func(T) Workload) func(client.Object) Workload {
	return func(object client.Object) Workload {
		if typed, fits := object.(T); fits {
			return wrap(typed)
		}
		return nil
	}
}

// Kinds returns the kinds of workloads. The controller takes in changes of watched kinds in this order.
func Kinds() (all []Kind) {
	for i := range adapters {
		all = append(all, adapters[i].kind)
	}
	return all
}

// KindOf returns the kind with that name. Of a kind without an adapter only the name is known.
func KindOf(name string) Kind { return adapterOf(name).kind }

// As returns an object as a [Workload], or as one of the interfaces that extend it. It returns false if its kind is not that.
func As[T Workload](object client.Object) (w T, is bool) {
	for i := 0; i < len(adapters) && !is; i++ {
		if adapt := adapters[i].adapt; adapt != nil {
			w, is = adapt(object).(T)
		}
	}
	return w, is
}

// Is is [As] for all objects of a kind.
func Is[T Workload](kind string) (is bool) {
	if a := adapterOf(kind); a.adapt != nil {
		_, is = a.adapt(a.kind.Object).(T)
	}
	return is
}

// Waking says what makes a controller repeat a deletion that was denied.
type Waking int

const (
	// ByMark controllers act on any change of a pod.
	ByMark Waking = iota
	// ByRepeatedMarks controllers pick the pod to delete at random, and back off if that one is held.
	ByRepeatedMarks
	// ByMarkAndReplicaSet controllers also have a new ReplicaSet, which backs off if it cannot create its pod during the hold.
	ByMarkAndReplicaSet
)

// WakingOf returns how the controller of a kind is woken.
func WakingOf(kind string) Waking { return adapterOf(kind).waking }

// controllerManager is the user of all controllers, unless each has its own service account.
const controllerManager = "system:kube-controller-manager"

// ByOwnController reports whether a user is the controller that Kubernetes runs for the owner of a pod. Of the other controllers in
// the same program, those that delete running pods are the garbage collector and the eviction for taints. [Rolling.Replaces] tells
// their deletions apart by the state of the workload and the pod.
func ByOwnController(user string, pod *corev1.Pod) bool {
	owner := metav1.GetControllerOfNoCopy(pod)
	if owner == nil {
		return false
	}
	a := adapterOf(owner.Kind)
	return a.deleter != "" && owner.APIVersion == a.apiVersion && (user == controllerManager || user == "system:serviceaccount:kube-system:"+a.deleter)
}

// ListFor returns an empty list if Pace may have to read an object of a kind by listing it, and otherwise nil.
func ListFor(kind string) client.ObjectList {
	if list := adapterOf(kind).list; list != nil {
		return list.DeepCopyObject().(client.ObjectList)
	}
	return nil
}
