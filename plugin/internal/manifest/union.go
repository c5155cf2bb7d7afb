package manifest

import (
	"encoding/json"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/view"
)

// Together returns the result in which all alternatives run in one cluster. The receiver has what they have in common, and each
// of the others has that and one alternative.
func (r Result) Together(alternatives []Result) Result {
	isOpenChoice := func(o Omission) bool { return o.Cause == Alternative }
	listed := sets.New[string]()
	for _, o := range r.Omissions {
		if isOpenChoice(o) {
			listed.Insert(o.Handle)
		}
	}
	all := r
	all.Workloads = slices.Clone(r.Workloads)
	all.Omissions = slices.DeleteFunc(slices.Clone(r.Omissions), isOpenChoice)
	all.Account = slices.Clone(r.Account)
	for i, e := range all.Account {
		if e.List == NotCounted && e.Cause == Alternative {
			all.Account[i].Outcome = Outcome{List: Counted, Reason: "is counted together with its alternatives"}
		}
	}
	for _, one := range alternatives {
		all.Workloads = append(all.Workloads, beyond(r.Workloads, one.Workloads)...)
		all.Surroundings = all.Surroundings.with(one.Surroundings)
		all.Remarks = joined(all.Remarks, one.Remarks)
		// A choice that one alternative leaves open is made in another, unless it only arises within this one.
		omissions := slices.DeleteFunc(slices.Clone(one.Omissions), func(o Omission) bool { return isOpenChoice(o) && listed.Has(o.Handle) })
		all.Omissions = joined(all.Omissions, omissions)
	}
	return all
}

// beyond returns the workloads that are not among the common ones. Each of those stands for one.
func beyond(common, workloads []Workload) (further []Workload) {
	byName := map[string][]Workload{}
	for _, w := range common {
		byName[w.Deployment.Name] = append(byName[w.Deployment.Name], w)
	}
	for _, w := range workloads {
		namesakes := byName[w.Deployment.Name]
		if i := slices.IndexFunc(namesakes, func(c Workload) bool { return reflect.DeepEqual(c.Deployment, w.Deployment) }); i >= 0 {
			byName[w.Deployment.Name] = slices.Delete(namesakes, i, i+1)
		} else {
			further = append(further, w)
		}
	}
	return further
}

// with adds the objects of other surroundings.
func (s Surroundings) with(other Surroundings) Surroundings {
	s.DisruptionBudgets = joined(s.DisruptionBudgets, other.DisruptionBudgets)
	s.Namespaces = joined(s.Namespaces, other.Namespaces)
	s.ServiceAccounts = joined(s.ServiceAccounts, other.ServiceAccounts)
	s.PullSecrets = joined(s.PullSecrets, other.PullSecrets)
	s.Claims = joined(s.Claims, other.Claims)
	s.Budgets = joined(s.Budgets, other.Budgets)
	s.Policies = joined(s.Policies, other.Policies)
	s.Setups = joined(s.Setups, other.Setups)
	return s
}

// joined returns a new list with the entries of one, and those of another that it lacks.
func joined[T any](list, other []T) []T {
	key := func(entry T) string {
		text, _ := json.Marshal(entry) // cannot fail: the entries have only data
		return string(text)
	}
	known := sets.New(view.Each(list, key)...)
	return slices.Concat(list, view.Where(other, func(entry T) bool { return !known.Has(key(entry)) }))
}

// Another returns a Reader with the same options and no objects. It prints no notes, because the first Reader has most of them.
func (r *Reader) Another() *Reader {
	options := r.options
	options.Notef = func(string, ...any) {}
	return NewReader(options)
}
