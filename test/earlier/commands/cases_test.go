package commands

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	kubefake "k8s.io/client-go/kubernetes/fake"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/plugin"
	"github.com/pullpace/pace/plugin/cluster"
)

// noCluster stands in a case that runs without a kubeconfig.
const noCluster = "-"

// testCase is one run of the plugin.
type testCase struct {
	name    string
	cluster string // files of clusters.txtar, joined by "+"
	args    []string
}

// inputs are the cases and what they read.
type inputs struct {
	cases    []testCase
	files    fstest.MapFS
	clusters fstest.MapFS
}

func readInputs(t *testing.T) inputs {
	t.Helper()
	in := inputs{files: fstest.MapFS{}, clusters: fstest.MapFS{}}
	unpack := func(archive string, into fstest.MapFS) []txtar.File {
		parsed, err := txtar.ParseFile("testdata/" + archive)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range parsed.Files {
			into[file.Name] = &fstest.MapFile{Data: file.Data}
		}
		return parsed.Files
	}
	unpack("clusters.txtar", in.clusters)
	unpack("files.txtar", in.files)
	for _, file := range unpack("manifests.txtar", in.files) {
		in.cases = append(in.cases, testCase{name: strings.TrimSuffix(file.Name, ".yaml"), cluster: noCluster, args: []string{"cost", "-f", file.Name}})
	}
	text, err := os.ReadFile("testdata/cases.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			in.cases = append(in.cases, testCase{name: words[0], cluster: words[1], args: words[2:]})
		}
	}
	return in
}

// run runs a case, and returns its exit code and what it printed.
func (in inputs) run(t *testing.T, c testCase) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	// The clock starts at the time of the objects in clusters.txtar. It advances whenever it is read, so that timeouts expire.
	start := time.Date(2026, 3, 2, 14, 10, 0, 0, time.UTC)
	var readings atomic.Int64
	connected := in.connect(t, c.cluster)
	env := plugin.Env{
		Args: append([]string{"kubectl-pace"}, c.args...), Version: "v0.0.0-test",
		In: strings.NewReader(""), Out: &out, Err: &errs, Width: func() int { return 0 },
		Now:        func() time.Time { return start.Add(time.Duration(readings.Add(1)) * time.Millisecond) },
		Location:   time.UTC,
		Tick:       fastTick,
		ReadFile:   in.files.ReadFile,
		ReadDir:    func(name string) ([]fs.DirEntry, error) { return fs.ReadDir(in.files, name) },
		Registries: offline{},
		Connect: func(*genericclioptions.ConfigFlags, cluster.Options) (*cluster.Cluster, error) {
			if connected == nil {
				return nil, cluster.ErrNoKubeconfig
			}
			return connected, nil
		},
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	code = plugin.Main(ctx, env)
	if ctx.Err() != nil {
		t.Fatalf("%s did not end:\n%s", c.name, &errs)
	}
	return code, out.String(), errs.String()
}

// fastTick implements Env.Tick a hundred times as fast, so that commands which poll do not slow the test down.
func fastTick(d time.Duration) (<-chan time.Time, func()) {
	ticker := time.NewTicker(d / 100)
	return ticker.C, ticker.Stop
}

// connect returns a cluster in memory, or nil for noCluster. Nothing acts in it: its controller is only a heartbeat.
func (in inputs) connect(t *testing.T, parts string) *cluster.Cluster {
	t.Helper()
	if parts == noCluster {
		return nil
	}
	scheme, err := cluster.Scheme()
	if err != nil {
		t.Fatal(err)
	}
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()
	builder := fake.NewClientBuilder().WithScheme(scheme)
	for part := range strings.SplitSeq(parts, "+") {
		text, err := in.clusters.ReadFile(part)
		if err != nil {
			t.Fatal(err)
		}
		for document := range bytes.SplitSeq(text, []byte("\n---\n")) {
			object, _, err := decoder.Decode(document, nil, nil)
			if err != nil {
				t.Fatalf("%s in clusters.txtar: %v", part, err)
			}
			builder.WithRuntimeObjects(object)
		}
	}
	byName := func(o client.Object) []string { return []string{o.GetName()} }
	builder.WithIndex(&appsv1.Deployment{}, "metadata.name", byName)
	builder.WithIndex(workload.NewRollout(), "metadata.name", byName)
	builder.WithIndex(&corev1.Pod{}, "spec.nodeName", func(o client.Object) []string { return []string{o.(*corev1.Pod).Spec.NodeName} })
	builder.WithIndex(&corev1.Pod{}, "status.phase", func(o client.Object) []string { return []string{string(o.(*corev1.Pod).Status.Phase)} })
	builder.WithIndex(&corev1.Event{}, "type", func(o client.Object) []string { return []string{o.(*corev1.Event).Type} })
	builder.WithIndex(&corev1.Event{}, "reason", func(o client.Object) []string { return []string{o.(*corev1.Event).Reason} })
	builder.WithIndex(&corev1.Secret{}, "type", func(client.Object) []string { return nil }) // no cluster has a Secret
	return &cluster.Cluster{
		Client: builder.Build(), Namespace: "shop", Context: "test", Kubernetes: kubefake.NewClientset(),
		Version: func() (*version.Info, error) { return &version.Info{GitVersion: "v1.37.2"}, nil },
		Kubelet: func(context.Context, string) ([]byte, error) { return []byte(`{"kubeletconfig": {}}`), nil },
	}
}

// offline reaches no registry.
type offline struct{}

func (offline) RoundTrip(*http.Request) (*http.Response, error) { return nil, errors.New("offline") }
