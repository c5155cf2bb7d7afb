//go:build linux

package mainjob

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
	"github.com/pullpace/pace/test/cluster"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
	"github.com/pullpace/pace/test/ground"
)

// account has one role in the stage's namespace and no other rights.
type account struct {
	*stage.Stage
	name, dir string
}

// makeAccounts creates a tenant, who may edit, and a reader, who may view. remove deletes their
// files.
func makeAccounts(ctx context.Context, s *stage.Stage) (tenant, reader account, remove func() error, err error) {
	dir, err := os.MkdirTemp("", "pace-accounts-")
	if err != nil {
		return account{}, account{}, nil, fmt.Errorf("making a folder for kubeconfigs: %w", err)
	}
	tenant, reader = account{s, "tenant", dir}, account{s, "reader", dir}
	err = errors.Join(s.AccountConfig(ctx, s.Name, tenant.name, "edit", tenant.config()), s.AccountConfig(ctx, s.Name, reader.name, "view", reader.config()))
	return tenant, reader, func() error { return os.RemoveAll(dir) }, err
}

func (a account) config() string { return filepath.Join(a.dir, a.name) }

// user returns the account's name for the API server.
func (a account) user() string { return "system:serviceaccount:" + a.Name + ":" + a.name }

// run runs kubectl as the account.
func (a account) run(ctx context.Context, args ...string) ground.Result {
	return a.Kubectl(ctx, append(args, "-n", a.Name, "--kubeconfig", a.config())...)
}

// says runs kubectl as the account. It returns an error unless the command ends with that code and
// prints all words.
func (a account) says(ctx context.Context, code int, words []string, args ...string) error {
	if err := a.run(ctx, args...).Tells(code, words...); err != nil {
		return fmt.Errorf("as %s: %w", a.name, err)
	}
	return nil
}

// apply applies a Deployment "app" with that image, as the account.
func (a account) apply(ctx context.Context, image string) (ground.Result, error) {
	d := deploymentOf(a.Name, "app", image)
	d.APIVersion, d.Kind = "apps/v1", "Deployment"
	text, err := json.Marshal(d)
	if err != nil {
		return ground.Result{}, fmt.Errorf("writing a Deployment: %w", err)
	}
	file := filepath.Join(a.dir, "app.json")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return ground.Result{}, fmt.Errorf("writing a Deployment: %w", err)
	}
	out := a.run(ctx, "apply", "-f", file)
	if out.Code != 0 {
		return out, fmt.Errorf("applying: %s", out)
	}
	return out, nil
}

// tenants shows what people can do and see who have only `edit` or `view` in one namespace, while
// nothing is left of the account.
func tenants(ctx context.Context, s *stage.Stage, _ *suite.Report) (err error) {
	tenant, reader, remove, err := makeAccounts(ctx, s)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	if err := s.Push(ctx, s.Image("app")); err != nil {
		return err
	}
	if _, err := tenant.apply(ctx, stage.Unmetered); err != nil {
		return err
	}
	if err := s.Await(ctx, "app"); err != nil {
		return err
	}
	out, err := tenant.apply(ctx, s.Image("app"))
	if err != nil {
		return err
	}
	if err := checkWarning(s, out); err != nil {
		return err
	}
	pods, err := s.AwaitPods(ctx, "app", "its new pods to be held", func(pods []corev1.Pod) bool { return stage.Count(pods, stage.Held) == stage.Nodes })
	if err != nil {
		return err
	}
	held := pods[slices.IndexFunc(pods, func(p corev1.Pod) bool { return stage.Held(&p) })].Name
	if err := errors.Join(checkPrice(ctx, tenant), checkExplained(ctx, reader, held), checkFigures(ctx, reader), s.CheckNamesHidden(ctx, "app")); err != nil {
		return err
	}
	if err := giveOrders(ctx, tenant, reader, held); err != nil {
		return err
	}
	return errors.Join(checkLeftToArgoCD(ctx, tenant), switchOff(ctx, s))
}

// checkWarning returns an error unless kubectl, without the plugin, printed what the change costs
// and when the last pod starts.
func checkWarning(s *stage.Stage, out ground.Result) error {
	want := regexp.MustCompile(`(?m)^Warning: pace: deploy/app needs [^.]+\. ` + regexp.QuoteMeta(s.Host.Name()) + `'s rate limit is exhausted(?: \(probed \w+ ago\))?, so the last pod starts (?:by|between|about) .+ UTC\.`)
	if !want.MatchString(out.Stderr) {
		return fmt.Errorf("want a warning like %s:\n%s", want, out)
	}
	return nil
}

