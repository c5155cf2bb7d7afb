package setup

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/kube/inspect"
	"github.com/pullpace/pace/pacer/kube/ruleset"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/lists"
	"github.com/pullpace/pace/plugin/view"
)

// Census counts how many pods pull from which registry. Its zero value is ready to use.
type Census struct {
	Pods  int
	hosts map[string]hostCount
}

// hostCount counts what pulls from one registry.
type hostCount struct {
	ruleset.RegistryUse
	images, nodes sets.Set[string]
	answered      bool // a node had an answer from there
}

// Add counts a pod. It skips pods that have finished, since those never pull again, and Pace's own, which never wait.
func (c *Census) Add(pod *corev1.Pod) {
	if inspect.Finished(pod) || pod.Namespace == v1alpha1.Namespace {
		return
	}
	c.Pods++
	if c.hosts == nil {
		c.hosts = map[string]hostCount{}
	}
	counted := sets.New[string]()
	for _, pull := range inspect.Pulls(&pod.Spec) {
		count, known := c.hosts[pull.Host]
		if !known {
			count = hostCount{images: sets.New[string](), nodes: sets.New[string]()}
		}
		count.images.Insert(string(pull.Image))
		count.nodes.Insert(pod.Spec.NodeName)
		if !counted.Has(pull.Host) {
			count.AddIn(pod.Namespace, 1, pod.Spec.ImagePullSecrets)
		}
		counted.Insert(pull.Host)
		count.answered = count.answered || answered(pod, pull.Host)
		c.hosts[pull.Host] = count
	}
}

// answered reports whether a registry served a pod, or refused it for its rate. Whoever may make pods may name any other
// address, and Pace must not ask there.
func answered(pod *corev1.Pod, host string) bool {
	for _, f := range inspect.Failing(pod) {
		if f.Host == host {
			return f.ThrottledBy(host)
		}
	}
	if len(pod.Status.ContainerStatuses) == 0 { // such as the template of a rollout that the user starts
		return pod.Status.Phase != corev1.PodPending
	}
	return inspect.ServedBy(pod, host)
}

// Unread returns the counts of all registries, for a cluster without Pace: nobody reads their limits there.
func (c *Census) Unread() []view.UnreadRegistry {
	return lists.Map(slices.Sorted(maps.Keys(c.hosts)), func(host string) view.UnreadRegistry {
		count := c.hosts[host]
		return view.UnreadRegistry{Registry: host, Images: len(count.images), Pods: count.Pods, Nodes: len(count.nodes.Clone().Delete(""))}
	})
}

func (c *Census) Registries() int { return len(c.hosts) }

// Propose returns a PullBudget for each registry that has none and that answered a node.
func (c *Census) Propose(known ruleset.Known) (proposals []ruleset.Proposal, notes []string) {
	uses := map[string]*ruleset.RegistryUse{}
	for host, count := range c.hosts {
		if count.answered {
			uses[host] = &count.RegistryUse
		}
	}
	return ruleset.Propose(uses, known)
}

// Count counts the pods of the cluster.
func Count(ctx context.Context, c client.Reader) (Census, error) {
	var census Census
	if err := cluster.Each(ctx, c, &corev1.PodList{}, census.Add); err != nil {
		return census, fmt.Errorf("looking at the images that run: %w", err)
	}
	return census, nil
}

// SecretNames returns the names of the Secrets in Pace's namespace. It does not read their content.
func SecretNames(ctx context.Context, c client.Reader) ([]string, error) {
	secrets, err := cluster.List[metav1.PartialObjectMetadata](ctx, c, "the Secrets in "+v1alpha1.Namespace,
		cluster.Metadata(corev1.SchemeGroupVersion, "SecretList"), nil, client.InNamespace(v1alpha1.Namespace))
	return lists.Map(secrets, func(s metav1.PartialObjectMetadata) string { return s.Name }), err
}

// Manifest returns a PullBudget as YAML to apply.
func Manifest(b *v1alpha1.PullBudget) (string, error) {
	var text strings.Builder
	err := Print(&text, []*unstructured.Unstructured{Object("PullBudget", "", b.Name, b.Spec)})
	return text.String(), err
}
