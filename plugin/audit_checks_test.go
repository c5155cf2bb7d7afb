package plugin

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pullpod"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// auditWorld plays the registries and the kubelets of a cluster. The name of a repository says what has happened to it.
type auditWorld struct {
	// remaining, if set, is the quota that registries report.
	remaining int
	// admit, if set, changes or rejects a new pod as a webhook would. kubelet, if set, replaces the answer of a node.
	admit   func(*corev1.Pod) error
	kubelet func(*corev1.Pod)
	// serve, if set, may answer a request in place of the registry.
	serve func(*httptest.ResponseRecorder, *http.Request) bool

	mu          sync.Mutex
	requests    []string
	pods        []*corev1.Pod
	alive, most int
}

func digestFor(repository string) string {
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(repository)))
}

func (w *auditWorld) RoundTrip(r *http.Request) (*http.Response, error) {
	w.mu.Lock()
	w.requests = append(w.requests, r.Method+" "+r.URL.Host+r.URL.Path)
	w.mu.Unlock()
	repository, reference, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/v2/"), "/manifests/")
	_, password, _ := r.BasicAuth()
	byTag := !strings.HasPrefix(reference, "sha256:")
	answer := httptest.NewRecorder()
	answer.Header().Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
	if w.remaining > 0 {
		answer.Header().Set("RateLimit-Limit", "100;w=3600")
		answer.Header().Set("RateLimit-Remaining", fmt.Sprint(w.remaining, ";w=3600"))
	}
	switch {
	case w.serve != nil && w.serve(answer, r):
	case strings.HasPrefix(r.URL.Host, "dead."):
		return nil, errors.New("connection refused")
	case r.URL.Host == "front.test": // as registry.k8s.io
		answer.Header().Set("Location", "https://r.test"+r.URL.Path)
		answer.WriteHeader(http.StatusTemporaryRedirect)
	case r.URL.Host == "inward.test":
		answer.Header().Set("Location", "https://localhost"+r.URL.Path)
		answer.WriteHeader(http.StatusTemporaryRedirect)
	case strings.HasPrefix(r.URL.Host, "busy."):
		answer.WriteHeader(http.StatusTooManyRequests)
	case strings.Contains(repository, "private") && password != "mine":
		answer.Header().Set("WWW-Authenticate", `Basic realm="r"`)
		answer.WriteHeader(http.StatusUnauthorized)
	case strings.Contains(repository, "deleted"), strings.Contains(repository, "untagged") && byTag:
		answer.WriteHeader(http.StatusNotFound)
	case strings.Contains(repository, "moved") && byTag:
		answer.Header().Set("Docker-Content-Digest", digestFor("another image"))
	default:
		answer.Header().Set("Docker-Content-Digest", digestFor(repository))
	}
	return answer.Result(), nil
}

func failPull(pod *corev1.Pod, cause string) {
	message := fmt.Sprintf("failed to pull and unpack image %[1]q: failed to resolve reference %[1]q: %s", pod.Spec.Containers[0].Image, cause)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: pod.Spec.Containers[0].Name, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: message}},
	}}
}

func (w *auditWorld) pull(pod *corev1.Pod) {
	c := pod.Spec.Containers[0]
	switch {
	case slices.Contains(pod.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: "revoked"}):
		failPull(pod, "failed to authorize: failed to fetch oauth token: unexpected status from GET request to https://r.test/token?scope=pull: 401 Unauthorized")
	case strings.Contains(c.Image, "deleted"), strings.Contains(c.Image, "moved"):
		failPull(pod, c.Image+": not found")
	default:
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: c.Name, ImageID: c.Image}}
	}
}

