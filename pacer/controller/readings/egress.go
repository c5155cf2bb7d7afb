package readings

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/probe"
)

const (
	answerWithin = 10 * time.Second      // how long we wait for an answer
	answerPoll   = 50 * time.Millisecond // how often we look for it in the cache
)

// egress asks registries from egress groups, so that they see the address of those nodes. The question is written
// into a ConfigMap, and a probe that runs in the group writes the answer there. It is safe for concurrent use.
type egress struct {
	client    client.Client // reads from a cache
	namespace string
	now       func() time.Time
	within    time.Duration // how long to wait for an answer; 0 means answerWithin
}

// ask asks a registry about an account. SentAt of the answer is when we wrote the question, by our own clock. The
// probe sends its request a little later, so a pull in between counts twice, which is safe.
func (e *egress) ask(ctx context.Context, id core.AccountID, egress string, budget *v1alpha1.PullBudget, repository string) (quota.Observation, error) {
	question := probe.Ask{ID: rand.Text(), Host: budget.Spec.Registry, Repository: repository}
	if p := budget.Spec.Probe; p != nil {
		question.Endpoint, question.CABundle, question.RealmHosts = p.Endpoint, p.CABundle, p.TokenRealmHosts
	}
	sent := e.now()
	missed := quota.Observation{SentAt: sent}
	// Kubernetes deletes the question with its PullBudget, or with the node if that is a group of its own.
	owner := client.Object(budget)
	if node, alone := strings.CutPrefix(egress, probe.NodeGroup("")); alone {
		owner = &corev1.Node{}
		if err := e.client.Get(ctx, client.ObjectKey{Name: node}, owner); err != nil {
			return missed, fmt.Errorf("reading the node of %s: %w", id, err)
		}
	}
	written := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: e.namespace, Name: probe.NameFor(id)}}
	_, err := controllerutil.CreateOrPatch(ctx, client.WithFieldOwner(e.client, v1alpha1.FieldManager), written, func() (err error) {
		written.Labels = map[string]string{probe.LabelEgress: probe.GroupID(egress)}
		written.Data, err = probe.SetAsk(written.Data, question)
		return errors.Join(err, controllerutil.SetOwnerReference(owner, written, e.client.Scheme()))
	})
	if err != nil {
		return missed, fmt.Errorf("sending the probe request of %s: %w", id, err)
	}
	answer, err := e.await(ctx, probe.NameFor(id), question.ID)
	if err != nil {
		return missed, fmt.Errorf("probing from egress group %q: %w", egress, err)
	}
	o := answer.Observation
	o.SentAt = sent
	if answer.Failed != "" {
		return o, errors.New(answer.Failed)
	}
	return o, nil
}

func (e *egress) await(ctx context.Context, name, id string) (probe.Answer, error) {
	var answer probe.Answer
	within := cmp.Or(e.within, answerWithin)
	err := wait.PollUntilContextTimeout(ctx, answerPoll, within, false, func(ctx context.Context) (bool, error) {
		var written corev1.ConfigMap
		err := e.client.Get(ctx, client.ObjectKey{Namespace: e.namespace, Name: name}, &written)
		if err != nil {
			return false, client.IgnoreNotFound(err) // the cache may not have it yet
		}
		var ok bool
		answer, ok, err = probe.AnswerTo(written.Data, id)
		return ok, err
	})
	if wait.Interrupted(err) && ctx.Err() == nil {
		return answer, fmt.Errorf("no probe pod responded within %s", within)
	}
	return answer, err
}

// Questions selects the ConfigMaps that carry questions to probes.
func Questions() labels.Selector {
	selector, _ := labels.Parse(probe.LabelEgress) // cannot fail: the key is a constant
	return selector
}

// stationEvery is how often we look whether every egress group has its probe.
const stationEvery = 5 * time.Second

const (
	probeApp         = "pacer-probe" // a label, and the service account in manifests/rbac
	labelApp         = "app.kubernetes.io/name"
	annotationDigest = v1alpha1.Group + "/made-of" // the digest of the pod template that we wrote
)

// EgressProbes keeps a probe running in every egress group that must be asked from there. It is a Deployment, or a
// DaemonSet if each node is a group of its own.
type EgressProbes struct {
	Client client.Client
	Live   client.Reader // reads from the API server, and not from the cache
	// Namespace is where we run, Identity the name of our own pod.
	Namespace, Identity string
}

// Start keeps the probes running until ctx ends. It implements manager.Runnable.
func (s *EgressProbes) Start(ctx context.Context) error {
	return inspect.Repeat(ctx, stationEvery, "probe pods not reconciled", s.look)
}

