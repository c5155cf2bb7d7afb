package doctor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

const (
	sandboxFailed = `Failed to create pod sandbox: rpc error: code = Unknown desc = failed to setup network for sandbox "ab12": `
	noAddress     = sandboxFailed + `plugin type="aws-cni" name="aws-cni" failed (add): add cmd: failed to assign an IP address to container`
	noConfigMap   = `MountVolume.SetUp failed for volume "settings" : configmap "settings" not found`
)

// creating adds a pod on node-1 whose status says only ContainerCreating.
func (b builder) creating(age time.Duration) *corev1.Pod {
	const image = "registry.example.com/team/app:1"
	p := b.pod("shop", "web", "two", image, "node-1", age)
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "web", Image: image, State: waitingFor("ContainerCreating", "")}}
	return p
}

func (b builder) warned(p *corev1.Pod, reason, message string, age time.Duration) {
	b.event("Pod", p.Namespace, p.Name, reason, message, age)
}

func waitingFor(reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
}

func addInit(p *corev1.Pod, c corev1.Container, s corev1.ContainerStatus) {
	s.Name = c.Name
	s.Image = c.Image
	p.Spec.InitContainers = append(p.Spec.InitContainers, c)
	p.Status.InitContainerStatuses = append(p.Status.InitContainerStatuses, s)
}

func TestOnlyAPullIsCalledPulling(t *testing.T) {
	t.Parallel()
	type plant func(builder, *corev1.Pod)
	warning := func(reason, message string) plant {
		return func(b builder, p *corev1.Pod) { b.warned(p, reason, message, time.Minute) }
	}
	initContainer := func(policy *corev1.ContainerRestartPolicy, s corev1.ContainerStatus) plant {
		return func(_ builder, p *corev1.Pod) {
			s.ImageID = "sha256:aa"
			addInit(p, corev1.Container{Name: "migrate", Image: "registry.example.com/team/migrate:1", RestartPolicy: policy}, s)
		}
	}
	sandbox := func(kubelet string, status corev1.ConditionStatus) plant {
		return func(b builder, p *corev1.Pod) {
			b.Nodes[0].Status.NodeInfo.KubeletVersion = kubelet
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: status}}
		}
	}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	exited := func(code int32) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}
	}
	sidecar := new(corev1.ContainerRestartPolicyAlways)
	for name, tc := range map[string]struct {
		plant plant
		want  obstacle // empty: the pod pulls
	}{
		"a ConfigMap as a volume": {warning("FailedMount", noConfigMap), onConfig},
		"a Secret in a variable": {func(_ builder, p *corev1.Pod) {
			p.Status.ContainerStatuses[0].State = waitingFor("CreateContainerConfigError", `secret "db" not found`)
		}, onConfig},
		"a volume in use":       {warning("FailedAttachVolume", `Multi-Attach error for volume "pvc-1"`), onVolume},
		"a device":              {warning("FailedPrepareDynamicResources", "driver gpu.example.com is not registered"), onDevice},
		"no address on AWS":     {warning("FailedCreatePodSandBox", noAddress), onAddress},
		"no address in a range": {warning("FailedCreatePodSandBox", sandboxFailed+"failed to allocate for range 0: no IP addresses available in range set: 10.0.0.1-10.0.0.254"), onAddress},
		"no network plugin":     {warning("NetworkNotReady", "network is not ready: cni plugin not initialized"), onSandbox},
		"a full disk":           {warning("FailedCreatePodSandBox", "Failed to create pod sandbox: mkdir /var/lib/containerd/a: no space left on device"), onDisk},
		"a node that is down": {func(b builder, _ *corev1.Pod) {
			b.Nodes[0].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
		}, onNode},
		"an init container runs":       {initContainer(nil, corev1.ContainerStatus{State: running, Started: new(true)}), onInit},
		"an init container crashes":    {initContainer(nil, corev1.ContainerStatus{State: waitingFor("CrashLoopBackOff", "back-off 5m0s"), LastTerminationState: exited(1)}), onInit},
		"an init container is done":    {initContainer(nil, corev1.ContainerStatus{State: exited(0)}), ""},
		"a sidecar is not started":     {initContainer(sidecar, corev1.ContainerStatus{State: running, Started: new(false)}), onInit},
		"a sidecar is started":         {initContainer(sidecar, corev1.ContainerStatus{State: running, Started: new(true)}), ""},
		"a new kubelet has no sandbox": {sandbox("v1.36.0", corev1.ConditionFalse), onSetup},
		"an old kubelet does not tell": {sandbox("v1.35.2", corev1.ConditionFalse), onUnknown},
		"the sandbox is ready":         {sandbox("v1.36.0", corev1.ConditionTrue), ""},
		"a pull has begun":             {warning("Pulling", "Pulling image"), ""},
		"the pull is over":             {warning("Pulled", "Successfully pulled image"), onRuntime},
		"no Event at all":              {func(builder, *corev1.Pod) {}, onUnknown},
		"the volume came in the end": {func(b builder, p *corev1.Pod) {
			b.warned(p, "FailedMount", noConfigMap, 2*time.Minute)
			b.warned(p, "Pulling", "Pulling image", time.Minute)
		}, ""},
		"the warning was about an earlier pod of that name": {func(b builder, p *corev1.Pod) {
			b.warned(p, "FailedMount", noConfigMap, time.Minute)
			p.UID = "another"
		}, onUnknown},
	} {
		b := healthy()
		tc.plant(b, b.creating(5*time.Minute))
		d := Diagnose(b.Snapshot, Scope{}, nil)
		got := obstacle(strings.Join(lists.Map(d.Waiting, func(w view.Waiting) string { return w.For }), " "))
		pulls := tc.want == ""
		if got != tc.want || (d.Pulling.Pods == 1) != pulls || (d.Verdict == Healthy) != pulls {
			t.Errorf("%s: waits for %q, %d pulling, %s: %s; want %q", name, got, d.Pulling.Pods, d.Verdict, d.Summary, tc.want)
		}
	}
}

