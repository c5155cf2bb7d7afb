package repository

import (
	"context"
)

// agenda has the deployers that are yet to be followed. Their variables and values may come from what another one deploys.
type agenda struct {
	ready    []*deployer
	waiting  map[reference][]*deployer // by the object with variables that they lack, without its namespace
	blocked  []*deployer               // the same in their order; they go on without it once nothing is ready
	releases []*deployer               // HelmReleases come last
}

// provide wakes the deployers that wait for an object.
func (a *agenda) provide(u *object) {
	key := reference{Kind: u.GetKind(), Name: u.GetName()}
	a.ready = append(a.ready, a.waiting[key]...)
	delete(a.waiting, key)
}

func (g *rendering) followAll(ctx context.Context) {
	for d := g.next(); d != nil && ctx.Err() == nil && g.refusal == nil; d = g.next() {
		if !d.followed {
			d.followed = true
			*d.outcome = g.follow(ctx, d)
		}
	}
}

// next returns a deployer, which may have been followed already, or nil.
func (g *rendering) next() *deployer {
	a := &g.agenda
	for d := shift(&a.ready); d != nil; d = shift(&a.ready) {
		switch ref, lacks := g.missingVariables(d); {
		case d.GetKind() == "HelmRelease":
			a.releases = append(a.releases, d)
		case lacks:
			a.waiting[ref] = append(a.waiting[ref], d)
			a.blocked = append(a.blocked, d)
		default:
			return d
		}
	}
	if d := shift(&a.blocked); d != nil {
		return d
	}
	return shift(&a.releases)
}

func shift(queue *[]*deployer) *deployer {
	if len(*queue) == 0 {
		return nil
	}
	first := (*queue)[0]
	*queue = (*queue)[1:]
	return first
}

// missingVariables returns an object with variables for a deployer, if nothing has deployed it yet.
func (g *rendering) missingVariables(d *deployer) (ref reference, lacks bool) {
	var spec fluxKustomization
	if !isFluxKustomization(d.object) || decodeSpec(d.object, &spec) != nil || spec.PostBuild == nil {
		return reference{}, false
	}
	for _, from := range spec.PostBuild.SubstituteFrom {
		if len(g.deployed.matches(reference{Kind: from.Kind, Name: from.Name, Namespace: d.namespace})) == 0 {
			return reference{Kind: from.Kind, Name: from.Name}, true
		}
	}
	return reference{}, false
}
