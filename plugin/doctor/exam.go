package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

type podKey struct{ namespace, name string }

// exam is a diagnosis in progress: the snapshot, indexes of it, and the findings so far.
type exam struct {
	*Snapshot
	scope     Scope
	nodes     map[string]*corev1.Node
	workloads map[workload.Owner]Workload
	kept      map[types.UID]*corev1.Pod // the pods whose deletion is held, or was a moment ago

	activePods  []*corev1.Pod                // pods in scope that may still pull
	scopeNodes  sets.Set[string]             // the node of the scope, or the nodes of all pods in it
	pullingPods []*corev1.Pod                // scheduled pods in scope that pull, or are about to
	waits       []wait                       // scheduled pods in scope that wait for something else
	failures    []failure                    // those in scope
	allFailures []failure                    // those of the whole cluster
	beside      feedback.Pulls               // what happens beside each failure
	runningPods map[core.Image][]*corev1.Pod // the pods that got each image
	held        map[string]int               // how many pods in scope Pace holds, by Reason
	badImages   sets.Set[workload.Owner]     // workloads whose image the controller has proven bad
	findings    []view.Finding

	replayed    string // the registry whose throttling is simulated
	statedLimit *Limit // its rate limit according to the reader; may be nil

	uncompared    string // why slow pulls could not be blamed on their source, nor the source be cleared
	parallelPulls int    // maxParallelImagePulls of the node with the longest queue; 0 if it is serial or unknown
	tooManyPulls  int    // how many images the slow nodes pulled at once; 0 if that is not why they were slow

	outrun      []lag                 // slow pulls whose registry served another node quickly meanwhile
	explained   sets.Set[imageOnNode] // slow pulls that already have a finding
	slowPaths   sets.Set[imageOnNode] // pulls that lag behind other nodes, on a node that pulls quickly from other registries
	slowSources sets.Set[string]      // registries whose slow pulls a mirror may shorten

	blockedByAlways sets.Set[workload.Owner] // workloads that only their pull policy keeps from starting
	pins            pinPlan
	mirrors         mirrorUse

	// These remember their answers: a cluster has thousands of pods with the same images.
	pullsOf           func(*corev1.Pod) []inspect.Pull
	podsByName        func() map[podKey]*corev1.Pod
	owners            func() ownerIndex
	podsWithoutPull   func() sets.Set[podKey]
	imageOf           func(ref string) inspect.Pull // empty if the reference is not valid
	holders           func(core.Image) sets.Set[string]
	helped            func(host string) []failure
	onePublisherFails func(host string) bool
	throttledAlone    func(host string) bool
	relays            func(host string) bool
	throttledBy       func(host string) []failure
	inOwnCloud        func(host string) bool
	servedLocally     func(host string) bool
	deniedNodes       func() sets.Set[deniedNode]
	revisions         func() revisionIndex
	setsCreated       func() map[podKey]time.Time
	onlyReleasesFail  func(host string) bool
	down              func() []view.Down
	serversOf         func(address string) servers
	symptoms          func() []symptomGroup
	timedPulls        func() []timedPull
	runningPulls      func() []timedPull
	quickDownloads    func() map[string][]timedPull
	downloads         func() [][]timedPull
	unreadyAgents     func() map[string][]*corev1.Pod
	listings          func() map[core.Image][]listing
	deployments       func() map[workload.Owner]*appsv1.Deployment
	knownOnHub        func(core.Image) bool
	secretUsers       func(repository string) []secretUser
	absentSecrets     func() map[Secret]int
	secretlessOwners  func() sets.Set[workload.Owner]
	outdatedJobs      func() map[workload.Owner][]string
	busyJobs          func() sets.Set[podKey]
}

// checks adds the findings of one check to an exam.
type checks struct {
	*exam
	name string
}

// remedies writes the commands that help with the findings of an exam.
type remedies struct{ *exam }

