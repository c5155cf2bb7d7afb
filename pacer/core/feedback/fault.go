package feedback

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
)

// Fact is something that is known beside the words of a failed pull. Facts are bits, so that a set of them is one too.
type Fact uint32

// The facts. "Served" means that a pull began after this one first failed, and succeeded.
const (
	Settled           Fact = 1 << iota // it fails for a minute: others that share its cause would fail by now
	OthersFail                         // images of other workloads began to fail at about the same time
	OneNode                            // all that fails is on one node
	OneLogin                           // all that fails has the same login
	NodeFails                          // other nodes are served what this one alone is not
	ImageServed                        // this image was served to another node
	OthersServed                       // another image of the registry was served
	NewServed                          // one was that no node had. A cache that can fetch nothing has it only if others pulled it
	NodeServed                         // a node that fails was served another image
	LoginServed                        // another image was served to the same login
	OtherLoginsServed                  // another image was served to another login
	Runs                               // the image is on other nodes
	Has                                // the registry told Pace that it has the image
	Lacks                              // it told Pace that it has no such image
	Refuses                            // it refuses the image to Pace too, which has the same login
	Disguised                          // the registry throttles: its other refusals may mean that too
	Origin                             // the registry is known to be no cache
	Cached                             // the image's name has its source in it, as caches have it
	Public                             // the registry has no logins
	NoRegistry                         // the name says none, so that nodes take Docker Hub
	TwoRegistries                      // the name says two
	LoggedIn                           // its pods have a pull secret
	Shown                              // Pace holds the revision: its controller had the evidence
	LoginRefused                       // the token service refuses the login itself
	OtherLoginHas                      // this image was served, only to other logins than the one that fails

	// These follow from the others.
	exists      // somebody has the image
	pushedOnly  // the registry is no cache, or has just served a new image, so what it lacks was never pushed
	mirrored    // a mirror was asked
	clusterName // whoever was asked has the name of a Service
	serverError // whoever was asked answered 5xx
	noProvider  // no try had credentials, though nodes get those for this registry from their cloud
	lockedOut   // the user is locked out after too many wrong passwords
)

// Beside is what happens beside a pull that fails.
type Beside struct {
	Facts  Fact
	Since  time.Time // when the first of these pulls failed; zero: not known
	Images int       // how many images of the registry fail, with this one
}

func (b *Beside) add(f Fact, holds bool) {
	if holds {
		b.Facts |= f
	}
}

// Evidence is all that is known of a pull that fails. Without anything beside it, the words count alone.
type Evidence struct {
	Failure
	Beside
	Image core.Image  // empty: its name is not valid
	Host  string      // the registry that the image names
	Node  core.NodeID // where it fails
	Login string      // its pull secrets, for people; empty: it has none, or they are not known
}

// Part is what can be at fault.
type Part string

// The parts. They say who can act.
const (
	Unclear       Part = "Unclear" // the evidence allows several
	AtImage       Part = "Image"
	AtLogin       Part = "Login"
	AtNode        Part = "Node"
	AtRegistry    Part = "Registry" // or a cache in front of it, or the way there
	AtLimit       Part = "Limit"
	pauseNothing       = "nothing"
	pauseNode          = "nothing; pods prefer other nodes"
	pauseAccount       = "the account"
	pauseRevision      = "this revision"
)

// Fault says who is at fault for a pull that fails, and who can act.
type Fault struct {
	Part Part
	// Pauses is what Pace pauses because of it.
	Pauses string
	// Cause is what the evidence shows, Remedy who can act and what they do.
	Cause, Remedy string
}

// HoldsRevision reports whether the image itself is shown to be at fault, so that more pods of it would fail too. A rollout also
// pauses without that proof; see [Rollout].
func (f Fault) HoldsRevision() bool { return f.Pauses == pauseRevision }

// AvoidsNode reports whether the node is to blame, so that pods prefer others.
func (f Fault) AvoidsNode() bool { return f.Pauses == pauseNode }

// PausesAccount reports whether the account pauses if enough of its pulls fail.
func (f Fault) PausesAccount() bool { return f.Pauses == pauseAccount }

// verdict leads from evidence to a fault. It matches if the words say one of its classes, all facts of needs are known and
// none of excludes.
type verdict struct {
	classes         []Class // nil: any but the certain ones
	needs, excludes Fact
	fault           Fault
}

