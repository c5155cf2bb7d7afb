package feedback

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/core/registries"
)

// Failure is what the message of a failed pull means.
type Failure struct {
	Class Class `json:"class"`
	Kind  Kind  `json:"kind,omitempty"` // set for Throttled
	// Host is where the failed request went. Empty: the text does not say. Mirrored: that is a mirror.
	Host     string `json:"host,omitempty"`
	Mirrored bool   `json:"mirrored,omitempty"`
	// Fetched: the attempt had got its manifest, so it was charged. The next attempt is charged again, because
	// containerd drops at once what a failed pull had (plugins/gc/scheduler.go).
	Fetched bool `json:"fetched,omitempty"`
	// RetryAfter is how long the registry asked us to wait. Zero: it did not say.
	RetryAfter time.Duration `json:"retryAfter,omitempty"`
	// Also is why another try failed, with another login or through another mirror. Empty: there was one try, or all
	// failed alike.
	Also Class `json:"also,omitempty"`
	// Suspect: the answer may be a throttle in disguise, so nobody is to blame for it yet. See Recent.
	Suspect bool `json:"suspect,omitempty"`
	// LoginRefused: the token service refused the login itself, whatever the image.
	LoginRefused bool `json:"loginRefused,omitempty"`
	// LockedOut: the user or the address is blocked after too many wrong passwords, which another client may have sent.
	LockedOut bool `json:"lockedOut,omitempty"`
	// ServerError: the host answered with a 5xx that overload can cause. So the node did reach it.
	ServerError bool `json:"serverError,omitempty"`
	// Canceled: the runtime's own timer ended a Timeout. The words do not tell whether the node or the download stalled.
	Canceled bool `json:"canceled,omitempty"`
}

const (
	maxText  = 4096 // bytes of a message that are read: runtimes may quote whole pages
	maxTries = 16   // tries in one message that are told apart
)

// Classify reads the message of a failed pull. reason is the container's waiting reason. host is the registry host of
// the image: a request to another host went to a mirror.
//
// If there were several tries, with other logins or through mirrors, the one that got furthest counts. Names and addresses
// in the text never count.
func Classify(reason, message, host string) Failure {
	if reason == "InvalidImageName" || reason == "ErrImageNeverPull" {
		return Failure{Class: reasons[reason]} // no registry was asked, and the message repeats a name that can be any text
	}
	all := rankedTries(message, host)
	f := all[0].Failure
	for _, other := range all[1:] {
		switch {
		case other.Class == f.Class:
			f.RetryAfter, f.Fetched = max(f.RetryAfter, other.RetryAfter), f.Fetched || other.Fetched
			f.LockedOut = f.LockedOut || other.LockedOut // a wrong password may come before the lockout that it causes
		case f.Also == "" && other.Class != Unknown:
			f.Also = other.Class
		}
	}
	// With newer kubelets the waiting reason says more than the text.
	if told := reasons[reason]; f.Class == Unknown || told != Reset && f.Class != Throttled {
		f.Class = cmp.Or(told, f.Class)
	}
	return f
}

// DecidingTry returns the part of a message from which [Classify] takes the class.
func DecidingTry(message, host string) string { return rankedTries(message, host)[0].text }

// rankedTries returns the tries of a message, first the one that got furthest.
func rankedTries(message, host string) []try {
	all, classes := []try(nil), Classes()
	for _, text := range tries(message[:min(len(message), maxText)]) {
		t := readTry(strings.ToLower(text), host)
		t.text = text
		all = append(all, t)
	}
	slices.SortStableFunc(all, func(a, b try) int {
		return cmp.Or(cmp.Compare(b.reached, a.reached), cmp.Compare(slices.Index(classes, a.Class), slices.Index(classes, b.Class)))
	})
	return all
}

var reasons = map[string]Class{"SignatureValidationFailed": Policy, "RegistryUnavailable": Reset, "InvalidImageName": ShortName, "ErrImageNeverPull": NodeStore}

// step is how far a try got.
type step int

const (
	nowhere    step = iota // the text does not tell, or only a mirror refused: that says nothing about the registry
	connecting             // the host has a name, or not even that
	login                  // something answered
	manifest               // what got past the login has no wrong login
	layers
	unpacking // the registry did its part
)

// try is one of the tries that a message tells of.
type try struct {
	Failure
	reached step
	text    string
}

// readTry reads the message of one try, in lower case.
func readTry(text, host string) try {
	asked := requested(text)
	words := withoutNames(text)
	status := httpStatus(words)
	known := rule{class: Unknown}
	if i := slices.IndexFunc(rules, func(r rule) bool {
		return !(asked.sent() && r.reached == unpacking) && (says(words, r.words...) || slices.Contains(r.statuses, status))
	}); i >= 0 {
		known = rules[i]
	}
	t := try{Failure: Failure{Class: known.class, Host: asked.host}, reached: known.reached}
	if status != "" {
		t.reached = max(t.reached, login)
	}
	if asked.blob || asked.storage || atLayers.MatchString(text) {
		t.reached = max(t.reached, layers)
	}
	elsewhere := asked.host != "" && host != "" && !sameHost(asked.host, host)
	// The large registries have their token services at home. Others may have theirs anywhere.
	expectedAtHome := asked.registry || asked.token && registries.IsOrigin(host)
	t.Mirrored = asked.mirrored || elsewhere && expectedAtHome
	if says(words, lockouts...) {
		// Docker Hub says this with a 429. But fewer pulls do not end it, so it is no rate limit to wait for or to learn.
		t.Class = Auth
		t.LockedOut = true
		t.LoginRefused = true
		t.reached = login
		return t
	}
	t.Class = answered(t, asked, elsewhere, status, text, host)
	switch t.Class {
	case Throttled:
		t.Kind = kindOf(text, host, asked, t.Mirrored || strings.HasPrefix(status, "5")) // a cache fails, and quotes its source
		t.RetryAfter = quota.RetryAfterFromBody(text)
		if t.Kind == KindBytes {
			t.RetryAfter = quota.MaxRetryAfter // a month is not over in a few minutes
		}
	case Timeout:
		unanswered := asked.sent() && t.reached < layers || says(words, "dial tcp", "client.timeout")
		t.Canceled = says(words, runtimeTimers...) && !unanswered
	case Auth:
		t.LoginRefused = asked.token && status == "401" || says(text, loginRefused...)
	}
	t.ServerError = t.Class.OfRoute() && slices.Contains(overloadStatuses, status)
	t.Fetched = !t.Mirrored && t.reached >= layers
	if t.Class == Mirror || t.Class == Localhost {
		t.reached = nowhere
	}
	return t
}

// answered returns the class of a failure by who answered: the same words mean something else from a mirror, from the
// storage of layers, or from the node itself.
func answered(f try, asked request, elsewhere bool, status, text, host string) Class {
	refusal := f.Class == Auth || f.Class == NotFound
	vague := refusal || f.Class == Mirror || f.Class == Unknown
	ofRegistry := f.Mirrored && refusal || f.Class.info().Pauses == pauseAccount
	switch {
	case f.Class == NodeStore && says(withoutNames(text), runtimeTimers...):
		return NodeTimeout
	case (f.Class == NotFound || f.Class == Unknown && status == "") && says(withoutNames(text), signatureChecks...):
		return Policy // what is not found is the signature
	case vague && twoRegistries(text), f.Class == Auth && officialImage(text, host):
		return ShortName
	case ofRegistry && local.MatchString(text+" ://"+host):
		return Localhost
	case vague && !asked.sent() && nodeConfig.MatchString(text):
		return NodeConfig
	case vague && !asked.sent() && nodeStore.MatchString(text):
		return NodeStore
	case f.Mirrored && vague:
		return Mirror
	case asked.storage && (refusal || f.Class == Unknown || elsewhere && f.Class.OfRoute()): // it knows no logins, and a cache may send nodes there
		return Storage
	case refusal && f.reached >= layers, f.Class == NotFound && strings.Contains(text, "failed to copy: "): // containerd copies what it has resolved
		return Incomplete
	case f.Class == Unknown && status == "400" && strings.Contains(text, "request to http://"):
		return PlainHTTP
	case f.Class == Unknown && strings.HasPrefix(status, "5") && says(text, storageThrottles...):
		return Storage
	case f.Class == Unknown && strings.HasPrefix(status, "5"):
		return Reset
	case f.Class == Unknown && elsewhere:
		return Mirror
	case f.Class == Unknown && status != "":
		return Rejected
	case f.Class == Auth && says(text, "anonymous token", "no basic auth credentials", "missing username or secret", "unauthenticated request"):
		return NoLogin
	}
	return f.Class
}

