package inventory

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/cluster/objectlist"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/doctor/copies"
)

// maxEvents is how many events of each kind a diagnosis reads. The answer says so if there are more.
const maxEvents = 20_000

// Reader reads the parts of a Snapshot. It notes parts that the user may not read, and goes on. After any other
// error it reads nothing more.
type Reader struct {
	*doctor.Snapshot
	s       *cli.Session
	objects *Inventory
	c       client.Reader
	Err     error
}

// NewReader returns a reader whose Snapshot is empty.
func NewReader(s *cli.Session, objects *Inventory) *Reader {
	return &Reader{s: s, objects: objects, c: objects.cluster.Client, Snapshot: &doctor.Snapshot{
		Now: s.Env.Now(), Kubelets: map[string]capture.Kubelet{}, Unread: map[doctor.Part]string{}, Cut: map[doctor.Part]string{},
	}}
}

// ReadPulls reads what pulls now, and what events tell of pulls. If the user may not list all pods, that is of one
// namespace.
func (r *Reader) ReadPulls(ctx context.Context, namespace string) {
	r.Pods = Part(ctx, r, doctor.Pods, &r.objects.Pods)
	if r.Unread[doctor.Pods] != "" {
		r.Only = namespace
		r.objects = inNamespace(r.objects.cluster, namespace)
		delete(r.Unread, doctor.Pods)
		r.Cut[doctor.Pods] = "only namespace " + namespace + ", because you lack permission to list pods in other namespaces"
		r.Pods = Part(ctx, r, doctor.Pods, &r.objects.Pods)
	}
	r.readFailingSets(ctx)
	r.Events = listPart[corev1.Event](ctx, r, doctor.Events, &corev1.EventList{}, maxEvents, client.MatchingFields{"type": corev1.EventTypeWarning})
	if r.Unread[doctor.Events] == "" {
		r.Events = append(r.Events, listPart[corev1.Event](ctx, r, doctor.Pulled, &corev1.EventList{}, maxEvents, client.MatchingFields{"reason": "Pulled"})...)
	}
}

// Snapshot reads what a diagnosis needs.
func Snapshot(ctx context.Context, s *cli.Session, objects *Inventory, target cluster.Kind) (*doctor.Snapshot, error) {
	r := NewReader(s, objects)
	c := objects.cluster
	r.Context = c.Context
	if v, err := c.Version(); err == nil {
		r.Version = v.GitVersion
	}
	r.ReadPulls(ctx, c.Namespace)
	r.Nodes = Part(ctx, r, doctor.Nodes, &r.objects.Nodes)
	if r.Unread[doctor.Events] == "" {
		r.Events = append(r.Events, listPart[corev1.Event](ctx, r, doctor.Events, &corev1.EventList{}, maxEvents, client.MatchingFields{"reason": "NodeHasDiskPressure"})...)
		r.Events = append(r.Events, listPart[corev1.Event](ctx, r, doctor.Pulling, &corev1.EventList{}, maxEvents, client.MatchingFields{"reason": "Pulling"})...)
	}
	r.Deployments = Part(ctx, r, doctor.Deployments, &r.objects.Deployments)
	r.ReplicaSets = listPart[metav1.PartialObjectMetadata](ctx, r, doctor.ReplicaSets, cluster.Metadata(appsv1.SchemeGroupVersion, "ReplicaSetList"), 0)
	r.readWorkloads(ctx, target)
	r.readServices(ctx)
	// Only names of pull secrets are read, never their content.
	for _, kind := range []corev1.SecretType{corev1.SecretTypeDockerConfigJson, corev1.SecretTypeDockercfg} {
		for _, s := range listPart[metav1.PartialObjectMetadata](ctx, r, doctor.Secrets, cluster.Metadata(corev1.SchemeGroupVersion, "SecretList"), 0, client.MatchingFields{"type": string(kind)}) {
			r.Secrets = append(r.Secrets, doctor.Secret{Namespace: s.Namespace, Name: s.Name})
		}
	}
	if r.Unread[doctor.Secrets] == "" {
		r.ServiceAccounts = listPart[corev1.ServiceAccount](ctx, r, doctor.ServiceAccounts, &corev1.ServiceAccountList{}, 0)
	}
	r.ReadBudgets(ctx)
	r.IdlePods = copies.ReadIdle(ctx, r.c, r.Budgets)
	r.readPullFirst(ctx)
	if r.Err != nil {
		return nil, r.Err
	}
	var err error
	if r.NodePools, err = cluster.KarpenterPools(ctx, r.c); apierrors.IsForbidden(err) {
		r.Unread[doctor.NodePools] = r.s.ExplainError(err).Error()
	} else if err != nil {
		return nil, err
	}
	r.ReadScaleUps(ctx)
	r.readKubelets(ctx, c)
	r.readSpegel(ctx, c)
	return r.Snapshot, nil
}

