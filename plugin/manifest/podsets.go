package manifest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// podSet is pods of one object that run the same images.
type podSet struct {
	spec      corev1.PodSpec
	pods      int64
	templated bool // the object describes their containers; otherwise it names an image at most
	counted   bool // it says how many there are
	half      bool // it leaves an image to its operator
}

// podSets finds pods wherever an object describes them. There are too many kinds of such objects for a list of them: an
// image beside a number of pods is a workload.
type podSets struct {
	counted         bool    // some field says how many pods there are
	fewest, highest int64   // or only how many there are at least and at most; 0: it does not say
	growth          float64 // the factor between a number of pods and a maximum beside it; 0: there is none
	version         string  // operators choose images by it
	containers      int     // of all sets so far
	// named returns the pods of the templates that a part names. It is nil until all files are read.
	named func(part map[string]any, ownImages []string) []podSet
}

// These names mean the same in most kinds.
var (
	// containerFields are those of Kubernetes, of Argo's Workflows (script), and of Tekton's Tasks (steps).
	containerFields = regexp.MustCompile(`(?i)(containers?|sidecars|steps|script)$`)
	imageFields     = regexp.MustCompile(`(?i)image(name)?$`)
	countFields     = regexp.MustCompile(`(?i)^((num(ber)?(of)?|cluster)?(replicas?|instances|members|servers|workers|executors)(count)?|clustersize|numnodes|(node|pod)count)$`)
	fewestFields    = regexp.MustCompile(`(?i)^(.*/)?min-?(replicas|replicacount|runners|executors|workers|scale)$`)
	mostFields      = regexp.MustCompile(`(?i)^(.*/)?max-?(replicas|replicacount|runners|executors|workers|scale)$`)
	// These are numbers of pods only beside a template, or beside an image or a version.
	countBesideTemplate = regexp.MustCompile(`^(parallelism|count)$`)
	countBesideImage    = regexp.MustCompile(`^(count|size|nodes)$`)
	templateFields      = regexp.MustCompile(`(?i)template(spec)?$`)
	// withoutPods are parts that tell of pods that are there already, of requests, and of storage with a size.
	withoutPods   = regexp.MustCompile(`(?i)^(status|metadata|requests|limits)$|storage|persist|claim`)
	versionFields = regexp.MustCompile(`^version$|[a-z]Version$`)
	// forAllPods are parts whose image is that of the pods beside them.
	forAllPods = regexp.MustCompile(`^(general|common|global|defaults?|kubernetesConfig|.*Version)$`)
)

// search returns the pods in a part of an object. images are those that the parts around it name, and tag is for images
// without one.
func (s *podSets) search(part map[string]any, images []string, tag string) (found []podSet) {
	if part["enabled"] == false || part["enable"] == false || s.containers > maxContainers {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(part)) {
		if versionFields.MatchString(name) && name != "apiVersion" && name != "resourceVersion" {
			s.version = cmp.Or(s.version, textIn(part, name))
		}
	}
	tag = cmp.Or(textIn(part, "imageTag"), textIn(part, "tag"), textIn(part, "version"), tag)
	own := imagesIn(part, tag)
	if len(own) > 0 {
		images = own
	}
	pods := s.podsIn(part, len(images) > 0 || s.version != "")
	if containers, whole := containersIn(part); len(containers) > 0 {
		// Containers beside a number of pods are additions to those of an operator.
		half := (!whole || pods > 0) && len(images) == 0
		s.containers += len(containers) + len(images)
		if s.containers > maxContainers {
			return nil
		}
		found = []podSet{{spec: podSpec(part, slices.Concat(containers, containersOf(images))), pods: 1, templated: true, half: half}}
	} else {
		found = s.fromTemplates(part, own)
		for _, name := range slices.Sorted(maps.Keys(part)) {
			if withoutPods.MatchString(name) || len(own) > 0 && forAllPods.MatchString(name) {
				continue
			}
			for _, inner := range mapsIn(part[name]) {
				found = append(found, s.search(inner, images, tag)...)
			}
		}
	}
	if slices.ContainsFunc(found, podSet.isTemplated) {
		return multiplied(found, pods, number(part["size"]))
	}
	_, sized := part["memory"] // such as the driver of a Spark job, which has no number
	if pods == 0 && (len(found) > 0 || len(own) == 0 && !(sized && len(images) > 0)) {
		return found
	}
	// Images inside that have no number of their own run in the same pods, as exporters do.
	set := podSet{pods: max(pods, 1), counted: pods > 0, half: len(images) == 0}
	for _, inner := range found {
		if !inner.counted {
			images = slices.Concat(images, ContainerImages(inner.spec))
		}
	}
	s.containers += len(images)
	if s.containers > maxContainers {
		return nil
	}
	set.spec.Containers = containersOf(images)
	return append(slices.DeleteFunc(found, func(inner podSet) bool { return !inner.counted }), set)
}