// cluster returns a cluster that has Pace only if the objects include a PullBudget.
func (w *auditWorld) cluster(t *testing.T, objects ...client.Object) *harness {
	installed := slices.ContainsFunc(objects, func(o client.Object) bool {
		_, isBudget := o.(*v1alpha1.PullBudget)
		return isBudget
	})
	h := newHarness(t, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, ofPace := list.(*v1alpha1.PullBudgetList); ofPace && !installed {
				return &meta.NoKindMatchError{GroupKind: schema.GroupKind{Group: v1alpha1.Group, Kind: "PullBudget"}}
			}
			return c.List(ctx, list, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.DeleteOption) error {
			w.mu.Lock()
			w.alive--
			w.mu.Unlock()
			return errors.Join(ctx.Err(), c.Delete(ctx, obj, opts...))
		},
	}, objects...)
	h.client = interceptor.NewClient(h.client, interceptor.Funcs{Create: w.create})
	h.env.Registries = w
	return h
}

func (w *auditWorld) create(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
	pod := obj.(*corev1.Pod)
	if w.admit != nil {
		if err := w.admit(pod); err != nil {
			return err
		}
	}
	if len((&client.CreateOptions{}).ApplyOptions(opts).DryRun) > 0 {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pods = append(w.pods, pod.DeepCopy())
	w.alive++
	w.most = max(w.most, w.alive)
	w.pull(pod)
	if w.kubelet != nil {
		w.kubelet(pod)
	}
	return c.Create(ctx, pod, opts...)
}

// pulledOn returns a running pod of the Deployment app, whose node has pulled the image.
func pulledOn(node, namespace, app, image string, secrets ...string) *corev1.Pod {
	pod := running(namespace, app+"-"+node, node, image, corev1.PullIfNotPresent)
	name, _, _ := strings.Cut(image, ":1")
	_, repository, _ := strings.Cut(name, "/")
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", ImageID: name + "@" + digestFor(repository)}}
	for _, secret := range secrets {
		pod.Spec.ImagePullSecrets = append(pod.Spec.ImagePullSecrets, corev1.LocalObjectReference{Name: secret})
	}
	return pod
}

func (h *harness) audit(want int, flags ...string) view.Audit {
	h.t.Helper()
	h.expect(h.run(append([]string{"audit", "-A", "-o", "json"}, flags...)...), want)
	var model view.Audit
	if err := json.Unmarshal(h.out.Bytes(), &model); err != nil {
		h.t.Fatalf("%v: %s", err, &h.err)
	}
	return model
}

func (h *harness) expectNoCheckPod() {
	h.t.Helper()
	var pods corev1.PodList
	if err := h.client.List(h.t.Context(), &pods); err != nil {
		h.t.Fatal(err)
	}
	for i := range pods.Items {
		if inspect.ChecksImage(&pods.Items[i]) {
			h.t.Errorf("pod %s is left", pods.Items[i].Name)
		}
	}
}

// stateOf returns in one word what an audit says about its only image.
func stateOf(a view.Audit) string {
	switch {
	case len(a.Images) > 0:
		return a.Images[0].Why
	case len(a.OnlyOnNodes) > 0:
		return "local"
	case len(a.Unsure) > 0:
		return "unsure"
	case len(a.TagsUnchecked) > 0:
		return "digest"
	}
	return "fine"
}

func TestAuditWithNothingInstalled(t *testing.T) {
	t.Parallel()
	codes := map[string]int{"fine": ExitOK, "digest": ExitUnknown, "unsure": ExitUnknown, "local": ExitUnknown, "NotFound": ExitHold, "Auth": ExitHold}
	never := func(p *corev1.Pod) { p.Spec.Containers[0].ImagePullPolicy = corev1.PullNever }
	imported := func(p *corev1.Pod) { p.Status.ContainerStatuses[0].ImageID = digestFor("config") }
	besideSpegel := func(p *corev1.Pod) { p.Spec.NodeName = "peer" }
	tests := map[string]struct {
		image, secret       string
		change              func(*corev1.Pod)
		loggedIn            bool
		fromHere, fromNodes string
	}{
		"public":                         {image: "r.test/web:1", fromHere: "fine", fromNodes: "fine"},
		"private":                        {image: "r.test/private:1", secret: "sound", fromHere: "unsure", fromNodes: "digest"},
		"private, and the user may read": {image: "r.test/private:1", secret: "sound", loggedIn: true, fromHere: "unsure", fromNodes: "fine"},
		"deleted":                        {image: "r.test/deleted:1", fromHere: "NotFound", fromNodes: "NotFound"},
		"deleted, with a pull secret":    {image: "r.test/deleted:1", secret: "sound", fromHere: "unsure", fromNodes: "NotFound"},
		"private and deleted":            {image: "r.test/private-deleted:1", secret: "sound", fromHere: "unsure", fromNodes: "NotFound"},
		"only the tag deleted":           {image: "r.test/untagged:1", secret: "sound", fromHere: "NotFound", fromNodes: "NotFound"},
		"only a private tag deleted":     {image: "r.test/private-untagged:1", secret: "sound", loggedIn: true, fromHere: "NotFound", fromNodes: "NotFound"},
		"tag moved, old digest deleted":  {image: "r.test/moved:1", fromHere: "fine", fromNodes: "fine"},
		"secret revoked":                 {image: "r.test/private:1", secret: "revoked", fromHere: "unsure", fromNodes: "Auth"},
		"secret revoked, image public":   {image: "r.test/web:1", secret: "revoked", fromHere: "fine", fromNodes: "Auth"},
		"only nodes reach the registry":  {image: "dead.test/web:1", fromHere: "unsure", fromNodes: "digest"},
		"behind a redirect":              {image: "front.test/web:1", fromHere: "fine", fromNodes: "fine"},
		"deleted behind a redirect":      {image: "front.test/deleted:1", fromHere: "NotFound", fromNodes: "NotFound"},
		"redirected to this machine":     {image: "inward.test/web:1", fromHere: "unsure", fromNodes: "digest"},
		"never pulled":                   {image: "r.test/web:1", change: never, fromHere: "local", fromNodes: "local"},
		"imported":                       {image: "r.test/private:1", change: imported, fromHere: "local", fromNodes: "local"},
		"imported, and public":           {image: "r.test/web:1", change: imported, fromHere: "fine", fromNodes: "fine"},
		"a peer may answer":              {image: "r.test/private:1", change: besideSpegel, fromHere: "unsure", fromNodes: "unsure"},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pod := pulledOn("n1", "shop", "app", tc.image, strings.Fields(tc.secret)...)
			if tc.change != nil {
				tc.change(pod)
			}
			peer := node("peer", 0)
			peer.Labels["p2p.k3s.cattle.io/enabled"] = "true"
			w := &auditWorld{}
			h := w.cluster(t, node("n1", 0), peer, pod)
			if tc.loggedIn {
				h.env.RegistryLogin = myLogin
			}
			if got := stateOf(h.audit(codes[tc.fromHere])); got != tc.fromHere || len(w.pods) > 0 {
				t.Errorf("without the flag: %s and %d pods, want %s and none", got, len(w.pods), tc.fromHere)
			}
			if got := stateOf(h.audit(codes[tc.fromNodes], "--from-nodes")); got != tc.fromNodes {
				t.Errorf("from nodes: %s, want %s", got, tc.fromNodes)
			}
			h.expectNoCheckPod()
		})
	}
}