func newExam(s *Snapshot, scope Scope) *exam {
	e := &exam{Snapshot: s, scope: scope, nodes: map[string]*corev1.Node{}, scopeNodes: sets.New(scope.Node), runningPods: map[core.Image][]*corev1.Pod{}, held: map[string]int{}, badImages: sets.New[workload.Owner]()}
	e.pullsOf = remembering(pullsByImages())
	e.podsByName = sync.OnceValue(e.indexPods)
	e.owners = sync.OnceValue(e.knownOwners)
	e.podsWithoutPull = sync.OnceValue(e.findPodsWithoutPull)
	e.imageOf = remembering(func(ref string) inspect.Pull {
		image, host, _ := inspect.NormalImage(ref)
		return inspect.Pull{Image: image, Host: host}
	})
	e.revisions = sync.OnceValue(remedies{e}.indexRevisions)
	e.setsCreated = sync.OnceValue(e.indexSetsCreated)
	e.onlyReleasesFail = remembering(e.lacksOnlyNewReleases)
	e.down = sync.OnceValue(e.downInScope)
	e.holders = remembering(e.nodesWith)
	e.helped = remembering(e.helpedByPace)
	e.throttledAlone = remembering(e.isOnlyPullThrottled)
	e.throttledBy = remembering(e.findThrottledBy)
	e.inOwnCloud = remembering(e.runsInCloudOf)
	e.relays = remembering(e.relaysThrottling)
	e.onePublisherFails = remembering(e.deniesOnePublisher)
	e.servedLocally = remembering(e.hasServedLocally)
	e.unreadyAgents = sync.OnceValue(e.indexUnreadyAgents)
	e.deniedNodes = sync.OnceValue(e.findDeniedNodes)
	e.serversOf = remembering(e.findServers)
	e.symptoms = sync.OnceValue(e.groupBySymptom)
	e.timedPulls = sync.OnceValue(e.readTimedPulls)
	e.runningPulls = sync.OnceValue(func() []timedPull { return e.markQueued(e.findRunningPulls()) })
	e.quickDownloads = sync.OnceValue(e.indexQuickDownloads)
	e.downloads = sync.OnceValue(func() [][]timedPull { return comparableDownloads(e.timedPulls()) })
	e.explained = sets.New[imageOnNode]()
	e.slowPaths = sets.New[imageOnNode]()
	e.slowSources = sets.New[string]()
	e.listings = sync.OnceValue(e.indexListings)
	e.deployments = sync.OnceValue(e.indexDeployments)
	e.knownOnHub = remembering(e.isKnownOnHub)
	e.secretUsers = remembering(e.findSecretUsers)
	e.absentSecrets = sync.OnceValue(e.missingSecrets)
	e.secretlessOwners = sync.OnceValue(e.findSecretlessOwners)
	e.outdatedJobs = sync.OnceValue(e.findOutdatedJobs)
	e.busyJobs = sync.OnceValue(e.findBusyJobs)
	e.workloads = s.indexWorkloads()
	e.kept = s.indexKeptPods()
	e.blockedByAlways = sets.New[workload.Owner]()
	for i := range s.Pods {
		p := &s.Pods[i]
		if cluster.PauseOf(p).IsForBadImage() {
			e.badImages.Insert(e.workloadOf(p))
		}
		if !e.podInScope(p) {
			continue
		}
		e.scopeNodes.Insert(p.Spec.NodeName)
		if gate.Gated(p) {
			e.held[cmp.Or(cluster.HoldOf(p).Reason, "unknown")]++
		}
		if !finished(p) {
			e.activePods = append(e.activePods, p)
		}
	}
	for i := range s.Nodes {
		e.nodes[s.Nodes[i].Name] = &s.Nodes[i]
	}
	e.findFailures()
	e.findPulls()
	e.findWaits()
	return e
}

// remembering returns a function that calls read only once for each key.
func remembering[K comparable, V any](read func(K) V) func(K) V {
	known := map[K]V{}
	return func(key K) V {
		value, ok := known[key]
		if !ok {
			value = read(key)
			known[key] = value
		}
		return value
	}
}

// pullsByImages returns [inspect.Pulls] for a pod, which parses the references only once for all pods that have the same.
func pullsByImages() func(*corev1.Pod) []inspect.Pull {
	known := map[string][]inspect.Pull{}
	return func(p *corev1.Pod) []inspect.Pull {
		key := ""
		for _, c := range inspect.ImageUsers(&p.Spec) {
			key += c.Image + "\n" + string(c.ImagePullPolicy) + "\n"
		}
		if _, parsed := known[key]; !parsed {
			known[key] = inspect.Pulls(&p.Spec)
		}
		return known[key]
	}
}

func (e *exam) indexPods() map[podKey]*corev1.Pod {
	pods := make(map[podKey]*corev1.Pod, len(e.Pods))
	for i := range e.Pods {
		pods[podKey{e.Pods[i].Namespace, e.Pods[i].Name}] = &e.Pods[i]
	}
	return pods
}

// nodesInScope returns the names of the nodes in scope that match, sorted.
func (e *exam) nodesInScope(matches func(n *corev1.Node) bool) []string {
	var names []string
	for i := range e.Nodes {
		if n := &e.Nodes[i]; e.nodeInScope(n.Name) && matches(n) {
			names = append(names, n.Name)
		}
	}
	slices.Sort(names)
	return names
}

func (e *exam) ofWholeCluster() bool { return e.scope.wholeCluster() }

func (e *exam) nodeInScope(name string) bool {
	return e.scope.wholeCluster() || e.scopeNodes.Has(name)
}

