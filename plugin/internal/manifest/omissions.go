package manifest

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Omission is a part of the input that the workloads of a Result do not stand for.
type Omission struct {
	Cause Cause
	// Subject is the object, the file or the image, with the details that a reader needs.
	Subject string
	// Command reads what is missing. It is empty if there is no such command.
	Command string
}

// MayHaveWorkloads reports whether what is omitted gives manifests once it is rendered or read.
func (o Omission) MayHaveWorkloads() bool {
	return o.Cause == UnrenderedChart || o.Cause == Unrendered || o.Cause == Unread
}

// Cause says why something is omitted.
type Cause int

// The causes of omissions.
const (
	// UnrenderedChart is a Helm chart, and Unrendered any other object that a tool turns into manifests.
	UnrenderedChart Cause = iota + 1
	Unrendered
	// Rejected is a document or a file with an error. Tolerated is a mistake that is only a warning.
	Rejected
	Tolerated
	// Unread is a subdirectory or a template in a directory that was read.
	Unread
	// UnknownPods are pods whose images or number an object does not tell.
	UnknownPods
	// MorePods is an image of a workload that another field mentions too.
	MorePods
	// Redefined is an object that a later one replaces.
	Redefined
	// UnusedAutoscaler has no target, or no maximum.
	UnusedAutoscaler
	// UnknownKind is a kind of object in which no pods were found, and that is not known to be harmless.
	UnknownKind
)

// omit records an omission. unknown describes the pods that an estimate lacks for it, or is empty.
func (r *Reader) omit(o Omission, unknown string) {
	r.omissions = append(r.omissions, o)
	if unknown != "" {
		r.leftOut = append(r.leftOut, unknown)
	}
}

// leaveOut says why pods of an object are missing from the price.
func (r *Reader) leaveOut(cause Cause, o *object, why string) {
	r.options.Notef("%s: %s: %s", o.at.file, o.subject, why)
	r.omit(Omission{Cause: cause, Subject: o.subject + ": " + why}, o.subject+": "+why)
}

// isHarmless reports whether objects of a kind are known to start no pod, and to change no pull or wait of one.
func isHarmless(kind string) bool {
	return slices.Contains(strings.Fields(`
		APIService ClusterRole ClusterRoleBinding ConfigMap CSIDriver CustomResourceDefinition Endpoints EndpointSlice Event
		FlowSchema Ingress IngressClass Lease NetworkPolicy PersistentVolume PodSecurityPolicy PriorityLevelConfiguration Role
		RoleBinding Secret Service StorageClass ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding
		ValidatingWebhookConfiguration VolumeSnapshotClass
		Certificate ClusterIssuer DestinationRule ExternalSecret GRPCRoute HTTPRoute Issuer PodMonitor PrometheusRule
		SealedSecret ServiceEntry ServiceMonitor VirtualService
		GitRepository HelmRepository OCIRepository`), kind)
}

// omitUnknownKinds names each kind of the skipped objects once.
func (r *Reader) omitUnknownKinds() {
	named := map[string]bool{}
	for _, o := range r.objects {
		subject := o.key.Kind
		if subject == "" {
			subject = "a document without a kind in " + o.at.file
		}
		if o.skipped && !isHarmless(o.key.Kind) && !named[subject] {
			named[subject] = true
			r.omit(Omission{Cause: UnknownKind, Subject: subject}, "")
		}
	}
}

// installs reports whether an object has a tool install manifests from elsewhere, and Pace knows no command that renders them.
func installs(u *unstructured.Unstructured) bool {
	if u.GetKind() == "" {
		return len(mapsIn(u.Object["releases"])) > 0 // a helmfile
	}
	return slices.Contains(strings.Fields(`
		ApplicationSet.argoproj.io App.kappctrl.k14s.io Bundle.fleet.cattle.io Chart.helm.k0sproject.io
		ClusterExtension.olm.operatorframework.io FluxInstance.fluxcd.controlplane.io GitRepo.fleet.cattle.io
		HelmChartProxy.addons.cluster.x-k8s.io HelmOp.fleet.cattle.io IstioOperator.install.istio.io
		PackageInstall.packaging.carvel.dev Release.helm.crossplane.io RepoSync.configsync.gke.io
		ResourceSet.fluxcd.controlplane.io RootSync.configsync.gke.io Subscription.operators.coreos.com`), u.GroupVersionKind().GroupKind().String())
}

// omitInstalled records the manifests that an object installs.
func (r *Reader) omitInstalled(o *object) {
	subject := o.subject
	if o.key.Kind == "" {
		subject = o.at.file
	}
	r.omit(Omission{Cause: Unrendered, Subject: subject}, fmt.Sprintf("the pods that %s installs, whose manifests are not in the files", subject))
}
