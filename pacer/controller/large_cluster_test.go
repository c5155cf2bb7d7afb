package controller

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"net/http"
	"path"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/runtime/serializer/streaming"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	restwatch "k8s.io/client-go/rest/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/shop"
)

// streamingServer sends the objects of a cluster at the start of a watch, as API servers do. It keeps none of them.
type streamingServer struct {
	others  http.Handler
	codecs  serializer.CodecFactory
	cluster largeCluster
}

func (s streamingServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	bookmark, objects := s.cluster.objects(path.Base(r.URL.Path))
	if bookmark == nil || r.URL.Query().Get("sendInitialEvents") == "" {
		s.others.ServeHTTP(w, r)
		return
	}
	mediaType := runtime.ContentTypeProtobuf
	if path.Dir(r.URL.Path) == "/apis/"+v1alpha1.GroupVersion().String() {
		mediaType = runtime.ContentTypeJSON
	}
	format, _ := runtime.SerializerInfoForMediaType(s.codecs.SupportedMediaTypes(), mediaType)
	w.Header().Set("Content-Type", mediaType)
	frames := streaming.NewEncoder(format.StreamSerializer.NewFrameWriter(w), format.StreamSerializer)
	events := restwatch.NewEncoder(frames, s.codecs.WithoutConversion().EncoderForVersion(format.Serializer, nil))
	for object := range objects {
		if events.Encode(&watch.Event{Type: watch.Added, Object: object}) != nil {
			return
		}
	}
	bookmark.SetResourceVersion("1")
	bookmark.SetAnnotations(map[string]string{metav1.InitialEventsAnnotationKey: "true"})
	if events.Encode(&watch.Event{Type: watch.Bookmark, Object: bookmark}) == nil {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}
}

// largeCluster is a cluster in which all pods run. Every second namespace has opted in.
type largeCluster struct {
	nodes, pods int
	replicas    int // of each workload
	// meshed pods have an init container and a sidecar, spread over zones, and have annotations from a network plugin.
	meshed bool
}

const largeClusterNamespaces = 20

// objects returns an empty object of a resource, and all its objects. It returns nil for resources without objects.
func (c largeCluster) objects(resource string) (client.Object, iter.Seq[client.Object]) {
	switch resource {
	case "namespaces":
		return &corev1.Namespace{}, numbered(largeClusterNamespaces, c.namespace)
	case "pacepolicies":
		return &v1alpha1.PacePolicy{}, numbered(1, func(int) *v1alpha1.PacePolicy { return shop.Policy() })
	case "nodes":
		return &corev1.Node{}, numbered(c.nodes, c.node)
	case "replicasets":
		return &appsv1.ReplicaSet{}, numbered(c.pods/c.replicas, c.replicaSet)
	case "pods":
		return &corev1.Pod{}, numbered(c.pods, c.pod)
	}
	return nil, nil
}

func numbered[T client.Object](count int, object func(i int) T) iter.Seq[client.Object] {
	return func(yield func(client.Object) bool) {
		for i := 0; i < count && yield(object(i)); i++ {
		}
	}
}

func (c largeCluster) namespace(i int) *corev1.Namespace {
	namespace := shop.Namespace(nil)
	namespace.Name = fmt.Sprint("team-", i)
	if i%2 == 1 {
		namespace.Labels = nil
	}
	return namespace
}

func hexOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// metadataOf returns what an API server adds to every object.
func metadataOf(namespace, name string, i int) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: namespace, Name: name, UID: types.UID(hexOf(name)[:36]), ResourceVersion: fmt.Sprint(100_000_000 + i),
		CreationTimestamp: metav1.NewTime(shop.Start.Add(-time.Duration(i) * time.Second)),
		ManagedFields:     []metav1.ManagedFieldsEntry{{Manager: "kubelet", Operation: metav1.ManagedFieldsOperationUpdate}},
	}
}

