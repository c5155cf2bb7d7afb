package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
)

// pinPlan says how workloads change to imagePullPolicy IfNotPresent.
type pinPlan struct {
	steps    []string // commands, and comments for what no command can change
	refusals []string
}

// planPins covers the workloads in scope that have imagePullPolicy Always. If that policy blocks some of them now, it covers only
// those, because a rollout of the others would need the failing registry.
func (e *exam) planPins() pinPlan {
	asking := e.blockedByAlways.Clone()
	for _, p := range e.activePods {
		if len(e.blockedByAlways) == 0 && e.alwaysAsks(p) {
			asking.Insert(e.workloadOf(p))
		}
	}
	for owner, w := range e.workloads { // some have no pod at the moment
		inScope := e.scope.wholeCluster() || e.scope.Owner == owner
		if len(e.blockedByAlways) == 0 && inScope && owner.Kind != "Job" && slices.ContainsFunc(inspect.Pulls(w.Pods), func(pull inspect.Pull) bool { return pull.Always }) {
			asking.Insert(owner)
		}
	}
	pods := map[workload.Owner][]*corev1.Pod{}
	for i := range e.Pods { // a patch also changes the pods outside the scope
		if p := &e.Pods[i]; !finished(p) {
			owner := e.workloadOf(p)
			pods[owner] = append(pods[owner], p)
		}
	}
	var plan pinPlan
	owners := slices.SortedFunc(maps.Keys(asking), func(a, b workload.Owner) int { return cmp.Compare(workloadName(a), workloadName(b)) })
	for i, owner := range owners {
		if len(plan.steps) >= maxPatches {
			plan.steps = append(plan.steps, comment("Run doctor again for %s.", prose.Plural(len(owners)-i, "more workload")))
			break
		}
		e.pinWorkload(&plan, owner, pods[owner])
	}
	return plan
}

// pinWorkload patches only the containers of the template, because a patch for an injected sidecar would add a second one.
func (e *exam) pinWorkload(plan *pinPlan, owner workload.Owner, pods []*corev1.Pod) {
	w, read := e.workloads[owner]
	template := &corev1.PodSpec{}
	where := "in the manifest or tool that creates its pods"
	switch {
	case w.Controller != nil:
		where = "in " + w.Controller.Kind + " " + w.Controller.Name + ", which manages it"
	case read && patchTemplate(owner, "") != "" && safe(owner.Namespace, owner.Name):
		template = w.Pods
		where = "in the injector or admission plugin that sets Always, unless a rollout is still replacing these pods"
	}
	seen := sets.New[string]()
	pin := func(containers []corev1.Container) (changed []corev1.Container) {
		for _, c := range containers {
			if c.ImagePullPolicy != corev1.PullAlways || seen.Has(c.Name) || e.imageOf(c.Image).Image == "" || !safe(c.Name) {
				continue
			}
			seen.Insert(c.Name)
			switch image, refusal := e.pinned(c.Image, pods); {
			case refusal != "":
				plan.refusals = append(plan.refusals, workloadName(owner)+": "+refusal)
			case image == c.Image:
				changed = append(changed, corev1.Container{Name: c.Name})
			default:
				changed = append(changed, corev1.Container{Name: c.Name, Image: image})
			}
		}
		return changed
	}
	if fields := slices.Concat(pinPatch("initContainers", pin(template.InitContainers)), pinPatch("containers", pin(template.Containers))); len(fields) > 0 {
		plan.steps = append(plan.steps, patchTemplate(owner, strings.Join(fields, ",")))
		plan.steps = append(plan.steps, e.afterPin(owner)...)
	}
	for _, p := range pods {
		for _, c := range pin(slices.Concat(p.Spec.InitContainers, p.Spec.Containers)) {
			settings := "imagePullPolicy: IfNotPresent"
			if c.Image != "" {
				settings += " and image: " + c.Image
			}
			plan.steps = append(plan.steps, comment("For container %s of %s, set %s %s.", c.Name, workloadName(owner), settings, where))
		}
	}
}

// afterPin says what is left to do where a new template does not replace the failing pods.
func (e *exam) afterPin(owner workload.Owner) []string {
	switch {
	case !e.blockedByAlways.Has(owner):
	case workload.Is[workload.Ordered](owner.Kind):
		return []string{comment("Then delete the failing pods of %s, because a StatefulSet does not update pods that are not Ready.", workloadName(owner))}
	case owner.Kind == "CronJob":
		return []string{comment("Only new Jobs of %s get this change. Delete the Jobs that are stuck.", workloadName(owner))}
	}
	return nil
}

// pinPatch returns the field of a patch that pins a list of containers, or nothing if the list is empty.
func pinPatch(field string, containers []corev1.Container) []string {
	if len(containers) == 0 {
		return nil
	}
	patches := lists.Map(containers, func(c corev1.Container) string {
		if c.Image == "" {
			return fmt.Sprintf(`{"name":%q,"imagePullPolicy":"IfNotPresent"}`, c.Name)
		}
		return fmt.Sprintf(`{"name":%q,"image":%q,"imagePullPolicy":"IfNotPresent"}`, c.Name, c.Image)
	})
	return []string{fmt.Sprintf("%q:[%s]", field, strings.Join(patches, ","))}
}

func (p pinPlan) commands() []string {
	if len(p.steps) == 0 {
		return nil
	}
	return slices.Concat([]string{
		"# Updates then stop: pods no longer get an image that is pushed to the same tag. To update, change the tag or the digest.",
		"# Each patch starts a rollout, which restarts the pods. Make the same change in your manifests, or the next deployment undoes it.",
	}, p.steps, lists.Map(p.refusals, func(refusal string) string { return comment("Not pinned: %s.", refusal) }))
}
