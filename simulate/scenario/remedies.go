package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/simulate/internal/edit"
)

// What Docker Hub allows in a window without a login, and with one.
const (
	HubLimit      = registries.HubLimit
	HubLoginLimit = registries.HubLoginLimit
	HubWindow     = registries.HubWindow
	// HubDocumentedWindow is the window in Docker's documentation. Its headers report HubWindow.
	HubDocumentedWindow = registries.HubDocumentedWindow
)

// remedy is an option that a word stands for.
type remedy struct {
	word, name, action string
	assumes            string
	needsHub           bool
	liftsLimit         bool
	// apply changes a shallow copy of a spec, and replaces the lists that it edits. It returns false if the scenario has
	// that remedy already, or nothing for it to act on.
	apply func(*Spec) bool
}

// remedies returns the standard remedies, the least work first.
func remedies() []remedy {
	return []remedy{{
		word:    "IfNotPresent",
		name:    "IfNotPresent",
		action:  "replace `imagePullPolicy: Always` by `IfNotPresent`",
		assumes: "tags that are never overwritten",
		apply:   (*Spec).PullIfNotPresent,
	}, {
		word:     "login",
		name:     "a login",
		action:   "pull from Docker Hub with credentials",
		assumes:  "an account that nobody else uses",
		needsHub: true,
		apply:    (*Spec).logIn,
	}, {
		word:       "mirror",
		name:       "a mirror",
		action:     "set up a pull-through cache, and fill it with the running images (docs/mirrors.md#fill-the-cache)",
		assumes:    "unlimited bandwidth and a warm cache",
		apply:      (*Spec).addCache,
		liftsLimit: true,
	}, {
		word:       "peers",
		name:       "peers",
		action:     "let nodes serve images to each other, for example with Spegel",
		assumes:    "unlimited bandwidth and a startup taint",
		apply:      (*Spec).addPeers,
		liftsLimit: true,
	}, {
		word:       "paid",
		name:       "a paid login",
		action:     "pull with a paid Docker Hub plan, which has no rate limit",
		assumes:    "no abuse rate limit",
		needsHub:   true,
		apply:      (*Spec).pay,
		liftsLimit: true,
	}, {
		word:    "baked",
		name:    "baked images",
		action:  "bake the running images into the machine image, and use `IfNotPresent`",
		assumes: "an up-to-date machine image",
		apply:   (*Spec).bake,
	}}
}

func (r remedy) option(s Spec) (o Option, isNew bool) {
	s.Options = nil
	isNew = r.apply(&s)
	return Option{Name: r.name, Action: r.action, Assumes: r.assumes, LiftsLimit: r.liftsLimit, Spec: s}, isNew
}

// Remedies returns the standard remedies that apply to the scenario and are not among its options, the least work first.
func (s *Spec) Remedies() (all []Option) {
	hub, _ := s.HubQuota()
	for _, r := range remedies() {
		if r.needsHub && hub < 0 || slices.ContainsFunc(s.Options, func(o Option) bool { return o.Name == r.name }) {
			continue
		}
		if o, isNew := r.option(*s); isNew {
			all = append(all, o)
		}
	}
	return all
}

// remedy returns the option that a word alone stands for.
func (s *Spec) remedy(word string) (Option, error) {
	plain := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(word)), "a ")
	var words []string
	for _, r := range remedies() {
		words = append(words, r.word)
		if !strings.EqualFold(plain, r.word) && plain != strings.TrimPrefix(r.name, "a ") {
			continue
		}
		if hub, _ := s.HubQuota(); r.needsHub && hub < 0 {
			return Option{}, fmt.Errorf("is %q, which works only for Docker Hub; write the registry's limiters instead, as {name: a login, registries: [...]}", word)
		}
		o, _ := r.option(*s)
		return o, nil
	}
	return Option{}, fmt.Errorf("is %q, want %s, or a name with the fields that differ", word, strings.Join(words, ", "))
}

// HubQuota returns the indices of Docker Hub and of the limiter that is its pull quota. registry is -1 if there is no such limit.
func (s *Spec) HubQuota() (registry, limiter int) {
	for i, r := range s.Registries {
		if core.RegistryHost(r.Host) == core.DockerHub && len(r.Limiters) > 0 {
			return i, max(0, slices.IndexFunc(r.Limiters, func(l Limiter) bool { return l.Window >= HubWindow }))
		}
	}
	return -1, 0
}

