package dryrun

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// previewUnder returns the preview of a StatefulSet's next pod in a cluster with that admission.
func previewUnder(t *testing.T, admit func(*corev1.Pod) error, objects ...client.Object) (ruleset.Preview, error) {
	t.Helper()
	db := shop.StatefulSet()
	db.Spec.Template.Labels = map[string]string{"app": "db", "team": "shop", "role": "store"}
	return previewOf(t, db, shop.OutdatedPod(db, 0, "a"), admit, objects...)
}

func previewOf(t *testing.T, db *appsv1.StatefulSet, kept *corev1.Pod, admit func(*corev1.Pod) error, objects ...client.Object) (ruleset.Preview, error) {
	t.Helper()
	create := func(_ context.Context, _ client.WithWatch, o client.Object, options ...client.CreateOption) error {
		if len((&client.CreateOptions{}).ApplyOptions(options).DryRun) == 0 {
			t.Errorf("pod %s was really created", o.GetName())
		}
		return admit(o.(*corev1.Pod))
	}
	c := shop.Cluster(append(objects, kept)...).WithInterceptorFuncs(interceptor.Funcs{Create: create}).Build()
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "db"}}
	return Previewer{Client: c, Live: c}.Preview(t.Context(), ruleset.PreviewRequest{Kept: kept, Written: ruleset.DryRunPod(db, kept), Selector: selector})
}

func forbidden(message string) error {
	return apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New(message))
}

func TestAPrePullNamesWhatAdmissionRewritesToTheReplacementsImages(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		sidecar string
		rewrite func(string) string
	}{
		"a prefix, also for an injected sidecar": {"mesh/proxy:1", func(image string) string { return "mirror.example.com/" + image }},
		"a prefix that begins like the path":     {"mesh/postgres:1", func(image string) string { return strings.Replace(image, "/", "/proxy/", 1) }},
		"a flattened path":                       {"", func(image string) string { return "mirror.example.com/" + strings.ReplaceAll(image, "/", "-") }},
	} {
		preview, err := previewUnder(t, func(p *corev1.Pod) error {
			if tc.sidecar != "" && !inspect.PullsFirst(p) {
				p.Spec.Containers = append(p.Spec.Containers, corev1.Container{Name: "sidecar", Image: tc.sidecar})
			}
			for i, c := range p.Spec.Containers {
				p.Spec.Containers[i].Image = tc.rewrite(c.Image)
			}
			return nil
		})
		if err != nil || !preview.Verified || preview.Form.Images[tc.rewrite("acme/web:v2")] != "acme/web:v2" {
			t.Errorf("%s: %+v, error %v", name, preview.Form, err)
		}
	}
}

func TestThereIsNoPrePullThatWouldPullAnythingElse(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*corev1.PodSpec){
		"image":          func(s *corev1.PodSpec) { s.Containers[0].Image = "other:1" },
		"pull policy":    func(s *corev1.PodSpec) { s.Containers[0].ImagePullPolicy = corev1.PullAlways },
		"pull secret":    func(s *corev1.PodSpec) { s.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "other"}} },
		"ServiceAccount": func(s *corev1.PodSpec) { s.ServiceAccountName = "other" },
	} {
		preview, err := previewUnder(t, func(p *corev1.Pod) error {
			if inspect.PullsFirst(p) {
				change(&p.Spec)
			}
			return nil
		})
		if err != nil || preview.NoPrePull != Unfaithful {
			t.Errorf("another %s: the obstacle is %q, error %v", name, preview.NoPrePull, err)
		}
	}
}

func TestADemandedLabelLeadsNoServiceToThePrePull(t *testing.T) {
	t.Parallel()
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "stores"}}
	service.Spec.Selector = map[string]string{"role": "store"}
	preview, err := previewUnder(t, func(p *corev1.Pod) error {
		if p.Labels["team"] != "shop" {
			return forbidden("no team")
		}
		return nil
	}, service)
	if got, want := labels.Set(preview.Form.Labels).String(), "app=pre-pull,role=pre-pull,team=shop"; err != nil || !preview.Verified || got != want {
		t.Errorf("labels %s, want %s; error %v", got, want, err)
	}
}

