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
	NodeTimeout   Class = "NodeTimeout"
	Rejected      Class = "Rejected"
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
	KindPull:     {"its pull rate limit is exhausted", "use registry credentials or a mirror, or let Pace pace the pulls"},
	KindBytes:    {"its monthly data limit for this egress IP is exhausted", "use registry credentials or a mirror, because this limit resets only next month"},
	KindRequest:  {"its rate limit on all requests, not only pulls, is exceeded", "send fewer requests: start fewer pods at once, use images with fewer layers, and set imagePullPolicy to IfNotPresent"},
	KindToken:    {"it limits authentication requests; these pulls used no quota", "lower the kubelets' maxParallelImagePulls, so that fewer pulls authenticate at once, and correct any invalid credentials. The throttling then ends by itself"},
	KindAbuse:    {"its abuse rate limit, which counts every request from an egress IP, is exceeded", "stop repeated requests to the registry (from crash loops with imagePullPolicy Always, scanners or monitoring), then wait a minute"},
	KindUpstream: {"the upstream registry is rate limiting the mirror or cache", "give the mirror its own credentials, and configure it to fetch each image only once, however many nodes wait for it"},
	KindForeign:  {"the quota that all users of this registry share is exhausted", "use a mirror or another registry for these images"},
	KindProject:  {"the quota of the project that hosts the image is exhausted", "raise the quota if the project is yours, use a mirror, or let Pace pace the pulls"},
	KindUnsaid:   {"it returns 429 without saying which rate limit was exceeded", "run `kubectl pace budget` to see whether the registry reports a rate limit, or ask the registry's owner"},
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

// raiseTimeout names the setting with which each runtime cancels a pull that makes no progress.
const raiseTimeout = "raise the runtime's timeout (containerd: image_pull_progress_timeout, CRI-O: pull_progress_timeout, " +
	"cri-dockerd: --image-pull-progress-deadline and --runtime-request-timeout)"