// accounts returns the accounts of all budgets for a registry.
func (e *exam) accounts(host string) []v1alpha1.AccountStatus {
	var out []v1alpha1.AccountStatus
	for _, b := range e.Budgets {
		if inspect.Host(b.Spec.Registry) == host {
			out = append(out, b.Status.Accounts...)
		}
	}
	return out
}

// findThrottledBy returns the pulls of the whole cluster that a registry throttled.
func (e *exam) findThrottledBy(host string) []failure {
	return lists.Filter(e.allFailures, func(f failure) bool { return f.host == host && f.Class == feedback.Throttled })
}

// hasQuota reports whether a registry is known to limit pulls. Docker Hub does, unless the controller has read otherwise.
func (e *exam) hasQuota(host string) bool {
	accounts := e.accounts(host)
	return e.declarationInPlace(host) != nil ||
		slices.ContainsFunc(accounts, func(a v1alpha1.AccountStatus) bool { return a.Limit > 0 }) ||
		len(e.throttledBy(host)) > 0 ||
		host == core.DockerHub && !slices.ContainsFunc(accounts, func(a v1alpha1.AccountStatus) bool { return a.Unlimited })
}

// countNodes counts nodes by a trait.
func (e *exam) countNodes(names sets.Set[string], trait func(*corev1.Node) string) map[string]int {
	out := map[string]int{}
	for name := range names {
		if n := e.nodes[name]; n != nil {
			out[trait(n)]++
		}
	}
	return out
}

func (e checks) addFinding(f view.Finding) {
	f.Check = e.name
	f.Facts = append([]view.Fact{}, f.Facts...)
	f.Objects = append([]string{}, f.Objects[:min(len(f.Objects), 10)]...)
	e.findings = append(e.findings, f)
}

// addWarning adds a current problem. Its severity is WARN unless the finding sets another.
func (e checks) addWarning(f view.Finding) {
	f.Severity, f.Now = cmp.Or(f.Severity, warn), true
	e.addFinding(f)
}

// optionalFact returns one fact, or none if the text is empty.
func optionalFact(name, text string, source Part) []view.Fact {
	if text == "" {
		return nil
	}
	return []view.Fact{{Name: name, Text: text, Source: string(source)}}
}

func firstThree(names []string) string { return prose.Few(names, 3) }

// byFrequency returns the counts, the largest first.
func byFrequency(counts map[string]int) []view.Counted {
	out := make([]view.Counted, 0, len(counts))
	for name, n := range counts {
		out = append(out, view.Counted{Name: name, Count: n})
	}
	slices.SortFunc(out, func(a, b view.Counted) int { return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Name, b.Name)) })
	return out
}

// frequencies returns the largest counts in a line: "a (3), b (1)".
func frequencies(counts map[string]int) string {
	return firstThree(lists.Map(byFrequency(counts), func(c view.Counted) string { return fmt.Sprintf("%s (%d)", c.Name, c.Count) }))
}

func oneIf(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// setReach says what failures reach, and when they were seen.
func setReach(f *view.Finding, failures []failure) {
	countReach(f, lists.Map(failures, func(x failure) affectedPod { return x.affectedPod }))
	for _, x := range failures {
		f.Now = f.Now || x.ongoing || x.unsettled
		f.From, f.To = quota.Earlier(f.From, x.from), quota.Later(f.To, x.to)
	}
}

// countReach counts pods, nodes, workloads and namespaces, and names the workloads.
func countReach(f *view.Finding, affected []affectedPod) {
	pods, nodes, owners, namespaces := sets.New[podKey](), sets.New[string](), sets.New[workload.Owner](), sets.New[string]()
	for _, p := range affected {
		pods.Insert(podKey{p.namespace, p.pod})
		nodes.Insert(p.node)
		owners.Insert(p.owner)
		namespaces.Insert(p.namespace)
	}
	f.Pods, f.Nodes, f.Workloads, f.Namespaces = len(pods), len(nodes.Delete("")), len(owners), len(namespaces)
	f.Objects = workloadNames(owners)
}

func nodesOf(failures []failure) sets.Set[string] {
	return sets.New(lists.Map(failures, func(f failure) string { return f.node })...).Delete("")
}

// workloadName returns "shop/web" for a Deployment, and "shop/job/web" for other kinds.
func workloadName(o workload.Owner) string {
	if o.Kind == "Deployment" {
		return o.Namespace + "/" + o.Name
	}
	return o.Namespace + "/" + strings.ToLower(o.Kind) + "/" + o.Name
}

func workloadNames(owners sets.Set[workload.Owner]) []string {
	return slices.Sorted(slices.Values(lists.Map(owners.UnsortedList(), workloadName)))
}
