package tracking

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/estimate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
	"github.com/pullpace/pace/pacer/kube/ruleset"
)

// sharedCluster is a tracker and an engine with two tenants, shop and blog, and one PullBudget.
type sharedCluster struct {
	tracker *Tracker
	engine  *engine.Engine
}

// sharedLimit is the declared limit of the PullBudget, in an hour.
const sharedLimit = 4

func newSharedCluster(t *testing.T, registry string, edit ...func(*v1alpha1.PullBudget)) sharedCluster {
	t.Helper()
	budget := kubetest.Budget("shared", registry, edit...)
	budget.Spec.Limit = &v1alpha1.Limit{Source: v1alpha1.Fixed, Pulls: sharedLimit, Window: &metav1.Duration{Duration: time.Hour}}
	c := sharedCluster{tracker: makeTracker(t), engine: engine.New(engine.Config{})}
	c.tracker.Namespace(kubetest.Namespace("blog"))
	c.tracker.Rules(mustRules(t, []v1alpha1.PullBudget{budget}, kubetest.Policy("default")))
	c.engine.Replace(kubetest.Start, c.tracker.World())
	return c
}

func (c sharedCluster) observe(events []engine.Event) {
	for _, ev := range events {
		c.engine.Observe(kubetest.Start, ev)
	}
}

// show takes in the states of pods, one after the other.
func (c sharedCluster) show(pods ...*corev1.Pod) {
	for _, p := range pods {
		c.observe(c.tracker.Pod(kubetest.Start, p))
	}
}

func (c sharedCluster) account(now time.Time) engine.View { return c.engine.Ask(now).Accounts[0] }

// paused reports whether the circuit breaker is open or the quota counts as exhausted.
func (c sharedCluster) paused() bool {
	a := c.account(kubetest.Start)
	return a.Breaker.State != feedback.OK || a.Available[core.ClassRollout] == 0
}

func inBlog(p *corev1.Pod) { p.Namespace = "blog" }

// reports sets the image that the kubelet reports for the container.
func reports(image, id string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Status.ContainerStatuses[0].Image = image
		p.Status.ContainerStatuses[0].ImageID = id
	}
}

func withImageVolume(image string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{Image: &corev1.ImageVolumeSource{Reference: image}}}}
	}
}

func TestA429PausesAnAccountOnlyForItsOwnCredentials(t *testing.T) {
	t.Parallel()
	anonymous := func(*v1alpha1.PullBudget) {}
	ofNodes := func(b *v1alpha1.PullBudget) { b.Spec.Identity = v1alpha1.NodeCredentials }
	credentials := func(match *v1alpha1.BudgetMatch, more ...func(*v1alpha1.PullBudget)) func(*v1alpha1.PullBudget) {
		return func(b *v1alpha1.PullBudget) {
			b.Spec.Identity = v1alpha1.Credentials
			b.Spec.Credentials = &v1alpha1.BudgetCredentials{SecretName: "regcred"}
			b.Spec.Match = match
			for _, edit := range more {
				edit(b)
			}
		}
	}
	names := []string{"regcred"}
	shop := &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: "shop"}}
	for name, tc := range map[string]struct {
		budget          func(*v1alpha1.PullBudget)
		secret, message string
		paused          bool
	}{
		"anonymous":                              {anonymous, "", refused, true},
		"a secret on the anonymous account":      {anonymous, "regcred", refused, false},
		"a secret on a discovered account":       {found, "regcred", refused, false},
		"a secret that the registry did not see": {anonymous, "regcred", refusedAsAnonymous, true},
		"the credentials of nodes":               {ofNodes, "", refused, true},
		"a secret beside those of nodes":         {ofNodes, "regcred", refused, false},
		"the secret that a person named":         {credentials(&v1alpha1.BudgetMatch{PullSecretNames: names}), "regcred", refused, true},
		"the secret that Pace has":               {credentials(nil), "regcred", refused, true},
		"another secret than Pace has":           {credentials(nil), "other", refused, false},
		"any secret of a selected namespace":     {credentials(&v1alpha1.BudgetMatch{NamespaceSelector: shop}), "other", refused, true},
		"discovered for this namespace":          {credentials(&v1alpha1.BudgetMatch{PullSecretNames: names, NamespaceSelector: shop}, found), "regcred", refused, true},
		"discovered for the name alone":          {credentials(&v1alpha1.BudgetMatch{PullSecretNames: names}, found), "regcred", refused, false},
	} {
		c := newSharedCluster(t, "hub.corp", tc.budget)
		c.show(kubetest.Pod("v1", 1, kubetest.Bound("n1"), from("hub.corp/web:1"), withPullSecrets(tc.secret), kubetest.Waiting("ErrImagePull", tc.message)))
		if got := c.tracker.FailingPulls()[0].Account; got == "" {
			t.Errorf("%s: the PullBudget does not pace the pod", name)
		}
		if got := c.paused(); got != tc.paused {
			t.Errorf("%s: the account is paused: %t, want %t", name, got, tc.paused)
		}
	}
}

