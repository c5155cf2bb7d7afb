//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
)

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

func whenAtRisk(o stage.Options) stage.Options {
	o.Policy = &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, PullFirst: &v1alpha1.PullFirst{Rollouts: v1alpha1.PullFirstWhenAtRisk}}
	return o
}

// pulledBeforeDeletions returns an error if any part of a download fell into a service's downtime.
func pulledBeforeDeletions(_ context.Context, r *release) error {
	all, err := r.outcomes()
	for service, o := range all {
		late := r.Own()
		late.Repo = service.name
		late.NotBefore = r.began.Add(o.firstDeletion)
		if n := r.Registry.Log().Count(late); n > 0 {
			err = errors.Join(err, fmt.Errorf("the nodes sent %d requests for %s after its first pod was deleted", n, service))
		}
	}
	return err
}

// team is the account of the pods, and the name of their pull secret. Pace has the stage's account.
const team = "team"

// hideImagesFromPace lets only the pods' pull secret get the images. The registry tells Pace that one is missing, as
// some do to hide private repositories, and that another is forbidden.
func hideImagesFromPace(ctx context.Context, r *release) error {
	r.Tokens.SetPasswords(team, stage.Password)
	if err := r.PullSecret(ctx, r.Name, team, r.Host.Name(), team, stage.Password); err != nil {
		return err
	}
	for repository, status := range map[string]int{queue().name: http.StatusNotFound, ledger().name: http.StatusForbidden} {
		hidden := registry.Failing(status)
		hidden.Repo = repository
		hidden.Identity = r.Name
		r.Host.Inject(hidden)
	}
	r.pullSecret = team
	return nil
}

func paceWasMisled(_ context.Context, r *release) error {
	if r.Registry.Log().Count(registry.Filter{Host: r.Host.Name(), Repo: queue().name, Status: http.StatusNotFound}) == 0 {
		return errors.New("the registry never told Pace that an image is missing, so the case proves nothing")
	}
	return nil
}

func privateRegistry() stage.Options {
	o := ampleQuota()
	o.Login = true
	o.Strict = true
	o.PullSecrets = []string{team}
	return o
}
