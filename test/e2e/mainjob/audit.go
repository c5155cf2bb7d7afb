//go:build linux

package mainjob

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/cluster/images"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
)

// auditScene has one Deployment for each thing that can happen to a running image.
type auditScene struct {
	s *stage.Stage
	// hub has public and private repositories. corp serves only the nodes, whose runtime has credentials for it.
	hub, corp *registry.Host
	tokens    *registry.TokenService
	// images has the image of each Deployment, and digests what its pod runs.
	images, digests map[string]string
	// logins has the user who has run `docker login` for each registry.
	logins map[string]string
}

const (
	soundUser   = "sound"
	revokedUser = "revoked"
)

func newAuditScene(ctx context.Context, s *stage.Stage) (a *auditScene, err error) {
	a = &auditScene{s: s, images: map[string]string{}, digests: map[string]string{}}
	hub, corp := "hub-"+s.Host.Name(), "corp-"+s.Host.Name()
	if a.tokens, err = s.AddToken(registry.TokenConfig{Host: hub, Accounts: map[string]string{soundUser: stage.Password, revokedUser: stage.Password}}); err != nil {
		return nil, err
	}
	if a.hub, err = s.AddHost(registry.HostConfig{Name: hub, Auth: registry.BearerAuth, Token: a.tokens, Private: []string{"private-*"}}); err != nil {
		return nil, err
	}
	if a.corp, err = addHostOfNodes(s, corp); err != nil {
		return nil, err
	}
	for _, user := range []string{soundUser, revokedUser} {
		err = errors.Join(err, s.PullSecret(ctx, s.Name, user, hub, user, stage.Password))
	}
	apps := []struct{ name, host, secret string }{
		{name: "public", host: hub},
		{name: "moved", host: hub},
		{name: "untagged", host: hub},
		{name: "closed", host: hub},
		{name: "private-sound", host: hub, secret: soundUser},
		{name: "private-deleted", host: hub, secret: soundUser},
		{name: "private-revoked", host: hub, secret: revokedUser},
		{name: "of-nodes", host: corp},
	}
	for _, app := range apps {
		a.images[app.name] = app.host + "/" + app.name + ":1"
		d := ground.Deployment(s.Name, app.name, a.images[app.name], 1)
		if app.secret != "" {
			d.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: app.secret}}
		}
		err = errors.Join(err, s.Push(ctx, a.images[app.name]), s.Create(ctx, d))
	}
	if err != nil {
		return nil, err
	}
	for _, app := range apps {
		pod, err := a.readyPod(ctx, app.name)
		if err != nil {
			return nil, err
		}
		_, a.digests[app.name], _ = strings.Cut(pod.Status.ContainerStatuses[0].ImageID, "@")
	}
	return a, nil
}

func (a *auditScene) readyPod(ctx context.Context, app string) (*corev1.Pod, error) {
	pods, err := a.s.AwaitPods(ctx, app, "a Ready pod of "+app, func(pods []corev1.Pod) bool { return len(pods) == 1 && stage.Ready(&pods[0]) })
	if err != nil {
		return nil, err
	}
	return &pods[0], nil
}

// lose does to each image what its name says, and returns the cause that a check must find for each lost one.
func (a *auditScene) lose(ctx context.Context) (map[string]string, error) {
	closed := unauthorized()
	closed.Repo = "closed"
	a.hub.Inject(closed)
	a.corp.Inject(unauthorized())
	a.tokens.SetPasswords(revokedUser)
	other, err := a.s.Maker.Image(images.Spec{Name: "other", Layers: []images.Layer{{Name: "other", Size: 1 << 10}}})
	if err != nil {
		return nil, err
	}
	err = errors.Join(
		images.Push(ctx, a.images["moved"], other, a.s.Registry.PushTransport()),
		deleteManifest(ctx, a.hub, "untagged", "1"),
		deleteManifest(ctx, a.hub, "private-deleted", "1"),
		deleteManifest(ctx, a.hub, "private-deleted", a.digests["private-deleted"]),
	)
	return map[string]string{
		a.images["untagged"]: "NotFound", a.images["private-deleted"]: "NotFound",
		a.images["closed"]: "Auth", a.images["private-revoked"]: "Auth", a.images["of-nodes"]: "Auth",
	}, err
}

func deleteManifest(ctx context.Context, host *registry.Host, repository, tagOrDigest string) error {
	gone := httptest.NewRecorder()
	host.Store().Handler().ServeHTTP(gone, httptest.NewRequestWithContext(ctx, http.MethodDelete, "/v2/"+repository+"/manifests/"+tagOrDigest, http.NoBody))
	if gone.Code >= http.StatusMultipleChoices {
		return fmt.Errorf("deleting %s of %s: status %d", tagOrDigest, repository, gone.Code)
	}
	return nil
}

