package doctor

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/internal/mirror"
	"github.com/pullpace/pace/plugin/view"
)

// The kinds of a fix, the cheapest first.
const (
	UseSecret  = "UseSecret"
	Undo       = "Undo"
	MakeSecret = "MakeSecret"
	Pin        = "Pin"
	KubeletQPS = "KubeletQPS"
	Parallel   = "ParallelPulls"
	FreeNodes  = "FreeNodes"
	Declare    = "DeclareTaint"
	Resume     = "ResumeDisruption"
	Peers      = "Peers"
	Mirror     = "Mirror"
	Pace       = "Pace"
)

// fixes returns what a person can do about the findings. The same snapshot always gives the same numbers.
func (e remedies) fixes() []view.Fix {
	out, registry := []view.Fix{}, ""
	add := func(kind, title string, change ...string) {
		// A registry with several findings gets each fix once.
		offered := slices.ContainsFunc(out, func(fix view.Fix) bool { return fix.Kind == kind && fix.Registry == registry })
		if len(change) > 0 && !offered {
			out = append(out, view.Fix{Number: len(out) + 1, Kind: kind, Registry: registry, Title: title, Change: strings.Join(change, "\n") + "\n"})
		}
	}
	has := func(check string) bool {
		return slices.ContainsFunc(e.findings, func(f view.Finding) bool { return f.Check == check })
	}
	const pinTitle = "set imagePullPolicy to IfNotPresent"
	if has(CheckAlwaysBlocks) { // the pods then start without any pull
		add(Pin, pinTitle, e.pins.commands()...)
	}
	patches := e.useSecretCommands()
	add(UseSecret, fmt.Sprintf("use the existing pull secret (%s)", view.Noun(len(patches), "patch")), e.thenRecreateBarePods(patches)...)
	add(Undo, "roll back to the previous revision", e.undoCommands()...)
	registry, commands := e.makeSecretCommands()
	add(MakeSecret, "create a pull secret with valid credentials", commands...)
	registry = ""
	if !has(CheckAlwaysBlocks) {
		add(Pin, pinTitle, e.pins.commands()...)
	}
	if has(CheckKubeletQPS) {
		add(KubeletQPS, "raise the kubelets' own pull rate limit",
			"# Set these fields in the KubeletConfiguration of the affected nodes, then restart their kubelets:", "registryPullQPS: 50", "registryBurst: 100")
	}
	if has(CheckSlowQueue) {
		add(Parallel, "let kubelets pull more images in parallel", e.parallelPullSettings()...)
	} else if e.tooManyPulls > 0 {
		add(Parallel, "let kubelets pull fewer images in parallel",
			"# Set this field in the KubeletConfiguration of the affected nodes, then restart their kubelets:", fmt.Sprint("maxParallelImagePulls: ", e.tooManyPulls/2))
	}
	add(FreeNodes, "remove Pace's taint from the nodes that have had it for too long", commandsFor(e.nodesInScope(e.overdue), func(name string) (string, []string) {
		return name, []string{shell.Command("kubectl taint node %s %s-", name, v1alpha1.Taint)}
	})...)
	if has(CheckTaint) {
		add(Declare, "declare the startup taint in Karpenter, so that Pace can delay pulls on new nodes", commandsFor(e.undeclaredPools(), func(p cluster.KarpenterPool) (string, []string) {
			return p.Name, []string{fmt.Sprintf("# NodePool %s: Karpenter would mark %s as drifted. When you are ready to have them replaced, remove only the disruption budget that this adds.", p.Name, view.Noun(len(p.Among(e.Nodes)), "node")),
				p.StopDrift() + " &&", p.Declare()}
		})...)
	}
	if has(CheckDisruption) {
		add(Resume, "let Karpenter replace nodes again", commandsFor(e.poolsLeftPaused(), func(p cluster.KarpenterPool) (string, []string) { return p.Name, []string{p.Resume()} })...)
	}
	for _, b := range e.mirrors.bypassed {
		registry = b.Registry
		kind := Peers
		if b.Kind == mirror.Cache {
			kind = Mirror
		}
		title, change := e.repairMirror(b)
		add(kind, title, change...)
	}
	for _, f := range e.findings {
		cacheHelps := f.Check == CheckThrottled && f.Limiter != "foreign" || f.Check == CheckSlowSource
		if !cacheHelps || !safeHost.MatchString(f.Registry) {
			continue
		}
		registry = f.Registry
		if !slices.ContainsFunc(e.mirrors.bypassed, func(b bypass) bool { return b.Registry == registry }) {
			title, change := e.peerCommands(f.Registry)
			add(Peers, title, change...)
			add(Mirror, "put a pull-through cache (mirror) in front of "+f.Registry, mirrorSettings(mirror.Mirror{Kind: mirror.Cache, Registry: f.Registry}, e.Nodes)...)
		}
		if (f.Limiter == "pull" || f.Limiter == "unsaid") && e.paceHelps(f.Registry) {
			add(Pace, e.paceTitle(f.Registry), e.paceManifests(f.Registry)...)
		}
	}
	return out
}

