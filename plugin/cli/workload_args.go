package cli

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/text/redact"
	"github.com/pullpace/pace/plugin/cluster"
)

// WorkloadArgs are TYPE/NAME and --image on a command line.
type WorkloadArgs struct {
	Target     cluster.Target
	ImageFlags []string
	Images     map[string]string // ImageFlags, parsed: the new image of each container
}

func (w *WorkloadArgs) Parse(args []string) (err error) {
	for _, arg := range args {
		if w.Target, err = cluster.ParseTarget(arg); err != nil {
			return Usagef("%w", err)
		}
	}
	w.Images = map[string]string{}
	for _, flag := range w.ImageFlags {
		container, image, ok := strings.Cut(flag, "=")
		if !ok || container == "" || image == "" {
			return Usagef("--image %q is not CONTAINER=IMAGE, such as api=docker.io/acme/api:2.4.1", redact.Value(flag))
		}
		if _, err := name.ParseReference(image); err != nil {
			shown := redact.Value(image)
			return fmt.Errorf("--image %s: %q is not an image reference: %s; nothing was changed", container, shown, strings.ReplaceAll(err.Error(), image, shown))
		}
		if _, twice := w.Images[container]; twice {
			return Usagef("--image names container %q twice", container)
		}
		w.Images[container] = image
	}
	return nil
}

// SetImages sets the images of --image. It returns an error if no workload has such a container.
func (w *WorkloadArgs) SetImages(workloads ...*cluster.Workload) error {
	unused := maps.Clone(w.Images)
	var names, known []string
	for _, described := range workloads {
		names = append(names, described.Target().String())
		for _, containers := range [][]corev1.Container{described.Template.Spec.Containers, described.Template.Spec.InitContainers} {
			for i, c := range containers {
				known = append(known, c.Name)
				containers[i].Image = cmp.Or(w.Images[c.Name], c.Image)
				delete(unused, c.Name)
			}
		}
	}
	if len(unused) > 0 {
		return fmt.Errorf("no such container in %s, which has %s; nothing was changed", prose.Few(names, 3), prose.Few(known, 10))
	}
	return nil
}
