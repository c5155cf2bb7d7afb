//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/registry"
)

// rollBackMissingTag upgrades to a tag that does not exist, and rolls back when the nodes have failed to pull it. The services
// must not notice either.
func rollBackMissingTag(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	r, err := install(ctx, s, allServices()...)
	if err != nil {
		return err
	}
	if err := r.upgrade(ctx, missingTag); err != nil {
		return err
	}
	if _, err := r.awaitPodOfEach(ctx, "a replacement of each service to fail to pull", replacementFails); err != nil {
		return err
	}
	wordsErr := r.showWords(ctx, db())
	_, eventErr := r.awaitWords(ctx, []string{missingTag}, eventsOf(db(), "ReplacementFailing")...)
	if err := s.Helm(ctx, "rollback", releaseName, "--namespace", s.Name, "--wait").Tells(0); err != nil {
		return err
	}
	return errors.Join(wordsErr, eventErr, r.awaitClean(ctx), r.checkUndisturbed(r.services...), r.checkNoRestarts(ctx))
}

func replacementFails(p *corev1.Pod) bool {
	mark, marked := gate.DeletionOf(p)
	return marked && mark.State == v1alpha1.DeletionFailing
}

// checkNoRestarts returns an error if a container was restarted.
func (r *release) checkNoRestarts(ctx context.Context) error {
	pods, err := r.Pods(ctx, "")
	for _, p := range pods {
		for _, c := range append(p.Status.InitContainerStatuses, p.Status.ContainerStatuses...) {
			if c.RestartCount > 0 {
				err = errors.Join(err, fmt.Errorf("container %s of pod %s was restarted", c.Name, p.Name))
			}
		}
	}
	return err
}

func alwaysPullFirst() stage.Options {
	o := ampleQuota()
	o.Policy = &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstAlways}}
	return o
}

// pullFirstAlways upgrades while nothing is short. No part of a download may fall into a service's downtime.
func pullFirstAlways(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	r, err := install(ctx, s, queue(), ledger(), worker())
	if err != nil {
		return err
	}
	all, err := r.rollOut(ctx)
	if err != nil {
		return err
	}
	for service, o := range all {
		late := s.Own()
		late.Repo = service.name
		late.NotBefore = r.began.Add(o.firstDeletion)
		if n := s.Registry.Log().Count(late); n > 0 {
			err = errors.Join(err, fmt.Errorf("the nodes sent %d requests for %s after its first pod was deleted", n, service))
		}
	}
	return errors.Join(err, r.checkNoExtraPull(), r.awaitClean(ctx))
}

// team is the account of the pods, and the name of their pull secret. Pace has the stage's account.
const team = "team"

// pullPrivateImages upgrades to images that only the pods' pull secret can get. The registry tells Pace that one is missing, as
// some do to hide private repositories, and that another is forbidden.
func pullPrivateImages(ctx context.Context, s *stage.Stage, report *suite.Report) error {
	s.Tokens.SetPasswords(team, stage.Password)
	if err := s.PullSecret(ctx, s.Name, team, s.Host.Name(), team, stage.Password); err != nil {
		return err
	}
	for repository, status := range map[string]int{queue().name: http.StatusNotFound, ledger().name: http.StatusForbidden} {
		hidden := registry.Failing(status)
		hidden.Repo = repository
		hidden.Identity = s.Name
		s.Host.Inject(hidden)
	}
	r := &release{Stage: s, services: []service{queue(), ledger()}, registry: s.Host.Name(), pullSecret: team}
	if err := r.install(ctx); err != nil {
		return err
	}
	all, err := r.rollOut(ctx)
	if err != nil {
		return err
	}
	for _, service := range r.services {
		report.Note(service.name+"_done", seconds(all[service].done))
	}
	if s.Registry.Log().Count(registry.Filter{Host: s.Host.Name(), Repo: queue().name, Status: http.StatusNotFound}) == 0 {
		return errors.New("the registry never told Pace that an image is missing, so the case proves nothing")
	}
	return errors.Join(r.checkNoExtraPull(), r.awaitClean(ctx))
}

func privateRegistry() stage.Options {
	o := ampleQuota()
	o.Login = true
	o.Strict = true
	o.PullSecrets = []string{team}
	return o
}
