package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/pricing"
	"github.com/pullpace/pace/plugin/view"
)

const refusedByHub = `Back-off pulling image "docker.io/acme/api:2": ErrImagePull: unexpected status from GET request to https://registry-1.docker.io/v2/acme/api/manifests/2: 429 Too Many Requests` +
	"\ntoomanyrequests: You have reached your unauthenticated pull rate limit."

// throttledCluster has no Pace, three nodes, a Deployment whose new pods are refused, and a pull secret that nobody
// uses.
func throttledCluster(t *testing.T, hooks interceptor.Funcs) *harness {
	t.Helper()
	objects := []client.Object{
		deployment("api"),
		&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "hub"}, Type: corev1.SecretTypeDockerConfigJson, Data: map[string][]byte{corev1.DockerConfigJsonKey: []byte(`{"auths":{"docker.io":{"auth":"a2ltOnNlc2FtZQ=="}}}`)}},
		&corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "default"}},
	}
	for i := range 3 {
		node := fmt.Sprint("node-", i)
		objects = append(objects, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: node, CreationTimestamp: metav1.NewTime(now.Add(-time.Hour))},
			Status:     corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{ContainerRuntimeVersion: "containerd://2.1.4", Architecture: "amd64"}},
		})
		p := heldPod(fmt.Sprint("api-", i), "api")
		p.Spec.NodeName, p.Spec.SchedulingGates, p.Spec.Containers[0].Image = node, nil, "docker.io/acme/api:2"
		p.Status = corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
			Name: "api", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: refusedByHub}}}}}
		objects = append(objects, p)
	}
	objects = append(objects, &corev1.Event{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "pulled"}, Type: corev1.EventTypeNormal, Reason: "Pulled",
		InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: "shop", Name: "gone", UID: types.UID("gone")},
		Message:        `Successfully pulled image "docker.io/acme/api:2" in 1.2s (1.2s including waiting). Image size: 9 bytes.`,
		FirstTimestamp: metav1.NewTime(now.Add(-30 * time.Minute)), LastTimestamp: metav1.NewTime(now.Add(-30 * time.Minute)), Count: 1,
	})
	h := newHarness(t, hooks, objects...)
	h.kubelet = func(context.Context, string) ([]byte, error) {
		return nil, apierrors.NewForbidden(schema.GroupResource{Resource: "nodes"}, "node-0", errors.New("no proxy"))
	}
	return h
}

func TestDoctorTellsWhoRefusesAndWhatHelps(t *testing.T) {
	t.Parallel()
	h := throttledCluster(t, noCRDs())
	h.expect(h.run("doctor"), ExitHold, "RATE LIMITED  docker.io is throttling pulls: its pull rate limit is exhausted (3 pods, 3 nodes, 1 workload)",
		"anonymous, according to the registry", "no pod or ServiceAccount uses pull secret shop/hub",
		"1  use the existing pull secret", "\nnone ", "the rate limit is 1 per hour, which is how many pulls succeeded", "kubectl pace doctor --fix 1 --dry-run", "based on")
	h.expect(h.run("doctor", "-o", "json"), ExitHold)
	var d view.Diagnosis
	if err := json.Unmarshal(h.out.Bytes(), &d); err != nil {
		t.Fatal(err)
	}
	if d.Verdict != "RateLimited" || d.Replay == nil || d.Replay.AsItIs == nil || d.Fixes[0].Replay == nil {
		t.Fatalf("%s with replay %+v and fixes %+v, want figures of each", d.Verdict, d.Replay, d.Fixes)
	}
	// One pull was granted, so the limit is taken to be 1. Of 3 pods on 3 nodes two are refused, and the last one comes
	// two hours after the first.
	if r := *d.Replay; r.Limit != 1 || r.Pods != 3 || r.Nodes != 3 || r.AsItIs.Throttled == 0 || *r.AsItIs.AllReadySeconds < 7200 {
		t.Errorf("replay %+v, want 3 pods on 3 nodes with a limit of 1, refused for two hours", r)
	}
	// With a shared mirror one pull is enough, which the limit allows. With Pace nobody is refused.
	for _, f := range d.Fixes {
		if f.Kind != "UseSecret" && f.Replay.Throttled != 0 {
			t.Errorf("%s: %d answers of 429, want none", f.Title, f.Replay.Throttled)
		}
		if f.Kind == "Mirror" && *f.Replay.AllReadySeconds >= 3600 {
			t.Errorf("%s: all ready after %v s, want less than a window", f.Title, *f.Replay.AllReadySeconds)
		}
	}
	h.expect(h.run("doctor", "--limit", "100/1h"), ExitHold, "not simulated: a rate limit of 100 per 1h0m0s would not have throttled these 3 pods")
	h.expect(h.run("doctor", "--limit", "10requests/1m"), ExitHold, "10 requests per 1m from docker.io", "REQUESTS")
	h.expect(h.run("doctor", "--limit", "5requests/1s"), ExitUsage, "such as 50requests/10s")
	h.expect(h.run("doctor", "--limit", "many"), ExitUsage, "is not a number of pulls per window")
}