// Part returns the objects of the inventory for one part of the snapshot.
func Part[T any](ctx context.Context, r *Reader, part doctor.Part, kind *Kind[T]) []T {
	if r.Err != nil {
		return nil
	}
	items, err := kind.All(ctx)
	r.noteFailure(part, err)
	return items
}

func (r *Reader) noteFailure(part doctor.Part, err error) {
	if apierrors.IsForbidden(err) {
		r.NoteUnread(part, err)
	} else {
		r.Err = err
	}
}

// listPart is [Part] for the kinds that only a diagnosis needs. It lists maxItems at most; 0 is no limit.
func listPart[T any, P object[T]](ctx context.Context, r *Reader, part doctor.Part, empty client.ObjectList, maxItems int, opts ...client.ListOption) []T {
	if r.Err != nil {
		return nil
	}
	opts = append(opts, client.InNamespace(r.Only))
	listCtx, stop := context.WithCancel(ctx)
	defer stop()
	var found []P
	err := cluster.Each(listCtx, r.c, empty, func(obj P) {
		if len(found) == maxItems && maxItems > 0 {
			r.Cut[part] = fmt.Sprintf("only the first %d", maxItems)
			stop()
			return
		}
		obj.SetManagedFields(nil)
		found = append(found, obj)
	}, opts...)
	if err != nil && (listCtx.Err() == nil || ctx.Err() != nil) { // not the end that stop causes
		r.noteFailure(part, fmt.Errorf("listing %s: %w", part, err))
	}
	return objectlist.Of(found)
}

// ReadBudgets reads the controller's state, the PullBudgets and the PacePolicies.
func (r *Reader) ReadBudgets(ctx context.Context) {
	if r.Err != nil {
		return
	}
	var err error
	if r.Controller, err = cluster.ControllerOf(ctx, r.c); err == nil {
		r.Budgets, err = r.objects.Budgets.All(ctx)
	}
	if err == nil {
		r.Policies, err = r.objects.Policies.All(ctx)
	}
	switch {
	case meta.IsNoMatchError(err):
		r.Unread[doctor.Budgets] = doctor.NotInstalled
	case err != nil:
		r.Unread[doctor.Budgets] = r.s.ExplainError(err).Error()
	}
}

// readKubelets asks some kubelets for their configuration, first those that refused pulls by a limit of their own.
func (r *Reader) readKubelets(ctx context.Context, c *cluster.Cluster) {
	if c.Kubelet == nil || len(r.Nodes) == 0 {
		r.Unread[doctor.Kubelets] = "no node is known"
		return
	}
	samples := append(doctor.OwnLimits(r.Snapshot), capture.Samples(capture.Cluster{Nodes: r.Nodes, Budgets: r.Budgets, Policies: r.Policies})...)
	var err error
	if r.Kubelets, err = r.objects.askKubelets(ctx, samples, capture.AskSomeKubelets); err != nil {
		r.Unread[doctor.Kubelets] = "reading their configuration requires the get permission on nodes/proxy: " + r.s.ExplainError(err).Error()
	}
	if len(r.Kubelets) > 0 {
		delete(r.Unread, doctor.Kubelets)
		r.Cut[doctor.Kubelets] = fmt.Sprintf("%d of %d nodes were sampled, one from each pool", len(r.Kubelets), len(r.Nodes))
	}
}
