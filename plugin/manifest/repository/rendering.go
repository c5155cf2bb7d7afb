package repository

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/pacer/text/shell"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/manifest"
)

// Objects that deploy others may do so without end, as a chart does that renders an Application of itself with a longer name.
const (
	maxDepth     = 16
	maxDeployers = 5000
)

type object = unstructured.Unstructured

// rendering is all that some roots deploy together.
type rendering struct {
	*repository
	fetch bool

	outputs    []*output
	gaps       []gap
	remarks    []manifest.Omission
	used       map[string]string          // by path, the name of what first included the file
	redeployed map[string]bool            // the files that a deployer includes
	includers  map[string]sets.Set[*root] // by the file of a root, the other roots that include it
	named      []*root                    // the files, standard input and the output of -k

	deployed  objectIndex
	given     []given
	marks     map[manifest.Release][]string // the flags whose objects have the mark
	deployers []*deployer
	agenda    agenda
	folders   []string                    // that deployers deploy
	volumes   map[string]*manifest.Volume // of the products, by cluster
	valuesOf  map[*object]string          // the ConfigMaps that only give their values to a HelmRelease, with its name
	seen      map[string]*deployer        // by identity and spec
}

// given is an object that the user may have rendered from a deployer under another flag.
type given struct {
	object *object
	flag   string
}

// site is where something is rendered.
type site struct {
	name    string // of the root or the deployer
	source  *source
	file    string // the file that has the deployer, or ""
	folder  string // that the deployer deploys, or ""
	cluster string // empty: any cluster that is asked about
	depth   int    // of deployers
	root    *root  // from which it is reached
}

// output is manifests for the Reader.
type output struct {
	origin  manifest.Origin
	text    []byte
	objects []*object
	at      site
	file    string // that has the text, or that defines what it was rendered from
	isBuilt bool
}

func (out *output) hasPods() bool {
	return slices.ContainsFunc(out.objects, func(u *object) bool { return startsPods(u) && !isDeployer(u) })
}

// product is what kustomize or Helm has made.
type product struct {
	text    []byte
	used    []string
	gaps    []gap
	failure *manifest.Outcome // there is no text
}

// gap is a part of a product that is missing.
type gap struct {
	source, name string
	outcome      manifest.Outcome
	cluster      string
}

// deployer is an object of Flux or Argo CD that deploys other manifests.
type deployer struct {
	*object
	namespace string // its own, even if it names none
	at        site   // of what it deploys
	outcome   *manifest.Outcome
	followed  bool
	unapplied []string // its settings that may change pods, and that the rendering lacks
}

func isDeployer(u *object) bool {
	return isFluxKustomization(u) || is(u, "helm.toolkit.fluxcd.io", "HelmRelease") || is(u, argoGroup, "Application") || is(u, argoGroup, "ApplicationSet")
}

func is(u *object, group, kind string) bool {
	return u.GetKind() == kind && strings.HasPrefix(u.GetAPIVersion(), group+"/")
}

func (r *repository) newRendering() *rendering {
	return &rendering{
		repository: r, fetch: r.Fetch, used: map[string]string{}, redeployed: map[string]bool{}, includers: map[string]sets.Set[*root]{},
		deployed: objectIndex{}, marks: map[manifest.Release][]string{}, seen: map[string]*deployer{}, valuesOf: map[*object]string{},
		volumes: map[string]*manifest.Volume{}, agenda: agenda{waiting: map[reference][]*deployer{}},
	}
}

// render renders roots, and all that their objects deploy.
func (r *repository) render(ctx context.Context, roots []*root) *rendering {
	g := r.newRendering()
	g.named = lists.Filter(roots, func(x *root) bool { return x.named })
	for _, x := range roots {
		g.includers[x.file] = sets.New[*root]()
	}
	for _, x := range roots {
		g.renderRoot(ctx, x)
	}
	g.followAll(ctx)
	g.dismissDeployed()
	for _, out := range g.outputs {
		for _, u := range out.objects {
			if name := g.valuesOf[u]; name != "" { // its images are those of the rendered chart
				out.origin.Outcomes[manifest.IDOf(u)] = &manifest.Outcome{List: manifest.Counted, Reason: "has values of " + name}
			}
		}
	}
	return g
}

