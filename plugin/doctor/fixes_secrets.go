package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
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
		for _, account := range sets.List(sets.New(lists.Map(bare[namespace], serviceAccountOf)...)) {
			if safe(account) {
				out = append(out, e.addToAccount(namespace, account, unused[namespace]...))
			}
		}
	}
	return out
}

const recreateNote = "# Only new pods get the pull secret. Rerun failing Jobs and pipelines, and delete any other pod that keeps failing."

// thenRecreateBarePods completes the patches of useSecretCommands, because the pull secrets of an existing pod cannot change.
func (e remedies) thenRecreateBarePods(patches []string) []string {
	unused, _ := e.unusedSecrets()
	patched := sets.New(lists.Map(unused, func(s Secret) string { return s.Namespace })...)
	recreations := sets.New[string]()
	hosts := sets.New[string]()
	for _, f := range append(lists.Filter(e.failures, e.failsAsAnonymous), e.heldAsAnonymous()...) {
		if f.ongoing && f.takesPullSecrets() && patched.Has(f.namespace) && len(recreations) < maxPatches {
			recreations.Insert(recreateCommand(f.named))
			hosts.Insert(f.host)
		}
	}
	if len(patches) == 0 || len(recreations) == 0 {
		return patches
	}
	commands := strings.Join(slices.Concat(patches, sets.List(recreations.Delete(""))), " &&\n")
	return append(expiryWarnings(sets.List(hosts)), recreateNote, commands)
}

// serviceAccountOf assumes the default for a pod that is gone.
func serviceAccountOf(p *corev1.Pod) string {
	if p == nil {
		return "default"
	}
	return ruleset.ServiceAccountOf(&p.Spec)
}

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
	return strings.Join(lists.Map(names, func(name string) string { return fmt.Sprintf(format, name) }), ",")
}

// newSecret is a pull secret to create.
type newSecret struct {
	host        string    // empty if its pods pull from several registries
	candidates  []string  // the registries that it may be for
	pulls       []failure // those that need it
	recreations []string  // the commands that replace pods which have not started
	patches     []string  // the commands that make pods use it
	manual      []string  // the workloads for which there is no such command
}

// makeSecretCommands create the pull secrets that are missing, and a further one for pods that need credentials. registry is
// empty unless all of these Secrets are for the same one.
func (e remedies) makeSecretCommands() (registry string, out []string) {
	planned := e.planMissingSecrets()
	existing := sets.New(e.Secrets...)
	for _, f := range e.needCredentials() {
		served := slices.ContainsFunc(f.secrets(), func(s Secret) bool { return planned[s] != nil && planned[s].host == f.host })
		if served || !safeHost.MatchString(f.host) || !safe(f.namespace) {
			continue
		}
		name := freeName("pull-"+budgetName.ReplaceAllString(f.host, "-"), func(name string) bool {
			s := Secret{f.namespace, name}
			return existing.Has(s) || slices.Contains(f.secrets(), s) || planned[s] != nil && planned[s].host != f.host
		})
		secret := cmp.Or(planned[Secret{f.namespace, name}], &newSecret{host: f.host, candidates: []string{f.host}})
		planned[Secret{f.namespace, name}] = secret
		secret.pulls = append(secret.pulls, f)
	}
	hosts := sets.New[string]()
	added := map[podKey][]string{}
	for _, s := range slices.SortedFunc(maps.Keys(planned), compareSecrets) {
		for _, f := range slices.CompactFunc(slices.Clone(planned[s].pulls), sameRevision) {
			e.addToPods(f, s.Name, planned[s], added)
		}
		out = append(out, planned[s].commands(s)...)
		hosts.Insert(planned[s].host)
	}
	if len(hosts) == 1 {
		registry = sets.List(hosts)[0]
	}
	return registry, out
}

// sameRevision reports whether the same commands serve two pulls. A workload can have thousands of failing pods.
func sameRevision(a, b failure) bool {
	if a.named == nil || b.named == nil || a.owner != b.owner || a.ongoing != b.ongoing || a.named.Status.Phase != b.named.Status.Phase {
		return false
	}
	return a.named.Labels[revisionLabel(a.named)] != "" && maps.Equal(a.named.Labels, b.named.Labels) && slices.Equal(a.secrets(), b.secrets())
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
				hosts[s] = lists.AppendNew(hosts[s], lists.Map(e.pullsOf(p), func(pull inspect.Pull) string { return pull.Host })...)
			}
		}
	}
	planned := map[Secret]*newSecret{}
	for s, used := range hosts {
		planned[s] = &newSecret{candidates: used}
		if len(used) == 1 && safeHost.MatchString(used[0]) {
			planned[s].host = used[0]
		}
	}
	return planned
}

