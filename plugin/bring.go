package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/image"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/view"
)

// bringing says where `install` puts a controller's image that it makes of this program.
type bringing struct {
	registry string   // registry and path to store it in
	load     bool     // into the nodes of a cluster on this machine
	programs []string // files to make it of, instead of this program
}

func (b *bringing) add(flags *pflag.FlagSet) {
	flags.StringVar(&b.registry, "push", "", "make the controller's image of this program, put it under this registry and path, and install that; uses the logins that Docker has")
	flags.BoolVar(&b.load, "load", false, "make the controller's image of this program, and load it into a cluster on this machine: kind, k3d, minikube or k3s")
	flags.StringSliceVar(&b.programs, "program", nil, "files for --push and --load, one for each platform, if nodes have another than this machine: GOOS=linux GOARCH=arm64 CGO_ENABLED=0 go build ./cmd/pacer")
}

func (b *bringing) on() bool { return b.registry != "" || b.load }

func (b *bringing) validate(o setup.Override) error {
	switch {
	case b.registry != "" && b.load:
		return usagef("--push and --load exclude each other")
	case b.on() && (o.Image != "" || o.Registry != ""):
		return usagef("--push and --load bring an image: leave out --image and --image-registry")
	case len(b.programs) > 0 && !b.on():
		return usagef("--program goes with --push or --load")
	}
	return nil
}

