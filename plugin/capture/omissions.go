package capture

import (
	"cmp"
	"slices"

	kubeworkload "github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
	"github.com/pullpace/pace/simulate/report"
	"github.com/pullpace/pace/simulate/scenario"
)

// omissionWording is how a scenario tells of the omissions that have one cause. The cause is the code of the assumption.
type omissionWording struct {
	cause           manifest.Cause
	noun            string
	message, action string
	weight          scenario.Weight // of a remark; LeftOut if it is empty
}

// omissionWordings has the causes in the order in which they matter. Those that a flag or a correction removes come first, then those
// that may hide a DaemonSet, and last those that concern a known number of pods.
func omissionWordings() []omissionWording {
	const render = "Add the rendered manifests with another -f, or " + readTheCluster
	return []omissionWording{{
		cause: manifest.Undeployed, noun: "directory",
		message: "The charts and kustomizations below %s may not all run in one cluster.",
		action:  "Name what the cluster runs. This command names every part, so remove those that it does not run.",
	}, {
		cause: manifest.SeveralClusters, noun: "cluster",
		message: "The input deploys to %s, and an event happens in one.",
		action:  "Name all but one with --accept, as in --accept staging.",
	}, {
		cause: manifest.Remote, noun: "source",
		message: "The pods of %s are not counted, because their charts or bases must be downloaded.",
		action:  "Add --fetch to download them.",
	}, {
		cause: manifest.Rejected, noun: "error",
		message: "Some objects are not counted, because the manifests have %s.",
		action:  "Correct the manifests, and import them again.",
	}, {
		cause: manifest.InvalidBudget, noun: "PullBudget",
		message: "The rate limit of %s is not applied, because of a mistake.",
		action:  "Correct the mistake.",
	}, {
		cause: manifest.EmptyInput, noun: "source",
		message: "No object was found in %s.",
		action:  "Check the path, or the command that should have printed the manifests.",
	}, {
		cause: manifest.FailedCommand, noun: "file",
		message: "An error message stands in place of manifests in %s.",
		action:  "Run the command that wrote the file again.",
	}, {
		cause: manifest.MisnamedKustomization, noun: "kustomization",
		message: "The pods of %s are not counted, because kustomize does not read a file of that name.",
		action:  "Rename the file to kustomization.yaml.",
	}, {
		cause: manifest.OtherRepository, noun: "object",
		message: "The pods of %s are not counted, because their manifests are in other repositories.",
		action:  "Name a copy of each repository with `plan --checkout URL=DIRECTORY`, or add the rendered manifests with another -f.",
	}, {
		cause: manifest.UnrenderedChart, noun: "Helm chart",
		message: "The pods of %s are not counted, because charts must be rendered first.",
		action:  "Give `plan` the values that a chart requires with --values, add the rendered manifests with another -f, or " + readTheCluster,
	}, {
		cause: manifest.Unrendered, noun: "object",
		message: "The pods of %s are not counted, because another tool must render their manifests first.",
		action:  render,
	}, {
		cause: manifest.UnknownValues, noun: "release",
		message: "More pods may run than are counted for %s, because some settings are not applied.",
		action:  render,
	}, {
		cause: manifest.Unread, noun: "path",
		message: "The pods in %s are not counted, because Pace has not read or run them.",
		action:  "Add their manifests with another -f, and name them with `plan --accept`.",
	}, {
		cause: manifest.UnknownKind, noun: "object",
		message: "Pace does not know whether pods come from %s.",
		action:  "Add the manifests of any pods that they start with another -f, and name the objects with `plan --accept`, or " + readTheCluster,
	}, {
		cause: manifest.UncountedImage, noun: "image",
		message: "The pulls of %s are not counted, because the manifests mention such an image, but no pod template uses it.",
		action:  "Add the manifests of any pods that run them with another -f, and name the objects with `plan --accept`, or " + readTheCluster,
	}, {
		cause: manifest.UnknownPods, noun: "place",
		message: "Some pods are not counted, because the manifests leave their images or their number open in %s.",
		action:  "Complete these objects, or " + readTheCluster,
	}, {
		cause: manifest.MorePods, noun: "image",
		message: "An operator may start more pods with %s that the manifests also mention outside of an image field.",
		action:  "To count the pods that run, " + readTheCluster,
	}, {
		cause: manifest.Example, noun: "place",
		message: "The pods in %s are not counted, because the notes of a Helm release may have examples.",
		action:  "Remove the notes, or render the chart with `helm template`.",
	}, {
		cause: manifest.OperatorImage, noun: "object",
		message: "Some images of %s are not counted, because an operator chooses them.",
		action:  "Set the images in these objects, or " + readTheCluster,
	}, {
		cause: manifest.UnusedAutoscaler, noun: "autoscaler",
		message: "The pods of %s are not counted, because the target or the maximum is not known.",
		action:  "Add the workloads that they scale with another -f, and set their maximums.",
	}, {
		cause: manifest.Redefined, noun: "workload",
		message: "A later definition replaces that of %s.",
		action:  "Give them different namespaces if both run, or import the manifests of one cluster at a time.",
	}}
}

