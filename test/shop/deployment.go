package shop

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
)

// Deployment returns Deployment shop/web with image tag v1 and the API server's defaults.
func Deployment(edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "web", Generation: 1}}
	d.Spec.Replicas = new(int32(4))
	d.Spec.ProgressDeadlineSeconds = new(int32(600))
	d.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RollingUpdateDeploymentStrategyType, RollingUpdate: &appsv1.RollingUpdateDeployment{
		MaxUnavailable: new(intstr.FromString("25%")), MaxSurge: new(intstr.FromString("25%"))}}
	d.Spec.Template.Spec.Containers = Pod(0).Spec.Containers
	Tag("v1")(d)
	for _, e := range edit {
		e(d)
	}
	return d
}

// Tag sets the tag of the image.
func Tag(tag string) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Image = "acme/web:" + tag }
}

// Unavailable sets maxUnavailable to a number or to a text such as "25%".
func Unavailable(v any) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) { d.Spec.Strategy.RollingUpdate.MaxUnavailable = bound(v) }
}

// Surge sets maxSurge to a number or to a text such as "25%".
func Surge(v any) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) { d.Spec.Strategy.RollingUpdate.MaxSurge = bound(v) }
}

func bound(v any) *intstr.IntOrString { return new(intstr.Parse(fmt.Sprint(v))) }

// Deadline sets progressDeadlineSeconds.
func Deadline(seconds int32) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) { d.Spec.ProgressDeadlineSeconds = &seconds }
}

// MinReady sets minReadySeconds.
func MinReady(seconds int32) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) { d.Spec.MinReadySeconds = seconds }
}

// Recreate sets the strategy Recreate.
func Recreate(d *appsv1.Deployment) {
	d.Spec.Strategy = appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}
}

// Remembers marks a Deployment as held by Pace, which saved the user's settings as this text.
func Remembers(text string) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) {
		d.Annotations = map[string]string{v1alpha1.AnnotationSaved: text}
		d.Labels = map[string]string{v1alpha1.LabelHeld: "true"}
	}
}

// HeldDeployment returns a Deployment as it is while the pods of its first revision wait.
func HeldDeployment(edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := Deployment()
	gate.Override(d, true, nil)
	for _, e := range edit {
		e(d)
	}
	return d
}

// Fields returns in one line all that Pace may change in a Deployment.
func Fields(d *appsv1.Deployment) string {
	var out []string
	if r := d.Spec.Strategy.RollingUpdate; r != nil {
		out = append(out, r.MaxUnavailable.String(), r.MaxSurge.String())
	} else {
		out = append(out, string(d.Spec.Strategy.Type))
	}
	out = append(out, fmt.Sprint(*d.Spec.ProgressDeadlineSeconds))
	if d.Spec.Paused {
		out = append(out, "paused")
	}
	if until := gate.HoldUntil(d); !until.IsZero() {
		out = append(out, until.Sub(Start).String())
	}
	if saved, ok := d.Annotations[v1alpha1.AnnotationSaved]; ok {
		out = append(out, saved)
	}
	if d.Labels[v1alpha1.LabelHeld] != "" {
		out = append(out, "held")
	}
	return strings.Join(out, " ")
}

// What Fields returns for a Deployment that Pace holds, has not touched, or has paused.
const (
	Imposed   = `0 25% 2147483646 {"maxUnavailable":"25%","maxSurge":"25%","progressDeadlineSeconds":600} held`
	Untouched = "25% 25% 600"
	Paused    = `25% 25% 2147483646 paused 24h0m0s {"progressDeadlineSeconds":600,"paused":false} held`
)

// PausedDeployment returns a Deployment whose rollout waits until the limit allows its first pod.
func PausedDeployment(edit ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := Deployment()
	gate.Override(d, false, nil)
	gate.Pause(d, Start.Add(24*time.Hour))
	for _, e := range edit {
		e(d)
	}
	return d
}

// ReplicaSet returns ReplicaSet shop/web-TAG of Deployment shop/web.
func ReplicaSet(tag string, revision int, edit ...func(*appsv1.ReplicaSet)) *appsv1.ReplicaSet {
	rs := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-" + tag, UID: types.UID("web-" + tag),
		Annotations:     map[string]string{"deployment.kubernetes.io/revision": strconv.Itoa(revision)},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "web", UID: "web", Controller: new(true)}}}}
	rs.Spec.Replicas = new(int32(0))
	rs.Spec.Template = *Deployment(Tag(tag)).Spec.Template.DeepCopy()
	rs.Spec.Template.Labels = map[string]string{appsv1.DefaultDeploymentUniqueLabelKey: tag}
	for _, e := range edit {
		e(rs)
	}
	return rs
}

// Serving gives a ReplicaSet four pods.
func Serving(rs *appsv1.ReplicaSet) { rs.Spec.Replicas = new(int32(4)) }

// Returned marks a ReplicaSet as one that its Deployment went back to.
func Returned(rs *appsv1.ReplicaSet) {
	rs.Annotations["deployment.kubernetes.io/revision-history"] = "1"
}

// Web reads Deployment shop/web.
func Web(t interface{ Fatal(...any) }, c client.Reader) *appsv1.Deployment {
	var d appsv1.Deployment
	if err := c.Get(context.Background(), client.ObjectKey{Namespace: "shop", Name: "web"}, &d); err != nil {
		t.Fatal(err)
	}
	return &d
}
