//go:build linux

package play

import (
	"cmp"
	"fmt"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/twins/history"
)

const (
	// app is the name of the workload, of its container and of the objects around it.
	app = "app"
	// annotationVersion tells the pods of each template apart.
	annotationVersion = "pace.test/version"
	milliCPUOfPod     = 10
	minReadySeconds   = 5
)

func selectorOf(workload string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{"app": workload}}
}

func objectMeta(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name}
}

func (s *side) meta() metav1.ObjectMeta { return objectMeta(s.stage.Name, app) }

func (s *side) workloadMeta() metav1.ObjectMeta {
	meta := s.meta()
	if s.history.Has(history.Waves) {
		meta.Annotations = map[string]string{v1alpha1.AnnotationCanary: "1", v1alpha1.AnnotationWaveSize: "2"}
	}
	return meta
}

// objects returns all that a side begins with, the workload last.
func (s *side) objects() (all []client.Object) {
	if s.history.Has(history.PodQuota, history.CPUQuota) {
		all = append(all, s.quota(s.history.Replicas))
	}
	if s.history.Has(history.DisruptionBudget) {
		spec := policyv1.PodDisruptionBudgetSpec{Selector: selectorOf(app), MaxUnavailable: new(intstr.FromInt(1))}
		all = append(all, &policyv1.PodDisruptionBudget{ObjectMeta: s.meta(), Spec: spec})
	}
	switch {
	case !s.history.Has(history.Volume):
	case s.history.Kind.IsStatefulSet():
		for i := range s.history.MostReplicas() {
			all = append(all, s.localVolume(fmt.Sprintf("%s-%s-%d", app, app, i), s.nodes[i%history.Nodes]))
		}
	default:
		all = append(all, s.localVolume(app, s.nodes[0]), s.claim())
	}
	return append(all, s.workload())
}

func onNodes(names ...string) *corev1.NodeSelector {
	in := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: names}
	return &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{in}}}}
}

func (s *side) quota(replicas int) *corev1.ResourceQuota {
	pods := int64(replicas + s.history.Kind.ExtraPods())
	hard := corev1.ResourceList{}
	if s.history.Has(history.PodQuota) {
		hard[corev1.ResourcePods] = *resource.NewQuantity(pods, resource.DecimalSI)
	}
	if s.history.Has(history.CPUQuota) {
		hard[corev1.ResourceRequestsCPU] = *resource.NewMilliQuantity(pods*milliCPUOfPod, resource.DecimalSI)
	}
	return &corev1.ResourceQuota{ObjectMeta: s.meta(), Spec: corev1.ResourceQuotaSpec{Hard: hard}}
}

func (s *side) claim() *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: s.meta(), Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Mi")}},
	}}
}

// localVolume returns a volume that ties the pods of a claim to a node.
func (s *side) localVolume(claim, node string) *corev1.PersistentVolume {
	wanted := s.claim().Spec
	return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: s.stage.Name + "-" + claim}, Spec: corev1.PersistentVolumeSpec{
		AccessModes:            wanted.AccessModes,
		Capacity:               wanted.Resources.Requests,
		ClaimRef:               &corev1.ObjectReference{Namespace: s.stage.Name, Name: claim},
		PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/tmp"}},
		NodeAffinity:           &corev1.VolumeNodeAffinity{Required: onNodes(node)},
	}}
}

// workload returns the workload as the steps so far want it.
func (s *side) workload() client.Object {
	switch kind := s.history.Kind; {
	case kind.IsStatefulSet():
		return s.statefulSet()
	case kind.IsDaemonSet():
		return s.daemonSet()
	}
	return &appsv1.Deployment{ObjectMeta: s.workloadMeta(), Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(s.wanted.replicas)), Selector: selectorOf(app), Template: s.template(),
		Strategy: strategyOf(s.history.Kind), Paused: s.wanted.paused, MinReadySeconds: s.minReady(),
	}}
}

func (s *side) minReady() int32 {
	if s.history.Has(history.MinReady) {
		return minReadySeconds
	}
	return 0
}

func templateOf(workload client.Object) *corev1.PodTemplateSpec {
	switch w := workload.(type) {
	case *appsv1.StatefulSet:
		return &w.Spec.Template
	case *appsv1.DaemonSet:
		return &w.Spec.Template
	}
	return &workload.(*appsv1.Deployment).Spec.Template
}

func strategyOf(kind history.Kind) appsv1.DeploymentStrategy {
	rolling := func(maxSurge, maxUnavailable string) appsv1.DeploymentStrategy {
		bounds := &appsv1.RollingUpdateDeployment{MaxSurge: new(intstr.Parse(maxSurge)), MaxUnavailable: new(intstr.Parse(maxUnavailable))}
		return appsv1.DeploymentStrategy{RollingUpdate: bounds}
	}
	return map[history.Kind]appsv1.DeploymentStrategy{
		history.Recreate:       {Type: appsv1.RecreateDeploymentStrategyType},
		history.NoSurge:        rolling("0", "1"),
		history.NoSurgeHalf:    rolling("0", "50%"),
		history.AllUnavailable: rolling("1", "100%"),
		history.Rolling:        {},
		history.SurgeOnly:      rolling("1", "0"),
	}[kind]
}

