//go:build linux

package pullfirst

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// upgradedMidHold upgrades Pace with the plugin.
func upgradedMidHold(ctx context.Context, s *stage.Stage, earlier ground.Earlier, report *suite.Report) error {
	if err := earlier.Install(ctx, s.Ground, "--enforce"); err != nil {
		return err
	}
	return upgradeInFailingHold(ctx, s, report, func() error { return s.Install(ctx) })
}

// upgradedMidHoldWithHelm upgrades Pace with the values of the earlier chart, which include its defaults.
func upgradedMidHoldWithHelm(ctx context.Context, s *stage.Stage, earlier ground.Earlier, report *suite.Report) error {
	chart, err := os.MkdirTemp("", "pace-chart-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(chart)
	image, err := s.Ground.Publish(ctx, "dev")
	if err := errors.Join(err, os.CopyFS(chart, manifests.Files())); err != nil {
		return err
	}
	helm := func(args ...string) error {
		return s.Helm(ctx, append(args, "--namespace", v1alpha1.Namespace, "--wait", "--timeout", "3m")...).Tells(0)
	}
	if err := helm("install", "pace", earlier.Chart, "--create-namespace", "--set", "policy.mode=Enforce,registries=false,image="+earlier.Image); err != nil {
		return err
	}
	return upgradeInFailingHold(ctx, s, report, func() error { return helm("upgrade", "pace", chart, "--reuse-values", "--set", "image="+image) })
}

// upgradeInFailingHold upgrades Pace while an earlier version keeps the pods of a broken release.
func upgradeInFailingHold(ctx context.Context, s *stage.Stage, report *suite.Report, upgrade func() error) error {
	s.FavourControllers(ctx)
	paced, err := s.New(ctx, s.Name+"-paced", ampleQuota())
	if err != nil {
		return err
	}
	r := &release{Stage: paced, report: report}
	if err := r.take(ctx, start(shipper(), queue(), ledger()), upgradeTo(missingTag), staysUp); err != nil {
		return err
	}
	before, err := r.permissionsAndHolds(ctx)
	if err := errors.Join(err, upgrade(), s.AwaitVersion(ctx, "dev"), r.take(ctx, staysUp, isDeniedAgain)); err != nil {
		return err
	}
	after, err := r.permissionsAndHolds(ctx)
	if err != nil {
		return err
	}
	before.Delete(removedByUpgrade()...).Insert(addedByUpgrade()...)
	if !after.Equal(before) {
		return fmt.Errorf("the upgrade added %q, and removed %q", sets.List(after.Difference(before)), sets.List(before.Difference(after)))
	}
	return r.take(ctx, keptByPolicy, hasItsRevision, hidesNames, push(missingTag), ends)
}

// hidesNames fails if another tenant finds the held StatefulSet queue.
func hidesNames(ctx context.Context, r *release) error { return r.CheckNamesHidden(ctx, "queue") }

// addedByUpgrade returns the permissions that CHANGELOG.md announces.
func addedByUpgrade() (permissions []string) {
	for _, account := range []string{"pacer", "pacer-failsafe"} {
		for _, verb := range []string{"list", "create", "patch", "delete"} {
			permissions = append(permissions, account+" may "+verb+" replicasets.apps [] []")
		}
	}
	return permissions
}

// removedByUpgrade returns the facts whose removal CHANGELOG.md announces.
func removedByUpgrade() []string {
	return append(formerlyOfAllUsers(),
		"pacer may create prepulls.pullpace.dev [] []",
		"pacer may patch jobs.batch [] []",
		"pacer-failsafe may list jobs.batch [] []",
		"pacer-failsafe may watch jobs.batch [] []",
		"pacer-failsafe may patch jobs.batch [] []",
		`jobs.pullpace.dev {"matchExpressions":[{"key":"kubernetes.io/metadata.name","operator":"NotIn","values":["kube-system","pullpace-system"]}],`+
			`"matchLabels":{"pullpace.dev/pace":"enabled"}}`,
	)
}

// formerlyOfAllUsers returns what Pace's accounts could read only because pace-view was bound to every user.
func formerlyOfAllUsers() (permissions []string) {
	for _, resource := range []string{"pullbudgets", "pacepolicies", "prepulls"} {
		for _, verb := range []string{"get", "list", "watch"} {
			may := " may " + verb + " " + resource + "." + v1alpha1.Group
			permissions = append(permissions, "pacer-failsafe"+may+" [] []", "pacer-failsafe"+may+"/status [] []")
			if verb != "get" || resource == "prepulls" {
				permissions = append(permissions, "pacer"+may+"/status [] []")
			}
		}
	}
	return permissions
}

// permissionsOf returns a line for each verb that a service account of Pace may use on a resource.
func (r *release) permissionsOf(ctx context.Context, account string) (permissions []string, err error) {
	said := r.Kubectl(ctx, "auth", "can-i", "--list", "--no-headers", "-n", metav1.NamespaceSystem, "--as=system:serviceaccount:"+v1alpha1.Namespace+":"+account)
	for line := range strings.Lines(said.Stdout) {
		resource, verbs, _ := strings.CutLast(strings.Join(strings.Fields(line), " "), " [")
		for verb := range strings.FieldsSeq(strings.TrimSuffix(verbs, "]")) {
			permissions = append(permissions, account+" may "+verb+" "+resource)
		}
	}
	return permissions, said.Tells(0)
}

// permissionsAndHolds returns a line for each permission of Pace, for the namespaces of each webhook, and for each kept pod.
func (r *release) permissionsAndHolds(ctx context.Context) (sets.Set[string], error) {
	webhooks := r.Kubectl(ctx, "get", "mutatingwebhookconfiguration", "pacer", "-o", `jsonpath={range .webhooks[*]}{.name} {.namespaceSelector}{"\n"}{end}`)
	if err := webhooks.Tells(0); err != nil {
		return nil, err
	}
	facts := sets.New(strings.Split(webhooks.Stdout, "\n")...)
	for _, account := range []string{"pacer", "pacer-failsafe"} {
		permissions, err := r.permissionsOf(ctx, account)
		if err != nil {
			return nil, err
		}
		facts.Insert(permissions...)
	}
	pods, err := r.Pods(ctx, "")
	for _, p := range pods {
		if mark, _ := gate.DeletionOf(&p); gate.Kept(&p) {
			facts.Insert(fmt.Sprint(p.UID, " is kept since ", mark.Since))
		}
	}
	return facts, err
}
