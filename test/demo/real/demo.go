//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/demo/progress"
	"github.com/pullpace/pace/test/demo/scene"
	"github.com/pullpace/pace/test/ground"
	"github.com/pullpace/pace/test/registry"
	"github.com/pullpace/pace/test/registry/dialect"
	"github.com/pullpace/pace/test/registry/limit"
)

// hub is the registry with the limit. Its two accounts stand for two teams, and each has its own
// limit.
const (
	hub          = "hub.test"
	accountAlone = "left-alone"
	accountPaced = "paced"
	password     = "not-a-secret"
)

// patience is the time limit of each rollout.
const patience = 20 * time.Minute

type demo struct {
	*scene.Scene
	out       *progress.Output
	ground    *ground.Ground
	hub       *registry.Host
	installed bool // Pace was installed
}

// prepare starts the cluster, the registry with all images, and the workloads of both teams. Their
// first version has no limit.
func prepare(ctx context.Context, s *scene.Scene, out *progress.Output, logs string) (*demo, error) {
	out.Say("\nStarting %d nodes, each a kubelet with a containerd of its own.", s.Nodes)
	d := &demo{Scene: s, out: out}
	log := &setupLog{out: out}
	defer log.over.Store(true)
	err := out.While(func() string { return "the nodes are not ready yet" }, func() (err error) {
		d.ground, err = ground.Start(ctx, ground.Options{Nodes: make([]cluster.NodeOptions, s.Nodes), LogsDir: logs, Log: log})
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := d.addTeams(ctx); err != nil {
		return nil, fmt.Errorf("%w\n%v", d.failed(ctx, err), d.ground.Stop())
	}
	return d, nil
}

// setupLog passes output on until the setup is over. Later output, such as the list of installed
// objects, would hide what the demo shows.
type setupLog struct {
	out  io.Writer
	over atomic.Bool
}

func (p *setupLog) Write(text []byte) (int, error) {
	if p.over.Load() {
		return len(text), nil
	}
	return p.out.Write(text)
}

func (d *demo) addTeams(ctx context.Context) error {
	if err := d.addHub(); err != nil {
		return err
	}
	if err := errors.Join(d.ground.Push(ctx, firstImage), d.ground.Push(ctx, sidecarImage)); err != nil {
		return err
	}
	d.out.Say("Starting %d pods for each of two teams: one without Pace, one with it.", d.Pods())
	for _, account := range []string{accountAlone, accountPaced} {
		for _, w := range d.Workloads {
			if err := d.ground.Push(ctx, image(account, w.Name)); err != nil {
				return err
			}
		}
		if err := d.addTeam(ctx, account); err != nil {
			return err
		}
	}
	for _, account := range []string{accountAlone, accountPaced} {
		if err := d.await(ctx, account, firstImage); err != nil {
			return err
		}
	}
	return nil
}

// firstImage is what every workload runs before the rollout.
const firstImage = ground.Infra + "/demo/app:1"

// sidecarImage is shared by all workloads and does not change, like the proxy of a service mesh.
const sidecarImage = ground.Infra + "/demo/proxy:1"

func image(account, name string) string { return hub + "/" + account + "/" + name + ":2" }

// addHub adds the registry. It has accounts with passwords, tokens, a rolling limit of pulls for
// each account, and the headers of Docker Hub.
func (d *demo) addHub() error {
	token, err := d.ground.AddToken(registry.TokenConfig{
		Host: hub, Accounts: map[string]string{accountAlone: password, accountPaced: password},
	})
	if err != nil {
		return err
	}
	d.hub, err = d.ground.AddHost(registry.HostConfig{
		Name: hub, Auth: registry.BearerAuth, Token: token, Private: []string{"*/*"},
		Dialect: dialect.DockerHub, Denial: registry.HubDenial(),
		Limiters: []registry.Limiter{{
			Spec: limit.Spec{Kind: limit.RollingLog, Limit: d.Limit, Window: d.Window},
			Per:  registry.PerAccount, Counts: registry.CountsPull,
		}},
	})
	return err
}

// addTeam creates a team's namespace with its pull secret and workloads. The scheduler may place
// their pods freely.
func (d *demo) addTeam(ctx context.Context, account string) error {
	if err := d.ground.Namespace(ctx, account, account == accountPaced); err != nil {
		return err
	}
	if err := d.pullSecret(ctx, account, account); err != nil {
		return err
	}
	for _, workload := range d.Workloads {
		w := ground.Deployment(account, workload.Name, firstImage, int32(workload.Replicas))
		w.Spec.Template.Spec.TopologySpreadConstraints = nil
		w.Spec.Template.Spec.InitContainers = []corev1.Container{{Name: "proxy", Image: sidecarImage, RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
		w.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: secretName(account)}}
		if err := d.ground.Create(ctx, w); err != nil {
			return err
		}
	}
	return nil
}

func secretName(account string) string { return "hub-" + account }

// pullSecret creates a pull secret with the account's login.
func (d *demo) pullSecret(ctx context.Context, namespace, account string) error {
	return d.ground.PullSecret(ctx, namespace, secretName(account), hub, account, password)
}

// await waits until all of a team's workloads are rolled out. It shows how many pods are Ready with
// an image that begins like this.
func (d *demo) await(ctx context.Context, account, image string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return d.out.While(func() string { return d.progress(ctx, account, image, time.Time{}) }, func() error {
		for _, w := range d.Workloads {
			if err := d.ground.AwaitRollout(ctx, account, w.Name); err != nil {
				return err
			}
		}
		return nil
	})
}

// progress returns how many pods of a team are Ready with an image, and how many requests were
// refused since notBefore.
func (d *demo) progress(ctx context.Context, account, image string, notBefore time.Time) string {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	refused := d.refused(account, notBefore)
	pods, err := d.pods(ctx, account)
	if err != nil {
		return fmt.Sprintf("the API server is busy; %d requests throttled", refused)
	}
	return fmt.Sprintf("%d of %d pods ready, %d requests throttled", ready(pods, image), d.Pods(), refused)
}

// refused returns how often an account got a 429 since notBefore.
func (d *demo) refused(account string, notBefore time.Time) int {
	f := requestsOf(account)
	f.NotBefore = notBefore
	return d.ground.Registry.Log().Throttled(f)
}

// pods returns the pods of a team that are not being deleted.
func (d *demo) pods(ctx context.Context, account string) ([]corev1.Pod, error) {
	list, err := d.ground.Cluster.Client().CoreV1().Pods(account).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, fmt.Errorf("listing the pods of %q: %w", account, err)
	}
	return slices.DeleteFunc(list.Items, func(p corev1.Pod) bool { return p.DeletionTimestamp != nil }), nil
}

// ready counts the Ready pods whose image begins like this.
func ready(pods []corev1.Pod, image string) int {
	n := 0
	for _, p := range pods {
		if !strings.HasPrefix(p.Spec.Containers[0].Image, image) {
			continue
		}
		for _, c := range p.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
				n++
			}
		}
	}
	return n
}

