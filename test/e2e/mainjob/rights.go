//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// A right is a question to the API server: may somebody do this there?
type right struct {
	verb, group, resource, name string
	// namespace may be empty, for all namespaces and for objects without one.
	namespace string
}

func (r right) String() string {
	resource := r.resource
	if r.group != "" {
		resource += "." + r.group
	}
	if r.name != "" {
		resource += "/" + r.name
	}
	return strings.TrimSpace(r.verb + " " + resource + " " + r.namespace)
}

// subject is a user or service account.
type subject struct {
	user   string
	groups []string
}

// serviceAccount returns a service account of Pace.
func serviceAccount(name string) subject {
	return subject{user: "system:serviceaccount:" + v1alpha1.Namespace + ":" + name,
		groups: []string{"system:serviceaccounts", "system:serviceaccounts:" + v1alpha1.Namespace, "system:authenticated"}}
}

// person returns a user without any group of Kubernetes.
func person(name string) subject {
	return subject{user: name, groups: []string{"system:authenticated"}}
}

// may asks the API server whether the subject has that right.
func (a subject) may(ctx context.Context, c kubernetes.Interface, r right) (bool, error) {
	resource, sub, _ := strings.Cut(r.resource, "/")
	review, err := c.AuthorizationV1().SubjectAccessReviews().Create(ctx, &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: a.user, Groups: a.groups, ResourceAttributes: &authorizationv1.ResourceAttributes{
			Namespace: r.namespace, Verb: r.verb, Group: r.group, Resource: resource, Subresource: sub, Name: r.name,
		}}}, metav1.CreateOptions{})
	if err != nil {
		return false, fmt.Errorf("asking whether %s may %s: %w", a.user, r, err)
	}
	return review.Status.Allowed, nil
}

// check returns an error unless the answer of the API server is want. The API server may see new
// bindings a moment late, so it repeats the question for a while if something should be allowed.
func (a subject) check(ctx context.Context, c kubernetes.Interface, r right, want bool) error {
	ctx, cancel := context.WithTimeout(ctx, bindingDelay)
	defer cancel()
	refused := false
	err := stage.Poll(ctx, fmt.Sprintf("%s to be allowed %v to %s", a.user, want, r), func(ctx context.Context) (bool, string, error) {
		allowed, err := a.may(ctx, c, r)
		refused = err == nil && allowed && !want
		return allowed == want || refused, fmt.Sprint("allowed ", allowed), err
	})
	if refused {
		return fmt.Errorf("%s is allowed to %s, want not", a.user, r)
	}
	return err
}

// bindingDelay is how long the API server may take to see a binding.
const bindingDelay = 20 * time.Second

// rights checks what the accounts and roles of Pace may do. A table says what each must be able to
// do and what not. A sweep over all resources finds rights that their rules do not mention.
func rights(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	config := s.Cluster.RESTConfig()
	config.QPS, config.Burst = 2000, 2000
	c, err := kubernetes.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	people, err := bindPeople(ctx, s)
	if err != nil {
		return err
	}
	var wrong error
	asked := 0
	for _, row := range matrix(s.Name, people) {
		for _, question := range row.rights {
			asked++
			if err := row.who.check(ctx, c, question, row.may); err != nil {
				wrong = errors.Join(wrong, err)
			}
		}
	}
	r.Note("rows", asked)
	places, err := questionsOfAll(c, s.Name)
	if err != nil {
		return err
	}
	r.Note("sweep", len(places))
	for _, name := range []string{"pacer", "pacer-failsafe"} {
		wrong = errors.Join(wrong, sweep(ctx, s, c, name, places))
	}
	return wrong
}

// bindPeople creates one person for each role for people, with that role in the stage's namespace.
func bindPeople(ctx context.Context, s *stage.Stage) (people map[string]subject, err error) {
	people = map[string]subject{}
	for _, role := range []string{"pace-view", "pace-edit", "pace-admin", "admin"} {
		who := person(s.Name + "-" + role)
		people[role] = who
		binding := &rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: role},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: who.user}},
		}
		if err := s.Client.Create(ctx, binding); err != nil {
			return nil, fmt.Errorf("giving %s a role: %w", who.user, err)
		}
	}
	all := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: s.Name + "-platform"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "pace-admin"},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: s.Name + "-platform"}},
	}
	people["platform"] = person(s.Name + "-platform")
	if err := s.Client.Create(ctx, all); err != nil {
		return nil, fmt.Errorf("giving the platform's people a role: %w", err)
	}
	return people, nil
}

// row lists what an account may do, or may not.
type row struct {
	who    subject
	may    bool
	rights []right
}

