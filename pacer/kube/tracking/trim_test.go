package tracking

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/kubetest"
)

// fatPod returns pod number i of a ReplicaSet, with fields that real pods have and that do not
// matter to pulls.
func fatPod(i int, edit ...func(*corev1.Pod)) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: fmt.Sprintf("web-v1-%d", i), UID: types.UID(fmt.Sprint("uid-", i)),
		Labels:            map[string]string{"app.kubernetes.io/name": "web", "pod-template-hash": "v1"},
		Annotations:       map[string]string{corev1.LastAppliedConfigAnnotation: "{}", "team": "shop"},
		CreationTimestamp: metav1.NewTime(time.Date(2026, 3, 1, 12, 0, i, 0, time.UTC)),
		ManagedFields:     []metav1.ManagedFieldsEntry{{Manager: "kube-controller-manager"}},
		OwnerReferences:   []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-v1", UID: "rs", Controller: new(true)}},
	}}
	capacity := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")}
	web := corev1.Container{Name: "web", Image: "acme/web:1", Resources: corev1.ResourceRequirements{Requests: capacity}, Command: []string{"web"}}
	for k := range 30 {
		web.Env = append(web.Env, corev1.EnvVar{Name: fmt.Sprint("SETTING_", k), Value: fmt.Sprint("value of setting ", k)})
	}
	web.LivenessProbe = &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/healthz"}}}
	web.VolumeMounts = []corev1.VolumeMount{{Name: "config", MountPath: "/etc/web"}}
	always := corev1.ContainerRestartPolicyAlways
	p.Spec.InitContainers = []corev1.Container{{Name: "mesh", Image: "acme/mesh:1", RestartPolicy: &always, Resources: corev1.ResourceRequirements{Requests: capacity}}}
	p.Spec.Containers = []corev1.Container{web}
	p.Spec.EphemeralContainers = []corev1.EphemeralContainer{{EphemeralContainerCommon: corev1.EphemeralContainerCommon{Name: "debug", Image: "acme/debug:1", Command: []string{"sh"}}}}
	p.Spec.Volumes = []corev1.Volume{
		{Name: "config", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{}}},
		{Name: "model", VolumeSource: corev1.VolumeSource{Image: &corev1.ImageVolumeSource{Reference: "acme/model:1"}}},
	}
	p.Spec.NodeSelector = map[string]string{"pool": "web"}
	p.Spec.Tolerations = []corev1.Toleration{{Key: "dedicated", Operator: corev1.TolerationOpExists}}
	p.Spec.SecurityContext = &corev1.PodSecurityContext{}
	waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "toomanyrequests"}}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "web", State: waiting, AllocatedResources: capacity}}
	p.Status.EphemeralContainerStatuses = []corev1.ContainerStatus{{Name: "debug", State: waiting}}
	for _, kind := range []corev1.PodConditionType{corev1.PodScheduled, corev1.PodReady, corev1.ContainersReady} {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: kind, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable})
	}
	for _, e := range edit {
		e(p)
	}
	return p
}

// runOnNode puts a pod on a node, where its containers are in the state of status.
func runOnNode(p *corev1.Pod, status corev1.ContainerStatus) {
	p.Spec.NodeName = "a"
	p.Status = corev1.PodStatus{Phase: corev1.PodRunning, StartTime: &p.CreationTimestamp, PodIP: "10.0.0.1",
		Conditions: []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}}}
	statusFor := func(c corev1.Container) []corev1.ContainerStatus {
		status.Name, status.Image, status.ImageID, status.ContainerID = c.Name, c.Image, "sha256:1", "containerd://"+p.Name
		return []corev1.ContainerStatus{status}
	}
	p.Status.InitContainerStatuses = statusFor(p.Spec.InitContainers[0])
	p.Status.ContainerStatuses = statusFor(p.Spec.Containers[0])
}