func TestAFullQuotaDoesNotHideTheReplacement(t *testing.T) {
	t.Parallel()
	preview, err := previewUnder(t, func(p *corev1.Pod) error {
		if p.GenerateName == echoName {
			return forbidden("denied request: pace-admitted|account,db|init,mesh,Always,mesh/proxy:2|container,app,IfNotPresent,acme/web:v2|" +
				"secret,hub|selector,pool,arm|toleration,,Exists,,NoSchedule")
		}
		return forbidden("exceeded quota")
	})
	if err != nil || preview.Guessed {
		t.Fatalf("guessed: %t, error %v", preview.Guessed, err)
	}
	want := corev1.PodSpec{
		ServiceAccountName: "db", ImagePullSecrets: []corev1.LocalObjectReference{{Name: "hub"}},
		Containers:  []corev1.Container{{Image: "mesh/proxy:2", ImagePullPolicy: corev1.PullAlways}, {Image: "acme/web:v2"}},
		Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}},
	}
	if got := preview.Pod.Spec; !ruleset.PullsAlike(&got, &want) || got.NodeSelector["pool"] != "arm" || !slices.Equal(got.Tolerations, want.Tolerations) {
		t.Errorf("the replacement is %+v", got)
	}
}

func TestOnlyARejectionMakesTheReplacementAGuess(t *testing.T) {
	t.Parallel()
	preview, err := previewUnder(t, func(*corev1.Pod) error { return forbidden("not by this user") })
	if err != nil || !preview.Guessed || !strings.Contains(preview.NoPrePull, "not by this user") {
		t.Errorf("after a rejection: guessed %t, obstacle %q, error %v", preview.Guessed, preview.NoPrePull, err)
	}
	if _, err := previewUnder(t, func(*corev1.Pod) error { return apierrors.NewInternalError(errors.New("failed calling webhook")) }); err == nil {
		t.Error("a webhook that did not answer is not asked again")
	}
}

func TestARejectionCountsOnlyIfTheRunningPodPassesOrAWebhookIsDown(t *testing.T) {
	t.Parallel()
	isNew := func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image == "acme/web:v2" }
	// The policy pacer-prepulls answers before validating webhooks and quotas do.
	after := func(admit func(*corev1.Pod) error) func(*corev1.Pod) error {
		return func(p *corev1.Pod) error {
			if p.GenerateName == echoName {
				return forbidden(echoStart + "container,app,IfNotPresent,acme/web:v2")
			}
			return admit(p)
		}
	}
	rejecting := func(newPod, oldPod error) func(*corev1.Pod) error {
		return func(p *corev1.Pod) error { return map[bool]error{true: newPod, false: oldPod}[isNew(p)] }
	}
	unsigned, full := forbidden("unsigned"), forbidden("exceeded quota")
	down := apierrors.NewInternalError(errors.New("failed calling webhook"))
	for name, tc := range map[string]struct {
		admit func(*corev1.Pod) error
		want  error
	}{
		"a mutating plugin rejects the release":    {rejecting(unsigned, nil), unsigned},
		"a validating webhook rejects the release": {after(rejecting(unsigned, nil)), unsigned},
		"the old pod only exceeds the quota":       {after(rejecting(unsigned, full)), unsigned},
		"a webhook is down":                        {rejecting(down, down), down},
		"every pod of Pace is rejected":            {admit: after(rejecting(unsigned, unsigned))},
		"only the new pod exceeds the quota":       {admit: after(rejecting(full, nil))},
		"the API server does not answer":           {admit: rejecting(context.DeadlineExceeded, nil)},
	} {
		preview, _ := previewUnder(t, tc.admit)
		if tc.want == nil && preview.Rejection != "" || tc.want != nil && preview.Rejection != tc.want.Error() {
			t.Errorf("%s: the rejection is %q, want %v", name, preview.Rejection, tc.want)
		}
	}
}

// mergeOnce does to a selector what the API server does for matchLabelKeys and mismatchLabelKeys, and rejects what it rejects.
func mergeOnce(p *corev1.Pod, selector *metav1.LabelSelector, keys []string, operator metav1.LabelSelectorOperator) error {
	for _, key := range keys {
		if slices.ContainsFunc(selector.MatchExpressions, func(e metav1.LabelSelectorRequirement) bool { return e.Key == key }) {
			return forbidden(key + " exists in both matchLabelKeys and labelSelector")
		}
		merged := metav1.LabelSelectorRequirement{Key: key, Operator: operator, Values: []string{p.Labels[key]}}
		selector.MatchExpressions = append(selector.MatchExpressions, merged)
	}
	return nil
}