// remarkWordings has the causes that do not forbid an all-clear.
func remarkWordings() []omissionWording {
	return []omissionWording{{
		cause: manifest.BoundedHelper, noun: "helper image", weight: scenario.Assumed,
		message: "Operators are assumed to run %s once for each object that may need one, and not on every node.",
	}, {
		cause: manifest.DefaultValues, noun: "chart",
		message: "Default values are used for %s.",
		action:  "Give your own with --values.",
	}, {
		cause: manifest.AbsentValues, noun: "optional source",
		message: "The cluster is assumed not to have %s of values or variables that the files lack.",
		action:  "Add those that exist with another -f.",
	}, {
		cause: manifest.AssumedCheckout, noun: "source",
		message: "The files that were read are assumed to be those of %s in Git.",
		action:  "Check out that revision, or name another directory with --checkout.",
	}, {
		cause: manifest.Tolerated, noun: "mistake",
		message: "The import passed over %s in the manifests.",
		action:  "Correct the manifests. --validate=strict makes each such mistake an error.",
	}, {
		cause: manifest.UnsimulatedKind, noun: "kind",
		message: "Objects of %s start no pods, and are assumed to change none.",
		action:  "To see what they do to pods, " + readTheCluster,
	}}
}

// assumeOmissions names what the files have and their workloads lack.
func (s *capture) assumeOmissions(files manifest.Result) {
	open := lists.Filter(files.Omissions, func(o manifest.Omission) bool { return !o.Accepted })
	for _, wording := range omissionWordings() {
		s.assumeOfPrivate(wording.noun, wording.assumption(scenario.NotCounted, open))
	}
	var accepted []string
	for _, o := range files.Omissions {
		if o.Accepted {
			accepted = append(accepted, o.Handle)
		}
	}
	s.assumeOfPrivate("omission", scenario.Assumption{
		Code: report.AcceptedOmissions, Weight: scenario.LeftOut, Objects: lists.Distinct(accepted),
		Message: "The verdict leaves out %s that you accepted.",
	})
	for _, wording := range remarkWordings() {
		s.assumeOfPrivate(wording.noun, wording.assumption(cmp.Or(wording.weight, scenario.LeftOut), files.Remarks))
	}
}

// assumption returns the assumption for those of some omissions that have the cause.
func (w omissionWording) assumption(weight scenario.Weight, omissions []manifest.Omission) scenario.Assumption {
	a := scenario.Assumption{Code: string(w.cause), Weight: weight, Message: w.message, Action: w.action}
	isPartial := false
	for _, o := range omissions {
		if o.Cause == w.cause {
			isPartial = isPartial || len(a.Objects) > 0 && o.Command != a.Command
			a.Objects = append(a.Objects, o.Subject)
			a.Command = cmp.Or(a.Command, o.Command)
		}
	}
	if isPartial {
		a.Action += " The command is for one of them."
	}
	if w.cause != manifest.Redefined { // each of those is a workload of its own
		a.Objects = lists.Distinct(a.Objects)
	}
	return a
}

// isIncomplete reports whether the files have something that is neither counted nor accepted.
func isIncomplete(files manifest.Result) bool {
	return slices.ContainsFunc(files.Omissions, func(o manifest.Omission) bool { return !o.Accepted })
}

// assumeOperators names what the files leave to operators.
func (s *capture) assumeOperators(files manifest.Result) {
	var counted []string
	for _, w := range files.Workloads {
		startsAllPods := w.Description.Kind == jobKind && s.plan.HasEvent()
		if w.CountedBy() != "" && !w.Autoscaled && !startsAllPods {
			counted = append(counted, w.CountedBy())
		}
	}
	s.assumeOfPrivate("workload", scenario.Assumption{
		Code:   "PodCounts",
		Weight: scenario.LeftOut, Objects: slices.Compact(counted),
		Message: "More pods may run than are counted for %s, as for a Job with more completions than parallelism.",
	})
	s.assumeOf("custom resource", scenario.Assumption{
		Code:    "CustomResources",
		Weight:  scenario.LeftOut,
		Objects: s.namesOf(func(w *workload) bool { return kubeworkload.KindOf(w.owner.Kind).Short == "" }),
		Message: "Only the pods and images of %s are simulated, without other settings or the pods that an operator adds.",
	})
}