// fromTemplates returns the pods of the templates that a part of an object names.
func (s *podSets) fromTemplates(part map[string]any, ownImages []string) []podSet {
	if s.named == nil {
		return nil
	}
	found := s.named(part, ownImages)
	s.countContainers(found)
	return found
}

func (s *podSets) countContainers(sets []podSet) {
	for _, set := range sets {
		s.containers += len(set.spec.InitContainers) + len(set.spec.Containers)
	}
}

func (p podSet) isTemplated() bool { return p.templated }
func (p podSet) isHalf() bool      { return p.half }

// multiplied returns templates as often as the object runs them. Without a number of copies there may be the size of a
// group: 4 pods with two templates are 1 leader and 3 workers. With one template they are 4 workers.
func multiplied(found []podSet, copies, size int64) []podSet {
	last := len(found) - 1
	if copies == 0 && size > 0 {
		found[last].pods = min(found[last].pods*max(size-int64(last), 0), math.MaxInt32)
	}
	for i := range found {
		if found[i].templated {
			found[i].pods = min(found[i].pods*max(copies, 1), math.MaxInt32)
		}
	}
	return found
}

// podsIn returns how many pods, or groups of pods, a part of an object asks for. Zero: it does not say. named: there is an
// image or a version.
func (s *podSets) podsIn(part map[string]any, named bool) int64 {
	vague := countBesideImage
	for name := range part {
		if templateFields.MatchString(name) && !withoutPods.MatchString(name) {
			vague, named = countBesideTemplate, true
		}
	}
	fields := maps.Clone(part)
	for _, metadata := range mapsIn(part["metadata"]) {
		for _, annotations := range mapsIn(metadata["annotations"]) { // as Knative has it
			for name, value := range annotations {
				n, _ := strconv.Atoi(fmt.Sprint(value))
				fields[name] = float64(n)
			}
		}
	}
	if part["jobTargetRef"] != nil && part["maxReplicaCount"] == nil { // a ScaledJob of KEDA
		fields["maxReplicaCount"] = int64(kedaMaxReplicas)
	}
	var exact, fewest, highest int64
	for name, value := range fields {
		if text, ok := value.(string); ok && countFields.MatchString(name) { // as templates and int-or-string fields have it
			value, _ = strconv.ParseInt(text, 10, 32)
		}
		switch n := number(value); {
		case countFields.MatchString(name), named && vague.MatchString(name):
			exact = max(exact, n)
		case fewestFields.MatchString(name):
			fewest = n
		case mostFields.MatchString(name):
			highest = n
		}
	}
	if exact > 0 && exact < highest && highest < math.MaxInt32 { // the largest number stands for no maximum
		s.growth = max(s.growth, float64(highest)/float64(exact))
	}
	if s.counted = s.counted || exact > 0 || part["kind"] == "Pod"; exact == 0 {
		s.fewest, s.highest = s.fewest+fewest, s.highest+highest
	}
	pods := cmp.Or(exact, highest, fewest)
	for _, factor := range []string{"shards", "shardsCount", "numOfHosts"} {
		pods = min(pods*max(number(part[factor]), 1), math.MaxInt32)
	}
	return pods
}

// anyWorkloads describes the pods of a kind that Pace does not know. What the object leaves open is taken from the pods
// that it has, or else that others of its kind have.
func anyWorkloads(u *unstructured.Unstructured, owned OwnedPods) ([]Workload, error) {
	var sets podSets
	return sets.workloads(u, sets.search(u.Object, nil, ""), owned)
}

