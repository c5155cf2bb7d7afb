package capture

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	rollouts "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// workload is a group of running pods with the same owner.
type workload struct {
	name     string
	owner    kubeworkload.Owner
	replicas int
	maximum  int       // what an autoscaler in the manifests takes it to in a scale-up; 0: none
	ceiling  int       // an autoscaler lets it grow no further; 0: none
	scaled   *podRange // how many pods an autoscaler in the manifests allows, or nil
	// writtenAs is the owner under the name in its manifest, if that has no namespace. Another workload may have it too.
	writtenAs kubeworkload.Owner
	hook      hook
	batch     bool           // its pods start during every event, up to the maximum
	observed  bool           // sample is a pod that runs, and not a template
	sample    *corev1.Pod    // the newest pod; its images and settings stand for all
	pulls     []inspect.Pull // of sample
	pools     sets.Set[string]
}

// kind returns the kind whose rules the workload follows. All batch work is like a Job.
func (w *workload) kind() string {
	if w.batch {
		return jobKind
	}
	return w.owner.Kind
}

// startsWith makes the replicas of a workload its maximum, and gives it fewer before the event.
func (w *workload) startsWith(replicas int32) {
	w.maximum = w.replicas
	w.replicas = int(replicas)
}

// mayUse reports whether the scenario lets the workload's pods run in a pool.
func (w *workload) mayUse(p *pool) bool { return w.pools.Has(p.name) || !choosesNodes(&w.sample.Spec) }

// readPods assigns the running pods to DaemonSets and workloads.
func (s *capture) readPods() {
	for i := range s.Pods {
		p := &s.Pods[i]
		_, static := p.Annotations[corev1.MirrorPodAnnotationKey]
		if inspect.Finished(p) || p.DeletionTimestamp != nil || static {
			continue
		}
		owner := kubeworkload.OwnerOf(p)
		if p.Spec.NodeName == "" {
			if !s.belongsToCronJob(owner) && owner.Kind != daemonSetKind {
				s.pending.Insert(owner)
			}
			continue
		}
		pool := s.nodes[p.Spec.NodeName]
		if pool == nil {
			continue
		}
		if owner.Kind == daemonSetKind {
			pool.daemons[owner] = append(pool.daemons[owner], p)
			continue
		}
		pool.pods[p.Spec.NodeName]++
		pool.fullestNode = max(pool.fullestNode, pool.pods[p.Spec.NodeName])
		if !s.belongsToCronJob(owner) {
			s.addPod(owner, p, pool)
		}
	}
	s.readDaemonSets()
	for _, w := range s.workloads {
		w.pulls = s.addImages(w.sample)
	}
	for _, p := range s.pools {
		for _, pods := range p.daemons {
			s.addImages(pods[0])
		}
	}
}

// addImages adds the images that a pod pulls, and returns them.
func (s *capture) addImages(p *corev1.Pod) []inspect.Pull {
	pulls := inspect.Pulls(&p.Spec)
	for _, pull := range pulls {
		if s.images[pull.Image] == nil {
			s.images[pull.Image] = &image{name: s.names.called("image", string(pull.Image)), host: pull.Host}
		}
	}
	return pulls
}

// fullName returns a name that no workload of another namespace or kind has.
func fullName(owner kubeworkload.Owner) string {
	if owner.Kind == deploymentKind {
		return owner.Namespace + "/" + owner.Name
	}
	return owner.Namespace + "/" + owner.Name + "/" + strings.ToLower(owner.Kind)
}

// sortedWorkloads returns the workloads that pull an image, by their names in the file.
func (s *capture) sortedWorkloads() []*workload {
	all := slices.SortedFunc(maps.Values(s.workloads), func(a, b *workload) int { return cmp.Compare(a.name, b.name) })
	return slices.DeleteFunc(all, func(w *workload) bool { return len(w.pulls) == 0 })
}

// addPod counts a running pod for its workload.
func (s *capture) addPod(owner kubeworkload.Owner, p *corev1.Pod, pool *pool) {
	w := s.workloads[owner]
	if w == nil {
		w = &workload{name: s.names.called("workload", fullName(owner)), owner: owner, sample: p, observed: true, pools: sets.New[string]()}
		s.workloads[owner] = w
	}
	if p.CreationTimestamp.After(w.sample.CreationTimestamp.Time) {
		w.sample = p
	}
	w.replicas++
	w.pools.Insert(pool.name)
}

func (s *capture) imageNames(p *corev1.Pod) []string {
	return lists.Map(inspect.Pulls(&p.Spec), func(pull inspect.Pull) string { return s.images[pull.Image].name })
}

