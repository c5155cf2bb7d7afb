package feedback

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
)

const (
	// company is how far apart pulls may begin to fail and still have one cause. A pod that names a wrong tag may fail
	// for months, and says nothing of what fails today.
	company = 10 * time.Minute
	// settled is how long a pull must fail before it counts that it fails alone. Kubelets ask again within 10, 20 and
	// 40 s, so others that share its cause have failed by then.
	settled = time.Minute
	// succeededFor is how long a pull that succeeded is remembered.
	succeededFor = time.Hour
)

// Attempt is a pull of an image, with what it may have in common with others.
type Attempt struct {
	Pod      core.PodID
	Image    core.Image
	Workload string
	Node     core.NodeID
	Login    string // the pull secrets of the pod; empty: it has none
	Failure         // why it failed; zero if it succeeded
}

// Pulls remembers which pulls failed and succeeded lately. It tells what happens beside a pull that fails. The zero
// value is ready to use. It is not safe for concurrent use.
type Pulls struct {
	registries map[string]registryPulls
	expiredAt  time.Time
}

// registryPulls are the pulls from one registry. The times of those that succeeded are when they began: the registry may
// have checked a pull before others failed, and end it after.
type registryPulls struct {
	failing map[core.Image]*failingImage
	images  map[core.Image]time.Time
	nodes   map[core.NodeID]time.Time
	logins  map[string]time.Time
	readers map[reader]time.Time
	// projects are when images were served that no node had, by the first part of their names: a host may have a cache
	// under one and images of its own under another.
	projects map[string]time.Time
}

// reader is a login that was served an image.
type reader struct {
	image core.Image
	login string
}

// failingImage is an image that cannot be pulled, with the pods that want it.
type failingImage struct {
	since    time.Time
	class    Class
	workload string // one of those that run it
	attempts map[core.PodID]Attempt
	nodes    map[core.NodeID]int // how many of its pods fail on each
	logins   map[string]int
	// servedNodes are those of its nodes that began a successful pull since it fails. Failures may outnumber successes by
	// thousands to one, so the set is kept up to date instead of searched for on each failure.
	servedNodes map[core.NodeID]bool
}

// isSince reports whether a successful pull began after the image first failed.
func (f *failingImage) isSince(began time.Time) bool {
	return !began.IsZero() && !began.Before(f.since)
}

// reviewNode updates servedNodes for one node.
func (r registryPulls) reviewNode(f *failingImage, node core.NodeID) {
	if f.nodes[node] > 0 && f.isSince(r.nodes[node]) {
		f.servedNodes[node] = true
	} else {
		delete(f.servedNodes, node)
	}
}

func (r registryPulls) reviewNodes(f *failingImage) {
	for node := range f.nodes {
		r.reviewNode(f, node)
	}
}

func (p *Pulls) registry(image core.Image) registryPulls {
	r, known := p.registries[image.Host()]
	if !known {
		if p.registries == nil {
			p.registries = map[string]registryPulls{}
		}
		r = registryPulls{failing: map[core.Image]*failingImage{}, images: map[core.Image]time.Time{}, nodes: map[core.NodeID]time.Time{}, logins: map[string]time.Time{}, readers: map[reader]time.Time{}, projects: map[string]time.Time{}}
		p.registries[image.Host()] = r
	}
	return r
}

// Failed takes in that a pull failed. since is when it first did, as far as known.
func (p *Pulls) Failed(since time.Time, a Attempt) {
	r := p.registry(a.Image)
	f := r.failing[a.Image]
	if f == nil {
		f = &failingImage{since: since, workload: a.Workload, attempts: map[core.PodID]Attempt{}, nodes: map[core.NodeID]int{}, logins: map[string]int{}, servedNodes: map[core.NodeID]bool{}}
		r.failing[a.Image] = f
	}
	f.class = a.Class
	if earlier := quota.Earlier(f.since, since); !earlier.Equal(f.since) {
		f.since = earlier
		r.reviewNodes(f)
	}
	if _, known := f.attempts[a.Pod]; !known {
		f.nodes[a.Node]++
		f.logins[a.Login]++
		r.reviewNode(f, a.Node)
	}
	f.attempts[a.Pod] = a
}

// Failing returns the last attempts at an image that failed, sorted by pod.
func (p *Pulls) Failing(image core.Image) []Attempt {
	f := p.registries[image.Host()].failing[image]
	if f == nil {
		return nil
	}
	return slices.SortedFunc(maps.Values(f.attempts), func(a, b Attempt) int { return cmp.Compare(a.Pod, b.Pod) })
}

// Succeeded takes in a pull that succeeded, and when it began. isNew says that no node had the image.
func (p *Pulls) Succeeded(began time.Time, a Attempt, isNew bool) {
	r := p.registry(a.Image)
	if isNew {
		r.projects[project(a.Image)] = quota.Later(r.projects[project(a.Image)], began)
	}
	r.images[a.Image] = quota.Later(r.images[a.Image], began)
	r.nodes[a.Node] = quota.Later(r.nodes[a.Node], began)
	r.logins[a.Login] = quota.Later(r.logins[a.Login], began)
	r.readers[reader{a.Image, a.Login}] = quota.Later(r.readers[reader{a.Image, a.Login}], began)
	for _, f := range r.failing {
		r.reviewNode(f, a.Node)
	}
	p.Forget(a.Pod, a.Image)
	p.expire(began)
}

// project returns the first part of an image's name after its registry, as acme of quay.io/acme/api. It is empty if the
// image has no such part.
func project(image core.Image) string {
	if parts := strings.SplitN(string(image), "/", 3); len(parts) == 3 {
		return parts[1]
	}
	return ""
}

