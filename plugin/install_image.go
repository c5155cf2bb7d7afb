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
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/plugin/cli"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/setup"
	"github.com/pullpace/pace/plugin/setup/image"
	"github.com/pullpace/pace/plugin/setup/installation"
	"github.com/pullpace/pace/plugin/view"
)

// bringing says where `install` puts a controller's image that it makes of this program.
type bringing struct {
	registry string   // registry and path to store it in
	load     bool     // into the nodes of a cluster on this machine
	programs []string // files to make it of, instead of this program
}

func (b *bringing) add(flags *pflag.FlagSet) {
	flags.StringVar(&b.registry, "push", "", "build the controller's image, push it to this registry and path with your Docker credentials, and install Pace from there")
	flags.BoolVar(&b.load, "load", false, "build the controller's image, and load it into a local kind, k3d, minikube or k3s cluster")
	flags.StringSliceVar(&b.programs, "program", nil, "controller binaries for --push or --load, one for each architecture; by default the plugin uses its own binary, or compiles the controller with Go")
}

func (b *bringing) on() bool { return b.registry != "" || b.load }

func (b *bringing) validate(o setup.Override) error {
	switch {
	case b.registry != "" && b.load:
		return cli.Usagef("--push and --load cannot be combined")
	case b.on() && (o.Image != "" || o.Registry != ""):
		return cli.Usagef("--push and --load build the image, so they cannot be combined with --image or --image-registry")
	case len(b.programs) > 0 && !b.on():
		return cli.Usagef("--program requires --push or --load")
	}
	return nil
}

// bringImage puts an image of this program where the nodes can have it, and has the installation use that.
func (o *installOptions) bringImage(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if !o.bring.on() || o.dry.On() {
		return nil
	}
	nodes, err := cluster.List[corev1.Node](ctx, c.Client, "nodes", &corev1.NodeList{}, nil)
	if err != nil && (o.bring.load || !apierrors.IsForbidden(err)) { // --push does without them
		return err
	}
	images, err := o.ownImages(ctx, nodes)
	if err != nil {
		return fmt.Errorf("building the controller's image: %w; nothing was changed", err)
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
		o.s.Progressf("storing %s", ref)
		o.override.Image, err = image.Registry{Transport: o.s.Env.Registries}.Push(ctx, ref, index)
	}
	if err != nil { // by its text alone, since it is not the cluster that cannot be reached
		return errors.New(err.Error() + "; nothing was changed")
	}
	return o.useImage(o.override.Image, model)
}

// keepImage keeps the installed image if a plugin that was built from source runs again without a flag for the image. So
// `install --enforce` can follow `install --push`. The image of another version is never kept, because that is an upgrade.
func (o *installOptions) keepImage(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if o.bring.on() || o.override.Image != "" || o.override.Registry != "" || o.override.Digest != "" {
		return nil
	}
	var installed appsv1.Deployment
	if c.Client.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}, &installed) != nil {
		return nil // findImage says what to do
	}
	containers := installed.Spec.Template.Spec.Containers
	sameVersion := installed.Labels[setup.LabelVersion] == setup.LabelsOf(o.objects, v1alpha1.Namespace)[setup.LabelVersion]
	if !sameVersion || len(containers) == 0 || containers[0].Image == model.Image {
		return nil
	}
	o.imageKept = true
	model.Notes = append(model.Notes, "the installed image is kept; --push, --load or --image replaces it")
	return o.useImage(containers[0].Image, model)
}

func (o *installOptions) useImage(ref string, model *view.Install) (err error) {
	o.override.Image = ref
	o.objects, err = setup.Render(installation.ManifestSource(), o.override)
	model.Image = setup.ImageOf(o.objects, cluster.ControllerName)
	return err
}

// ownImages makes an image for each architecture of the schedulable Linux nodes.
func (o *installOptions) ownImages(ctx context.Context, nodes []corev1.Node) ([]v1.Image, error) {
	needed := sets.New[string]()
	for i := range nodes {
		if info := nodes[i].Status.NodeInfo; !nodes[i].Spec.Unschedulable && info.OperatingSystem == "linux" {
			needed.Insert(info.Architecture)
		}
	}
	contents, err := o.givenPrograms()
	if len(o.bring.programs) == 0 {
		contents, err = o.ownPrograms(ctx, needed)
	}
	if err != nil {
		return nil, err
	}
	var images []v1.Image
	for _, content := range contents {
		content.Created = time.Unix(0, 0).UTC()
		content.Labels = map[string]string{"org.opencontainers.image.title": "pacer", "org.opencontainers.image.version": o.s.Env.Version}
		img, err := image.Make(content)
		if err != nil {
			return nil, err
		}
		images = append(images, img)
		needed.Delete(content.Platform.Architecture)
	}
	if len(needed) > 0 {
		return nil, fmt.Errorf("some nodes are %s, and there is no controller binary for them: %s", sets.List(needed)[0], buildByHand(sets.List(needed)[0]))
	}
	return images, nil
}

// buildByHand says how to supply the controller's program for an architecture.
func buildByHand(architecture string) string {
	return "in a checkout, run GOOS=linux GOARCH=" + architecture + " CGO_ENABLED=0 go build ./cmd/pacer, and pass --program pacer, with one file for each architecture"
}

