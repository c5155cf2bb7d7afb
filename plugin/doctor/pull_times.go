package doctor

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/pulled"
	"github.com/pullpace/pace/plugin/lists"
)

const (
	// pullsWithin is how far back pulls are looked at, even if the API server keeps Events for longer.
	pullsWithin = time.Hour
	// maxClockSkew is how far a kubelet's clock may be ahead of the reader's.
	maxClockSkew = 5 * time.Minute
	// newNodeFor is how long a node is assumed to lack the base layers that older nodes have.
	newNodeFor = 30 * time.Minute
	// maxDownloadRate is in bytes per second. A faster pull has found most of its layers on the node.
	maxDownloadRate = 250e6
	// maxManifestCheck is how long a pull may take that only confirms the image that the node has.
	maxManifestCheck = 5 * time.Second
)

// timedPull is a successful or a running pull, as its kubelet reported it.
type timedPull struct {
	affectedPod
	named        *corev1.Pod // nil if the pod is gone
	image        core.Image
	host         string
	began, ended time.Time // without the time in the queue
	queued       time.Duration
	bytes        int64
	inScope      bool
	onNewNode    bool
	running      bool       // the pull has not ended, so ended is now, and its time includes that in the queue
	behind       *timedPull // for a running pull, the one that it probably waits for in the kubelet's queue; else nil
	mayBeWarm    bool       // the pod is gone or has imagePullPolicy Always, so its node may have had the image
	overlap      float64    // how many nodes pulled from the registry during this pull on average, its own included
	parallel     float64    // how many images its node pulled during this pull on average, its own included
}

func (p timedPull) took() time.Duration { return p.ended.Sub(p.began) }

// tookAlone estimates the time that a pull would have taken with its node's disk and link to itself.
func (p timedPull) tookAlone() time.Duration {
	return time.Duration(float64(p.took()) / max(p.parallel, 1))
}

// rate is in bytes per second. The real rate is lower if the node had some of the layers.
func (p timedPull) rate() float64 { return float64(p.bytes) / p.took().Seconds() }

// downloaded reports whether the time of a pull says something about a download.
func (p timedPull) downloaded() bool {
	onlyChecked := p.mayBeWarm && p.took() < maxManifestCheck
	return p.took() > 0 && !onlyChecked && p.rate() <= maxDownloadRate
}

// readTimedPulls returns the recent pulls of the whole cluster in the order in which they began. Pulls outside the scope
// are needed for comparison.
func (e *exam) readTimedPulls() []timedPull {
	var pulls []timedPull
	for i := range e.Events {
		if p, ok := e.timedPullOf(&e.Events[i]); ok {
			pulls = append(pulls, p)
		}
	}
	slices.SortFunc(pulls, compareStarts)
	ofRegistry := loadsBy(pulls, func(p timedPull) string { return p.host }, nodeOfPull)
	ofNode := loadsBy(pulls, nodeOfPull, func(p timedPull) string { return string(p.image) })
	for i, p := range pulls {
		if p.took() > 0 {
			pulls[i].overlap = ofRegistry[p.host].between(p.began, p.ended) / p.took().Seconds()
			pulls[i].parallel = ofNode[p.node].between(p.began, p.ended) / p.took().Seconds()
		}
	}
	return pulls
}

func compareStarts(a, b timedPull) int {
	return cmp.Or(a.began.Compare(b.began), cmp.Compare(a.node, b.node), cmp.Compare(a.image, b.image), cmp.Compare(a.pod, b.pod))
}

// timedPullOf reads one Event.
func (e *exam) timedPullOf(ev *corev1.Event) (timedPull, bool) {
	report, ok := pulled.Read(ev)
	about := ev.InvolvedObject
	_, ended := inspect.EventTimes(ev)
	if age := e.Now.Sub(ended); !ok || about.Kind != "Pod" || age > pullsWithin || age < -maxClockSkew {
		return timedPull{}, false
	}
	name := e.imageOf(report.Image)
	named := e.podsByName()[podKey{about.Namespace, about.Name}]
	p := timedPull{
		affectedPod: affectedPod{namespace: about.Namespace, pod: about.Name, node: cmp.Or(ev.Source.Host, ev.ReportingInstance)},
		image:       name.Image, host: name.Host, began: ended.Add(-report.Took), ended: ended,
		queued: report.Queued, bytes: report.Bytes, mayBeWarm: true,
	}
	if named != nil && named.UID == about.UID {
		p.affectedPod, p.named = e.affected(named), named
		p.mayBeWarm = !slices.ContainsFunc(e.pullsOf(named), func(pull inspect.Pull) bool { return pull.Image == p.image && !pull.Always })
	} else {
		p.owner = e.owners().of(about.Namespace, about.Name)
	}
	p.onNewNode = e.wasNew(p.node, p.began)
	p.inScope = e.failureInScope(failure{affectedPod: p.affectedPod, named: named}) || p.owner == e.scope.Owner
	return p, p.image != "" && safe(p.node) && len(p.node) <= validation.DNS1123SubdomainMaxLength
}

