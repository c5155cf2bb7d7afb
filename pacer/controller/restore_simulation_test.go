package controller

import (
	"context"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	clocktesting "k8s.io/utils/clock/testing"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/webhook"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/tracking"
	"github.com/pullpace/pace/test/shop"
)

// simulation is a cluster with one Deployment. Its user, the controllers and Pace act in any order.
type simulation struct {
	t         *rapid.T
	client    client.WithWatch
	admission admission.Handler
	// wanted has the three fields as the user wants them.
	wanted *appsv1.Deployment
	// webhookDown says that admission does not answer.
	webhookDown bool
	now         time.Time
	revision    int
	replicaSets map[string]int
	pods        []*corev1.Pod
	created     int
}

// write changes the Deployment as its user would.
func (c *simulation) write(edit func(*appsv1.Deployment)) {
	old := shop.Web(c.t, c.client)
	next := old.DeepCopy()
	edit(next)
	next.Generation++
	if !c.webhookDown {
		next, _ = shop.Write(c.t, c.admission, "jane", old, next)
	}
	if err := c.client.Update(context.Background(), next); err != nil {
		c.t.Fatal(err)
	}
}

// runControllers does what the Deployment and ReplicaSet controllers do, all at once.
func (c *simulation) runControllers() {
	d := shop.Web(c.t, c.client)
	ctx := context.Background()
	image := d.Spec.Template.Spec.Containers[0].Image
	newest := strings.TrimPrefix(image, "acme/web:")
	if _, there := c.replicaSets[newest]; !there {
		if err := c.client.Create(ctx, shop.ReplicaSet(newest, 0)); err != nil {
			c.t.Fatal(err)
		}
	}
	if c.replicaSets[newest] != c.revision || c.revision == 0 {
		c.revision++
		c.replicaSets[newest] = c.revision
	}
	var rs appsv1.ReplicaSet
	if err := c.client.Get(ctx, client.ObjectKey{Namespace: "shop", Name: "web-" + newest}, &rs); err != nil {
		c.t.Fatal(err)
	}
	maps.Copy(rs.Annotations, d.Annotations)
	rs.Annotations["deployment.kubernetes.io/revision"] = strconv.Itoa(c.replicaSets[newest])
	rs.Spec.Replicas = d.Spec.Replicas
	if err := c.client.Update(ctx, &rs); err != nil {
		c.t.Fatal(err)
	}
	var pods []*corev1.Pod
	for _, p := range c.pods {
		if p.Labels[appsv1.DefaultDeploymentUniqueLabelKey] == newest {
			pods = append(pods, p)
		}
	}
	for c.pods = pods; len(c.pods) < int(*d.Spec.Replicas); {
		c.created++
		c.pods = append(c.pods, shop.Pod(c.created, func(p *corev1.Pod) {
			p.Name, p.Labels[appsv1.DefaultDeploymentUniqueLabelKey] = fmt.Sprintf("web-%s-%d", newest, c.created), newest
			p.OwnerReferences[0].Name = "web-" + newest
		}))
	}
	c.status(d, 0)
}

// status writes what the Deployment controller would see.
func (c *simulation) status(d *appsv1.Deployment, available int32) {
	n := int32(len(c.pods))
	if d.Annotations == nil {
		d.Annotations = map[string]string{}
	}
	d.Annotations["deployment.kubernetes.io/revision"] = strconv.Itoa(c.revision)
	if err := c.client.Update(context.Background(), d); err != nil {
		c.t.Fatal(err)
	}
	d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, UpdatedReplicas: n, Replicas: n, AvailableReplicas: available}
	d.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentProgressing, Status: "True", Reason: "ReplicaSetUpdated", LastUpdateTime: metav1.NewTime(c.now)}}
	if err := c.client.Status().Update(context.Background(), d); err != nil {
		c.t.Fatal(err)
	}
}