// A declared limit counts each throttled pull once. After one window all of it is free again, although the pods still fail.
func TestPodsThrottledOnTheirOwnCredentialsKeepNoQuota(t *testing.T) {
	t.Parallel()
	c := newSharedCluster(t, "hub.corp")
	const pods = sharedLimit - 1
	for i := range pods {
		c.show(kubetest.Pod("v1", i, kubetest.Bound("n1"), from(fmt.Sprint("hub.corp/web:", i)), withPullSecrets("own"), kubetest.Waiting("ErrImagePull", refused)))
	}
	if got := c.account(kubetest.Start).Available[core.ClassRollout]; got != sharedLimit-pods {
		t.Errorf("%d pulls are available at once, want %d", got, sharedLimit-pods)
	}
	if got := c.account(kubetest.Start.Add(2 * time.Hour)).Available[core.ClassRollout]; got != sharedLimit {
		t.Errorf("%d pulls are available after the window, want %d", got, sharedLimit)
	}
}

func TestA429ForAPullSecretMakesOnlyItsNamespaceSuspect(t *testing.T) {
	t.Parallel()
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), withPullSecrets("own"), kubetest.Waiting("ErrImagePull", refusedAsUser)))
	tr.Pod(kubetest.Start, kubetest.Pod("v2", 1, kubetest.Bound("n1"), withPullSecrets("own"), kubetest.Waiting("ErrImagePull", missing)))
	tr.Pod(kubetest.Start, kubetest.Pod("v3", 1, kubetest.Bound("n1"), inBlog, kubetest.Waiting("ErrImagePull", missing)))
	for _, f := range tr.FailingPulls() {
		if want := f.Pod.Name == "web-v2-1"; f.Suspect != want {
			t.Errorf("the failure of %s/%s is suspect: %t, want %t", f.Pod.Namespace, f.Pod.Name, f.Suspect, want)
		}
	}
}

