//go:build linux

package stage

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/controller/status"
)

// CheckNamesHidden returns an error if a new ServiceAccount in another namespace finds the stage's held app in Pace's objects or at
// its endpoints. The shipped monitoring must find it, which also shows that there was something to hide.
func (s *Stage) CheckNamesHidden(ctx context.Context, app string) error {
	token, err := s.newStranger(ctx)
	if err != nil {
		return err
	}
	// After an upgrade, the old replicas answer until they have stopped.
	return Poll(ctx, "only the monitoring to find "+app, func(ctx context.Context) (bool, string, error) {
		objects, objectsErr := s.objectsReadWith(ctx, token)
		pages, scraped, pagesErr := s.pagesReadWith(ctx, token)
		if err := errors.Join(objectsErr, pagesErr); err != nil {
			return false, "", err
		}
		inMetrics := fmt.Sprintf(`namespace=%q,workload=%q`, s.Name, app)
		for _, name := range []string{s.Name + "/" + app, s.Host.Name() + "/" + app + ":", fmt.Sprintf(`namespace=%q`, s.Name)} {
			if read := objects + pages; strings.Contains(read, name) {
				return false, "", fmt.Errorf("a stranger finds %s in:\n%s", name, read)
			}
		}
		if !strings.Contains(objects, `\"registry\":\"`+s.Host.Name()) {
			return false, "the summary lacks the stage's registry: " + objects, nil
		}
		return strings.Contains(scraped, inMetrics), "the metrics lack " + inMetrics, nil
	})
}

// newStranger returns the token of a new ServiceAccount without a role.
func (s *Stage) newStranger(ctx context.Context) (string, error) {
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, GenerateName: "stranger-"}}
	if err := s.Client.Create(ctx, account); err != nil {
		return "", fmt.Errorf("creating a ServiceAccount: %w", err)
	}
	request := &authenticationv1.TokenRequest{}
	if err := s.Client.SubResource("token").Create(ctx, account, request); err != nil {
		return "", fmt.Errorf("asking for a token: %w", err)
	}
	return request.Status.Token, nil
}

// objectsReadWith returns the Leases of Pace that a token opens. It returns an error if the token opens anything else.
func (s *Stage) objectsReadWith(ctx context.Context, token string) (string, error) {
	config := rest.AnonymousClientConfig(s.Cluster.RESTConfig())
	config.BearerToken = token
	stranger, err := client.New(config, client.Options{Scheme: s.Client.Scheme(), Mapper: s.Client.RESTMapper()})
	if err != nil {
		return "", fmt.Errorf("making a client: %w", err)
	}
	own := client.InNamespace(v1alpha1.Namespace)
	for _, list := range []client.ObjectList{&v1alpha1.PullBudgetList{}, &v1alpha1.PacePolicyList{}, &v1alpha1.PrePullList{}} {
		if err := stranger.List(ctx, list); !apierrors.IsForbidden(err) && !meta.IsNoMatchError(err) {
			return "", errors.Join(fmt.Errorf("a stranger is not forbidden to read a %T", list), err)
		}
	}
	var leases coordinationv1.LeaseList
	if err := s.Client.List(ctx, &leases, own); err != nil {
		return "", fmt.Errorf("listing Pace's Leases: %w", err)
	}
	var read strings.Builder
	for _, lease := range leases.Items {
		switch err := stranger.Get(ctx, client.ObjectKeyFromObject(&lease), &lease); {
		case apierrors.IsForbidden(err):
		case err != nil:
			return "", fmt.Errorf("reading Lease %s: %w", lease.Name, err)
		case lease.Name == v1alpha1.Heartbeat:
			return "", errors.New("a stranger reads the heartbeat, which names the namespaces in which holds are suspended")
		default:
			read.WriteString(v1alpha1.Mark(lease))
		}
	}
	return read.String(), nil
}

// pagesReadWith returns what Pace's pods tell the holder of a token, and what they tell the monitoring. It returns an error unless
// the controller refuses that token, and a request without one.
func (s *Stage) pagesReadWith(ctx context.Context, token string) (read, scraped string, err error) {
	var pods corev1.PodList
	if err := s.Client.List(ctx, &pods, client.InNamespace(v1alpha1.Namespace)); err != nil {
		return "", "", fmt.Errorf("listing Pace's pods: %w", err)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		name := pod.Labels["app.kubernetes.io/name"]
		if name != "pacer" && name != "pacer-failsafe" {
			continue
		}
		metrics, err := s.Scrape(ctx, pod)
		if err != nil {
			return "", "", err
		}
		if name == "pacer-failsafe" { // it asks for no token
			read += string(metrics)
			continue
		}
		scraped += string(metrics)
		for _, url := range []string{urlOf("https", pod, metricsPort, "/metrics"), urlOf("https", pod, v1alpha1.WebhookPort, status.BudgetsPath)} {
			for token, want := range map[string]int{token: http.StatusForbidden, "": http.StatusUnauthorized} {
				if code, _, err := ask(ctx, url, token); err != nil || code != want {
					return "", "", errors.Join(fmt.Errorf("%s answers with %d, want %d", url, code, want), err)
				}
			}
		}
	}
	return read, scraped, nil
}