// workloads describes the pods that a search has found in an object.
func (s *podSets) workloads(u *unstructured.Unstructured, found []podSet, owned OwnedPods) (all []Workload, err error) {
	name := cmp.Or(u.GetName(), u.GetGenerateName())
	if s.containers > maxContainers {
		return nil, exceeds(maxContainers, "containers in one object")
	}
	templated := slices.ContainsFunc(found, podSet.isTemplated)
	onlyTemplates := RoleOf(u).startsNoPods() || notPods.MatchString(u.GroupVersionKind().GroupKind().String()) || kubeworkload.KindOf(u.GetKind()).Short != ""
	found = slices.DeleteFunc(found, func(p podSet) bool { return !p.templated && (onlyTemplates || templated && !p.counted) })
	subject, self := u.GetKind()+" "+name, OwnerKey{Kind: u.GetKind(), Namespace: u.GetNamespace(), Name: name}
	countedBy := s.countedBy(subject)
	if countedBy == "" {
		countedBy = uncounted(subject, found)
	}
	// A run of Tekton has one pod for each task. Other kinds without a number may scale, or run on every node.
	guessed := !s.counted && s.highest == 0 && u.GroupVersionKind().Group != "tekton.dev" || uncounted(subject, found) != ""
	if mayRunOnEachNode(u.Object["spec"]) {
		guessed = true
		countedBy = fmt.Sprintf("the number of pods: %s may run some on every node", subject)
	}
	if open := len(found) == 0 || !s.counted && s.highest == 0; open && !onlyTemplates && strings.Contains(u.GroupVersionKind().Group, ".") {
		if running, _ := owned(self); running > podsOf(found) {
			found = append(found, podSet{pods: running - podsOf(found), half: true})
			countedBy = fmt.Sprintf("the number of pods: %s has %d now, so that many are counted", subject, running)
		}
	}
	chosenBy := fmt.Sprintf("the image of %s, because the operator of %s chooses it", prose.Plural(podsOf(lists.Filter(found, podSet.isHalf)), "pod"), subject)
	if s.version != "" {
		chosenBy += ", by version " + s.version
	}
	spec, _ := u.Object["spec"].(map[string]any)
	for _, set := range merged(found) {
		w := Workload{countedBy: countedBy, guessed: guessed, perReplica: int32(max(set.pods/max(number(spec["replicas"]), 1), 1))}
		if set.half {
			_, images := owned(self)
			if len(images) == 0 {
				_, images = owned(OwnerKey{Kind: self.Kind})
			}
			if w.chosenBy = chosenBy; len(images) > 0 {
				set.spec.Containers = append(set.spec.Containers, containersOf(images)...)
				w.chosenBy += ". The estimate uses the images that such pods run now: " + prose.Few(images, 3)
			}
		}
		target := cluster.Target{Kind: cluster.Kind(self.Kind), Name: name}
		w.Description = cluster.DescribePods(target, self.Namespace, set.spec, int32(min(set.pods, math.MaxInt32)))
		w.Most = int32(min(math.Round(float64(set.pods)*s.growth), math.MaxInt32))
		if s.highest > 0 {
			w.Fewest = new(int32(int64(w.Description.Replicas) * min(s.fewest, s.highest) / s.highest))
		}
		all = append(all, w)
	}
	return all, nil
}

// mayRunOnEachNode reports whether a custom resource asks its operator for a DaemonSet, as with "mode: daemonset".
func mayRunOnEachNode(value any) bool {
	for _, part := range mapsIn(value) {
		for name, inner := range part {
			asks := strings.EqualFold(name, "daemonset") && inner != false && inner != nil || strings.EqualFold(textIn(part, name), "daemonset")
			if asks || mayRunOnEachNode(inner) {
				return true
			}
		}
	}
	return false
}

// uncounted names the images that have no number of pods, in an object that has one for others. Its operator may run such an
// image once, or beside each of the other pods.
func uncounted(subject string, found []podSet) string {
	var images []string
	for _, set := range found {
		if !set.counted && !set.templated {
			images = append(images, ContainerImages(set.spec)...)
		}
	}
	if len(images) == 0 {
		return ""
	}
	return fmt.Sprintf("the number of pods that run %s: %s does not specify it, so one of each is counted", few(slices.Compact(slices.Sorted(slices.Values(images)))), subject)
}

func podsOf(sets []podSet) int64 { return lists.Sum(sets, func(p podSet) int64 { return p.pods }) }

// countedBy says what the number of pods depends on. Empty: the object sets it.
func (s *podSets) countedBy(subject string) string {
	switch says := "the number of pods: " + subject; {
	case s.highest > 0 && s.fewest > 0:
		return fmt.Sprintf("%s scales from %d to %d, so %d are counted", says, s.fewest, s.highest, s.highest)
	case s.highest > 0:
		return says + " sets only a maximum, so that many are counted"
	case s.counted:
		return ""
	case s.fewest > 0:
		return fmt.Sprintf("%s runs at least %d, so %d are counted", says, s.fewest, s.fewest)
	default:
		return says + " does not specify it, so one of each is counted"
	}
}

