//go:build unix

package chart

import (
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/yaml"
)

// A fact is one line about the output of the chart. It begins with one of these words.
const (
	objectFact     = "object "
	permissionFact = "permission "
	settingFact    = "setting "
)

// factsOf returns the objects, permissions and settings in the output of `helm template`.
func factsOf(output string) (sets.Set[string], error) {
	facts := sets.New[string]()
	roles := map[string][]rbacv1.PolicyRule{}
	var bindings []rbacv1.RoleBinding
	for document := range strings.SplitSeq("\n"+output, "\n---\n") {
		var obj unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(document), &obj.Object); err != nil {
			return nil, err
		}
		if obj.Object == nil {
			continue
		}
		name := obj.GetKind() + "/" + obj.GetName()
		facts.Insert(objectFact + name)
		if obj.GetAnnotations()["helm.sh/resource-policy"] == "keep" {
			facts.Insert(settingFact + name + " is kept")
		}
		if hasSettings(&obj) {
			addLeaves(facts, settingFact+name+" ", obj.Object)
		}
		switch obj.GetKind() {
		case "Role", "ClusterRole":
			var role rbacv1.Role
			if err := yaml.Unmarshal([]byte(document), &role); err != nil {
				return nil, err
			}
			roles[name] = role.Rules
		case "RoleBinding", "ClusterRoleBinding":
			var binding rbacv1.RoleBinding
			if err := yaml.Unmarshal([]byte(document), &binding); err != nil {
				return nil, err
			}
			bindings = append(bindings, binding)
		}
	}
	for _, binding := range bindings {
		addPermissions(facts, binding, roles)
	}
	return facts, nil
}

// hasSettings reports whether values set fields of the object. They only add or remove other objects.
func hasSettings(obj *unstructured.Unstructured) bool {
	kinds := []string{"Deployment", "Namespace", "NetworkPolicy", "PacePolicy", "PodMonitor"}
	return slices.Contains(kinds, obj.GetKind()) || obj.GetName() == "pacer-egress"
}

// addLeaves adds each field below a value. It names the items of a list by their name and not by their position, which a
// new item would change.
func addLeaves(facts sets.Set[string], path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			if key != "apiVersion" && key != "kind" && key != "name" && !strings.HasPrefix(key, "helm.sh/") {
				addLeaves(facts, path+"."+key, field)
			}
		}
		if name, named := v["name"]; named && len(v) == 1 {
			addLeaves(facts, path+".name", name)
		}
	case []any:
		for _, item := range v {
			fields, _ := item.(map[string]any)
			name, _ := fields["name"].(string)
			addLeaves(facts, path+"["+name+"]", item)
		}
	default:
		facts.Insert(fmt.Sprintf("%s=%q", path, fmt.Sprint(v)))
	}
}

// addPermissions adds each verb that a binding grants.
func addPermissions(facts sets.Set[string], binding rbacv1.RoleBinding, roles map[string][]rbacv1.PolicyRule) {
	role := binding.RoleRef.Kind + "/" + binding.RoleRef.Name
	rules, ours := roles[role]
	for _, subject := range binding.Subjects {
		who := permissionFact + subject.Kind + "/" + subject.Name
		if binding.Namespace != "" {
			who += " in " + binding.Namespace
		}
		if !ours {
			facts.Insert(who + " has " + role)
		}
		for _, rule := range rules {
			for _, target := range targetsOf(rule) {
				for _, verb := range rule.Verbs {
					facts.Insert(who + " may " + verb + " " + target)
				}
			}
		}
	}
}

// targetsOf returns the resources and URLs of a rule.
func targetsOf(rule rbacv1.PolicyRule) []string {
	targets := slices.Clone(rule.NonResourceURLs)
	for _, group := range rule.APIGroups {
		for _, resource := range rule.Resources {
			target := strings.TrimSuffix(resource+"."+group, ".")
			if len(rule.ResourceNames) == 0 {
				targets = append(targets, target)
			}
			for _, name := range rule.ResourceNames {
				targets = append(targets, target+" "+name)
			}
		}
	}
	return targets
}

// only returns the facts that begin with a word.
func only(facts sets.Set[string], word string) sets.Set[string] {
	return sets.New(slices.DeleteFunc(facts.UnsortedList(), func(fact string) bool { return !strings.HasPrefix(fact, word) })...)
}