// TestATrimmedPodMeansTheSame: everybody who reads a trimmed pod learns the same.
func TestATrimmedPodMeansTheSame(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 13, 0, 0, 0, time.UTC)
	trimmer := NewTrimmer()
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now)}}
	ended := func(reason string, code int32) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: reason, ExitCode: code, ContainerID: "containerd://1"}}
	}
	for name, edit := range map[string]func(*corev1.Pod){
		"waits to be scheduled": func(*corev1.Pod) {},
		"held":                  func(p *corev1.Pod) { gate.Hold(p, now, time.Hour) },
		"pulls":                 func(p *corev1.Pod) { p.Spec.NodeName = "a" },
		"has a port of the node": func(p *corev1.Pod) {
			p.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 80}, {ContainerPort: 81, HostPort: 81}}
		},
		"has a volume": func(p *corev1.Pod) {
			p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: "data", VolumeSource: corev1.VolumeSource{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data-1"}}})
		},
		"runs": func(p *corev1.Pod) { runOnNode(p, corev1.ContainerStatus{State: running, RestartCount: 2}) },
		"lost its container in a reboot": func(p *corev1.Pod) {
			p.Annotations["karpenter.sh/do-not-disrupt"] = "true"
			p.Spec.NodeName = "a"
			p.Status.ContainerStatuses[0].LastTerminationState = ended("Error", 137)
		},
		"failed to initialize": func(p *corev1.Pod) {
			p.Spec.NodeName = "a"
			p.Spec.InitContainers[0].RestartPolicy = nil
			p.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "mesh", State: ended("Error", 1)}}
		},
		"was deleted during a pull": func(p *corev1.Pod) {
			p.Spec.NodeName = "a"
			p.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "mesh", State: running}}
			p.Status.ContainerStatuses[0].State = ended("ContainerStatusUnknown", 137)
		},
		"is spread": func(p *corev1.Pod) {
			p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{TopologyKey: corev1.LabelHostname, MaxSkew: 1,
				WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: &metav1.LabelSelector{MatchLabels: p.Labels}}}
		},
	} {
		trimmed, err := trimmer.Pod(fatPod(1, edit))
		if err != nil {
			t.Fatal(err)
		}
		p, whole := trimmed.(*corev1.Pod), fatPod(1, edit)
		events := func(p *corev1.Pod) any {
			tracker := NewTracker()
			tracker.Namespace(kubetest.Namespace("shop"))
			tracker.Rules(mustRules(t, []v1alpha1.PullBudget{kubetest.Budget("hub", "docker.io")}, kubetest.Policy("default")))
			return tracker.Pod(now, p)
		}
		for subject, read := range map[string]func(*corev1.Pod) any{
			"events": events, "pulls": func(p *corev1.Pod) any { return inspect.Pulls(&p.Spec) }, "failures": func(p *corev1.Pod) any { return inspect.Failing(p) },
			"size": func(p *corev1.Pod) any { return inspect.PodTakes(p) }, "bound": func(p *corev1.Pod) any { return gate.HoldUntil(p) },
			"protection": func(p *corev1.Pod) any { return inspect.Protection(p) }, "registry": func(p *corev1.Pod) any { return inspect.ServedBy(p, "docker.io") },
		} {
			if diff := cmp.Diff(read(whole), read(p)); diff != "" {
				t.Errorf("%s, %s of a whole pod and of a trimmed one:\n%s", name, subject, diff)
			}
		}
	}
}

// TestTrimmedPodsShareWhatIsTheSame: pods of one owner share what is equal, and keep what differs.
func TestTrimmedPodsShareWhatIsTheSame(t *testing.T) {
	t.Parallel()
	trimmer := NewTrimmer()
	trim := func(p *corev1.Pod) *corev1.Pod {
		trimmed, err := trimmer.Pod(p)
		if err != nil {
			t.Fatal(err)
		}
		return trimmed.(*corev1.Pod)
	}
	a, b := trim(fatPod(1)), trim(fatPod(2))
	if &a.Spec.Containers[0] != &b.Spec.Containers[0] || &a.Spec.Tolerations[0] != &b.Spec.Tolerations[0] {
		t.Error("equal containers and tolerations are there twice")
	}
	c := trim(fatPod(3, func(p *corev1.Pod) { p.Spec.Containers[0].Image, p.Labels["canary"] = "acme/web:2", "true" }))
	if b.Spec.Containers[0].Image != "acme/web:1" || c.Spec.Containers[0].Image != "acme/web:2" {
		t.Errorf("images %s and %s: a pod lost its own", b.Spec.Containers[0].Image, c.Spec.Containers[0].Image)
	}
	if b.Labels["canary"] != "" || c.Labels["canary"] == "" {
		t.Errorf("labels %v and %v: a pod lost its own", b.Labels, c.Labels)
	}
}