// Forget takes in that a pod no longer fails to pull an image.
func (p *Pulls) Forget(pod core.PodID, image core.Image) {
	r := p.registries[image.Host()]
	f := r.failing[image]
	if f == nil || f.attempts[pod].Pod == "" {
		return
	}
	a := f.attempts[pod]
	delete(f.attempts, pod)
	decrease(f.nodes, a.Node)
	r.reviewNode(f, a.Node)
	decrease(f.logins, a.Login)
	if len(f.attempts) == 0 {
		delete(r.failing, image)
	}
}

func decrease[K comparable](count map[K]int, key K) {
	if count[key]--; count[key] <= 0 {
		delete(count, key)
	}
}

// expire forgets pulls that succeeded long ago, now and then.
func (p *Pulls) expire(now time.Time) {
	if now.Sub(p.expiredAt) < succeededFor {
		return
	}
	p.expiredAt = now
	for host, r := range p.registries {
		expire(now, r.images)
		expire(now, r.nodes)
		expire(now, r.logins)
		expire(now, r.readers)
		expire(now, r.projects)
		for _, f := range r.failing {
			r.reviewNodes(f)
		}
		if len(r.failing)+len(r.nodes) == 0 {
			delete(p.registries, host)
		}
	}
}

func expire[K comparable](now time.Time, times map[K]time.Time) {
	maps.DeleteFunc(times, func(_ K, t time.Time) bool { return now.Sub(t) > succeededFor })
}

// Beside returns what happens beside a pull that fails.
func (p *Pulls) Beside(now time.Time, a Attempt) Beside {
	r := p.registries[a.Image.Host()]
	own := r.failing[a.Image]
	if own == nil {
		return Beside{}
	}
	b := Beside{Since: own.since}
	otherWorkload, otherLoginFails, failsElsewhere, elsewhereServed := false, false, false, false
	for image, f := range r.failing {
		if !alike(f.class, own.class) || f.since.Sub(own.since).Abs() > company {
			continue
		}
		b.Images++
		b.Since = quota.Earlier(b.Since, f.since)
		otherWorkload = otherWorkload || f.workload != own.workload
		otherLoginFails = otherLoginFails || f.logins[a.Login] < len(f.attempts)
		onlyHere := len(f.nodes) == 1 && f.nodes[a.Node] > 0
		failsElsewhere = failsElsewhere || !onlyHere
		elsewhereServed = elsewhereServed || onlyHere && !r.images[image].Before(f.since)
	}
	served := own.isSince
	otherLogin := false
	for login, began := range r.logins {
		otherLogin = otherLogin || login != a.Login && served(began)
	}
	othersServed := otherLogin || served(r.logins[a.Login])
	b.add(Settled, now.Sub(own.since) >= settled)
	b.add(OthersFail, b.Images > 1 && otherWorkload)
	b.add(OneNode, !failsElsewhere)
	b.add(OneLogin, !otherLoginFails)
	b.add(ImageServed, served(r.images[a.Image]))
	b.add(OtherLoginHas, served(r.images[a.Image]) && len(own.logins) == 1 && !served(r.readers[reader{a.Image, a.Login}]))
	b.add(OthersServed, othersServed)
	b.add(NewServed, served(r.projects[project(a.Image)]))
	b.add(NodeServed, len(own.servedNodes) > 0)
	b.add(LoginServed, served(r.logins[a.Login]))
	b.add(OtherLoginsServed, otherLogin)
	b.add(NodeFails, elsewhereServed && othersServed && !served(r.nodes[a.Node]))
	return b
}

// alike reports whether two failures may have one cause. Registries refuse the same in several words.
func alike(a, b Class) bool {
	return a == b || slices.Contains(refused, a) && slices.Contains(refused, b)
}

// DisguiseWindow is how long after a 429 refusals and missing images from the same registry may be throttles in
// disguise. It is as long as the window in which failures are counted.
const DisguiseWindow = 2 * time.Minute

const maxHosts = 1024 // that are remembered

// Recent remembers which registries throttled a short while ago. Some registries throttle with 401, 403 or 404. A
// mirror that is throttled itself knows no image, a throttled login service refuses, and some registries shut out an
// address that asks too much. One message cannot tell, but throttles come in company.
//
// The zero value is ready to use. It is not safe for concurrent use.
type Recent struct {
	throttledAt map[string]time.Time
}

// See returns a failure with Suspect set, if the registry throttled recently. host is that of the image. If time runs
// backwards, nothing is forgotten early.
func (r *Recent) See(now time.Time, host string, f Failure) Failure {
	if f.Class == Throttled {
		r.Throttled(now, host)
	}
	throttledAt, known := r.throttledAt[bareHost(host)]
	f.Suspect = known && f.mayBeDisguised() && now.Sub(throttledAt) <= DisguiseWindow
	return f
}

func (f Failure) mayBeDisguised() bool { return f.Class == Mirror || slices.Contains(refused, f.Class) }

// Throttled notes a 429 from a registry. It may have answered a pull or a probe.
func (r *Recent) Throttled(now time.Time, host string) {
	host = bareHost(host)
	if r.throttledAt == nil {
		r.throttledAt = map[string]time.Time{}
	}
	r.throttledAt[host] = quota.Later(now, r.throttledAt[host])
	if len(r.throttledAt) > maxHosts {
		maps.DeleteFunc(r.throttledAt, func(_ string, t time.Time) bool { return now.Sub(t) > DisguiseWindow })
	}
	if len(r.throttledAt) > maxHosts {
		clear(r.throttledAt) // so many registries do not exist
	}
}