// infos are in the order of recognition. {who} is whoever was asked: the registry or a mirror.
var infos = []ClassInfo{
	{KubeletQPS, "the kubelet's own pull rate limit was exceeded, and no registry was contacted", pauseNothing, "raise the kubelet's registryPullQPS and registryBurst, or start fewer pods on one node at once", AtNode},
	{Throttled, "the registry returned 429, because one of its rate limits was exceeded", pauseAccount, "wait, because pulls resume automatically. To get more quota, use credentials or a mirror, or pin images. See `kubectl pace budget`", AtLimit},
	{Full, "the registry, or a cache in front of it, has run out of storage", pauseNothing, "ask the registry's owner to free up storage or to raise the quota. Your images and credentials are fine", AtRegistry},
	{Payment, "the registry's bill is unpaid, or its owner has disabled it", pauseNothing, "ask the owner of the images or of the registry to pay, upgrade the plan or enable the registry. Retrying does not help", AtRegistry},
	{Blocked, "the registry blocks the node's egress IP", pauseAccount, "ask the registry's owner to allow the node's egress IP address, or pull through a mirror. Your images and credentials are fine", AtRegistry},
	{Policy, "a policy rejects the image because of its signature, its vulnerabilities or its origin", pauseRevision, "sign or fix the image, or contact whoever manages the image policy of the registry or the nodes", AtImage},
	{Upstream, "the registry is a cache that cannot reach its upstream. It still serves the images that it has cached", pauseNothing, "ask the owner of {host} to check the upstream. Caches retry automatically, and the error message may say when. Your images and credentials are fine", AtRegistry},
	{OldImage, "this node's container runtime no longer supports the image's format", pauseRevision, "rebuild and push the image. Nodes with containerd 1.x can still run the old image, but only until they are upgraded", AtImage},
	{WrongPlatform, "the image is not built for the node's platform", pauseRevision, "push the image for that platform, or use a nodeSelector to keep the pods off those nodes", AtImage},
	{NotAnImage, "the node downloaded the image but cannot unpack it, because it is corrupt or is not a container image", pauseRevision, "rebuild and push the image, or upgrade a very old runtime. Helm charts, models and WebAssembly modules need a volume or their own runtime", AtImage},
	{Disk, "the node's disk is full or failing", pauseNode, "free up disk space on the node, or make the kubelet's image garbage collection start earlier. Replace the node if its disk is failing", AtNode},
	{NodeTimeout, "the container runtime's own timeout ended the pull while the node was unpacking the image", pauseNode, raiseTimeout + ", or give the node a faster disk. The image, the node's image store and the registry are fine", AtNode},
	{NodeStore, "the node's image store lacks a part of the image, or cannot unpack it", pauseNode, "remove the image on that node (`crictl rmi`), or replace the node. If a pod has imagePullPolicy Never, the kubelet does not pull the removed image again", AtNode},
	{Localhost, "the node requested the image from localhost, and its local registry, proxy or runtime failed", pauseNode, "check the local registry, proxy and container runtime on {node}. If the image's name begins with localhost, use a registry that all nodes can reach", AtNode},
	{Storage, "the node was redirected to the blob storage of the registry or a cache, and could not download layers from there", pauseAccount, "allow the nodes to reach the host in the error message, or configure the cache to serve layers itself", AtRegistry},
	{DNS, "the name of {who} could not be resolved", pauseAccount, "check DNS on the affected nodes: resolv.conf, the DNS service and firewalls", AtRegistry},
	{PlainHTTP, "{who} serves HTTP while the nodes use HTTPS, or the reverse. This is not a certificate problem", pauseNothing, "configure the nodes to use HTTP for the exact host and port in the image's name, or give the registry a certificate", AtNode},
	{TLS, "the TLS handshake with {who} failed, because a certificate is untrusted, expired or for another name", pauseAccount, "give the nodes the registry's CA bundle or the client certificate that it requires, and check the nodes' clocks", AtRegistry},
	{NodeNetwork, "the node cannot connect to the registry's IP address: it lacks IPv6, or its operating system blocks the connection", pauseNode, "check the node's network, firewall and connection limits, or make it prefer IPv4 addresses", AtNode},
	{Timeout, "{who} timed out", pauseAccount, "check the network path from the nodes to the registry (proxy, firewall, NAT), then the registry itself", AtRegistry},
	{Reset, "{who} is unreachable or closed the connection", pauseAccount, "check the registry's status page and the network path to it. Pulls resume automatically", AtRegistry},
	{ShortName, "the image reference is invalid, has no registry host, or has two registry hosts", pauseRevision, "name the registry exactly once, as in quay.io/acme/api:1. If the name has no registry, nodes pull from Docker Hub", AtImage},
	{Mirror, "a mirror or proxy failed, or returned wrong content", pauseAccount, "ask the operator of the mirror or proxy to check it. If nodes fall back to the registry, their pulls count against its rate limit", AtRegistry},
	{NodeConfig, "the configuration of the node's container runtime blocks the registry, or refers to an unreadable file", pauseNode, "on {node}, check the file that the error message names. Images and credentials are fine", AtNode},
	{Incomplete, "{who} has the manifest and accepts the credentials, but lacks or denies a part of the image", pauseNothing, "if a part is not found, push the image again, because a cleanup may have removed it. Otherwise ask the owner of {host} to check its storage, cache or firewall", AtRegistry},
	{Retired, "the registry has been shut down and no longer serves the image", pauseRevision, "pull the image from its new registry. Until you do, the image runs only on nodes that have already pulled it", AtImage},
	{NoLogin, "the registry requires credentials, and the node sent none", pauseNothing, "give the pods a pull secret that is in their own namespace and matches the registry's host exactly", Unclear},
	{Auth, "the registry rejects the credentials, or the image is private", pauseNothing, "rotate or add the pull secret, and check that the pods use it. Pulls then resume automatically", Unclear},
	{NotFound, "the registry does not have that image or tag", pauseNothing, "fix the reference or push the image. This failure does not delay the workload's next revision", Unclear},
	{Rejected, "{who} answered, but rejected the request with an unexpected HTTP status", pauseNothing, "check the repository path in the image's name, then ask the owner of {host} to look up the request in the logs of the registry and its proxy. Retrying does not help", AtRegistry},
	{Unknown, "the pull failed with an error that Pace does not recognise", pauseAccount, "read the kubelet's error message, and report it to the Pace project", Unclear},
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

// Label names a class in a sentence. The name Reset alone would mislead where the registry answers 503.
func (c Class) Label() string {
	if c == Reset {
		return "Reset: a 5xx error or a closed connection"
	}
	return string(c)
}
