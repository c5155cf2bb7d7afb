package controller

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/test/shop"
)

// discovered returns a PullBudget as Pace makes it for a registry.
func discovered(registry string, edit ...func(*v1alpha1.PullBudget)) *v1alpha1.PullBudget {
	b := &v1alpha1.PullBudget{Spec: v1alpha1.PullBudgetSpec{Registry: registry}}
	b.Name = registry
	b.Generation = 1
	b.Labels = map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedByPace}
	for _, e := range edit {
		e(b)
	}
	return b
}

// settle takes enough turns for a probe, its result and the status.
func (b *bench) settle() {
	b.t.Helper()
	for range 4 {
		if err := b.take(10 * time.Second); err != nil {
			b.t.Fatalf("turn: %v", err)
		}
	}
}

func TestDiscoveredPullBudgetsExpireWithoutPods(t *testing.T) {
	t.Parallel()
	from := func(image string) func(*corev1.Pod) {
		return func(p *corev1.Pod) { p.Spec.Containers[0].Image = image }
	}
	withSecret := func(p *corev1.Pod) { p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "own"}} }
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Node("n1"),
		shop.Pod(1, from("used.corp/web:1")), shop.Pod(2, withSecret),
		discovered("used.corp"), discovered("unused.corp"), discovered("weekly.corp"), discovered("docker.io"),
		discovered("tuned.corp", func(b *v1alpha1.PullBudget) { b.Generation = 2 }),
		discovered("written.corp", func(b *v1alpha1.PullBudget) { b.Labels = nil }),
		discovered("paused.corp", func(b *v1alpha1.PullBudget) { b.Annotations = map[string]string{v1alpha1.AnnotationPaused: "true"} }))
	expect := func(when string, want ...string) {
		t.Helper()
		b.settle()
		if _, got := budgetsIn(t, b.client); !slices.Equal(got, want) {
			t.Fatalf("%s: PullBudgets %v, want %v", when, got, want)
		}
	}
	all := []string{"docker.io", "paused.corp", "tuned.corp", "unused.corp", "used.corp", "weekly.corp", "written.corp"}
	expect("at first", all...)

	b.clock.Step(ruleset.UnusedFor - time.Hour)
	job := shop.Pod(3, from("weekly.corp/job:1"))
	b.createPods(job)
	expect("an hour before", all...)
	if err := b.client.Delete(t.Context(), job); err != nil {
		t.Fatal(err)
	}

	b = b.restart()
	b.settle()
	b.clock.Step(time.Hour)
	expect("under the next leader", "docker.io", "paused.corp", "tuned.corp", "used.corp", "weekly.corp", "written.corp")

	series := func() (n int) {
		for name := range shop.Scrape(b.metrics) {
			if strings.Contains(name, "unused.corp") {
				n++
			}
		}
		return n
	}
	b.cycle.metrics.Probed("unused.corp/anonymous", "2xx")
	b.cycle.metrics.Lost("unused.corp", 0)
	b.cycle.metrics.ExpectPulls([]string{"unused.corp"})
	b.cycle.feed.put(discovered("unused.corp"), true)
	b.settle()
	if n := series(); n > 0 {
		t.Errorf("%d series of the deleted PullBudget are left", n)
	}
}

func TestOneNamespaceCannotUseUpThePullBudgets(t *testing.T) {
	t.Parallel()
	c := shop.Cluster().WithStatusSubresource(&v1alpha1.PullBudget{}).Build()
	r := &registries{client: c, logins: func(context.Context, string) ([]string, error) { return nil, nil }}
	uses := map[string]*ruleset.RegistryUse{}
	pull := func(namespace string, hosts ...string) {
		for _, host := range hosts {
			uses[host] = &ruleset.RegistryUse{}
			uses[host].AddIn(namespace, 1, nil)
		}
	}
	update := func() ([]v1alpha1.PullBudget, []string) {
		t.Helper()
		budgets, _ := budgetsIn(t, c)
		if err := r.update(t.Context(), budgets, uses); err != nil {
			t.Fatal(err)
		}
		return budgetsIn(t, c)
	}
	many := func(namespace string) (hosts []string) {
		for i := range maxFound {
			hosts = append(hosts, fmt.Sprintf("%s.example:%d", namespace, 5000+i))
		}
		return hosts
	}
	pull("noisy", append(many("noisy"), "[2001:db8::1]:5000")...) // no PullBudget can name the last one
	if _, names := update(); len(names) != maxFound/2 {
		t.Fatalf("one namespace has %d PullBudgets, want %d", len(names), maxFound/2)
	}
	pull("shop", "shop.corp")
	if _, names := update(); !slices.Contains(names, "shop.corp") {
		t.Fatal("the registry of another namespace is not discovered")
	}

	for i := range maxFound / fairFound {
		pull(fmt.Sprint("more", i), many(fmt.Sprint("more", i))...)
	}
	budgets, _ := update()
	if len(budgets) != maxFound {
		t.Fatalf("%d PullBudgets, want %d", len(budgets), maxFound)
	}
	clear(uses)
	for i := range budgets {
		since := metav1.NewTime(shop.Start.Add(time.Duration(i) * time.Minute))
		budgets[i].Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionUnused, Status: metav1.ConditionTrue, LastTransitionTime: since}}
		if err := c.Status().Update(t.Context(), &budgets[i]); err != nil {
			t.Fatal(err)
		}
	}
	pull("blog", "blog.corp")
	if _, names := update(); len(names) != maxFound || !slices.Contains(names, "blog.corp") || slices.Contains(names, budgets[0].Name) {
		t.Errorf("PullBudgets %v, want blog.corp in the place of %s, which was unused for longest", names, budgets[0].Name)
	}
}

// Earlier versions made a PullBudget for the name of a pull secret in all namespaces. It stays, and pods wait for its quota.
func TestAnEarlierPullBudgetForAPullSecretKeepsPacing(t *testing.T) {
	t.Parallel()
	earlier := discovered("docker.io", func(b *v1alpha1.PullBudget) {
		b.Name = "docker-hub-regcred"
		b.Spec.Identity = v1alpha1.Credentials
		b.Spec.Credentials = &v1alpha1.BudgetCredentials{SecretName: "regcred"}
		b.Spec.Match = &v1alpha1.BudgetMatch{PullSecretNames: []string{"regcred"}}
	})
	pod := shop.Pod(1, func(p *corev1.Pod) { p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "regcred"}} })
	b := makeBench(t, interceptor.Funcs{}, shop.Namespace(nil), shop.Policy(), shop.Node("n1"), earlier, pod)
	b.registry.answer = quota.Observation{Status: 200, Header: quota.Header{Limit: 200, HasLimit: true, HasRemaining: true, Window: time.Hour}}
	b.settle()
	if len(b.held(1)) == 0 {
		t.Error("the pod does not wait for the exhausted quota")
	}
	if err := b.client.Get(t.Context(), client.ObjectKeyFromObject(earlier), earlier); err != nil || !ruleset.UnusedSince(earlier).IsZero() {
		t.Errorf("the PullBudget is gone or counts as unused: %v, %v", err, earlier.Status.Conditions)
	}
}