// matrix returns what must be true whatever the rules say.
func matrix(namespace string, people map[string]subject) []row {
	own := v1alpha1.Namespace
	pacer, failsafe := serviceAccount("pacer"), serviceAccount("pacer-failsafe")
	hooks := "mutatingwebhookconfigurations"
	return []row{
		{pacer, true, []right{
			{"patch", "", "pods", "", namespace}, {"patch", "", "pods/status", "", namespace}, {"list", "", "pods", "", ""}, {"watch", "", "nodes", "", ""},
			{"get", "", "secrets", "", own}, {"update", "", "secrets", "pullpace-webhook", own}, {"create", "", "pods", "", own},
			{"update", "coordination.k8s.io", "leases", "pullpace-turn", own}, {"patch", "admissionregistration.k8s.io", hooks, "pacer", ""},
			{"create", "authentication.k8s.io", "tokenreviews", "", ""}, {"patch", v1alpha1.Group, "pullbudgets/status", "hub", ""},
			{"create", "", "pods/eviction", "", namespace}, // not after install --without-evictions
			{"watch", "apps", "statefulsets", "", ""}, {"watch", "apps", "daemonsets", "", ""},
			// Only pre-pull pods: an admission policy ensures that. See the case threat-model.
			{"create", "", "pods", "", namespace}, {"delete", "", "pods", "", namespace},
			{"delete", v1alpha1.Group, "prepulls", "", namespace},
		}},
		{pacer, false, []right{
			// A held deletion changes no workload.
			{"patch", "apps", "statefulsets", "", namespace}, {"patch", "apps", "daemonsets", "", namespace},
			{"get", "", "secrets", "", namespace}, {"list", "", "secrets", "", ""}, {"get", "", "secrets", "", metav1.NamespaceSystem},
			{"deletecollection", "", "pods", "", namespace},
			{"create", "", "pods/exec", "", namespace}, {"create", "", "pods/exec", "", own}, {"create", "", "pods/binding", "", namespace},
			{"create", "", "serviceaccounts/token", "", own}, {"update", "", "nodes", "", ""},
			{"delete", "", "namespaces", "", ""}, {"patch", "", "namespaces", "", ""}, {"get", "", "configmaps", "", namespace},
			{"patch", "admissionregistration.k8s.io", hooks, "another", ""}, {"create", "admissionregistration.k8s.io", hooks, "", ""},
			{"delete", "admissionregistration.k8s.io", hooks, "pacer", ""}, {"patch", "rbac.authorization.k8s.io", "clusterroles", "pacer", ""},
			{"create", "rbac.authorization.k8s.io", "rolebindings", "", own}, {"escalate", "rbac.authorization.k8s.io", "clusterroles", "", ""},
			{"bind", "rbac.authorization.k8s.io", "clusterroles", "", ""}, {"impersonate", "", "users", "", ""}, {"impersonate", "", "serviceaccounts", "", own},
			{"patch", v1alpha1.Group, "pullbudgets", "hub", ""}, {"create", v1alpha1.Group, "pacepolicies", "", ""},
			{"create", v1alpha1.Group, "prepulls", "", namespace},
		}},
		// An admission policy limits its deletions to gated pods, which the case threat-model tries.
		{failsafe, true, []right{
			{"patch", "", "pods", "", namespace}, {"patch", "", "pods/status", "", namespace}, {"list", "", "pods", "", ""}, {"delete", "", "pods", "", namespace},
		}},
		{failsafe, false, []right{
			{"get", "", "secrets", "", own}, {"create", "", "pods", "", own}, {"create", "", "pods", "", namespace}, {"create", "", "pods/eviction", "", namespace},
			{"deletecollection", "", "pods", "", namespace},
			{"patch", "", "nodes/status", "", ""}, {"patch", "admissionregistration.k8s.io", hooks, "pacer", ""},
			{"patch", v1alpha1.Group, "pullbudgets/status", "hub", ""}, {"get", "", "secrets", "", namespace}, {"create", "", "pods/exec", "", namespace},
			{"update", "coordination.k8s.io", "leases", "pullpace-turn", own},
		}},
		{people["pace-view"], false, []right{
			{"patch", "", "pods", "", namespace}, {"create", "", "pods", "", namespace}, {"get", "", "secrets", "", namespace},
			{"create", v1alpha1.Group, "pullbudgets", "", ""}, {"get", "", "secrets", "", own},
		}},
		{people["pace-edit"], true, []right{{"patch", "", "pods", "", namespace}, {"patch", "apps", "deployments", "", namespace}, {"create", v1alpha1.Group, "prepulls", "", namespace}}},
		{people["pace-edit"], false, []right{
			{"patch", "", "pods", "", own}, {"patch", "", "pods", "", metav1.NamespaceDefault}, {"get", "", "secrets", "", own}, {"get", "", "secrets", "", namespace},
			{"create", v1alpha1.Group, "pullbudgets", "", ""}, {"patch", v1alpha1.Group, "pacepolicies", "default", ""}, {"patch", "", "namespaces", namespace, ""},
		}},
		// The admin of a namespace must not rule what all namespaces share.
		{people["admin"], false, []right{
			{"create", v1alpha1.Group, "pullbudgets", "", ""}, {"patch", v1alpha1.Group, "pacepolicies", "default", ""},
			{"get", "", "secrets", "", own}, {"create", "", "pods", "", own}, {"patch", "admissionregistration.k8s.io", hooks, "pacer", ""},
		}},
		{people["platform"], true, []right{{"create", v1alpha1.Group, "pullbudgets", "", ""}, {"patch", v1alpha1.Group, "pacepolicies", "default", ""}}},
		{people["platform"], false, []right{
			{"get", "", "secrets", "", own}, {"create", "", "secrets", "", own}, {"create", "", "pods", "", own},
			{"patch", v1alpha1.Group, "pullbudgets/status", "hub", ""}, {"patch", "", "pods", "", namespace},
		}},
	}
}