// draftWorkloads returns all workloads, and names the rules of theirs that a scenario cannot express.
func (s *capture) draftWorkloads() (workloads []draft.Workload) {
	var objects []string
	for _, w := range s.sortedWorkloads() {
		drafted, leftOut := s.draftWorkload(w)
		if len(leftOut) > 0 {
			drafted.Comment = "Left out: " + strings.Join(leftOut, ", ") + "."
			objects = append(objects, w.name+": "+strings.Join(leftOut, ", "))
		}
		workloads = append(workloads, drafted)
	}
	s.assumeJobs()
	s.assumeOf("workload", scenario.Assumption{
		Code: "UnsupportedRules", Weight: scenario.LeftOut, Objects: objects,
		Message: "The scenario cannot express some rules of %s.",
	})
	return workloads
}

func (s *capture) draftWorkload(w *workload) (d draft.Workload, leftOut []string) {
	spec := &w.sample.Spec
	d = draft.Workload{
		Source:          w.owner.Kind + " " + w.owner.Namespace + "/" + w.owner.Name,
		Name:            w.name,
		Namespace:       s.names.called("namespace", w.owner.Namespace),
		NeverPack:       s.forbidsPacking(w),
		PullFirst:       s.pullFirstOf(w),
		PullFirstReason: scenario.PullFirstReason(s.exclusionOf(w)),
	}
	switch w.kind() {
	case deploymentKind:
		d.Strategy = strategyOf(objectOf[appsv1.Deployment](s, w.owner))
	case jobKind:
		d.Kind = scenario.Job
		d.Deadline = kubeworkload.PodDeadline(objectOf[batchv1.Job](s, w.owner))
	case statefulSetKind:
		leftOut = asStatefulSet(&d, objectOf[appsv1.StatefulSet](s, w.owner))
	case cronJobKind:
		leftOut = s.asCronJob(&d, objectOf[batchv1.CronJob](s, w.owner))
	case kubeworkload.RolloutKind:
		leftOut = asRollout(&d, objectOf[rollouts.Rollout](s, w.owner))
	case daemonSetKind:
		leftOut = asDaemonSet(&d, objectOf[appsv1.DaemonSet](s, w.owner))
	default:
		d.Strategy = draft.Strategy{MaxSurge: new(intstr.FromInt32(0)), MaxUnavailable: new(intstr.FromInt32(1))}
	}
	s.addContainers(&d, w.sample)
	addEvictionRules(&d, w.sample)
	if d.Kind == "" || d.Kind == scenario.Rollout { // for the others, the kind decides
		d.PersistentStorage = kubeworkload.IsStateful(w.owner, w.sample)
	}
	if class := s.classOf(w); class != core.ClassRollout {
		d.Class = scenario.Class(class.String())
	}
	isDaemonSet := w.owner.Kind == daemonSetKind
	if (isDaemonSet || choosesNodes(spec)) && len(w.pools) < len(s.pools) {
		d.NodePools = sets.List(w.pools)
	}
	constraints, terms, without := s.spreadOf(w)
	if !isDaemonSet { // it has one pod on each node anyway
		d.Replicas = new(w.replicas)
		d.PodDisruptionBudget = s.disruptionBudgetOf(w)
		d.TopologySpreadConstraints = constraints
		d.PodAntiAffinity = terms
	}
	return d, append(leftOut, without...)
}

func (s *capture) classOf(w *workload) core.Class {
	if w.owner.Kind == podKind {
		return core.ClassCI
	}
	var policy v1alpha1.PacePolicySpec
	if len(s.Policies) > 0 {
		policy = s.Policies[0].Spec // the oldest policy decides the class
	}
	return policy.ClassOf(w.sample.Spec.PriorityClassName)
}

// forbidsPacking reports whether the pods of a workload, or its object, have the annotation against packing.
func (s *capture) forbidsPacking(w *workload) bool {
	o := s.objects[w.owner]
	return inspect.ForbidsPacking(w.sample.Annotations) || o != nil && inspect.ForbidsPacking(o.GetAnnotations())
}

// strategyOf returns how a Deployment replaces its pods. It is zero if the Deployment uses the default, or was not read.
func strategyOf(d *appsv1.Deployment) draft.Strategy {
	if d == nil {
		return draft.Strategy{}
	}
	if d.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return draft.Strategy{Type: scenario.Recreate}
	}
	if r := d.Spec.Strategy.RollingUpdate; r != nil {
		quarter := new(intstr.FromString("25%")) // the default, which manifests may leave out
		return draft.Strategy{MaxSurge: cmp.Or(r.MaxSurge, quarter), MaxUnavailable: cmp.Or(r.MaxUnavailable, quarter)}
	}
	return draft.Strategy{}
}
