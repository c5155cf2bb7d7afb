//go:build linux

package silent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/cluster/images"
	"github.com/pullpace/pace/test/distribution"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// scene is a namespace with its own registry, so neither nodes nor Pace know anything from an earlier measurement.
type scene struct {
	*stage.Stage
	registry *distribution.Registry
	report   *suite.Report
	apps     []string
	// pullPolicy is that of all apps. Empty is the default.
	pullPolicy corev1.PullPolicy
	// version is the tag of the newest images.
	version int
}

// withoutPace plays in a namespace that is not opted in.
func withoutPace(ctx context.Context, lab *stage.Lab, r *suite.Report, play func(*scene) error) error {
	s := &scene{report: r, Stage: &stage.Stage{Lab: lab, Name: lab.Case + "-alone", Options: stage.Options{NoBudget: true, NotPaced: true}}}
	return s.run(ctx, play)
}

// withPace plays in a namespace that is opted in.
func withPace(ctx context.Context, lab *stage.Lab, r *suite.Report, play func(*scene) error) error {
	s := &scene{report: r, Stage: &stage.Stage{Lab: lab, Name: lab.Case + "-paced", Options: stage.Options{NoBudget: true}}}
	return s.run(ctx, play)
}

// run removes the scene even after a failure, because its pods would slow down the next measurement.
func (s *scene) run(ctx context.Context, play func(*scene) error) (err error) {
	name := s.Name + ".test"
	certificate, err := s.Registry.CA().Leaf(name)
	if err != nil {
		return err
	}
	s.registry, err = distribution.Start(ctx, distribution.Options{
		Name: name, Address: s.Cluster.HostAddress(), Certificate: certificate, LogsDir: s.Cluster.LogsDir(),
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.registry.Stop()) }()
	if err := errors.Join(s.Reach(name), s.Namespace(ctx, s.Name, !s.Options.NotPaced)); err != nil {
		return err
	}
	err = play(s)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
	defer cancel()
	return errors.Join(err, s.keepEvidence(ctx), s.ClearAway(ctx))
}

// keepEvidence saves the state of the scene and the controller's decisions beside the logs.
func (s *scene) keepEvidence(ctx context.Context) error {
	commands := []string{"get pods -o wide -n " + s.Name, "get events --sort-by=.metadata.creationTimestamp -n " + s.Name}
	var state strings.Builder
	if !s.Options.NotPaced {
		commands = append(commands, "pace status", "pace budget", "get pullbudgets -o yaml",
			"logs -n "+v1alpha1.Namespace+" -l app.kubernetes.io/name=pacer --tail=-1 --prefix")
		state.WriteString(s.Recorded(ctx, s.Name))
	}
	for _, command := range commands {
		fmt.Fprintln(&state, s.Kubectl(ctx, strings.Fields(command)...))
	}
	return os.WriteFile(filepath.Join(s.Cluster.LogsDir(), s.Name+"-state.txt"), []byte(state.String()), 0o600)
}

// deploy creates Deployments with the default rollout strategy and scheduling, and waits until they run.
func (s *scene) deploy(ctx context.Context, deployments int, pods int32) error {
	for i := range deployments {
		s.apps = append(s.apps, fmt.Sprintf("app-%d", i+1))
	}
	if err := s.pushNextVersion(ctx, smallLayer); err != nil {
		return err
	}
	for _, app := range s.apps {
		d := ground.Deployment(s.Name, app, s.image(app), pods)
		d.Spec.Strategy = appsv1.DeploymentStrategy{}
		d.Spec.Template.Spec.TopologySpreadConstraints = nil
		d.Spec.Template.Spec.Containers[0].ImagePullPolicy = s.pullPolicy
		if err := s.Create(ctx, d); err != nil {
			return err
		}
	}
	if err := s.Await(ctx, s.apps...); err != nil || s.Options.NotPaced {
		return err
	}
	return stage.Poll(ctx, "Pace to find the registry", func(ctx context.Context) (bool, string, error) {
		budget, err := s.budget(ctx)
		return len(budget.Status.Accounts) > 0, "its PullBudget has no account", err
	})
}

