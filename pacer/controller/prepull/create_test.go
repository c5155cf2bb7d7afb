package prepull

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/test/shop"
)

// rule is a step of admission. It may change the pod.
type rule func(*corev1.Pod) error

// admitting is a cluster that refuses a pod at the first rule that it breaks. The rules use the words of the API server; the
// case prepull-admission asks a real one about LimitRanges.
type admitting struct {
	client.Client
	rules []rule
}

func (a admitting) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	for _, check := range a.rules {
		if err := check(o.(*corev1.Pod)); err != nil {
			return apierrors.NewForbidden(corev1.Resource("pods"), o.GetName(), err)
		}
	}
	return a.Client.Create(ctx, o, opts...)
}

// namespaceDefaults gives two cores to containers without resources.
func namespaceDefaults(p *corev1.Pod) error {
	for i := range p.Spec.Containers {
		if r := &p.Spec.Containers[i].Resources; r.Limits == nil {
			r.Limits = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("2")}
			r.Requests = r.Limits
		}
	}
	return nil
}

func minimumCPU(per corev1.LimitType, amount string) rule {
	return func(p *corev1.Pod) error {
		var requests []resource.Quantity
		for i, c := range p.Spec.Containers {
			if per == corev1.LimitTypePod && i > 0 {
				requests[0].Add(*c.Resources.Requests.Cpu())
			} else {
				requests = append(requests, c.Resources.Requests.Cpu().DeepCopy())
			}
		}
		for _, request := range requests {
			if request.Cmp(resource.MustParse(amount)) < 0 {
				return fmt.Errorf("minimum cpu usage per %s is %s, but request is %s", per, amount, &request)
			}
		}
		return nil
	}
}

func ratio(p *corev1.Pod) error {
	if p.Spec.Containers[0].Resources.Requests.Cpu().IsZero() {
		return errors.New("cpu max limit to request ratio per Container is 2, but no request is specified or request is 0")
	}
	return nil
}

// assignsUsers refuses any user but its own, as OpenShift does.
func assignsUsers(p *corev1.Pod) error {
	if p.Spec.SecurityContext.RunAsUser != nil {
		return errors.New("unable to validate against any security context constraint")
	}
	p.Spec.SecurityContext.RunAsUser = new(int64(1000))
	return nil
}

func TestARefusedPodGivesUpOnlyWhatIsRefused(t *testing.T) {
	t.Parallel()
	ownWords := func(p *corev1.Pod) error {
		if minimumCPU(corev1.LimitTypeContainer, "1")(p) != nil {
			return errors.New("containers must request a core")
		}
		return nil
	}
	for name, tc := range map[string]struct {
		rules    []rule
		user     int64
		requests []string // CPU, of each container
	}{
		"nothing is refused":         {nil, pullpod.Nobody, []string{"0", "0"}},
		"a minimum":                  {[]rule{minimumCPU(corev1.LimitTypeContainer, "50m")}, pullpod.Nobody, []string{"50m", "50m"}},
		"a minimum of the pod":       {[]rule{minimumCPU(corev1.LimitTypePod, "1")}, pullpod.Nobody, []string{"1", "10m"}},
		"a ratio":                    {[]rule{ratio}, pullpod.Nobody, []string{"10m", "10m"}},
		"two LimitRanges":            {[]rule{ratio, minimumCPU(corev1.LimitTypeContainer, "50m")}, pullpod.Nobody, []string{"50m", "50m"}},
		"a policy of its own":        {[]rule{ownWords}, pullpod.Nobody, []string{"2", "2"}},
		"the user":                   {[]rule{assignsUsers}, 1000, []string{"0", "0"}},
		"the user, and then minimum": {[]rule{assignsUsers, minimumCPU(corev1.LimitTypeContainer, "50m")}, 1000, []string{"50m", "50m"}},
	} {
		w := makeWorld(t, node("n1"), makePrePull(func(p *v1alpha1.PrePull) {
			p.Spec.Workload = nil
			p.Spec.Images = []v1alpha1.PrePullImage{{Image: "acme/web:2"}, {Image: "acme/proxy:2"}}
		}))
		w.puller.Client = admitting{Client: w.client, rules: append([]rule{namespaceDefaults}, tc.rules...)}
		status := w.look().Status
		pods := w.pods()
		if len(pods) != 1 {
			t.Errorf("%s: %d pods, want one: %+v", name, len(pods), status)
			continue
		}
		var requests []string
		for _, c := range pods[0].Spec.Containers {
			requests = append(requests, c.Resources.Requests.Cpu().String())
		}
		if !slices.Equal(requests, tc.requests) {
			t.Errorf("%s: the containers request %v, want %v", name, requests, tc.requests)
		}
		if security := pods[0].Spec.SecurityContext; security.RunAsUser == nil || *security.RunAsUser != tc.user || !*security.RunAsNonRoot {
			t.Errorf("%s: %+v, want the user %d", name, security, tc.user)
		}
	}
}

// On OpenShift the first refusal is about the user, which nobody needs to fix.
func TestTheStatusNamesTheRefusalThatRemains(t *testing.T) {
	t.Parallel()
	always := func(words string) rule { return func(*corev1.Pod) error { return errors.New(words) } }
	for want, rules := range map[string][]rule{
		"adds containers": {assignsUsers, always("ValidatingAdmissionPolicy 'pacer-prepulls' denied request: a webhook adds containers")},
		"minimum cpu":     {always("minimum cpu usage per Container is 50m, but request is 0")}, // whatever is tried
	} {
		w := makeWorld(t, node("n1"), shop.Deployment(), makePrePull())
		w.puller.Client = admitting{Client: w.client, rules: rules}
		if ready := w.look().Status.Conditions[0]; ready.Reason != reasonRefused || !strings.Contains(ready.Message, want) {
			t.Errorf("%s: %s, want %s and %q", ready.Reason, ready.Message, reasonRefused, want)
		}
	}
}