func TestDoctorPrintsAFixAndChangesNothing(t *testing.T) {
	t.Parallel()
	h := throttledCluster(t, onlyReads())
	h.expect(h.run("doctor", "--fix", "1", "--dry-run"), ExitOK, `kubectl patch serviceaccount default -n shop -p '{"imagePullSecrets":[{"name":"hub"}]}'`)
	h.expect(h.run("doctor", "--fix", "1"), ExitUsage, "doctor does not apply fixes")
	h.expect(h.run("doctor", "--fix", "9", "--dry-run"), ExitError, "there is no fix 9")
	h.expect(h.run("doctor", "--dry-run"), ExitUsage)
}

// onlyReads fails every write, and every read of the content of a Secret.
func onlyReads() interceptor.Funcs {
	refuse := errors.New("a write")
	crds := noCRDs()
	return interceptor.Funcs{
		Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error { return refuse },
		Update: func(context.Context, client.WithWatch, client.Object, ...client.UpdateOption) error { return refuse },
		Patch: func(context.Context, client.WithWatch, client.Object, client.Patch, ...client.PatchOption) error {
			return refuse
		},
		Delete: func(context.Context, client.WithWatch, client.Object, ...client.DeleteOption) error { return refuse },
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if _, whole := list.(*corev1.SecretList); whole {
				return errors.New("the data of Secrets is read")
			}
			return crds.List(ctx, c, list, opts...)
		},
	}
}

func TestDoctorOnlyReads(t *testing.T) {
	t.Parallel()
	h := throttledCluster(t, onlyReads())
	h.expect(h.run("doctor"), ExitHold)
	h.expect(h.run("doctor", "deploy/api"), ExitHold)
}

// refusing forbids to list some kinds in the whole cluster.
func refusing(kinds ...string) interceptor.Funcs {
	crds := noCRDs()
	return interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		var o client.ListOptions
		o.ApplyOptions(opts)
		kind := fmt.Sprintf("%T", list)
		if partial, ok := list.(*metav1.PartialObjectMetadataList); ok {
			kind = partial.Kind
		}
		for _, k := range kinds {
			if strings.Contains(kind, k) && o.Namespace == "" {
				return apierrors.NewForbidden(schema.GroupResource{Resource: strings.ToLower(k) + "s"}, "",
					fmt.Errorf("User \"kim\" cannot list resource \"%ss\" in API group \"\" at the cluster scope", strings.ToLower(k)))
			}
		}
		return crds.List(ctx, c, list, opts...)
	}}
}

// What the user may not read is unknown. The diagnosis tells the rest.
func TestDoctorTellsWhatItMayNotSee(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		refused []string
		words   []string
	}{
		"names of secrets": {[]string{"Secret"}, []string{"skip  silently-anonymous", `cannot list secrets in the whole cluster`}},
		"nodes":            {[]string{"Node"}, []string{"skip  cache-unknown", "skip  runtime-cost", "not read     nodes"}},
		"events":           {[]string{"Event"}, []string{"not read     events"}},
		"one namespace":    {[]string{"Pod", "Node"}, []string{"partly read  pods: only namespace shop"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := throttledCluster(t, refusing(tc.refused...))
			h.expect(h.run("doctor"), ExitHold, append(tc.words, "RATE LIMITED  docker.io is throttling pulls")...)
		})
	}
}

