package doctor

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/mirror"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// The kinds of a fix, the cheapest first.
const (
	UseSecret    = "UseSecret"
	Undo         = "Undo"
	MakeSecret   = "MakeSecret"
	Pin          = "Pin"
	KubeletQPS   = "KubeletQPS"
	Parallel     = "ParallelPulls"
	MaxPods      = "MaxPods"
	PrePull      = "PrePull"
	FreeNodes    = "FreeNodes"
	Declare      = "DeclareTaint"
	Resume       = "ResumeDisruption"
	CacheLogin   = "CacheCredentials"
	Peers        = "Peers"
	Mirror       = "Mirror"
	Pace         = "Pace"
	DeclareLimit = "DeclareLimit"
)

// fixList collects fixes in the order of their numbers.
type fixList struct {
	offered     []view.Fix
	unavailable []view.UnavailableFix // they would help, but Pace does not have them for these nodes
}

// add offers a fix unless it changes nothing. A registry with several findings gets each fix once.
func (l *fixList) add(kind, registry, title string, change ...string) {
	known := slices.ContainsFunc(l.offered, func(fix view.Fix) bool { return fix.Kind == kind && fix.Registry == registry })
	if len(change) > 0 && !known {
		l.offered = append(l.offered, view.Fix{Number: len(l.offered) + 1, Kind: kind, Registry: registry, Title: title, Change: strings.Join(change, "\n") + "\n"})
	}
}

// lack notes why a fix is not offered, unless why is empty.
func (l *fixList) lack(kind, title, why string) {
	if why != "" {
		l.unavailable = lists.AppendNew(l.unavailable, view.UnavailableFix{Kind: kind, Title: title, Why: why})
	}
}

func (e *exam) found(check string) bool {
	return slices.ContainsFunc(e.findings, func(f view.Finding) bool { return f.Check == check })
}

// fixes returns what a person can do about the findings. The same snapshot always gives the same numbers.
func (e remedies) fixes() ([]view.Fix, []view.UnavailableFix) {
	list := &fixList{offered: []view.Fix{}}
	const pinTitle = "set imagePullPolicy to IfNotPresent"
	if e.found(CheckAlwaysBlocks) { // the pods then start without any pull
		list.add(Pin, "", pinTitle, e.pins.commands()...)
	}
	patches := e.useSecretCommands()
	list.add(UseSecret, "", fmt.Sprintf("use the existing pull secret (%s)", prose.Plural(len(patches), "patch")), e.thenRecreateBarePods(patches)...)
	e.addSecretsNextDoor(list)
	list.add(Undo, "", "roll back to the previous revision", e.undoCommands()...)
	list.add(Undo, "", "abort or undo the Argo Rollout", e.abortCommands()...)
	registry, commands := e.makeSecretCommands()
	list.add(MakeSecret, registry, makeSecretTitle(registry), commands...)
	if !e.found(CheckAlwaysBlocks) {
		list.add(Pin, "", pinTitle, e.pins.commands()...)
	}
	e.addKubeletFixes(list)
	list.add(FreeNodes, "", "remove Pace's taint from the nodes that have had it for too long", commandsFor(e.nodesInScope(e.overdue), func(name string) (string, []string) {
		return name, []string{shell.Command("kubectl taint node %s %s-", name, v1alpha1.Taint)}
	})...)
	if e.found(CheckTaint) {
		list.add(Declare, "", "declare the startup taint in Karpenter, so that Pace can delay pulls on new nodes", commandsFor(e.undeclaredPools(), func(p cluster.KarpenterPool) (string, []string) {
			return p.Name, []string{fmt.Sprintf("# NodePool %s: Karpenter would mark %s as drifted. When you are ready to have them replaced, remove only the disruption budget that this adds.", p.Name, prose.Plural(len(p.Among(e.Nodes)), "node")),
				p.StopDrift() + " &&", p.Declare()}
		})...)
	}
	if e.found(CheckDisruption) {
		list.add(Resume, "", "let Karpenter replace nodes again", commandsFor(e.poolsLeftPaused(), func(p cluster.KarpenterPool) (string, []string) { return p.Name, []string{p.Resume()} })...)
	}
	e.addMirrorRepairs(list)
	e.addRegistryFixes(list)
	e.addDeclarations(list) // last, so that --limit changes the number of no other fix
	return list.offered, list.unavailable
}

