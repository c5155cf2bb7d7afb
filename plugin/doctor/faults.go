package doctor

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/view"
)

// Package feedback judges a failure by the pulls beside it. This file adds what only a snapshot shows: who asked for the
// image, whether a pull was tried at all, and which nodes still have the image.

// sandboxPull finds the sandbox image in the messages of CRI-O and cri-dockerd, which do not call it that.
var sandboxPull = regexp.MustCompile(`(?:initializing source docker://|failed pulling image ")([^\s"]*[^\s":])`)

const reasonSandbox = "FailedCreatePodSandBox"

// failedImage returns the image whose pull failed, if an Event is about that.
func failedImage(ev *corev1.Event) (image string, failed bool) {
	image, failed = inspect.FailedPull(ev.Reason, ev.Message)
	if image == "" && ev.Reason == reasonSandbox {
		if m := sandboxPull.FindStringSubmatch(ev.Message); m != nil {
			return m[1], true
		}
	}
	return image, failed
}

func (f failure) ofSandbox() bool { return f.reason == reasonSandbox }

func (f failure) neverPulls() bool { return f.reason == "ErrImageNeverPull" }

func (f failure) denied() bool { return f.Class == feedback.Auth || f.Class == feedback.NoLogin }

// subject says what failed, as the beginning of a finding.
func (f failure) subject() string {
	host := cmp.Or(f.host, "an unknown registry")
	switch {
	case f.neverPulls() || f.reason == "InvalidImageName":
		return "nothing was pulled"
	case f.ofSandbox():
		return "the container runtime's sandbox (pause) image is missing, and pulling it from " + host + " failed"
	}
	return "pulling from " + host + " failed"
}

const (
	restoreSandbox = "restore the sandbox image on these nodes (`crictl pull --creds`, or `ctr -n k8s.io images import`), then pin it against garbage collection: " +
		"`ctr -n k8s.io images label IMAGE io.cri-containerd.pinned=pinned`, or pinned_images in CRI-O"
	replaceDeleted = "check with `docker manifest inspect IMAGE` whether the images still exist. If not, switch to another publisher or push your own copies"
)

// faultOf says who is at fault for a failure.
func (e *exam) faultOf(f failure) feedback.Fault {
	fault := e.evidenceOf(f).Judge()
	missing := f.Class == feedback.NotFound
	unexplained := fault.Part == feedback.AtRegistry || fault.Part == feedback.Unclear
	stopped := e.stoppedRegistryOf(f)
	switch {
	case f.Class != feedback.Throttled && e.isSuperseded(f):
		fault = e.judgeSuperseded(f, fault)
	case f.lacksError():
		fault = e.judgeMissingError(f, fault)
	case f.neverPulls():
		fault.Part = feedback.AtNode
		fault.Cause = "the image is not on the node, and imagePullPolicy is Never"
		fault.Remedy = "load the image onto the node (`ctr -n k8s.io images import FILE`), or push it to a registry and change imagePullPolicy to IfNotPresent"
	case f.ofSandbox() && (f.denied() || missing) && !f.LockedOut:
		fault.Part = feedback.AtNode
		fault.Cause = "the registry denies the image or does not have it, and pull secrets do not apply to it"
		fault.Remedy = restoreSandbox + ". If the image's name is wrong, correct it in the runtime's configuration"
	case f.ofSandbox() && f.Class == feedback.Throttled:
		fault.Remedy = "pull secrets do not apply to this image, so " + restoreSandbox
	case f.ofSandbox():
		fault.Remedy += ". Until then, " + restoreSandbox
	case f.LockedOut: // nothing beside the pull changes this advice
	case f.failedSignatureCheck():
		fault = judgeSignature(f, fault)
	case e.mayBeLocalImage(f):
		fault = e.judgeLocalImage(f, fault)
	case stopped.name != "":
		fault = stopped.explain(fault)
	case e.isDeniedByNode(f):
		fault = judgeDeniedNode(f, fault)
	case f.askedLocalProxy():
		fault = e.judgeLocalProxy(f, fault)
	case e.usedNodeLogin(f) && fault.Part != feedback.AtLimit:
		fault = e.judgeNodeLogin(f, fault)
	case e.lacksSecretNextDoor(f, fault):
		fault = e.judgeSecretNextDoor(f, fault)
	case f.isDeniedWithoutSecret() && f.LoginRefused && f.Class == feedback.Auth && fault.Part == feedback.AtLogin:
		fault = judgeRefusedWithoutSecret(f, fault)
	case unexplained && f.denied() && isOfficial(f.image) && len(f.secrets()) == 0 && !f.LoginRefused:
		fault = e.judgeDeniedOfficial(f, fault)
	case unexplained && missing && f.ongoing && e.othersFail(f) && e.onlyReleasesFail(f.host):
		fault.Part = feedback.AtImage
		fault.Cause = "the images are new in a rollout and no node has them, so the references may be wrong or unpublished"
		fault.Remedy = "check one with `" + shell.Command("docker manifest inspect %s", f.image) + "`. Then correct or push the images, or roll back"
	case unexplained && missing && e.othersFail(f) && registries.WellKnown(f.host):
		fault.Part = feedback.Unclear
		fault.Cause = "the images may have been deleted or moved, or a mirror cannot fetch them"
		fault.Remedy = replaceDeleted
	case fault.Part == feedback.AtRegistry && missing:
		fault.Cause += ", but the images may also have been deleted"
		fault.Remedy = "contact the owner of " + f.host + ", and ask whether a retention policy has deleted the images"
	case fault.Part == feedback.AtRegistry && f.denied() && e.onePublisherFails(f.host):
		fault.Part = feedback.Unclear
		fault.Cause = "all belong to one publisher, so the images may have been deleted or made private, or the registry is failing"
		fault.Remedy = replaceDeleted + ". Private images need a pull secret"
	case f.Class == feedback.Throttled:
		fault = e.judgeThrottling(f, fault)
	}
	return fault
}