func (c largeCluster) nodeName(i int) string {
	return fmt.Sprintf("ip-10-0-%d-%d.eu-west-1.compute.internal", i/250, i%250)
}

// imageNames returns an image by digest and by tag.
func imageNames(repository string) []string {
	name := "registry.example.com/shop/" + repository
	return []string{name + "@sha256:" + hexOf(repository), name + ":1.4.2"}
}

func (c largeCluster) node(i int) *corev1.Node {
	name := c.nodeName(i)
	node := &corev1.Node{ObjectMeta: metadataOf("", name, i)}
	node.Labels = map[string]string{corev1.LabelHostname: name, corev1.LabelTopologyZone: fmt.Sprint("eu-west-1", i%3), "eks.amazonaws.com/nodegroup": "general"}
	for k := range 15 {
		node.Labels[fmt.Sprint("cloud.example.com/property-", k)] = fmt.Sprint("value-", k)
	}
	node.Annotations = map[string]string{corev1.ObjectTTLAnnotationKey: "300", "csi.volume.kubernetes.io/nodeid": `{"ebs.csi.aws.com":"i-` + hexOf(name)[:17] + `"}`}
	node.Spec.ProviderID = "aws:///eu-west-1/i-" + hexOf(name)[:17]
	node.Status.Capacity = corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("16"), corev1.ResourceMemory: resource.MustParse("64Gi"),
		corev1.ResourcePods: resource.MustParse("110"), corev1.ResourceEphemeralStorage: resource.MustParse("200Gi"),
	}
	node.Status.Allocatable = node.Status.Capacity
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalDNS, Address: name}, {Type: corev1.NodeHostName, Address: name}}
	node.Status.NodeInfo = corev1.NodeSystemInfo{
		BootID: hexOf(name)[:36], MachineID: hexOf(name)[:32], SystemUUID: hexOf(name)[:36], OSImage: "Amazon Linux 2023.9",
		KubeletVersion: "v1.37.2", ContainerRuntimeVersion: "containerd://2.4.2",
	}
	for _, kind := range []corev1.NodeConditionType{corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure} {
		node.Status.Conditions = append(node.Status.Conditions, corev1.NodeCondition{
			Type: kind, Status: corev1.ConditionFalse, Reason: "KubeletHasNo" + string(kind), Message: "kubelet has no " + string(kind)})
	}
	node.Status.Conditions = append(node.Status.Conditions,
		corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady", Message: "kubelet is posting ready status"},
		corev1.NodeCondition{Type: v1alpha1.ConditionPullBudgetGranted, Status: corev1.ConditionTrue})
	for k := range 30 { // no two neighbours list the same images
		node.Status.Images = append(node.Status.Images, corev1.ContainerImage{Names: imageNames(fmt.Sprint("app-", (i+k*7)%500)), SizeBytes: 64 << 20})
	}
	return node
}

func (c largeCluster) replicaSet(i int) *appsv1.ReplicaSet {
	app := fmt.Sprint("app-", i)
	hash := hexOf(app)[:10]
	set := &appsv1.ReplicaSet{ObjectMeta: metadataOf(c.namespace(i%largeClusterNamespaces).Name, app+"-"+hash, i)}
	set.Labels = map[string]string{"app.kubernetes.io/name": app, "app.kubernetes.io/part-of": "shop", appsv1.DefaultDeploymentUniqueLabelKey: hash}
	set.Spec.Replicas = new(int32(c.replicas))
	set.Spec.Selector = &metav1.LabelSelector{MatchLabels: set.Labels}
	set.Spec.Template.Labels = set.Labels
	spec := &set.Spec.Template.Spec
	spec.Containers = []corev1.Container{containerOf(app)}
	spec.Volumes = []corev1.Volume{{Name: "work", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	spec.NodeSelector = map[string]string{"eks.amazonaws.com/nodegroup": "general"}
	spec.RestartPolicy, spec.DNSPolicy, spec.SchedulerName = corev1.RestartPolicyAlways, corev1.DNSClusterFirst, corev1.DefaultSchedulerName
	spec.TerminationGracePeriodSeconds = new(int64(30))
	if c.meshed {
		set.Spec.Template.Annotations = map[string]string{"prometheus.io/scrape": "true", "checksum/config": hexOf(app)}
		spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
			{Weight: 1, PodAffinityTerm: corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: set.Spec.Selector}}}}}
		spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
			{TopologyKey: corev1.LabelTopologyZone, MaxSkew: 1, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: set.Spec.Selector}}
	}
	return set
}

