package capture

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/capture/draft"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/simulate/scenario"
)

// Manifests is what was read from files, with what files do not say.
type Manifests struct {
	Files manifest.Result
	// Namespace is that of the objects which name none.
	Namespace string
	// Nodes is the size of the cluster that runs them.
	Nodes int
}

// DraftManifests returns a scenario in which the workloads of some files run on one pool of nodes.
func DraftManifests(m Manifests, name string, names Names, plan Plan) (*draft.Scenario, error) {
	return names.inOrder(func(names Names) (*draft.Scenario, error) {
		s := newCapture(Cluster{}, names)
		s.plan = plan.normal()
		s.pools = []*pool{{name: "nodes", size: m.Nodes, zones: sets.New([]string{"a", "b", "c"}[:min(m.Nodes, 3)]...)}}
		s.assumeOmissions(m.Files)
		s.surround(m.Files.Surroundings, m.Namespace)
		for _, w := range m.Files.Workloads {
			s.declare(w, cmp.Or(w.Description.Namespace, m.Namespace))
		}
		if !isIncomplete(m.Files) { // the images, and the registries that the plan names, may be in what is missing
			if len(s.images) == 0 {
				return nil, errors.New("no workload in the files names an image to pull")
			}
			if err := s.checkHosts(); err != nil {
				return nil, err
			}
		}
		s.shortenNames()
		s.suspendJobs()
		s.dropDaemonSetsOfOtherNodes()
		s.dropNamesakes()
		s.dropUnusedImages()
		s.stopIdleHooks()
		s.assumeOperators(m.Files)
		s.assumeInjections(m.Files.Surroundings.Namespaces)
		s.plan.Outages = lists.Filter(s.plan.Outages, s.pullsFrom)
		s.plan.Mirrors = lists.Filter(s.plan.Mirrors, s.pullsFrom)
		s.plan = s.withSetups(m.Files.Surroundings.Setups)
		if err := s.planEvents(); err != nil {
			return nil, err
		}
		s.assumeDaemonSets(len(m.Files.Omissions) == 0 && !slices.ContainsFunc(s.guesses, mayDropDaemonSet))
		s.assumeRegistriesRun(m.Files.Surroundings.Exposures, m.Namespace)
		return s.draftAssumed(name), nil
	})
}

// surround adds the objects that start no pods. namespace is that of those which name none.
func (s *capture) surround(with manifest.Surroundings, namespace string) {
	for _, b := range with.DisruptionBudgets {
		b.Namespace = cmp.Or(b.Namespace, namespace)
		s.addDisruptionBudget(&b)
	}
	for i, c := range with.Claims {
		s.objects[kubeworkload.Owner{Kind: claimKind, Namespace: cmp.Or(c.Namespace, namespace), Name: c.Name}] = &with.Claims[i]
	}
	for i, a := range with.ServiceAccounts {
		s.objects[kubeworkload.Owner{Kind: serviceAccountKind, Namespace: cmp.Or(a.Namespace, namespace), Name: a.Name}] = &with.ServiceAccounts[i]
	}
	s.secretHosts = map[kubeworkload.Owner][]string{}
	for _, secret := range with.PullSecrets {
		s.secretHosts[kubeworkload.Owner{Namespace: cmp.Or(secret.Namespace, namespace), Name: secret.Name}] = secret.Hosts
	}
	var invalid []string
	isValid := func(subject string, errs field.ErrorList) bool {
		if len(errs) > 0 {
			invalid = append(invalid, subject+": "+errs[0].Error())
		}
		return len(errs) == 0
	}
	s.Budgets = lists.Filter(with.Budgets, func(b v1alpha1.PullBudget) bool { return isValid("PullBudget "+b.Name, b.Spec.Validate()) })
	s.Policies = lists.Filter(with.Policies, func(p v1alpha1.PacePolicy) bool { return isValid("PacePolicy "+p.Name, p.Spec.Validate()) })
	s.assumeOfPrivate("object", scenario.Assumption{
		Code: "InvalidPaceObjects", Weight: scenario.LeftOut, Objects: invalid,
		Message: "The scenario leaves out %s that Pace would reject.",
	})
}

