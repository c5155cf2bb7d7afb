package dryrun

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/internal/kube/inspect"
	"github.com/pullpace/pace/internal/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// previewUnder returns the preview of a StatefulSet's next pod in a cluster with that admission.
func previewUnder(t *testing.T, admit func(*corev1.Pod) error, objects ...client.Object) (ruleset.Preview, error) {
	t.Helper()
	create := func(_ context.Context, _ client.WithWatch, o client.Object, options ...client.CreateOption) error {
		if len((&client.CreateOptions{}).ApplyOptions(options).DryRun) == 0 {
			t.Errorf("pod %s was really created", o.GetName())
		}
		return admit(o.(*corev1.Pod))
	}
	db := shop.StatefulSet()
	db.Spec.Template.Labels = map[string]string{"app": "db", "team": "shop", "role": "store"}
	kept := shop.OutdatedPod(db, 0, "a")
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
