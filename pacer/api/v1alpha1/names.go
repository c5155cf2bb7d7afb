package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Pace uses these names in clusters. They are part of the API: a change breaks installations.
const (
	// Group and Version are those of PullBudget, PacePolicy and PrePull.
	Group   = "pullpace.dev"
	Version = "v1alpha1"

	// Namespace is where Pace runs.
	Namespace = "pullpace-system"
	// DefaultPolicyName is the name of the PacePolicy that an installation creates.
	DefaultPolicyName = "default"
	// FieldManager is the owner of every field that Pace writes.
	FieldManager = "pullpace"
	// Heartbeat is the Lease that the controller renews after each complete turn.
	Heartbeat = "pullpace-turn"
	// FailsafeHeartbeat is the Lease that the failsafe renews while it watches.
	FailsafeHeartbeat = "pullpace-failsafe"

	// Gate is the scheduling gate of a held pod.
	Gate = "pullpace.dev/budget"
	// Taint is the key of the taint of a held node. Its effect is NoSchedule.
	Taint = "pullpace.dev/held"

	// LabelPace with the value LabelPaceEnabled opts a namespace in.
	LabelPace        = "pullpace.dev/pace"
	LabelPaceEnabled = "enabled"
	// LabelPaceProof is the value on the namespace of Pace. The webhook gets only dry runs from there.
	LabelPaceProof = "proof"
	// AnnotationPace with the value AnnotationPaceOff switches Pace off for a namespace.
	AnnotationPace    = "pullpace.dev/pace"
	AnnotationPaceOff = "off"
	// LabelHeld with the value "true" is on every held object, so that people can find and free them without Pace.
	LabelHeld = "pullpace.dev/held"
	// LabelFailing with the value "true" is on a kept pod whose hold has no deadline, because its replacement fails to pull. The
	// admission policy pacer-failing-holds denies the workload's controller the deletion of such a pod.
	LabelFailing = "pullpace.dev/failing"
	// LabelManagedBy with the value ManagedByPace is on the PullBudgets that Pace made unasked.
	LabelManagedBy = "app.kubernetes.io/managed-by"
	ManagedByPace  = "pace"
	// LabelPrePull names the PrePull for which a pod brings images.
	LabelPrePull = "pullpace.dev/pre-pull"

	// LabelPullsFirst is on a pod that pulls for the replacement of the pod that owns it. Its value is "true" if the deletion of that
	// pod is held, and "ahead" if its turn has not come yet. With "check", the pod only checks whether an image can still be pulled.
	LabelPullsFirst = "pullpace.dev/pulls-first"

	// AnnotationPack with the value AnnotationPackNever, on a workload or its pod template, keeps Pace from putting two of its
	// pods on one node.
	AnnotationPack      = "pullpace.dev/pack"
	AnnotationPackNever = "never"
	// AnnotationPullFirst on a workload overrides pullFirst.rollouts of its PacePolicy. With the value Never, on a workload or a
	// node, it also turns pullFirst.drains off.
	AnnotationPullFirst = "pullpace.dev/pull-first"
	// AnnotationWaveSize on a workload is how many nodes may pull for its rollout at once, and AnnotationCanary how many of its new pods
	// must have pulled before the others start. The waves of its PacePolicy still apply.
	AnnotationWaveSize = "pullpace.dev/wave-size"
	AnnotationCanary   = "pullpace.dev/canary"
	// AnnotationDeletion is on a running pod whose deletion is held or released, or whose node has pulled ahead. Its value is a DeletionMark.
	AnnotationDeletion = "pullpace.dev/deletion"
	// AnnotationSeen says that the webhook saw a pod.
	AnnotationSeen = "pullpace.dev/seen"
	// AnnotationHoldUntil is when a hold ends at the latest, in RFC 3339.
	AnnotationHoldUntil = "pullpace.dev/hold-until"
	// AnnotationHoldReason says why a pod or a node waits: "Reason: words".
	AnnotationHoldReason = "pullpace.dev/hold-reason"
	// AnnotationRelease is on released objects. Its value is a ReleaseMark.
	AnnotationRelease = "pullpace.dev/release"
	// AnnotationSaved has the fields that Pace changed, as they were before.
	AnnotationSaved = "pullpace.dev/saved"
	// AnnotationQuote on a dry-run pod asks for a price, and has it in the answer.
	AnnotationQuote = "pullpace.dev/quote"
	// AnnotationVersion on the heartbeat is the version of the program that completed the last turn.
	AnnotationVersion = "pullpace.dev/version"
	// AnnotationProof with the value AskProof on a dry-run pod asks whether it gets the gate. The webhook answers
	// with ProofGated, or with the cause why not.
	AnnotationProof = "pullpace.dev/proof"
	AskProof        = "ask"
	ProofGated      = "gated"
	// AnnotationDisruption is since when Karpenter must not replace nodes of a NodePool, in RFC 3339. If a number
	// follows, Karpenter may replace so many at once.
	AnnotationDisruption = "pullpace.dev/disruption-paused"
	// AnnotationUpgrade is on the nodes of a pool that `kubectl pace drain` replaces: those that were created until this
	// time, in RFC 3339. AnnotationCordoned is on nodes that it has closed for new pods.
	AnnotationUpgrade  = "pullpace.dev/upgrade"
	AnnotationCordoned = "pullpace.dev/cordoned"
	// AnnotationPrepare is on a cordoned node, and asks the controller to pre-pull for the replacements of its pods. It has the time of
	// the request, in RFC 3339. `kubectl pace drain` writes it.
	AnnotationPrepare = "pullpace.dev/prepare"
	// AnnotationWave is the name of the wave in which a pod was released.
	AnnotationWave = "pullpace.dev/wave"
	// AnnotationPaused is the Order of a person to pause a PullBudget or a workload.
	AnnotationPaused = "pullpace.dev/paused"
	// AnnotationResumed is the Order that ended the last pause.
	AnnotationResumed = "pullpace.dev/resumed"
	// AnnotationOverride is the Order of a person to release a pod or a workload.
	AnnotationOverride = "pullpace.dev/override"

	// ConditionHeld is the condition of a pod that says why it waits.
	ConditionHeld = "pullpace.dev/Held"
	// ConditionRolloutPaused is on one failing pod of a revision while Pace pauses that revision. Its reason is ReasonBadImage if the
	// image is proven bad, BreakerOpen if all pulls of the account wait, and otherwise ReasonPullsFailing.
	ConditionRolloutPaused = "pullpace.dev/RolloutPaused"
	ReasonBadImage         = "BadImage"
	ReasonPullsFailing     = "PullsFailing"
	// ConditionApplies of a PacePolicy is False if older policies take all the pods that it selects.
	ConditionApplies = "Applies"
	// ConditionPullBudgetGranted is the condition of a node that says whether it was released. Nodes have it while a
	// policy holds nodes.
	ConditionPullBudgetGranted = "pullpace.dev/PullBudgetGranted"
	// ConditionNodesHeld says whether new nodes can wait as a PacePolicy wants it.
	ConditionNodesHeld = "NodesHeld"
	// ConditionGateActive of a PacePolicy says whether new pods get the gate. ConditionNoneSlipped says whether the
	// webhook saw every pod that the policy covers.
	ConditionGateActive  = "GateActive"
	ConditionNoneSlipped = "NoneSlipped"
	// ConditionPacingWithheld of a PacePolicy says that it asks for more than pulling first, which is all that the installation permits.
	ConditionPacingWithheld = "PacingWithheld"
	// ConditionUnpaced of a PacePolicy says that a registry refuses pulls and that no PullBudget paces it.
	ConditionUnpaced = "Unpaced"
	// ConditionUnknownRegistry of a PacePolicy says that pods ask for nodes unpaced, because their registry has no PullBudget.
	ConditionUnknownRegistry = "UnknownRegistry"
	// ConditionPullSecretsPaced of the PullBudget that Pace made for Docker Hub is false if pods pull from there with
	// pull secrets that no PullBudget covers.
	ConditionPullSecretsPaced = "PullSecretsPaced"
	// ConditionNodesRequested is on a PullBudget while its status lists a scale-up. It is False if no node came for gated pods, or if
	// pods passed unguarded for a reason that the user can change.
	ConditionNodesRequested = "NodesRequested"
	// ConditionUnused is on a PullBudget that Pace made while no pod uses it. Pace deletes the PullBudget if that lasts.
	ConditionUnused = "Unused"
	// ConditionOwnImageApart of a PullBudget says whether Pace's own image comes from another registry.
	ConditionOwnImageApart = "OwnImageApart"
	// ConditionReady is a condition of PullBudgets, PacePolicies and PrePulls. ReasonWaiting is its Reason while a
	// PrePull waits for the registry's limit.
	ConditionReady = "Ready"
	ReasonWaiting  = "WaitingForBudget"
	// WebhookPort is the port for admission requests.
	WebhookPort = 10250
	// TracePort is the port on the loopback address of the controller's pod that serves the calls of its engine.
	TracePort = 8082
)

// GroupVersion returns pullpace.dev/v1alpha1.
func GroupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: Group, Version: Version}
}

// AddToScheme adds the types to a scheme.
func AddToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion(), &PullBudget{}, &PullBudgetList{}, &PacePolicy{}, &PacePolicyList{}, &PrePull{}, &PrePullList{})
	metav1.AddToGroupVersion(s, GroupVersion())
	return nil
}