func TestThePodOfAnAuditPullsTheDigestAsItsWorkload(t *testing.T) {
	t.Parallel()
	pod := pulledOn("n1", "shop", "app", "r.test/web:1", "sound")
	pod.Spec.ServiceAccountName = "api"
	// The node first pulled the same image from elsewhere, where it has another digest.
	pod.Status.ContainerStatuses[0].ImageID = "old.test/web@" + digestFor("elsewhere")
	n := node("n1", 0)
	n.Status.Images = []corev1.ContainerImage{{Names: []string{pod.Status.ContainerStatuses[0].ImageID, "r.test/web@" + digestFor("web"), "r.test/web:1"}}}
	w := &auditWorld{}
	w.cluster(t, n, pod).audit(ExitOK, "--from-nodes")
	spec := w.pods[0].Spec
	c := spec.Containers[0]
	got := []string{w.pods[0].Namespace, spec.NodeName, spec.ServiceAccountName, spec.ImagePullSecrets[0].Name, c.Image, string(c.ImagePullPolicy), c.Command[0]}
	if diff := cmp.Diff([]string{"shop", "n1", "api", "sound", "r.test/web@" + digestFor("web"), "Always", pullpod.Command}, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestARevokedSecretLosesTheImageOnlyForItsWorkloads(t *testing.T) {
	t.Parallel()
	broken := pulledOn("n1", "shop", "broken", "r.test/private:1", "revoked")
	sound := pulledOn("n2", "shop", "sound", "r.test/private:1", "sound")
	recorded := budget(50)
	recorded.Spec.Registry = "r.test"
	recorded.Status.Images = &v1alpha1.ImagesStatus{Lost: []v1alpha1.LostImage{{Image: "r.test/private:1", Why: "Auth", Credentials: string(imagecheck.CredentialsOf(broken))}}}
	for how, got := range map[string]view.Audit{
		"asked":    (&auditWorld{}).cluster(t, broken, sound).audit(ExitHold, "--from-nodes"),
		"recorded": (&auditWorld{}).cluster(t, broken, sound, recorded).audit(ExitHold),
	} {
		if image := got.Images[0]; !slices.Equal(image.Workloads, []string{"shop/deploy/broken"}) || !slices.Equal(image.Nodes, []string{"n1"}) {
			t.Errorf("%s: lost for %v on %v", how, image.Workloads, image.Nodes)
		}
	}
}

func TestAuditCoversWorkloadsThatRunNoPod(t *testing.T) {
	t.Parallel()
	parked := deployment("parked")
	parked.Spec.Replicas = new(int32(0))
	parked.Spec.Template.Spec.Containers[0].Image = "r.test/deleted:1"
	cronJob := func(name, image string) *batchv1.CronJob {
		job := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}}
		job.Spec.JobTemplate.Spec.Template.Spec = pulledOn("", "shop", name, image, "revoked").Spec
		return job
	}
	lastRun := pulledOn("n1", "shop", "backup", "r.test/private-backup:1", "sound")
	lastRun.Status.Phase = corev1.PodSucceeded
	w := &auditWorld{}
	h := w.cluster(t, node("n1", 0), node("n2", 0, "r.test/deleted:1"), parked, lastRun, cronJob("backup", "r.test/private-backup:1"), cronJob("yearly", "r.test/private-yearly:1"))
	h.expect(h.run("audit", "--from-nodes"), ExitHold, "2 images can no longer be pulled", "shop/deploy/parked", "1 node: n2", "shop/cronjob/backup", "1 node: n1",
		"no Ready node is known to have its digest. r.test/private-yearly:1")
	if len(w.pods) != 1 {
		t.Errorf("%d pods, want one: no node may download an image for the audit", len(w.pods))
	}
}