// audit runs the command on a machine that reaches the registries.
func (a *auditScene) audit(ctx context.Context, flags ...string) (ground.Result, error) {
	folder, err := os.MkdirTemp("", "pace-audit-")
	if err != nil {
		return ground.Result{}, err
	}
	defer os.RemoveAll(folder)
	authority := filepath.Join(folder, "authority.pem")
	var auths []string
	for host, user := range a.logins {
		auths = append(auths, fmt.Sprintf(`%q: {"username": %q, "password": %q}`, host, user, stage.Password))
	}
	config := `{"auths": {` + strings.Join(auths, ", ") + `}}`
	if err := errors.Join(os.WriteFile(authority, a.s.Registry.CA().PEM(), 0o600), os.WriteFile(filepath.Join(folder, "config.json"), []byte(config), 0o600)); err != nil {
		return ground.Result{}, err
	}
	proxy, stop, err := proxyTo(a.s, a.s.Registry.Transport("192.0.2.1"))
	if err != nil {
		return ground.Result{}, err
	}
	defer stop()
	variables := []string{"HTTPS_PROXY=" + proxy, "NO_PROXY=" + apiServer(a.s), "SSL_CERT_FILE=" + authority, "DOCKER_CONFIG=" + folder}
	return a.s.KubectlWith(ctx, variables, append([]string{"pace", "audit", "-n", a.s.Name}, flags...)...), nil
}

// auditFromNodes audits sound images, then lost ones, and then interrupts an audit. No controller has a PullBudget for them.
func auditFromNodes(ctx context.Context, s *stage.Stage, r *suite.Report) error {
	a, err := newAuditScene(ctx, s)
	if err != nil {
		return err
	}
	if err := a.checkSoundImages(ctx); err != nil {
		return err
	}
	want, err := a.lose(ctx)
	if err != nil {
		return err
	}
	fromHere, err := a.audit(ctx)
	if err := errors.Join(err, fromHere.Tells(3, "1 image can no longer be pulled", a.images["untagged"], "NOT CHECKED", "3 of 8 images")); err != nil {
		return err
	}
	fetches := registry.Filter{Host: a.hub.Name(), Method: http.MethodGet, Where: func(e registry.Entry) bool { return e.Kind != registry.Token }}
	fetched := s.Registry.Log().Count(fetches)
	lost, err := a.audit(ctx, "--from-nodes", "-o", "json")
	var found view.Audit
	if err := errors.Join(err, lost.Tells(3), json.Unmarshal([]byte(lost.Stdout), &found)); err != nil {
		return err
	}
	r.Note("took", lost.Took.Round(time.Millisecond))
	got := map[string]string{}
	for _, image := range found.Images {
		got[image.Image] = image.Why
	}
	if diff := cmp.Diff(want, got); diff != "" || len(found.Unsure) > 0 {
		return fmt.Errorf("lost images (-want +got):\n%s\n%s", diff, lost)
	}
	if more := s.Registry.Log().Entries(fetches)[fetched:]; len(more) > 0 {
		return fmt.Errorf("the audit sent more than HEAD requests: %+v", more)
	}
	return errors.Join(a.checkNoPodLeft(ctx), a.checkTagStayed(ctx), a.checkWithoutLastPod(ctx), a.interrupt(ctx))
}

// checkSoundImages expects an all-clear only for a user who may ask for the private tags.
func (a *auditScene) checkSoundImages(ctx context.Context) error {
	anonymous, err := a.audit(ctx, "--from-nodes")
	if err := errors.Join(err, anonymous.Tells(5, "4 of 8 images", "TAG NOT CHECKED", a.images["private-sound"])); err != nil {
		return err
	}
	a.logins = map[string]string{a.hub.Name(): soundUser, a.corp.Name(): nodesUser}
	defer clear(a.logins)
	loggedIn, err := a.audit(ctx, "--from-nodes")
	return errors.Join(err, loggedIn.Tells(0, "8 of 8 images"))
}

// checkWithoutLastPod replaces the only pod of a deleted tag by one that has to pull it.
func (a *auditScene) checkWithoutLastPod(ctx context.Context) error {
	const patch = `[{"op": "replace", "path": "/spec/strategy", "value": {"type": "Recreate"}},
		{"op": "replace", "path": "/spec/template/spec/containers/0/imagePullPolicy", "value": "Always"}]`
	if err := a.s.Kubectl(ctx, "patch", "deploy/untagged", "-n", a.s.Name, "--type=json", "-p", patch).Tells(0); err != nil {
		return err
	}
	_, err := a.s.AwaitPods(ctx, "untagged", "only a failing pod", func(pods []corev1.Pod) bool { return len(pods) == 1 && inspect.PullFails(&pods[0]) })
	if err != nil {
		return err
	}
	down, err := a.audit(ctx)
	return errors.Join(err, down.Tells(3, a.images["untagged"], "1 pod cannot pull it now"))
}

