package scenario

import (
	"slices"
	"strings"
)

// checkContainers checks that a workload lists its containers in one way, and that their names differ.
func (w *Workload) checkContainers(d *decoder, path string) {
	d.require(w.Image == "" || len(w.Images) == 0, path+".image", "cannot be combined with images")
	d.require(len(w.Containers) == 0 || w.Image == "" && len(w.Images) == 0, path+".containers", "cannot be combined with image or images")
	seen := map[string]bool{}
	checkName := func(path, name string) {
		if d.given(path) {
			d.require(isName(name), path, "is %q, want letters, digits and any of . _ / : @ - between them", name)
			d.require(!seen[name], path, "is %q, the name of another container of the pod", name)
			seen[name] = true
		}
	}
	for i, c := range w.InitContainers {
		checkName(itemPath(path+".initContainers", i)+".name", c.Name)
	}
	for i, c := range w.Containers {
		checkName(itemPath(path+".containers", i)+".name", c.Name)
	}
}

func (c *InitContainer) check(d *decoder, path string) {
	d.require(c.RestartPolicy != RestartAlways || !d.given(path+".runs"), path+".runs", "cannot be combined with restartPolicy Always, because a sidecar runs as long as its pod")
}

func (b *PodDisruptionBudget) check(d *decoder, path string) {
	checkShare := func(path string, p *Portion) {
		if p != nil {
			d.require(!p.Percent || p.Number <= 100, path, "is %d%%, want at most 100%%", p.Number)
		}
	}
	checkShare(path+".minAvailable", b.MinAvailable)
	checkShare(path+".maxUnavailable", b.MaxUnavailable)
}

// resolveContainer returns the container that an entry of the timeline names, or reports an error if there is none.
func (d *decoder) resolveContainer(path string, w *Workload, name string) (Container, bool) {
	if w.Name == "" { // the workload is unknown, which has its own error
		return Container{}, false
	}
	all := w.AllContainers()
	if found := w.ContainersNamed(name); len(found) > 0 {
		return all[found[0]], true
	}
	var names []string
	for _, c := range all {
		if !slices.Contains(names, c.Name) {
			names = append(names, c.Name)
		}
	}
	d.require(false, path, "is %q, but %s has no such container; there are %s", name, w.Name, strings.Join(names, ", "))
	return Container{}, false
}
