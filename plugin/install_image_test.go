package plugin

import (
	"bytes"
	"context"
	"debug/elf"
	"encoding/binary"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
)

// programFor returns the shortest program for Linux on a machine.
func programFor(machine elf.Machine) []byte {
	header := elf.Header64{Type: uint16(elf.ET_EXEC), Machine: uint16(machine), Version: uint32(elf.EV_CURRENT), Ehsize: 64}
	copy(header.Ident[:], elf.ELFMAG)
	header.Ident[elf.EI_CLASS], header.Ident[elf.EI_DATA], header.Ident[elf.EI_VERSION] = byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), byte(elf.EV_CURRENT)
	var out bytes.Buffer
	_ = binary.Write(&out, binary.LittleEndian, header) // a buffer takes everything
	return out.Bytes()
}

func linuxNode(name, architecture string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{NodeInfo: corev1.NodeSystemInfo{OperatingSystem: "linux", Architecture: architecture}}}
}

// bringer returns a harness whose plugin is a program for Linux on amd64.
func bringer(t *testing.T, context string, objects ...client.Object) *harness {
	t.Helper()
	h := newHarness(t, readyDeployments(), objects...)
	h.env.Program = func() ([]byte, error) { return programFor(elf.EM_X86_64), nil }
	h.env.Registries = http.DefaultTransport
	connect := h.env.Connect
	h.env.Connect = func(flags *genericclioptions.ConfigFlags, o cluster.Options) (*cluster.Cluster, error) {
		c, err := connect(flags, o)
		c.Context = context
		return c, err
	}
	return h
}

func installedImage(h *harness) string {
	return read(h, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: cluster.ControllerName}}).Spec.Template.Spec.Containers[0].Image
}

// nothingWritten fails if the installation wrote anything.
func nothingWritten(h *harness) {
	h.t.Helper()
	var namespaces corev1.NamespaceList
	if err := h.client.List(h.t.Context(), &namespaces); err != nil || len(namespaces.Items) > 0 {
		h.t.Errorf("%d namespaces are there (%v), want none", len(namespaces.Items), err)
	}
}

func TestInstallBringsItsOwnImage(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	host := strings.TrimPrefix(server.URL, "http://")
	h := bringer(t, "", linuxNode("a", "amd64"))
	h.expect(h.run("install", "--push", host+"/corp"), ExitOK, "Installed.", host+"/corp/pacer@sha256:")
	first := installedImage(h)
	if !strings.HasPrefix(first, host+"/corp/pacer@sha256:") {
		t.Errorf("installed is %s", first)
	}
	h.expect(h.run("install", "--push", host+"/corp/"), ExitOK)
	if again := installedImage(h); again != first {
		t.Errorf("the same program makes %s and then %s", first, again)
	}

	h = bringer(t, "", linuxNode("a", "amd64"), linuxNode("b", "arm64"))
	h.expect(h.run("install", "--push", host+"/corp"), ExitError, "some nodes are arm64", "--program", "nothing was changed")
	nothingWritten(h)
	h.env.ReadFile = func(name string) ([]byte, error) {
		return programFor(map[string]elf.Machine{"amd": elf.EM_X86_64, "arm": elf.EM_AARCH64}[name]), nil
	}
	h.expect(h.run("install", "--push", host+"/corp", "--program", "amd,arm"), ExitOK, "Installed.")

	h = bringer(t, "")
	h.env.Program = func() ([]byte, error) { return []byte("MZ"), nil }
	h.expect(h.run("install", "--push", host+"/corp"), ExitError, "this program: it is not a Linux binary", "--program pacer")
	nothingWritten(h)
	h.expect(h.run("install", "--push", host, "--load"), ExitUsage, "cannot be combined")
	h.expect(h.run("install", "--push", host, "--image", "a"), ExitUsage, "cannot be combined with --image")
}