// merged returns one set for all pods with the same images.
func merged(found []podSet) (sets []podSet) {
	indexes := map[string]int{}
	for _, next := range found {
		key := fmt.Sprint(next.half, slices.Compact(slices.Sorted(slices.Values(ContainerImages(next.spec)))))
		if i, seen := indexes[key]; seen {
			sets[i].pods += next.pods
		} else {
			indexes[key] = len(sets)
			sets = append(sets, next)
		}
	}
	return sets
}

// ContainerImages returns the image of each container of a pod, as it is written.
func ContainerImages(spec corev1.PodSpec) []string {
	return lists.Map(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) string { return c.Image })
}

// number returns a count of pods. It is 0 for a value that is none.
func number(value any) int64 {
	n, _ := value.(float64)
	if whole, ok := value.(int64); ok {
		n = float64(whole)
	}
	return int64(min(max(n, 0), math.MaxInt32))
}

// mapsIn returns the objects in a value: itself, or those in a list.
func mapsIn(value any) (all []map[string]any) {
	switch v := value.(type) {
	case map[string]any:
		return []map[string]any{v}
	case []any:
		for _, item := range v {
			all = append(all, mapsIn(item)...)
		}
	}
	return all
}

func textIn(part map[string]any, field string) string {
	text, _ := part[field].(string)
	return text
}

// imagesIn returns the images that a part of an object names outside of containers: whole, without their tag, or as charts
// do, by repository and tag.
func imagesIn(part map[string]any, tag string) (images []string) {
	for _, field := range slices.Sorted(maps.Keys(part)) {
		image, ownTag := textIn(part, field), tag
		for _, names := range mapsIn(part[field]) {
			if forAllPods.MatchString(field) {
				images = append(images, imagesIn(names, tag)...)
			}
			image = strings.TrimPrefix(textIn(names, "registry")+"/"+cmp.Or(textIn(names, "repository"), textIn(names, "name"), textIn(names, "application")), "/")
			ownTag = cmp.Or(textIn(names, "tag"), tag)
		}
		if _, _, ok := inspect.NormalImage(image + ":" + ownTag); ok { // it had none
			image += ":" + ownTag
		}
		if _, _, ok := inspect.NormalImage(image); ok && imageFields.MatchString(field) {
			images = append(images, image)
		}
	}
	return images
}

func containersOf(images []string) (all []corev1.Container) {
	for i, image := range images {
		all = append(all, corev1.Container{Name: fmt.Sprintf("image-%d", i+1), Image: image})
	}
	return all
}

// containersIn returns the containers that a part of an object has, in any of the fields for them. whole: they are all that
// its pods run, and each has an image.
func containersIn(part map[string]any) (all []corev1.Container, whole bool) {
	unnamed := false
	for _, field := range slices.Sorted(maps.Keys(part)) {
		if !containerFields.MatchString(field) {
			continue
		}
		for _, c := range mapsIn(part[field]) {
			image := textIn(c, "image")
			unnamed = unnamed || image == ""
			if image == "" || strings.ContainsAny(image, "*?") { // as in the patterns of a policy
				continue
			}
			all = append(all, corev1.Container{Name: cmp.Or(textIn(c, "name"), fmt.Sprintf("container-%d", len(all)+1)), Image: image})
			whole = whole || !strings.HasPrefix(field, "init") && field != "sidecars"
		}
	}
	return all, whole && !unnamed
}

// podSpec returns what a part of an object says of its pods. Fields that mean something else there are left out.
func podSpec(part map[string]any, containers []corev1.Container) (spec corev1.PodSpec) {
	if checkExponents(part, "", "") == nil {
		text, _ := json.Marshal(part) // cannot fail: it was JSON
		_ = json.Unmarshal(text, &spec)
	}
	unnamed := func(c corev1.Container) bool { return c.Image == "" }
	for i := range spec.Containers {
		spec.Containers[i].Name = cmp.Or(spec.Containers[i].Name, fmt.Sprintf("container-%d", i+1))
	}
	spec.InitContainers, spec.Containers = slices.DeleteFunc(spec.InitContainers, unnamed), slices.DeleteFunc(spec.Containers, unnamed)
	present := map[string]bool{}
	for _, image := range ContainerImages(spec) {
		present[image] = true
	}
	for _, c := range containers {
		if !present[c.Image] {
			present[c.Image] = true
			spec.Containers = append(spec.Containers, c)
		}
	}
	return spec
}

// OwnerKey names an owner of pods. With the kind alone it stands for all of that kind.
type OwnerKey struct{ Kind, Namespace, Name string }

// OwnedPods returns how many pods an object has in the cluster, and their images.
type OwnedPods func(OwnerKey) (pods int64, images []string)
