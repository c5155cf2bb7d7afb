package manifest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/cluster"
)

// Result is what all files together would start.
type Result struct {
	Workloads []Workload
	// Surroundings is checked for mistakes only if Options.Scenario is set.
	Surroundings Surroundings
	// Omissions has all of the input that may change pulls or waits, and that the other fields lack.
	Omissions []Omission
	// Remarks tell of input that is accounted for, but not simulated as it is.
	Remarks []Omission
	// Account has each part of the input once.
	Account []Entry
	// Unpriced are the images that objects without pods mention, such as ConfigMaps, and that no workload runs.
	Unpriced []Unpriced
	// LeftOut describes pods that no workload stands for.
	LeftOut []string
	// More says that there may be more pulls than those of the workloads.
	More bool
}

// Unpriced is an image that an object mentions outside of its containers. An operator may start any number of pods with it.
type Unpriced struct {
	Image    string
	Registry string
	Where    string // such as "DaemonSet manager"
}

func (u Unpriced) String() string {
	return fmt.Sprintf("the pulls of %s: %s mentions this image, and no pod template in the files uses it", u.Image, u.Where)
}

// NoteUnpriced prints the images that belong to no workload.
func (r Result) NoteUnpriced(notef func(format string, args ...any)) {
	for _, u := range r.Unpriced {
		notef("unknown: %s", u)
	}
}

// Result connects the objects that refer to each other. namespace is that of the objects which name none. If it is empty, such
// objects may end up in any namespace. Call it once.
func (r *Reader) Result(namespace string) Result {
	r.dropReplaced(namespace)
	if r.options.Scenario {
		r.linkOwners(namespace)
	}
	index := workloadIndex{namespace: namespace, byKey: map[OwnerKey][]*Workload{}, byName: map[OwnerKey][]*Workload{}}
	for _, o := range r.objects {
		for i := range o.workloads {
			index.add(&o.workloads[i])
		}
	}
	r.linkRollouts(index)
	r.applyAutoscalers(index)
	var helperJobs []Workload
	if r.options.Scenario {
		helperJobs = r.countHelpers()
	}
	result := Result{Unpriced: r.findUnpriced(), Surroundings: r.surroundings}
	for _, o := range r.objects {
		result.Workloads = append(result.Workloads, o.workloads...)
		r.countWorkloads(o)
	}
	result.Workloads = append(result.Workloads, helperJobs...)
	result.LeftOut = r.leftOut
	result.Account, result.Omissions = r.closeAccount()
	result.Remarks = r.remarks
	mayPullMore := func(w Workload) bool { return w.mayPullMore() || len(w.Unpriced) > 0 }
	result.More = len(r.errs)+len(result.LeftOut)+len(result.Unpriced) > 0 || slices.ContainsFunc(result.Workloads, mayPullMore)
	result.removeCredentials()
	return result
}

// removeCredentials redacts the texts that reports and saved scenarios repeat. Any of them may name a URL of the input.
func (r *Result) removeCredentials() {
	inPlace := func(texts ...*string) {
		for _, text := range texts {
			*text = redact.Credentials(*text)
		}
	}
	for _, omissions := range [][]Omission{r.Omissions, r.Remarks} {
		for i := range omissions {
			inPlace(&omissions[i].Subject, &omissions[i].Reason, &omissions[i].Handle)
		}
	}
	for i := range r.Account {
		inPlace(&r.Account[i].Source, &r.Account[i].Name, &r.Account[i].Reason)
	}
	for i := range r.LeftOut {
		inPlace(&r.LeftOut[i])
	}
}

// countWorkloads enters an object with pods as counted, with what it leaves open.
func (r *Reader) countWorkloads(o *object) {
	if len(o.workloads) == 0 {
		return
	}
	o.at.entry.count("")
	if slices.ContainsFunc(o.workloads, func(w Workload) bool { return w.chosenBy != "" }) {
		r.omit(o.at.entry, Omission{Cause: OperatorImage, Subject: o.subject, Reason: "leaves an image to its operator"}, "")
	} else if slices.ContainsFunc(o.workloads, Workload.isOpen) {
		const why = "does not say how many pods it has"
		r.omit(o.at.entry, Omission{Cause: UnknownPods, Subject: o.subject + ": " + why, Reason: why}, "")
	} else if r.options.Scenario && !isBuiltInGroup(o.group) && roleOf(schema.GroupKind{Group: o.group, Kind: o.key.Kind}) != Complete {
		const why = "has an operator that may start further pods"
		r.omit(o.at.entry, Omission{Cause: UnknownPods, Subject: o.subject + ": " + why, Reason: why}, "")
	}
}

// dropReplaced keeps the last definition of each workload, as kubectl apply does. Images that only an earlier one has are
// reported as unpriced.
func (r *Reader) dropReplaced(namespace string) {
	type identity struct {
		group string
		scope string
		key   OwnerKey
	}
	last := map[identity]*object{}
	for _, o := range r.objects {
		if len(o.workloads) == 0 || o.key.Name == "" { // each object with a generateName is a new one
			continue
		}
		id := identity{group: o.group, key: o.key}
		id.key.Namespace = cmp.Or(o.key.Namespace, namespace)
		if o.key.Namespace == "" {
			id.scope = o.at.Scope
		}
		switch earlier := last[id]; {
		case earlier == nil:
		case r.options.Scenario && o.key.Namespace != "" && reflect.DeepEqual(earlier.workloads, o.workloads):
			// Without a namespace, the two could be meant for different ones.
			earlier.workloads = nil
			earlier.at.entry.dismiss("is defined alike in " + o.at.Name + ", and counted there")
		default:
			earlier.workloads = nil
			r.leaveOut(Redefined, earlier, fmt.Sprintf("is defined again in line %d of %s, and only that definition is counted", o.at.linesAbove+o.line, o.at.Name))
		}
		last[id] = o
	}
}

