//go:build linux

package cluster

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic"
	"sigs.k8s.io/yaml"
)

// argoNamespace is where the controller of Argo Rollouts looks for its settings.
const argoNamespace = "argo-rollouts"

// StartArgo applies the CRDs of Argo Rollouts and starts its controller beside the control plane,
// not in a pod.
func (c *Cluster) StartArgo(ctx context.Context) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	built, err := c.builder.Argo(ctx)
	if err != nil {
		return err
	}
	if err := c.applyCRDs(ctx, crdSource{"argo", "github.com/argoproj/argo-rollouts", "manifests/crds/*-crd.yaml"}); err != nil {
		return err
	}
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: argoNamespace}}
	if _, err := c.client.CoreV1().Namespaces().Create(ctx, namespace, metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("making namespace %q: %w", argoNamespace, err)
	}
	return c.fail(c.launchOther(ctx, "argo-rollouts", []string{
		filepath.Join(built, "rollouts-controller"), "--kubeconfig=" + c.kubeconfig, "--leader-elect=false",
		"--metricsPort=18090", "--healthzPort=18091", "--qps=200", "--burst=300",
	}, "POD_NAMESPACE="+argoNamespace))
}

// This label marks nodes without a kubelet. Karpenter's KWOK provider sets it on the nodes that it
// adds.
const (
	LabelUnrun      = "kwok.x-k8s.io/node"
	LabelUnrunValue = "fake"
)

// AnnotationReadyAfter is a duration: how long after its creation such a node becomes Ready.
const AnnotationReadyAfter = "pace.test/ready-after"

// AnnotationReadyBy is a longer duration. With it, the node becomes Ready at a random time between the two.
const AnnotationReadyBy = "pace.test/ready-by"

// kwokStages tells kwok what to do for such nodes: make them Ready after a moment and keep them so.
// It removes deleted pods and does nothing else for pods.
//
//go:embed stages.yaml
var kwokStages []byte

// StartAutoscaler starts Karpenter with its KWOK provider, which adds nodes without a kubelet, and
// kwok, which keeps them Ready. The caller must start their pods.
func (c *Cluster) StartAutoscaler(ctx context.Context) error {
	built, err := c.startKwok(ctx)
	if err != nil {
		return err
	}
	err = c.applyCRDs(ctx,
		crdSource{"karpenter", "sigs.k8s.io/karpenter", "pkg/apis/crds/*.yaml"},
		crdSource{"karpenter", "sigs.k8s.io/karpenter", "kwok/apis/crds/*.yaml"},
	)
	if err != nil {
		return err
	}
	return c.fail(c.launchOther(ctx, "karpenter", []string{filepath.Join(built, "karpenter")},
		"KUBECONFIG="+c.kubeconfig, "DISABLE_LEADER_ELECTION=true", "SYSTEM_NAMESPACE=default",
		"METRICS_PORT=18080", "HEALTH_PROBE_PORT=18081", "KUBE_CLIENT_QPS=200", "KUBE_CLIENT_BURST=300",
		"LOG_LEVEL=info",
	))
}

// StartKwok starts only kwok, with further arguments. Nodes with the label LabelUnrun then become
// Ready and stay it.
func (c *Cluster) StartKwok(ctx context.Context, args ...string) error {
	_, err := c.startKwok(ctx, args...)
	return err
}

// startKwok returns the folder of the programs.
func (c *Cluster) startKwok(ctx context.Context, args ...string) (built string, err error) {
	if err := c.checkControl(); err != nil {
		return "", err
	}
	if built, err = c.builder.Autoscaler(ctx); err != nil {
		return "", err
	}
	file := c.path("stages.yaml")
	if err := os.WriteFile(file, kwokStages, 0o644); err != nil {
		return "", fmt.Errorf("writing what kwok does: %w", err)
	}
	return built, c.fail(c.launchOther(ctx, kwok, append([]string{
		filepath.Join(built, "kwok"), "--kubeconfig=" + c.kubeconfig, "--config=" + file,
		"--manage-all-nodes=false", "--manage-nodes-with-label-selector=" + LabelUnrun + "=" + LabelUnrunValue,
		"--node-lease-duration-seconds=40",
	}, args...)))
}

// fieldManager owns what the cluster itself applies.
const fieldManager = "test-cluster"

// crdSource is a folder with CRDs in a Go module. A nested module pins its version.
type crdSource struct{ module, path, pattern string }

// applyCRDs applies the CRDs, which have a file each, and waits until the API server serves them.
// It uses server-side apply, since some are larger than an annotation may be.
func (c *Cluster) applyCRDs(ctx context.Context, sources ...crdSource) error {
	for _, s := range sources {
		dir, err := c.builder.Source(ctx, s.module, s.path)
		if err != nil {
			return err
		}
		files, err := filepath.Glob(filepath.Join(dir, s.pattern))
		if err != nil || len(files) == 0 {
			return fmt.Errorf("looking for CRDs of %s: %d files are like %q: %w", s.path, len(files), s.pattern, err)
		}
		for _, file := range files {
			content, err := os.ReadFile(file)
			if err != nil {
				return fmt.Errorf("reading a CRD: %w", err)
			}
			if err := c.applyCRD(ctx, content); err != nil {
				return fmt.Errorf("applying %s: %w", filepath.Base(file), err)
			}
		}
	}
	return nil
}

func (c *Cluster) applyCRD(ctx context.Context, content []byte) error {
	client, err := dynamic.NewForConfig(c.rest)
	if err != nil {
		return fmt.Errorf("making a client: %w", err)
	}
	crds := client.Resource(apiextensionsv1.SchemeGroupVersion.WithResource("customresourcedefinitions"))
	var crd unstructured.Unstructured
	if err := yaml.Unmarshal(content, &crd.Object); err != nil {
		return err
	}
	if _, err := crds.Apply(ctx, crd.GetName(), &crd, metav1.ApplyOptions{FieldManager: fieldManager, Force: true}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return c.waitFor(ctx, crd.GetName(), func(ctx context.Context) error {
		got, err := crds.Get(ctx, crd.GetName(), metav1.GetOptions{})
		if err != nil {
			return err
		}
		return checkEstablished(got)
	})
}

// checkEstablished returns an error while the API server does not serve the CRD yet.
func checkEstablished(crd *unstructured.Unstructured) error {
	conditions, _, err := unstructured.NestedSlice(crd.Object, "status", "conditions")
	if err != nil {
		return err
	}
	for _, condition := range conditions {
		if c, ok := condition.(map[string]any); ok && c["type"] == string(apiextensionsv1.Established) && c["status"] == "True" {
			return nil
		}
	}
	return errors.New("it is not established")
}