// `go install` gives a program for the user's machine, which the nodes may not be able to run.
func TestInstallCompilesTheControllerForTheNodes(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	host := strings.TrimPrefix(server.URL, "http://")
	for name, tc := range map[string]struct {
		plugin          []byte
		nodes, compiled []string
	}{
		"the plugin fits":        {programFor(elf.EM_X86_64), []string{"amd64"}, nil},
		"it fits some nodes":     {programFor(elf.EM_X86_64), []string{"amd64", "arm64"}, []string{"arm64"}},
		"another architecture":   {programFor(elf.EM_X86_64), []string{"arm64"}, []string{"arm64"}},
		"a plugin for Windows":   {[]byte("MZ"), []string{"amd64"}, []string{"amd64"}},
		"and nodes are not seen": {[]byte("MZ"), nil, []string{"amd64", "arm64"}},
	} {
		h := bringer(t, "", lists.Map(tc.nodes, func(architecture string) client.Object { return linuxNode(architecture, architecture) })...)
		h.env.Program = func() ([]byte, error) { return tc.plugin, nil }
		var compiled []string
		h.env.Compile = func(_ context.Context, version, architecture string) ([]byte, error) {
			compiled = append(compiled, architecture)
			return []byte(version + architecture), nil
		}
		h.expect(h.run("install", "--push", host+"/corp"), ExitOK, "Installed.")
		if !slices.Equal(compiled, tc.compiled) {
			t.Errorf("%s: compiled for %v, want %v", name, compiled, tc.compiled)
		}
	}
	h := bringer(t, "", linuxNode("a", "arm64"))
	h.env.Compile = func(context.Context, string, string) ([]byte, error) { return nil, errors.New("go: not found") }
	h.expect(h.run("install", "--push", host+"/corp"), ExitError, "go: not found", "GOARCH=arm64", "--program", "nothing was changed")
	nothingWritten(h)
}

func TestInstallKeepsTheImageOfTheSameVersion(t *testing.T) {
	t.Parallel()
	const pushed = "registry.corp/pace/pacer:1"
	h := newHarness(t, readyDeployments())
	h.env.Version = "v0.0.0-20261220055856-0123456789ab"
	h.expect(h.run("install", "--image", pushed), ExitOK)
	h.expect(h.run("install", "--enforce"), ExitOK, "the installed image is kept", "Enforce")
	if got := installedImage(h); got != pushed {
		t.Errorf("the image is %s, want %s", got, pushed)
	}
	h.env.Version = "v0.0.0-20261221055856-123456789abc"
	h.expect(h.run("install"), ExitError, "install --push REGISTRY/PATH", "Nothing was changed")
}

func TestInstallLoadsItsImageIntoALocalCluster(t *testing.T) {
	t.Parallel()
	minikube := linuxNode("mini", "amd64")
	minikube.Labels = map[string]string{"minikube.k8s.io/name": "shop"}
	for name, tc := range map[string]struct {
		node *corev1.Node
		want string
	}{
		"kind-dev": {linuxNode("a", "amd64"), "kind load image-archive FILE --name dev"},
		"k3d-dev":  {linuxNode("a", "amd64"), "k3d image import FILE --cluster dev"},
		"shop":     {minikube, "minikube image load FILE --profile shop"},
	} {
		h := bringer(t, name, tc.node)
		h.env.Tool = func(_ context.Context, content []byte, command ...string) ([]byte, error) {
			if got := strings.Join(command, " "); got != tc.want {
				t.Errorf("%s: runs %q, want %q", name, got, tc.want)
			}
			archive, err := tarball.LoadManifest(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content)), nil })
			if err != nil || !strings.HasPrefix(archive[0].RepoTags[0], "pace.local/pacer:") {
				t.Errorf("%s: the archive has %v (%v)", name, archive, err)
			}
			return nil, nil
		}
		h.expect(h.run("install", "--load"), ExitOK, "Installed.", "pace.local/pacer:")
	}
	h := bringer(t, "prod", linuxNode("a", "amd64"))
	h.expect(h.run("install", "--load"), ExitError, `"prod"`, "--push", "nothing was changed")
	nothingWritten(h)
}