// workloadIndex finds the workloads that another object refers to.
type workloadIndex struct {
	namespace string
	byKey     map[OwnerKey][]*Workload
	byName    map[OwnerKey][]*Workload // in all namespaces
}

func (x workloadIndex) add(w *Workload) {
	key := OwnerKey{Kind: strings.ToLower(string(w.Description.Kind)), Name: w.Description.Name}
	x.byName[key] = append(x.byName[key], w)
	key.Namespace = cmp.Or(w.Description.Namespace, x.namespace)
	x.byKey[key] = append(x.byKey[key], w)
}

// normal returns a key as the index has it.
func (x workloadIndex) normal(key OwnerKey) OwnerKey {
	return OwnerKey{Kind: strings.ToLower(key.Kind), Namespace: cmp.Or(key.Namespace, x.namespace), Name: key.Name}
}

func (x workloadIndex) find(key OwnerKey) []*Workload {
	key = x.normal(key)
	if found := x.byKey[key]; len(found) > 0 || x.namespace != "" {
		return found
	}
	if key.Namespace == "" {
		return x.byName[key]
	}
	key.Namespace = ""
	return x.byKey[key]
}

// linkRollouts gives each Argo Rollout with a workloadRef the pod template of its Deployment.
func (r *Reader) linkRollouts(index workloadIndex) {
	for _, o := range r.objects {
		for _, w := range o.workloads {
			if w.Description.Argo == nil {
				continue
			}
			sources := index.find(OwnerKey{Kind: string(cluster.Deployment), Namespace: w.Description.Namespace, Name: w.Description.Argo.Source})
			if w.Description.Argo.Source != "" && len(sources) > 0 {
				*w.Description.Template = *sources[0].Description.Template
			}
			if len(w.Description.Template.Spec.Containers) == 0 {
				omission := Omission{Cause: UnknownPods, Subject: o.subject + ": its pod template is not in the files"}
				r.omit(o.at.entry, omission, fmt.Sprintf("the images of %s, whose pod template is not in the files", o.subject))
			}
		}
	}
}

func (r *Reader) applyAutoscalers(index workloadIndex) {
	// The largest maximum for a target comes first, and the others change nothing.
	slices.SortStableFunc(r.autoscalers, func(a, b autoscaler) int { return cmp.Compare(b.maximum, a.maximum) })
	scaled := map[*Workload]bool{}
	for _, a := range r.autoscalers {
		targets := index.find(a.target)
		target := a.target.Kind + " " + strings.TrimPrefix(index.normal(a.target).Namespace+"/"+a.target.Name, "/")
		switch {
		case len(targets) == 0:
			r.leaveOut(UnusedAutoscaler, a.source, fmt.Sprintf("is not counted, because it scales %s, which is not in the files", target))
		case a.maximum == 0:
			r.leaveOut(UnusedAutoscaler, a.source, fmt.Sprintf("is not counted, because it scales %s and sets no maximum that Pace can read", target))
		case !scaled[targets[0]] || !scaled[targets[len(targets)-1]]:
			for _, w := range targets {
				a.scale(w)
				scaled[w] = true
			}
		}
	}
}

// findUnpriced gives each workload the images that its object mentions and no workload runs. It returns those of the other
// objects. Each image is reported once.
func (r *Reader) findUnpriced() (others []Unpriced) {
	priced := map[string]bool{}
	for _, o := range r.objects {
		for _, w := range o.workloads {
			for _, c := range inspect.ImageUsers(&w.Description.Template.Spec) {
				image, _, _ := inspect.NormalImage(c.Image)
				priced[string(image)] = true
				priced[repositoryOf(string(image))] = true // an operator may add the tag
			}
		}
	}
	reported := map[string]bool{}
	for _, o := range r.objects {
		for _, ref := range o.references {
			if reported[ref.image] || priced[ref.image] && ref.inImageField {
				continue
			}
			unpriced := Unpriced{Image: ref.image, Registry: ref.registry, Where: o.subject}
			subject := ref.image
			if image, registry, isWhole := ref.printable(); !isWhole && !priced[ref.image] { // what a container runs is an image
				unpriced = Unpriced{Image: image, Registry: registry, Where: o.subject + ref.place()}
				subject = image + " in " + unpriced.Where
			}
			why := "mentions the image " + unpriced.Image + ref.place() + ", with which an operator may start pods"
			if !priced[ref.image] {
				r.omit(o.at.entry, Omission{Cause: UncountedImage, Subject: subject, Reason: why}, "")
			}
			reported[ref.image] = true
			switch {
			case priced[ref.image]:
				omission := Omission{Cause: MorePods, Subject: ref.image + " in " + o.subject, Reason: why}
				r.omit(o.at.entry, omission, fmt.Sprintf("whether more pods run %s: %s mentions this image outside of an image field", ref.image, o.subject))
			case len(o.workloads) > 0:
				o.workloads[0].Unpriced = append(o.workloads[0].Unpriced, unpriced)
			default:
				others = append(others, unpriced)
			}
		}
	}
	return others
}