var sweepVerbs = []string{"get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"}

// questionsOfAll returns all questions about all resources of the API server: in the stage's
// namespace, in Pace's own, and in all.
func questionsOfAll(c kubernetes.Interface, namespace string) ([]right, error) {
	_, lists, err := c.Discovery().ServerGroupsAndResources()
	if err != nil {
		return nil, fmt.Errorf("asking for all resources: %w", err)
	}
	asked := map[right]bool{}
	for _, list := range lists {
		group, _, versioned := strings.Cut(list.GroupVersion, "/")
		if !versioned {
			group = ""
		}
		for _, resource := range list.APIResources {
			where := []string{""}
			if resource.Namespaced {
				where = []string{"", namespace, v1alpha1.Namespace}
			}
			for _, place := range where {
				for _, verb := range sweepVerbs {
					asked[right{verb: verb, group: group, resource: resource.Name, namespace: place}] = true
				}
			}
		}
	}
	return slices.SortedFunc(maps.Keys(asked), func(a, b right) int { return strings.Compare(a.String(), b.String()) }), nil
}

// sweep returns an error if an account of Pace may do something that its rules do not grant, or the
// reverse. Rights that everybody has do not count.
func sweep(ctx context.Context, s *stage.Stage, c kubernetes.Interface, name string, questions []right) error {
	said, err := grantedTo(ctx, s, name)
	if err != nil {
		return err
	}
	found := make([]error, len(questions))
	group, asking := errgroup.WithContext(ctx)
	group.SetLimit(16)
	who, anybody := serviceAccount(name), subject{user: "system:serviceaccount:" + v1alpha1.Namespace + ":nobody", groups: serviceAccount("").groups}
	for i, question := range questions {
		group.Go(func() error {
			allowed, err := who.may(asking, c, question)
			if err != nil || allowed == said(question) {
				return err
			}
			if everybody, err := anybody.may(asking, c, question); err != nil || everybody {
				return err
			}
			found[i] = fmt.Errorf("%s: allowed %v to %s, its rules say %v", name, allowed, question, !allowed)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return errors.Join(found...)
}

// grantedTo returns a function that tells what the roles of an account grant, cluster-wide and in
// Pace's own namespace.
func grantedTo(ctx context.Context, s *stage.Stage, name string) (func(right) bool, error) {
	var bindings rbacv1.ClusterRoleBindingList
	if err := s.Client.List(ctx, &bindings); err != nil {
		return nil, fmt.Errorf("listing what is given to %q: %w", name, err)
	}
	var everywhere rbacv1.ClusterRole
	for _, b := range bindings.Items {
		if !slices.ContainsFunc(b.Subjects, func(subject rbacv1.Subject) bool {
			return subject.Kind == rbacv1.ServiceAccountKind && subject.Namespace == v1alpha1.Namespace && subject.Name == name
		}) {
			continue
		}
		var role rbacv1.ClusterRole
		if err := s.Client.Get(ctx, client.ObjectKey{Name: b.RoleRef.Name}, &role); err != nil {
			return nil, fmt.Errorf("reading ClusterRole %q: %w", b.RoleRef.Name, err)
		}
		everywhere.Rules = append(everywhere.Rules, role.Rules...)
	}
	var own rbacv1.Role
	if err := s.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: name}, &own); err != nil {
		return nil, fmt.Errorf("reading Role %q: %w", name, err)
	}
	return func(r right) bool {
		return slices.ContainsFunc(everywhere.Rules, r.grantedBy) || r.namespace == v1alpha1.Namespace && slices.ContainsFunc(own.Rules, r.grantedBy)
	}, nil
}

// grantedBy reports whether a rule grants the right for objects of any name.
func (r right) grantedBy(rule rbacv1.PolicyRule) bool {
	return len(rule.ResourceNames) == 0 && slices.Contains(rule.Verbs, r.verb) &&
		slices.Contains(rule.APIGroups, r.group) && slices.Contains(rule.Resources, r.resource)
}
