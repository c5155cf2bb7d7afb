//go:build linux

package pullfirst

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

//go:embed all:chart
var chart embed.FS

const (
	releaseName = "services"
	// oldImage comes from a registry without a limit, so that the installation leaves the stage's quota alone.
	oldImage = ground.Infra + "/services/app:1"
	// The stage's registry has newTag for every service, and missingTag for none.
	newTag     = "2"
	missingTag = "mistyped"
	// oldTag is for cases whose old pods pull from the stage's registry too.
	oldTag = "1"
)

// A release is the chart, installed on a stage.
type release struct {
	*stage.Stage
	services []service
	// pullSecret logs in to the stage's registry, which has the new images.
	pullSecret string
	// operatorConfig is the kubeconfig of the operator, if the case has one.
	operatorConfig string
	// flags are added to every Helm command from now on.
	flags  []string
	report *suite.Report
	// neighbour is another team's webhook, if the case has one.
	neighbour *stage.Webhook

	recorder *recorder
	// began is when the upgrade began.
	began time.Time
}

// install installs the chart with those services, and records its pods until ctx ends.
func install(ctx context.Context, s *stage.Stage, services ...service) (*release, error) {
	r := &release{Stage: s, services: services}
	return r, r.install(ctx)
}

func (r *release) install(ctx context.Context) error {
	if err := r.create(ctx); err != nil {
		return err
	}
	return recordOnceReady(ctx, r)
}

// create installs the chart, and does not wait.
func (r *release) create(ctx context.Context) error {
	if err := r.Push(ctx, oldImage); err != nil {
		return err
	}
	if err := errors.Join(push(newTag)(ctx, r), r.adoptVolumes()); err != nil {
		return err
	}
	return r.helm(ctx, "install")
}

func recordOnceReady(ctx context.Context, r *release) (err error) {
	for _, s := range r.services {
		wait := kubectl("rollout", "status", s.String())
		if r.operatorConfig != "" { // that command refuses OnDelete
			wait = kubectl("wait", s.String(), "--timeout=-1s", fmt.Sprint("--for=jsonpath={.status.readyReplicas}=", s.pods))
		}
		if err := wait(ctx, r); err != nil {
			return err
		}
	}
	r.recorder, err = record(ctx, r.Stage)
	return err
}

// adoptVolumes has the chart's PersistentVolumes removed with the case, because they are in no namespace.
func (r *release) adoptVolumes() (err error) {
	for _, n := range r.Cluster.Nodes() {
		err = errors.Join(err, r.Adopt(&corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: r.Name + "-" + n.Name()}}))
	}
	return err
}

// upgrade replaces the pods of every service, even if the tag is the same.
func (r *release) upgrade(ctx context.Context, tag string, flags ...string) error {
	r.began = time.Now()
	return r.helm(ctx, "upgrade", append(flags, "--set-string", "tag="+tag+",restart="+strconv.FormatInt(r.began.UnixNano(), 10))...)
}

// helm installs or upgrades the release.
func (r *release) helm(ctx context.Context, verb string, flags ...string) error {
	dir, err := os.MkdirTemp("", "pace-services-")
	if err != nil {
		return fmt.Errorf("writing the chart: %w", err)
	}
	defer os.RemoveAll(dir)
	if err := os.CopyFS(dir, chart); err != nil {
		return fmt.Errorf("writing the chart: %w", err)
	}
	args := []string{verb, releaseName, filepath.Join(dir, "chart"), "--namespace", r.Name, "--set", r.values()}
	return r.Helm(ctx, slices.Concat(args, r.flags, flags)...).Tells(0)
}

func (r *release) values() string {
	var names, nodes []string
	for _, s := range r.services {
		names = append(names, s.name)
	}
	for _, n := range r.Cluster.Nodes()[:db().pods] {
		nodes = append(nodes, n.Name())
	}
	return fmt.Sprintf("services={%s},nodes={%s},image=%s,sidecar=%s,registry=%s,pullSecret=%s",
		strings.Join(names, ","), strings.Join(nodes, ","), oldImage, stage.Unmetered, r.Host.Name(), r.pullSecret)
}

// spendQuota uses up the quota, as another cluster behind the same egress IP would. It returns after the stage's window.
func (r *release) spendQuota() { r.Host.Spend(r.Identity(), r.Options.Limit) }

// outcomes is what a rollout meant for each service.
type outcomes map[service]outcome

// outcomes returns what has happened since the upgrade began.
func (r *release) outcomes() (outcomes, error) {
	h, err := r.recorder.history()
	all := outcomes{}
	for _, s := range r.services {
		all[s] = h.outcome(s, r.began, time.Now())
	}
	return all, err
}

// await waits until the outcome of each of those services is reached, and returns the outcomes of all.
func (r *release) await(ctx context.Context, goal string, reached func(outcome) bool, services ...service) (all outcomes, err error) {
	err = stage.Poll(ctx, goal, func(context.Context) (bool, string, error) {
		if all, err = r.outcomes(); err != nil {
			return false, "", err
		}
		waiting := slices.DeleteFunc(slices.Clone(services), func(s service) bool { return reached(all[s]) })
		return len(waiting) == 0, fmt.Sprint("not yet: ", waiting), nil
	})
	return all, err
}

// awaitDone waits until all new pods are Ready.
func (r *release) awaitDone(ctx context.Context) (outcomes, error) {
	return r.await(ctx, "the rollouts in "+r.Name+" to end", func(o outcome) bool { return o.done > 0 }, r.services...)
}

// awaitDeletions waits until each of those services has lost an old pod. It returns an error if that is not so by the deadline.
func (r *release) awaitDeletions(ctx context.Context, deadline time.Time, services ...service) error {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	_, err := r.await(ctx, "old pods to be deleted", func(o outcome) bool { return o.firstDeletion > 0 }, services...)
	return err
}

// checkUndisturbed returns an error if one of those services has lost a pod, or was down.
func (r *release) checkUndisturbed(services ...service) error {
	all, err := r.outcomes()
	for _, s := range services {
		if o := all[s]; o.firstDeletion > 0 || o.down > 0 {
			err = errors.Join(err, fmt.Errorf("%s lost a pod %s after the upgrade began, and was down for %s", s, seconds(o.firstDeletion), seconds(o.down)))
		}
	}
	return err
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }
