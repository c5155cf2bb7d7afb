//go:build linux

package stage

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/pullpace/pace/manifests"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

const metricsPort = 8080

// Scrape returns the metrics of a pod in Pace's namespace, as the shipped PodMonitors get them. The first call for a controller
// applies their account, so only one case of a shared cluster may scrape.
func (l *Lab) Scrape(ctx context.Context, pod *corev1.Pod) ([]byte, error) {
	scheme, token := "http", ""
	if pod.Labels["app.kubernetes.io/name"] == "pacer" {
		var err error
		if token, err = l.scraperToken(ctx); err != nil {
			return nil, err
		}
		scheme = "https"
	}
	code, body, err := ask(ctx, urlOf(scheme, pod, metricsPort, "/metrics"), token)
	if err == nil && code != http.StatusOK {
		err = fmt.Errorf("scraping %s: status %d: %s", pod.Name, code, body)
	}
	return body, err
}

func (l *Lab) scraperToken(ctx context.Context) (string, error) {
	var secret corev1.Secret
	key := client.ObjectKey{Namespace: v1alpha1.Namespace, Name: "pacer-scraper"}
	if err := l.Client.Get(ctx, key, &secret); !apierrors.IsNotFound(err) {
		return string(secret.Data[corev1.ServiceAccountTokenKey]), err
	}
	manifest, err := fs.ReadFile(manifests.Files(), "monitoring/scraper.yaml")
	if err := errors.Join(err, l.Apply(ctx, string(manifest))); err != nil {
		return "", err
	}
	err = Poll(ctx, "the scraper's token and role", func(ctx context.Context) (bool, string, error) {
		const user = "--as=system:serviceaccount:" + v1alpha1.Namespace + ":pacer-scraper"
		err := errors.Join(l.Client.Get(ctx, key, &secret), l.Kubectl(ctx, "auth", "can-i", "get", "/metrics", user).Tells(0, "yes"))
		return len(secret.Data[corev1.ServiceAccountTokenKey]) > 0, "no token", err
	})
	return string(secret.Data[corev1.ServiceAccountTokenKey]), err
}

func urlOf(scheme string, pod *corev1.Pod, port int, path string) string {
	return scheme + "://" + net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(port)) + path
}

// ask sends a GET request directly to a pod, because the API server's proxy passes no token on.
func ask(ctx context.Context, url, token string) (code int, body []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, nil, err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	transport := &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}} // the certificate is self-signed
	response, err := (&http.Client{Transport: transport, Timeout: 30 * time.Second}).Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	return response.StatusCode, body, err
}
