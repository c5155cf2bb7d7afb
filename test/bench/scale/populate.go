//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/ground"
)

// parallelRequests is how many requests run at the same time while a cluster is filled.
const parallelRequests = 8

// crowd is the namespace of the running pods.
const crowd = "crowd"

// populate creates nodes, and workloads whose pods run on them. It stops the controller manager. Once that is started
// again, it finds everything as if it had created it.
func (b *bench) populate(ctx context.Context, lab *ground.Ground) (err error) {
	began, config := time.Now(), lab.Cluster.RESTConfig()
	config.QPS, config.ContentType = -1, "application/vnd.kubernetes.protobuf"
	if b.fast, err = kubernetes.NewForConfig(config); err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	if err := lab.Cluster.StopControllers(ctx); err != nil {
		return err
	}
	// A controller would create this service account.
	if err := lab.Namespace(ctx, crowd, false); err != nil {
		return err
	}
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: crowd, Name: "default"}}
	if _, err := b.fast.CoreV1().ServiceAccounts(crowd).Create(ctx, account, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("making a service account: %w", err)
	}
	if err := b.addNodes(ctx, lab.Cluster); err != nil {
		return fmt.Errorf("making nodes: %w", err)
	}
	err = forEach(ctx, (b.pods+b.each-1)/b.each, func(ctx context.Context, i int) error { return b.addCrowd(ctx, lab.Cluster, i) })
	if err != nil {
		return fmt.Errorf("making workloads: %w", err)
	}
	fmt.Printf("populated nodes=%d pods=%d seconds=%.0f\n", b.nodes, b.pods, time.Since(began).Seconds())
	return nil
}

// startControllers starts the controller manager, and waits until it has counted the pods of every ReplicaSet. Pace's own pods
// would wait in line behind that work.
func (b *bench) startControllers(ctx context.Context, lab *ground.Ground) error {
	began := time.Now()
	if err := lab.Cluster.StartControllers(ctx); err != nil {
		return err
	}
	err := wait.PollUntilContextTimeout(ctx, 5*time.Second, 10*time.Minute, false, func(ctx context.Context) (bool, error) {
		sets, err := b.fast.AppsV1().ReplicaSets(crowd).List(ctx, metav1.ListOptions{})
		if err != nil {
			return false, err
		}
		lacksPods := func(set appsv1.ReplicaSet) bool { return set.Status.ReadyReplicas < *set.Spec.Replicas }
		return !slices.ContainsFunc(sets.Items, lacksPods), nil
	})
	if err != nil {
		return fmt.Errorf("waiting for the status of the ReplicaSets: %w", err)
	}
	fmt.Printf("settled seconds=%.0f\n", time.Since(began).Seconds())
	return nil
}

// forEach does n things, many at the same time.
func forEach(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelRequests)
	for i := range n {
		if ctx.Err() != nil {
			break
		}
		group.Go(func() error { return do(ctx, i) })
	}
	return group.Wait()
}

// addNodes creates the first node through the API server, and stores copies of it.
func (b *bench) addNodes(ctx context.Context, c *cluster.Cluster) error {
	first, err := b.fast.CoreV1().Nodes().Create(ctx, b.node(0), metav1.CreateOptions{})
	if err != nil {
		return err
	}
	// Admission has added a taint, and the controller that removes it is stopped.
	first.Spec.Taints = b.node(0).Spec.Taints
	if first, err = b.fast.CoreV1().Nodes().Update(ctx, first, metav1.UpdateOptions{}); err != nil {
		return err
	}
	var copies []*corev1.Node
	for i := 1; i < b.nodes; i++ {
		own, n := b.node(i), first.DeepCopy()
		rename(&n.ObjectMeta, own.Name)
		n.Labels = own.Labels
		n.Status.NodeInfo = own.Status.NodeInfo
		copies = append(copies, n)
	}
	return c.StoreNodes(ctx, copies)
}

// addCrowd creates a ReplicaSet and its pods. Those that follow its first running pod are stored as copies of that one.
func (b *bench) addCrowd(ctx context.Context, c *cluster.Cluster, workload int) error {
	first, end := workload*b.each, min((workload+1)*b.each, b.pods)
	owner, err := b.fast.AppsV1().ReplicaSets(crowd).Create(ctx, b.owner(workload, end-first), metav1.CreateOptions{})
	if err != nil {
		return err
	}
	var running *corev1.Pod
	var copies []*corev1.Pod
	for i := first; i < end; i++ {
		if running != nil && !b.isRefused(i) {
			p := running.DeepCopy()
			rename(&p.ObjectMeta, b.podName(i))
			p.Spec.NodeName = nodeName(i % b.nodes)
			p.Status.ContainerStatuses[0].ContainerID = "containerd://" + p.Name
			copies = append(copies, p)
			continue
		}
		made, err := b.pod(ctx, owner, i)
		if err != nil {
			return err
		}
		if !b.isRefused(i) {
			running = made
		}
	}
	return c.StorePods(ctx, copies)
}

// rename makes a copy an object of its own.
func rename(meta *metav1.ObjectMeta, name string) {
	meta.Name = name
	meta.UID = uuid.NewUUID()
	meta.ResourceVersion = ""
}

func nodeName(i int) string { return fmt.Sprintf("node-%05d", i) }

// isRefused reports whether the pull of a pod is throttled.
func (b *bench) isRefused(i int) bool { return b.answers && i%refusedEvery == 0 }

const registry = "crowd.test"