func TestDoctorSaysThatItSeesNothing(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
		return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "", errors.New("no"))
	}})
	h.expect(h.run("doctor"), ExitError, "UNKNOWN  pods could not be read")
}

func TestDoctorLooksAtOneThing(t *testing.T) {
	t.Parallel()
	h := throttledCluster(t, noCRDs())
	h.expect(h.run("doctor", "pod/api-1"), ExitHold, "(1 pod, 1 node, 1 workload)", "kubectl pace doctor pod/api-1 -n shop --fix 1 --dry-run")
	h.expect(h.run("doctor", "node/node-2"), ExitHold, "(1 pod, 1 node, 1 workload)", "doctor node/node-2 --fix")
	h.expect(h.run("doctor", "deploy/api"), ExitHold, "(3 pods, 3 nodes, 1 workload)")
	h.expect(h.run("doctor", "deploy/absent"), ExitError, `deploy/absent is not in namespace "shop"`)
	h.expect(h.run("doctor", "node/absent"), ExitError, "node/absent is not in the cluster")
	h.expect(h.run("doctor", "budget/api"), ExitUsage, "doctor supports deploy")
	h.expect(h.run("doctor", "api"), ExitUsage, "is not TYPE/NAME")
}

func TestDoctorFindsNothingWhereNothingIsWrong(t *testing.T) {
	t.Parallel()
	h := newHarness(t, noCRDs(), deployment("api"), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-1"}})
	h.expect(h.run("doctor"), ExitOK, "HEALTHY  no pull is failing")
	h.expect(h.run("doctor", "-o", "name"), ExitOK)
	if h.out.Len() > 0 {
		t.Errorf("names %q, want none", &h.out)
	}
}

// Reading a large cluster can take all the time that there is for simulations. Building their scenarios would take another second.
func TestDoctorBuildsNoScenarioWhenTheTimeIsUp(t *testing.T) {
	t.Parallel()
	expired, cancel := context.WithCancel(t.Context())
	cancel()
	o := &doctorOptions{s: &cli.Session{}}
	// A replay of this diagnosis would say that no limit on pulls was hit.
	var diagnosis view.Diagnosis
	if err := o.addReplay(t.Context(), expired, &doctor.Snapshot{}, doctor.Scope{}, &diagnosis); err != nil {
		t.Fatal(err)
	}
	if want := "the simulation timed out; use `kubectl pace simulate import` to run it separately"; diagnosis.Replay.Not != want {
		t.Errorf("doctor says %q, want %q", diagnosis.Replay.Not, want)
	}
	// Without an inventory, any attempt to read would fail.
	if got := (pricing.Upgrade{Count: 3}).Simulate(expired, o.s, nil); got == nil || !strings.Contains(got.Not, "needs longer") {
		t.Errorf("the upgrade is %+v, want that the time is up", got)
	}
}

func TestDoctorFindsAndPinsTheJobsOfACronJob(t *testing.T) {
	t.Parallel()
	spec := corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "acme/report:1.2.3", ImagePullPolicy: corev1.PullAlways}}}
	childOf := func(kind, parent, name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "shop", Name: name, OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: parent, Controller: new(true)}}}
	}
	report := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report"}}
	report.Spec.JobTemplate.Spec.Template.Spec = spec
	h := newHarness(t, noCRDs(), report, &batchv1.Job{ObjectMeta: childOf("CronJob", "report", "manual")}, &corev1.Pod{ObjectMeta: childOf("Job", "manual", "manual-1"), Spec: spec})
	h.expect(h.run("doctor", "cronjob/report", "--fix", "1", "--dry-run"), ExitOK,
		`patch cronjob report -n shop -p '{"spec":{"jobTemplate":{"spec":{"template":{"spec":{"containers":[{"name":"app","imagePullPolicy":"IfNotPresent"}]}}}}}}'`)
	h.expect(h.run("doctor", "job/manual"), ExitHold, "always-asks")
}

