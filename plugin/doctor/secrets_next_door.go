package doctor

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
)

// A chart often gives a pull secret to its Deployment and forgets the Job with the same image. This file finds that Secret.

// secretUser is a workload that got an image while it had some pull secrets.
type secretUser struct {
	owner   workload.Owner
	image   core.Image
	secrets []Secret
}

// usableBy reports whether a failing pod could name the Secrets, which must be in its own namespace.
func (u secretUser) usableBy(f failure) bool {
	return len(u.secrets) > 0 && u.owner.Namespace == f.namespace
}

func (u secretUser) names() []string { return secretNames(u.secrets) }

func secretNames(secrets []Secret) []string {
	return lists.Map(secrets, func(s Secret) string { return s.Name })
}

// findSecretUsers returns who has got images of a repository with pull secrets. It leaves out the Secrets that are gone, and those
// that the registry denies now.
func (e *exam) findSecretUsers(repository string) []secretUser {
	denied := sets.New[Secret]()
	for _, f := range e.allFailures {
		if f.ongoing && f.denied() && (inspect.RepositoryOf(f.image) == repository || f.LoginRefused && strings.HasPrefix(repository, f.host+"/")) {
			denied.Insert(f.secrets()...)
		}
	}
	existing := sets.New(e.Secrets...)
	users := map[string]secretUser{}
	for image, pods := range e.runningPods {
		if inspect.RepositoryOf(image) != repository {
			continue
		}
		if needsNoSecret(pods) {
			return nil
		}
		for _, p := range pods {
			secrets := lists.Filter(namedBy(p.Namespace, p.Spec.ImagePullSecrets), func(s Secret) bool {
				return safe(s.Name) && !denied.Has(s) && (existing.Has(s) || !e.wasRead(Secrets))
			})
			if len(secrets) > 0 {
				owner := e.workloadOf(p)
				users[owner.String()+" "+string(image)+" "+inspect.LoginOf(p)] = secretUser{owner: owner, image: image, secrets: secrets}
			}
		}
	}
	return lists.Map(slices.Sorted(maps.Keys(users)), func(key string) secretUser { return users[key] })
}

// needsNoSecret reports whether one of the pods that got an image had to pull it without a pull secret. The Secrets of the others may
// then be for other registries. A pod that shares its node with one of those may only have used that pod's copy.
func needsNoSecret(pods []*corev1.Pod) bool {
	withSecret := nodesUnder(lists.Filter(pods, func(p *corev1.Pod) bool { return len(p.Spec.ImagePullSecrets) > 0 }))
	return len(withSecret) > 0 && slices.ContainsFunc(pods, func(p *corev1.Pod) bool { return !withSecret.Has(p.Spec.NodeName) })
}

// secretsNextDoor returns the workload whose pull secrets would probably serve a denied pod, or the zero value. It prefers the pod's
// namespace, and then the very same image.
func (e *exam) secretsNextDoor(f failure) secretUser {
	sentOwn := len(f.secrets()) > 0 && f.Class != feedback.NoLogin // those need renewing
	if !f.ongoing || !f.denied() || f.LockedOut || f.named == nil || !f.takesPullSecrets() || sentOwn || isOfficial(f.image) {
		return secretUser{}
	}
	users := e.secretUsers(inspect.RepositoryOf(f.image))
	if len(users) == 0 {
		return secretUser{}
	}
	closeness := func(u secretUser) int { return 2*oneIf(u.usableBy(f)) + oneIf(u.image == f.image) }
	return slices.MaxFunc(users, func(a, b secretUser) int { return cmp.Compare(closeness(a), closeness(b)) })
}

// lacksSecretNextDoor reports whether a missing pull secret explains a denial better than the verdict on its evidence does.
func (e *exam) lacksSecretNextDoor(f failure, fault feedback.Fault) bool {
	if fault.Part == feedback.AtLimit || fault.Part == feedback.AtNode || len(e.secretsNextDoor(f).secrets) == 0 {
		return false
	}
	deniesOtherLogins := fault.Part == feedback.AtRegistry && e.evidenceOf(f).Facts&feedback.OneLogin == 0
	return f.Class == feedback.NoLogin || !deniesOtherLogins
}