func (s *EgressProbes) look(ctx context.Context) error {
	var budgets v1alpha1.PullBudgetList
	if err := s.Client.List(ctx, &budgets); err != nil {
		return fmt.Errorf("listing PullBudgets: %w", err)
	}
	existing := map[string]client.Object{} // by name
	for _, list := range []client.ObjectList{&appsv1.DeploymentList{}, &appsv1.DaemonSetList{}} {
		if err := s.Live.List(ctx, list, client.InNamespace(s.Namespace), client.MatchingLabels{labelApp: probeApp}); err != nil {
			return fmt.Errorf("listing probes: %w", err)
		}
		items, _ := meta.ExtractList(list) // cannot fail: it is a list
		for _, o := range items {
			existing[o.(client.Object).GetName()] = o.(client.Object)
		}
	}
	wanted := ruleset.Stations(budgets.Items)
	if len(wanted) > 0 {
		var own corev1.Pod
		if err := s.Live.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: s.Identity}, &own); err != nil {
			return fmt.Errorf("reading our own pod: %w", err)
		}
		for _, station := range wanted {
			next := s.workload(station, &own)
			if err := s.keep(ctx, existing[next.GetName()], next); err != nil {
				return fmt.Errorf("creating probe pod %q: %w", next.GetName(), err)
			}
			delete(existing, next.GetName())
		}
	}
	for name, object := range existing {
		log.FromContext(ctx).Info("probe pod no longer needed", "name", name)
		if err := s.Client.Delete(ctx, object, client.PropagationPolicy(metav1.DeletePropagationBackground)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("removing probe %q: %w", name, err)
		}
	}
	return nil
}

// keep creates a workload, or changes the existing one if it differs. existing is nil if there is none.
func (s *EgressProbes) keep(ctx context.Context, existing, wanted client.Object) error {
	if existing == nil {
		log.FromContext(ctx).Info("probe made", "name", wanted.GetName())
		return s.Client.Create(ctx, wanted, client.FieldOwner(v1alpha1.FieldManager))
	}
	if existing.GetAnnotations()[annotationDigest] == wanted.GetAnnotations()[annotationDigest] {
		return nil
	}
	return s.Client.Patch(ctx, wanted, client.MergeFrom(existing), client.FieldOwner(v1alpha1.FieldManager))
}

func (s *EgressProbes) workload(station ruleset.Station, own *corev1.Pod) client.Object {
	labels := map[string]string{labelApp: probeApp, v1alpha1.Group + "/station": station.Name()}
	meta := metav1.ObjectMeta{Namespace: s.Namespace, Name: station.Name(), Labels: labels}
	selector := &metav1.LabelSelector{MatchLabels: labels}
	template := corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: s.pod(station, own)}
	meta.Annotations = map[string]string{annotationDigest: inspect.Digest(template)}
	if station.PerNode {
		return &appsv1.DaemonSet{ObjectMeta: meta, Spec: appsv1.DaemonSetSpec{Selector: selector, Template: template}}
	}
	return &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{Selector: selector, Template: template, Replicas: new(int32(1))}}
}

// pod returns the pod of a probe, with as few rights and resources as it takes to ask a registry.
func (s *EgressProbes) pod(station ruleset.Station, own *corev1.Pod) corev1.PodSpec {
	container := corev1.Container{
		Name: "probe", Image: own.Spec.Containers[0].Image, ImagePullPolicy: own.Spec.Containers[0].ImagePullPolicy,
		Args: []string{"probe", "--namespace", s.Namespace, "--egress", station.Egress},
		Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("5m"), corev1.ResourceMemory: resource.MustParse("24Mi")},
			Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("96Mi")},
		},
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true),
			Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
	for _, variable := range own.Spec.Containers[0].Env {
		if variable.ValueFrom != nil && variable.ValueFrom.ConfigMapKeyRef != nil {
			container.Env = append(container.Env, variable) // the proxy and authorities of the cluster
		}
	}
	if station.PerNode {
		container.Args = []string{"probe", "--namespace", s.Namespace, "--node", "$(NODE_NAME)"}
		node := corev1.EnvVar{Name: "NODE_NAME", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "spec.nodeName"}}}
		container.Env = append(container.Env, node)
	}
	spec := corev1.PodSpec{
		ServiceAccountName: probeApp, PriorityClassName: own.Spec.PriorityClassName, ImagePullSecrets: own.Spec.ImagePullSecrets,
		TerminationGracePeriodSeconds: new(int64(1)),
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		NodeSelector: own.Spec.NodeSelector,
		// The nodes of the group may be tainted for other work. A probe takes next to nothing, so it runs there too.
		Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}},
		Containers:  []corev1.Container{container},
	}
	if len(station.Nodes) > 0 {
		spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: station.Nodes}}}}}
	}
	return spec
}
