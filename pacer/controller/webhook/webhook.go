// Package webhook answers admission requests. It puts the gate on pods, makes Deployments keep their old pods while
// new ones wait, holds the deletion or eviction of a pod whose replacement could not pull, records who gave an order, warns what
// starting pods costs, and keeps foreign mutations out of releases.
//
// It denies only such a deletion or eviction, and releases nothing. If it lacks a fact, it admits the object unchanged.
package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"gomodules.xyz/jsonpatch/v2"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
)

// Options are what the webhook needs from the program that it runs in.
type Options struct {
	// Client reads from caches. Live asks the API server for objects that are too young for them; it may be nil.
	Client, Live client.Reader
	// Cache reports changes.
	Cache  cache.Cache
	Scheme *runtime.Scheme
	Clock  clock.PassiveClock
	// Namespace is Pace's own. Writes of its service accounts are never taken for a user's change.
	Namespace string
	// ControllerRuns reports whether the controller completes cycles. Otherwise no pod is held, because none would be
	// released.
	ControllerRuns func() bool
	// LastCycle returns when the controller last completed a cycle, as seen here. Zero: not known. If it is nil, no pod starts
	// without a cycle.
	LastCycle func() time.Time
	// Refusals returns the controller's report of where it has suspended holds. It may be nil.
	Refusals func() string
	// Manifests returns how many manifests an image has. v1alpha1.NoImage: the registry does not have it. 0: not
	// known in time.
	Manifests func(context.Context, ruleset.Budgeted) int
	// Exempt reports whether an image that Manifests has looked at is exempt from the rate limit. It may be nil.
	Exempt func(ruleset.Budgeted) bool
	// MayDiscover reports whether the controller may create PullBudgets. If it is nil, it may not.
	MayDiscover func(context.Context) (bool, error)
	// Admitted is called for each new pod.
	Admitted func(ruleset.Verdict)

	// Writer marks the pods whose deletion is held. If it is nil, no deletion is held, and the fields below are not used.
	Writer client.Writer
	// StatusWriter marks a pod whose update has failed. It may be nil.
	StatusWriter client.SubResourceWriter
	Events       recorder.EventRecorder
	// PrepareRecreate gives a Recreate Deployment the ReplicaSets without which its deletions are not held. It may be nil.
	PrepareRecreate func(context.Context, *appsv1.Deployment, []appsv1.ReplicaSet) error
	// PullFirstKubeSystem lets annotated DaemonSets in kube-system pull first.
	PullFirstKubeSystem bool
	// WithoutPacing limits every policy to pulling first. Jobs cannot be read then.
	WithoutPacing bool
	// Probe returns what the registry of an image answers now, if that puts a pull at risk. download is false if the node has the image.
	Probe func(ctx context.Context, image ruleset.Budgeted, download bool) pullfirst.Risk
	// DeletionJudged is called for each deletion that is denied, or that Enforce mode would deny.
	DeletionJudged func(mode v1alpha1.Mode, risk string)
}

// Webhook answers on every replica, not only on the leader. It is safe for concurrent use.
type Webhook struct {
	Options
	decoder admission.Decoder
	// rules are the PullBudgets and PacePolicies. Nil: not read yet. reading lets one goroutine read them at a time.
	rules    atomic.Pointer[ruleset.Rules]
	reading  sync.Mutex
	gated    gatedPods
	passes   *passes
	marked   *markedPods
	drains   *heldDrains
	unmarked *unmarkedPods
	fleet    *estimate.Fleet
	adds     atomic.Pointer[estimate.Additions] // the nodes that autoscalers may add; nil: not known
	seen     atomic.Bool                        // gated and fleet have all pods and nodes
	prices   chan struct{}                      // has one element for each price that is being computed

	suspensions *suspensions

	// expecting are the rules with the PullBudgets of [ruleset.Expected]. Nil: none is expected.
	expecting atomic.Pointer[ruleset.Rules]
	discovers atomic.Bool // the last answer of MayDiscover

	risks         recent[pullfirst.Risk] // of the rollouts of Deployments, whose pods are all kept or all deleted
	admittedSpecs recent[admittedSpec]
}

// New returns a webhook that knows no objects yet; see [Webhook.Start].
func New(o Options) *Webhook {
	return &Webhook{
		Options:     o,
		decoder:     admission.NewDecoder(o.Scheme),
		gated:       gatedPods{pods: inspect.Index[string, types.UID, bool]{}},
		passes:      newPasses(),
		marked:      newMarkedPods(),
		drains:      newHeldDrains(),
		unmarked:    &unmarkedPods{since: map[types.UID]time.Time{}},
		fleet:       estimate.NewFleet(),
		prices:      make(chan struct{}, 2),
		suspensions: &suspensions{read: o.Refusals, triedAt: map[string]time.Time{}},
	}
}