var (
	refused  = []Class{Auth, NoLogin, NotFound}
	denied   = []Class{Auth, NoLogin}
	missing  = []Class{NotFound}
	misnamed = []Class{ShortName}
	made     = []Class{WrongPlatform, OldImage, NotAnImage, Policy, Retired}
	onTheWay = []Class{Blocked, Storage, DNS, TLS, Timeout, Reset, Mirror}
	overload = []Class{Timeout, Reset, Mirror}                                                                  // how an overloaded server fails
	certain  = []Class{KubeletQPS, Throttled, Disk, NodeTimeout, NodeStore, NodeNetwork, NodeConfig, Localhost} // whatever happens beside them
)

// The commands that tell what the evidence does not.
const (
	tellImage = "run `docker manifest inspect {source}`. If it finds the image, contact the owner of {host}. Otherwise correct the name or push the image"
	tellLogin = "run `docker manifest inspect {image}` with the pods' credentials. If it finds the image, check the nodes and their mirrors. Otherwise try other credentials"
)

// sentNone is the cause if a pod has no pull secret, or nobody knows whether it has one.
const sentNone = "the registry requires credentials, but the node sent none: no pull secret and no credential provider of the kubelet supplied any"

// correctPassword is the remedy for a lockout, which also hits clients that have the right password.
const correctPassword = "correct that password wherever it is stored: in pull secrets, in the nodes' runtime or kubelet configuration, in a mirror or cache, " +
	"or in CI jobs with the same user or egress IP. The lockout usually expires some minutes after the last failed login"

// fewerPulls is the remedy for overload.
const fewerPulls = "start fewer pulls at once, for example with `waves` in the PacePolicy"

// overloaded is a registry that serves some pulls and answers others with 5xx.
func overloaded() Fault {
	return Fault{AtRegistry, pauseAccount, "the registry is overloaded: it serves some pulls and fails others with a server error (5xx)", fewerPulls + ", or ask the owner of {host} for more capacity"}
}

// faults are those of several rows: a missing image, a private one, and a wrong login.
var faults = map[Class]Fault{
	NotFound: {AtImage, pauseRevision, "the registry reports that the image does not exist", "correct the name, or push the image"},
	Auth:     {AtImage, pauseRevision, "{login} can read other images in this registry, but not this one", "grant {login} access to this image, or correct the image's name"},
	NoLogin:  {AtLogin, pauseNothing, "the registry rejects {login} as invalid or expired", "renew {login}. The images are fine"},
}

