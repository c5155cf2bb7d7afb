//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/kubernetes"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/puller"
)

const replicas = 3

// The manifests take a namespace, an image and the image of a sidecar.
const (
	statefulSet = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: %s}
spec:
  replicas: 3
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}]
      containers:
      - {name: app, image: %q, volumeMounts: [{name: scratch, mountPath: /scratch}]}
      - {name: sidecar, image: %q}
      volumes: [{name: scratch, emptyDir: {}}]
`
	// A fake pod is Ready at once, so minReadySeconds stands for its start.
	daemonSet = `
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent, namespace: %[1]s}
spec:
  minReadySeconds: 20
  updateStrategy: {rollingUpdate: {maxUnavailable: 10%%}}
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec:
      terminationGracePeriodSeconds: 0
      nodeSelector: {` + cluster.LabelUnrun + `: "` + cluster.LabelUnrunValue + `"}
      containers: [{name: app, image: %[2]q}]
`
)

func (b *bench) statefulSet(ctx context.Context) error {
	if b.rounds == 0 {
		return nil
	}
	paced, unpaced, err := b.compare(ctx, "sts/db", b.rounds, statefulSet)
	if err != nil {
		return err
	}
	b.report("statefulset", b.rounds*replicas, paced, unpaced)
	b.bounds.AtMost("further seconds for each pod", (paced.seconds-unpaced.seconds)/float64(b.rounds*replicas), maxSecondsPerPod)
	return nil
}

func (b *bench) daemonSet(ctx context.Context) error {
	if b.nodes == 0 {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	kubelets, err := b.addFakeNodes(ctx)
	if err != nil {
		return err
	}
	paced, unpaced, err := b.compare(ctx, "ds/agent", 1, daemonSet)
	if err != nil {
		return err
	}
	b.report("daemonset", b.nodes, paced, unpaced)
	b.bounds.AtMost("duration of the DaemonSet's release / that without Pace", paced.seconds/unpaced.seconds, maxOfUnpaced)
	return kubelets.Err()
}

// addFakeNodes stores Ready nodes past admission, whose taint would take a controller minutes to remove.
func (b *bench) addFakeNodes(ctx context.Context) (*puller.Agent, error) {
	lab := b.paced.Lab
	var nodes []*corev1.Node
	for i := range b.nodes {
		n := stage.FakeNode(fmt.Sprintf("fake-%04d", i), 0)
		n.UID = uuid.NewUUID()
		n.CreationTimestamp = metav1.NewTime(time.Now().Add(-time.Hour))
		n.Status.Conditions[0].Status = corev1.ConditionTrue
		nodes = append(nodes, n)
	}
	config := lab.Cluster.RESTConfig()
	config.QPS = -1 // it speaks for all kubelets
	kubelets, err := kubernetes.NewForConfig(config)
	if err := errors.Join(err, lab.Cluster.StoreNodes(ctx, nodes)); err != nil {
		return nil, fmt.Errorf("adding nodes: %w", err)
	}
	toRegistry := lab.Registry.Client(lab.Address)
	return puller.Start(ctx, puller.Options{
		Client: kubelets, Selector: cluster.LabelUnrun + "=" + cluster.LabelUnrunValue,
		Registry: func(*corev1.Node) *http.Client { return toRegistry },
	})
}