// releasePods releases all pods.
func (c *simulation) releasePods() {
	for i, p := range c.pods {
		c.pods[i] = p.DeepCopy()
		gate.Release(c.pods[i], gate.ReleaseOptions{Mark: v1alpha1.ReleaseMark{Time: c.now}})
	}
}

// cycle restores the fields as a leader does that has just started.
func (c *simulation) cycle() {
	tracker := tracking.NewTracker()
	rules, err := ruleset.NewRules([]v1alpha1.PullBudget{*shop.Budget(5)}, []v1alpha1.PacePolicy{*shop.Policy()})
	if err != nil {
		c.t.Fatal(err)
	}
	tracker.Rules(rules)
	tracker.Namespace(shop.Namespace(nil))
	tracker.Deployment(shop.Web(c.t, c.client))
	var sets appsv1.ReplicaSetList
	if err := c.client.List(context.Background(), &sets); err != nil {
		c.t.Fatal(err)
	}
	for i := range sets.Items {
		tracker.ReplicaSet(&sets.Items[i])
	}
	for _, p := range c.pods {
		tracker.Pod(c.now, p)
	}
	newRestorer(c.client, events.NewFakeRecorder(1000), nil, &suspensions{}).settle(context.Background(), c.now, tracker, engine.Decision{})
}

// makeSimulation returns a cluster whose webhook also sees the writes of the leader.
func makeSimulation(t *testing.T) *simulation {
	// The fake client goes through all kinds in its scheme on every write, so this one has few.
	scheme := runtime.NewScheme()
	if err := appsv1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	known := shop.Cluster(shop.Namespace(nil), shop.Budget(5), shop.Policy()).Build()
	w := webhook.New(webhook.Options{Client: known, Scheme: known.Scheme(), Clock: clocktesting.NewFakePassiveClock(shop.Start), Namespace: v1alpha1.Namespace, ControllerRuns: func() bool { return true }})
	if err := w.ReadRules(t.Context()); err != nil {
		t.Fatal(err)
	}
	c := &simulation{admission: w.Handlers()["/mutate-deployments"]}
	c.client = fake.NewClientBuilder().WithScheme(scheme).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(ctx context.Context, w client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			d, isDeployment := o.(*appsv1.Deployment)
			if !isDeployment {
				return w.Patch(ctx, o, p, opts...)
			}
			old := shop.Web(c.t, w)
			if err := w.Patch(ctx, o, p, opts...); err != nil || c.webhookDown {
				return err
			}
			admitted, _ := shop.Write(c.t, c.admission, "system:serviceaccount:"+v1alpha1.Namespace+":pacer", old, d)
			admitted.ResourceVersion = d.ResourceVersion
			err := w.Update(ctx, admitted)
			admitted.DeepCopyInto(d)
			return err
		},
	}).Build()
	return c
}

// begin creates the Deployment anew.
func (c *simulation) begin(t *rapid.T) {
	*c = simulation{t: t, client: c.client, admission: c.admission, wanted: shop.Deployment(), now: shop.Start, replicaSets: map[string]int{}}
	ctx := context.Background()
	for _, kind := range []client.Object{&appsv1.Deployment{}, &appsv1.ReplicaSet{}} {
		if err := c.client.DeleteAllOf(ctx, kind, client.InNamespace("shop")); err != nil {
			t.Fatal(err)
		}
	}
	first, _ := shop.Write(t, c.admission, "jane", nil, shop.Deployment())
	if err := c.client.Create(ctx, first); err != nil {
		t.Fatal(err)
	}
}

