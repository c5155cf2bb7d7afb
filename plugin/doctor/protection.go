package doctor

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/pullfirst"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/report"
)

// protection judges each workload in scope that deletes first. byPolicy has those that only the setting of their policy leaves out.
func (e *exam) protection() (all []report.Protection, byPolicy []view.UnprotectedWorkloads) {
	if len(e.Policies) == 0 {
		return nil, nil
	}
	rules, _ := ruleset.NewRules(nil, e.Policies) // the controller leaves out invalid ones too
	rules = rules.Installed(e.Installation)
	namespaces := map[string]*corev1.Namespace{}
	for _, ns := range slices.Concat(e.Namespaces, e.SwitchedOff) {
		namespaces[ns.Name] = &ns
	}
	unmarked := e.unmarkedWorkloads()
	leftOut := map[string][]string{}
	for _, w := range e.rolledOut() {
		namespace := namespaces[w.GetNamespace()]
		if namespace == nil && !e.wasRead(Namespaces) {
			continue
		}
		facts, deletesFirst := rules.Coverage(w, cmp.Or(namespace, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: w.GetNamespace()}}))
		if !deletesFirst {
			continue
		}
		name := workloadName(ownerFor(w))
		answer := facts.Describe(name)
		if answer.Protected && unmarked[ownerFor(w)] != "" {
			answer = pullfirst.MarkRejected.Describe(name)
		}
		all = append(all, report.Protection(answer))
		if facts.Exclusion() == "" && facts.Annotation == "" && facts.When() != v1alpha1.PullFirstAlways {
			leftOut[facts.PolicyName] = append(leftOut[facts.PolicyName], name)
		}
	}
	slices.SortFunc(all, func(a, b report.Protection) int { return cmp.Compare(a.Workload, b.Workload) })
	for _, p := range e.Policies {
		if names := leftOut[p.Name]; len(names) > 0 {
			byPolicy = append(byPolicy, leftOutBy(&p, names))
		}
	}
	return all, byPolicy
}

func leftOutBy(p *v1alpha1.PacePolicy, names []string) view.UnprotectedWorkloads {
	return view.UnprotectedWorkloads{
		Policy:    p.Name,
		Mode:      string(cmp.Or(p.Spec.Mode, v1alpha1.Enforce)),
		Rollouts:  string(p.Spec.PullFirstFor(nil)),
		Workloads: len(names),
		Objects:   slices.Sorted(slices.Values(names)),
		ManagedBy: cluster.ManagedBy(p).Tool,
		Command:   shell.Command(`kubectl patch pacepolicy %s --type merge -p '{"spec":{"pullFirst":{"rollouts":"Always"}}}'`, p.Name),
	}
}
