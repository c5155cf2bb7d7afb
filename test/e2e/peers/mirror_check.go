//go:build linux

package peers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/distribution"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// wrongNode is the node whose runtime is configured to go straight to the registry.
const wrongNode = "node-3"

func misconfigure(s *stage.Stage) error {
	return s.Cluster.Node(wrongNode).SetHostsFile(s.Host.Name(), fmt.Sprintf("server = %q\n", "https://"+s.Host.Name()))
}

// checkMirror runs the test with new images. It must name exactly the bypassing nodes, keep to the cost that it states, and
// leave no pod.
func checkMirror(ctx context.Context, s *stage.Stage, round string, bypassing []string, flags ...string) (result view.MirrorCheck, err error) {
	args := append([]string{"pace", "check", "mirror", "-n", s.Name, "-o", "json"}, flags...)
	for _, app := range []string{round + "-a", round + "-b"} {
		if err := s.Push(ctx, s.Image(app), "linux/amd64", "linux/arm64"); err != nil {
			return result, err
		}
		args = append(args, "--image", s.Image(app))
	}
	before := s.Registry.Log().Charged(registry.Filter{Host: s.Host.Name()})
	out := s.Kubectl(ctx, args...)
	if err := json.Unmarshal([]byte(out.Stdout), &result); err != nil {
		return result, fmt.Errorf("%w: %s", err, out)
	}
	used := s.Registry.Log().Charged(registry.Filter{Host: s.Host.Name()}) - before
	if !slices.Equal(result.Names(), bypassing) || used > int64(result.MaxPulls) || strings.Contains(out.Stdout, view.MirrorUnknown) {
		return result, fmt.Errorf("the test used %d pulls; want it to name %v and to clear the others: %s", used, bypassing, out)
	}
	code := 0
	if len(bypassing) > 0 {
		code = 3
	}
	return result, errors.Join(out.Tells(code, fmt.Sprintf("uses up to %d pulls", result.MaxPulls)), checkNoTestPod(ctx, s))
}

func isTestPod(p *corev1.Pod) bool { return strings.HasPrefix(p.Name, "pace-mirror-test-") }

func checkNoTestPod(ctx context.Context, s *stage.Stage) error {
	pods, err := s.Pods(ctx, "")
	if n := stage.Count(pods, isTestPod); n > 0 {
		return fmt.Errorf("%d test pods are left", n)
	}
	return err
}

// spegelChecked tests the real Spegel, first with all nodes in order and then with one that bypasses it.
func spegelChecked(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	if _, err := checkMirror(ctx, s, "right", nil); err != nil {
		return err
	}
	if err := misconfigure(s); err != nil {
		return err
	}
	if _, err := checkMirror(ctx, s, "wrong", []string{"node/" + wrongNode}); err != nil {
		return err
	}
	// The test's free and failed pulls must not make the controller distrust the account.
	var account v1alpha1.AccountStatus
	ended := time.Now()
	err := s.AwaitAccount(ctx, "a probe after the test", func(a v1alpha1.AccountStatus) bool {
		account = a
		return a.SentAt.After(ended)
	})
	if err == nil && (account.Grade != "OK" || account.OpenFor() != "") {
		return fmt.Errorf("the test disturbed the controller: %+v", account)
	}
	return err
}

// checkInterrupted interrupts the test while its pod waits for the registry.
func checkInterrupted(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	delayImages(s, 1, time.Minute)
	running, interrupt := context.WithCancel(ctx)
	defer interrupt()
	ended := make(chan ground.Result, 1)
	go func() {
		ended <- s.Kubectl(running, "pace", "check", "mirror", "-n", s.Name, "--image", s.Image("probe"))
	}()
	if _, err := s.AwaitPods(ctx, "", "a test pod", func(pods []corev1.Pod) bool { return stage.Count(pods, isTestPod) > 0 }); err != nil {
		return err
	}
	interrupt()
	return errors.Join((<-ended).Tells(4, "interrupted"), checkNoTestPod(ctx, s))
}

// spegelObserved lets doctor judge by Spegel's real metrics, without any test pull.
func spegelObserved(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	// Here Spegel is a process of the node. These pods only show its port where its chart would.
	image := ground.Infra + "/spegel:1"
	agents := ground.Deployment(s.Name, "spegel", image, 1)
	agents.Spec.Template.Spec.HostNetwork = true
	agents.Spec.Template.Spec.Containers[0].Ports = []corev1.ContainerPort{{Name: "metrics", ContainerPort: 9090}}
	if err := errors.Join(s.Push(ctx, image), s.Create(ctx, agents), misconfigure(s)); err != nil {
		return err
	}
	if err := spread(ctx, s, "spegel"); err != nil {
		return err
	}
	if err := s.Deploy(ctx, "app", 1); err != nil {
		return err
	}
	if err := spread(ctx, s, "app"); err != nil {
		return err
	}
	d, err := diagnose(ctx, s, "deploy/app")
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(d.Findings, func(f view.Finding) bool {
		return f.Check == doctor.CheckMirrorInUse && slices.Equal(f.Objects, []string{wrongNode})
	}) {
		return fmt.Errorf("doctor does not name %s alone: %+v", wrongNode, d)
	}
	if d, err = diagnose(ctx, s, "deploy/spegel"); err == nil && !slices.Contains(d.Clear, doctor.CheckMirrorInUse) {
		return fmt.Errorf("doctor does not pass a workload that all nodes pulled through Spegel: %+v", d)
	}
	return err
}

// startCache starts Distribution as a pull-through cache of the stage's registry.
func startCache(ctx context.Context, s *stage.Stage) (*distribution.Registry, error) {
	name := s.Name + ".cache.test"
	certificate, err := s.Registry.CA().Leaf(name)
	if err := errors.Join(err, s.Reach(name)); err != nil {
		return nil, err
	}
	return distribution.Start(ctx, distribution.Options{
		Name: name, Address: s.Cluster.HostAddress(), Certificate: certificate, LogsDir: s.Cluster.LogsDir(),
		Upstream: s.Host.Name(), UpstreamCA: s.Registry.CA().PEM(),
	})
}

func setHostsFiles(s *stage.Stage, content string) (err error) {
	for _, n := range s.Cluster.Nodes() {
		err = errors.Join(err, n.SetHostsFile(s.Host.Name(), content))
	}
	return err
}

// cacheChecked tests a real pull-through cache in a pool with one wrong node, and again after that node got the printed
// configuration.
func cacheChecked(ctx context.Context, s *stage.Stage, _ *suite.Report) (err error) {
	cache, err := startCache(ctx, s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cache.Stop()) }()
	const label = "example.com/pool"
	err = errors.Join(
		setHostsFiles(s, fmt.Sprintf("[host.%q]\n", "https://"+cache.Host())),
		misconfigure(s),
		s.LabelNodes(ctx, label, "cached", "node-1", "node-2", wrongNode),
		s.Kubectl(ctx, "patch", "pullbudget", s.Name, "--type=merge", "-p", fmt.Sprintf(`{"spec":{"peers":"Never","mirrors":[%q]}}`, cache.Host())).Tells(0),
	)
	if err != nil {
		return err
	}
	result, err := checkMirror(ctx, s, "wrong", []string{"node/" + wrongNode}, "cached", "--pool-label", label)
	if err != nil {
		return err
	}
	if err := s.Cluster.Node(wrongNode).SetHostsFile(s.Host.Name(), result.Configuration); err != nil {
		return err
	}
	_, err = checkMirror(ctx, s, "right", nil, "cached", "--pool-label", label)
	return err
}
