package policy

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/pacer/core/intake"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/simulate/model"
	"github.com/pullpace/pace/simulate/scenario"
)

// registries knows the accounts that the cluster pulls with, and asks registries for readings.
type registries struct {
	*feed
	accounts []*account
	exits    []exit
	images   []core.Image // names as nodes list them, by image
	payers   [][]*account // accounts that a pull of an image may use, by image, the first choice first

	// The engine needs to know how many manifests an image has. Registries are asked that once for each image
	// in use, a few a second.
	asked     map[model.ImageID]bool
	toAsk     []model.ImageID
	second    time.Duration // the current one, with the number of questions in it
	questions int
}

// exit is how some nodes leave the network: one address, or an egress group that has many.
type exit struct {
	group, name string
	addresses   []model.AddressID
}

// maxExits is how many addresses of an egress group have an account each. Nobody declares more PullBudgets than that.
const maxExits = 8

// account is one account of a registry as the cluster declares it.
type account struct {
	engine.Account
	registry model.RegistryID
	// addresses are the public ones that nodes pull from. Each probe leaves from the next one. Where the registry
	// counts pulls by address, the probe result names it, as Docker Hub's does.
	addresses    []model.AddressID
	namesAddress bool
	next         int // number of the next probe
	probing      bool
	pair         bool           // a second probe follows the first at once
	answers      []engine.Event // to the probes under way

	// These are as of the last cycle.
	hopeless     bool // demand exceeds supply
	headsCharged bool
	purse        intake.Purse
	outage       intake.Outage
}

func (r *registries) reset() {
	r.asked, r.toAsk = map[model.ImageID]bool{}, nil
	for _, a := range r.accounts {
		a.probing, a.pair, a.answers = false, false, nil
	}
}

// readBudgets declares accounts as an operator would: one for each registry, or one for each exit if the registry
// counts by address.
func (r *registries) readBudgets(budgets map[string]v1alpha1.PullBudgetSpec) error {
	r.findExits()
	r.images, r.payers = make([]core.Image, len(r.spec.Images)), make([][]*account, len(r.spec.Images))
	for i := range r.spec.Registries {
		registry := &r.spec.Registries[i]
		budget := budgets[registry.Name]
		spec := budget.DeepCopy()
		if spec.Match != nil || spec.Egress != nil {
			return fmt.Errorf("reading the budget of %q: scenarios have no labels, so selectors are not supported", registry.Name)
		}
		spec.Registry = cmp.Or(spec.Registry, registry.Host)
		peers := r.readMirrors(registry.Name, spec)
		byAddress := len(registry.Limiters) > 0 && registry.Limiters[0].Per == scenario.PerEgressIP
		template := account{registry: model.RegistryID(i), namesAddress: byAddress && registry.Limiters[0].Counts != scenario.CountRequest}
		template.Account = spec.EngineAccount()
		template.Host = spec.Registry
		template.Settings.Peers = spec.ServesPeers(peers)
		exitsPerAccount := max(1, len(r.exits))
		if byAddress {
			exitsPerAccount = 1
		}
		var accounts []*account
		for part := range slices.Chunk(r.exits, exitsPerAccount) {
			accounts = append(accounts, r.declare(template, part))
		}
		for n, image := range r.spec.Images {
			if image.Registry == registry.Name {
				r.images[n], r.payers[n] = core.Image(registry.Host+"/"+image.Name), accounts
			}
		}
	}
	return nil
}

// findExits lists how nodes of this cluster leave the network.
func (r *registries) findExits() {
	next := model.AddressID(0)
	for _, egress := range r.spec.Egress {
		addresses := make([]model.AddressID, max(egress.IPs, 1))
		for i := range addresses {
			addresses[i], next = next, next+1
		}
		switch {
		case !slices.ContainsFunc(r.spec.NodePools, func(p scenario.NodePool) bool { return p.Egress == egress.Name && p.Cluster == r.cluster }):
		case len(addresses) == 1 || len(addresses) > maxExits:
			r.exits = append(r.exits, exit{egress.Name, egress.Name, addresses})
		default:
			for i := range addresses {
				r.exits = append(r.exits, exit{egress.Name, fmt.Sprintf("%s-%d", egress.Name, i+1), addresses[i : i+1]})
			}
		}
	}
}