const dockerHub = "docker.io"

// freeName returns a name that is not taken, with a number at its end if necessary.
func freeName(stem string, taken func(string) bool) string {
	name := stem
	for i := 2; taken(name); i++ {
		name = fmt.Sprint(stem, "-", i)
	}
	return name
}

// safeHost and safeName match names that are safe in a command that a person pastes.
var (
	safeHost = regexp.MustCompile(`^[a-z0-9]([a-z0-9.:-]*[a-z0-9])?$`)
	safeName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$`)
)

func safe(names ...string) bool {
	return !slices.ContainsFunc(names, func(n string) bool { return !safeName.MatchString(n) })
}

// maxPatches is how many commands a fix lists.
const maxPatches = 50

// commandsFor returns the commands for all objects whose names are safe in a command.
func commandsFor[T any](objects []T, commands func(T) (name string, change []string)) []string {
	var out []string
	patched := 0
	for _, one := range objects {
		if name, change := commands(one); safe(name) && patched < maxPatches {
			out = append(out, change...)
			patched++
		}
	}
	return out
}

// undoCommands roll Deployments back whose new image does not exist or is for another platform.
func (e remedies) undoCommands() []string {
	out := sets.New[string]()
	revisions := e.indexRevisions()
	for _, f := range e.failures {
		wrongImage := f.ongoing && slices.Contains([]feedback.Class{feedback.NotFound, feedback.WrongPlatform}, f.Class) && e.faultOf(f).Part == feedback.AtImage
		if !wrongImage || f.owner.Kind != "Deployment" || !safe(f.owner.Namespace, f.owner.Name) {
			continue
		}
		command := shell.Command("kubectl rollout undo deployment/%s -n %s", f.owner.Name, f.owner.Namespace)
		failing, all := revisions.of(f)
		switch i := slices.Index(all, failing); {
		case i < 0: // the ReplicaSets could not be read
			out.Insert(command)
		case i > 0 && i == len(all)-1:
			// A plain undo would return to the failing revision if it ran twice, or if a newer revision existed already.
			out.Insert(fmt.Sprint(command, " --to-revision=", all[i-1]))
		}
	}
	return sets.List(out)
}

// revisionIndex has the revisions of each Deployment, by the names of its ReplicaSets.
type revisionIndex map[kube.Owner]map[string]int

func (e *exam) indexRevisions() revisionIndex {
	index := revisionIndex{}
	for i := range e.ReplicaSets {
		set := &e.ReplicaSets[i]
		ref := metav1.GetControllerOf(set)
		revision, err := strconv.Atoi(set.Annotations["deployment.kubernetes.io/revision"])
		if ref == nil || err != nil {
			continue
		}
		owner := kube.Owner{Kind: ref.Kind, Namespace: set.Namespace, Name: ref.Name}
		if index[owner] == nil {
			index[owner] = map[string]int{}
		}
		index[owner][set.Name] = revision
	}
	return index
}

// of returns the revision of a failing pod, or 0 if it is unknown, and all revisions of its Deployment in ascending order.
func (r revisionIndex) of(f failure) (failing int, all []int) {
	if f.named != nil {
		if set := metav1.GetControllerOf(f.named); set != nil {
			failing = r[f.owner][set.Name]
		}
	}
	return failing, slices.Sorted(maps.Values(r[f.owner]))
}

// comment returns one line that a shell ignores, whatever the values contain.
func comment(format string, values ...any) string {
	return "# " + notInComment.ReplaceAllString(fmt.Sprintf(format, values...), "?")
}

var notInComment = regexp.MustCompile(`[^\w .,:/@()*-]`)

// paceManifests returns a PullBudget for the registry, and the commands that make Pace use it.
func (e remedies) paceManifests(host string) []string {
	var out []string
	if !e.Controller.Installed {
		out = append(out, "# First: kubectl pace install --shadow --dry-run=client")
	}
	if !slices.ContainsFunc(e.Budgets, func(b v1alpha1.PullBudget) bool { return kube.Host(b.Spec.Registry) == host }) {
		name := freeName(budgetName.ReplaceAllString(host, "-"), func(name string) bool {
			return slices.ContainsFunc(e.Budgets, func(b v1alpha1.PullBudget) bool { return b.Name == name })
		})
		out = append(out, "apiVersion: "+v1alpha1.GroupVersion().String(), "kind: PullBudget",
			"metadata: {name: "+name+"}", "spec: {registry: "+fmt.Sprintf("%q", host)+"}")
	}
	for _, f := range e.helped(host) {
		if safe(f.namespace) {
			out = view.AppendNew(out, shell.Command("# kubectl label namespace %s %s=%s", f.namespace, v1alpha1.LabelPace, v1alpha1.LabelPaceEnabled))
		}
	}
	return out
}

var budgetName = regexp.MustCompile(`[^a-z0-9]+`)

// embeddedSince has the first release of each minor version in which the mirror of k3s and RKE2 is stable. Spegel needs
// containerd from spegelRuntime on. Their sources are in docs/one-pull.md.
var embeddedSince = map[uint]string{29: "1.29.12", 30: "1.30.8", 31: "1.31.4"}

const spegelRuntime = "2.2.0"

// peerCommands returns how nodes can serve each other the images of a registry. It returns nothing if some node is not
// able to, or if they do already.
func (e remedies) peerCommands(host string) (title string, change []string) {
	if e.mirrors.agents.Kind != "" {
		return "", nil
	}
	embedded, spegel, distribution := len(e.Nodes) > 1, len(e.Nodes) > 1, ""
	for i := range e.Nodes {
		info := e.Nodes[i].Status.NodeInfo
		distribution = mirror.Distribution(info)
		embedded = embedded && distribution != "" && offersMirror(info.KubeletVersion)
		spegel = spegel && takesSpegel(info)
	}
	switch {
	case embedded:
		folder := "/etc/rancher/" + distribution
		return "share images between nodes with the embedded mirror of " + distribution, []string{
			"# Keep the existing settings of both files. If a key exists, merge into it instead of repeating it.",
			"# On every server, add this to " + folder + "/config.yaml, then restart " + distribution + ":", "embedded-registry: true",
			"# On every node, add this to " + folder + "/registries.yaml, then restart " + distribution + ". Nodes must reach each other on TCP 5001:", "mirrors:", "  " + host + ":",
		}
	case spegel && !slices.ContainsFunc(e.failures, e.precedesPods):
		return "share images between nodes with Spegel", append([]string{
			"# Warning: Spegel moves everything in /etc/containerd/certs.d to a backup, including the mirrors and CAs of other registries.",
			"# Pulls that need those settings then fail. Check that directory on your nodes first. Mirrors are kept only for the registries",
			"# in spegel.mirroredRegistries. To keep all files, add --set spegel.containerdMirrorAdd=false and add Spegel to them yourself.",
			shell.Command("helm install spegel oci://ghcr.io/spegel-org/helm-charts/spegel --namespace spegel --create-namespace --set spegel.mirroredRegistries={https://%s} --set spegel.prependExisting=true", host),
		}, mirror.SpegelRuntimeSettings()...)
	}
	return "", nil
}

// precedesPods reports whether a node needs a pull before it can run a pod such as Spegel's: for its sandbox or its network.
func (e *exam) precedesPods(f failure) bool {
	return f.ongoing && (f.ofSandbox() || isNotReady(e.nodes[f.node]))
}

func offersMirror(kubelet string) bool {
	v, err := version.ParseGeneric(kubelet)
	if err != nil {
		return false
	}
	since := cmp.Or(embeddedSince[v.Minor()], embeddedSince[31]) // all later versions have it, and no earlier one
	return v.AtLeast(version.MustParseGeneric(since))
}

func takesSpegel(info corev1.NodeSystemInfo) bool {
	number, isContainerd := strings.CutPrefix(info.ContainerRuntimeVersion, "containerd://")
	v, err := version.ParseGeneric(number)
	return isContainerd && err == nil && v.AtLeast(version.MustParseGeneric(spegelRuntime))
}
