//go:build linux

package ordinary

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// In these cases each pod of a workload has a copy of some data. The first pod takes the last pull, and then the workload grows.
const (
	database = "db"
	members  = 3
)

// A databaseKind creates the workload with one pod, and returns its name for kubectl.
type databaseKind func(context.Context, *stage.Stage) (string, error)

func plainSet(ctx context.Context, s *stage.Stage) (string, error) { return createSet(ctx, s) }

// setWithClaims binds each pod's volume to the node that the pod first gets, so a shared node would be for good.
func setWithClaims(ctx context.Context, s *stage.Stage) (string, error) {
	claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data"}, Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, StorageClassName: &s.Name,
		Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Mi")}},
	}}
	if err := addLocalVolumes(ctx, s, claim.Spec); err != nil {
		return "", err
	}
	return createSet(ctx, s, claim)
}

func deploymentWithHostPath(ctx context.Context, s *stage.Stage) (string, error) {
	return "deployment/" + database, deploy(ctx, s, database, 1, withHostPath)
}

func createSet(ctx context.Context, s *stage.Stage, claims ...corev1.PersistentVolumeClaim) (string, error) {
	d, err := s.Deployment(ctx, database, 1)
	if err != nil {
		return "", err
	}
	d.Spec.Template.Spec.TopologySpreadConstraints = nil
	return "statefulset/" + database, s.Client.Create(ctx, &appsv1.StatefulSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.StatefulSetSpec{
		Replicas: d.Spec.Replicas, Selector: d.Spec.Selector, Template: d.Spec.Template, VolumeClaimTemplates: claims,
	}})
}

// addLocalVolumes gives each node enough volumes for all members, so that the volumes do not force the pods apart.
func addLocalVolumes(ctx context.Context, s *stage.Stage, claim corev1.PersistentVolumeClaimSpec) error {
	err := s.Client.Create(ctx, &storagev1.StorageClass{
		ObjectMeta:  metav1.ObjectMeta{Name: *claim.StorageClassName},
		Provisioner: "kubernetes.io/no-provisioner", VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer),
	})
	for _, node := range s.Cluster.Nodes() {
		here := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{node.Name()}}
		onlyHere := &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{here}}}}
		for _, name := range serviceNames(s.Name+"-"+node.Name(), members) {
			err = errors.Join(err, s.Client.Create(ctx, &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PersistentVolumeSpec{
				Capacity: claim.Resources.Requests, AccessModes: claim.AccessModes, StorageClassName: *claim.StorageClassName,
				PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/tmp"}},
				NodeAffinity:           &corev1.VolumeNodeAffinity{Required: onlyHere},
			}}))
		}
	}
	return err
}

// growsApart shows that new members wait for the registry, although they could start at once beside the first.
func (kind databaseKind) growsApart(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	if err := kind.grow(ctx, s); err != nil {
		return err
	}
	// Pace holds no pod of a StatefulSet, because it may replace a lost one. Such a pod waits in the kubelet's back-off.
	waits := func(p *corev1.Pod) bool { return stage.HeldReason(p) == core.WaitingForBudget || inspect.PullFails(p) }
	_, err := s.AwaitPods(ctx, database, "a new member to wait for quota, or all to be ready", func(pods []corev1.Pod) bool {
		return stage.Count(pods, waits) > 0 || stage.Count(pods, stage.Ready) == members
	})
	if err != nil {
		return err
	}
	s.Host.SetLimit(0, 10*s.Options.Limit)
	pods, err := s.AwaitPods(ctx, database, "all members to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == members })
	if err != nil {
		return err
	}
	r.Note("pods", stage.ReadyByNode(pods))
	if stage.ReadyNodes(pods) == 1 {
		return fmt.Errorf("all %d members run on %s", members, pods[0].Spec.NodeName)
	}
	return nil
}

// growsApartLikeItsTwin also shows that the wait is not Pace's: left alone, the second member goes to another node, and is throttled.
func (kind databaseKind) growsApartLikeItsTwin(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	unpaced := s.Options
	unpaced.NotPaced = true
	unpaced.NoBudget = true
	control, err := s.New(ctx, s.Name+"-alone", unpaced)
	if err != nil {
		return err
	}
	if err := kind.grow(ctx, control); err != nil {
		return err
	}
	if err := kind.growsApart(ctx, s, r); err != nil {
		return err
	}
	return stage.Poll(ctx, "a member to be throttled without Pace", func(context.Context) (bool, string, error) {
		return control.Throttled(time.Time{}) > 0, "none is", nil
	})
}

// grow starts the first member, and scales the workload up once that is ready.
func (kind databaseKind) grow(ctx context.Context, s *stage.Stage) error {
	name, err := kind(ctx, s)
	if err != nil {
		return err
	}
	if _, err := s.AwaitPods(ctx, database, "the first member to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == 1 }); err != nil {
		return err
	}
	return s.Kubectl(ctx, "scale", name, fmt.Sprint("--replicas=", members), "-n", s.Name).Tells(0)
}
