package tree

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// ReadTerms reads which policy applies to a workload, for all further trees.
func (r *Reader) ReadTerms(ctx context.Context, w *cluster.Workload) {
	terms, err := r.termsOf(ctx, w)
	if err != nil {
		r.unknown = append(r.unknown, fmt.Sprintf("the policy: %v", r.s.ExplainError(err)))
		return
	}
	r.terms = &terms
}

func (r *Reader) termsOf(ctx context.Context, w *cluster.Workload) (view.Terms, error) {
	if controller, err := cluster.ControllerOf(ctx, r.c.Client); err == nil && !controller.Installed {
		return view.Terms{Unpaced: "Pace is not installed"}, nil
	}
	var namespace corev1.Namespace
	if err := r.c.Client.Get(ctx, client.ObjectKey{Name: w.Namespace}, &namespace); err != nil {
		return view.Terms{}, err
	}
	if !inspect.IsOptedIn(&namespace) || inspect.IsSwitchedOff(&namespace) {
		return view.Terms{Unpaced: "the namespace " + namespace.Name + " is not opted in"}, nil
	}
	policies, err := cluster.VisiblePolicies(ctx, r.c.Client, namespace.Labels, w.Template.Labels)
	if err != nil {
		return view.Terms{}, err
	}
	rules, _ := ruleset.NewRules(nil, policies) // the controller leaves invalid policies out too
	rules = rules.Installed(cluster.InstallationOf(ctx, r.c.Client))
	policy := ruleset.PolicyFor(rules, namespace.Labels, w.Template.Labels)
	if policy == nil {
		return view.Terms{Unpaced: "no PacePolicy selects its pods"}, nil
	}
	terms := view.Terms{Policy: policy.Name, Mode: string(policy.Spec.Mode)}
	for _, other := range ruleset.Policies(rules) {
		if other != policy && other.Selects(namespace.Labels, w.Template.Labels) {
			terms.Ignored = append(terms.Ignored, other.Name)
		}
	}
	var group engine.Group
	policy.Spec.ApplyTo(&group, v1alpha1.PlaceablePods)
	if !r.target.Kind.IsSet() {
		terms.PauseOn = view.PauseOn{Percent: group.PauseOn.FailurePercent, MinPods: group.PauseOn.MinPods, Window: group.PauseOn.Window}
	}
	if !rules.AppliesWaves(w.Object, &namespace) {
		return terms, nil
	}
	own, err := v1alpha1.OwnWaves(w.Annotations)
	if err != nil {
		terms.Invalid = strings.Split(err.Error(), "\n")
	}
	terms.Waves = view.Waves(group.Waves)
	terms.OwnWaves = view.Waves(own)
	return terms, nil
}

// HasWaves reports whether waves limit the rollouts of the workload, as far as [Reader.ReadTerms] could tell.
func (r *Reader) HasWaves() bool {
	return r.terms == nil || r.terms.Mode == string(v1alpha1.Enforce) && r.terms.OwnWaves != view.Waves{}
}
