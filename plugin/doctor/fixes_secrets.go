package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/view"
)

// doctor does not read Secrets, so any Secret may have working credentials for another registry. The commands of this file
// therefore only add Secrets and references. That also helps if credentials are rejected, because a kubelet tries all that match.

// useSecretCommands make ServiceAccounts name the pull secrets that exist but that nobody uses.
func (e remedies) useSecretCommands() []string {
	secrets, bare := e.unusedSecrets()
	unused := map[string][]string{}
	for _, s := range secrets {
		if safe(s.Namespace, s.Name) {
			unused[s.Namespace] = append(unused[s.Namespace], s.Name)
		}
	}
	var out []string
	for _, namespace := range slices.Sorted(maps.Keys(unused)) {
		for _, account := range sets.List(sets.New(view.Each(bare[namespace], serviceAccountOf)...)) {
			if safe(account) {
				out = append(out, e.addToAccount(namespace, account, unused[namespace]...))
			}
		}
	}
	return out
}

func serviceAccountOf(p *corev1.Pod) string { return cmp.Or(p.Spec.ServiceAccountName, "default") }

func (e remedies) secretsOfAccount(namespace, name string) []corev1.LocalObjectReference {
	for i := range e.ServiceAccounts {
		if account := &e.ServiceAccounts[i]; account.Namespace == namespace && account.Name == name {
			return account.ImagePullSecrets
		}
	}
	return nil
}

// addToAccount returns the command that adds pull secrets to a ServiceAccount. Its list has no merge key, so a merge patch
// replaces the list, and a JSON patch can only append to a list that exists.
func (e remedies) addToAccount(namespace, account string, secrets ...string) string {
	if len(e.secretsOfAccount(namespace, account)) == 0 {
		return shell.Command(`kubectl patch serviceaccount %s -n %s -p {"imagePullSecrets":[%s]}`, account, namespace, joinEach(`{"name":%q}`, secrets))
	}
	operations := joinEach(`{"op":"add","path":"/imagePullSecrets/-","value":{"name":%q}}`, secrets)
	return shell.Command("kubectl patch serviceaccount %s -n %s --type json -p [%s]", account, namespace, operations)
}

func joinEach(format string, names []string) string {
	return strings.Join(view.Each(names, func(name string) string { return fmt.Sprintf(format, name) }), ",")
}

// newSecret is a pull secret to create.
type newSecret struct {
	host    string   // empty if its pods pull from several registries
	patches []string // the commands that make pods use it
	manual  []string // the workloads for which there is no such command
}

// makeSecretCommands create the pull secrets that are missing, and a further one for pods whose pull secrets do not work.
func (e remedies) makeSecretCommands() []string {
	planned := e.planMissingSecrets()
	existing := sets.New(e.Secrets...)
	for _, f := range e.failures {
		refused := f.Class == feedback.Auth && f.ongoing && e.evidenceOf(f).Judge().Part == feedback.AtLogin
		needsCredentials := refused && len(f.secrets()) > 0 || f.lostItsLogin()
		served := slices.ContainsFunc(f.secrets(), func(s Secret) bool { return planned[s] != nil && planned[s].host == f.host })
		if !needsCredentials || served || !safeHost.MatchString(f.host) || !safe(f.namespace) {
			continue
		}
		name := freeName("pull-"+budgetName.ReplaceAllString(f.host, "-"), func(name string) bool {
			s := Secret{f.namespace, name}
			return existing.Has(s) || slices.Contains(f.secrets(), s) || planned[s] != nil && planned[s].host != f.host
		})
		secret := cmp.Or(planned[Secret{f.namespace, name}], &newSecret{host: f.host})
		planned[Secret{f.namespace, name}] = secret
		if patch := e.addToPods(f, name); patch != "" {
			secret.patches = view.AppendNew(secret.patches, patch)
		} else if safe(strings.ToLower(f.owner.Kind), f.owner.Name) {
			secret.manual = view.AppendNew(secret.manual, f.owner.Kind+" "+f.owner.Name)
		}
	}
	var out []string
	for _, s := range slices.SortedFunc(maps.Keys(planned), compareSecrets) {
		out = append(out, planned[s].commands(s)...)
	}
	return out
}