func (g *rendering) renderRoot(ctx context.Context, x *root) {
	at := site{name: g.show(x.dir()), source: x.source, root: x}
	var made *product
	switch {
	case x.named:
		out := x.asWritten()
		out.at = at
		out.objects = g.documents(x.file)
		g.addGiven(x.source, out.objects)
		g.add(out)
		return
	case x.form == plainForm:
		g.addGiven(x.source, lists.Filter(g.documents(x.file), startsPods))
		g.addFile(at, x.file, "")
		return
	case x.form == kustomizationForm:
		made = g.build(ctx, at, x.dir(), nil)
	default:
		made = g.renderChartRoot(ctx, at, x)
	}
	g.use(at, x.file)
	if g.isRenderedElsewhere(x, made) {
		g.use(at, made.used...)
	} else if failure := g.addProduct(at, made, manifest.Origin{Scope: at.name, Found: true}, x.file); failure != nil {
		g.gaps = append(g.gaps, gap{source: at.name, name: g.show(x.file), outcome: *failure})
	}
}

// addGiven notes the objects that the user may have rendered from a deployer.
func (g *rendering) addGiven(s *source, objects []*object) {
	for _, u := range objects {
		g.given = append(g.given, given{object: u, flag: s.flag})
		if mark := manifest.RenderedFrom(u); mark != (manifest.Release{}) {
			g.marks[mark] = append(g.marks[mark], s.flag)
		}
	}
}

// use records the files that went into an output.
func (g *rendering) use(at site, paths ...string) {
	for _, path := range paths {
		g.used[path] = cmp.Or(g.used[path], at.name)
		g.redeployed[path] = g.redeployed[path] || at.depth > 0
		if includers := g.includers[path]; includers != nil && path != at.root.file {
			includers.Insert(at.root)
		}
	}
}

// addFile adds plain manifests. namespace is that of the objects which name none.
func (g *rendering) addFile(at site, path, namespace string) {
	g.use(at, path)
	text, err := g.read(path)
	unread := standsIn(text)
	if err != nil {
		unread = "cannot be read: " + err.Error()
	}
	if unread != "" {
		g.gaps = append(g.gaps, gap{source: g.show(path), outcome: notCounted(manifest.Unread, unread), cluster: at.cluster})
		return
	}
	if g.isEmptyManifest(path) {
		g.gaps = append(g.gaps, gap{source: g.show(path), outcome: emptyFile(), cluster: at.cluster})
		return
	}
	f := cmp.Or(g.scanned[path], &file{})
	origin := manifest.Origin{Name: g.show(path), Found: true, Namespace: namespace}
	// A mistake in the very directory that the user has named is the user's to correct.
	if at.depth > 0 || filepath.Dir(path) != at.source.dir || f.around != (surroundings{}) {
		origin.Lenient = true
		origin.Scope = at.name
	}
	g.add(&output{origin: origin, text: text, objects: g.documents(path), at: at, file: path})
}

// addProduct adds what a tool has made. It returns the reason if that is nothing.
func (g *rendering) addProduct(at site, made *product, origin manifest.Origin, file string) *manifest.Outcome {
	g.use(at, made.used...)
	for _, missing := range made.gaps {
		missing.source = at.name
		missing.cluster = at.cluster
		g.gaps = append(g.gaps, missing)
	}
	if made.failure != nil {
		return made.failure
	}
	g.volumes[at.cluster] = cmp.Or(g.volumes[at.cluster], &manifest.Volume{})
	if g.refusal = cmp.Or(g.refusal, g.volumes[at.cluster].Add(at.name, made.text)); g.refusal != nil {
		return nil
	}
	origin.Name = at.name
	origin.Lenient = true
	origin.Rendered = true
	g.add(&output{origin: origin, text: made.text, objects: g.documentsOf(made.text), at: at, file: file})
	return nil
}

// add adds an output, and queues its deployers.
func (g *rendering) add(out *output) {
	g.outputs = append(g.outputs, out)
	if out.file != "" {
		g.use(out.at, out.file)
	}
	out.origin.Outcomes = map[manifest.ID]*manifest.Outcome{}
	for _, u := range out.objects {
		g.deployed.addIn(u, out.origin.Namespace)
		g.agenda.provide(u)
		id := manifest.IDOf(u)
		switch {
		case is(u, fluxSourceGroup, "HelmChart"):
			out.origin.Outcomes[id] = new(noPull("is a source of Flux"))
		case isDeployer(u):
			outcome := g.queue(u, out)
			if earlier := out.origin.Outcomes[id]; earlier != nil && earlier != outcome { // the Reader cannot tell the two apart
				outcome = new(notCounted(manifest.Redefined, "is defined twice, in different ways"))
			}
			out.origin.Outcomes[id] = outcome
		}
	}
}

