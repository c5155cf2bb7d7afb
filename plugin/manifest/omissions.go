package manifest

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Omission is a part of the input that the workloads of a Result do not stand for.
type Omission struct {
	Cause Cause
	// Subject is the object, the file or the image, with the details that a reader needs.
	Subject string
	// Reason is what the account says. If it is empty, the account has the Subject.
	Reason string
	// Command reads what is missing. It is empty if there is no such command.
	Command string
	// Accepted says that the user has named the omission. Handle is a name for that.
	Accepted bool
	Handle   string
}

// Cause says why something is omitted. It is the code of an assumption.
type Cause string

// The causes for which an entry is not counted.
const (
	// Undeployed is a directory with charts or kustomizations below it that the input does not deploy.
	Undeployed Cause = "UndeployedSources"
	// SeveralClusters is one of the clusters that the objects of Flux or Argo CD deploy to.
	SeveralClusters Cause = "SeveralClusters"
	// Remote is a chart or a base that must be downloaded.
	Remote Cause = "RemoteSources"
	// OtherRepository is a path in a repository that is not on this machine.
	OtherRepository Cause = "OtherRepositories"
	// UnrenderedChart is a Helm chart, and Unrendered any other object that a tool turns into manifests.
	UnrenderedChart Cause = "UnrenderedCharts"
	Unrendered      Cause = "UnrenderedManifests"
	// MisnamedKustomization is a kustomization in a file that kustomize does not read.
	MisnamedKustomization Cause = "MisnamedKustomizations"
	// UnknownValues are settings of a chart that the files lack, or that Pace does not apply.
	UnknownValues Cause = "UnknownValues"
	// Rejected is a document or a file with an error.
	Rejected Cause = "InvalidManifests"
	// InvalidBudget is a PullBudget with a mistake, whose rate limit is lost.
	InvalidBudget Cause = "InvalidPaceObjects"
	// EmptyInput is a source that the user has named, and that has no object.
	EmptyInput Cause = "EmptyInput"
	// FailedCommand is the message of a tool in place of its output.
	FailedCommand Cause = "FailedCommands"
	// Unread is a subdirectory, a link or a template in a directory that was read.
	Unread Cause = "UnreadFiles"
	// Example is an object in the notes of a Helm release.
	Example Cause = "PossibleExamples"
	// UnknownPods are pods whose images or number an object does not tell.
	UnknownPods Cause = "UnknownPods"
	// UncountedImage is an image that an object mentions, and that no workload runs.
	UncountedImage Cause = "UncountedImages"
	// OperatorImage is an image that an operator chooses.
	OperatorImage Cause = "OperatorImages"
	// MorePods is an image of a workload that another field mentions too.
	MorePods Cause = "MorePods"
	// Redefined is an object that a later one replaces.
	Redefined Cause = "RedefinedWorkloads"
	// UnusedAutoscaler has no target, or no maximum.
	UnusedAutoscaler Cause = "UnusedAutoscalers"
	// UnknownKind is whatever no rule knows.
	UnknownKind Cause = "UnknownKinds"
)

// The causes of remarks, which leave the account as it is.
const (
	// Tolerated is a mistake that is only a warning.
	Tolerated Cause = "ManifestWarnings"
	// UnsimulatedKind is a kind of Kubernetes that starts no pods, but may change them.
	UnsimulatedKind Cause = "OtherKinds"
	// BoundedHelper is an operator's helper, which is counted with the most pods that it can have.
	BoundedHelper Cause = "HelperPods"
	// AssumedCheckout is a repository that is taken to be the directory that was read.
	AssumedCheckout Cause = "SameRepository"
	// AbsentValues is an optional ConfigMap or Secret of which the files know nothing.
	AbsentValues Cause = "AbsentValues"
	// DefaultValues is a chart that was rendered without any values of the user.
	DefaultValues Cause = "DefaultValues"
)

// omit records that an entry is not counted in full. unknown describes the pods that an estimate lacks for it, or is empty.
func (r *Reader) omit(e *entry, o Omission, unknown string) {
	o.Accepted = r.isAccepted(e, o.Cause)
	o.Handle = e.Handle()
	e.omissions = append(e.omissions, o)
	if unknown != "" {
		r.leftOut = append(r.leftOut, unknown)
	}
}

// Remark records something that a reader of the result should know, once.
func (r *Reader) Remark(cause Cause, subject string) {
	remark := Omission{Cause: cause, Subject: subject}
	if !r.remarked[remark] {
		r.remarked[remark] = true
		r.remarks = append(r.remarks, remark)
	}
}

// leaveOut says why pods of an object are missing from the price.
func (r *Reader) leaveOut(cause Cause, o *object, why string) {
	r.options.Notef("%s: %s: %s", o.at.Name, o.subject, why)
	r.omit(o.at.entry, Omission{Cause: cause, Subject: o.subject + ": " + why, Reason: why}, o.subject+": "+why)
}

// isHelmfile reports whether a document lists releases for Helmfile or a similar tool.
func isHelmfile(u *unstructured.Unstructured) bool {
	return u.GetKind() == "" && len(mapsIn(u.Object["releases"])) > 0
}

// omitInstalled records the manifests that an object installs.
func (r *Reader) omitInstalled(o *object) {
	subject := o.subject
	if o.key.Kind == "" {
		subject = o.at.Name
	}
	omission := Omission{Cause: Unrendered, Subject: subject, Reason: "installs manifests that are not in the files"}
	r.omit(o.at.entry, omission, fmt.Sprintf("the pods that %s installs, whose manifests are not in the files", subject))
}
