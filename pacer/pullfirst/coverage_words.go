package pullfirst

// explain returns a clause that follows "because", and the step that closes the gap. The step is empty if there is none.
func (g Gap) explain() (cause, step string) {
	const (
		annotate   = "annotate the workload with `pullpace.dev/pull-first=Always`"
		setAlways  = "set `pullFirst.rollouts: Always` in the PacePolicy"
		enforce    = "run `kubectl pace mode enforce`"
		onlyProbes = ", which misses failures that only a node can see, such as an expired pull secret"
	)
	switch g {
	case OtherKind:
		return "Pace pulls first only for StatefulSets, DaemonSets and Deployments", ""
	case Exempt:
		return "Pace leaves its own pods alone, and those of Kueue, Knative and gang schedulers", ""
	case SystemWorkload:
		return "only DaemonSets can pull first in kube-system or with a system priority", ""
	case OnDeleteDaemonSet:
		return "Pace holds no deletion for a DaemonSet with the update strategy OnDelete", "use the update strategy RollingUpdate"
	case OnDelete:
		return "the update strategy is OnDelete, and the PacePolicy names no operator",
			"add the operator to `pullFirst.operators.serviceAccounts` in the PacePolicy, if it tolerates a denied deletion"
	case KubeSystem:
		return "the installation does not permit pulling first in kube-system",
			"install with `--pull-first-kube-system` (chart value `pullFirstKubeSystem`), opt in the namespace, and " + annotate
	case SystemDaemonSet:
		return "a system DaemonSet must opt in by itself", annotate
	case SwitchedOff:
		return "the namespace has the annotation `pullpace.dev/pace=off`", "remove that annotation"
	case NotOptedIn:
		return "the namespace is not opted in", "label the namespace with `pullpace.dev/pace=enabled`"
	case NoPolicy:
		return "no PacePolicy selects the pods", "create a PacePolicy, or change the selectors of one"
	case ModeOff:
		return "the PacePolicy is in Off mode", enforce
	case PausedInstead:
		return "`deleteFirst: Pause` keeps the old pods only while the quota is short", "set `deleteFirst: SurgeOnly` in the PacePolicy"
	case AnnotatedNever:
		return "the annotation `pullpace.dev/pull-first` is Never", annotate
	case PolicyNever:
		return "`pullFirst.rollouts` of the PacePolicy is Never", setAlways
	case ShadowMode:
		return "the PacePolicy is in Shadow mode", enforce
	case AnnotatedAtRisk:
		return "the annotation `pullpace.dev/pull-first` is WhenAtRisk" + onlyProbes, annotate
	case PolicyAtRisk:
		return "`pullFirst.rollouts` of the PacePolicy is WhenAtRisk" + onlyProbes, setAlways
	case MarkRejected:
		return "the API server has rejected Pace's mark on one of its pods, or its ReplicaSet", "exempt Pace's service account from the policy or quota that the Event `Unprotected` names"
	case NoPrePulls:
		return "Pace lacks the permission to pre-pull and only probes the registry" + onlyProbes,
			"install with `--without-prepulls=false` (chart value `prePulls`)"
	}
	return "", ""
}

// Protection is the answer of all commands about one workload. It converts to the type that documents their output.
type Protection struct {
	Workload  string
	Protected bool
	Reason    string
	Message   string
	Remedy    string
}

// Describe returns the answer for a workload with this gap.
func (g Gap) Describe(workload string) Protection {
	cause, step := g.explain()
	p := Protection{Workload: workload, Protected: g == "", Reason: string(g), Message: "not protected, because " + cause, Remedy: step}
	switch g {
	case "":
		p.Message = "protected"
	case PausedInstead, AnnotatedAtRisk, PolicyAtRisk, NoPrePulls:
		p.Message = "only partly protected, because " + cause
	}
	return p
}

// Describe returns the answer for the workload. Nothing tells who will delete the pods of an OnDelete StatefulSet.
func (w Workload) Describe(name string) Protection {
	p := w.Gap().Describe(name)
	if p.Protected && w.OnDelete {
		p.Message += " if an operator that the PacePolicy names replaces the pods"
	}
	return p
}