// addToPods plans how the successors of a failing pod get a further pull secret. added has the Secrets that earlier commands of the
// fix give to each ServiceAccount.
func (e remedies) addToPods(f failure, name string, secret *newSecret, added map[podKey][]string) {
	account := podKey{f.namespace, serviceAccountOf(f.named)}
	// A patch of the template repeats the pod's secrets, because a pod that names any no longer inherits those of its ServiceAccount.
	names := append(lists.Map(f.secrets(), func(s Secret) string { return s.Name }), name)
	patch := patchTemplate(f.owner, `"imagePullSecrets":[`+joinEach(`{"name":%q}`, names)+"]")
	rollsOut := !workload.Is[workload.Ordered](f.owner.Kind) // it waits for its failing pod
	switch {
	case e.inheritsSecrets(f) && safe(account.name):
		if len(e.secretsOfAccount(f.namespace, account.name)) > 0 {
			delete(added, account) // the patch appends, so it need not repeat them
		}
		added[account] = lists.AppendNew(added[account], name)
		patch = e.addToAccount(f.namespace, account.name, added[account]...)
		rollsOut = false
	case patch == "" || f.named == nil || !safe(f.owner.Name) || !safe(names...):
		secret.manual = lists.AppendNew(secret.manual, f.owner.Kind+" "+f.owner.Name)
		return
	}
	secret.patches = lists.AppendNew(secret.patches, patch)
	if command := recreateCommand(f.named); command != "" && f.ongoing && !rollsOut && len(secret.recreations) < maxPatches {
		secret.recreations = lists.AppendNew(secret.recreations, command)
	}
}

// inheritsSecrets reports whether a pod is known to get its pull secrets from its ServiceAccount. An unread ServiceAccount is
// never patched, because the patch could replace its list.
func (e remedies) inheritsSecrets(f failure) bool {
	w, read := e.workloads[f.owner]
	switch {
	case !e.wasRead(Secrets) || !e.wasRead(ServiceAccounts) || read && len(w.Pods.ImagePullSecrets) > 0:
		return false
	case len(f.secrets()) == 0:
		return true
	}
	return read && slices.Equal(f.named.Spec.ImagePullSecrets, e.secretsOfAccount(f.namespace, serviceAccountOf(f.named)))
}

// makeSecretTitle names the fix, and says so if no pull secret for the registry lasts.
func makeSecretTitle(host string) string {
	if token := registries.Of(host).Token; token.Lifetime > 0 && token.Lasting == "" {
		return "create a pull secret, and renew it before its token expires after " + lifetimeOf(token)
	}
	return "create a pull secret with valid credentials"
}

func lifetimeOf(t registries.Token) string { return prose.Plural(int(t.Lifetime.Hours()), "hour") }

// expiryWarnings returns comments about the registries whose tokens expire. A kubelet does not fall back to anonymous pulls, so an
// expired token also breaks the pulls of public images.
func expiryWarnings(hosts []string) []string {
	var warnings []string
	for _, host := range hosts {
		profile := registries.Of(host)
		token := profile.Token
		if token.Lifetime == 0 {
			continue
		}
		lines := []string{
			fmt.Sprintf("# Warning: a token for %s expires after %s, and pulls that use it then fail.", profile.Name, lifetimeOf(token)),
			"# Renew the Secret before then, for example from a CronJob. This prints a token: " + token.Command,
		}
		if token.Lasting != "" {
			lines = append(lines, "# For a Secret that lasts, use "+token.Lasting+" instead of that token.")
		}
		lines = append(lines, "# The kubelet's credential provider needs no Secret and renews the token itself: "+token.Provider+".")
		warnings = lists.AppendNew(warnings, strings.Join(lines, "\n"))
	}
	return warnings
}

// commands returns the lines that create the Secret and then use it. The credentials come from variables, so that they stay out
// of the shell's history and nothing runs without them. Each registry has its own variables, so that none gets another's token.
func (n *newSecret) commands(s Secret) []string {
	suffix := strings.ToUpper(budgetName.ReplaceAllString(cmp.Or(n.host, s.Namespace+"-"+s.Name), "_"))
	out := append(expiryWarnings(n.candidates), fmt.Sprintf("# First set USER_%s, and enter the token with: read -rs TOKEN_%[1]s", suffix))
	server := n.host
	if server == "" {
		server = fmt.Sprintf(`"${REGISTRY_%s:?}"`, suffix)
		out = append(out, fmt.Sprintf("# Set REGISTRY_%s to the host of the registry that this Secret is for.", suffix))
	}
	if slices.ContainsFunc(n.pulls, func(f failure) bool { return len(f.secrets()) > 0 }) {
		out = append(out, "# The existing pull secrets stay, because they may serve other registries. If one is only for "+n.host+", you can renew it instead.")
	}
	if len(n.patches) > 0 {
		out = append(out, "# Patching a workload restarts its pods. Patching a ServiceAccount does not.", recreateNote)
	}
	create := shell.Command("kubectl create secret docker-registry %s -n %s", s.Name, s.Namespace) +
		fmt.Sprintf(` --docker-server=%s --docker-username="${USER_%s:?}" --docker-password="${TOKEN_%[2]s:?}"`, server, suffix)
	out = append(out, strings.Join(slices.Concat([]string{create}, n.patches, n.recreations), " &&\n"))
	if len(n.manual) > 0 {
		out = append(out, fmt.Sprintf("# Then add %s beside the current pull secrets of these workloads, in the template or ServiceAccount that lists them,", s.Name),
			comment("and recreate the failing pods: %s", prose.Few(n.manual, 5)))
	}
	return out
}