func TestDoctorReadsWhetherAnOldJobBlocksItsCronJob(t *testing.T) {
	t.Parallel()
	specWith := func(image string) corev1.PodSpec {
		return corev1.PodSpec{NodeName: "node-1", Containers: []corev1.Container{{Name: "app", Image: image}}}
	}
	childOf := func(kind, parent, name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "shop", Name: name, OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: parent, Controller: new(true)}}}
	}
	report := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "report"}, Spec: batchv1.CronJobSpec{ConcurrencyPolicy: batchv1.ForbidConcurrent}}
	report.Spec.JobTemplate.Spec.Template.Spec = specWith("acme/report:1.0")
	job := &batchv1.Job{ObjectMeta: childOf("CronJob", "report", "report-29541000")}
	job.Spec.Template.Spec = specWith("acme/report:1.O")
	pod := &corev1.Pod{ObjectMeta: childOf("Job", job.Name, job.Name+"-x2lqp"), Spec: job.Spec.Template.Spec}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "manifest unknown"}}}}
	h := newHarness(t, noCRDs(), report, job, pod)
	h.expect(h.run("doctor", "-o", "json"), ExitHold, "blocks every later run", "kubectl delete job report-29541000 -n shop")
}

func TestDoctorAcceptsAllNamespaces(t *testing.T) {
	t.Parallel()
	h := throttledCluster(t, interceptor.Funcs{})
	h.expect(h.run("doctor", "-A", "-n", "other", "--replay=false"), ExitHold, "RATE LIMITED", "shop/api")
	h.expect(h.run("doctor", "--all-namespaces", "node/node-1", "--replay=false"), ExitHold, "RATE LIMITED")
	h.expect(h.run("doctor", "-A", "deploy/api"), ExitUsage, "use -n instead")
}

func TestDoctorFindsTheRegistryBehindANodePort(t *testing.T) {
	t.Parallel()
	p := heldPod("registry-0", "registry")
	p.Labels["app"] = "registry"
	p.Spec.NodeName, p.Spec.SchedulingGates, p.Spec.Containers[0].Image = "node-0", nil, "127.0.0.1:30500/registry:3"
	p.Status = corev1.PodStatus{Phase: corev1.PodPending, ContainerStatuses: []corev1.ContainerStatus{{
		Name:  p.Spec.Containers[0].Name,
		State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "dial tcp 127.0.0.1:30500: connect: connection refused"}},
	}}}
	service := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: "registry"},
		Spec:       corev1.ServiceSpec{Selector: map[string]string{"app": "registry"}, Ports: []corev1.ServicePort{{Port: 5000, NodePort: 30500}}},
	}
	h := newHarness(t, noCRDs(), p, service)
	h.expect(h.run("doctor", "-o", "json"), ExitHold, "waits for its own image")
	h = newHarness(t, refusing("ServiceList"), p, service)
	h.expect(h.run("doctor"), ExitHold, "FAIL  mirror", "not read     services")
}

func TestYAMLTakesAnyTextThatJSONTakes(t *testing.T) {
	t.Parallel()
	for _, odd := range []string{"\u0080", "\u007f", "\u0085", "\x1b[2J", "\ufffe", "\u202e", "\u00ad", "\ufeff"} {
		pod := waitingFor("r.test/web:1", "403 Forbidden: this site isn"+odd+"t allowed")
		h := newHarness(t, noCRDs(), node("n1", 0), pod)
		h.kubelet = func(context.Context, string) ([]byte, error) { return nil, errors.New("no proxy") }
		var asJSON, asYAML view.Diagnosis
		h.expect(h.run("doctor", "-o", "json"), ExitHold)
		err := json.Unmarshal(h.out.Bytes(), &asJSON)
		h.expect(h.run("doctor", "-o", "yaml"), ExitHold, "allowed")
		h.omits(odd)
		if err := errors.Join(err, yaml.Unmarshal(h.out.Bytes(), &asYAML)); err != nil || !reflect.DeepEqual(asJSON, asYAML) {
			t.Errorf("%q: the formats differ: %v", odd, err)
		}
	}
}
