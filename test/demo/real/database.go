//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/pullpace/pace/test/demo/scene"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

const (
	// vendor is the registry of the databases. It has no limit.
	vendor   = "vendor.test"
	database = "db"
	// lookEvery is the precision of the measured downtime.
	lookEvery = 100 * time.Millisecond
)

func databaseImage(account string) string { return vendor + "/" + account + "/" + database + ":2" }

// upgradeDatabases gives each team a database, and changes the image of both while their registry is down.
func (d *demo) upgradeDatabases(ctx context.Context, db *scene.Database) (played scene.Upgrades, err error) {
	d.out.Say("\n4. %s", db.Story())
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	host, err := d.ground.AddHost(registry.HostConfig{Name: vendor})
	if err != nil {
		return played, err
	}
	if err := d.addDatabases(ctx); err != nil {
		return played, err
	}
	time.AfterFunc(db.Outage, host.Inject(registry.Failing(http.StatusServiceUnavailable)))
	states := func() string {
		return fmt.Sprintf("without Pace: %s; with Pace: %s", d.databaseState(ctx, accountAlone), d.databaseState(ctx, accountPaced))
	}
	err = d.out.While(states, func() error {
		group, ctx := errgroup.WithContext(ctx)
		for account, upgrade := range map[string]*scene.Upgrade{accountAlone: &played.Alone, accountPaced: &played.Paced} {
			group.Go(func() (err error) {
				*upgrade, err = d.upgradeDatabase(ctx, account)
				return err
			})
		}
		return group.Wait()
	})
	return played, err
}

// addDatabases starts the databases of both teams, and tells Pace the CA of their registry.
func (d *demo) addDatabases(ctx context.Context) error {
	budget := fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata: {name: vendor}
spec:
  registry: %s
  probe: {repository: "%s/%s:2", caBundle: %q}
`, vendor, accountPaced, database, d.ground.Registry.CA().PEM())
	err := errors.Join(d.addDatabase(ctx, accountAlone), d.addDatabase(ctx, accountPaced), d.ground.Apply(ctx, budget))
	if err != nil {
		return err
	}
	for _, account := range []string{accountAlone, accountPaced} {
		if err := d.ground.Kubectl(ctx, "rollout", "status", "sts/"+database, "-n", account).Tells(0); err != nil {
			return err
		}
	}
	return nil
}

func (d *demo) addDatabase(ctx context.Context, account string) error {
	if err := d.ground.Push(ctx, databaseImage(account)); err != nil {
		return err
	}
	pods := ground.Deployment(account, database, firstImage, 1).Spec
	pods.Template.Spec.TopologySpreadConstraints = nil
	set := &appsv1.StatefulSet{
		ObjectMeta: metav1.ObjectMeta{Name: database},
		Spec:       appsv1.StatefulSetSpec{Selector: pods.Selector, Template: pods.Template},
	}
	if _, err := d.ground.Cluster.Client().AppsV1().StatefulSets(account).Create(ctx, set, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("creating the database of %q: %w", account, err)
	}
	return nil
}

// upgradeDatabase changes the image of a team's database, and measures until its new pod is Ready.
func (d *demo) upgradeDatabase(ctx context.Context, account string) (upgrade scene.Upgrade, err error) {
	began := time.Now()
	if err := d.ground.Kubectl(ctx, "set", "image", "sts/"+database, "app="+databaseImage(account), "-n", account).Tells(0); err != nil {
		return upgrade, err
	}
	lastUp := began
	err = wait.PollUntilContextCancel(ctx, lookEvery, true, func(ctx context.Context) (bool, error) {
		pods, err := d.databasePods(ctx, account)
		if err != nil {
			return false, nil // the API server is busy
		}
		if ready(pods, firstImage) > 0 {
			lastUp = time.Now()
		}
		return ready(pods, vendor) > 0, nil
	})
	if err != nil {
		return upgrade, fmt.Errorf("waiting for the database of %q: %w", account, err)
	}
	return scene.Upgrade{Down: time.Since(lastUp), Took: time.Since(began)}, nil
}

// databaseState says which version of a team's database is Ready.
func (d *demo) databaseState(ctx context.Context, account string) string {
	pods, err := d.databasePods(ctx, account)
	switch {
	case err != nil:
		return "the API server is busy"
	case ready(pods, firstImage) > 0:
		return "the old pod still runs"
	case ready(pods, vendor) > 0:
		return "the new pod runs"
	}
	return "the database is down"
}

// databasePods returns the pod of a team's database, unless it is missing or being deleted.
func (d *demo) databasePods(ctx context.Context, account string) ([]corev1.Pod, error) {
	pod, err := d.ground.Cluster.Client().CoreV1().Pods(account).Get(ctx, database+"-0", metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil || pod.DeletionTimestamp != nil {
		return nil, err
	}
	return []corev1.Pod{*pod}, nil
}