// In each case the PullBudget's registry has never answered 429, and a tenant makes it look as if it had.
func TestTextOfATenantIsNoEvidence(t *testing.T) {
	t.Parallel()
	const ownRefusal = `failed to pull and unpack image "own.example/web:1": 429 Too Many Requests`
	pod := func(image, reason, message string, edit ...func(*corev1.Pod)) *corev1.Pod {
		return kubetest.Pod("v1", 1, append([]func(*corev1.Pod){kubetest.Bound("n1"), from(image), kubetest.Waiting(reason, message)}, edit...)...)
	}
	for name, play := range map[string]func(sharedCluster){
		"an Event": func(c sharedCluster) {
			p := pod("hub.corp/web:1", "ImagePullBackOff", `Back-off pulling image "hub.corp/web:1"`)
			c.show(p)
			c.observe(c.tracker.Hint(kubetest.Start.Add(time.Second), Hint{Pod: inspect.PodID(p), Container: "app", Message: `Failed to pull image "hub.corp/web:1": ` + refused}))
			c.show(p)
		},
		"an invalid name": func(c sharedCluster) {
			c.show(pod("hub.corp/web:1", "InvalidImageName", `Failed to apply default image tag "x: 429 Too Many Requests": invalid reference format`))
		},
		"a name that the registry repeats": func(c sharedCluster) {
			c.show(pod("hub.corp/web:toomanyrequests", "ErrImagePull", "unknown: Tag toomanyrequests was deleted or has expired"))
		},
		"the error of the image before": func(c sharedCluster) {
			c.show(pod("hub.corp/web:1", "ErrImagePull", ownRefusal))
		},
		"the same without a name": func(c sharedCluster) {
			c.show(pod("hub.corp/web:1", "ErrImagePull", refused, reports("own.example/web:1", "")))
		},
		"the same in a status that names the new image": func(c sharedCluster) {
			c.show(pod("own.example/web:1", "ErrImagePull", refused), pod("hub.corp/web:1", "ErrImagePull", refused, reports("hub.corp/web:1", "")))
		},
		"an answer that quotes an image volume": func(c sharedCluster) {
			c.show(pod("own.example/web", "ErrImagePull", `reading blob: 429 Too Many Requests: image "hub.corp/data:1"`, withImageVolume("hub.corp/data:1")))
		},
		"the error of an image volume": func(c sharedCluster) {
			c.show(pod("hub.corp/web:1", "ErrImagePull", refused, withImageVolume("own.example/data")))
		},
	} {
		c := newSharedCluster(t, "hub.corp")
		play(c)
		if c.paused() {
			t.Errorf("%s pauses the account", name)
		}
		if c.tracker.Registries()["hub.corp"] != nil {
			t.Errorf("%s counts as an answer of the registry", name)
		}
	}
}

func TestOnlyWhatANodeReportsDiscoversARegistry(t *testing.T) {
	t.Parallel()
	const digest = "@sha256:0000000000000000000000000000000000000000000000000000000000000000"
	before := reports("hub.corp/web:1", "hub.corp/web"+digest)
	for name, tc := range map[string]struct {
		edit []func(*corev1.Pod)
		want []string
	}{
		"by tag":                  {[]func(*corev1.Pod){from("hub.corp/web:1"), before}, []string{"hub.corp"}},
		"by digest":               {[]func(*corev1.Pod){from("hub.corp/web" + digest), reports("sha256:01", "hub.corp/web"+digest)}, []string{"hub.corp"}},
		"by a short name":         {[]func(*corev1.Pod){from("nginx"), reports("nginx:latest", "docker-pullable://nginx"+digest)}, []string{"docker.io"}},
		"under another name":      {[]func(*corev1.Pod){from("copy.corp/web:1"), before}, []string{"copy.corp"}},
		"a changed image":         {[]func(*corev1.Pod){from("10.0.0.1:8080/web:1"), before}, nil},
		"changed from a digest":   {[]func(*corev1.Pod){from("other.corp/web:1"), reports("sha256:01", "hub.corp/web"+digest)}, nil},
		"changed, and it failed":  {[]func(*corev1.Pod){from("10.0.0.1:8080/web:1"), kubetest.Waiting("ErrImagePull", "connect: connection refused"), before}, nil},
		"a volume nobody mounts":  {[]func(*corev1.Pod){from("hub.corp/web:1"), before, withImageVolume("10.0.0.1:8080/data:1")}, []string{"hub.corp"}},
		"a volume that is pulled": {[]func(*corev1.Pod){from("hub.corp/web:1"), before, withImageVolume("copy.corp/web:1")}, []string{"copy.corp", "hub.corp"}},
		"a host named like a 429": {[]func(*corev1.Pod){from("toomanyrequests.example/web:1"), kubetest.Waiting("ErrImagePull", "lookup toomanyrequests.example: no such host")}, nil},
	} {
		tr := makeTracker(t)
		tr.Node(kubetest.Start, kubetest.Node("n1", func(n *corev1.Node) { n.Status.Images = []corev1.ContainerImage{{Names: []string{"copy.corp/web:1"}}} }))
		tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, append([]func(*corev1.Pod){kubetest.Running("n1")}, tc.edit...)...))
		if got := slices.Sorted(maps.Keys(tr.Registries())); !slices.Equal(got, tc.want) {
			t.Errorf("%s: %v are discovered, want %v", name, got, tc.want)
		}
	}
}