// A pre-pull pod counts for a while after its containers were created, which these fields tell.
func TestATrimmedPrePullPodKeepsItsTimes(t *testing.T) {
	t.Parallel()
	prePull := func(p *corev1.Pod) {
		p.OwnerReferences[0].APIVersion, p.OwnerReferences[0].Kind = v1alpha1.GroupVersion().String(), inspect.PrePullKind
		runOnNode(p, corev1.ContainerStatus{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: p.CreationTimestamp}}})
	}
	trimmed, err := NewTrimmer().Pod(fatPod(1, prePull))
	if err != nil {
		t.Fatal(err)
	}
	got, want := trimmed.(*corev1.Pod).Status, fatPod(1, prePull).Status
	if diff := cmp.Diff(want.ContainerStatuses, got.ContainerStatuses) + cmp.Diff(want.StartTime, got.StartTime); diff != "" {
		t.Error(diff)
	}
}

// fatNode returns node number i. All have the image web, and each has a tag of its own for the image base.
func fatNode(i int) *corev1.Node {
	name := fmt.Sprint("node-", i)
	capacity := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(fmt.Sprint(i)), corev1.ResourceEphemeralStorage: resource.MustParse("100")}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name, "pool": "web"}, Annotations: map[string]string{name: "own"}},
		Spec:       corev1.NodeSpec{ProviderID: name, Taints: []corev1.Taint{{Key: "dedicated", Effect: corev1.TaintEffectNoSchedule}}},
		Status: corev1.NodeStatus{
			Capacity: capacity, Allocatable: capacity,
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Message: name, LastHeartbeatTime: metav1.Unix(int64(i), 0)}},
			NodeInfo:   corev1.NodeSystemInfo{BootID: name, KubeletVersion: "v1.37.2", ContainerRuntimeVersion: "cri-o://1.37.0"},
			Images: []corev1.ContainerImage{
				{Names: []string{"acme/web:1", "acme/web:latest"}, SizeBytes: int64(i)},
				{Names: []string{"acme/base:1", "acme/base:" + name}, SizeBytes: 90},
				{SizeBytes: 1},
			},
		},
	}
}

func TestTrimmedNodesKeepWhatIsReadAndShareImageNames(t *testing.T) {
	t.Parallel()
	trimmer := NewTrimmer()
	var nodes []*corev1.Node
	for i := range 3 {
		node := fatNode(i)
		node.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubelet"}}
		node.Status.NodeInfo.OSImage = "Linux"
		node.Status.VolumesInUse = []corev1.UniqueVolumeName{"data"}
		trimmed, err := trimmer.Node(node)
		if err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, trimmed.(*corev1.Node))
	}
	for i, node := range nodes {
		if diff := cmp.Diff(fatNode(i), node); diff != "" {
			t.Errorf("node %d:\n%s", i, diff)
		}
	}
	if &nodes[0].Status.Images[0].Names[0] != &nodes[2].Status.Images[0].Names[0] {
		t.Error("the names of an image are there twice")
	}
}

// BenchmarkTrimmedPod measures how much memory a cached pod takes, whole and trimmed.
func BenchmarkTrimmedPod(b *testing.B) {
	trimmer := NewTrimmer()
	for name, keep := range map[string]func(any) (any, error){"whole": func(o any) (any, error) { return o, nil }, "trimmed": trimmer.Pod, "packed": trimmer.PackedPod} {
		b.Run(name, func(b *testing.B) {
			const pods = 10_000
			var before, after runtime.MemStats
			for b.Loop() {
				kept := make([]any, 0, pods)
				runtime.GC()
				runtime.ReadMemStats(&before)
				for i := range pods {
					text, err := fatPod(i).Marshal()
					if err != nil {
						b.Fatal(err)
					}
					decoded := &corev1.Pod{}
					if err := decoded.Unmarshal(text); err != nil {
						b.Fatal(err)
					}
					p, err := keep(decoded)
					if err != nil {
						b.Fatal(err)
					}
					kept = append(kept, p)
				}
				runtime.GC()
				runtime.ReadMemStats(&after)
				runtime.KeepAlive(kept)
			}
			b.ReportMetric(float64(after.HeapAlloc-before.HeapAlloc)/pods, "B/pod")
		})
	}
}
