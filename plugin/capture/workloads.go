package capture

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	rollouts "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// workload is a group of running pods with the same owner.
type workload struct {
	name     string
	owner    kube.Owner
	replicas int
	maximum  int         // what an autoscaler in the manifests takes it to in a scale-up; 0: none
	ceiling  int         // an autoscaler lets it grow no further; 0: none
	observed bool        // sample is a pod that runs, and not a template
	sample   *corev1.Pod // the newest pod; its images and settings stand for all
	pulls    []kube.Pull // of sample
	pools    sets.Set[string]
}

// mayUse reports whether the scenario lets the workload's pods run in a pool.
func (w *workload) mayUse(p *pool) bool { return w.pools.Has(p.name) || !choosesNodes(&w.sample.Spec) }

// readPods assigns the running pods to DaemonSets and workloads.
func (s *capture) readPods() {
	for i := range s.Pods {
		p := &s.Pods[i]
		_, static := p.Annotations[corev1.MirrorPodAnnotationKey]
		if kube.Finished(p) || p.DeletionTimestamp != nil || static {
			continue
		}
		owner := kube.OwnerOf(p)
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
func (s *capture) addImages(p *corev1.Pod) []kube.Pull {
	pulls := kube.Pulls(&p.Spec)
	for _, pull := range pulls {
		if s.images[pull.Image] == nil {
			s.images[pull.Image] = &image{name: s.names.called("image", string(pull.Image)), host: pull.Host}
		}
	}
	return pulls
}

// fullName returns a name that no workload of another namespace or kind has.
func fullName(owner kube.Owner) string {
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
func (s *capture) addPod(owner kube.Owner, p *corev1.Pod, pool *pool) {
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
	return view.Each(kube.Pulls(&p.Spec), func(pull kube.Pull) string { return s.images[pull.Image].name })
}

// writeWorkloads writes all workloads, and names the rules of theirs that a scenario cannot express.
func (s *capture) writeWorkloads(p *page) {
	var objects []string
	p.linef("  workloads:")
	for _, w := range s.sortedWorkloads() {
		if leftOut := s.writeWorkload(p, w); len(leftOut) > 0 {
			objects = append(objects, w.name+": "+strings.Join(leftOut, ", "))
		}
	}
	s.assumeJobs()
	s.assumeOf("workload", scenario.Assumption{
		Code: "UnsupportedRules", Weight: scenario.LeftOut, Objects: objects,
		Message: "The scenario cannot express some rules of %s.",
	})
}

func (s *capture) writeWorkload(p *page, w *workload) (leftOut []string) {
	containers, spec := s.containerFields(w.sample), &w.sample.Spec
	fields := []string{"name: " + quote(w.name)}
	switch w.owner.Kind {
	case jobKind:
		fields = append(fields, "kind: Job")
	case statefulSetKind:
		more, without := s.statefulSetFields(w.owner)
		fields, leftOut = append(fields, more...), without
	case cronJobKind:
		more, without := s.cronJobFields(w)
		fields, leftOut = append(fields, more...), without
	case kube.RolloutKind:
		more, without := s.rolloutFields(w.owner)
		fields, leftOut = append(fields, more...), without
	case daemonSetKind:
		more, without := daemonSetFields(objectOf[appsv1.DaemonSet](s, w.owner))
		fields, leftOut = append(fields, more...), without
	}
	fields = append(fields, containers...)
	isDaemonSet := w.owner.Kind == daemonSetKind
	if !isDaemonSet {
		fields = append(fields, fmt.Sprintf("replicas: %d", w.replicas))
	}
	fields = append(fields, "namespace: "+quote(s.names.called("namespace", w.owner.Namespace)))
	var policy v1alpha1.PacePolicySpec
	if len(s.Policies) > 0 {
		policy = s.Policies[0].Spec // the oldest policy decides the class
	}
	class := policy.ClassOf(spec.PriorityClassName)
	if w.owner.Kind == podKind {
		class = core.ClassCI
	}
	if class != core.ClassRollout {
		fields = append(fields, "class: "+class.String())
	}
	fields = append(fields, evictionFields(w.sample)...)
	if s.forbidsPacking(w) {
		fields = append(fields, "neverPack: true")
	}
	if budget := s.disruptionBudgetOf(w); budget != "" && !isDaemonSet {
		fields = append(fields, "podDisruptionBudget: "+budget)
	}
	if strategy := s.strategyOf(w); strategy != "" {
		fields = append(fields, "strategy: "+strategy)
	}
	if when := s.pullFirstOf(w); when != "" {
		fields = append(fields, "pullFirst: "+string(when))
	}
	if (isDaemonSet || choosesNodes(spec)) && len(w.pools) < len(s.pools) {
		fields = append(fields, "nodePools: "+quoteAll(sets.List(w.pools)))
	}
	spread, without := s.spreadFields(w)
	leftOut = append(leftOut, without...)
	if !isDaemonSet { // it has one pod on each node anyway
		fields = append(fields, spread...)
	}
	comment := ""
	if len(leftOut) > 0 {
		comment = "   # Left out: " + strings.Join(leftOut, ", ") + "."
	}
	p.linef("  - {%s}%s", strings.Join(fields, ", "), comment)
	return leftOut
}

// forbidsPacking reports whether the pods of a workload, or its object, have the annotation against packing.
func (s *capture) forbidsPacking(w *workload) bool {
	o := s.objects[w.owner]
	return kube.ForbidsPacking(w.sample.Annotations) || o != nil && kube.ForbidsPacking(o.GetAnnotations())
}

// strategyOf returns how a workload replaces its pods. It is empty if it uses the default of Deployments or does not
// replace them.
func (s *capture) strategyOf(w *workload) string {
	switch w.owner.Kind {
	case jobKind, kube.RolloutKind, daemonSetKind, statefulSetKind, cronJobKind:
		return ""
	case deploymentKind:
	default:
		return "{maxSurge: 0, maxUnavailable: 1}"
	}
	d := objectOf[appsv1.Deployment](s, w.owner)
	if d == nil {
		return ""
	}
	strategy := d.Spec.Strategy
	if strategy.Type == appsv1.RecreateDeploymentStrategyType {
		return "{type: Recreate}"
	}
	if r := strategy.RollingUpdate; r != nil {
		quarter := new(intstr.FromString("25%")) // the default, which manifests may leave out
		return fmt.Sprintf("{maxSurge: %s, maxUnavailable: %s}", v1alpha1.Mark(cmp.Or(r.MaxSurge, quarter)), v1alpha1.Mark(cmp.Or(r.MaxUnavailable, quarter)))
	}
	return ""
}

// rolloutFields returns the fields of a Rollout in a scenario, and names the steps that it left out.
func (s *capture) rolloutFields(owner kube.Owner) (fields, leftOut []string) {
	fields = []string{"kind: Rollout"}
	r := objectOf[rollouts.Rollout](s, owner)
	if r == nil {
		return fields, []string{"its steps, which were not readable"}
	}
	c := r.Spec.Strategy.Canary
	switch {
	case r.Spec.Strategy.BlueGreen != nil:
		return append(fields, `strategy: {maxSurge: "100%", maxUnavailable: 0}`), []string{"its blue-green strategy; the scenario replaces all pods at once"}
	case c == nil:
		return fields, nil
	}
	whole := int32(100)
	if c.TrafficRouting != nil {
		fields = append(fields, "trafficRouting: {}")
		if highest := c.TrafficRouting.MaxTrafficWeight; highest != nil && *highest > 0 {
			whole = *highest
		}
	}
	var steps, strategy []string
	for _, step := range c.Steps {
		if text, ok := stepText(step, c.TrafficRouting != nil, whole); ok {
			steps = append(steps, text)
		} else {
			leftOut = append(leftOut, text)
		}
	}
	fields = append(fields, "steps: ["+strings.Join(steps, ", ")+"]")
	if c.MaxSurge != nil {
		strategy = append(strategy, "maxSurge: "+v1alpha1.Mark(c.MaxSurge))
	}
	if c.MaxUnavailable != nil {
		strategy = append(strategy, "maxUnavailable: "+v1alpha1.Mark(c.MaxUnavailable))
	}
	if len(strategy) > 0 {
		fields = append(fields, "strategy: {"+strings.Join(strategy, ", ")+"}")
	}
	return fields, leftOut
}

// stepText returns a step as a scenario has it. If a scenario has no such step, it returns its description and false.
func stepText(s rollouts.CanaryStep, routed bool, whole int32) (string, bool) {
	scale, pause := s.SetCanaryScale, s.Pause
	switch {
	case s.SetWeight != nil:
		return fmt.Sprintf("{setWeight: %d}", *s.SetWeight*100/whole), true
	case scale != nil && !routed:
		return "a setCanaryScale step that needs traffic routing", false
	case scale != nil && scale.MatchTrafficWeight:
		return "{setCanaryScale: {matchTrafficWeight: true}}", true
	case scale != nil && scale.Replicas != nil:
		return fmt.Sprintf("{setCanaryScale: {replicas: %d}}", *scale.Replicas), true
	case scale != nil && scale.Weight != nil:
		return fmt.Sprintf("{setCanaryScale: {weight: %d}}", *scale.Weight), true
	case scale != nil:
		return "an empty setCanaryScale step", false
	case pause != nil && pause.Duration == nil:
		return "a pause without a duration", false
	case pause != nil && pause.DurationSeconds() < 0:
		return "a pause that was not understood", false
	case pause != nil:
		return fmt.Sprintf("{pause: {duration: %v}}", time.Duration(pause.DurationSeconds())*time.Second), true
	case cluster.AsksGate(s.Analysis):
		return "{gate: {}}", true
	case s.Analysis != nil && len(s.Analysis.Templates) > 0:
		return "an analysis", false
	}
	return "a step of another kind", false
}