// verdicts lead from evidence to who is at fault. The first that matches counts. A text or a part that is empty is that of
// the class, and so is all if none matches.
//
// An image is proven bad only where the evidence leaves no other explanation. The words "denied" and "not found" never
// suffice: a full cache, a cache that is throttled, a wrong login and a private image all say them. Nor do they pause an
// account: a refusal costs nothing, and a cache that refuses new images still serves those that it has. Nor does
// what a mirror answers: the account is the registry's, and nodes that reach the registry would wait for nothing.
var verdicts = []verdict{
	{[]Class{Throttled}, mirrored, 0, Fault{AtLimit, pauseNothing, "{who} is rate limiting pulls, or {host} is rate limiting the mirror", ""}},
	{[]Class{Throttled}, Public, 0, Fault{AtLimit, pauseAccount, "the registry applies the same request rate limit to all users", "wait, because pulls resume automatically. Credentials do not raise this limit, but your own cache avoids it"}},
	{denied, lockedOut, 0, Fault{AtLogin, pauseNothing, "some client sends a wrong password, and {who} has locked out the user or the egress IP after too many failed logins", correctPassword}},
	{refused, OtherLoginHas, Disguised, Fault{AtLogin, pauseNothing, "other pods pull this image with other credentials, so {login} lacks access to it", "grant {login} access to the image, or give the pods credentials that have access"}},

	// A node that gets a 5xx has reached the server, so these rows come before those that blame nodes.
	{[]Class{Storage}, serverError, mirrored, Fault{AtRegistry, pauseAccount, "the registry's storage returns a server error (5xx), so it is throttling downloads or is overloaded", fewerPulls + ", or pull through a mirror. Nodes and images are fine"}},
	{overload, serverError | NodeFails, mirrored, Fault{AtRegistry, pauseAccount, overloaded().Cause, fewerPulls + ". If only {node} keeps failing, check the proxy that it uses"}},
	{overload, serverError | ImageServed, mirrored, overloaded()},
	{overload, serverError | OthersServed | OthersFail, mirrored, overloaded()},
	{overload, serverError | ImageServed | mirrored, NodeFails, Fault{AtRegistry, pauseNothing, "{who} fails some pulls with a server error (5xx) while other nodes get this image: it is probably overloaded", fewerPulls + ", or give {who} more capacity"}},
	{[]Class{Timeout, Reset}, serverError, mirrored, Fault{AtRegistry, pauseAccount, "the registry returns a server error (5xx), so it is down or overloaded", "check the registry's status page. Pulls resume automatically. If it fails only under load, " + fewerPulls}},

	{onTheWay, NodeFails, 0, Fault{AtNode, pauseNode, "{what}, on {node} only", ""}},
	{nil, NodeFails, 0, Fault{AtNode, pauseNode, "other nodes can pull images that {node} cannot", "check {node}. Images and credentials are fine"}},

	{made, exists, 0, Fault{AtImage, pauseNothing, "", ""}},
	{misnamed, NoRegistry | OthersFail, OthersServed, Fault{Unclear, pauseNothing, "either the names of these images lack their registry, or Docker Hub is currently denying all pulls", tellLogin}},
	{misnamed, exists, ImageServed, Fault{Unclear, pauseNothing, "the image exists, but the registry currently denies access to it", tellLogin}},
	// Without an answer, a firewall in front of some nodes looks the same as overload.
	{[]Class{Timeout, Reset}, ImageServed, 0, Fault{AtNode, pauseNothing, "other nodes can pull this image, so either {who} is overloaded or some nodes cannot reach it", "if pulls fail only under load, " + fewerPulls + ". Otherwise compare the nodes that fail with the others: their DNS, proxy and firewall. The image is fine"}},
	{nil, ImageServed, 0, Fault{AtNode, pauseNothing, "other nodes can pull this image", "compare the nodes that fail with the others: their registry mirrors, credentials, proxy and DNS. Try `crictl pull` on one of them. The image is fine"}},
	{misnamed, TwoRegistries, 0, Fault{AtImage, pauseRevision, "the image's name has two registries, so it can never be pulled", ""}},
	{misnamed, NoRegistry, 0, Fault{AtImage, pauseRevision, "the image's name has no registry, so nodes either reject it or try Docker Hub, which does not have it", ""}},
	{[]Class{Localhost}, mirrored, 0, Fault{AtNode, pauseNode, "the node's local mirror failed. K3s, RKE2 and Spegel run such a mirror on each node", "check the mirror on {node}, and its connection to {host}. The image is fine"}},
	{[]Class{NodeStore}, Settled, OneNode | OthersFail | ImageServed | Runs, Fault{AtImage, pauseNothing, "several nodes cannot unpack this image but can unpack others, so the image is probably corrupt", "read the kubelet's error message, then rebuild and push the image"}},
	{[]Class{DNS}, clusterName, 0, Fault{AtImage, pauseNothing, "the name of {who} is a Service name, which pods can resolve but nodes cannot", "use an address that nodes can reach, such as an Ingress or a NodePort"}},
	{onTheWay, mirrored, 0, Fault{AtRegistry, pauseNothing, "", "fix {who}, correct its address in the nodes' configuration, or let the nodes fall back to {host}. The image is fine"}},

	{missing, Shown, 0, faults[NotFound]},
	{denied, Shown, 0, faults[Auth]},
	{refused, Disguised, 0, Fault{AtLimit, pauseAccount, "the registry is throttling pulls, and some registries then also return 401, 403 or 404", "wait, because pulls resume automatically. Do not change credentials or images yet"}},
	{[]Class{NoLogin}, noProvider, LoggedIn | LoginServed, Fault{AtLogin, pauseNothing, sentNone, "check the kubelet's credential provider on {node}, and {identity}. Or give the pods a pull secret"}},
	{denied, LoginRefused | OneLogin, LoginServed, faults[NoLogin]},
	{refused, OthersFail | OneLogin | OtherLoginsServed, LoginServed, Fault{AtLogin, pauseNothing, "all failing pulls use the same credentials while other pulls succeed, so the credentials have probably expired", "renew {login}. The images are fine"}},
	{missing, Lacks | Origin | OthersServed, Runs, faults[NotFound]},
	{refused, Has | OthersFail, OneLogin, Fault{AtRegistry, pauseNothing, "the registry reports that it has the image, so the likely cause is a mirror that the nodes use", "check the nodes' mirrors. Images and credentials are fine"}},
	{refused, OthersFail | OneLogin | LoggedIn, OthersServed, Fault{Unclear, pauseNothing, "either {login} has expired, or the registry or a cache in front of it is failing", tellLogin}},
	{refused, OthersFail, OthersServed, Fault{AtRegistry, pauseNothing, "the registry, or a cache in front of it, is the likely cause", "contact the owner of {host}. Your images and credentials are fine"}},
	{refused, OthersFail, 0, Fault{Unclear, pauseNothing, "either the registry is a cache that currently cannot fetch new images, or all of these image references are wrong", tellImage}},
	{denied, LoginRefused, 0, faults[NoLogin]},
	{missing, Has, 0, Fault{AtRegistry, pauseNothing, "the registry reports that it has the image, so the node uses a mirror or other credentials", "check the nodes' mirrors. The image is fine"}},
	{denied, Has, 0, Fault{Unclear, pauseNothing, "the registry reports that it has the image. Either {login} lacks access to it, or the node's mirror denies it", tellLogin}},
	{[]Class{Auth, NotFound}, Runs, 0, Fault{Unclear, pauseNothing, "the image runs on other nodes. Either {login} has expired or lacks access to it, or the image has since been deleted", tellLogin}},
	{missing, Lacks | pushedOnly, 0, faults[NotFound]},
	{denied, Refuses | LoginServed | Settled | pushedOnly, Runs, faults[Auth]},
	{[]Class{NoLogin}, LoggedIn, 0, Fault{AtLogin, pauseNothing, "the node sent no credentials, so {login} is missing or has no entry for {host}", "check that the Secret is in the pods' namespace, and names {host} exactly, with its port"}},
	{[]Class{NoLogin}, 0, 0, Fault{Unclear, pauseNothing, sentNone, "give the pods a pull secret for {host}, or check the kubelet's credential provider. If the image should be public, check its name"}},
	{missing, Origin, 0, Fault{AtImage, pauseNothing, "the registry does not have the image, or the node's mirror cannot fetch it", "correct the name, or push the image. `docker manifest inspect {image}` shows whether it exists"}},
	{missing, 0, 0, Fault{Unclear, pauseNothing, "either the registry does not have the image, or it is a cache that currently cannot fetch it", tellImage}},
	{denied, 0, 0, Fault{Unclear, pauseNothing, "either {login} is wrong, the image is private or does not exist, or a cache in front of the registry is failing", tellLogin}},

	{[]Class{Unknown}, NodeServed | NewServed | Settled, OneNode | OthersFail | Runs | Cached, Fault{AtImage, pauseNothing, "this image fails on several nodes, while other new images can be pulled", "read the kubelet's error message, then rebuild and push the image"}},
}

