//go:build linux

package stage

import (
	"context"
	"fmt"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Mutated begins the names of the stages in which another team's policy changes Pace's writes. Only there may Pace's own
// admission policies deny a write of Pace.
const Mutated = "mutated-"

// Neighbour is another team's admission policy on the updates of some objects.
type Neighbour struct {
	Name string
	// Group and Resource are those of the objects. Selector is a label selector in YAML, and selects all if empty.
	Group, Resource, Selector string
	// Mutation is a CEL expression that returns a JSON patch. If it is empty, the policy denies the updates of Pace's
	// service accounts with the message Denial.
	Mutation string
}

// Denial is the message of a Neighbour that denies.
const Denial = "operators may not change this"

// Mutations that make Pace's own policy deny a release.
const (
	AddsFinalizer = `[JSONPatch{op: 'add', path: '/metadata/finalizers', value: object.metadata.?finalizers.orValue([]).filter(f, f != 'example.com/audit') + ['example.com/audit']}]`
	RewritesImage = `[JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'mirror.example.com/other:1'}]`
	StampsLabel   = `[JSONPatch{op: 'add', path: '/metadata/labels/audited', value: oldObject.metadata.resourceVersion}]`
)

const neighbourPolicy = `
apiVersion: %[9]s
kind: %[1]sAdmissionPolicy
metadata: {name: %[2]s}
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[3]s}}
    objectSelector: {%[4]s}
    resourceRules:
    - {apiGroups: [%[5]q], apiVersions: [v1], operations: [UPDATE], resources: [%[6]s]}
  %[7]s
---
apiVersion: %[9]s
kind: %[1]sAdmissionPolicyBinding
metadata: {name: %[2]s}
spec: {policyName: %[2]s%[8]s}
`

// Bind creates a neighbour's policy, and waits until it acts on an object that Pace holds, such as "pod/web".
func (s *Stage) Bind(ctx context.Context, n Neighbour, object string) error {
	kind := "Validating"
	rule := fmt.Sprintf(`validations: [{expression: "!request.userInfo.username.startsWith('system:serviceaccount:%s:')", message: %s}]`, v1alpha1.Namespace, Denial)
	actions := ", validationActions: [Deny]"
	if n.Mutation != "" {
		kind = "Mutating"
		rule = fmt.Sprintf("reinvocationPolicy: IfNeeded\n  mutations: [{patchType: JSONPatch, jsonPatch: {expression: %q}}]", n.Mutation)
		actions = ""
	}
	apiVersion, err := s.PolicyAPIVersion(kind + "AdmissionPolicy")
	if err != nil {
		return err
	}
	name := s.Name + "-" + n.Name
	s.neighbourObjects = append(s.neighbourObjects, kind+"AdmissionPolicyBinding/"+name, kind+"AdmissionPolicy/"+name)
	if err := s.Apply(ctx, fmt.Sprintf(neighbourPolicy, kind, name, s.Name, n.Selector, n.Group, n.Resource, rule, actions, apiVersion)); err != nil {
		return err
	}
	return Poll(ctx, "the policy "+n.Name+" to be in force", func(ctx context.Context) (bool, string, error) {
		// Without the neighbour, Pace's own policies allow this write.
		out := s.Kubectl(ctx, "annotate", object, "-n", s.Name, v1alpha1.AnnotationWave+"=tried", "--overwrite", "--dry-run=server",
			"--as=system:serviceaccount:"+v1alpha1.Namespace+":pacer")
		return strings.Contains(out.Stderr, "denied request"), out.String(), nil
	})
}

// Unbind deletes the policies of all neighbours of the stage. It names only the kinds that were used, because Kubernetes serves
// MutatingAdmissionPolicy by default only since 1.36.
func (s *Stage) Unbind(ctx context.Context) error {
	if len(s.neighbourObjects) == 0 {
		return nil
	}
	args := append([]string{"delete"}, s.neighbourObjects...)
	s.neighbourObjects = nil
	return s.Kubectl(ctx, args...).Tells(0)
}

// PolicyAPIVersion returns the apiVersion in which the cluster serves a kind of admission policy.
func (l *Lab) PolicyAPIVersion(kind string) (string, error) {
	mapping, err := l.Client.RESTMapper().RESTMapping(schema.GroupKind{Group: admissionv1.GroupName, Kind: kind})
	if err != nil {
		return "", fmt.Errorf("looking for the kind %s: %w", kind, err)
	}
	return mapping.GroupVersionKind.GroupVersion().String(), nil
}