func (a *auditScene) checkNoPodLeft(ctx context.Context) error {
	pods, err := a.s.Pods(ctx, "")
	if left := stage.Count(pods, inspect.ChecksImage); left > 0 {
		return fmt.Errorf("the audit left %d pods", left)
	}
	return err
}

// checkTagStayed starts a pod by the tag that has moved in the registry. Its node must still run the old image.
func (a *auditScene) checkTagStayed(ctx context.Context) error {
	checked, err := a.readyPod(ctx, "moved")
	if err != nil {
		return err
	}
	d := ground.Deployment(a.s.Name, "next", a.images["moved"], 1)
	d.Spec.Template.Spec.NodeName = checked.Spec.NodeName
	if err := a.s.Create(ctx, d); err != nil {
		return err
	}
	next, err := a.readyPod(ctx, "next")
	if err != nil {
		return err
	}
	if id := next.Status.ContainerStatuses[0].ImageID; !strings.HasSuffix(id, a.digests["moved"]) {
		return fmt.Errorf("the node's tag has moved from %s to %s", a.digests["moved"], id)
	}
	return nil
}

// interrupt presses Ctrl-C while the registry keeps the pods of an audit waiting.
func (a *auditScene) interrupt(ctx context.Context) error {
	defer a.hub.Inject(registry.Fault{Name: "slow", Kinds: []registry.Kind{registry.ManifestHEAD}, Delay: 20 * time.Second})()
	cmd := a.s.Command(ctx, "pace", "audit", "-n", a.s.Name, "--from-nodes")
	var said bytes.Buffer
	cmd.Stderr = &said
	if err := cmd.Start(); err != nil {
		return err
	}
	_, err := a.s.AwaitPods(ctx, "", "pods of the audit", func(pods []corev1.Pod) bool { return stage.Count(pods, inspect.ChecksImage) > 1 })
	err = errors.Join(err, cmd.Process.Signal(os.Interrupt))
	if ended := cmd.Wait(); cmd.ProcessState.ExitCode() != 4 {
		return errors.Join(err, fmt.Errorf("the interrupted audit ended with %v, want exit code 4: %s", ended, &said))
	}
	return errors.Join(err, a.checkNoPodLeft(ctx))
}

func auditsFromNodes() stage.Options {
	return stage.Options{NoBudget: true, Policy: &v1alpha1.PacePolicySpec{Mode: v1alpha1.Enforce, Audit: &v1alpha1.Audit{FromNodes: true}}}
}

// dailyCheckFromNodes expects the controller to find what the command finds, with the permissions that it is installed with.
func dailyCheckFromNodes(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	a, err := newAuditScene(ctx, s)
	if err != nil {
		return err
	}
	want, err := a.lose(ctx)
	if err != nil {
		return err
	}
	names := []string{s.Name + "-hub", s.Name + "-corp"}
	for i, host := range []*registry.Host{a.hub, a.corp} {
		budget := stage.Options{}.Budget(names[i], host, s.Registry.CA())
		budget.Spec.Probe.Repository = "public:1"
		if err := errors.Join(s.Client.Create(ctx, budget), s.Adopt(budget)); err != nil {
			return err
		}
	}
	err = stage.Poll(ctx, "the controller to list the lost images", func(ctx context.Context) (bool, string, error) {
		var budgets v1alpha1.PullBudgetList
		err := s.Client.List(ctx, &budgets)
		got := map[string]string{}
		for _, b := range budgets.Items {
			if !slices.Contains(names, b.Name) || b.Status.Images == nil {
				continue
			}
			for _, lost := range b.Status.Images.Lost {
				got[lost.Image] = lost.Why
			}
			for _, unsure := range b.Status.Images.Unsure {
				got[unsure.Image] = unsure.Why
			}
		}
		diff := cmp.Diff(want, got)
		return diff == "", diff, err
	})
	if err != nil {
		return err
	}
	recorded := s.Kubectl(ctx, "pace", "audit", "-n", s.Name)
	doctor := s.Kubectl(ctx, "pace", "doctor", "-n", s.Name)
	if strings.Contains(doctor.Stdout, inspect.CheckPodPrefix) {
		return fmt.Errorf("doctor takes the pods of the check for failing workloads: %s", doctor)
	}
	lost := []string{"5 images can no longer be pulled", "deploy/private-revoked"}
	return errors.Join(recorded.Tells(3, lost...), doctor.Tells(3, lost...), a.checkNoPodLeft(ctx))
}
