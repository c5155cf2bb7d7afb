//go:build linux

package lost

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

const (
	unprotected  = "plain"
	podsOfEach   = 4
	nodesAtFirst = 2
	// protectedWindow is above the ten minutes for which Pace packs pods that it cannot evict.
	protectedWindow = 12 * time.Minute
)

// protections returns a pod template's edit for each kind of protection, by the name of its Deployment.
func protections() map[string]func(*corev1.PodTemplateSpec) {
	annotated := func(name, value string) func(*corev1.PodTemplateSpec) {
		return func(t *corev1.PodTemplateSpec) { t.Annotations = map[string]string{name: value} }
	}
	mounting := func(source corev1.VolumeSource) func(*corev1.PodTemplateSpec) {
		return func(t *corev1.PodTemplateSpec) {
			t.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: source}}
			t.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: "/data"}}
		}
	}
	return map[string]func(*corev1.PodTemplateSpec){
		"karpenter":   annotated("karpenter.sh/do-not-disrupt", "true"),
		"autoscaler":  annotated("cluster-autoscaler.kubernetes.io/safe-to-evict", "false"),
		"descheduler": annotated("descheduler.alpha.kubernetes.io/prefer-no-eviction", "true"),
		"empty-dir":   mounting(corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}),
		"host-path":   mounting(corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/var/lib/protected", Type: new(corev1.HostPathDirectoryOrCreate)}}),
	}
}

// protectedStay starts a Deployment with each kind of protection, and one without, on two nodes each. When the quota is
// back, only the pods of the last one move.
func protectedStay(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	before, err := startConcentrated(ctx, s)
	if err != nil {
		return err
	}
	s.Host.SetLimit(0, 10*s.Options.Limit)
	began := time.Now()
	_, err = s.AwaitPods(ctx, unprotected, "the unprotected pods to have a node each", func(pods []corev1.Pod) bool {
		return len(podsByNode(pods)) == podsOfEach
	})
	if err != nil {
		return err
	}
	r.Note("spread_after", time.Since(began).Round(time.Second))
	// The protected workloads had their chance in the same looks. They get one more.
	if err := stage.Pass(ctx, engine.MovesEvery); err != nil {
		return err
	}
	after, err := s.Pods(ctx, "")
	if err != nil {
		return err
	}
	running := map[types.UID]bool{}
	for i := range after {
		running[after[i].UID] = ready(&after[i])
	}
	for _, p := range before {
		if p.Labels["app"] != unprotected && !running[p.UID] {
			err = errors.Join(err, fmt.Errorf("the protected pod %s no longer runs", p.Name))
		}
	}
	return errors.Join(err, checkNamedAsProtected(ctx, s),
		s.Says(ctx, 0, []string{"pod/" + unprotected + "-"}, "get", "events", "-n", s.Name, "--field-selector", "reason="+string(v1alpha1.EvictedToRebalance)),
		s.Says(ctx, 0, []string{"Pace does not evict pods that have a do-not-evict annotation or local storage"}, "pace", "status", "-o", "wide"),
	)
}

// startConcentrated creates the Deployments while the quota pays for two nodes of each, and returns their pods.
func startConcentrated(ctx context.Context, s *stage.Stage) ([]corev1.Pod, error) {
	edits := protections()
	edits[unprotected] = func(*corev1.PodTemplateSpec) {}
	var deployments []client.Object
	for name, edit := range edits {
		d, err := s.Deployment(ctx, name, podsOfEach)
		if err != nil {
			return nil, err
		}
		d.Spec.Template.Spec.TopologySpreadConstraints = nil
		edit(&d.Spec.Template)
		deployments = append(deployments, d)
	}
	s.Host.Spend(s.Identity(), s.Options.Limit-int64(nodesAtFirst*len(edits)))
	// Pace learns of that with its next probe. While the account is paused, no pod starts on the old reading.
	if err := s.Pause(ctx); err != nil {
		return nil, err
	}
	for _, d := range deployments {
		if err := s.Client.Create(ctx, d); err != nil {
			return nil, err
		}
	}
	if _, err := s.AwaitPods(ctx, "", "all pods to wait", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Held) == podsOfEach*len(edits) }); err != nil {
		return nil, err
	}
	if err := s.AwaitAccount(ctx, "Pace to know what is left", func(a v1alpha1.AccountStatus) bool { return a.Remaining < s.Options.Limit }); err != nil {
		return nil, err
	}
	if err := s.Resume(ctx); err != nil {
		return nil, err
	}
	pods, err := s.AwaitPods(ctx, "", "all pods to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, ready) == podsOfEach*len(edits) })
	for name := range edits {
		own := slices.DeleteFunc(slices.Clone(pods), func(p corev1.Pod) bool { return p.Labels["app"] != name })
		if standing := podsByNode(own); len(standing) == podsOfEach {
			err = errors.Join(err, fmt.Errorf("%s is spread already, so the case shows nothing: %v", name, standing))
		}
	}
	return pods, err
}

// checkNamedAsProtected returns an error unless the status of the PullBudget names exactly the protected workloads.
func checkNamedAsProtected(ctx context.Context, s *stage.Stage) error {
	return stage.Poll(ctx, "the status to name the protected workloads", func(ctx context.Context) (bool, string, error) {
		var budget v1alpha1.PullBudget
		if err := s.Client.Get(ctx, client.ObjectKey{Name: s.Name}, &budget); err != nil || budget.Status.Crowded == nil {
			return false, "no workload is concentrated", err
		}
		var names []string
		for _, w := range budget.Status.Crowded.Worst {
			if w.Protected {
				names = append(names, strings.TrimPrefix(w.Workload, "Deployment/"+s.Name+"/"))
			}
		}
		slices.Sort(names)
		return slices.Equal(names, slices.Sorted(maps.Keys(protections()))), fmt.Sprint(names), nil
	})
}
