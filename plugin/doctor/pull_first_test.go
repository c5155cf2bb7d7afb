package doctor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

func statefulSet(name string) appsv1.StatefulSet {
	return appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
}

// keeps holds the deletion of a pod of a Deployment at revision 7, and adds a pre-pull for its replacement that fails.
func (b builder) keeps(app, image, message string) {
	kept := *b.runs("shop", app, "docker.io/acme/"+app+":1.0", "node-1")
	mark := v1alpha1.DeletionMark{Revision: "new", Since: now.Add(-5 * time.Minute), State: v1alpha1.DeletionFailing, Node: "node-1"}
	gate.Keep(&b.Pods[len(b.Pods)-1], mark, now.Add(time.Hour), "ImageFailing: the image is missing")
	for i := range b.ReplicaSets {
		b.ReplicaSets[i].Annotations = map[string]string{"deployment.kubernetes.io/revision": "7"}
	}
	sets := b.ReplicaSets
	puller := b.waits("shop", app, image, "node-1", message)
	b.ReplicaSets = sets // the command must not depend on one for the new template
	puller.Labels = map[string]string{v1alpha1.LabelPullsFirst: "true"}
	puller.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: kept.Name, UID: kept.UID, Controller: new(true)}}
}

func TestAFailingPrePullBelongsToTheKeptWorkload(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.keeps("web", "docker.io/acme/web:typo", noTag)
	d := Diagnose(b.Snapshot, Scope{Name: "deploy/web", Namespace: "shop", Owner: workload.Owner{Kind: "Deployment", Namespace: "shop", Name: "web"}}, nil)
	if len(d.Findings) != 2 || d.Findings[0].Check != CheckBadTag || !slices.Equal(d.Findings[0].Objects, []string{"shop/web"}) {
		t.Errorf("findings %+v, want bad-tag of shop/web and the held deletion", d.Findings)
	}
	const undo = "kubectl rollout undo deploy/web -n shop --to-revision=7\n"
	if len(d.Fixes) != 1 || d.Fixes[0].Change != undo {
		t.Errorf("fixes %+v, want %q", d.Fixes, undo)
	}
}

func TestWorkloadsThatPullFirstWouldProtect(t *testing.T) {
	t.Parallel()
	all := []string{"shop/daemonset/agent", "shop/legacy", "shop/statefulset/db"}
	for name, tc := range map[string]struct {
		spec v1alpha1.PacePolicySpec
		want []string
	}{
		"no such field": {v1alpha1.PacePolicySpec{}, all},
		"Never":         {v1alpha1.PacePolicySpec{Mode: v1alpha1.Shadow, PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstNever}}, all},
		"WhenAtRisk":    {v1alpha1.PacePolicySpec{PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstWhenAtRisk}}, all},
		"Always":        {v1alpha1.PacePolicySpec{PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstAlways}}, nil},
		"Off mode":      {v1alpha1.PacePolicySpec{Mode: v1alpha1.Off}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := healthy()
			b.Policies = []v1alpha1.PacePolicy{{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: tc.spec}}
			b.Namespaces = []corev1.Namespace{{ObjectMeta: metav1.ObjectMeta{Name: "shop", Labels: map[string]string{v1alpha1.LabelPace: v1alpha1.LabelPaceEnabled}}}}
			optedOut, optedIn, onDelete, elsewhere := statefulSet("out"), statefulSet("in"), statefulSet("manual"), statefulSet("other")
			optedOut.Annotations = map[string]string{v1alpha1.AnnotationPullFirst: "Never"}
			optedIn.Annotations = map[string]string{v1alpha1.AnnotationPullFirst: "Always"}
			onDelete.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
			elsewhere.Namespace = "other"
			b.StatefulSets = []appsv1.StatefulSet{statefulSet("db"), optedOut, optedIn, onDelete, elsewhere}
			b.DaemonSets = []appsv1.DaemonSet{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "agent"}}}
			b.Deployments = []appsv1.Deployment{
				{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}},
				{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "legacy"}, Spec: appsv1.DeploymentSpec{Strategy: appsv1.DeploymentStrategy{Type: appsv1.RecreateDeploymentStrategyType}}},
			}
			d := Diagnose(b.Snapshot, Scope{}, nil)
			got := slices.Concat(lists.Map(d.Unprotected, func(u view.UnprotectedWorkloads) []string { return u.Objects })...)
			if diff := cmp.Diff(tc.want, got); diff != "" || d.Verdict != Healthy {
				t.Errorf("verdict %s, unprotected (-want +got):\n%s", d.Verdict, diff)
			}
			if len(d.Unprotected) > 0 && !strings.HasPrefix(d.Unprotected[0].Command, "kubectl patch pacepolicy default ") {
				t.Errorf("the command is %q", d.Unprotected[0].Command)
			}
		})
	}
}