func TestARejectionCountsAlthoughTheRunningPodCannotBeCreatedAgain(t *testing.T) {
	t.Parallel()
	byRevision := []string{appsv1.StatefulSetRevisionLabel}
	// Each mutation rejects a pod that it has changed before.
	mutations := map[string]func(*corev1.Pod) error{
		"matchLabelKeys": func(p *corev1.Pod) error {
			if len(p.Spec.TopologySpreadConstraints) == 0 {
				return nil
			}
			spread := p.Spec.TopologySpreadConstraints[0]
			return mergeOnce(p, spread.LabelSelector, spread.MatchLabelKeys, metav1.LabelSelectorOpIn)
		},
		"mismatchLabelKeys": func(p *corev1.Pod) error {
			if p.Spec.Affinity == nil || p.Spec.Affinity.PodAntiAffinity == nil {
				return nil
			}
			term := p.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0]
			return mergeOnce(p, term.LabelSelector, term.MismatchLabelKeys, metav1.LabelSelectorOpNotIn)
		},
		"an annotation": func(p *corev1.Pod) error {
			if metav1.HasAnnotation(p.ObjectMeta, "vpc.amazonaws.com/pod-eni") {
				return forbidden("pod cannot be created with vpc.amazonaws.com/pod-eni annotation")
			}
			metav1.SetMetaDataAnnotation(&p.ObjectMeta, "vpc.amazonaws.com/pod-eni", "[]")
			return nil
		},
		"a port": func(p *corev1.Pod) error {
			c := &p.Spec.Containers[0]
			if slices.ContainsFunc(c.Ports, func(port corev1.ContainerPort) bool { return port.Name == "agent" }) {
				return forbidden("duplicate port agent")
			}
			c.Ports = append(c.Ports, corev1.ContainerPort{Name: "agent", ContainerPort: 9000})
			return nil
		},
	}
	isMissing := func(p *corev1.Pod) bool { return p.Spec.ServiceAccountName == "missing" }
	causes := map[string]struct {
		release func(*corev1.PodSpec)
		rejects func(*corev1.Pod) bool
		counts  bool
	}{
		"a missing ServiceAccount": {release: func(s *corev1.PodSpec) { s.ServiceAccountName = "missing" }, rejects: isMissing, counts: true},
		"an unsigned image": {
			release: func(s *corev1.PodSpec) { s.Containers[0].Image = "unsigned:1" },
			rejects: func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image == "unsigned:1" },
			counts:  true,
		},
		"a new container": {
			release: func(s *corev1.PodSpec) {
				s.Containers = append(s.Containers, corev1.Container{Name: "debug", Image: "debug:1"})
			},
			rejects: func(p *corev1.Pod) bool { return len(p.Spec.Containers) > 1 },
			counts:  true,
		},
		"every pod of Pace": {release: func(*corev1.PodSpec) {}, rejects: func(*corev1.Pod) bool { return true }},
	}
	for mutation, mutate := range mutations {
		for cause, tc := range causes {
			db := shop.StatefulSet()
			spec := &db.Spec.Template.Spec
			spec.Containers[0].Ports = []corev1.ContainerPort{{Name: "sql", ContainerPort: 5432}}
			spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{LabelSelector: &metav1.LabelSelector{}, MatchLabelKeys: byRevision}}
			apart := []corev1.PodAffinityTerm{{LabelSelector: &metav1.LabelSelector{}, MismatchLabelKeys: byRevision}}
			spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: apart}}
			kept := shop.OutdatedPod(db, 0, "a")
			kept.Spec = *spec.DeepCopy()
			if err := mutate(kept); err != nil {
				t.Fatal(err)
			}
			tc.release(spec)
			preview, err := previewOf(t, db, kept, func(p *corev1.Pod) error {
				if tc.rejects(p) {
					return forbidden(cause)
				}
				return mutate(p)
			})
			if err != nil || strings.Contains(preview.Rejection, cause) != tc.counts {
				t.Errorf("%s, with %s: the rejection is %q, error %v", cause, mutation, preview.Rejection, err)
			}
		}
	}
}

func TestARejectionCountsIfTheReleaseHasRemovedWhatAPolicyDemands(t *testing.T) {
	t.Parallel()
	db := shop.StatefulSet()
	kept := shop.OutdatedPod(db, 0, "a")
	kept.Labels["team"] = "shop"
	preview, err := previewOf(t, db, kept, func(p *corev1.Pod) error {
		if p.Labels["team"] == "" {
			return forbidden("no team")
		}
		return nil
	})
	if err != nil || !strings.Contains(preview.Rejection, "no team") {
		t.Errorf("the rejection is %q, error %v", preview.Rejection, err)
	}
}