// checkPrice returns an error unless the account gets a complete price, and is refused what would
// take too long.
func checkPrice(ctx context.Context, a account) error {
	out := a.run(ctx, "pace", "cost", "deploy/app", "-o", "json")
	var c view.Cost
	if err := json.Unmarshal([]byte(out.Stdout), &c); err != nil || out.Code != 3 {
		return fmt.Errorf("pricing as %s, want exit code 3: %s (%w)", a.name, out, err)
	}
	fromController := c.Source == "controller" && c.Nodes == stage.Nodes && len(c.Accounts) == 1
	if !fromController || c.HoldUntil.IsZero() || c.Finish.IsZero() {
		return fmt.Errorf("priced as %s: want a price by the controller on %d nodes with a finish and a bound:\n%s", a.name, stage.Nodes, out)
	}
	account := c.Accounts[0]
	pricedRight := account.Needs.Min >= stage.Nodes && account.Needs.Max <= 2*stage.Nodes
	nothingFree := account.Free != nil && *account.Free == 0
	readAsNodes := account.SeenAs == a.Address && !account.ReadAt.IsZero()
	if !pricedRight || !nothingFree || !readAsNodes {
		return fmt.Errorf("priced as %s: want %d units at least, 0 free, as %s:\n%s", a.name, stage.Nodes, a.Address, out)
	}
	// Nothing comes back within the hour.
	return a.says(ctx, 3, []string{"longer than --max-wait 30m", "authenticate", "mirror", "pin"}, "pace", "rollout", "deploy/app", "--restart")
}

// checkExplained returns an error unless a reader is told why a pod and its Deployment wait.
func checkExplained(ctx context.Context, a account, pod string) error {
	// Pace explains only a few pods a second.
	err := stage.Poll(ctx, "all held pods to be explained", func(ctx context.Context) (bool, string, error) {
		err := errors.Join(
			a.says(ctx, 0, []string{"HELD", "WaitingForBudget", "anonymous: 0 "}, "pace", "explain", "pod/"+pod),
			a.says(ctx, 0, []string{"HELD", "4 pods"}, "pace", "explain", "deploy/app"),
		)
		return err == nil, "all said", err
	})
	return errors.Join(err, a.says(ctx, 1, []string{"cannot patch"}, "pace", "pause", "deploy/app", "--reason", "curious"))
}

// checkFigures returns an error unless a reader gets the limit of the account, and the number of held pods.
func checkFigures(ctx context.Context, a account) error {
	return stage.Poll(ctx, "the figures of the account", func(ctx context.Context) (bool, string, error) {
		row, err := a.budget(ctx)
		return row.Limit != nil && *row.Limit == stage.Limit && row.Held == stage.Nodes, v1alpha1.Mark(row), err
	})
}

// budget returns what `budget` tells the account about the stage's PullBudget.
func (a account) budget(ctx context.Context) (view.Budget, error) {
	out := a.run(ctx, "pace", "budget", a.Name, "-o", "json")
	var budgets view.Budgets
	if err := json.Unmarshal([]byte(out.Stdout), &budgets); err != nil || len(budgets.Items) != 1 {
		return view.Budget{}, errors.Join(fmt.Errorf("as %s, want one account: %s", a.name, out), err)
	}
	return budgets.Items[0], nil
}

// giveOrders gives every kind of order. It returns an error unless Pace names the real account
// everywhere, even if the order names somebody else.
func giveOrders(ctx context.Context, tenant, reader account, pod string) error {
	const forged = `pullpace.dev/paused={"by":"the boss","reason":"forged"}`
	err := errors.Join(
		tenant.says(ctx, 0, []string{"paused"}, "pace", "pause", "deploy/app", "--reason", "it leaks"),
		tenant.says(ctx, 0, nil, "annotate", "deploy/app", "--overwrite", forged),
		tenant.says(ctx, 0, []string{"resumed"}, "pace", "resume", "deploy/app", "--reason", "it does not"),
		tenant.says(ctx, 0, []string{"released"}, "pace", "expedite", "pod/"+pod, "--now", "--reason", "customers wait"),
		tenant.says(ctx, 1, []string{"cannot get pullbudgets"}, "pace", "pause", "budget/"+tenant.Name, "--reason", "mine"),
	)
	if err != nil {
		return err
	}
	_, err = tenant.AwaitPods(ctx, "app", "the pod to be let go", func(pods []corev1.Pod) bool {
		return stage.Count(pods, func(p *corev1.Pod) bool { return p.Name == pod && !stage.Held(p) }) == 1
	})
	return errors.Join(err, checkAudited(ctx, tenant), checkRecorded(ctx, tenant), checkExplainNamesOrders(ctx, tenant, reader, pod))
}