// exit returns the name of the exit that an address belongs to.
func (r *registries) exit(address model.AddressID) string {
	return r.exits[r.exitIndex(address)].name
}

func (r *registries) exitIndex(address model.AddressID) int {
	return slices.IndexFunc(r.exits, func(e exit) bool { return slices.Contains(e.addresses, address) })
}

// declaredByAddress returns the egress groups that have an account for each of their addresses.
func (r *registries) declaredByAddress() (groups []string) {
	for _, a := range r.accounts {
		i := slices.IndexFunc(r.exits, func(e exit) bool { return e.name == a.Egress && e.name != e.group })
		if i >= 0 && !slices.Contains(groups, r.exits[i].group) {
			groups = append(groups, r.exits[i].group)
		}
	}
	return groups
}

// exitsOf returns the exits of an egress group.
func (r *registries) exitsOf(group string) (names []string) {
	for _, e := range r.exits {
		if e.group == group {
			names = append(names, e.name)
		}
	}
	return names
}

// readMirrors adds the registry's mirror to its budget, and reports whether nodes serve each other its images.
func (r *registries) readMirrors(registry string, budget *v1alpha1.PullBudgetSpec) (peers bool) {
	for _, mirror := range r.spec.Mirrors {
		switch {
		case !slices.Contains(mirror.For, registry):
		case mirror.Peers:
			peers = true
		case len(budget.Mirrors) == 0:
			budget.Mirrors = append(budget.Mirrors, mirror.Name+".mirror")
		}
	}
	return peers
}

// declare makes the account of some exits from a template. Its name shows the exit if there are others.
func (r *registries) declare(a account, exits []exit) *account {
	id := a.Host + "/anonymous"
	if a.Credentials {
		id = a.Host + "/credentials"
	}
	if len(exits) < len(r.exits) {
		a.Egress = exits[0].name
		id += "@" + a.Egress
	}
	a.ID = core.AccountID(id)
	for _, e := range exits {
		a.addresses = append(a.addresses, e.addresses...)
	}
	r.accounts = append(r.accounts, &a)
	return &a
}

func (r *registries) account(id core.AccountID) *account {
	return r.accounts[slices.IndexFunc(r.accounts, func(a *account) bool { return a.ID == id })]
}

// uses returns images as the engine knows those of pods. New ones are queued to ask for their manifests.
func (r *registries) uses(images []model.ImageID) (out []engine.ImageUse) {
	for _, image := range images {
		use := engine.ImageUse{Image: r.images[image]}
		for _, a := range r.payers[image] {
			use.Accounts = append(use.Accounts, a.ID)
		}
		out = append(out, use)
		if !r.asked[image] {
			r.asked[image] = true
			r.toAsk = append(r.toAsk, image)
		}
	}
	return out
}

// hopeless reports whether waiting brings a pod of a workload nothing, as of the last cycle.
func (r *registries) hopeless(workload model.WorkloadID, revision int32) bool {
	hopeless := func(a *account) bool { return a.hopeless }
	if !slices.ContainsFunc(r.accounts, hopeless) {
		return false
	}
	var payers [][]*account
	for _, image := range r.world.Images(workload, revision) {
		payers = append(payers, r.payers[image])
	}
	return intake.Hopeless(payers, hopeless)
}

// needs returns what a pod of a workload may cost each account that may pay for it.
func (r *registries) needs(workload model.WorkloadID, revision int32) []intake.Need[*account] {
	return r.needsOf(r.world.Images(workload, revision))
}

func (r *registries) needsOf(images []model.ImageID) (needs []intake.Need[*account]) {
	for _, image := range images {
		for _, a := range r.payers[image] {
			needs = intake.AddNeed(needs, a, quota.MaxPerPull)
		}
	}
	return needs
}

// limitUnknown returns the host of a registry with a limit that is neither reported, declared nor measured.
func (r *registries) limitUnknown() string {
	for _, a := range r.accounts {
		if a.Learn || a.MaxInFlight > 0 {
			continue
		}
		if registry := &r.spec.Registries[a.registry]; a.purse.Unlimited && len(registry.Limiters) > 0 {
			return registry.Host
		}
	}
	return ""
}

