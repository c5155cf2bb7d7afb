package repository

import (
	"cmp"
	"context"
	"maps"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/plugin/internal/manifest"
)

// contents is what a root deploys, as far as that tells it from other roots.
type contents struct {
	files     map[string]bool
	workloads workloads
	deployers workloads       // those in its own output
	domain    map[string]bool // see domainOf
	programs  map[string]bool // the images without registry and tag, and the objects that deploy others, in its own output
	deploys   bool            // it has objects of Flux or Argo CD
	hasGaps   bool            // a part of it could not be rendered
	matters   bool            // it has pods, or something that is not counted
	// inEnvironment says that its path may name an environment.
	inEnvironment bool
}

// workload is an object with pods, or one that deploys others. Environments often differ in the registry and the tag of an image.
type workload struct{ kind, name, program string }

// workloads has the namespace of each workload.
type workloads map[workload]string

func newContents() contents {
	return contents{files: map[string]bool{}, workloads: workloads{}, deployers: workloads{}, domain: map[string]bool{}, programs: map[string]bool{}}
}

// look renders one root alone, without any download.
func (r *repository) look(ctx context.Context, x *root, level detail) contents {
	g, c := r.render(ctx, []*root{x}, level), newContents()
	for file := range g.used {
		c.files[file] = true
	}
	for _, out := range g.outputs {
		for _, u := range out.objects {
			c.add(u, out)
		}
	}
	c.hasGaps = len(g.gaps) > 0
	c.matters = len(c.workloads) > 0 || c.hasGaps || level == outline && x.form != plainForm
	c.domain = g.domainOf(x)
	if r.targetOf(x.path) != "" { // a link neither includes its target, nor is an alternative to it
		c = contents{files: map[string]bool{x.path: true}, matters: c.matters}
	}
	c.inEnvironment = isInEnvironment(x.path, x.source)
	return c
}

func (c *contents) join(other contents) {
	c.matters = c.matters || other.matters
	c.deploys = c.deploys || other.deploys
	c.hasGaps = c.hasGaps || other.hasGaps
	maps.Copy(c.files, other.files)
	maps.Copy(c.workloads, other.workloads)
	maps.Copy(c.deployers, other.deployers)
	maps.Copy(c.domain, other.domain)
	maps.Copy(c.programs, other.programs)
}

func (c *contents) add(u *unstructured.Unstructured, in *output) {
	images, hasPods := manifest.Images(u)
	if !hasPods && !isDeployer(u) {
		return
	}
	w := workload{kind: u.GetKind(), name: u.GetName()}
	programs := []string{w.kind + "/" + w.name}
	if isDeployer(u) {
		c.deploys = true
	} else if len(images) > 0 {
		programs = nil
		for _, image := range images {
			w.program, _, _ = strings.Cut(path.Base(strings.Split(image, "@")[0]), ":")
			programs = append(programs, w.program)
		}
	}
	c.workloads[w] = cmp.Or(u.GetNamespace(), in.origin.Namespace)
	if isDeployer(u) && in.at.depth == 0 {
		c.deployers[w] = c.workloads[w]
	}
	for _, program := range programs {
		if in.at.depth == 0 {
			c.programs[program] = true
		}
	}
}

// sharedWith counts the workloads that would replace each other in one cluster.
func (ws workloads) sharedWith(other workloads) (count int) {
	for w, namespace := range ws {
		if theirs, has := other[w]; has && (namespace == theirs || namespace == "" || theirs == "") {
			count++
		}
	}
	return count
}

func (ws workloads) areMostly(other workloads) bool {
	return 2*ws.sharedWith(other) > max(len(ws), len(other))
}

func shared(a, b map[string]bool) (count int) {
	for key := range a {
		if b[key] {
			count++
		}
	}
	return count
}