// The tools of local clusters may report success although nodes lack the image. Their kubelets know.
func TestInstallAsksNodesForTheImageThatItLoaded(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		says    map[string]corev1.ContainerState // what the kubelet of each node says
		refused error                            // of a pod
		code    int
		words   []string
	}{
		"all have it": {map[string]corev1.ContainerState{"a": {Terminated: &corev1.ContainerStateTerminated{Reason: "StartError"}}, "b": {Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerError"}}}, nil,
			ExitOK, []string{"Installed."}},
		"one lacks it": {map[string]corev1.ContainerState{"a": {Terminated: &corev1.ContainerStateTerminated{}}, "b": {Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImageNeverPull"}}}, nil,
			ExitError, []string{"could not load the image into b: disk full", "--push", "nothing was changed"}},
		"it may not ask": {nil, apierrors.NewForbidden(corev1.Resource("pods"), "", errors.New("not yours")), ExitOK, []string{"could not check whether all nodes have the image", "not yours", "Installed."}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ready := func(name string) *corev1.Node {
				n := linuxNode(name, "amd64")
				n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
				return n
			}
			h := bringer(t, "k3d-dev", ready("a"), ready("b"))
			h.env.Tool = func(context.Context, []byte, ...string) ([]byte, error) { return []byte("disk full\n"), nil }
			h.client = interceptor.NewClient(h.client, interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, obj client.Object, opts ...client.CreateOption) error {
				if pod, ok := obj.(*corev1.Pod); ok && pod.Spec.NodeName != "" {
					if tc.refused != nil {
						return tc.refused
					}
					if r := pod.Spec.Containers[0].Resources; len(r.Requests)+len(r.Limits) > 0 {
						t.Errorf("the pod has resources %v, which may keep it from starting", r)
					}
					pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: tc.says[pod.Spec.NodeName]}}
				}
				return c.Create(ctx, obj, opts...)
			}})
			h.expect(h.run("install", "--load"), tc.code, tc.words...)
			var left corev1.PodList
			if err := h.client.List(t.Context(), &left); err != nil || len(left.Items) > 0 {
				t.Errorf("%d pods are left (%v), want none", len(left.Items), err)
			}
		})
	}
}

// An image that nodes cannot pull is found out before anything is written, and said in three lines at most.
func TestInstallFindsOutWhetherTheImageIsThere(t *testing.T) {
	t.Parallel()
	answers := func(status int) *httptest.Server {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/v2/" {
				w.WriteHeader(status)
			}
		}))
		t.Cleanup(server.Close)
		return server
	}
	h := bringer(t, "")
	h.env.Version = "devel"
	h.expect(h.run("install"), ExitError, "no registry has its controller's image", "install --push REGISTRY/PATH", "--load", "Nothing was changed")
	if lines := strings.Count(strings.TrimSpace(h.err.String()), "\n") + 1; lines > 3 {
		t.Errorf("it takes %d lines:\n%s", lines, h.err.String())
	}
	nothingWritten(h)
	missing := strings.TrimPrefix(answers(http.StatusNotFound).URL, "http://") + "/pacer:1"
	h.expect(h.run("install", "--image", missing), ExitError, "the registry does not have "+missing)
	nothingWritten(h)
	private := strings.TrimPrefix(answers(http.StatusForbidden).URL, "http://") + "/pacer:1"
	h.expect(h.run("install", "--image", private), ExitOK, "Installed.", "whether nodes can pull "+private+"")

	there := linuxNode("a", "amd64")
	there.Status.Images = []corev1.ContainerImage{{Names: []string{"ghcr.io/pullpace/pacer:dev"}}}
	h = bringer(t, "", there)
	h.env.Version = "devel"
	h.expect(h.run("install"), ExitOK, "Installed.")
	if got := installedImage(h); !slices.Contains(there.Status.Images[0].Names, got) {
		t.Errorf("installed is %s", got)
	}
}
