//go:build linux

package mainjob

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/gate"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

const (
	growingApp = "growing"
	podsBefore = 2
	podsAfter  = 6
)

// lostImageCases have an ample quota, so that only the lost image gives Pace a reason to act.
func lostImageCases() []stage.Case {
	const ample = 1000
	private := stage.Options{Limit: ample, Login: true, Strict: true}
	return []stage.Case{
		stage.NewCase("follow-deleted-image", stage.Options{Limit: ample}, followDeletedImage),
		stage.NewCase("follow-closed-repository", stage.Options{Limit: ample}, followClosedRepository).Nightly(),
		stage.NewCase("follow-revoked-secret", private, followRevokedSecret).Nightly(),
		stage.NewCase("follow-revoked-node-login", stage.Options{Limit: ample, Fixed: true, NoBudget: true}, followRevokedNodeLogin).Nightly(),
	}
}

func followDeletedImage(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return growAfterLoss(ctx, s, r, func() error { return deleteManifest(ctx, s.Host, growingApp, "1") })
}

func followClosedRepository(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	return growAfterLoss(ctx, s, r, func() error {
		closed := unauthorized()
		closed.Repo = growingApp
		s.Host.Inject(closed)
		return nil
	})
}

func followRevokedSecret(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	const token = "deploy token" // Pace keeps its own password, so its probes go on
	s.Tokens.SetPasswords(s.Name, stage.Password, token)
	if err := s.Client.Update(ctx, ground.NewPullSecret(s.Name, s.Name, s.Host.Name(), s.Name, token)); err != nil {
		return err
	}
	return growAfterLoss(ctx, s, r, func() error {
		s.Tokens.SetPasswords(s.Name, stage.Password)
		s.Tokens.Revoke()
		return nil
	})
}

// followRevokedNodeLogin uses a registry for which the nodes' runtime has credentials, so that pods need no pull secret.
func followRevokedNodeLogin(ctx context.Context, s *stage.Stage, r *suite.Report) (err error) {
	if s.Host, err = addHostOfNodes(s, "private-"+s.Host.Name()); err != nil {
		return err
	}
	budget := s.Budget()
	budget.Spec.Identity = v1alpha1.NodeCredentials
	if err := s.Client.Create(ctx, budget); err != nil {
		return err
	}
	if err := s.AwaitAccount(ctx, "the declared limit", s.Options.IsRead); err != nil {
		return err
	}
	return growAfterLoss(ctx, s, r, func() error {
		revoked := unauthorized()
		revoked.Identity = nodesUser
		s.Host.Inject(revoked)
		return nil
	})
}

const nodesUser = "nodes"

// addHostOfNodes adds a private registry, and puts its credentials into the configuration of each node's runtime.
func addHostOfNodes(s *stage.Stage, name string) (*registry.Host, error) {
	host, err := s.AddHost(registry.HostConfig{Name: name, Auth: registry.BasicAuth, Accounts: map[string]string{nodesUser: stage.Password}})
	login := base64.StdEncoding.EncodeToString([]byte(nodesUser + ":" + stage.Password))
	hostsFile := fmt.Sprintf("server = %q\n[header]\n  authorization = %q\n", "https://"+name, "Basic "+login)
	for _, n := range s.Cluster.Nodes() {
		err = errors.Join(err, n.SetHostsFile(name, hostsFile))
	}
	return host, err
}

func unauthorized() registry.Fault {
	return registry.Refusing(registry.Denial{Status: http.StatusUnauthorized, Code: "UNAUTHORIZED", Message: "authentication required"})
}