// runtimeTimers are the words with which a pull ends if the runtime gives up on it.
var runtimeTimers = []string{"context canceled", "context deadline exceeded"}

// overloadStatuses are what servers and their proxies answer under too much load. 520 to 524 are Cloudflare's. A 501 or
// 505 is the same under any load.
var overloadStatuses = []string{"500", "502", "503", "504", "509", "520", "521", "522", "523", "524", "529"}

// storageThrottles are the words with which Azure Blob Storage and S3 throttle. They identify the storage when a runtime
// names only the registry that redirected it there, or no address at all.
var storageThrottles = []string{"is over the account limit", "503 the server is busy", "503 server busy", "503 slow down", "503 slowdown"}

// loginRefused are the words for a login that is wrong itself, of Docker Hub, Quay, GitHub, GitLab and Amazon ECR.
var loginRefused = []string{"incorrect username or password", "invalid username/password", "must log in with", "could not find robot", "token has expired", "token is incorrect", "cannot be authenticated with the token", "expected scopes", "email must be verified"}

// lockouts are the words with which Docker Hub, Artifactory and identity providers reject a user after too many wrong passwords.
var lockouts = []string{
	"too many failed login", "too many login attempts", "too many failed authentication", "too many failed attempts", "too many authentication failures",
	"recurrent login failures", "recurrent request failures", "account is locked", "account has been locked", "account is temporarily locked",
	"user is locked", "been locked out",
}

// signatureChecks are the words of a node that verifies signatures. A network error or a denial counts first: it explains why the
// verification failed, and tokens and the URLs of layers have signatures too.
var signatureChecks = []string{
	"image verification failed", "no valid signature", "no matching signature", "no signature found", "no signatures found", "signature not found",
	"signature verification", "verify signature", "verifying signature", "reading signature", "image signature", ".sig manifest", "trust data",
}

// Free reports whether such an attempt cannot have been charged, because it never got the manifest. If the image is
// missing or the login refused, it never will until somebody corrects that: if its units stayed reserved, one bad tag
// would block its account. A throttled login is not free, since it may end at once for everybody who waits for it.
func (f Failure) Free() bool { return !f.Suspect && !f.Fetched && slices.Contains(uncharged, f.Class) }

var uncharged = []Class{Auth, NotFound, KubeletQPS, DNS, TLS, Timeout, OldImage, NodeStore, Retired, ShortName, NoLogin, Full, Payment, NodeNetwork, PlainHTTP, Upstream, Localhost, NodeConfig, Incomplete, Rejected}

// OfWorkload reports whether the words say that the image, its name, its platform or its login may be wrong, so that
// somebody may have to act. It is false while the answer may be a throttle. Only [Evidence] shows who is at fault.
func (f Failure) OfWorkload() bool {
	return !f.Suspect && slices.Contains(slices.Concat(refused, misnamed, made), f.Class)
}

// OfRoute reports whether the registry, or the way to it, failed.
func (c Class) OfRoute() bool { return slices.Contains(onTheWay, c) }