// leftAlone rolls out without Pace: the Deployments change, and the kubelets pull as usual.
func (d *demo) leftAlone(ctx context.Context) (scene.Outcome, error) {
	d.out.Say("\n1. Left alone: %d workloads change their image within %s.", len(d.Workloads), d.ReleasedWithin())
	begin := time.Now()
	err := d.Release(ctx, func(w scene.Workload) error {
		patch := fmt.Sprintf(`{"spec":{"template":{"spec":{"containers":[{"name":"app","image":%q}]}}}}`, image(accountAlone, w.Name))
		_, err := d.ground.Cluster.Client().AppsV1().Deployments(accountAlone).
			Patch(ctx, w.Name, types.StrategicMergePatchType, []byte(patch), metav1.PatchOptions{})
		if err != nil {
			return fmt.Errorf("changing the image of %q: %w", w.Name, err)
		}
		return nil
	})
	if err != nil {
		return scene.Outcome{}, err
	}
	if err := d.await(ctx, accountAlone, hub); err != nil {
		return scene.Outcome{}, err
	}
	return d.outcome(ctx, accountAlone, time.Since(begin))
}

// paced installs Pace, declares the account, and rolls out with the plugin.
func (d *demo) paced(ctx context.Context) (scene.Outcome, error) {
	d.out.Say("\n2. With Pace: the same on an account that nobody has used.")
	if used := d.ground.Registry.Log().Count(requestsOf(accountPaced)); used > 0 {
		return scene.Outcome{}, fmt.Errorf("account %q is not fresh: %d requests", accountPaced, used)
	}
	err := d.out.While(func() string { return "installing Pace" }, func() error {
		if err := d.ground.Install(ctx, "--enforce", "--trace", "64Mi"); err != nil {
			return err
		}
		d.installed = true
		if err := d.pullSecret(ctx, "pullpace-system", accountPaced); err != nil {
			return err
		}
		return d.ground.Apply(ctx, d.budget())
	})
	if err != nil {
		return scene.Outcome{}, err
	}
	begin := time.Now()
	err = d.out.While(func() string { return d.progress(ctx, accountPaced, hub, time.Time{}) }, func() error { return d.rolloutAll(ctx) })
	if err != nil {
		return scene.Outcome{}, err
	}
	if err := d.await(ctx, accountPaced, hub); err != nil {
		return scene.Outcome{}, err
	}
	took := time.Since(begin)
	d.out.Say("\n$ kubectl pace budget\n%s", strings.TrimRight(d.ground.Kubectl(ctx, "pace", "budget").Stdout, "\n"))
	return d.outcome(ctx, accountPaced, took)
}