// givenPrograms reads the files of --program.
func (o *installOptions) givenPrograms() (contents []image.Content, err error) {
	for _, name := range o.bring.programs {
		program, err := o.s.Env.ReadFile(name)
		if err != nil {
			return nil, err
		}
		platform, err := image.PlatformOf(program)
		if err != nil {
			return nil, fmt.Errorf("%s cannot run in an image: %w. Instead, %s", name, err, buildByHand("amd64"))
		}
		contents = append(contents, image.Content{Program: program, Platform: platform})
	}
	return contents, nil
}

// ownPrograms returns this program if it can run in an image, and compiles the controller for the other architectures. The
// result of `go install` often cannot: it is for macOS or Windows, or is linked to the C library.
func (o *installOptions) ownPrograms(ctx context.Context, needed sets.Set[string]) (contents []image.Content, err error) {
	program, err := o.s.Env.Program()
	if err != nil {
		return nil, err
	}
	missing := needed.Clone()
	platform, unfit := image.PlatformOf(program)
	switch {
	case unfit == nil && (len(needed) == 0 || needed.Has(platform.Architecture)):
		contents = append(contents, image.Content{Program: program, Platform: platform})
		missing.Delete(platform.Architecture)
	case len(needed) == 0: // the user may not list nodes
		missing.Insert("amd64", "arm64")
	}
	for _, architecture := range sets.List(missing) {
		why := "some nodes are " + architecture
		if unfit != nil {
			why = "this program: " + unfit.Error()
		}
		if o.s.Env.Compile == nil {
			return nil, fmt.Errorf("%s. Instead, %s", why, buildByHand(architecture))
		}
		o.s.Notef("compiling the controller for linux/%s; the first time, this takes a few minutes", architecture)
		compiled, err := o.s.Env.Compile(ctx, o.s.Env.Version, architecture)
		if err != nil {
			return nil, fmt.Errorf("%s, and compiling the controller failed: %w. Instead, %s", why, err, buildByHand(architecture))
		}
		contents = append(contents, image.Content{Program: compiled, Platform: v1.Platform{OS: "linux", Architecture: architecture}})
	}
	return contents, nil
}

// loadImage loads an image into the nodes of a cluster on this machine, with the tool that made the cluster.
func (o *installOptions) loadImage(ctx context.Context, c *cluster.Cluster, nodes []corev1.Node, images []v1.Image) error {
	ref := o.override.Image
	command, err := loader(c, nodes)
	if err != nil {
		return err
	}
	if len(images) > 1 {
		return errors.New("the nodes have several platforms, so they cannot all be running on this machine; use --push instead")
	}
	archive, err := image.Archive(ref, images[0])
	if err != nil {
		return err
	}
	tool := strings.Join(command, " ")
	o.s.Progressf("loading %s: %s", ref, tool)
	printed, err := o.s.Env.Tool(ctx, archive, command...)
	if err != nil {
		return fmt.Errorf("%s: %w: %s", tool, err, strings.TrimSpace(string(printed)))
	}
	if lacking := o.nodesWithout(ctx, c, nodes, ref); len(lacking) > 0 {
		return fmt.Errorf("%s could not load the image into %s: %s. Use --push with a registry that all nodes can reach", tool, prose.Few(lacking, 10), cmp.Or(strings.TrimSpace(string(printed)), "it gave no reason"))
	}
	return nil
}

// loader returns the command that loads an image into the nodes of a cluster. The name of the kubeconfig context shows
// which tool created the cluster.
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
	return nil, fmt.Errorf("the context %q is not a local kind, k3d, minikube or k3s cluster; use --push instead", c.Context)
}

// askRegistryFor is how long a registry may take to say whether it has the controller's image.
const askRegistryFor = 5 * time.Second

// findImage returns an error if nodes cannot pull the controller's image. It notes if nobody can tell from here. An image
// that was just brought is there.
func (o *installOptions) findImage(ctx context.Context, c *cluster.Cluster, model *view.Install) error {
	if o.bring.on() || o.imageKept || o.dry.On() || nodesList(ctx, c, model.Image) {
		return nil
	}
	advice := fmt.Sprintf("Let the plugin build it:\n%s install --push REGISTRY/PATH, or --load for kind, k3d, minikube and k3s. Nothing was changed", o.s.Program())
	published := strings.HasPrefix(model.Image, manifests.Image)
	if published && strings.HasSuffix(model.Image, ":dev") {
		return fmt.Errorf("this plugin was built from source, so no registry has its controller's image. %s", advice)
	}
	asking, cancel := context.WithTimeout(ctx, askRegistryFor)
	defer cancel()
	status, err := image.Registry{Transport: o.s.Env.Registries}.Find(asking, model.Image)
	switch private := status == http.StatusUnauthorized || status == http.StatusForbidden; {
	case status == http.StatusNotFound, private && published:
		return fmt.Errorf("the registry does not have %s. %s", model.Image, advice)
	case err != nil:
		model.Notes = append(model.Notes, fmt.Sprintf("Pace could not check whether nodes can pull %s", model.Image))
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
