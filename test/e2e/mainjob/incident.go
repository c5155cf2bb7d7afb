//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/registry/dialect"
	"github.com/pullpace/pace/test/registry/limit"
)

// incidentEndsWithin is how long after the installation the last refused pod may start.
const incidentEndsWithin = time.Minute

// servicePods is how many pods each service has. Two nodes have its image, and two were refused.
const servicePods = 2 * stage.Nodes

// anIncident is a stage where two nodes can pull each image of three services, and no further node.
var anIncident = stage.Options{NoBudget: true, Limit: 6, Window: anHour}

// newcomer is somebody who meets Pace for the first time, and writes no PullBudget.
type newcomer struct {
	*stage.Stage
	report *suite.Report
	// authority is a file with the certificate authority of all registries.
	authority string
}

// asNewcomer lets a newcomer play on a cluster without Pace. Then it removes Pace, and fails if more is left than the
// CRDs and the policy.
func asNewcomer(ctx context.Context, s *stage.Stage, r *suite.Report, play func(n newcomer) error) error {
	n := newcomer{s, r, filepath.Join(s.Cluster.LogsDir(), s.Name+".pem")}
	if err := os.WriteFile(n.authority, s.Registry.CA().PEM(), 0o600); err != nil {
		return fmt.Errorf("writing the registry's authority: %w", err)
	}
	if err := play(n); err != nil {
		return fmt.Errorf("%w\n%s\n%s", err, s.Kubectl(ctx, "pace", "status", "-n", s.Name), s.Kubectl(ctx, "pace", "budget"))
	}
	later := "pullbudget/" + s.Name + "-later.hub.test"
	for _, flag := range []string{"--dry-run", "--now"} {
		if err := s.Kubectl(ctx, "pace", "uninstall", flag).Tells(0, later); err != nil {
			return err
		}
	}
	soon, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	return s.NothingLeft(soon, func(f stage.Finding) bool {
		return stage.KeptCRDs(f) && f.Kind != "PullBudget"
	})
}

// install installs or upgrades Pace with today's plugin.
func (n newcomer) install(ctx context.Context, flags []string, words ...string) error {
	return n.Kubectl(ctx, append([]string{"pace", "install", "--image", n.Ground.Image(), "--ca-bundle", n.authority}, flags...)...).Tells(0, words...)
}

// incident installs Pace with one command while a registry refuses half of all pods. All pods must start, also those of
// a registry that comes later. A rollout from a registry that is new to the cluster must be paced from its first pod.
func incident(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return asNewcomer(ctx, s, r, func(n newcomer) error {
		err := n.endIncident(ctx, func() error {
			budget := "pullbudget/" + s.Host.Name()
			if err := n.install(ctx, []string{"--enforce", "--dry-run"}, "would create", budget); err != nil {
				return err
			}
			return n.install(ctx, []string{"--enforce"}, budget)
		})
		if err != nil {
			return err
		}
		return errors.Join(n.rollOutFromNewRegistry(ctx, "shop"), n.useLaterRegistry(ctx))
	})
}

// incidentWithHelm is the same incident, with one command of Helm.
func incidentWithHelm(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	chart, err := writeChart()
	defer os.RemoveAll(chart)
	if err != nil {
		return err
	}
	return asNewcomer(ctx, s, r, func(n newcomer) error {
		install := func() error {
			return s.Helm(ctx, "install", "pace", chart, "--namespace", v1alpha1.Namespace, "--create-namespace", "--wait", "--timeout", "3m",
				"--set", "policy.mode=Enforce", "--set", "image="+s.Ground.Image(), "--set-file", "egress.authorities="+n.authority).Tells(0, "in Enforce mode")
		}
		if err := n.endIncident(ctx, install); err != nil {
			return err
		}
		return n.useLaterRegistry(ctx)
	})
}