// queue returns the outcome that a deployer will have. One that deploys itself is followed once.
func (g *rendering) queue(u *object, in *output) *manifest.Outcome {
	d := &deployer{object: u, namespace: cmp.Or(u.GetNamespace(), in.origin.Namespace), at: in.at, outcome: &manifest.Outcome{}}
	key := fmt.Sprint(u.GetKind(), "/", u.GetName(), " ", string(specOf(u)))
	if !strings.HasPrefix(u.GetAPIVersion(), argoGroup) { // Flux looks for the source in the object's namespace
		key += d.namespace + " " + in.at.cluster
	}
	if earlier := g.seen[key]; earlier != nil {
		return earlier.outcome
	}
	g.seen[key] = d
	d.at.name = u.GetKind() + "/" + u.GetName()
	d.at.file = in.file
	d.at.folder = ""
	d.at.depth++
	g.deployers = append(g.deployers, d)
	g.agenda.ready = append(g.agenda.ready, d)
	return d.outcome
}

// follow renders what a deployer deploys.
func (g *rendering) follow(ctx context.Context, d *deployer) manifest.Outcome {
	if g.isGiven(d) {
		g.useFilesOf(ctx, *d)
		return noPull(manifest.AlreadyRendered)
	}
	return d.qualify(g.deploy(ctx, d))
}

func (g *rendering) deploy(ctx context.Context, d *deployer) manifest.Outcome {
	var failure *manifest.Outcome
	switch {
	case d.at.depth > maxDepth || len(g.deployers) > maxDeployers:
		failure = new(notCounted(manifest.Unrendered, fmt.Sprintf("is beyond the limit of %d objects that deploy others, in %d levels", maxDeployers, maxDepth)))
	case isFluxKustomization(d.object):
		failure = g.followKustomization(ctx, d)
	case d.GetKind() == "HelmRelease":
		failure = g.followHelmRelease(ctx, d)
	case d.GetKind() == "Application":
		failure = g.followApplication(ctx, d)
	default:
		return g.followApplicationSet(d)
	}
	if failure != nil {
		return *failure
	}
	return manifest.Outcome{List: manifest.Counted, Reason: "is rendered, and its objects have their own entries"}
}

// remote is the outcome of something that only Options.Fetch renders.
func (g *rendering) remote(what string) manifest.Outcome {
	return manifest.Outcome{Cause: manifest.Remote, Reason: "needs " + what, Command: g.reader.Repeat() + " --fetch"}
}

// renderedBy returns the outcome of something that the user must render with another tool. name accepts the omission, unless
// the output has marks that clear it.
func (g *rendering) renderedBy(tool, name string, outcome manifest.Outcome) manifest.Outcome {
	pace := g.reader.Repeat()
	if name != "" {
		pace += shell.Command(" --accept %s", name)
	}
	outcome.Command = manifest.Piped(tool, pace)
	return outcome
}

// cached returns the product with a key, and makes it if it is new. name is for the user. A product that lacks a download is made again for the
// rendering that may fetch.
func (g *rendering) cached(name, key string, create func() *product) *product {
	isRemote := func(missing gap) bool { return missing.outcome.Cause == manifest.Remote }
	made := g.products[key]
	if made == nil || g.fetch && (slices.ContainsFunc(made.gaps, isRemote) || made.failure != nil && made.failure.Cause == manifest.Remote) {
		g.Progress(name)
		made = create()
		g.products[key] = made
	}
	return made
}

// invalid is the outcome of an object whose spec cannot be decoded.
func invalid(err error) *manifest.Outcome {
	return new(notCounted(manifest.Rejected, "is not valid: "+redact.Message(err.Error())))
}

// brief returns the end of a tool's error on one line, without the input that it quotes. Tools name the cause last.
func brief(err error) string {
	const most = 300
	text := strings.Join(strings.Fields(redact.Message(err.Error())), " ")
	if len(text) > most {
		text = "..." + strings.ToValidUTF8(text[len(text)-most:], "")
	}
	return text
}
