package doctor

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/workload"
)

// isDeniedWithoutSecret reports whether a registry denies a pod that is known to have no pull secret.
func (f failure) isDeniedWithoutSecret() bool {
	return f.denied() && f.named != nil && len(f.secrets()) == 0
}

// usedNodeLogin reports whether the rejected credentials can only be the node's own.
func (e *exam) usedNodeLogin(f failure) bool {
	switch {
	case !f.denied() || !f.sentCredentials():
		return false
	case f.named == nil: // the pod is gone, and its siblings have to tell
		return e.secretlessOwners().Has(f.owner)
	}
	return !slices.ContainsFunc(f.secrets(), func(s Secret) bool { return e.absentSecrets()[s] == 0 })
}

// findSecretlessOwners returns the workloads that are denied, and none of whose denied pods has a pull secret.
func (e *exam) findSecretlessOwners() sets.Set[workload.Owner] {
	without := sets.New[workload.Owner]()
	with := sets.New[workload.Owner]()
	for _, f := range e.allFailures {
		if f.isDeniedWithoutSecret() {
			without.Insert(f.owner)
		} else if len(f.secrets()) > 0 {
			with.Insert(f.owner)
		}
	}
	return without.Difference(with)
}

const nodeLoginSources = "the container runtime's configuration (such as config.toml, registries.yaml or auth.json), the kubelet's config.json, " +
	"or the kubelet's credential provider"

func (e *exam) judgeNodeLogin(f failure, fault feedback.Fault) feedback.Fault {
	fault.Part = feedback.AtNode
	lacks := "the pods have no pull secret"
	if len(f.secrets()) > 0 {
		lacks = "the pods' pull secret does not exist"
	}
	fault.Cause = lacks + ", so the credentials that the registry rejects are the node's own"
	fault.Remedy = "renew the nodes' credentials for " + f.host + ", or remove them if the image is public. They come from " + nodeLoginSources +
		". If they are valid, check the image's name and their access to it"
	identity := registries.Of(f.host).NodeIdentity
	switch {
	case e.evidenceOf(f).Facts&(feedback.NodeServed|feedback.LoginServed) == feedback.NodeServed|feedback.LoginServed:
		fault.Cause = lacks + ", and the node's own credentials can read other images in this registry, but not this one"
		fault.Remedy = "correct the image's name, or grant the nodes' credentials access to the image. They come from " + nodeLoginSources
	case identity != "":
		fault.Remedy = "check the image's name, the kubelet's credential provider, and " + identity + ". Also check for old credentials in the container runtime's configuration"
	}
	if lent := e.secretsNextDoor(f); lent.usableBy(f) {
		fault.Remedy += ". Alternatively, " + e.adviseOnSecrets(f, lent)
	}
	return fault
}

// judgeRefusedWithoutSecret explains a 401 of the token service whose words do not tell whether the node sent credentials.
func judgeRefusedWithoutSecret(f failure, fault feedback.Fault) feedback.Fault {
	fault.Cause = "the pods have no pull secret, so either the registry requires credentials, or it rejects the node's own"
	fault.Remedy = "if the nodes have credentials for " + f.host + ", renew them. They would come from " + nodeLoginSources + ". Otherwise give the pods a pull secret"
	return fault
}