func (s *side) statefulSet() *appsv1.StatefulSet {
	spec := appsv1.StatefulSetSpec{Replicas: new(int32(s.wanted.replicas)), Selector: selectorOf(app), Template: s.template(), MinReadySeconds: s.minReady()}
	switch s.history.Kind {
	case history.Parallel:
		spec.PodManagementPolicy = appsv1.ParallelPodManagement
	case history.OnDelete:
		spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
	case history.RecreateSet:
		spec.UpdateStrategy.Type = appsv1.RecreateStatefulSetStrategyType
	}
	if s.history.Has(history.BareStrategy) {
		spec.UpdateStrategy.Type = appsv1.RollingUpdateStatefulSetStrategyType
	}
	if s.history.Has(history.Partition, history.MaxUnavailable) {
		spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{}
	}
	if s.history.Has(history.Partition) {
		spec.UpdateStrategy.RollingUpdate.Partition = new(s.wanted.partition)
	}
	if s.history.Has(history.MaxUnavailable) {
		spec.UpdateStrategy.RollingUpdate.MaxUnavailable = new(intstr.FromInt(2))
	}
	if s.history.Has(history.Volume) {
		spec.VolumeClaimTemplates = []corev1.PersistentVolumeClaim{*s.claim()}
		spec.Template.Spec.Volumes = nil
	}
	return &appsv1.StatefulSet{ObjectMeta: s.workloadMeta(), Spec: spec}
}

func (s *side) daemonSet() *appsv1.DaemonSet {
	spec := appsv1.DaemonSetSpec{Selector: selectorOf(app), Template: s.template(), MinReadySeconds: s.minReady()}
	spec.Template.Spec.Affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: onNodes(s.nodes[:s.wanted.replicas]...)}
	if s.history.Kind == history.DaemonSetSurge {
		spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxSurge: new(intstr.FromInt(1)), MaxUnavailable: new(intstr.FromInt(0))}
	}
	if s.history.Has(history.MaxUnavailable) {
		spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: new(intstr.FromInt(2))}
	}
	return &appsv1.DaemonSet{ObjectMeta: s.workloadMeta(), Spec: spec}
}

func requestsCPU(milli int64) corev1.ResourceRequirements {
	return corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: *resource.NewMilliQuantity(milli, resource.DecimalSI)}}
}

// podSpec returns what the pods of all workloads have in common.
func (s *side) podSpec(image string) corev1.PodSpec {
	spec := corev1.PodSpec{
		AutomountServiceAccountToken: new(false),
		Affinity:                     &corev1.Affinity{},
		Containers:                   []corev1.Container{{Name: app, Image: image, Resources: requestsCPU(milliCPUOfPod)}},
	}
	if len(s.cluster.Nodes()) > len(s.nodes) {
		spec.Affinity.NodeAffinity = &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: onNodes(s.nodes...)}
	}
	return spec
}

func (s *side) template() corev1.PodTemplateSpec {
	stop := int64(s.history.Stop.Seconds())
	spec := s.podSpec(s.wanted.version.image)
	spec.ServiceAccountName = cmp.Or(s.wanted.version.account, "default") // without a name, a patch would keep the deprecated serviceAccount
	spec.TerminationGracePeriodSeconds = new(stop + corev1.DefaultTerminationGracePeriodSeconds)
	if s.history.Does(history.Unready, history.UnreadyOther) {
		spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: readinessGate}}
	}
	if stop > 0 {
		spec.Containers[0].Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: stop}}}
	}
	for _, trait := range s.history.Traits {
		s.addTrait(&spec, trait)
	}
	annotations := map[string]string{annotationVersion: strconv.Itoa(s.wanted.version.number)}
	return corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: selectorOf(app).MatchLabels, Annotations: annotations}, Spec: spec}
}

func (s *side) addTrait(spec *corev1.PodSpec, trait history.Trait) {
	container := &spec.Containers[0]
	switch trait {
	case history.SlowStart:
		container.Args = []string{"-listen=:8080", "-ready-after=5s"}
		ready := corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/readyz", Port: intstr.FromInt(8080)}}
		container.StartupProbe = &corev1.Probe{ProbeHandler: ready, PeriodSeconds: 1, FailureThreshold: 120}
	case history.Sidecar:
		spec.InitContainers = append(spec.InitContainers, corev1.Container{
			Name: "sidecar", Image: stage.Unmetered, Resources: requestsCPU(0), RestartPolicy: new(corev1.ContainerRestartPolicyAlways),
		})
	case history.InitContainer:
		first := corev1.Container{Name: "init", Image: container.Image, Args: []string{"-exit-after=1ms"}, Resources: requestsCPU(0)}
		if s.history.Has(history.Always) {
			first.ImagePullPolicy = corev1.PullAlways
		}
		spec.InitContainers = append(spec.InitContainers, first)
	case history.MatchLabelKeys:
		revision := appsv1.DefaultDeploymentUniqueLabelKey
		if s.history.Kind.IsStatefulSet() {
			revision = appsv1.ControllerRevisionHashLabelKey
		}
		spec.TopologySpreadConstraints = append(spec.TopologySpreadConstraints, corev1.TopologySpreadConstraint{
			MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: selectorOf(app),
			MatchLabelKeys: []string{revision},
		})
	case history.PullSecret:
		spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: s.stage.Name}}
	case history.Always:
		container.ImagePullPolicy = corev1.PullAlways
	case history.AntiAffinity:
		terms := []corev1.PodAffinityTerm{{TopologyKey: corev1.LabelHostname, LabelSelector: selectorOf(app)}}
		spec.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: terms}
	case history.HardSpread:
		spec.TopologySpreadConstraints = append(spec.TopologySpreadConstraints, corev1.TopologySpreadConstraint{
			MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: selectorOf(app),
		})
	case history.HostPort:
		container.Ports = []corev1.ContainerPort{{ContainerPort: 8080, HostPort: s.hostPort}}
	case history.Volume:
		source := corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: app}}
		spec.Volumes = []corev1.Volume{{Name: app, VolumeSource: source}}
		container.VolumeMounts = []corev1.VolumeMount{{Name: app, MountPath: "/data"}}
	}
}