// bringImage puts an image of this program where the nodes can have it, and has the installation use that.
func (o *installOptions) bringImage(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if !o.bring.on() || o.dry.on() {
		return nil
	}
	nodes, err := cluster.List[corev1.Node](ctx, c.Client, "nodes", &corev1.NodeList{}, nil)
	if err != nil && (o.bring.load || !apierrors.IsForbidden(err)) { // --push does without them
		return err
	}
	images, err := o.ownImages(nodes)
	if err != nil {
		return fmt.Errorf("making the controller's image: %w; nothing was changed", err)
	}
	index, err := image.Join(images)
	if err != nil {
		return err
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	tag := digest.Hex[:12] // another program gets another name, so that its pods are new
	if o.bring.load {
		o.override.Image = "pace.local/pacer:" + tag
		err = o.loadImage(ctx, c, nodes, images)
	} else {
		ref := strings.TrimSuffix(o.bring.registry, "/") + "/pacer:" + tag
		o.s.progressf("storing %s", ref)
		o.override.Image, err = image.Registry{Transport: o.s.env.Registries}.Push(ctx, ref, index)
	}
	if err != nil { // by its text alone, since it is not the cluster that cannot be reached
		return errors.New(err.Error() + "; nothing was changed")
	}
	o.objects, err = setup.Render(manifestSource(), o.override)
	model.Image = setup.ImageOf(o.objects, cluster.ControllerName)
	return err
}

// ownImages makes an image of each program. There must be one for each node with Linux that pods may use.
func (o *installOptions) ownImages(nodes []corev1.Node) (images []v1.Image, err error) {
	names, read := o.bring.programs, o.s.env.ReadFile
	if len(names) == 0 {
		names, read = []string{"this program"}, func(string) ([]byte, error) { return o.s.env.Program() }
	}
	var architectures []string
	for _, name := range names {
		program, err := read(name)
		if err != nil {
			return nil, err
		}
		platform, err := image.PlatformOf(program)
		if errors.Is(err, image.ErrNotStatic) {
			return nil, fmt.Errorf("%s cannot run in an image: %w. Build it with CGO_ENABLED=0, as `make build` does", name, err)
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w. Build the controller and name its file: GOOS=linux CGO_ENABLED=0 go build ./cmd/pacer, then --program pacer", name, err)
		}
		img, err := image.Make(image.Content{Program: program, Platform: platform, Created: time.Unix(0, 0).UTC(),
			Labels: map[string]string{"org.opencontainers.image.title": "pacer", "org.opencontainers.image.version": o.s.env.Version}})
		if err != nil {
			return nil, err
		}
		images, architectures = append(images, img), append(architectures, platform.Architecture)
	}
	for i := range nodes {
		if info := nodes[i].Status.NodeInfo; !nodes[i].Spec.Unschedulable && info.OperatingSystem == "linux" && !slices.Contains(architectures, info.Architecture) {
			return nil, fmt.Errorf("some nodes are %s, and no program is for them: build one with GOOS=linux GOARCH=%[1]s CGO_ENABLED=0 go build ./cmd/pacer, and name one for each platform with --program", info.Architecture)
		}
	}
	return images, nil
}

// loadImage loads an image into the nodes of a cluster on this machine, with the tool that made the cluster.
func (o *installOptions) loadImage(ctx context.Context, c *cluster.Cluster, nodes []corev1.Node, images []v1.Image) error {
	ref := o.override.Image
	command, err := loader(c, nodes)
	if err != nil {
		return err
	}
	if len(images) > 1 {
		return errors.New("nodes of several platforms are not all on this machine: store the image in a registry with --push")
	}
	archive, err := image.Archive(ref, images[0])
	if err != nil {
		return err
	}
	tool := strings.Join(command, " ")
	o.s.progressf("loading %s: %s", ref, tool)
	printed, err := o.s.env.Tool(ctx, archive, command...)
	if err != nil {
		return fmt.Errorf("%s: %w: %s", tool, err, strings.TrimSpace(string(printed)))
	}
	if lacking := o.nodesWithout(ctx, c, nodes, ref); len(lacking) > 0 {
		return fmt.Errorf("%s did not bring the image to %s: %s. Store it where all nodes can pull it, with --push", tool, view.Few(lacking, 10), cmp.Or(strings.TrimSpace(string(printed)), "it does not say why"))
	}
	return nil
}

// loader returns the command that loads an image into the nodes of a cluster. Its tool names the context.
func loader(c *cluster.Cluster, nodes []corev1.Node) ([]string, error) {
	if name, ok := strings.CutPrefix(c.Context, "kind-"); ok {
		return []string{"kind", "load", "image-archive", toolFile, "--name", name}, nil
	}
	if name, ok := strings.CutPrefix(c.Context, "k3d-"); ok {
		return []string{"k3d", "image", "import", toolFile, "--cluster", name}, nil
	}
	info, err := c.Version()
	if err != nil {
		return nil, err
	}
	for i := range nodes {
		if profile := nodes[i].Labels["minikube.k8s.io/name"]; profile != "" {
			return []string{"minikube", "image", "load", toolFile, "--profile", profile}, nil
		}
	}
	if strings.Contains(info.GitVersion, "+k3s") {
		return []string{"sudo", "k3s", "ctr", "images", "import", toolFile}, nil
	}
	return nil, fmt.Errorf("the context %q is of no cluster that kind, k3d, minikube or k3s made here: store the image in a registry with --push", c.Context)
}

// askRegistryFor is how long a registry may take to say whether it has the controller's image.
const askRegistryFor = 5 * time.Second

// findImage returns an error if nodes cannot pull the controller's image. It notes if nobody can tell from here. An image
// that was just brought is there.
func (o *installOptions) findImage(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if o.bring.on() || o.dry.on() || nodesList(ctx, c, model.Image) {
		return nil
	}
	advice := fmt.Sprintf("Have this plugin bring its own:\n%s install --push REGISTRY/PATH, or --load for kind, k3d, minikube and k3s. Nothing was changed", o.s.env.program())
	published := strings.HasPrefix(model.Image, manifests.Image)
	if published && strings.HasSuffix(model.Image, ":dev") {
		return fmt.Errorf("nobody publishes the controller's image of a build of your own. %s", advice)
	}
	asking, cancel := context.WithTimeout(ctx, askRegistryFor)
	defer cancel()
	status, err := image.Registry{Transport: o.s.env.Registries}.Find(asking, model.Image)
	switch private := status == http.StatusUnauthorized || status == http.StatusForbidden; {
	case status == http.StatusNotFound, private && published:
		return fmt.Errorf("the registry does not have %s. %s", model.Image, advice)
	case err != nil:
		model.Notes = append(model.Notes, fmt.Sprintf("whether nodes can pull %s is not known from here", model.Image))
	}
	return nil
}

// nodesList reports whether a node has an image already, as after loading it there.
func nodesList(ctx context.Context, c *cluster.Cluster, ref string) bool {
	nodes, _ := cluster.List[corev1.Node](ctx, c.Client, "nodes", &corev1.NodeList{}, nil) // else the registry is asked
	return slices.ContainsFunc(nodes, func(n corev1.Node) bool {
		return slices.ContainsFunc(n.Status.Images, func(i corev1.ContainerImage) bool { return slices.Contains(i.Names, ref) })
	})
}