// judgeThrottling leaves out the remedies for a rate limit that cannot help this cluster.
func (e *exam) judgeThrottling(f failure, fault feedback.Fault) feedback.Fault {
	if e.isRelayed(f) {
		evidence := e.evidenceOf(f)
		evidence.Kind = feedback.KindUpstream
		fault = evidence.Judge()
		if !e.isKnownCache(f.host) {
			fault.Cause = "the registry is throttling pulls in the words of Docker Hub. Either it is a cache whose upstream is rate limiting it, or it has such a limit of its own"
			fault.Remedy = "if " + f.host + " is a cache, " + fault.Remedy + ". Otherwise ask its owner for the rate limit, and declare that in a PullBudget"
		}
		return fault
	}
	if strings.Contains(fault.Remedy, "kubectl pace budget") && len(e.accounts(f.host)) == 0 { // that command would show nothing
		fault.Remedy = "use a mirror, or ask the owner of " + f.host + " for its rate limit and whether credentials raise it"
	}
	if e.inOwnCloud(f.host) {
		fault.Remedy = strings.Replace(fault.Remedy, "registry credentials or ", "", 1)
	}
	if !e.paceHelps(f.host) {
		fault.Remedy = strings.TrimSuffix(fault.Remedy, ", or let Pace pace the pulls")
	}
	return fault
}

func (e *exam) othersFail(f failure) bool { return e.evidenceOf(f).Facts&feedback.OthersFail != 0 }

// deniesOnePublisher reports whether a public registry denies only images below one path, such as docker.io/acme. These
// registries answer for a deleted repository as for a private one.
func (e *exam) deniesOnePublisher(host string) bool {
	publishers := sets.New[string]()
	for _, f := range e.allFailures {
		if f.host == host && f.denied() {
			publisher, _, _ := strings.Cut(strings.TrimPrefix(string(f.image), host+"/"), "/")
			publishers.Insert(publisher)
		}
	}
	return registries.WellKnown(host) && len(publishers) == 1 && !publishers.Has("library")
}

// adviseOnLastCopies tells people to keep the nodes that have images which their registry may have lost.
func (e *exam) adviseOnLastCopies(f *view.Finding, failures []failure) {
	nodes := sets.New[string]()
	seen := sets.New[core.Image]()
	for _, x := range failures {
		gone := slices.Contains([]feedback.Class{feedback.NotFound, feedback.Retired, feedback.Incomplete}, x.Class)
		hidden := x.denied() && f.Fault == string(feedback.Unclear)
		if (gone || hidden || x.neverPulls()) && x.ongoing && !seen.Has(x.image) && !e.isSuperseded(x) {
			seen.Insert(x.image)
			maps.Copy(nodes, e.holders(x.image))
		}
	}
	if failures[0].neverPulls() {
		f.Facts = append(f.Facts, optionalFact("copies on", firstThree(sets.List(nodes.Difference(nodesOf(failures)))), Nodes)...)
	} else if len(nodes) > 0 && f.Fault != string(feedback.AtNode) && f.Fault != string(feedback.AtLimit) {
		f.Facts = append(f.Facts, optionalFact("copies on", prose.Few(sets.List(nodes), 10), Nodes)...)
		f.Fix += ". Keep the nodes that have copies, which may be the last, and export the images there: `ctr -n k8s.io images export FILE IMAGE`"
	}
}