func TestAnOrdinaryStartIsNoFinding(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.creating(5 * time.Second)
	addInit(b.creating(5*time.Second), corev1.Container{Name: "migrate", Image: "migrate:1"}, corev1.ContainerStatus{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}})
	if d := Diagnose(b.Snapshot, Scope{}, nil); d.Verdict != Healthy || d.Pulling.Pods != 1 || len(d.Waiting) != 1 {
		t.Errorf("%s, %d pulling, waiting: %v; want Healthy, 1 and 1", d.Verdict, d.Pulling.Pods, d.Waiting)
	}
}

// sidecarInAnOutage adds a pod whose sidecar has imagePullPolicy Always, on a node that runs the sidecar's image.
func sidecarInAnOutage(b builder) *corev1.Pod {
	const proxy = "hub.corp/mesh/proxy:1.2"
	b.runs("mesh", "gateway", proxy, "node-1")
	p := b.creating(5 * time.Minute)
	addInit(p, corev1.Container{Name: "proxy", Image: proxy, ImagePullPolicy: corev1.PullAlways}, corev1.ContainerStatus{State: waitingFor("ErrImagePull", brokenOff)})
	return p
}

func TestAlwaysIsBlamedOnlyIfTheImageIsAtHand(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		change func(builder, *corev1.Pod)
		want   bool
	}{
		"the node has the image":   {func(builder, *corev1.Pod) {}, true},
		"the node lacks the image": {func(_ builder, p *corev1.Pod) { p.Spec.NodeName = "node-2" }, false},
		"the node lists the image": {func(b builder, p *corev1.Pod) {
			p.Spec.NodeName = "node-2"
			b.Nodes[1].Status.Images[0].Names = []string{p.Spec.InitContainers[0].Image}
		}, true},
		"IfNotPresent": {func(_ builder, p *corev1.Pod) { p.Spec.InitContainers[0].ImagePullPolicy = corev1.PullIfNotPresent }, false},
		"no outage":    {func(_ builder, p *corev1.Pod) { p.Status.InitContainerStatuses[0].State.Waiting.Message = noTag }, false},
		"Pace holds the pod": {func(b builder, p *corev1.Pod) {
			p.Spec.NodeName = ""
			p.Status = corev1.PodStatus{}
			gate.Hold(p, now, time.Hour)
			b.account(v1alpha1.AccountStatus{})
			b.waits("shop", "api", "hub.corp/acme/api:2.0", "node-3", brokenOff)
		}, true},
	} {
		b := healthy()
		tc.change(b, sidecarInAnOutage(b))
		named := slices.ContainsFunc(Diagnose(b.Snapshot, Scope{}, nil).Findings, func(f view.Finding) bool {
			return f.Check == CheckAlwaysBlocks && strings.Contains(f.Text, "container proxy of shop/web")
		})
		if named != tc.want {
			t.Errorf("%s: the container is named: %v, want %v", name, named, tc.want)
		}
	}
}

func TestNoQuotaIsMentionedWhereThereIsNone(t *testing.T) {
	t.Parallel()
	b := healthy()
	p := b.creating(5 * time.Minute)
	p.Spec.Containers[0].ImagePullPolicy = corev1.PullAlways
	p.Status.ContainerStatuses[0].State = waitingFor("CreateContainerConfigError", `secret "db" not found`)
	b.holds("30s")
	b.held("fresh", now.Add(-2*time.Minute), 8*time.Minute)
	d := Diagnose(b.Snapshot, Scope{}, nil)
	if said := fmt.Sprint(d.Findings); len(d.Findings) != 3 || strings.Contains(said, "quota") || strings.Contains(said, "rate limit") {
		t.Errorf("want three findings without a quota or a rate limit: %s", said)
	}
}