// rule recognises a class by any of its words, or by an HTTP status, and says how far such a try got.
type rule struct {
	class    Class
	reached  step
	words    []string
	statuses []string
}

func says(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) })
}

// rules are in the order of recognition: a kubelet's own limit looks like a throttle, a missing platform like a missing
// image, a DNS timeout like a timeout. Words are lower case. Source: error texts of containerd, CRI-O, kubelets and
// registries in public issues.
var rules = []rule{
	{KubeletQPS, nowhere, []string{"pull qps exceeded"}, nil},
	// The kubelet asks the runtime by a socket and gRPC.
	{Localhost, nowhere, []string{"dial unix", "at unix:", "error reading from server", "transport: error while dialing", "transport is closing"}, nil},
	{Disk, layers, []string{"disk quota exceeded"}, nil}, // of a file system, not of a registry
	{Throttled, manifest, []string{"429 too many", "toomanyrequests", "too many requests", "rate exceeded", "quota exceeded for quota metric", "pull rate limit", "rate limit exceeded", "data limit exceeded", "reduce your request rate"}, []string{"429"}},
	// Quay, Harbor, Artifactory and GitLab refuse so if they have no capacity for an image, also if they fetch it for a pull.
	{Full, manifest, []string{"quota exceeded", "quota has been exceeded", "exceeded the quota", "exceed the configured upper limit", "storage limit", "storage quota", "insufficient storage"}, []string{"507"}},
	{Payment, manifest, []string{"payment required", "billing", "spending limit", "pricing plan", "subscription has expired", "subscription expired", "or it is disabled", "has been disabled", "namespace is disabled", "is suspended"}, []string{"402"}},
	// Azure's firewall, Google's service perimeters, Docker Hub's list of countries, and RFC 7725.
	{Blocked, login, []string{"is not allowed access", "prohibited by organization's policy", "export control", "unavailable for legal reasons"}, []string{"451"}},
	{Policy, manifest, []string{"source image rejected", "rejected by policy", "signature was required", "signature validation", "signaturevalidationfailed: ", "image verifier ", "is not signed", "due to configured policy", "policyviolation", "blocking policy", "curation", "quarantined", "access management"}, []string{"412"}},
	{Upstream, manifest, []string{"auto blocked", "manually blocked", "blocked and unavailable", "is offline", "repository offline", "blacked out", "from upstream", "upstream registry", "from source registry", "from remote registry"}, nil},
	{OldImage, manifest, []string{"no longer supported since containerd", "schema 1 image", "image format v1"}, nil}, // containerd: client/pull.go
	{WrongPlatform, manifest, []string{"no match for platform", "no matching manifest for", "in manifest list for architecture", "in image index for architecture", "cannot be used on this platform", "is incompatible with a", "does not match the host operating system"}, nil},
	{Disk, layers, []string{"no space left", "read-only file system", "input/output error", "not enough space on the disk"}, nil},
	// What should be an image, or an answer, is the page of a proxy or a firewall.
	{Mirror, nowhere, []string{"media type text/html", "invalid character '<'", "proxyconnect", "socks connect", "proxy authentication required", "_\": forbidden", "_\": service unavailable", "_\": bad gateway", "unexpected commit digest", "unexpected commit size", "failed size validation", "verification failed for digest", "digest did not match", "content size of zero"}, []string{"407", "511"}},
	{Unknown, login, nil, []string{"415"}}, // "Unsupported Media Type" would match the next rule; answered tells who sent it
	{NotAnImage, unpacking, []string{"unexpected media type", "mismatched image rootfs", "invalid rootfs", "missing signature key", "mediatype in manifest should be", "v2s2 media type", "unsupported manifest", "unsupported schema version", "no processor for media-type", "image-specific operation on artifact", "unsupported media type", "invalid tar header", "diff id", "diffid", "diff_id", "match image configuration", "invalid header"}, nil},
	{NodeStore, manifest, []string{"content digest ", "lease does not exist", "failed to commit snapshot", "missing parent ", "parent snapshot ", "layer not known", "image not known"}, nil}, // containerd: core/metadata
	{NodeStore, unpacking, []string{"failed to unpack image on", "failed to extract layer", "failed to prepare extraction", "failed to register layer", "applylayer", "applying layer", "adding layer with blob", "snapshotter not loaded", "hcsshim::", "processing tar file"}, nil},
	{DNS, connecting, []string{"lookup ", "no such host", "name resolution"}, nil},
	{PlainHTTP, connecting, []string{"server gave http response to https client", "does not look like a tls handshake", "http request to an https server", "http request was sent to https port", "malformed http response"}, nil},
	{Reset, connecting, []string{"tls: bad record mac", "tls: handshake failure", "tls: internal error"}, nil}, // no certificate was refused
	{TLS, connecting, []string{"x509:", "tls: ", "certificate signed by unknown"}, nil},
	{NodeNetwork, connecting, []string{"cannot assign requested address", "network is unreachable", "address family not supported", " socket: ", "connect: permission denied", "connect: operation not permitted", "no buffer space"}, nil},
	{Reset, connecting, []string{"connection reset", "connection refused", "broken pipe", "unexpected eof", ": eof", "no route to host", "forcibly closed", "actively refused", "sent goaway", "stream error"}, nil},
	{Timeout, connecting, []string{"timeout", "timed out", "context canceled", "deadline exceeded", "awaiting headers", "did not properly respond"}, []string{"408", "499"}},
	{Retired, manifest, []string{"deprecated and shutting down", "has been shut down"}, []string{"410"}},
	{ShortName, nowhere, []string{"short name mode is enforcing", "short-name ", "unqualified-search registries"}, nil}, // containers/image: pkg/shortnames
	{Auth, login, []string{"401 unauthorized", "403 forbidden", ": forbidden", "unauthorized", "authorization failed", "authentication required", "no basic auth credentials", "not authorized", "permission_denied", "access denied", "access forbidden", "access to the resource is denied", "denied:", "insufficient_scope", "incorrect username or password"}, []string{"401", "403"}},
	{ShortName, nowhere, []string{"invalid reference format", "couldn't parse image", "object required", "must be lowercase"}, nil},
	{NotFound, manifest, []string{"not found", "manifest unknown", "name unknown", "manifest_unknown", "name_unknown", "blob unknown", "unknown blob", "was deleted or has expired", "does not exist", "no such image"}, []string{"404"}},
}

