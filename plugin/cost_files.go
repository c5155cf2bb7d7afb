package plugin

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/simulate/scenario"
)

// runAnywhere prices with the cluster, or files alone if no cluster is named, as in CI.
func (o *costOptions) runAnywhere(cmd *cobra.Command, _ []string) error {
	c, err := o.s.connect()
	switch {
	case errors.Is(err, cluster.ErrNoKubeconfig) && o.manifests.given():
		return o.priceFiles()
	case err != nil:
		return err
	}
	return o.run(cmd.Context(), c)
}

// priceFiles prices what the files tell alone: the images, and the pulls if each pod starts on a node that lacks them.
func (o *costOptions) priceFiles() error {
	workloads := o.manifests.scaledWorkloads()
	if err := o.setImages(view.Each(workloads, func(w workload) *appsv1.Deployment { return w.Deployment })...); err != nil {
		return err
	}
	byRegistry, images, unknown, more := map[string]*view.FilesRegistry{}, 0, []string(nil), len(o.manifests.errs) > 0
	objects := map[string]bool{}
	for _, w := range workloads {
		objects[w.Namespace+"/"+cluster.WorkloadOf(w.Deployment).String()] = true // whose pods may run several images
		more = more || w.chosenBy != "" || kube.KindOf(w.Kind).Short == ""        // operators add pods and images of their own
		for _, text := range w.unknown() {
			if !slices.Contains(unknown, text) {
				unknown = append(unknown, text)
			}
		}
		for _, pull := range kube.Pulls(&w.Spec.Template.Spec) {
			r := byRegistry[pull.Host]
			if r == nil {
				r = &view.FilesRegistry{Registry: pull.Host}
				byRegistry[pull.Host] = r
			}
			if name := string(pull.Image); !slices.Contains(r.Images, name) {
				r.Images, images = append(r.Images, name), images+1
			}
			if cluster.Kind(w.Kind) == cluster.DaemonSet {
				r.EachNode++
			} else {
				r.Pulls += int64(cluster.Replicas(w.Deployment))
			}
		}
	}
	out := view.FilesCost{Workloads: len(objects), Images: images, Registries: []view.FilesRegistry{}, Unknown: unknown, More: more}
	for _, host := range slices.Sorted(maps.Keys(byRegistry)) {
		r := byRegistry[host]
		if host == core.DockerHub {
			r.Limit, r.WindowSeconds = hubLimit()
		}
		out.Registries = append(out.Registries, *r)
	}
	return exitIf(show(o.s, o.out, out, view.FilesCostPage), len(o.manifests.errs) > 0, ExitError)
}

// hubLimit returns what Docker Hub allows without a login. The simulator knows it too, as its default.
func hubLimit() (pulls int64, windowSeconds float64) {
	s, err := scenario.Decode(fmt.Appendf(nil, "apiVersion: %s\nkind: %s\nmetadata: {name: any}\nspec: {nodePools: [{name: any, nodes: 1}], workloads: [{name: any, replicas: 1}]}", v1alpha1.GroupVersion(), scenario.Kind))
	if err != nil {
		return 0, 0
	}
	l := s.Spec.Registries[0].Limiters[0]
	return l.Limit, l.Window.Seconds()
}