func (e *exam) judgeSecretNextDoor(f failure, fault feedback.Fault) feedback.Fault {
	user := e.secretsNextDoor(f)
	lacks := "have no pull secret"
	if len(f.secrets()) > 0 {
		lacks += " for this registry"
	}
	image := "the same image"
	if user.image != f.image {
		image = "another version of the image"
	}
	secrets := lists.Map(user.secrets, func(s Secret) string { return s.Namespace + "/" + s.Name })
	fault.Part = feedback.AtLogin
	fault.Cause = "the failing pods of " + workloadName(f.owner) + " " + lacks + ", while " + workloadName(user.owner) + " runs " + image + " with " + firstThree(secrets)
	fault.Remedy = "pods can only use Secrets of their own namespace, so create a pull secret in " + f.namespace + ". The owner of " + firstThree(secrets) + " may have the credentials"
	if user.usableBy(f) {
		fault.Remedy = e.adviseOnSecrets(f, user)
	}
	if identity := registries.Of(f.host).NodeIdentity; identity != "" {
		fault.Remedy += ". If that Secret is for another registry, check the kubelet's credential provider, and " + identity
	}
	return fault
}

func (e *exam) adviseOnSecrets(f failure, user secretUser) string {
	again := "recreate the failing pods"
	if f.owner.Kind == workload.CronJobKind {
		again = "delete the failing Job"
	}
	if e.successorsHave(f, user.secrets) {
		return again + ", because only new pods get the pull secret " + firstThree(user.names()) + ", which the template or the ServiceAccount has by now"
	}
	advice := "add the existing Secret " + firstThree(user.names()) + " to the imagePullSecrets of " + f.owner.Kind + " " + f.namespace + "/" + f.owner.Name
	if rollsOutPatches(f.owner) {
		return advice
	}
	return advice + ". Then " + again + ", because only new pods get the pull secret"
}

// rollsOutPatches reports whether a workload replaces its failing pods when its template changes. A StatefulSet waits for them.
func rollsOutPatches(owner workload.Owner) bool {
	return workload.Is[workload.Rolling](owner.Kind) && !workload.Is[workload.Ordered](owner.Kind)
}

// successorsHave reports whether the next pods of a failing workload get some pull secrets without any change.
func (e *exam) successorsHave(f failure, secrets []Secret) bool {
	var refs []corev1.LocalObjectReference
	if w, read := e.workloads[f.owner]; read {
		refs = w.Pods.ImagePullSecrets
	}
	if len(refs) == 0 {
		refs = remedies{e}.secretsOfAccount(f.namespace, serviceAccountOf(f.named))
	}
	return sets.New(namedBy(f.namespace, refs)...).HasAll(secrets...)
}

// canUseSecretNextDoor reports whether the advice for a failure is a pull secret that its namespace already has.
func (e *exam) canUseSecretNextDoor(f failure) bool {
	return e.secretsNextDoor(f).usableBy(f) && !e.isSuperseded(f) && (e.usedNodeLogin(f) || e.faultOf(f).Part == feedback.AtLogin)
}

// addSecretsNextDoor adds a fix for each registry. It patches templates, because a ServiceAccount would give the Secret to other
// workloads too.
func (e remedies) addSecretsNextDoor(list *fixList) {
	byHost := map[string][]failure{}
	for _, f := range lists.Filter(e.failures, e.canUseSecretNextDoor) {
		byHost[f.host] = append(byHost[f.host], f)
	}
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		var names, steps []string
		for _, f := range byHost[host] {
			user := e.secretsNextDoor(f)
			names = lists.AppendNew(names, user.names()...)
			if len(steps) < maxPatches {
				steps = lists.AppendNew(steps, e.useSecretsOf(user, f))
			}
		}
		list.add(UseSecret, host, "give the failing workloads the existing pull secret "+firstThree(names), steps...)
	}
}

// useSecretsOf returns the commands that give a failing workload the pull secrets of another, or a comment if there are none.
func (e remedies) useSecretsOf(user secretUser, f failure) string {
	// The patch repeats the pod's secrets, because a pod that names any no longer inherits those of its ServiceAccount.
	names := lists.AppendNew(secretNames(f.secrets()), user.names()...)
	var commands []string
	if !e.successorsHave(f, user.secrets) {
		patch := patchTemplate(f.owner, `"imagePullSecrets":[`+joinEach(`{"name":%q}`, names)+"]")
		if patch == "" || !safe(names...) {
			return comment("Add %s to the imagePullSecrets of %s, and create it again.", firstThree(user.names()), workloadName(f.owner))
		}
		if rollsOutPatches(f.owner) {
			return patch
		}
		commands = append(commands, patch)
	}
	again := recreateCommand(f.named)
	if job := jobOf(f); job != "" && !e.busyJobs().Has(podKey{f.namespace, job}) {
		again = deleteJobs(f.namespace, job)
	}
	if again == "" {
		return strings.Join(append(commands, comment("Only new pods get the pull secret, so rerun or recreate the failing pods of %s.", workloadName(f.owner))), "\n")
	}
	return strings.Join(append(commands, again), " &&\n")
}