func containerOf(name string) corev1.Container {
	container := corev1.Container{Name: name, Image: imageNames(name)[1], ImagePullPolicy: corev1.PullIfNotPresent}
	container.Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")}
	container.VolumeMounts = []corev1.VolumeMount{{Name: "work", MountPath: "/var/work"}}
	for k := range 5 {
		container.Env = append(container.Env, corev1.EnvVar{Name: fmt.Sprint("SETTING_", k), Value: "value"})
	}
	return container
}

// pod returns a running pod, with what admission and its kubelet add. Pods of different workloads alternate.
func (c largeCluster) pod(i int) *corev1.Pod {
	set := c.replicaSet(i % (c.pods / c.replicas))
	pod := &corev1.Pod{ObjectMeta: metadataOf(set.Namespace, fmt.Sprintf("%s-%05x", set.Name, i), i), Spec: set.Spec.Template.Spec}
	pod.GenerateName = set.Name + "-"
	pod.Labels, pod.Annotations = set.Spec.Template.Labels, set.Spec.Template.Annotations
	pod.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("ReplicaSet"))}
	pod.Spec.NodeName = c.nodeName(i * 7 % c.nodes)
	pod.Spec.ServiceAccountName, pod.Spec.DeprecatedServiceAccount = "default", "default"
	pod.Spec.Priority, pod.Spec.PreemptionPolicy, pod.Spec.EnableServiceLinks = new(int32), new(corev1.PreemptLowerPriority), new(true)
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: "kube-api-access-" + string(pod.UID[:5]), VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{}}})
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		pod.Spec.Tolerations = append(pod.Spec.Tolerations, corev1.Toleration{
			Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(300))})
	}
	ip := fmt.Sprintf("100.64.%d.%d", i/250, i%250)
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, StartTime: &pod.CreationTimestamp, PodIP: ip, HostIP: "10.0.17.4", QOSClass: corev1.PodQOSBurstable}
	for _, kind := range []corev1.PodConditionType{corev1.PodReadyToStartContainers, corev1.PodInitialized, corev1.PodReady, corev1.ContainersReady, corev1.PodScheduled} {
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{Type: kind, Status: corev1.ConditionTrue, LastTransitionTime: pod.CreationTimestamp})
	}
	if c.meshed {
		pod.Annotations["cni.projectcalico.org/podIP"], pod.Annotations["cni.projectcalico.org/containerID"] = ip+"/32", hexOf(ip)
		pod.Spec.InitContainers = []corev1.Container{containerOf("istio-init")}
		pod.Spec.Containers = append(pod.Spec.Containers, containerOf("istio-proxy"))
		done := runningStatus(pod, pod.Spec.InitContainers[0])
		done.State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
			Reason: "Completed", StartedAt: pod.CreationTimestamp, FinishedAt: pod.CreationTimestamp, ContainerID: done.ContainerID}}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{done}
	}
	for _, container := range pod.Spec.Containers {
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, runningStatus(pod, container))
	}
	return pod
}

func runningStatus(pod *corev1.Pod, container corev1.Container) corev1.ContainerStatus {
	return corev1.ContainerStatus{
		Name: container.Name, Image: container.Image, ImageID: imageNames(container.Name)[0], ContainerID: "containerd://" + hexOf(pod.Name+container.Name),
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}},
		Ready: true, Started: new(true), Resources: &container.Resources, AllocatedResources: container.Resources.Requests,
	}
}