func compareSecrets(a, b Secret) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// planMissingSecrets returns the pull secrets that pods name but that do not exist.
func (e remedies) planMissingSecrets() map[Secret]*newSecret {
	missing := e.missingSecrets()
	hosts := map[Secret][]string{}
	for i := range e.Pods {
		p := &e.Pods[i]
		for _, s := range namedBy(p.Namespace, p.Spec.ImagePullSecrets) {
			if missing[s] > 0 && safe(s.Namespace, s.Name) {
				hosts[s] = view.AppendNew(hosts[s], view.Each(e.pullsOf(p), func(pull kube.Pull) string { return pull.Host })...)
			}
		}
	}
	planned := map[Secret]*newSecret{}
	for s, used := range hosts {
		planned[s] = &newSecret{}
		if len(used) == 1 && safeHost.MatchString(used[0]) {
			planned[s].host = used[0]
		}
	}
	return planned
}

// addToPods returns the command that gives the successors of a failing pod a further pull secret, or "" if there is none.
func (e remedies) addToPods(f failure, secret string) string {
	account := serviceAccountOf(f.named)
	inherited := slices.Equal(f.named.Spec.ImagePullSecrets, e.secretsOfAccount(f.namespace, account)) && e.templateHasNoSecrets(f.owner)
	if inherited && safe(account) {
		return e.addToAccount(f.namespace, account, secret)
	}
	// The patch repeats the pod's secrets, because a pod that names any no longer inherits those of its ServiceAccount.
	names := append(view.Each(f.secrets(), func(s Secret) string { return s.Name }), secret)
	if !slices.Contains([]string{"Deployment", "StatefulSet", "DaemonSet"}, f.owner.Kind) || !safe(f.owner.Name) || !safe(names...) {
		return ""
	}
	return shell.Command(`kubectl patch %s %s -n %s -p {"spec":{"template":{"spec":{"imagePullSecrets":[%s]}}}}`,
		strings.ToLower(f.owner.Kind), f.owner.Name, f.namespace, joinEach(`{"name":%q}`, names))
}

// templateHasNoSecrets reports whether a workload is known to name no pull secret itself. Only Deployments are read.
func (e remedies) templateHasNoSecrets(owner kube.Owner) bool {
	return owner.Kind == "Deployment" && slices.ContainsFunc(e.Deployments, func(d appsv1.Deployment) bool {
		return d.Namespace == owner.Namespace && d.Name == owner.Name && len(d.Spec.Template.Spec.ImagePullSecrets) == 0
	})
}

// commands returns the lines that create the Secret and then use it. The credentials come from variables, so that they stay out
// of the shell's history and nothing runs without them. Each registry has its own variables, so that none gets another's token.
func (n *newSecret) commands(s Secret) []string {
	suffix := strings.ToUpper(budgetName.ReplaceAllString(cmp.Or(n.host, s.Namespace+"-"+s.Name), "_"))
	out := []string{fmt.Sprintf("# First set USER_%s, and enter the token with: read -rs TOKEN_%[1]s", suffix)}
	server := n.host
	if server == "" {
		server = fmt.Sprintf(`"${REGISTRY_%s:?}"`, suffix)
		out = append(out, fmt.Sprintf("# Set REGISTRY_%s to the host of the registry that this Secret is for.", suffix))
	}
	if len(n.patches)+len(n.manual) > 0 {
		out = append(out, "# The existing pull secrets stay, because they may serve other registries. If one is only for "+n.host+", you can renew it instead.")
	}
	if len(n.patches) > 0 {
		out = append(out, "# Patching a workload restarts its pods. After patching a ServiceAccount, delete the failing pods.")
	}
	create := shell.Command("kubectl create secret docker-registry %s -n %s", s.Name, s.Namespace) +
		fmt.Sprintf(` --docker-server=%s --docker-username="${USER_%s:?}" --docker-password="${TOKEN_%[2]s:?}"`, server, suffix)
	out = append(out, strings.Join(append([]string{create}, n.patches...), " &&\n"))
	if len(n.manual) > 0 {
		out = append(out, fmt.Sprintf("# Then add %s beside the current pull secrets of these workloads, in the template or ServiceAccount that lists them,", s.Name),
			"# and recreate the failing pods: "+view.Few(n.manual, 5))
	}
	return out
}