// Each of 1,000 workloads has one of 20 images, and one of 10 namespaces. Every tenth has a pull secret, so the sets of credentials are
// the nodes' own with 18 images, and that of one namespace with the other 2.
func TestAuditSendsOneCheckForEachImageAndSetOfCredentials(t *testing.T) {
	t.Parallel()
	objects := []client.Object{pulledOn("n1", "other", "twin", "r.test/web-0:1", "sound")} // a third set for one of the images
	for i := range 1000 {
		var secrets []string
		if i%10 == 0 {
			secrets = []string{"sound"}
		}
		objects = append(objects, pulledOn(fmt.Sprint("n", i%7), fmt.Sprint("team-", i%10), fmt.Sprint("app", i), fmt.Sprintf("r.test/web-%d:1", i%20), secrets...))
	}
	w := &auditWorld{}
	w.cluster(t, objects...).audit(ExitOK, "--from-nodes")
	if len(w.requests) != 20 || len(w.pods) != 18+2+1 || w.most > imagecheck.AtOnce {
		t.Errorf("%d requests and %d pods, %d at once; want 20, 21 and at most %d", len(w.requests), len(w.pods), w.most, imagecheck.AtOnce)
	}
	if i := slices.IndexFunc(w.requests, func(r string) bool { return !strings.HasPrefix(r, "HEAD ") }); i >= 0 {
		t.Errorf("%s may use quota", w.requests[i])
	}
}

