package importer

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/capture"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/report"
)

// maxPolicyFile is what the API server stores at most.
const maxPolicyFile = 1536 << 10

// readCandidate reads the PacePolicy of --policy.
func (o *Importer) readCandidate() error {
	if o.policyFile == "-" && slices.Contains(o.Manifests.files, "-") {
		return cli.Usagef("--policy and -f cannot both read standard input")
	}
	text, err := o.Session.ReadText(o.policyFile, maxPolicyFile)
	if err != nil {
		return err
	}
	if o.Plan.Candidate, err = decodePolicy(text); err != nil {
		return cli.Usagef("%s: %v", o.policyFile, err)
	}
	return nil
}

// decodePolicy is as strict as kubectl, so that a file which was simulated can also be applied.
func decodePolicy(text []byte) (*v1alpha1.PacePolicy, error) {
	if err := input.CheckYAMLText(text); err != nil {
		return nil, err
	}
	var objects []unstructured.Unstructured
	for decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096); ; {
		var document runtime.RawExtension
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		if len(document.Raw) == 0 {
			continue
		}
		switch object, _, _ := unstructured.UnstructuredJSONScheme.Decode(document.Raw, nil, nil); o := object.(type) {
		case *unstructured.Unstructured:
			objects = append(objects, *o)
		case *unstructured.UnstructuredList: // as from kubectl get
			objects = append(objects, o.Items...)
		default:
			return nil, errors.New("has a document without apiVersion and kind; want a whole PacePolicy, as kubectl applies it")
		}
	}
	if len(objects) != 1 || objects[0].GroupVersionKind() != v1alpha1.GroupVersion().WithKind("PacePolicy") {
		return nil, fmt.Errorf("want one PacePolicy of %s and no other object", v1alpha1.GroupVersion())
	}
	policy := &v1alpha1.PacePolicy{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(objects[0].Object, policy, true); err != nil {
		return nil, err
	}
	if len(validation.IsDNS1123Subdomain(policy.Name)) > 0 {
		return nil, fmt.Errorf("metadata.name is %q, want lowercase letters, digits, dashes and dots", policy.Name)
	}
	_, err := ruleset.NewRules(nil, []v1alpha1.PacePolicy{*policy})
	return policy, err
}

// reach has what decides to which pods a PacePolicy applies.
type reach struct {
	policies   []v1alpha1.PacePolicy // the oldest first
	namespaces []corev1.Namespace
	pods       []metav1.ObjectMeta
}

// winners returns the policies that would win for pods which the candidate selects, and whether any pod would be left to it.
func (r reach) winners(candidate *v1alpha1.PacePolicy) (older []string, applies bool) {
	var policies []v1alpha1.PacePolicy
	for _, p := range r.policies {
		if p.Name == candidate.Name { // it takes that one's place, and its age
			break
		}
		p.CreationTimestamp = metav1.NewTime(time.Unix(int64(len(policies)), 0)) // manifests have none
		policies = append(policies, p)
	}
	earlier, _ := ruleset.NewRules(nil, policies) // the controller skips invalid ones too
	own, _ := ruleset.NewRules(nil, []v1alpha1.PacePolicy{*candidate})
	for _, p := range ruleset.Policies(earlier) {
		if p.Includes(ruleset.Policies(own)[0]) {
			return []string{p.Name}, false
		}
	}
	labels := map[string]map[string]string{}
	for _, n := range r.namespaces {
		labels[n.Name] = n.Labels
	}
	names := sets.New[string]()
	for _, pod := range r.pods {
		ofNamespace := map[string]string{corev1.LabelMetadataName: pod.Namespace}
		maps.Copy(ofNamespace, labels[pod.Namespace])
		if ruleset.PolicyFor(own, ofNamespace, pod.Labels) == nil {
			continue
		}
		if winner := ruleset.PolicyFor(earlier, ofNamespace, pod.Labels); winner != nil {
			names.Insert(winner.Name)
		} else {
			applies = true
		}
	}
	return sets.List(names), applies
}

// Candidate says how the policy of --policy would apply. It returns nil without that flag.
func (o *Importer) Candidate(source *Source) *report.TestedPolicy {
	candidate := o.Plan.Candidate
	if candidate == nil {
		return nil
	}
	tested := &report.TestedPolicy{}
	older, applies := source.reach.winners(candidate)
	winner, rename := "PacePolicy", "To replace that one, give yours its name."
	if !o.anonymize {
		tested.Name, tested.OlderPolicies = candidate.Name, older
		winner += " " + prose.Few(older, 3)
		if applies && o.policyFile != "-" {
			tested.Command = shell.Command("kubectl apply -f %s", o.policyFile)
		}
	}
	caution := func(applies bool, text string) {
		if applies {
			tested.Cautions = append(tested.Cautions, text)
		}
	}
	spec := candidate.Spec
	caution(len(older) > 0 && !applies, "It would apply to no pod, because the older "+winner+" wins. "+rename)
	caution(len(older) > 0 && applies, "The older "+winner+" would win for some of the pods that it selects.")
	caution(len(older) == 0 && !applies, "It selects none of the pods that were read.")
	caution(applies && (spec.NamespaceSelector != nil || spec.PodSelector != nil), "The simulation applies it to all pods, whatever its selectors are.")
	caution(spec.InEffect().Mode != v1alpha1.Enforce, "It was simulated in the mode Enforce. In the mode "+string(spec.Mode)+", it holds no pod.")
	caution(!reflect.DeepEqual(spec.Classes, source.reach.inForce().Spec.Classes), "The simulation keeps the classes of the policy in force.")
	return tested
}

// inForce returns the policy that the run with Pace has. It is empty if there is none.
func (r reach) inForce() v1alpha1.PacePolicy {
	if len(r.policies) == 0 {
		return v1alpha1.PacePolicy{}
	}
	return r.policies[0]
}

// PolicyName returns the name of the PacePolicy that the run with Pace has. It is empty if there is none, or if names are hidden.
func (i *Source) PolicyName() string {
	if i.IsAnonymous {
		return ""
	}
	return i.reach.inForce().Name
}

// PolicyInForce says in words which policy the run with Pace has.
func (i *Source) PolicyInForce() string {
	if len(i.reach.policies) == 0 {
		return "the default policy"
	}
	return "the policy in force"
}

func reachOfManifests(m capture.Manifests) reach {
	with := m.Files.Surroundings
	r := reach{namespaces: with.Namespaces, policies: lists.Filter(with.Policies, func(p v1alpha1.PacePolicy) bool { return len(p.Spec.Validate()) == 0 })}
	for _, w := range m.Files.Workloads {
		r.pods = append(r.pods, metav1.ObjectMeta{Namespace: cmp.Or(w.Description.Namespace, m.Namespace), Labels: w.Description.Template.Labels})
	}
	return r
}
