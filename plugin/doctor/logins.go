package doctor

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// checkLogins finds pulls that go out anonymously although there is a login for them.
func (e checks) checkLogins() {
	e.checkUnusedSecrets()
	e.checkMissingSecrets()
	if list := lists.Filter(e.failures, e.lostItsLogin); len(list) > 0 {
		f := view.Finding{Severity: fail, Registry: list[0].host, Facts: secretFacts(list),
			// The login is not just wrong: then the registry would answer 401. The kubelet sent none, which it does only if
			// no secret is for the registry. Source: kubelet 1.37, PullImage in pkg/kubelet/kuberuntime.
			Text: fmt.Sprintf("pods have a pull secret, but %s treats them as anonymous, so the Secret is missing or is for another registry", list[0].host),
			Fix:  "check that the Secret exists and has credentials for this registry"}
		setReach(&f, list)
		e.addFinding(f)
	}
	for _, b := range e.Budgets {
		for _, a := range b.Status.Accounts {
			text := "the registry reports an IP address although credentials are configured"
			switch a.Doubt {
			case "":
				continue
			case "Unseen":
				text = "the remaining quota does not drop when pods pull"
			}
			e.addWarning(view.Finding{Registry: b.Spec.Registry, Objects: []string{a.Account}, Facts: optionalFact("doubt", a.Doubt, Budgets),
				Text: fmt.Sprintf("for the account %s, %s, so the pods are using a different account and are probably anonymous", a.Account, text),
				Fix:  "check that the pods reference the pull secret of this account, and that the registry accepts it"})
		}
	}
}

// checkUnusedSecrets finds pull secrets that nobody uses, while pods beside them pull without a login.
func (e checks) checkUnusedSecrets() {
	secrets, bare := e.unusedSecrets()
	if len(secrets) == 0 {
		return
	}
	spaces := sets.New[string]()
	f := view.Finding{Fix: "add the Secret to imagePullSecrets in the pods' ServiceAccount, so that new pods authenticate",
		Facts: optionalFact("for which registry", "doctor does not read the contents of Secrets. To see which registry a Secret is for, run `kubectl get secret NAME -n NAMESPACE -o json | jq '.data[]|@base64d|fromjson|.auths//.|keys'`", Secrets)}
	for _, s := range secrets {
		f.Objects = append(f.Objects, s.Namespace+"/"+s.Name)
		spaces.Insert(s.Namespace)
	}
	f.Pods = lists.Sum(sets.List(spaces), func(space string) int { return len(bare[space]) })
	f.Namespaces, f.Text = len(spaces), fmt.Sprintf("no pod or ServiceAccount uses pull secret %s, and %s in the same namespace %s anonymously", firstThree(f.Objects), prose.Plural(f.Pods, "pod"), prose.ByCount(f.Pods, "pulls", "pull"))
	if i := slices.IndexFunc(e.failures, func(x failure) bool { return x.Class == feedback.Throttled && spaces.Has(x.namespace) }); i >= 0 {
		f.Severity, f.Registry = fail, e.failures[i].host
	}
	e.addWarning(f)
}

// unusedSecrets returns the pull secrets that nobody names, in namespaces with pods that name none. It also returns
// these pods, by namespace.
func (e *exam) unusedSecrets() (secrets []Secret, bare map[string][]*corev1.Pod) {
	if !e.wasRead(Secrets) || !e.wasRead(ServiceAccounts) {
		return nil, nil
	}
	named := sets.New[Secret]()
	for _, p := range e.Pods {
		named.Insert(namedBy(p.Namespace, p.Spec.ImagePullSecrets)...)
	}
	for _, sa := range e.ServiceAccounts {
		named.Insert(namedBy(sa.Namespace, sa.ImagePullSecrets)...)
	}
	for _, d := range e.Deployments {
		named.Insert(namedBy(d.Namespace, d.Spec.Template.Spec.ImagePullSecrets)...)
	}
	bare = map[string][]*corev1.Pod{}
	for _, p := range e.activePods {
		if len(p.Spec.ImagePullSecrets) == 0 {
			bare[p.Namespace] = append(bare[p.Namespace], p)
		}
	}
	return slices.DeleteFunc(slices.Clone(e.Secrets), func(s Secret) bool {
		return s.Namespace == v1alpha1.Namespace || named.Has(s) || len(bare[s.Namespace]) == 0
	}), bare
}

func namedBy(namespace string, refs []corev1.LocalObjectReference) []Secret {
	return lists.Map(refs, func(ref corev1.LocalObjectReference) Secret { return Secret{namespace, ref.Name} })
}

// missingSecrets returns the pull secrets that pods name but that do not exist, with the number of these pods.
func (e *exam) missingSecrets() map[Secret]int {
	existing, missing := sets.New(e.Secrets...), map[Secret]int{}
	for _, p := range e.activePods {
		if !e.wasRead(Secrets) || e.Only != "" && e.Only != p.Namespace {
			continue // nobody read the secrets there
		}
		for _, s := range namedBy(p.Namespace, p.Spec.ImagePullSecrets) {
			if s.Name != "" && !existing.Has(s) {
				missing[s]++
			}
		}
	}
	return missing
}

// checkMissingSecrets finds pull secrets that do not exist. Kubelets ignore that silently.
func (e checks) checkMissingSecrets() {
	names, spaces := sets.New[string](), sets.New[string]()
	f := view.Finding{Fix: "create the Secret with `kubectl create secret docker-registry`"}
	for s, n := range e.missingSecrets() {
		names.Insert(s.Namespace + "/" + s.Name)
		spaces.Insert(s.Namespace)
		f.Pods += n
	}
	if f.Pods > 0 {
		f.Namespaces, f.Objects = len(spaces), sets.List(names)
		f.Text = fmt.Sprintf("pull secret %s does not exist, or has the wrong type, so kubelets pull anonymously for %s", firstThree(f.Objects), prose.Plural(f.Pods, "pod"))
		e.addWarning(f)
	}
}

func secretFacts(failures []failure) []view.Fact {
	named := map[string]int{}
	for _, f := range lists.Filter(failures, failure.takesPullSecrets) {
		secrets := f.secrets()
		if f.named != nil && len(secrets) == 0 {
			named["none"]++
		}
		for _, s := range secrets {
			named[s.Namespace+"/"+s.Name]++
		}
	}
	return optionalFact("pull secrets", frequencies(named), Pods)
}
