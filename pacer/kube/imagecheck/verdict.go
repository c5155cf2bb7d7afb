package imagecheck

import (
	"cmp"
	"strings"

	"github.com/pullpace/pace/pacer/core/feedback"
)

// State says whether a new node could pull an image.
type State int

// The states, from the best to the worst.
const (
	// Pullable: a new node could pull the image.
	Pullable State = iota
	// DigestPullable: a node has pulled the image by its digest, and nobody could ask for its tag.
	DigestPullable
	// Unsure: nobody could find out.
	Unsure
	// OnlyOnNodes: the image is not pulled from a registry, so a new node must already have it.
	OnlyOnNodes
	// Lost: a new node could not pull the image.
	Lost
)

// CauseHidden is the cause of losing an image that was public. All other causes are classes of [feedback].
const CauseHidden feedback.Class = "Hidden"

// Verdict is the result of a check.
type Verdict struct {
	State State
	// Cause is why an image is Lost, and ForAll says that it is lost with any credentials.
	Cause  feedback.Class
	ForAll bool
	// Why explains the other states, apart from Pullable.
	Why string
}

// Evidence is all that is known about a [Use].
type Evidence struct {
	Registry RegistryAnswer
	// AppliesToKubelets says that a kubelet would get the same reply if that is Missing.
	AppliesToKubelets bool
	// OtherLogin says that the registry was asked with credentials that say nothing about those of the pods.
	OtherLogin bool
	// WasPublic says that the registry has served the image to an anonymous client before.
	WasPublic bool
	// Node is the zero value unless a node was to be asked.
	Node    NodeAnswer
	Schema1 Schema1
}

// Judge weighs the answers. A node knows best whether its credentials work, but it asks for a digest. Only the registry's own
// answer tells whether the tag still exists.
func Judge(use *Use, e Evidence) Verdict {
	if use.Key.Never {
		return Verdict{State: OnlyOnNodes, Why: "only nodes have it: its imagePullPolicy is Never"}
	}
	verdict := judgeAnswers(use, e)
	if verdict.State != Lost && use.failing != (NodeAnswer{}) {
		return judgeFailing(use, e)
	}
	if verdict.State < Unsure && use.ShortName {
		return unsure("its name has no registry, which CRI-O rejects if registries.conf lists several search registries and no alias")
	}
	return verdict
}

// judgeFailing judges an image that a pod fails to pull, by its tag and with its own credentials. Its kubelet tries again only after
// a back-off, so the image may be back.
func judgeFailing(use *Use, e Evidence) Verdict {
	failure := use.failing.Failure
	switch isDenied := failure == feedback.Auth || failure == feedback.NoLogin; {
	case failure == "":
		return unsure(use.failing.Why)
	case isDenied && e.Node.Pulled, !isDenied && e.Registry.Reply == Serves:
		return unsure("a check has found it, but a pod still fails to pull it: " + failure.Info().Text)
	}
	return Verdict{State: Lost, Cause: failure}
}

func judgeAnswers(use *Use, e Evidence) Verdict {
	reply := e.Registry.Reply
	direct := judgeRegistry(use, e)
	// Example: app:1 was pushed again, and a cleanup removed the untagged image that the node runs. New nodes pull the new one.
	tagMoved := reply == Serves && e.Registry.Digest != "" && !strings.HasSuffix(string(e.Node.Digest), "@"+e.Registry.Digest)
	switch {
	case direct.State == Lost && direct.ForAll && reply != Missing:
		return direct
	case e.Node.Failure == feedback.NotFound && tagMoved:
		return Verdict{}
	case e.Node.Failure != "":
		return Verdict{State: Lost, Cause: e.Node.Failure, ForAll: direct.ForAll && direct.Cause == e.Node.Failure}
	case e.Node.Pulled && e.Node.HasPeers && direct.State != Pullable:
		direct.Why = "a node has pulled it, but perhaps from another node. Otherwise, " + direct.Why
		return direct
	case e.Node.Pulled:
		return judgePulled(use, e, direct)
	case direct.State == Pullable && e.Node.Why != "":
		return unsure("the registry has it, but " + e.Node.Why)
	case direct.State == Unsure && e.Node.Why != "":
		direct.Why += ", and " + e.Node.Why
	}
	return direct
}

// judgePulled judges an image whose digest a node has pulled.
func judgePulled(use *Use, e Evidence, direct Verdict) Verdict {
	switch reply := e.Registry.Reply; {
	case reply == Obsolete:
		return direct
	case reply == Missing && (e.AppliesToKubelets || !use.HasPullSecrets):
		return unsure("the registry says that the image does not exist, but a node has pulled it, from a mirror or with its own credentials")
	case reply == Serves, isPinned(use.Key.Image):
		return Verdict{}
	}
	return Verdict{State: DigestPullable, Why: "a node has pulled it by its digest, but Pace cannot see whether its tag still exists"}
}

// judgeRegistry judges by the registry's answer alone.
func judgeRegistry(use *Use, e Evidence) Verdict {
	switch reply := e.Registry.Reply; {
	case reply == TagMissing:
		return Verdict{State: Lost, Cause: feedback.NotFound, ForAll: true}
	case reply == Blocked:
		return Verdict{State: Lost, Cause: feedback.Policy, ForAll: true}
	case reply == PlatformMissing:
		return Verdict{State: Lost, Cause: feedback.Incomplete, ForAll: true}
	case reply == OtherPlatforms:
		return Verdict{State: Lost, Cause: feedback.WrongPlatform, ForAll: true}
	case reply == Obsolete && !e.Schema1.Now:
		return Verdict{State: Lost, Cause: feedback.OldImage, ForAll: true}
	case reply == Obsolete && !e.Schema1.Next:
		return unsure("its format is obsolete: these nodes can pull it, but nodes with containerd 2 cannot")
	case reply == Serves && e.OtherLogin:
		return unsure("it exists, but it is private, and the pods' credentials were not tried")
	case reply == Serves, reply == Obsolete:
		return Verdict{}
	case reply == Missing && e.AppliesToKubelets:
		return Verdict{State: Lost, Cause: feedback.NotFound, ForAll: true}
	case reply == Denied:
		return Verdict{State: Lost, Cause: feedback.Auth}
	case reply == Hidden && e.WasPublic:
		return Verdict{State: Lost, Cause: CauseHidden}
	case (reply == Hidden || reply == Missing) && use.Imported:
		return Verdict{State: OnlyOnNodes, Why: "only nodes are known to have it: it was imported there, and its registry does not show it"}
	case reply == Hidden:
		return unsure("the registry denies anonymous access, so the image is private or has been deleted")
	case reply == Missing:
		return unsure("the registry tells Pace that the image does not exist, but nodes use other credentials or a mirror")
	}
	return unsure(cmp.Or(e.Registry.Why, "Pace has not checked the registry yet"))
}

func unsure(why string) Verdict { return Verdict{State: Unsure, Why: why} }

// Describe returns what the cause of a loss means, and what to do about it.
func Describe(cause feedback.Class) (text, remedy string) {
	switch cause {
	case CauseHidden:
		return "the image was public, and the registry now denies anonymous access. Its repository was deleted or made private",
			"switch to another image, or give the pods a pull secret that has access"
	case feedback.NotFound:
		return cause.Info().Text, "push the image again, or switch to another image"
	case feedback.Auth, "Denied": // the CRD of earlier versions names this cause
		return "the registry denies access: the credentials were revoked, or the repository was closed or deleted",
			"renew the pull secret, or the nodes' own credentials if the pods have none. If the repository is gone, switch to another image"
	}
	return cause.Info().Text, cause.Info().Remedy
}