// Users write what they like, leaders restart, and the webhook is down at times. Once nothing is held, the three
// fields are as the user last wanted them, and nothing of ours is left.
func TestAUserGetsBackWhatTheUserWantedLast(t *testing.T) {
	t.Parallel()
	c := makeSimulation(t)
	rapid.Check(t, func(rt *rapid.T) {
		c.begin(rt)
		// Not 0 and 1: Pace sets these, so it could not tell that a user wants them.
		wishes := rapid.SampledFrom([]func(*appsv1.Deployment){
			shop.Unavailable(2), shop.Unavailable("50%"), shop.Surge(2), shop.Surge("30%"), shop.Deadline(700), shop.Deadline(60), shop.Deadline(2147483647),
		})
		rt.Repeat(map[string]func(*rapid.T){
			"wish": func(rt *rapid.T) {
				edit := wishes.Draw(rt, "wish")
				edit(c.wanted)
				c.write(edit)
			},
			"apply all": func(*rapid.T) { // as Flux does, with force
				c.write(func(d *appsv1.Deployment) {
					c.wanted.Spec.Strategy.DeepCopyInto(&d.Spec.Strategy)
					d.Spec.ProgressDeadlineSeconds = c.wanted.Spec.ProgressDeadlineSeconds
				})
			},
			"replace": func(*rapid.T) {
				c.write(func(d *appsv1.Deployment) {
					if c.webhookDown {
						return // what is remembered would be lost, together with what it was for
					}
					d.Labels, d.Annotations = nil, nil
					c.wanted.Spec.Strategy.DeepCopyInto(&d.Spec.Strategy)
					d.Spec.ProgressDeadlineSeconds = c.wanted.Spec.ProgressDeadlineSeconds
				})
			},
			"roll out": func(rt *rapid.T) {
				c.write(shop.Tag(rapid.SampledFrom([]string{"v1", "v2", "v3"}).Draw(rt, "tag")))
			},
			"undo": func(rt *rapid.T) {
				var sets appsv1.ReplicaSetList
				if err := c.client.List(context.Background(), &sets); err != nil {
					rt.Fatal(err)
				}
				if len(sets.Items) == 0 || c.webhookDown {
					return
				}
				rs := sets.Items[rapid.IntRange(0, len(sets.Items)-1).Draw(rt, "set")]
				c.write(func(d *appsv1.Deployment) {
					d.Annotations = rs.Annotations
					d.Spec.Template.Spec = rs.Spec.Template.Spec
				})
			},
			"scale": func(rt *rapid.T) { // past admission
				d := shop.Web(rt, c.client)
				d.Spec.Replicas = new(rapid.Int32Range(0, 5).Draw(rt, "replicas"))
				d.Generation++
				if err := c.client.Update(context.Background(), d); err != nil {
					rt.Fatal(err)
				}
			},
			"admission": func(*rapid.T) { c.webhookDown = !c.webhookDown },
			"control":   func(*rapid.T) { c.runControllers() },
			"let go":    func(*rapid.T) { c.releasePods() },
			"time":      func(*rapid.T) { c.now = c.now.Add(3 * time.Second) },
			"turn":      func(*rapid.T) { c.cycle() },
			"": func(rt *rapid.T) {
				d := shop.Web(rt, c.client)
				if saved, ok := gate.SavedOf(d); ok && !c.webhookDown && saved.Strategy() && !gate.IsZero(saved.MaxUnavailable) && d.Labels[v1alpha1.LabelHeld] == "" {
					rt.Fatal("fields are remembered, and the label is missing")
				}
			},
		})
		c.webhookDown = c.webhookDown && rapid.Bool().Draw(rt, "away to the end")
		c.runControllers()
		c.releasePods()
		c.status(shop.Web(rt, c.client), int32(len(c.pods)))
		for range 5 {
			c.now = c.now.Add(10 * time.Second)
			c.cycle()
			c.status(shop.Web(rt, c.client), int32(len(c.pods)))
		}
		if got, want := shop.Fields(shop.Web(rt, c.client)), shop.Fields(c.wanted); got != want {
			rt.Fatalf("left  %s\nwant  %s", got, want)
		}
		var sets appsv1.ReplicaSetList
		if err := c.client.List(context.Background(), &sets); err != nil {
			rt.Fatal(err)
		}
		for _, rs := range sets.Items {
			if _, left := rs.Annotations[v1alpha1.AnnotationSaved]; left {
				rt.Fatalf("%s has a copy of what was remembered", rs.Name)
			}
		}
	})
}