// addMirrorRepairs adds the fixes for the mirrors that nodes bypass.
func (e remedies) addMirrorRepairs(list *fixList) {
	for _, b := range e.mirrors.bypassed {
		kind := Peers
		if b.Kind == mirror.Cache {
			kind = Mirror
		}
		nodes := b.nodesOf(e.Nodes)
		title, change := b.repair(nodes)
		if why := b.WhyNoRepair(nodes); why != "" {
			list.lack(kind, title, why)
			if !e.relays(b.Registry) {
				list.addCache(b.Registry, nodes)
			}
		} else {
			list.add(kind, b.Registry, title, change...)
		}
	}
}

// addRegistryFixes adds what takes load off the registries that throttle or are slow.
func (e remedies) addRegistryFixes(list *fixList) {
	for _, f := range e.findings {
		cacheHelps := f.Check == CheckThrottled && f.Limiter != "foreign" || e.slowSources.Has(f.Registry)
		if !cacheHelps || isProviders(f) || endpointOf(f.Registry).isLocal() || !safeHost.MatchString(f.Registry) {
			continue
		}
		if f.Check == CheckThrottled && e.relays(f.Registry) { // a second cache would get the same 429s from the first
			e.addCacheCredentials(list, f.Registry)
		} else if !slices.ContainsFunc(e.mirrors.bypassed, func(b bypass) bool { return b.Registry == f.Registry }) {
			const share = "share images between nodes"
			peers := e.peerSetup(f.Registry)
			list.add(Peers, f.Registry, share+" with "+peers.Name, peers.Steps...)
			list.lack(Peers, share, peers.WhyNot)
			list.addCache(f.Registry, e.Nodes)
		}
		if e.limitsPulls(f) && e.paceHelps(f.Registry) {
			list.add(Pace, f.Registry, e.paceTitle(f.Registry), e.paceManifests(f.Registry)...)
		}
	}
}