// KindAt returns the limit that a registry is known to mean by the words of a failure. "Rate exceeded" reads like a limit on
// requests, but ECR Public says it of a limit on pulls.
func (f Failure) KindAt(host string) Kind {
	profile := registries.Of(host)
	if f.Kind == KindRequest && profile.HasSilentLimit() && profile.Limit.Unit == registries.Pulls {
		return KindPull
	}
	return f.Kind
}

// Judge says who is at fault.
func (e Evidence) Judge() Fault {
	f, info := e.verdict(), e.Class.info()
	if limit, known := limits[e.KindAt(e.Host)]; known {
		info.Text, info.Remedy = "the registry is throttling pulls: "+limit[0], limit[1]
	}
	if e.Kind == KindUnsaid && registries.Of(e.Host).MoreWithLogin() {
		info.Remedy = limits[KindPull][1]
	}
	if e.Canceled {
		info.Text = "the container runtime's own timeout ended the pull, because the download or the node's disk made no progress"
		info.Remedy = raiseTimeout + ". If small images fail too, check the network path to {who}"
		f.Cause, f.Remedy = "", "" // what happens beside the pull decides the pause, but the setting is what people can change
		if f.Part == AtRegistry && e.Facts&OthersFail == 0 {
			f.Part = Unclear
		}
	}
	f.Cause, f.Remedy = e.fill(strings.Replace(cmp.Or(f.Cause, info.Text), "{what}", info.Text, 1)), e.fill(cmp.Or(f.Remedy, info.Remedy))
	return f
}

