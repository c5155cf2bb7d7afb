package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/shell"
)

// Kind is a kind that a person may name on the command line.
type Kind string

// The kinds that Pace knows by name.
const (
	Deployment  Kind = "Deployment"
	StatefulSet Kind = "StatefulSet"
	DaemonSet   Kind = "DaemonSet"
	ReplicaSet  Kind = "ReplicaSet"
	Job         Kind = "Job"
	CronJob     Kind = "CronJob"
	Rollout     Kind = "Rollout"
	Pod         Kind = "Pod"
	Node        Kind = "Node"
	PullBudget  Kind = "PullBudget"
	NodePool    Kind = "NodePool"
)

// kinds returns the kinds that people can name: workloads, and the other objects that Pace works with.
func kinds() []workload.Kind {
	return append(workload.Kinds(),
		workload.Kind{Name: string(Node), Short: "node", Also: "no", Object: &corev1.Node{}},
		workload.Kind{Name: string(PullBudget), Short: "budget", Also: "budgets", Group: v1alpha1.Group, Object: &v1alpha1.PullBudget{}},
		workload.Kind{Name: string(NodePool), Short: "nodepool", Group: "karpenter.sh"})
}

func (k Kind) known() workload.Kind {
	all := kinds()
	if i := slices.IndexFunc(all, func(known workload.Kind) bool { return known.Name == string(k) }); i >= 0 {
		return all[i]
	}
	return workload.Kind{Name: string(k), Short: strings.ToLower(string(k))}
}

// IsSet reports whether such a workload owns its pods, and deletes each before it starts the next one.
func (k Kind) IsSet() bool { return workload.Is[workload.Set](string(k)) }

// RollingKinds returns the kinds that replace their pods when their template changes, those with a pod on each node after the other sets.
func RollingKinds() []Kind {
	var sets, perNode []Kind
	for _, k := range workload.Kinds() {
		switch kind := Kind(k.Name); {
		case !kind.IsSet():
		case k.EachNode:
			perNode = append(perNode, kind)
		default:
			sets = append(sets, kind)
		}
	}
	return slices.Concat([]Kind{Deployment}, sets, perNode, []Kind{Rollout})
}

// RunsOnEachNode reports whether such a workload has one pod on each node.
func (k Kind) RunsOnEachNode() bool { return workload.KindOf(string(k)).EachNode }

// Metadata returns an empty object that reads only the metadata. It works for the kinds of Kubernetes itself.
func (k Kind) Metadata() *metav1.PartialObjectMetadata {
	obj := &metav1.PartialObjectMetadata{}
	obj.SetGroupVersionKind(schema.GroupVersionKind{Group: k.known().Group, Version: "v1", Kind: string(k)})
	return obj
}

// Target is an object that a person named.
type Target struct {
	Kind Kind
	Name string
}

// String returns the short form: deploy/api.
func (t Target) String() string {
	return t.Kind.known().Short + "/" + t.Name
}

// ParseTarget reads TYPE/NAME, with the same types as kubectl.
func ParseTarget(arg string) (Target, error) {
	word, name, ok := strings.Cut(arg, "/")
	if incomplete := !ok || word == "" || name == ""; incomplete || strings.Contains(name, "/") {
		return Target{}, fmt.Errorf("%q is not TYPE/NAME, such as deploy/api", arg)
	}
	lower := strings.ToLower(word)
	resource, group, _ := strings.Cut(lower, ".")
	for _, k := range kinds() {
		called := strings.TrimSuffix(resource, "s") == strings.ToLower(k.Name) && (group == "" || group == k.Group)
		if called || lower == k.Short || lower == k.Also {
			return Target{Kind: Kind(k.Name), Name: name}, nil
		}
	}
	return Target{}, fmt.Errorf("unknown kind %q; use deploy, rollout, sts, ds, job, pod, node, nodepool or budget", word)
}

// Empty returns an empty object of the kind that a person named.
func Empty(t Target) (client.Object, error) {
	if empty := t.Kind.known().Object; empty != nil && t.Kind != ReplicaSet { // people name its Deployment instead
		return empty.DeepCopyObject().(client.Object), nil
	}
	return nil, fmt.Errorf("%s: this command does not support a %s", t, t.Kind)
}

// GetObject returns an object that a person named.
func GetObject(ctx context.Context, c client.Reader, namespace string, t Target) (client.Object, error) {
	obj, err := Empty(t)
	if err != nil {
		return nil, err
	}
	return obj, Find(ctx, c, namespace, t, obj)
}

// Find reads an object that a person named. The error says what to do if it does not exist.
func Find(ctx context.Context, c client.Reader, namespace string, t Target, into client.Object) error {
	where := fmt.Sprintf("in namespace %q: check the name, or choose another with -n", namespace)
	if t.Kind == Node || t.Kind == PullBudget {
		namespace, where = "", "in the cluster: check the name"
	}
	err := c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: t.Name}, into)
	if apierrors.IsNotFound(err) {
		return fmt.Errorf("%s is not %s", t, where)
	}
	if err != nil {
		return fmt.Errorf("reading %s: %w", t, err)
	}
	return nil
}

// Paced returns an error for kinds whose rollouts Pace cannot pace.
func (t Target) Paced() error {
	why := fmt.Sprintf("a %s has no rollout", t.Kind)
	switch {
	case t.Kind == Deployment, t.Kind == Rollout:
		return nil
	case t.Kind.IsSet():
		why = fmt.Sprintf("a %s deletes each pod before it starts the next, so Pace pulls first if pullFirst is on, and `%s` does in any case", t.Kind, shell.Command("kubectl pace rollout %s --image ... -n NAMESPACE", t))
		return fmt.Errorf("%s: this command takes deploy/NAME or rollout/NAME; %s", t, why)
	case t.Kind == Job, t.Kind == CronJob:
		why = fmt.Sprintf("a %s has no rollout, and its pods are paced automatically if its namespace is opted in", t.Kind)
	case t.Kind == NodePool:
		why = "use `cost` or `check scaleup` for a node pool"
	}
	return fmt.Errorf("%s: %s; Deployments and Argo Rollouts are paced (deploy/NAME, rollout/NAME)", t, why)
}
