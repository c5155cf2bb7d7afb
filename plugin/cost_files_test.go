package plugin

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/text/input"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Two Deployments of 80 and 30 pods share an image of Docker Hub, and one has another beside it. A DaemonSet pulls on
// each node. So Docker Hub is asked for 80+30+30 at most, and allows 100 an hour without a login.
const shopFiles = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec: {replicas: 80, template: {spec: {containers: [{name: api, image: acme/shop:2}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: jobs}
spec: {replicas: 30, template: {spec: {initContainers: [{name: wait, image: busybox}], containers: [{name: api, image: docker.io/acme/shop:2}]}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: logs}
spec: {template: {spec: {containers: [{name: logs, image: ghcr.io/acme/logs:1}]}}}
`

func TestCostOfFilesWithoutACluster(t *testing.T) {
	t.Parallel()
	h := newHarness(t, listing())
	h.env.Connect = withoutKubeconfig
	h.env.ReadFile = func(string) ([]byte, error) { return []byte(shopFiles), nil }
	h.expect(h.run("cost", "-f", "shop.yaml"), ExitUnknown, "3 images for 3 workloads", "140", "1 on each node", "100 per 1h without credentials", "plan --roll-out --nodes N -f shop.yaml")
	h.expect(h.run("cost", "-f", "shop.yaml", "-o", "json"), ExitUnknown)
	var got view.FilesCost
	if err := json.Unmarshal(h.out.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	want := view.FilesCost{Workloads: 3, Images: 3, Next: got.Next, Registries: []view.FilesRegistry{
		{Registry: "docker.io", Images: []string{"docker.io/acme/shop:2", "docker.io/library/busybox:latest"}, Pulls: 140, Limit: 100, WindowSeconds: 3600,
			OverLimit: "up to 140 pulls are needed, and docker.io allows 100 per 1h without credentials"},
		{Registry: "ghcr.io", Images: []string{"ghcr.io/acme/logs:1"}, EachNode: 1, EachNodeImages: []string{"ghcr.io/acme/logs:1"}},
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
	h.env.ReadFile = func(string) ([]byte, error) {
		return []byte("kind: Workflow\nmetadata: {name: build}\nspec: {templates: [{container: {image: perl}}, {container: {image: nats}}]}"), nil
	}
	h.expect(h.run("cost", "-f", "build.yaml"), ExitOK, "2 images for 1 workload", "Workflow build does not specify it, so one of each is counted")
	h.expect(h.run("cost", "deploy/api"), ExitError, "no kubeconfig")
	// Of 9 + 2 pods only 6 have an image in the file. Topics and machines are no pods.
	h.env.ReadFile = os.ReadFile
	h.expect(h.run("cost", "-f", "testdata/manifests/halves.yaml"), ExitOK, "KNOWN PULLS", "the image of 9 pods, because the operator of Elasticsearch logs chooses it, by version 9.1.2",
		"the image of 2 pods, because the operator of Prometheus k8s chooses it")
	if text := h.out.String(); strings.Contains(text, "AT MOST") || strings.Contains(text, "KafkaTopic") || strings.Contains(text, "Machine") {
		t.Errorf("says at most, or takes something else for pods:\n%s", text)
	}
}

// Docker Hub allows 100 pulls without a login, and 200 to a free account.
func TestCostOfFilesFailsOnlyAboveTheLimitOfItsPods(t *testing.T) {
	t.Parallel()
	pods := func(name string, replicas int, secrets string) string {
		const text = "---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {replicas: %d, template: {spec: {imagePullSecrets: [%s], containers: [{name: c, image: acme/%[1]s:1}]}}}}\n"
		return fmt.Sprintf(text, name, replicas, secrets)
	}
	const declared = "---\n{apiVersion: pullpace.dev/v1alpha1, kind: PullBudget, metadata: {name: hub}, spec: {registry: docker.io, limit: {pulls: 600, window: 1h}}}\n"
	for files, want := range map[string]int{
		pods("a", 100, ""): ExitOK,
		pods("a", 101, ""): ExitUnknown,
		pods("a", 200, "{name: hub}") + pods("b", 100, ""): ExitOK,
		pods("a", 201, "{name: hub}"):                      ExitUnknown,
		pods("a", 1, "{name: hub}") + pods("b", 101, ""):   ExitUnknown,
		pods("a", 500, "") + declared:                      ExitOK,
	} {
		h := newHarness(t, listing())
		h.env.Connect = withoutKubeconfig
		h.env.ReadFile = func(string) ([]byte, error) { return []byte(files), nil }
		if got := h.run("cost", "-f", "a.yaml"); got != want || strings.Contains(h.out.String(), "--roll-out") != (want == ExitUnknown) {
			t.Errorf("exit code %d, want %d, for\n%s%s", got, want, files, &h.out)
		}
	}
}

// What an operator chooses is shown by the pods that it runs already.
func TestCostLooksAtPodsOfOperators(t *testing.T) {
	t.Parallel()
	owned := func(o client.Object, kind, name string) client.Object {
		o.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "example.com/v1", Kind: kind, Name: name, Controller: new(true)}})
		return o
	}
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "prometheus-k8s"}}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "prometheus-k8s-0"}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "prometheus", Image: "nats:2"}}}}
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(budget(90), node("a", 0), node("b", 0), owned(set, "Prometheus", "k8s"), owned(pod, "StatefulSet", "prometheus-k8s"))...)
	h.env.In = strings.NewReader("apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: new}\nspec: {replicas: 2}\n")
	h.expect(h.run("cost", "-f", "-"), ExitOK, "the image of 2 pods", "that such pods run now: nats:2")
}

// An object that says nothing of its pods has as many as run for it.
func TestCostCountsPodsOfOperators(t *testing.T) {
	t.Parallel()
	objects := []client.Object{budget(90), node("a", 0), node("b", 0)}
	for _, name := range []string{"db-0", "db-1", "db-2"} {
		objects = append(objects, &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "db", Image: "mariadb:11"}}}, ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "k8s.mariadb.com/v1alpha1", Kind: "MariaDB", Name: "db", Controller: new(true)}}}})
	}
	for spec, want := range map[string]int32{"{}": 3, `{image: "mariadb:12"}`: 3, "{replicas: 2}": 2} {
		h := newHarness(t, interceptor.Funcs{}, pacedCluster(objects...)...)
		h.env.In = strings.NewReader("apiVersion: k8s.mariadb.com/v1alpha1\nkind: MariaDB\nmetadata: {name: db}\nspec: " + spec)
		h.expect(h.run("cost", "-f", "-", "-o", "json"), ExitOK)
		if got := h.pricedPods()["mariadb/db"]; got != want {
			t.Errorf("with %s, %d pods are priced, want %d", spec, got, want)
		}
	}
}

// The image of an operator's pods may stand far from their number, and from its tag. Operators add images of their own, so
// no such sum is the most.
func TestCostFindsImagesBesideTemplatesAndVersions(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		spec   string
		pulls  int64
		images []string
	}{
		"a tag above":            {"{version: v8, pd: {baseImage: acme/pd, replicas: 3}, kv: {baseImage: acme/kv, version: v9, replicas: 5}}", 3 + 5, []string{"acme/kv:v9", "acme/pd:v8"}},
		"a tag of its own":       {`{version: v8, image: "acme/db:7", nodeCount: 4}`, 4, []string{"acme/db:7"}},
		"a section for all pods": {`{cephVersion: {image: "acme/ceph:19"}, mon: {count: 3}, mgr: {count: 2}}`, 3 + 2, []string{"acme/ceph:19"}},
		"a template with a sidecar": {`{image: "acme/flink:2", workers: {replicas: 4, podTemplate: {spec: {containers: [{name: main}, {name: logs, image: "acme/logs:1"}]}}}}`,
			2 * 4, []string{"acme/logs:1", "acme/flink:2"}},
		"an exporter inside": {`{image: "acme/db:7", sets: [{size: 3, exporter: {image: "acme/exporter:1"}}]}`, 2 * 3, []string{"acme/db:7", "acme/exporter:1"}},
	} {
		h := newHarness(t, listing())
		h.env.Connect = withoutKubeconfig
		h.env.In = strings.NewReader("apiVersion: example.com/v1\nkind: Any\nmetadata: {name: any}\nspec: " + tc.spec)
		h.expect(h.run("cost", "-f", "-", "-o", "json"), ExitOK)
		var got view.FilesCost
		if err := json.Unmarshal(h.out.Bytes(), &got); err != nil || len(got.Registries) != 1 {
			t.Fatalf("%s: %v: %s", name, err, h.out.String())
		}
		want := lists.Map(tc.images, func(image string) string { return "docker.io/" + image })
		if r := got.Registries[0]; r.Pulls != tc.pulls || !cmp.Equal(r.Images, want) || !got.More {
			t.Errorf("%s: %d pulls of %v, and maybe more: %t; want %d of %v, and maybe more", name, r.Pulls, r.Images, got.More, tc.pulls, want)
		}
	}
}

func withoutKubeconfig(*genericclioptions.ConfigFlags, cluster.Options) (*cluster.Cluster, error) {
	return nil, cluster.ErrNoKubeconfig
}

// The operator starts pods from the images in its arguments, and its autoscaler is in the namespace of -n.
const operatorFiles = `
kind: Deployment
metadata: {name: operator, namespace: shop}
spec: {template: {spec: {containers: [{name: c, image: "acme/operator:1", args: ["--agent-image=quay.io/acme/agent:1"]}]}}}
---
kind: HorizontalPodAutoscaler
metadata: {name: operator}
spec: {scaleTargetRef: {kind: Deployment, name: operator}, maxReplicas: 7}
---
kind: ConfigMap
metadata: {name: images}
data: {sidecar: "ghcr.io/acme/sidecar:2"}
`

func TestCostNamesImagesThatItCannotPrice(t *testing.T) {
	t.Parallel()
	h := diskHarness(t)
	h.env.ReadFile = func(string) ([]byte, error) { return []byte(operatorFiles), nil }
	h.expect(h.run("cost", "-f", "a.yaml"), ExitOK, "7 replicas", "the pulls of quay.io/acme/agent:1", "the pulls of ghcr.io/acme/sidecar:2")
	h.env.Connect = withoutKubeconfig
	h.expect(h.run("cost", "-n", "shop", "-f", "a.yaml"), ExitOK, "2 images are mentioned outside of pod templates", "KNOWN PULLS", "so 7 are counted",
		"quay.io/acme/agent:1, in Deployment operator", "ghcr.io/acme/sidecar:2, in ConfigMap images")
	h.expect(h.run("cost", "-n", "other", "-f", "a.yaml"), ExitOK, "it scales Deployment other/operator, which is not in the files")
}

func TestCostQuotesNamesInItsNextCommand(t *testing.T) {
	t.Parallel()
	h := diskHarness(t)
	h.env.In = strings.NewReader("kind: Deployment\nmetadata: {name: a;id}\nspec: {template: {spec: {containers: [{name: c, image: nats}]}}}")
	h.expect(h.run("cost", "-f", "-"), ExitOK, "rollout 'deploy/a;id' -n shop")
}

func TestCostPrintsMistakesWithoutACluster(t *testing.T) {
	t.Parallel()
	h := diskHarness(t)
	h.env.Connect = withoutKubeconfig
	h.env.ReadFile = func(string) ([]byte, error) {
		return []byte(strings.Replace(shopFiles, "replicas: 30", "replica: 30", 1)), nil
	}
	h.expect(h.run("cost", "-f", "a.yaml"), ExitError, "for 2 workloads", "error: a.yaml: line 10: Deployment jobs: spec.replica is an unknown field")
	h.expect(h.run("cost", "-f", "a.yaml", "--validate=warn"), ExitOK, "for 3 workloads", "Warning: a.yaml: line 10")
	h.expect(h.run("cost", "-f", "a.yaml", "--validate=maybe"), ExitUsage)
	h.env.ReadFile = func(string) ([]byte, error) { return []byte(shopFiles + "sops: {version: 3.9.0}"), nil }
	h.expect(h.run("cost", "-f", "a.yaml"), ExitUnknown, "for 3 workloads", "Warning: a.yaml: line 16: DaemonSet logs: sops is an unknown field")
	h.expect(h.run("cost", "-f", "a.yaml", "--validate"), ExitError, "for 2 workloads", "error: a.yaml: line 16")
	h.env.ReadFile = func(string) ([]byte, error) { return nil, input.TooLargeError{Limit: input.MaxFile} }
	h.expect(h.run("cost", "-f", "a.yaml"), ExitError, "a.yaml: is larger than the limit of 64 MiB")
}

// The time for each workload should not grow with their number. Each has an image and an autoscaler of its own.
func BenchmarkCostOfFiles(b *testing.B) {
	for _, workloads := range []int{10_000, 30_000} {
		b.Run(fmt.Sprint(workloads), func(b *testing.B) {
			var text strings.Builder
			for i := range workloads {
				fmt.Fprintf(&text, `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app-%[1]d}
spec: {template: {spec: {containers: [{name: c, image: "acme/app-%[1]d:1", args: ["--image=acme/agent-%[1]d:1"]}]}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: app-%[1]d}
spec: {scaleTargetRef: {kind: Deployment, name: app-%[1]d}, maxReplicas: 5}
`, i)
			}
			env := Env{Args: []string{"kubectl-pace", "cost", "-f", "-"}, Out: io.Discard, Err: io.Discard, Now: time.Now, ReadDir: os.ReadDir, Connect: withoutKubeconfig}
			for b.Loop() {
				env.In = strings.NewReader(text.String())
				if code := Main(b.Context(), env); code != ExitOK {
					b.Fatalf("exit code %d", code)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*workloads), "µs/workload")
		})
	}
}