// kindOf tells which limit was met, by the words of registries. docs/reference/registries.md lists them with their sources.
func kindOf(text, host string, asked request, mirrored bool) Kind {
	switch {
	case says(text, "data limit exceeded"):
		return KindBytes
	case says(text, "quota exceeded for quota metric") && registries.Of(host).NoLogins:
		return KindForeign
	case says(text, "quota exceeded for quota metric"):
		return KindProject
	case says(text, "hap429", "abuse"):
		return KindAbuse
	case says(text, "cache rule", "upstream registry"):
		return KindUpstream
	case says(text, "oauth token", "login to", "bearer token", "failed to authorize"), asked.token:
		return KindToken
	case mirrored:
		return KindUpstream
	case says(text, "pull rate limit"):
		return KindPull
	case asked.blob, says(text, "rate exceeded", "allowed: ", " requests in ", "aka.ms/acr"):
		return KindRequest
	}
	return KindUnsaid
}

// sameHost reports whether the host that was asked belongs to the registry of the image, as far as names tell.
func sameHost(asked, image string) bool {
	asked, image = bareHost(asked), bareHost(image)
	below := strings.HasSuffix(asked, "."+image) || strings.HasSuffix(image, "."+asked)
	return asked == image || below || registries.Of(image).ServesFor(asked)
}

// bareHost returns a registry host without its port, and one name for Docker Hub.
func bareHost(h string) string {
	h, _, _ = strings.Cut(strings.ToLower(h), ":")
	return core.RegistryHost(h)
}