// budget returns the PullBudget as a user would write it.
func (d *demo) budget() string {
	ca := strings.ReplaceAll(strings.TrimSpace(string(d.ground.Registry.CA().PEM())), "\n", "\n      ")
	return fmt.Sprintf(`apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata: {name: hub}
spec:
  registry: %s
  identity: Credentials
  match: {pullSecretNames: [%s]}
  credentials: {secretName: %s}
  probe:
    repository: %s/%s
    caBundle: |
      %s
`, hub, secretName(accountPaced), secretName(accountPaced), accountPaced, d.Workloads[0].Name, ca)
}

// rolloutAll runs the plugin for each workload. It shows the output of the first.
func (d *demo) rolloutAll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return d.Release(ctx, func(w scene.Workload) error {
		args := []string{"pace", "rollout", "deploy/" + w.Name, "-n", accountPaced, "--image", "app=" + image(accountPaced, w.Name)}
		var result ground.Result
		if w == d.Workloads[0] {
			d.out.Say("$ kubectl %s", strings.Join(args, " "))
			result = d.ground.Stream(ctx, d.out, args...)
		} else {
			result = d.ground.Kubectl(ctx, args...)
		}
		if result.Code != 0 {
			return fmt.Errorf("a rollout failed:\n%s", result)
		}
		return nil
	})
}

// requestsOf selects the requests of an account.
func requestsOf(account string) registry.Filter { return registry.Filter{Host: hub, Account: account} }

// outcome returns what the registry has counted for an account, and where its pods run.
func (d *demo) outcome(ctx context.Context, account string, took time.Duration) (scene.Outcome, error) {
	log := d.ground.Registry.Log()
	o := scene.Outcome{Refused: log.Throttled(requestsOf(account)), Pulls: log.Charged(requestsOf(account)), Took: took, Nodes: map[string]int{}, FullestNode: map[string]float64{}}
	from, ok := log.FirstCharged(requestsOf(account))
	if to, also := log.LastCharged(requestsOf(account)); ok && also {
		o.Spread = to.Time.Sub(from.Time)
	}
	pods, err := d.pods(ctx, account)
	if err != nil {
		return o, err
	}
	for _, w := range d.Workloads {
		podsOnNode := map[string]int{}
		for _, p := range pods {
			if p.Labels["app"] == w.Name && ready([]corev1.Pod{p}, hub) > 0 {
				podsOnNode[p.Spec.NodeName]++
				o.FullestNode[w.Name] = max(o.FullestNode[w.Name], float64(podsOnNode[p.Spec.NodeName])/float64(w.Replicas))
			}
		}
		o.Nodes[w.Name] = len(podsOnNode)
	}
	return o, nil
}