// declare adds a workload of a file, and its object as if a cluster had it.
func (s *capture) declare(w manifest.Workload, namespace string) {
	d := w.Description
	name := cmp.Or(strings.TrimRight(d.Name, "-."), "unnamed") // a generateName ends with a dash
	owner := kubeworkload.Owner{Kind: string(d.Kind), Namespace: namespace, Name: name}
	for first := owner; s.workloads[owner] != nil; { // one custom resource may have several kinds of pods
		s.namesakes[first]++
		owner.Name = fmt.Sprint(name, "-", s.namesakes[first]+1)
	}
	if job, ok := d.Object.(*batchv1.CronJob); ok && isSuspended(job) {
		s.suspended = append(s.suspended, s.names.called("workload", fullName(owner)))
		return
	}
	if d.Argo != nil {
		s.objects[owner] = d.Argo.Typed
	} else if d.Object != nil {
		s.objects[owner] = d.Object
	}
	added := s.addTemplate(owner, d.Template, int(d.Replicas))
	added.batch = isBatch(owner.Kind) && s.plan.HasEvent() && !s.isSuspendedJob(owner)
	switch {
	case owner.Kind == daemonSetKind || owner.Kind == cronJobKind:
	case w.Unscaled != nil:
		added.startsWith(*w.Unscaled)
	case added.batch, w.Fewest != nil && s.plan.grows():
		added.startsWith(ptr.Deref(w.Fewest, 0))
	case w.Autoscaled: // it starts above the maximum
		added.ceiling = added.replicas
	}
	if !w.Autoscaled {
		added.maximum = max(added.maximum, int(w.Most))
	}
	if d.Namespace == "" && d.GenerateName == "" && d.Object != nil && d.Argo == nil { // a custom resource has one name for all its pods
		added.writtenAs = kubeworkload.Owner{Kind: string(d.Kind), Name: name}
	}
	if added.kind() == jobKind || owner.Kind == podKind { // any other hook stays once it is created
		added.hook = hookOf(d.Annotations)
	}
	isScaled := w.Unscaled != nil || !w.Autoscaled && (w.Fewest != nil || int(w.Most) > int(d.Replicas))
	if isScaled && owner.Kind != daemonSetKind && owner.Kind != cronJobKind {
		fewest := cmp.Or(w.Unscaled, w.Fewest, new(d.Replicas))
		added.scaled = &podRange{fewest: int(*fewest), most: max(added.maximum, added.replicas)}
	}
}

// dropUnusedImages removes the images of the workloads that were left out.
func (s *capture) dropUnusedImages() {
	used := sets.New[core.Image]()
	for _, w := range s.workloads {
		for _, pull := range w.pulls {
			used.Insert(pull.Image)
		}
	}
	maps.DeleteFunc(s.images, func(ref core.Image, _ *image) bool { return !used.Has(ref) })
}

// shortenNames calls each workload by the name in its manifest, unless another has that name too. Custom resources keep
// their kind, because they are often called "main".
func (s *capture) shortenNames() {
	users := map[string]int{}
	for owner := range s.workloads {
		users[owner.Name]++
	}
	for owner, w := range s.workloads {
		if users[owner.Name] == 1 && kubeworkload.KindOf(owner.Kind).Short != "" {
			w.name = s.names.called("workload", owner.Name)
		}
	}
}

// assumeDaemonSets says that only the DaemonSets of the files run. That matters most if the files have none, and nodes join.
func (s *capture) assumeDaemonSets(isReadInFull bool) {
	a := scenario.Assumption{
		Code: "OtherDaemonSets", Weight: scenario.Assumed,
		Message: "The cluster is assumed to have only the DaemonSets that are counted.",
		Action:  "Add the manifests of your CNI, logging and monitoring agents with another -f, or " + readTheCluster,
	}
	none := len(s.namesOf(func(w *workload) bool { return w.owner.Kind == daemonSetKind })) == 0
	if none && isReadInFull && (s.pools[0].added > 0 || s.plan.ReplaceNodes) {
		a.Code = "NoDaemonSets"
		a.Weight = scenario.LeftOut
		a.Message = "The manifests have no DaemonSet for these nodes, although a cluster's DaemonSets pull on every new node, and often cause most pulls."
	}
	s.assume(a)
}

// draftAssumed returns a scenario whose nodes and image sizes are assumed, and leaves the rest to the defaults.
func (s *capture) draftAssumed(name string) *draft.Scenario {
	var spec draft.Spec
	pool, workloads := s.pools[0], s.sortedWorkloads()
	spec.Registries = s.draftRegistries()
	spec.Egress = []draft.Egress{{Name: scenario.DefaultEgress, IPs: 1}}
	s.assumeOneEgressIP()
	pods := lists.Sum(workloads, func(w *workload) int { return max(w.replicas, w.maximum) })
	room := cmp.Or(pool.tightRoom, max(scenario.MaxPods, divideUp(2*pods, pool.size))) // twice, so that rollouts can surge
	spec.NodePools = []draft.NodePool{{Name: pool.name, Nodes: pool.size, Zones: sets.List(pool.zones), PodsPerNode: room, DaemonSets: []string{}}}
	s.assume(scenario.Assumption{
		Code: "Nodes", Weight: scenario.Assumed,
		Message: "The nodes are assumed to be alike, in " + prose.Plural(len(pool.zones), "zone") + ", and to pull one image at a time. The services of the manifests already run there.",
		Action:  "Edit the scenario's `nodePools`, or " + readTheCluster,
	})
	if !s.namesTellRegistries() || s.assumes("ExemptImages") { // a user declares an exempt image in that list
		spec.Images = s.draftImages(100e6, false) // as a scenario has an image that it does not list
	}
	spec.Workloads = s.draftWorkloads()
	s.addPlan(&spec)
	if len(s.Budgets)+len(s.Policies) > 0 || s.plan.Candidate != nil {
		spec.Policies = s.draftPolicies()
	}
	return s.finish(name, spec, fmt.Sprintf("From manifests: %s with %s.", prose.Plural(len(workloads), "workload"), prose.Plural(len(s.images), "image")))
}

// namesTellRegistries reports whether a scenario finds the registry of each image without a list of images.
func (s *capture) namesTellRegistries() bool {
	for ref, i := range s.images {
		if i.name != string(ref) || i.host != ref.Host() || !strings.ContainsAny(i.host, ".:") {
			return false
		}
	}
	return true
}
