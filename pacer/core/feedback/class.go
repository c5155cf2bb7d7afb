package feedback

import (
	"maps"
	"slices"
)

// Class is why a pull failed.
type Class string

// The classes. See Classify for the order in which they are recognised.
const (
	Throttled     Class = "Throttled"
	KubeletQPS    Class = "KubeletQPS"
	Auth          Class = "Auth"
	NotFound      Class = "NotFound"
	OldImage      Class = "OldImage"
	WrongPlatform Class = "WrongPlatform"
	NodeStore     Class = "NodeStore"
	Storage       Class = "Storage"
	Retired       Class = "Retired"
	ShortName     Class = "ShortName"
	NoLogin       Class = "NoLogin"
	NotAnImage    Class = "NotAnImage"
	Localhost     Class = "Localhost"
	Upstream      Class = "Upstream"
	PlainHTTP     Class = "PlainHTTP"
	DNS           Class = "DNS"
	TLS           Class = "TLS"
	Timeout       Class = "Timeout"
	Reset         Class = "Reset"
	NodeNetwork   Class = "NodeNetwork"
	Full          Class = "Full"
	Payment       Class = "Payment"
	Blocked       Class = "Blocked"
	Disk          Class = "Disk"
	Mirror        Class = "Mirror"
	NodeConfig    Class = "NodeConfig"
	Incomplete    Class = "Incomplete"
	Policy        Class = "Policy"
	Unknown       Class = "Unknown"
)

// Classes lists every class, in the order of recognition.
func Classes() (all []Class) {
	for _, info := range infos {
		all = append(all, info.Class)
	}
	return all
}

// Kind says what was throttled.
type Kind string

// The kinds of Throttled.
const (
	KindNone     Kind = ""
	KindPull     Kind = "Pull"     // a limit that the registry calls one of pulls
	KindBytes    Kind = "Bytes"    // a limit of bytes in a month
	KindRequest  Kind = "Request"  // a limit of requests of any kind, blobs too
	KindToken    Kind = "Token"    // a limit of the token service, or of logins
	KindAbuse    Kind = "Abuse"    // a block of an address that asked too much
	KindUpstream Kind = "Upstream" // a limit of a mirror, or of the registry behind it
	KindForeign  Kind = "Foreign"  // a quota that everybody who pulls from a public registry shares
	KindProject  Kind = "Project"  // a quota of the project that has the image
	KindUnsaid   Kind = "Unsaid"   // a 429 that does not name the limit
)

// limits say which limit was met, and what helps.
var limits = map[Kind][2]string{
	KindPull:     {"its pull limit", "log in, put a mirror in front, or let Pace spread the pulls"},
	KindBytes:    {"its monthly limit of bytes for an address", "log in, or put a mirror in front: the limit starts anew only next month"},
	KindRequest:  {"a limit on requests, not on pulls", "send fewer requests: start fewer pods at once, use images with fewer layers, and imagePullPolicy IfNotPresent"},
	KindToken:    {"it limits logins, and charged nothing for these pulls", "lower maxParallelImagePulls of the kubelets, so that fewer log in at once, and correct logins that are refused. Then it passes by itself"},
	KindAbuse:    {"its limit against abuse, which counts every request of an address", "stop what asks over and over (crash loops with Always, scanners, probes), then wait a minute"},
	KindUpstream: {"the registry behind the mirror or cache refuses it", "give the mirror a login of its own, and have it fetch each image once, however many nodes wait for it"},
	KindForeign:  {"the quota of the registry's owner is used up, by everybody who pulls from there", "use a mirror or another registry for these images"},
	KindProject:  {"the quota of the project that has the image", "raise the quota if the project is yours, or let Pace spread the pulls. A mirror asks less often"},
	KindUnsaid:   {"it answers 429 and does not say which limit was met", "look at what the controller reads (kubectl pace budget), or ask the registry's owner"},
}

// Kinds lists every kind of Throttled.
func Kinds() []Kind { return slices.Sorted(maps.Keys(limits)) }

// ClassInfo documents one class of failures. Conditions, Events, CLI text and the documentation derive from it.
type ClassInfo struct {
	Class  Class
	Text   string // what happened
	Pauses string // what such a failure pauses if nothing else is known
	Remedy string // what a person can do about it
	Part   Part   // what is at fault if nothing else is known
}