func manyImages(n int, host string, secrets ...string) (pods []client.Object) {
	for i := range n {
		pods = append(pods, pulledOn("n1", "shop", fmt.Sprint("app", i), fmt.Sprintf("%s/web-%d:1", host, i), secrets...))
	}
	return pods
}

func TestAuditOnCRIOLeavesMostOfTheQuota(t *testing.T) {
	t.Parallel()
	crio := node("n1", 0)
	crio.Status.NodeInfo.ContainerRuntimeVersion = "cri-o://1.33.1"
	var h *harness
	w := &auditWorld{remaining: 50}
	w.kubelet = func(*corev1.Pod) {
		if !strings.Contains(h.err.String(), "because the nodes run CRI-O. Pace will make 5 of 30 checks") {
			t.Errorf("a pod was created before its price was named: %s", &h.err)
		}
	}
	h = w.cluster(t, append(manyImages(30, "r.test"), crio)...)
	if got := h.audit(ExitUnknown, "--from-nodes"); len(w.pods) != 5 || len(got.Unsure) != 25 {
		t.Errorf("%d pods and %d images not checked, want a tenth of 50, and the other 25", len(w.pods), len(got.Unsure))
	}
}

func TestAuditStopsWhereMoreRequestsDoHarm(t *testing.T) {
	t.Parallel()
	// Four requests or pods may be under way when the reason to stop arrives.
	for host, most := range map[string]int{"busy.test": 4, "dead.test": 4 + 3, "localhost:5000": 0, "127.0.0.1:5000": 0} {
		w := &auditWorld{}
		if got := w.cluster(t, manyImages(50, host)...).audit(ExitUnknown); len(w.requests) > most || len(got.Unsure) != 50 {
			t.Errorf("%s: %d requests and %d images not checked, want at most %d, and 50", host, len(w.requests), len(got.Unsure), most)
		}
	}
	w := &auditWorld{}
	if got := w.cluster(t, manyImages(50, "r.test", "revoked")...).audit(ExitHold, "--from-nodes"); len(w.pods) > 10+3 || len(got.Images)+len(got.Unsure) != 50 {
		t.Errorf("%d failed logins, %d images lost and %d not checked", len(w.pods), len(got.Images), len(got.Unsure))
	}
	w = &auditWorld{kubelet: func(p *corev1.Pod) { failPull(p, "unexpected status: 429 Too Many Requests") }}
	if got := w.cluster(t, manyImages(50, "r.test")...).audit(ExitUnknown, "--from-nodes"); len(w.pods) > 4 || len(got.Unsure) != 50 {
		t.Errorf("%d throttled pods, and %d images not checked", len(w.pods), len(got.Unsure))
	}
}

func TestAuditCreatesNoPodThatAdmissionWouldChange(t *testing.T) {
	t.Parallel()
	for says, admit := range map[string]func(*corev1.Pod) error{
		"adds a container": func(p *corev1.Pod) error {
			p.Spec.InitContainers = []corev1.Container{{Name: "proxy", Image: "mesh.test/proxy:1"}}
			return nil
		},
		"changes its image": func(p *corev1.Pod) error {
			p.Spec.Containers[0].Image = "r.test/web:1"
			return nil
		},
		"could not be created": func(p *corev1.Pod) error {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, p.Name, errors.New("read only"))
		},
	} {
		w := &auditWorld{admit: admit}
		h := w.cluster(t, manyImages(1, "r.test")...)
		if h.expect(h.run("audit", "--from-nodes"), ExitUnknown, says); len(w.pods) > 0 {
			t.Errorf("%s: a pod was created", says)
		}
	}
}

func TestAuditTriesAnotherNodeIfOneIsFull(t *testing.T) {
	t.Parallel()
	w := &auditWorld{kubelet: func(p *corev1.Pod) {
		if p.Spec.NodeName == "full" {
			p.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: "OutOfpods"}
		}
	}}
	w.cluster(t, pulledOn("full", "shop", "app", "r.test/web:1"), pulledOn("n2", "shop", "app", "r.test/web:1")).audit(ExitOK, "--from-nodes")
	if len(w.pods) != 2 {
		t.Errorf("%d pods, want one on each node", len(w.pods))
	}
}