// growAfterLoss scales a service up after lose has taken its image away. All of its pods must start, at most half of them on
// one node, while a namesake in another namespace gets no node from Pace.
func growAfterLoss(ctx context.Context, s *stage.Stage, r *suite.Report, lose func() error) error {
	d, err := s.Deployment(ctx, growingApp, podsBefore)
	if err != nil {
		return err
	}
	d.Spec.Template.Spec.TopologySpreadConstraints[0].WhenUnsatisfiable = corev1.ScheduleAnyway
	if err := errors.Join(s.Create(ctx, d), s.Await(ctx, growingApp)); err != nil {
		return err
	}
	running, err := s.Pods(ctx, growingApp)
	if err := errors.Join(err, lose()); err != nil {
		return err
	}
	stranger, refused, err := startStranger(ctx, s, running)
	if err != nil {
		return err
	}
	witness, err := s.Witness(ctx)
	if err != nil {
		return err
	}
	began := time.Now()
	if err := s.Kubectl(ctx, "scale", "deployment/"+growingApp, "-n", s.Name, fmt.Sprint("--replicas=", podsAfter)).Tells(0); err != nil {
		return err
	}
	pods, err := s.AwaitPods(ctx, growingApp, "all pods to be ready", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Ready) == podsAfter })
	if err != nil {
		return err
	}
	r.Note("ready_after", time.Since(began).Round(time.Second))
	failed, err := witness.FailedPods()
	r.Note("refused_pods", len(failed))
	r.Note("pods", stage.ReadyByNode(pods))
	if most := stage.MostOnANode(pods); most > podsAfter/2 {
		err = errors.Join(err, fmt.Errorf("one node has %d of %d pods, want half at most", most, podsAfter))
	}
	if stage.Count(pods, gate.Placed) == 0 {
		err = errors.Join(err, errors.New("no pod got its node from Pace, so the case shows nothing"))
	}
	return errors.Join(err, checkStrangerStays(ctx, stranger, refused))
}

// startStranger starts a pod with the same image in another namespace, and returns it once its pull has failed. It prefers the nodes
// that lack the image, so only Pace could bring it to the others.
func startStranger(ctx context.Context, s *stage.Stage, running []corev1.Pod) (*stage.Stage, *corev1.Pod, error) {
	stranger, err := s.OtherNamespace(ctx, "stranger", true)
	if err != nil {
		return nil, nil, err
	}
	d := ground.Deployment(stranger.Name, growingApp, s.Image(growingApp), 1)
	spec := &d.Spec.Template.Spec
	spec.TopologySpreadConstraints = nil
	elsewhere := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpNotIn}
	for i := range running {
		elsewhere.Values = append(elsewhere.Values, running[i].Spec.NodeName)
	}
	spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
		{Weight: 100, Preference: corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{elsewhere}}},
	}}}
	if s.Options.Login { // the PullBudget selects pods by the name of their pull secret
		spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: s.Name}}
		err = s.PullSecret(ctx, stranger.Name, s.Name, s.Host.Name(), "stranger", "wrong")
	}
	if err := errors.Join(err, s.Create(ctx, d)); err != nil {
		return nil, nil, err
	}
	pods, err := stranger.AwaitPods(ctx, growingApp, "the stranger's pull to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inspect.PullFails) == 1 })
	if err != nil {
		return nil, nil, err
	}
	return stranger, &pods[0], nil
}

// checkStrangerStays returns an error if Pace has evicted the stranger's pod, which has failed for longer than those that it moved, or
// chooses a node for the pod's replacement.
func checkStrangerStays(ctx context.Context, stranger *stage.Stage, refused *corev1.Pod) error {
	if err := stranger.Client.Delete(ctx, refused); err != nil {
		return fmt.Errorf("deleting the stranger's first pod, which must still be there: %w", err)
	}
	isReplacement := func(p corev1.Pod) bool { return p.UID != refused.UID && p.Spec.NodeName != "" }
	pods, err := stranger.AwaitPods(ctx, growingApp, "the stranger's next pod to get a node", func(pods []corev1.Pod) bool {
		return slices.ContainsFunc(pods, isReplacement)
	})
	if err != nil {
		return err
	}
	if next := &pods[slices.IndexFunc(pods, isReplacement)]; gate.Placed(next) {
		return fmt.Errorf("the stranger's pod %s got the node %s from Pace", next.Name, next.Spec.NodeName)
	}
	return nil
}