// logIn gives the cluster a quota of its own, in the window that the scenario assumes for Docker Hub.
func (s *Spec) logIn() bool {
	hub, quota := s.HubQuota()
	before := s.Registries[hub].Limiters[quota]
	after := hubLimiter(PerAccount, HubLoginLimit)
	after.Window = max(after.Window, before.Window)
	edit.At(&s.Registries, hub, func(r *Registry) { edit.At(&r.Limiters, quota, func(l *Limiter) { *l = after }) })
	anonymous := before.Per == PerEgressIP
	// With credentials, other clients behind the egress IP no longer use our quota. Their pulls are modelled for all registries at once,
	// so they are removed only if no other registry has a rate limit.
	othersLimit := slices.ContainsFunc(s.Registries, func(r Registry) bool { return r.Name != s.Registries[hub].Name && len(r.Limiters) > 0 })
	if anonymous && !othersLimit {
		edit.Each(&s.Egress, func(e *Egress) { e.Foreign = Foreign{} })
	}
	return anonymous
}

func (s *Spec) pay() bool {
	hub, _ := s.HubQuota()
	s.DropRateLimits(s.Registries[hub].Name)
	return true
}

// DropRateLimits removes a registry's rate limits, with the faults that change them and the budgets that declare them. Copies
// of the spec are not affected.
func (s *Spec) DropRateLimits(registry string) {
	edit.Each(&s.Registries, func(r *Registry) {
		if r.Name == registry {
			r.Limiters = nil
		}
	})
	s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool { return f.Quota != nil && f.Quota.Registry == registry })
	edit.Each(&s.Policies, func(p *Policy) {
		if p.Pace != nil {
			p.Pace = &Pace{Policy: p.Pace.Policy, Budgets: maps.Clone(p.Pace.Budgets)}
			delete(p.Pace.Budgets, registry)
		}
	})
}

// PullIfNotPresent replaces the pull policy Always, and reports whether there was any. Copies of the spec are not affected.
func (s *Spec) PullIfNotPresent() (changed bool) {
	replace := func(p *PullPolicy) {
		if *p == Always {
			*p = IfNotPresent
			changed = true
		}
	}
	edit.Each(&s.Workloads, func(w *Workload) {
		replace(&w.ImagePullPolicy)
		edit.Each(&w.Containers, func(c *Container) { replace(&c.ImagePullPolicy) })
		edit.Each(&w.InitContainers, func(c *InitContainer) { replace(&c.ImagePullPolicy) })
	})
	return changed
}

func (s *Spec) addCache() bool {
	var warm []string
	for i := range s.NodePools {
		warm = append(warm, s.runningImages(&s.NodePools[i])...)
	}
	for _, m := range s.Mirrors {
		warm = append(warm, m.Warm...)
	}
	return s.addMirror(Mirror{Name: "a-mirror", SingleFlight: true, Warm: distinct(warm)})
}

func (s *Spec) addPeers() bool { return s.addMirror(Mirror{Name: "the-nodes", Peers: true}) }

// addMirror puts a mirror before every registry, because one without a rate limit can still be slow or down. It takes over
// from the scenario's own mirrors: nodes are divided among the mirrors of a registry, so only some would use the new one.
func (s *Spec) addMirror(m Mirror) (isNew bool) {
	m.RTT.Constant = new(time.Duration)
	m.Egress = s.NodePools[0].Egress // a scenario has one pool at least
	for _, r := range s.Registries {
		m.For = append(m.For, r.Name)
		isNew = isNew || !slices.ContainsFunc(s.Mirrors, func(own Mirror) bool { return own.Peers == m.Peers && slices.Contains(own.For, r.Name) })
	}
	edit.Each(&s.Mirrors, func(own *Mirror) { own.For = nil })
	s.Mirrors = append(s.Mirrors, m)
	return isNew
}

// bake includes IfNotPresent, because with Always a baked image still needs its registry.
func (s *Spec) bake() (isNew bool) {
	edit.Each(&s.NodePools, func(p *NodePool) {
		warm := distinct(append(s.runningImages(p), p.Warm...))
		isNew = isNew || len(warm) > len(p.Warm)
		p.Warm = warm
	})
	s.PullIfNotPresent()
	return isNew
}

// runningImages returns the images that a pool's nodes may have run before the start. The images of later releases, and
// of workloads without pods, may not even exist yet.
func (s *Spec) runningImages(p *NodePool) []string {
	images := slices.Clone(p.DaemonSets)
	for i := range s.Workloads {
		if w := &s.Workloads[i]; !w.Cold && (w.Replicas > 0 || w.Kind == DaemonSet) && w.MayUse(p) {
			for _, c := range w.AllContainers() {
				images = append(images, c.Image)
			}
		}
	}
	return images
}

func distinct(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