// wasNew reports whether a node had only just joined the cluster at some time.
func (e *exam) wasNew(node string, at time.Time) bool {
	n := e.nodes[node]
	return n != nil && at.Sub(n.CreationTimestamp.Time) < newNodeFor
}

func nodeOfPull(p timedPull) string { return p.node }

func imageOfPull(p timedPull) core.Image { return p.image }

// imageOnNode is the key of the pulls of one image on one node.
type imageOnNode struct {
	image core.Image
	node  string
}

func (p timedPull) imageOnNode() imageOnNode { return imageOnNode{p.image, p.node} }

// comparableDownloads returns groups of pulls that should take equally long: those of one image, on new or on old
// nodes. A group has only the first pull of each node, since later ones find the image there.
func comparableDownloads(pulls []timedPull) [][]timedPull {
	longest := map[imageOnNode]int{}
	for i, p := range pulls {
		// Events are timed to the second, so the order does not tell which pull came first. The longest did the work.
		if known, ok := longest[p.imageOnNode()]; !ok || p.took() > pulls[known].took() {
			longest[p.imageOnNode()] = i
		}
	}
	type kind struct {
		image     core.Image
		onNewNode bool
	}
	downloads := lists.Map(slices.Sorted(maps.Values(longest)), func(i int) timedPull { return pulls[i] })
	return groupPulls(lists.Filter(downloads, timedPull.downloaded), func(p timedPull) kind { return kind{p.image, p.onNewNode} })
}

// groupsByImage joins the downloads of each image on new and on old nodes.
func groupsByImage(groups [][]timedPull) map[core.Image][]timedPull {
	byImage := map[core.Image][]timedPull{}
	for _, group := range groups {
		byImage[group[0].image] = append(byImage[group[0].image], group...)
	}
	return byImage
}

// groupPulls groups pulls by a key. It keeps their order, within groups and between them.
func groupPulls[K comparable](pulls []timedPull, key func(timedPull) K) [][]timedPull {
	var groups [][]timedPull
	index := map[K]int{}
	for _, p := range pulls {
		i, ok := index[key(p)]
		if !ok {
			i = len(groups)
			index[key(p)] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], p)
	}
	return groups
}

// load says how many units, which are nodes or images, were busy with pulls over time. Its steps are in the order of time.
type load []loadStep

type loadStep struct {
	at     time.Time
	units  int     // how many are busy from then on
	before float64 // unit-seconds of pulling until then
}

// loadsBy returns the load that the pulls of each key made. The pulls must be in the order in which they began.
// Parallel pulls of one unit count once: those of one node, for example, say nothing about a source that nodes share.
func loadsBy[K comparable](pulls []timedPull, key func(timedPull) K, unit func(timedPull) string) map[K]load {
	loads := map[K]load{}
	for _, group := range groupPulls(pulls, key) {
		var steps load
		busyUntil := map[string]time.Time{}
		for _, p := range group {
			if from := quota.Later(p.began, busyUntil[unit(p)]); p.ended.After(from) {
				steps = append(steps, loadStep{at: from, units: 1}, loadStep{at: p.ended, units: -1})
				busyUntil[unit(p)] = p.ended
			}
		}
		slices.SortFunc(steps, func(a, b loadStep) int { return a.at.Compare(b.at) })
		for i := 1; i < len(steps); i++ {
			steps[i].units += steps[i-1].units
			steps[i].before = steps[i-1].until(steps[i].at)
		}
		loads[key(group[0])] = steps
	}
	return loads
}

func (s loadStep) until(t time.Time) float64 {
	return s.before + float64(s.units)*t.Sub(s.at).Seconds()
}

// between returns the unit-seconds of pulling in a period: 3 nodes that pull for 10 s make 30.
func (l load) between(from, to time.Time) float64 {
	until := func(t time.Time) float64 {
		i, _ := slices.BinarySearchFunc(l, t, func(s loadStep, t time.Time) int { return s.at.Compare(t) })
		if i == 0 {
			return 0
		}
		return l[i-1].until(t)
	}
	return until(to) - until(from)
}

// median returns the middle figure of some pulls, of which there must be at least one.
func median[N cmp.Ordered](pulls []timedPull, figure func(timedPull) N) N {
	figures := lists.Map(pulls, figure)
	slices.Sort(figures)
	return figures[len(figures)/2]
}