// infos are in the order of recognition. {who} is whoever was asked: the registry or a mirror.
var infos = []ClassInfo{
	{KubeletQPS, "the kubelet's own limit of pulls was met; no registry was asked", pauseNothing, "raise registryPullQPS and registryBurst of the kubelet, or let fewer pods start on one node at once", AtNode},
	{Throttled, "the registry answered 429: a limit of it was met", pauseAccount, "wait, it resumes by itself; for more: authenticate, use a mirror, pin images: `kubectl pace budget`", AtLimit},
	{Full, "the registry, or a cache in front of it, has no room left to store images", pauseNothing, "ask its owner to clean up or to raise the quota. Your images and logins are fine", AtRegistry},
	{Payment, "whoever owns the images has not paid for them, or has switched their registry off", pauseNothing, "ask the owner of the images, or of the registry, to pay, to raise the plan or to switch it on. Trying again does not help", AtRegistry},
	{Blocked, "the registry refuses the address that the node comes from", pauseAccount, "ask its owner to allow that address, or pull through a mirror. Your images and logins are fine", AtRegistry},
	{Policy, "a policy refuses the image: its signature, its vulnerabilities, or where it is from", pauseRevision, "sign or mend the image, or ask whoever set the policy, of the registry or of the nodes", AtImage},
	{Upstream, "the registry is a cache that does not reach its source. Images that it has still come", pauseNothing, "ask the owner of {host} to look at that source. Caches ask it again by themselves, and the message may say when. Your images and logins are fine", AtRegistry},
	{OldImage, "the image has a format that this node's runtime no longer reads", pauseRevision, "build the image again and push it; nodes with containerd 1 still run it, and lose it when they are upgraded", AtImage},
	{WrongPlatform, "the image is not made for the platform of the node", pauseRevision, "push the image for that platform, or keep the pods off those nodes by nodeSelector", AtImage},
	{NotAnImage, "the node has downloaded it and cannot unpack it: it is no image for containers, or a broken one", pauseRevision, "build the image again and push it, or upgrade a very old runtime. Charts, models and WebAssembly are no images: they need a volume, or a runtime of their own", AtImage},
	{Disk, "the node's disk is full, or fails", pauseNode, "free the disk of the node, or let the kubelet collect images earlier; replace a node whose disk fails", AtNode},
	{NodeStore, "the node's own store lacks a part of the image, or cannot unpack it", pauseNode, "remove the image on that node (`crictl rmi`), or replace the node; with imagePullPolicy Never nothing is pulled", AtNode},
	{Localhost, "the node asked itself for the image: its own registry, proxy or runtime fails", pauseNode, "whoever runs {node} must look at that. If the image's name begins with localhost, name a registry that all nodes reach", AtNode},
	{Storage, "the node got no layers from the storage that the registry or a cache sent it to", pauseAccount, "let the nodes reach the host in the message, or have the cache keep the layers itself", AtRegistry},
	{DNS, "the name of {who} could not be resolved", pauseAccount, "look at DNS on the nodes that are named: resolv.conf, the DNS service, a firewall", AtRegistry},
	{PlainHTTP, "{who} speaks http and the nodes ask by https, or the reverse. No certificate is at fault", pauseNothing, "whoever runs the nodes must configure http for the very host and port that the image names, or give the registry a certificate", AtNode},
	{TLS, "the node does not trust {who}, or the reverse: a certificate is not known, has expired or is for another name", pauseAccount, "give the nodes its certificate authority, or the client certificate that it asks for, and check the clocks of the nodes", AtRegistry},
	{NodeNetwork, "the node has no way to the registry's address: it has no IPv6 and the name leads there, or its system refuses the connection", pauseNode, "whoever runs the node must give it that network, look at its firewall and its limits, or have it resolve names to IPv4 first", AtNode},
	{Timeout, "{who} did not answer in time", pauseAccount, "check the way from the nodes to the registry: proxy, firewall, NAT; then the registry itself", AtRegistry},
	{Reset, "{who} is not there, or broke the answer off", pauseAccount, "check the registry's own status page and the way to it; it resumes by itself", AtRegistry},
	{ShortName, "the image's name has no registry, or two, or is no name", pauseRevision, "write the registry into the name once, as in quay.io/acme/api:1. Without one, nodes ask Docker Hub", AtImage},
	{Mirror, "a mirror or proxy on the way failed, or gave what it should not", pauseAccount, "whoever runs it must look at it; nodes that fall back to the registry draw on the account", AtRegistry},
	{NodeConfig, "the configuration of the node's runtime forbids the registry, or names a file that cannot be read", pauseNode, "whoever runs {node} must look at the file in the message. Images and logins are fine", AtNode},
	{Incomplete, "{who} knows the image and accepts the login, and then lacks or refuses a part of the image", pauseNothing, "if a part is not found, push the image again: a clean-up may have removed it. Otherwise ask the owner of {host} to look at its storage, cache or firewall", AtRegistry},
	{Retired, "the registry is shut down and no longer serves the image", pauseRevision, "take the image from its new registry; until then it runs only on nodes that have it", AtImage},
	{NoLogin, "the registry wants a login, and the node sent none", pauseNothing, "give the pods a pull secret for that very host, in their own namespace", Unclear},
	{Auth, "the registry refuses the login, or the image is private", pauseNothing, "rotate or add the pull secret, and check that the pods use it; then it resumes by itself", Unclear},
	{NotFound, "the registry does not have that image or tag", pauseNothing, "fix the reference or push the image; the next revision is not held for it", Unclear},
	{Unknown, "the pull failed in a way that is not understood", pauseAccount, "read the kubelet's words, and report them: Pace does not know them yet", Unclear},
}

// Infos returns the documentation of every class, in the order of recognition.
func Infos() (all []ClassInfo) {
	for _, info := range infos {
		all = append(all, info.Class.Info())
	}
	return all
}

// Info returns the documentation of a class. A class outside the list has that of Unknown.
func (c Class) Info() ClassInfo {
	info := c.info()
	info.Text, info.Remedy = Evidence{}.fill(info.Text), Evidence{}.fill(info.Remedy)
	return info
}

// info returns Info with its placeholders.
func (c Class) info() ClassInfo {
	i := slices.IndexFunc(infos, func(info ClassInfo) bool { return info.Class == c })
	if i < 0 {
		i = len(infos) - 1
	}
	return infos[i]
}