// fill puts what is known into a text.
func (e Evidence) fill(text string) string {
	if !strings.Contains(text, "{") {
		return text
	}
	who, host := "the registry", cmp.Or(e.Host, "the registry")
	if e.Mirrored {
		who = "the mirror " + e.Failure.Host
	}
	return strings.NewReplacer("{who}", who, "{host}", host, "{node}", cmp.Or(string(e.Node), "the node"), "{login}", cmp.Or(e.Login, "the pods' registry credential"), "{image}", cmp.Or(string(e.Image), "IMAGE"), "{source}", e.source(), "{identity}", registries.Of(e.Host).NodeIdentity).Replace(text)
}

// verdict returns the first verdict that the evidence allows, or else that of the class.
func (e Evidence) verdict() Fault {
	has := func(facts Fact) bool { return e.Facts&facts == facts }
	// Docker Hub answers a throttled login with 429, so its 401 means what it says. Source: github.com/docker/hub-feedback,
	// issues 2201 and 2204.
	e.add(Disguised, e.Suspect && (e.Class != Auth || e.Host != core.DockerHub))
	e.add(Origin, registries.IsOrigin(e.Host))
	e.add(Public, registries.Of(e.Host).NoLogins && e.Kind != KindForeign)
	e.add(Cached, e.Image != "" && e.source() != string(e.Image))
	e.add(LoggedIn, e.Login != "")
	e.add(LoginRefused, e.Failure.LoginRefused)
	e.add(lockedOut, e.LockedOut)
	e.add(NoRegistry, strings.HasPrefix(string(e.Image), core.DockerHub+"/library/"))
	_, path, _ := strings.Cut(string(e.Image)[:strings.LastIndexByte(string(e.Image), '/')+1], "/") // a second host has a dot
	e.add(TwoRegistries, strings.Contains(path, ".") && twoRegistries(string(e.Image)))
	e.add(exists, has(ImageServed) || has(Runs) || has(Has) && e.Class == ShortName)
	e.add(pushedOnly, has(Origin) || has(NewServed|Settled) && !has(Cached))
	e.add(mirrored, e.Mirrored)
	e.add(serverError, e.ServerError)
	e.add(noProvider, e.Class == NoLogin && e.Also != Auth && registries.Of(e.Host).NodeIdentity != "")
	e.add(clusterName, strings.HasSuffix(bareHost(e.Failure.Host), ".svc") || strings.HasSuffix(bareHost(e.Failure.Host), ".cluster.local"))
	f := Fault{}
	if i := slices.IndexFunc(verdicts, func(v verdict) bool {
		concerned := slices.Contains(v.classes, e.Class) || v.classes == nil && !slices.Contains(certain, e.Class)
		return concerned && has(v.needs) && e.Facts&v.excludes == 0
	}); i >= 0 {
		f = verdicts[i].fault
	}
	info := e.Class.info()
	f.Part, f.Pauses = cmp.Or(f.Part, info.Part), cmp.Or(f.Pauses, info.Pauses)
	return f
}

// String says how much fails beside the pull, since when and where. Empty: nothing is known of that.
func (e Evidence) String() string {
	if e.Images == 0 {
		return ""
	}
	subject, verb, where := "Pulls of this image from "+e.Host, " are failing", "on all nodes that tried"
	if e.Images > 1 {
		subject = fmt.Sprintf("Pulls of %d images from %s", e.Images, e.Host)
	}
	switch {
	case e.Facts&OneNode != 0:
		where = "on node " + string(e.Node)
	case e.Facts&ImageServed != 0:
		where = "on some nodes"
	}
	if !e.Since.IsZero() {
		verb = " have been failing since " + e.Since.UTC().Format("15:04 UTC")
	}
	return subject + verb + " " + where
}

// Tell returns what fails and why, in sentences.
func (e Evidence) Tell(f Fault) string {
	if beside := e.String(); beside != "" {
		return beside + ". " + strings.ToUpper(f.Cause[:1]) + f.Cause[1:]
	}
	return f.Cause
}

// source returns the image as the registry behind a cache knows it, as far as its name tells. Otherwise it is the image
// itself.
//
// Example: harbor.example.com/proxy/library/nginx is docker.io/library/nginx.
func (e Evidence) source() string {
	image := string(e.Image)
	if _, path, found := strings.Cut(image, "/"); found && !registries.IsOrigin(e.Host) {
		if _, official, found := strings.Cut("/"+path, "/library/"); found {
			return core.DockerHub + "/library/" + official
		}
		parts := strings.Split(path, "/")
		if i := slices.IndexFunc(parts[:len(parts)-1], registries.IsOrigin); i >= 0 {
			return strings.Join(parts[i:], "/")
		}
	}
	return cmp.Or(image, "IMAGE")
}