// budget returns the PullBudget of the scene's registry.
func (s *scene) budget(ctx context.Context) (v1alpha1.PullBudget, error) {
	var budgets v1alpha1.PullBudgetList
	if err := s.Client.List(ctx, &budgets); err != nil {
		return v1alpha1.PullBudget{}, err
	}
	for _, budget := range budgets.Items {
		if budget.Spec.Registry == s.registry.Host() {
			return budget, nil
		}
	}
	return v1alpha1.PullBudget{}, fmt.Errorf("there is no PullBudget for %s", s.registry.Host())
}

func (s *scene) image(app string) string {
	return fmt.Sprintf("%s/%s:%d", s.registry.Host(), app, s.version)
}

// pushNextVersion pushes an image for each app, with a layer of that many bytes that no node has.
func (s *scene) pushNextVersion(ctx context.Context, layer int64) error {
	s.version++
	for _, app := range s.apps {
		ref := s.image(app)
		image, err := s.Maker.Image(images.Spec{Name: ref, Layers: []images.Layer{{Name: ref, Size: layer}}})
		if err != nil {
			return err
		}
		if err := s.registry.Push(ctx, ref, image); err != nil {
			return err
		}
	}
	return nil
}

// release rolls out a new image to all apps at once.
func (s *scene) release(ctx context.Context, key string, layer int64) (result, error) {
	if err := s.pushNextVersion(ctx, layer); err != nil {
		return result{}, err
	}
	return s.measure(ctx, key, func(app string) string {
		return fmt.Sprintf(`{"spec":{"template":{"spec":{"containers":[{"name":"app","image":%q}]}}}}`, s.image(app))
	})
}

// result is the outcome of one change to all apps.
type result struct {
	distribution.Counts
	// last is the time until all Deployments were rolled out, and mean is the mean of their times.
	last, mean time.Duration
}

// measure patches all Deployments and waits until they are rolled out. It notes the figures under key, even if ctx
// ends first.
func (s *scene) measure(ctx context.Context, key string, patch func(app string) string) (result, error) {
	before, err := s.registry.Count()
	if err != nil {
		return result{}, err
	}
	began := time.Now()
	took := make([]time.Duration, len(s.apps))
	errs := make([]error, len(s.apps))
	var rollouts sync.WaitGroup
	for i, app := range s.apps {
		rollouts.Go(func() {
			d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: s.Name, Name: app}}
			errs[i] = s.Client.Patch(ctx, d, client.RawPatch(types.StrategicMergePatchType, []byte(patch(app))))
			if errs[i] == nil {
				errs[i] = s.Await(ctx, app)
			}
			took[i] = time.Since(began).Round(time.Second / 10)
		})
	}
	rollouts.Wait()
	after, err := s.registry.Count()
	out := result{Counts: after.Since(before), last: slices.Max(took)}
	for _, d := range took {
		out.mean += d / time.Duration(len(took))
	}
	err = errors.Join(append(errs, err)...)
	s.report.Note(key, fmt.Sprintf("[complete=%t last=%.1fs mean=%.1fs pulls=%d 429=%d 503=%d %s]",
		err == nil, out.last.Seconds(), out.mean.Seconds(), out.Pulls, out.Throttled, out.Unavailable, s.placement(ctx)))
	return out, err
}

// placement says how many pods are ready, and the most that one app has on one node. That is the price of fewer pulls.
func (s *scene) placement(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	pods, err := s.Pods(ctx, "")
	if err != nil {
		return err.Error()
	}
	var ready, fullest int
	together := map[[2]string]int{}
	for i := range pods {
		if p := &pods[i]; stage.Ready(p) && p.DeletionTimestamp == nil {
			key := [2]string{p.Labels["app"], p.Spec.NodeName}
			together[key]++
			ready++
			fullest = max(fullest, together[key])
		}
	}
	return fmt.Sprintf("ready=%d fullest=%d", ready, fullest)
}