func TestAChangedImageCountsOnlyWhenTheNodeHasIt(t *testing.T) {
	t.Parallel()
	c := newSharedCluster(t, "hub.corp")
	fleet := estimate.NewFleet()
	expect := func(step string, p *corev1.Pod, pulls core.Units) {
		t.Helper()
		c.show(p)
		fleet.Pod(p)
		if got := sharedLimit - c.account(kubetest.Start).Available[core.ClassRollout]; got != pulls {
			t.Errorf("%s: %d pulls are counted, want %d", step, got, pulls)
		}
		next := kubetest.Pod("v1", 2, from("hub.corp/web:2"))
		if hasImage := len(fleet.Lacking([]string{"n1"}, &next.Spec)) == 0; hasImage != (pulls > 0) {
			t.Errorf("%s: whether admission finds the new image on the node is %t, after %d pulls", step, hasImage, pulls)
		}
	}
	old := reports("own.example/web:1", "sha256:1")
	expect("before", kubetest.Pod("v1", 1, kubetest.Running("n1"), from("own.example/web:1"), old), 0)
	expect("changed", kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/missing:1"), old), 0)
	expect("failed", kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/missing:1"), kubetest.Waiting("ErrImagePull", "not found"), old), 0)
	expect("changed again", kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/web:2"), old), 0)
	expect("pulled", kubetest.Pod("v1", 1, kubetest.Running("n1"), from("hub.corp/web:2"), reports("hub.corp/web:2", "sha256:2")), 1)
}

func TestADaemonSetOfATenantIsNotSpegel(t *testing.T) {
	t.Parallel()
	socket := func(d *appsv1.DaemonSet) {
		d.Spec.Template.Spec.Volumes = []corev1.Volume{{VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/run/containerd/containerd.sock"}}}}
	}
	for name, tc := range map[string]struct {
		namespace string
		edit      func(*appsv1.DaemonSet)
		status    appsv1.DaemonSetStatus
		peers     bool
	}{
		"only the name":               {"shop", func(*appsv1.DaemonSet) {}, appsv1.DaemonSetStatus{ObservedGeneration: 2, UpdatedNumberScheduled: 3}, false},
		"its pods are not admitted":   {"shop", socket, appsv1.DaemonSetStatus{ObservedGeneration: 2, NumberReady: 3}, false},
		"the status is of older pods": {"shop", socket, appsv1.DaemonSetStatus{ObservedGeneration: 1, UpdatedNumberScheduled: 3}, false},
		"it has the node's socket":    {"platform", socket, appsv1.DaemonSetStatus{ObservedGeneration: 2, UpdatedNumberScheduled: 3}, true},
		"in kube-system":              {"kube-system", func(*appsv1.DaemonSet) {}, appsv1.DaemonSetStatus{}, true},
	} {
		tr := makeTracker(t)
		set := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: tc.namespace, Name: "spegel", Generation: 2}}
		set.Spec.Template.Spec.Containers = []corev1.Container{{Name: "registry", Image: "ghcr.io/spegel-org/spegel:v0.8.1"}}
		tc.edit(set)
		tr.DaemonSet(kubetest.Start, set.DeepCopy())
		tr.Advance(kubetest.Start)
		set.Status = tc.status
		tr.DaemonSet(kubetest.Start, set)
		tr.Advance(kubetest.Start)
		if got := tr.World().Events[0].Account.Settings.Peers; got != tc.peers {
			t.Errorf("%s: nodes are taken to serve each other: %t, want %t", name, got, tc.peers)
		}
	}
}

func TestADiscoveredPullSecretIsOfOneNamespace(t *testing.T) {
	t.Parallel()
	known := ruleset.Known{Budgets: []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io", found)}, Secrets: []string{"regcred"}}
	ofShop := kubetest.Pod("v1", 1, kubetest.Running("n1"), withPullSecrets("regcred"))
	ofBlog := kubetest.Pod("v1", 1, kubetest.Running("n1"), withPullSecrets("regcred"), inBlog)
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, ofShop)
	proposals, _ := ruleset.Propose(tr.Registries(), known)
	if len(proposals) != 1 {
		t.Fatalf("%d PullBudgets are proposed, want 1", len(proposals))
	}
	discovered := proposals[0].Budget
	paces := func(p *corev1.Pod, budgets ...v1alpha1.PullBudget) []ruleset.Budgeted {
		return mustRules(t, budgets).Budgeted(&p.Spec, kubetest.Namespace(p.Namespace).Labels)
	}
	if len(paces(ofShop, discovered)) != 1 || len(paces(ofBlog, discovered)) != 0 {
		t.Errorf("%+v must select the pod of shop, and not that of blog", discovered.Spec.Match)
	}

	written := kubetest.Budget("written", "docker.io", func(b *v1alpha1.PullBudget) {
		b.Spec = *discovered.Spec.DeepCopy()
		b.Spec.Match.NamespaceSelector = nil
		b.Status.Accounts = []v1alpha1.AccountStatus{{Account: "docker.io/regcred"}}
	})
	discovered.CreationTimestamp = written.CreationTimestamp
	if paces(ofShop, discovered, written)[0].Budget != "written" || len(ruleset.Replaced([]v1alpha1.PullBudget{discovered, written})) != 1 {
		t.Error("a PullBudget that a person wrote for the secret in all namespaces does not replace the discovered one")
	}

	tr.Pod(kubetest.Start, ofBlog)
	if proposals, notes := ruleset.Propose(tr.Registries(), known); len(proposals) != 0 || len(notes) != 1 {
		t.Errorf("with the name in two namespaces: %d PullBudgets and notes %q, want only a note", len(proposals), notes)
	}
}

func TestOneNamespaceCannotFillTheAnonymousPullSecrets(t *testing.T) {
	t.Parallel()
	var names []string
	for i := range v1alpha1.MostAnonymousPullSecrets {
		names = append(names, fmt.Sprint("secret-", i))
	}
	tr := anonymousOnlyTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("v1", 1, kubetest.Bound("n1"), withPullSecrets(names...), kubetest.Waiting("ErrImagePull", refusedAsAnonymous)))
	older := v1alpha1.AnonymousPullSecret{Secret: "blog/ghcr", Until: metav1.NewTime(kubetest.Start.Add(time.Hour))}
	if !slices.Contains(tr.AnonymousPullSecrets(kubetest.Start, "hub", []v1alpha1.AnonymousPullSecret{older}), older) {
		t.Error("the pull secret of blog was pushed out")
	}
}

func TestImagesThatNoPodUsesAreForgotten(t *testing.T) {
	t.Parallel()
	const images = 3000
	tr := makeTracker(t)
	tr.Pod(kubetest.Start, kubetest.Pod("kept", 1))
	for i := range images {
		p := kubetest.Pod(fmt.Sprint("v", i), 1)
		tr.Pod(kubetest.Start, p)
		tr.PodGone(inspect.PodID(p))
		tr.Advance(kubetest.Start)
	}
	if _, kept := tr.accounts.askedAt["docker.io/acme/web:kept"]; !kept || len(tr.accounts.askedAt) > images/2 {
		t.Errorf("%d of %d images are remembered, the one in use: %t", len(tr.accounts.askedAt), images, kept)
	}
}