// Handlers returns what answers at each path.
func (w *Webhook) Handlers() map[string]admission.Handler {
	return map[string]admission.Handler{
		"/mutate-pods":        admission.HandlerFunc(w.pod),
		"/mutate-deployments": admission.HandlerFunc(w.deployment), "/mutate-orders": admission.HandlerFunc(w.order),
		"/revert-mutations":   admission.HandlerFunc(w.revert),
		"/validate-deletions": admission.HandlerFunc(w.deletion),
		"/validate-evictions": admission.HandlerFunc(w.eviction),
		// Warnings have a path of their own, so that a price never delays a change of a Deployment.
		"/warn-workloads": admission.HandlerFunc(w.warn),
	}
}

// Ready returns an error until the webhook knows the rules, the nodes and the pods.
func (w *Webhook) Ready(*http.Request) error {
	switch {
	case w.rules.Load() == nil:
		return errors.New("PullBudgets and PacePolicies are not read yet")
	case !w.seen.Load():
		return errors.New("nodes and pods are not counted yet")
	}
	return nil
}

// Fleet returns the nodes and their pods. It is complete once the webhook is ready.
func (w *Webhook) Fleet() *estimate.Fleet { return w.fleet }

// Autoscaler reports whether the cluster has a cluster-autoscaler. It is false until that is known.
func (w *Webhook) Autoscaler() bool {
	adds := w.adds.Load()
	return adds != nil && adds.Autoscaler
}

// own reports whether Pace itself sent a request.
func (w *Webhook) own(req admission.Request) bool {
	return strings.HasPrefix(req.UserInfo.Username, "system:serviceaccount:"+w.Namespace+":")
}

type object[T any] interface {
	*T
	client.Object
}

// read returns the object of a request, and the one that it replaces: old is nil if the object is being created. next
// is nil if one of them cannot be decoded. Such a request is let through.
func read[T any, P object[T]](ctx context.Context, w *Webhook, req admission.Request) (old, next P) {
	next = new(T)
	err := w.decoder.Decode(req, next)
	if len(req.OldObject.Raw) > 0 {
		old = new(T)
		err = errors.Join(err, w.decoder.DecodeRaw(req.OldObject, old))
	}
	if err != nil {
		log.FromContext(ctx).Error(err, "object not decoded, admitted unchanged", "kind", req.Kind.Kind)
		return nil, nil
	}
	if next.GetNamespace() == "" {
		next.SetNamespace(req.Namespace)
	}
	return old, next
}

// find returns the object with this name and UID, or nil. An empty UID matches any. It asks the API server if the
// cache does not have the object yet. The object may share memory with the cache, so nobody may change it.
func find[T any, P object[T]](ctx context.Context, w *Webhook, key client.ObjectKey, uid types.UID) *T {
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	for _, reader := range []client.Reader{w.Client, w.Live} {
		o := P(new(T))
		if reader == nil || !tryGet(ctx, reader, key, o, client.UnsafeDisableDeepCopy) {
			continue
		}
		if uid == "" || o.GetUID() == uid {
			return o
		}
	}
	return nil
}

func (w *Webhook) namespace(ctx context.Context, name string) *corev1.Namespace {
	var ns corev1.Namespace
	if !tryGet(ctx, w.Client, client.ObjectKey{Name: name}, &ns) {
		return nil
	}
	return &ns
}

// patched answers a request with the difference between two states of its object. Fields that this program does not
// know are in neither state, so they stay.
func patched(ctx context.Context, reason core.Reason, before, after client.Object) admission.Response {
	old, errOld := json.Marshal(before)
	changed, errChanged := json.Marshal(after)
	patch, err := jsonpatch.CreatePatch(old, changed)
	if err := errors.Join(errOld, errChanged, err); err != nil {
		log.FromContext(ctx).Error(err, "patch not computed, object admitted unchanged")
		return admission.Allowed(string(reason))
	}
	if len(patch) > 0 {
		return admission.Patched(string(reason), patch...)
	}
	return admission.Allowed(string(reason))
}

// tryGet reads an object that admission can do without, and reports whether that succeeded. It logs every error except NotFound.
func tryGet(ctx context.Context, reader client.Reader, key client.ObjectKey, object client.Object, options ...client.GetOption) bool {
	err := reader.Get(ctx, key, object, options...)
	if client.IgnoreNotFound(err) != nil {
		log.FromContext(ctx).Error(err, "object not read, admission continues without it", "type", fmt.Sprintf("%T", object), "object", key.String())
	}
	return err == nil
}

// tryList is tryGet for a list.
func tryList(ctx context.Context, reader client.Reader, list client.ObjectList, options ...client.ListOption) bool {
	err := reader.List(ctx, list, options...)
	if err != nil {
		log.FromContext(ctx).Error(err, "objects not listed, admission continues without them", "type", fmt.Sprintf("%T", list))
	}
	return err == nil
}
