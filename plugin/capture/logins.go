package capture

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/simulate/scenario"
)

// hubAccount stands for Docker Hub as the pods with credentials see it, while others pull anonymously. A simulated registry has one
// quota.
const hubAccount = "account.docker.io"

// puller is a workload, or a DaemonSet that is only images of its pools.
type puller struct {
	name      string
	namespace string
	secrets   []corev1.LocalObjectReference
	pulls     []inspect.Pull
}

func (s *capture) pullers() []puller {
	all := lists.Map(s.sortedWorkloads(), func(w *workload) puller {
		return puller{name: w.name, namespace: w.owner.Namespace, secrets: s.pullSecretsOf(w), pulls: w.pulls}
	})
	for _, p := range s.pools {
		for owner, pods := range p.daemons {
			if spec := &pods[0].Spec; s.workloads[owner] == nil {
				all = append(all, puller{name: s.names.called("workload", fullName(owner)), namespace: owner.Namespace, secrets: spec.ImagePullSecrets, pulls: inspect.Pulls(spec)})
			}
		}
	}
	return all
}

// isMissing reports whether a cluster is known to lack a pull secret.
func (s *capture) isMissing(namespace string, secret corev1.LocalObjectReference) bool {
	return s.PullSecrets != nil && !s.PullSecrets.Has(kubeworkload.Owner{Namespace: namespace, Name: secret.Name})
}

// mayBeFor reports whether one of some pull secrets may exist, and be for a host.
func (s *capture) mayBeFor(host, namespace string, secrets []corev1.LocalObjectReference) bool {
	return slices.ContainsFunc(secrets, func(ref corev1.LocalObjectReference) bool {
		hosts, known := s.secretHosts[kubeworkload.Owner{Namespace: namespace, Name: ref.Name}]
		return !s.isMissing(namespace, ref) && (!known || slices.Contains(hosts, host))
	})
}

// separateLogin gives the account of the plan only to the pods with a pull secret. If no pod names one, the nodes must have it.
func (s *capture) separateLogin() {
	if s.plan.Login == "" || s.plan.LoginOnNodes {
		return
	}
	anonymous, ofAnonymous := sets.New[string](), sets.New[core.Image]()
	isOnPods := false
	for _, p := range s.pullers() {
		for _, pull := range lists.Filter(p.pulls, func(pull inspect.Pull) bool { return pull.Host == core.DockerHub }) {
			hasLogin := s.mayBeFor(core.DockerHub, p.namespace, p.secrets)
			isOnPods = isOnPods || hasLogin || slices.ContainsFunc(p.secrets, func(ref corev1.LocalObjectReference) bool { return s.isMissing(p.namespace, ref) })
			if !hasLogin {
				anonymous.Insert(p.name)
				ofAnonymous.Insert(pull.Image)
			}
		}
	}
	if !isOnPods || len(anonymous) == 0 {
		return
	}
	s.hasAnonymousPods = true
	for ref, i := range s.images {
		if i.host == core.DockerHub && !ofAnonymous.Has(ref) {
			i.host = hubAccount
		}
	}
	for _, hosts := range []*[]string{&s.plan.Mirrors, &s.plan.Outages} {
		if slices.Contains(*hosts, core.DockerHub) {
			*hosts = append(slices.Clip(*hosts), hubAccount)
		}
	}
	s.assumeOf("workload", scenario.Assumption{
		Code: "PodsWithoutLogin", Weight: scenario.Assumed, Objects: sets.List(anonymous),
		Message: "The credentials do not apply to %s without a pull secret.",
		Action:  "If the nodes have the credentials, add --login-on-nodes.",
	})
}

// assumeMissingSecrets names the workloads whose pull secrets are all gone. They run until a node has to pull.
func (s *capture) assumeMissingSecrets() {
	names := sets.New[string]()
	for _, p := range s.pullers() {
		exists := func(ref corev1.LocalObjectReference) bool { return !s.isMissing(p.namespace, ref) }
		if len(p.secrets) > 0 && !slices.ContainsFunc(p.secrets, exists) && s.plan.HasEvent() {
			names.Insert(p.name + " needs Secret/" + s.names.called("secret", p.secrets[0].Name))
		}
	}
	s.assumeOf("workload", scenario.Assumption{
		Code: "MissingPullSecrets", Weight: scenario.NotCounted, Objects: sets.List(names),
		Message: "The pull secrets of %s do not exist, so new nodes cannot pull their private images.",
		Action:  "Create the Secrets. If the images are public, add --accept MissingPullSecrets.",
	})
}