// endIncident has half of all pods refused, and then installs Pace. All pods must start in time.
func (n newcomer) endIncident(ctx context.Context, install func() error) error {
	services := []string{"shop", "cart", "mail"}
	for _, app := range services {
		if err := errors.Join(deployAnywhere(ctx, n.Stage, app, stage.Nodes/2), n.Await(ctx, app)); err != nil {
			return err
		}
	}
	if err := n.Kubectl(ctx, "scale", "deploy", "--all", "-n", n.Name, fmt.Sprint("--replicas=", servicePods)).Tells(0); err != nil {
		return err
	}
	// The scheduler spreads pods about evenly, so a third at least lands on the nodes without the image.
	pods, err := n.AwaitPods(ctx, "", "about half of all pods to be refused", func(pods []corev1.Pod) bool {
		refused := stage.Count(pods, inspect.PullFails)
		return refused+stage.Count(pods, stage.Ready) == len(services)*servicePods && refused >= len(pods)/3
	})
	if err != nil {
		return err
	}
	n.report.Note("refused", stage.Count(pods, inspect.PullFails))
	began := time.Now()
	if err := install(); err != nil {
		return err
	}
	n.report.Note("install", time.Since(began).Round(time.Second))
	return n.awaitInTime(ctx, n.Stage, "then", services...)
}

// awaitInTime waits for Deployments as long as an incident may take, and notes how long that was.
func (n newcomer) awaitInTime(ctx context.Context, s *stage.Stage, note string, apps ...string) error {
	began := time.Now()
	soon, cancel := context.WithTimeout(ctx, incidentEndsWithin)
	defer cancel()
	err := s.Await(soon, apps...)
	n.report.Note(note, time.Since(began).Round(time.Second))
	return err
}

// deployAnywhere creates a Deployment whose pods prefer different nodes, and may share one.
func deployAnywhere(ctx context.Context, s *stage.Stage, app string, replicas int32) error {
	d, err := s.Deployment(ctx, app, replicas)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.TopologySpreadConstraints[0].WhenUnsatisfiable = corev1.ScheduleAnyway
	return s.Create(ctx, d)
}

// useLaterRegistry starts 24 pods at once in a new namespace, from a new registry that allows two pulls. Nobody has had
// an answer from there, so the first pods start unpaced and some are refused. All must start in time.
func (n newcomer) useLaterRegistry(ctx context.Context) error {
	later, err := n.New(ctx, n.Name+"-later", stage.Options{NoBudget: true, Limit: 2, Window: anHour})
	if err != nil {
		return err
	}
	if err := errors.Join(deployAnywhere(ctx, later, "late", 3*servicePods), n.awaitInTime(ctx, later, "later", "late")); err != nil {
		return fmt.Errorf("%w\n%s", err, n.Kubectl(ctx, "get", "pods", "-n", later.Name, "-o", "wide"))
	}
	n.report.Note("later_429", later.Throttled(time.Time{}))
	return later.Clear(ctx)
}

// rollOutFromNewRegistry rolls a service out from a registry that allows two pulls and that no pod has used before. None
// may be refused. A rollout keeps its eight pods in pairs, so two nodes have to wait for the next window.
func (n newcomer) rollOutFromNewRegistry(ctx context.Context, app string) error {
	host := n.Name + "-new.hub.test"
	if _, err := n.AddHost(registry.HostConfig{Name: host, Dialect: dialect.DockerHub, Denial: registry.HubDenial(), Limiters: []registry.Limiter{{
		Spec: limit.Spec{Kind: limit.RollingLog, Limit: 2, Window: 2 * stage.Window}, Per: registry.PerEgressIP, Counts: registry.CountsManifestGET,
	}}}); err != nil {
		return err
	}
	image := host + "/" + app + ":2"
	if err := n.Push(ctx, image); err != nil {
		return err
	}
	out := n.Kubectl(ctx, "pace", "rollout", "deploy/"+app, "-n", n.Name, "--image", "app="+image, "--max-wait", "2m")
	n.report.Note("rollout", out.Took.Round(time.Second))
	if refused := n.Registry.Log().Throttled(registry.Filter{Host: host, UserAgent: stage.Runtime}); refused > 0 {
		return fmt.Errorf("%s refused %d pulls of the first rollout, want none: %s", host, refused, out)
	}
	return out.Tells(0)
}