// checkAudited returns an error unless the API server's log names the account with each order.
func checkAudited(ctx context.Context, a account) error {
	want := []string{"pause it leaks", "pause forged", "resume it does not", "release customers wait"}
	return stage.Poll(ctx, "the audit log to name all orders", func(context.Context) (bool, string, error) {
		entries, err := a.Cluster.Audit()
		if err != nil {
			return false, "", err
		}
		got := ordersIn(entries, a.Name, a.user())
		return slices.Equal(want, got), fmt.Sprintf("%q", got), nil
	})
}

// ordersIn returns the orders of a user in a namespace, as admission noted them. A write that met a
// conflict was repeated, so equal neighbours are one order.
func ordersIn(entries []cluster.AuditEntry, namespace, user string) []string {
	const key = "orders.pullpace.dev/"
	var got []string
	for _, e := range entries {
		given := e.Annotations[key+"by"] == user && e.User.Username == user
		if e.Object.Namespace == namespace && given && e.Annotations[key+"decision"] != "" {
			got = append(got, e.Annotations[key+"action"]+" "+e.Annotations[key+"reason"])
		}
	}
	return slices.Compact(got)
}

// checkRecorded returns an error unless the PullBudget's status lists the account's orders.
func checkRecorded(ctx context.Context, a account) error {
	want := []string{"paused it leaks", "paused forged", "resumed it does not", "released customers wait"}
	return stage.Poll(ctx, "the PullBudget to list all orders", func(ctx context.Context) (bool, string, error) {
		var budget v1alpha1.PullBudget
		if err := a.Client.Get(ctx, client.ObjectKey{Name: a.Name}, &budget); err != nil {
			return false, "", err
		}
		var got []string
		for _, r := range budget.Status.Overrides {
			if r.By == a.user() {
				got = append(got, r.Action+" "+r.Reason)
			}
		}
		return slices.Equal(want, got), fmt.Sprintf("%+v", budget.Status.Overrides), nil
	})
}

// checkExplainNamesOrders returns an error unless `explain` shows the orders to a reader.
func checkExplainNamesOrders(ctx context.Context, tenant, reader account, pod string) error {
	for object, note := range map[string]string{
		"deploy/app": "paused by " + tenant.user() + ": it leaks",
		"pod/" + pod: "released by " + tenant.user() + ": customers wait",
	} {
		err := stage.Poll(ctx, "explain to tell of an order", func(ctx context.Context) (bool, string, error) {
			out := reader.run(ctx, "pace", "explain", object)
			return strings.Contains(out.Unwrapped(), note), out.String(), nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// checkLeftToArgoCD returns an error unless a Deployment of Argo CD is left to it and can still be
// watched. Its pods wait for pulls, or because the pod that was released with --now met a 429.
func checkLeftToArgoCD(ctx context.Context, a account) error {
	if out := a.Kubectl(ctx, "annotate", "deploy/app", "-n", a.Name, "argocd.argoproj.io/tracking-id=shop:apps/Deployment:x/app"); out.Code != 0 {
		return fmt.Errorf("giving the Deployment an owner: %s", out)
	}
	return errors.Join(
		a.says(ctx, 1, []string{"belongs to Argo CD", "rollout --kubeconfig=", " deploy/app -n " + a.Name}, "pace", "rollout", "deploy/app", "--restart", "--max-wait", "2h"),
		a.says(ctx, 4, []string{"held=3", "reason="}, "pace", "rollout", "deploy/app", "--follow", "--max-wait", "3s"),
	)
}

// switchOff turns Pace off in the namespace and returns an error unless all pods start at once.
func switchOff(ctx context.Context, s *stage.Stage) error {
	if out := s.Kubectl(ctx, "annotate", "namespace", s.Name, "pullpace.dev/pace=off"); out.Code != 0 {
		return fmt.Errorf("switching the namespace off: %s", out)
	}
	pods, err := s.AwaitPods(ctx, "app", "no pod to be held", func(pods []corev1.Pod) bool { return !someHeld(pods) })
	if err != nil {
		return err
	}
	releases, err := stage.Releases(pods)
	if err != nil {
		return err
	}
	n := len(slices.DeleteFunc(releases, func(r stage.Release) bool { return r.Reason != "NotOptedIn" }))
	if n != stage.Nodes-1 {
		return errors.New("want all but the one that was released before to go since the namespace is off")
	}
	return nil
}