func (l *fixList) addCache(registry string, nodes []corev1.Node) {
	l.add(Mirror, registry, "put a pull-through cache (mirror) in front of "+registry, mirrorSettings(mirror.Mirror{Kind: mirror.Cache, Registry: registry}, nodes)...)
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

// undoCommands roll Deployments back whose new image does not exist or is for another platform, or leaves them without a Ready pod.
func (e remedies) undoCommands() []string {
	out := sets.New[string]()
	revisions := e.revisions()
	for _, f := range e.failures {
		wrongImage := f.ongoing && slices.Contains([]feedback.Class{feedback.NotFound, feedback.WrongPlatform}, f.Class) && e.faultOf(f).Part == feedback.AtImage && !e.startsFromCopy(f)
		if kept := e.keptFor(f.named); wrongImage && kept != nil && safe(f.owner.Namespace, f.owner.Name) {
			running, _ := revisions.of(failure{affectedPod: f.affectedPod, named: kept})
			out.Insert(cluster.RollbackTo(kept, int64(running)))
			continue
		}
		if !wrongImage && !e.stopsAService(f) || f.owner.Kind != "Deployment" || !safe(f.owner.Namespace, f.owner.Name) {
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
	return sets.List(out.Delete(""))
}

// abortCommands return Argo Rollouts to their stable revision, if their canary cannot pull an image that no node has.
func (e remedies) abortCommands() (commands []string) {
	rollouts := map[workload.Owner]bool{}
	for _, f := range e.failures {
		isNewImage := f.ongoing && !f.ofSandbox() && len(e.holders(f.image))+len(e.runningPods[f.image]) == 0
		if f.owner.Kind == workload.RolloutKind && isNewImage && f.Class != feedback.Throttled && safe(f.owner.Namespace, f.owner.Name) {
			if _, known := rollouts[f.owner]; !known {
				rollouts[f.owner] = e.hasOtherRevision(f)
			}
		}
	}
	for _, owner := range workload.SortedOwners(rollouts) {
		if rollouts[owner] {
			commands = append(commands, cluster.AbortCommand(owner),
				"# To restore the previous template as well: "+shell.Command("kubectl argo rollouts undo %s -n %s", owner.Name, owner.Namespace))
		}
	}
	return commands
}

// hasOtherRevision reports whether the workload of a failing pod has a Ready pod of another revision.
func (e *exam) hasOtherRevision(f failure) bool {
	return f.named != nil && slices.ContainsFunc(e.Pods, func(p corev1.Pod) bool {
		return p.Namespace == f.owner.Namespace && workload.OwnerOf(&p) == f.owner && cluster.Ready(&p) && workload.RevisionOf(&p) != workload.RevisionOf(f.named)
	})
}

// revisionIndex has the revisions of each Deployment, by the names of its ReplicaSets.
type revisionIndex map[workload.Owner]map[string]int

func (e *exam) indexRevisions() revisionIndex {
	index := revisionIndex{}
	for i := range e.ReplicaSets {
		set := &e.ReplicaSets[i]
		ref := metav1.GetControllerOf(set)
		revision, err := strconv.Atoi(set.Annotations["deployment.kubernetes.io/revision"])
		if ref == nil || err != nil {
			continue
		}
		owner := workload.Owner{Kind: ref.Kind, Namespace: set.Namespace, Name: ref.Name}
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
	out := e.installHint()
	if !slices.ContainsFunc(e.Budgets, func(b v1alpha1.PullBudget) bool { return inspect.Host(b.Spec.Registry) == host }) {
		name := freeName(budgetName.ReplaceAllString(host, "-"), func(name string) bool {
			return slices.ContainsFunc(e.Budgets, func(b v1alpha1.PullBudget) bool { return b.Name == name })
		})
		out = append(out, "apiVersion: "+v1alpha1.GroupVersion().String(), "kind: PullBudget",
			"metadata: {name: "+name+"}", "spec: {registry: "+fmt.Sprintf("%q", host)+"}")
	}
	return append(out, e.optInHints(host)...)
}

func (e remedies) installHint() []string {
	if e.Controller.Installed {
		return nil
	}
	return []string{"# First: kubectl pace install --shadow --dry-run=client"}
}

// optInHints returns comments with the commands that let Pace pace the throttled pods.
func (e remedies) optInHints(host string) []string {
	var out []string
	for _, f := range e.helped(host) {
		if safe(f.namespace) {
			out = lists.AppendNew(out, shell.Command("# kubectl label namespace %s %s=%s", f.namespace, v1alpha1.LabelPace, v1alpha1.LabelPaceEnabled))
		}
	}
	return out
}

var budgetName = regexp.MustCompile(`[^a-z0-9]+`)

// peerSetup returns how nodes can serve each other the images of a registry. It is empty if they do already, or if that
// would not help.
func (e remedies) peerSetup(host string) mirror.PeerSetup {
	if e.mirrors.agents.Kind != "" || len(e.Nodes) < 2 {
		return mirror.PeerSetup{}
	}
	setup := mirror.SetUpPeers(host, e.Nodes)
	if setup.Name == string(mirror.Spegel) && slices.ContainsFunc(e.failures, e.precedesPods) {
		return mirror.PeerSetup{}
	}
	return setup
}

// precedesPods reports whether a node needs a pull before it can run a pod such as Spegel's: for its sandbox or its network.
func (e *exam) precedesPods(f failure) bool {
	return f.ongoing && (f.ofSandbox() || isNotReady(e.nodes[f.node]))
}