func TestAuditLeavesNoPod(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	abandoned := pullpod.New("r.test/web@" + digestFor("web"))
	abandoned.Namespace = "shop"
	abandoned.Name = inspect.CheckPodPrefix + "killed"
	abandoned.Labels[v1alpha1.LabelPullsFirst] = inspect.CheckValue
	abandoned.CreationTimestamp = metav1.NewTime(now.Add(-time.Hour))
	w := &auditWorld{kubelet: func(p *corev1.Pod) {
		p.Status = corev1.PodStatus{}
		interrupt()
	}}
	h := w.cluster(t, append(manyImages(20, "r.test"), abandoned)...)
	env := h.env
	env.Args = []string{"kubectl-pace", "audit", "--from-nodes"}
	env.Out, env.Err = &h.out, &h.err
	h.expect(Main(ctx, env), ExitPaused, "interrupted")
	h.expectNoCheckPod()
	if len(w.pods) == 0 || len(w.pods) > imagecheck.AtOnce {
		t.Errorf("%d pods were created", len(w.pods))
	}
}

// A status lists only what is not fine. Where this machine cannot ask, the absence of an image counts only if the controller has checked it.
func TestAuditTrustsTheControllerOnlyForWhatItChecks(t *testing.T) {
	t.Parallel()
	selective := budget(50)
	selective.Spec = v1alpha1.PullBudgetSpec{Registry: "dead.test", Match: &v1alpha1.BudgetMatch{PullSecretNames: []string{"login"}}}
	selective.Status.Images = &v1alpha1.ImagesStatus{Running: 1, Checked: 1}
	young := pulledOn("n1", "shop", "young", "dead.test/young:1", "login")
	young.CreationTimestamp = metav1.NewTime(now.Add(-10 * time.Second))
	objects := []client.Object{selective, young, pulledOn("n1", "shop", "web", "dead.test/web:1", "login"), pulledOn("n2", "shop", "ledger", "dead.test/ledger:1")}
	unsure := func(objects []client.Object) []string {
		return lists.Map((&auditWorld{}).cluster(t, objects...).audit(ExitUnknown).Unsure, func(u view.UnsureImage) string { return u.Image })
	}
	if diff := cmp.Diff([]string{"dead.test/ledger:1", "dead.test/young:1"}, unsure(pacedCluster(objects...))); diff != "" {
		t.Errorf("not checked (-want +got):\n%s", diff)
	}
	if got := unsure(append(objects, heartbeat(now.Add(-time.Hour)))); len(got) != 3 {
		t.Errorf("with a controller that is down, only %v are not checked", got)
	}
}

func TestAuditSeesThatARecordedImageIsBack(t *testing.T) {
	t.Parallel()
	for why, want := range map[string]int{"NotFound": ExitOK, "Hidden": ExitOK, "Auth": ExitHold} {
		recorded := budget(50)
		recorded.Spec.Registry = "r.test"
		recorded.Status.Images = &v1alpha1.ImagesStatus{Lost: []v1alpha1.LostImage{{Image: "r.test/web-0:1", Why: why}}}
		h := (&auditWorld{}).cluster(t, append(manyImages(1, "r.test"), recorded)...)
		h.audit(want)
		h.audit(ExitOK, "--from-nodes")
	}
}

func TestAuditAllowsForAKubeletThatHasNotFetchedTheSecretYet(t *testing.T) {
	t.Parallel()
	lastRun := pulledOn("n1", "shop", "backup", "r.test/private:1", "sound")
	lastRun.Status.Phase = corev1.PodSucceeded
	job := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "backup"}}
	job.Spec.JobTemplate.Spec.Template.Spec = lastRun.Spec
	w := &auditWorld{}
	w.kubelet = func(p *corev1.Pod) {
		if len(w.pods) == 1 {
			failPull(p, "pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed")
		}
	}
	h := w.cluster(t, lastRun, job)
	h.env.RegistryLogin = myLogin
	h.audit(ExitOK, "--from-nodes")
}