// image returns the image of a workload. Several workloads share it.
func (b *bench) image(workload int) string {
	return fmt.Sprintf("%s/app-%d:1", registry, workload/b.share)
}

func (b *bench) podName(i int) string { return fmt.Sprintf("app-%d-%d", i/b.each, i) }

// pool is the node pool of all nodes without a kubelet.
const pool = "general"

// imagesOfNode is how many images a node of the crowd lists.
const imagesOfNode = 30

// node returns a node that is Ready and has the images of its pods.
func (b *bench) node(i int) *corev1.Node {
	name := nodeName(i)
	room := corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("16"), corev1.ResourceMemory: resource.MustParse("64Gi"), corev1.ResourcePods: resource.MustParse("110"),
	}
	n := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{
			cluster.LabelUnrun: cluster.LabelUnrunValue, corev1.LabelHostname: name,
			corev1.LabelTopologyZone: string(rune('a' + i%3)), corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64",
			// A controller adds these labels if they are missing.
			"beta.kubernetes.io/os": "linux", "beta.kubernetes.io/arch": "amd64",
			"eks.amazonaws.com/nodegroup": pool,
		}},
		Status: corev1.NodeStatus{Phase: corev1.NodeRunning, Capacity: room, Allocatable: room},
	}
	// Other pods must not come here, since nobody would start them.
	n.Spec.Taints = []corev1.Taint{{Key: cluster.LabelUnrun, Value: cluster.LabelUnrunValue, Effect: corev1.TaintEffectNoSchedule}}
	// A controller sets this on the nodes of a cluster of that size.
	n.Annotations = map[string]string{corev1.ObjectTTLAnnotationKey: "300"}
	n.Status.NodeInfo.BootID, n.Status.NodeInfo.ContainerRuntimeVersion = name, "containerd://2.4.2"
	now := metav1.Now()
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady", LastHeartbeatTime: now, LastTransitionTime: now}}
	for k := range imagesOfNode {
		n.Status.Images = append(n.Status.Images, corev1.ContainerImage{Names: []string{b.image(k * b.share)}, SizeBytes: 64 << 20})
	}
	return n
}

func (b *bench) owner(i, replicas int) *appsv1.ReplicaSet {
	labels := map[string]string{"app": fmt.Sprint("app-", i)}
	return &appsv1.ReplicaSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: crowd, Name: labels["app"], Labels: labels},
		Spec: appsv1.ReplicaSetSpec{Replicas: new(int32(replicas)), Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec(b.image(i)),
		}},
	}
}

// spec returns a pod with what services usually have: settings, a probe and a volume. It goes only to fake nodes.
func spec(image string) corev1.PodSpec {
	app := corev1.Container{Name: "app", Image: image, ImagePullPolicy: corev1.PullIfNotPresent, Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")},
	}}
	for k := range 20 {
		app.Env = append(app.Env, corev1.EnvVar{Name: fmt.Sprint("SETTING_", k), Value: fmt.Sprint("value of setting ", k)})
	}
	app.ReadinessProbe = &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/ready", Port: intstr.FromInt32(8080)}}}
	app.VolumeMounts = []corev1.VolumeMount{{Name: "work", MountPath: "/var/work"}}
	return corev1.PodSpec{
		NodeSelector: map[string]string{cluster.LabelUnrun: cluster.LabelUnrunValue}, Tolerations: []corev1.Toleration{{Key: cluster.LabelUnrun, Operator: corev1.TolerationOpExists}},
		TerminationGracePeriodSeconds: new(int64(0)), AutomountServiceAccountToken: new(bool), Containers: []corev1.Container{app},
		Volumes: []corev1.Volume{{Name: "work", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}},
	}
}

// pod creates a running pod.
func (b *bench) pod(ctx context.Context, owner *appsv1.ReplicaSet, i int) (*corev1.Pod, error) {
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: crowd, Name: b.podName(i), Labels: owner.Spec.Template.Labels,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(owner, appsv1.SchemeGroupVersion.WithKind("ReplicaSet"))},
		},
		Spec: owner.Spec.Template.Spec,
	}
	p.Spec.NodeName = nodeName(i % b.nodes)
	made, err := b.fast.CoreV1().Pods(crowd).Create(ctx, p, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	setRunning(made)
	if b.isRefused(i) {
		made.Status = corev1.PodStatus{Phase: corev1.PodPending, StartTime: made.Status.StartTime, Conditions: made.Status.Conditions[:2], ContainerStatuses: []corev1.ContainerStatus{{
			Name: "app", Image: p.Spec.Containers[0].Image, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{
				Reason: "ImagePullBackOff", Message: refusal(p.Spec.Containers[0].Image),
			}},
		}}}
	}
	return b.fast.CoreV1().Pods(crowd).UpdateStatus(ctx, made, metav1.UpdateOptions{})
}

// setRunning gives a pod the status that its kubelet would report once it is Ready.
func setRunning(p *corev1.Pod) {
	now := metav1.Now()
	p.Status.Phase, p.Status.StartTime = corev1.PodRunning, &now
	for _, kind := range []corev1.PodConditionType{corev1.PodScheduled, corev1.PodInitialized, corev1.ContainersReady, corev1.PodReady} {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: now})
	}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: "app", Image: p.Spec.Containers[0].Image, ImageID: p.Spec.Containers[0].Image, Ready: true, Started: new(true),
		ContainerID: "containerd://" + p.Name, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: now}},
	}}
}
