//go:build linux

package peers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// In these cases the registry stays exhausted or down, and nodes do not ask Spegel. Only the printed fix can end the incident.

const incidentPods = 3

func diagnose(ctx context.Context, s *stage.Stage, target string) (d view.Diagnosis, err error) {
	out := s.Kubectl(ctx, "pace", "doctor", target, "-n", s.Name, "--replay=false", "-o", "json")
	if err := json.Unmarshal([]byte(out.Stdout), &d); err != nil {
		return d, fmt.Errorf("%w: %s", err, out)
	}
	return d, nil
}

// printedFix waits until so many pods fail, and returns what doctor prints for its fix of a kind.
func printedFix(ctx context.Context, s *stage.Stage, target, kind string, failing int) (string, error) {
	_, err := s.AwaitPods(ctx, "", "pulls to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inspect.PullFails) == failing })
	if err != nil {
		return "", err
	}
	d, err := diagnose(ctx, s, target)
	if err != nil {
		return "", err
	}
	i := slices.IndexFunc(d.Fixes, func(f view.Fix) bool { return f.Kind == kind })
	if i < 0 {
		return "", fmt.Errorf("doctor offers no fix %s: %+v", kind, d)
	}
	out := s.Kubectl(ctx, "pace", "doctor", target, "-n", s.Name, "--fix", fmt.Sprint(d.Fixes[i].Number), "--dry-run")
	return out.Stdout, out.Tells(0)
}

func paste(ctx context.Context, s *stage.Stage, fix string, variables ...string) error {
	sh := exec.CommandContext(ctx, "sh", "-ec", fix)
	sh.Env = append(s.Command(ctx).Env, variables...)
	if out, err := sh.CombinedOutput(); err != nil {
		return fmt.Errorf("pasting\n%s%w: %s", fix, err, out)
	}
	return nil
}

func fixByCredentials(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	host := s.Name + ".login.test"
	tokens, err := s.AddToken(registry.TokenConfig{Host: host, Accounts: map[string]string{"kim": stage.Password}})
	if err != nil {
		return err
	}
	config := registry.DockerHub(tokens, 0, 100, time.Hour)
	config.Name = host
	config.Aliases = nil
	config.Denial = registry.Denial{Status: 429} // from another host, the text of Docker Hub would mean that a cache is anonymous
	if s.Host, err = s.AddHost(config); err != nil {
		return err
	}
	if err := errors.Join(setHostsFiles(s, ""), s.Deploy(ctx, "app", incidentPods)); err != nil {
		return err
	}
	fix, err := printedFix(ctx, s, "deploy/app", doctor.MakeSecret, incidentPods)
	if err != nil {
		return err
	}
	suffix := strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(host))
	if err := paste(ctx, s, fix, "USER_"+suffix+"=kim", "TOKEN_"+suffix+"="+stage.Password); err != nil {
		return err
	}
	return s.Await(ctx, "app")
}

// fixByPinning restarts a DaemonSet with the tag latest while its registry is down.
func fixByPinning(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	image := s.Host.Name() + "/agent:latest"
	like := ground.Deployment(s.Name, "agent", image, 1)
	set := &appsv1.DaemonSet{ObjectMeta: like.ObjectMeta, Spec: appsv1.DaemonSetSpec{Selector: like.Spec.Selector, Template: like.Spec.Template}}
	set.Spec.Template.Spec.TopologySpreadConstraints = nil
	if err := errors.Join(setHostsFiles(s, ""), s.Push(ctx, image), s.Client.Create(ctx, set)); err != nil {
		return err
	}
	rolledOut := func() error { return s.Kubectl(ctx, "rollout", "status", "ds/agent", "-n", s.Name).Tells(0) }
	if err := rolledOut(); err != nil {
		return err
	}
	// Once the pods are gone, only the nodes' lists of images have the digest.
	if err := s.Says(ctx, 0, []string{image}, "get", "nodes", "-o", "jsonpath={..images}"); err != nil {
		return err
	}
	s.Host.Inject(registry.Fault{Answer: &registry.Denial{Status: 503}})
	if err := s.Kubectl(ctx, "delete", "pods", "--all", "-n", s.Name).Tells(0); err != nil {
		return err
	}
	fix, err := printedFix(ctx, s, "ds/agent", doctor.Pin, nodes)
	if err != nil {
		return err
	}
	if err := paste(ctx, s, fix); err != nil {
		return err
	}
	return errors.Join(rolledOut(), s.Kubectl(ctx, "get", "ds/agent", "-n", s.Name, "-o", "wide").Tells(0, image+"@sha256:"))
}

// fixByMirror leaves the cache a quota of one pull, at its own address, for three nodes.
func fixByMirror(ctx context.Context, s *stage.Stage, _ *suite.Report) (err error) {
	// From another host, the text of Docker Hub would mean that this registry is a cache already.
	lift := s.Host.Inject(registry.Refusing(registry.Denial{Status: 429}, registry.ManifestGET))
	if err := errors.Join(setHostsFiles(s, ""), s.Deploy(ctx, "app", incidentPods)); err != nil {
		return err
	}
	fix, err := printedFix(ctx, s, "deploy/app", doctor.Mirror, incidentPods)
	lift()
	if err != nil {
		return err
	}
	cache, err := startCache(ctx, s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, cache.Stop()) }()
	if err := setHostsFiles(s, strings.ReplaceAll(fix, "MIRROR", cache.Host())); err != nil {
		return err
	}
	return errors.Join(s.Await(ctx, "app"), s.CheckCharged(0))
}
