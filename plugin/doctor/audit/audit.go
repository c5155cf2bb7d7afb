// Package audit finds the images of a cluster that could not be pulled again. It needs no controller, and adds what one has found.
package audit

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/pacer/text/prose"
	"github.com/pullpace/pace/pacer/wording"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/view"
)

// Options say what to check, and how to reach registries and the user.
type Options struct {
	Client client.Client
	// Namespace is empty for all namespaces.
	Namespace string
	// FromNodes also checks each image with a pod on a node that has it.
	FromNodes bool
	Now       time.Time

	UserAgent string
	Transport http.RoundTripper
	// Login returns the user's own credentials for a registry, or nothing. It may be nil.
	Login func(host string) (user, password string)
	// Notef tells the user something, and Progressf does so only now and then.
	Notef, Progressf func(format string, args ...any)
}

// run is one audit.
type run struct {
	options   Options
	record    *record
	inventory *imagecheck.Inventory
	hosts     map[string]*host
	// unknown names what could not be listed.
	unknown []string
}

// Run checks the images that pods and workloads want.
func Run(ctx context.Context, o Options) (view.Audit, error) {
	a := &run{options: o, hosts: map[string]*host{}}
	if err := a.read(ctx); err != nil {
		return view.Audit{}, err
	}
	uses := a.inventory.Uses()
	direct := a.askRegistries(ctx, uses)
	var ofNodes map[imagecheck.Key]imagecheck.NodeAnswer
	if o.FromNodes && ctx.Err() == nil {
		var err error
		if ofNodes, err = a.askNodes(ctx, uses); err != nil {
			return view.Audit{}, err
		}
	}
	if ctx.Err() != nil {
		return view.Audit{}, ctx.Err()
	}
	schema1 := a.inventory.Schema1()
	var results []result
	for _, use := range uses {
		answer := direct[use.Key.Image]
		e := imagecheck.Evidence{Registry: answer.answer, OtherLogin: answer.withLogin, AppliesToKubelets: a.believed(use), Node: ofNodes[use.Key], Schema1: schema1}
		r := a.record.complete(use, e, o.Now)
		r.platformsUnchecked = answer.answer.PlatformsUnchecked || answer.answer.Reply != imagecheck.Serves
		results = append(results, r)
	}
	model := report(a.inventory, results)
	model.FromNodes = o.FromNodes
	model.Unknown = a.unknown
	return model, nil
}

func (a *run) read(ctx context.Context) (err error) {
	c := a.options.Client
	if a.record, err = readRecord(ctx, c, a.options.Now); err != nil {
		return err
	}
	// Not everybody may read nodes. The pods then tell what runs their containers, without the version.
	nodes, err := cluster.List[corev1.Node](ctx, c, "nodes", &corev1.NodeList{}, nil)
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	a.inventory = imagecheck.NewInventory(nodes)
	inNamespace := client.InNamespace(a.options.Namespace)
	for _, kind := range imagecheck.Kinds() {
		err := cluster.Each(ctx, c, kind.List, func(o client.Object) { a.inventory.AddWorkload(imagecheck.TemplateOf(o)) }, inNamespace)
		switch {
		case apierrors.IsForbidden(err):
			a.unknown = append(a.unknown, "the images of "+kind.Plural+" that run no pod, because you may not list "+kind.Plural)
		case err != nil && !meta.IsNoMatchError(err) && !apierrors.IsNotFound(err):
			return fmt.Errorf("listing %s: %w", kind.Plural, err)
		}
	}
	err = cluster.Each(ctx, c, &corev1.PodList{}, func(pod *corev1.Pod) { a.record.notePod(pod, a.inventory.AddPod(pod)) }, inNamespace)
	if err != nil {
		return fmt.Errorf("listing pods: %w", err)
	}
	return nil
}

// believed reports whether a kubelet would also be told that an image does not exist, if an anonymous client is.
func (a *run) believed(use *imagecheck.Use) bool {
	b := a.record.budgetFor(use)
	if b == nil || use.HasPullSecrets {
		return !use.HasPullSecrets
	}
	return b.Spec.Credentials == nil && imagecheck.AppliesToKubelets(ruleset.Budgeted{Image: use.Key.Image}, b)
}

// askNodes asks a node about each use, after it has told the user what that costs.
func (a *run) askNodes(ctx context.Context, uses []*imagecheck.Use) (map[imagecheck.Key]imagecheck.NodeAnswer, error) {
	answers := map[imagecheck.Key]imagecheck.NodeAnswer{}
	var asked []*imagecheck.Use
	costly := map[string][]*imagecheck.Use{}
	for _, use := range uses {
		switch b := a.record.budgetFor(use); {
		case use.Key.Never:
		case len(use.Copies) == 0:
			// A pull would download the image. Without pull secrets, the registry's own answer is all there is to know.
			if use.HasPullSecrets {
				answers[use.Key] = imagecheck.NodeAnswer{Why: "no node was asked, because no Ready node is known to have its digest"}
			}
		case use.Copies[0].UsesQuota || b != nil && b.ProbesCharged():
			costly[use.Host] = append(costly[use.Host], use)
		default:
			asked = append(asked, use)
		}
	}
	for _, host := range slices.Sorted(maps.Keys(costly)) {
		affordable := a.affordable(ctx, costly[host])
		asked = append(asked, costly[host][:affordable]...)
		for _, use := range costly[host][affordable:] {
			answers[use.Key] = imagecheck.SparedQuota()
		}
	}
	nodes := imagecheck.Nodes{Client: a.options.Client, Live: a.options.Client}
	if err := nodes.RemoveAbandoned(ctx, a.inventory, a.options.Now); err != nil {
		a.options.Notef("Warning: an earlier audit has left pods: %s", err)
	}
	if len(asked) > 0 {
		a.options.Notef("Checking from nodes with %s, at most %d at a time. They run nothing, and are deleted afterwards.", prose.Plural(len(asked), "pod"), imagecheck.AtOnce)
	}
	done := 0
	err := nodes.AskAll(ctx, asked, func(use *imagecheck.Use, answer imagecheck.NodeAnswer) {
		answers[use.Key] = answer
		done++
		a.options.Progressf("nodes have answered %d of %d checks", done, len(asked))
	})
	return answers, err
}

// affordable returns how many checks that use quota are made at one registry, and says so.
func (a *run) affordable(ctx context.Context, uses []*imagecheck.Use) int {
	cost := "Each check at " + wording.Registry(uses[0].Host) + " counts as a pull"
	if uses[0].Copies[0].UsesQuota {
		cost += ", because the nodes run CRI-O"
	}
	allowance, limited := a.allowance(ctx, uses[0])
	if !limited {
		a.options.Notef("%s. Pace knows of no rate limit there, and will make %s unless one is throttled.", cost, prose.Plural(len(uses), "check"))
		return len(uses)
	}
	n := int(min(max(allowance, 0), int64(len(uses))))
	a.options.Notef("%s. Pace will make %d of %s, and leaves most of the quota alone.", cost, n, prose.Plural(len(uses), "check"))
	return n
}