// usesPullEvents reports whether the kubelets' Events may change a decision. They do not while every limit is stated and no
// budget bounds the pulls in flight, and a run with a million pods saves two million events.
func (r *registries) usesPullEvents() bool {
	return slices.ContainsFunc(r.accounts, func(a *account) bool {
		statesLimit := slices.ContainsFunc(r.spec.Registries[a.registry].Limiters, func(l scenario.Limiter) bool { return l.Config().Headers })
		return a.MaxInFlight > 0 || (a.Learn && a.Settings.Fixed == nil && !statesLimit)
	})
}

// probe asks a registry for a probe result of an account.
func (r *registries) probe(a *account) {
	a.probing = true
	r.world.Probe(r.index, a.registry, a.nextAddress(), int32(slices.Index(r.accounts, a)))
}

// askManifests asks how many manifests images have. It returns when to go on; never: all were asked.
func (r *registries) askManifests() (next time.Duration) {
	if second := r.world.Now().Truncate(time.Second); second != r.second {
		r.second, r.questions = second, 0
	}
	for ; len(r.toAsk) > 0 && r.questions < engine.ShapesPerSecond; r.questions++ {
		image := r.toAsk[0]
		r.toAsk = r.toAsk[1:]
		a := r.payers[image][0]
		r.world.ProbeImage(r.index, image, a.addresses[0], ^int32(image)) // negative, other than those of accounts
	}
	if len(r.toAsk) > 0 {
		return r.second + time.Second
	}
	return never
}

// answered takes in what a registry answered.
func (r *registries) answered(reading model.Reading) {
	if reading.Ref < 0 { // to askManifests
		if reading.Status == 200 {
			news := r.manifests(model.ImageID(^reading.Ref))
			news.Shape.Exempt = reading.Exempt
			r.pullNews = append(r.pullNews, news)
		}
		r.signal()
		return
	}
	a := r.accounts[reading.Ref]
	a.answers = append(a.answers, a.event(reading))
	if a.pair {
		a.pair = false
		r.probe(a)
		return
	}
	r.readings = append(r.readings, a.answers...)
	a.probing, a.answers = false, nil
	r.signal()
}

// manifests tells how many manifests a pull of an image asks for: an index of several platforms is one more.
func (r *registries) manifests(image model.ImageID) engine.Event {
	count := 1
	if r.spec.Images[image].MultiArch {
		count = 2
	}
	return engine.Event{Shape: &engine.ImageShape{Image: r.images[image], Manifests: count, Exempt: r.spec.Images[image].Exempt}}
}

// fullReading returns the answer to a probe from before the run, when nothing had been pulled.
func (r *registries) fullReading(a *account, sentAt time.Duration) model.Reading {
	for _, l := range r.spec.Registries[a.registry].Limiters {
		config := l.Config()
		if limit, window, ok := config.Says(); ok && config.Headers {
			remaining := limit
			if l.Counts == scenario.CountRequest { // the probe itself counts
				remaining = max(0, limit-1)
			}
			return model.Reading{Address: a.nextAddress(), SentAt: sentAt, Status: 200, Known: true, Limit: limit, Remaining: remaining, Window: window}
		}
	}
	return model.Reading{SentAt: sentAt, Status: 200}
}

// note keeps what a decision says of the account.
func (a *account) note(view *engine.View) {
	a.hopeless = !view.Flow.Hopeless.IsZero()
	a.headsCharged = !view.HeadsCharged.IsZero()
	a.outage.Note(view.Breaker, a.Learn)
	a.purse = intake.Purse{Unlimited: view.Unlimited, Waiting: view.Held, Free: view.Available[core.ClassRollout], Limit: view.Limit}
}

// nextAddress returns the address that the next probe leaves from.
func (a *account) nextAddress() model.AddressID {
	a.next++
	return a.addresses[(a.next-1)%len(a.addresses)]
}

// event turns a registry's answer into one for the engine.
func (a *account) event(r model.Reading) engine.Event {
	o := quota.Observation{SentAt: clock(r.SentAt), Status: r.Status}
	if r.Known {
		o.Header = quota.Header{Limit: core.Units(r.Limit), HasLimit: true, Remaining: core.Units(r.Remaining), HasRemaining: true, Window: r.Window}
		if a.namesAddress {
			o.Header.Source = fmt.Sprintf("192.0.2.%d", r.Address)
		}
	}
	return engine.Event{ProbeResult: &engine.ProbeResult{Account: a.ID, Observation: o}}
}
