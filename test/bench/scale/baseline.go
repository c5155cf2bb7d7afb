//go:build linux

package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/bench/measure"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// baselinePod runs the controller of an earlier commit beside the installed one. It leads too, sees the same changes at the same
// time, and answers the same requests, so a busy minute of the machine slows both alike. All its writes are dry runs.
const baselinePod = "pacer-baseline"

// startBaseline starts baselinePod and waits for its first turn. Its writes are made dry runs until ctx ends.
func (b *bench) startBaseline(ctx context.Context) error {
	earlier, err := b.Earlier(ctx, b.baseline)
	if err != nil {
		return err
	}
	proxy, err := b.serveDryRuns(ctx)
	if err != nil {
		return err
	}
	pod, err := baselinePodOf(earlier, proxy)
	if err != nil {
		return err
	}
	if err := b.Client.Create(ctx, pod); err != nil {
		return fmt.Errorf("creating the baseline: %w", err)
	}
	if err := b.awaitReplicas(ctx, b.Lab, "app="+baselinePod, 1); err != nil {
		return err
	}
	fmt.Printf("baseline commit=%s\n", b.baseline)
	return stage.Poll(ctx, "the baseline's first turn", func(ctx context.Context) (bool, string, error) {
		used, err := measure.LookAt(ctx, b.Lab, baselinePod)
		return used.Turn.Count(nil) > 0, "no turn", err
	})
}

// stopBaseline kills baselinePod.
func (b *bench) stopBaseline(ctx context.Context) error {
	err := b.fast.CoreV1().Pods(v1alpha1.Namespace).Delete(ctx, baselinePod, metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
	if err != nil {
		return fmt.Errorf("deleting the baseline: %w", err)
	}
	return nil
}

// baselinePodOf returns a pod with the settings of the earlier commit's Deployment, which finds the API server at another address.
// The webhook's Service does not select it.
func baselinePodOf(earlier ground.Earlier, apiServer netip.AddrPort) (*corev1.Pod, error) {
	text, err := os.ReadFile(filepath.Join(earlier.Chart, "controller", "deployment.yaml"))
	if err != nil {
		return nil, fmt.Errorf("reading the baseline's Deployment: %w", err)
	}
	var d appsv1.Deployment
	if err := yaml.Unmarshal(text, &d); err != nil {
		return nil, fmt.Errorf("decoding the baseline's Deployment: %w", err)
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.Namespace, Name: baselinePod, Labels: map[string]string{"app": baselinePod}},
		Spec:       d.Spec.Template.Spec,
	}
	container := &pod.Spec.Containers[0]
	container.Image = earlier.Image
	container.Lifecycle = nil
	container.Args = append(container.Args, "--leader-elect=false", "--metrics-secure=false")
	container.Env = append(container.Env,
		corev1.EnvVar{Name: "KUBERNETES_SERVICE_HOST", Value: apiServer.Addr().String()},
		corev1.EnvVar{Name: "KUBERNETES_SERVICE_PORT", Value: fmt.Sprint(apiServer.Port())})
	return pod, nil
}

// serveDryRuns starts a proxy of the API server that turns every write into a dry run. Callers bring their own credentials.
func (b *bench) serveDryRuns(ctx context.Context) (netip.AddrPort, error) {
	config := rest.AnonymousClientConfig(b.Cluster.RESTConfig())
	target, err := url.Parse(config.Host)
	if err != nil {
		return netip.AddrPort{}, fmt.Errorf("reading the API server's address: %w", err)
	}
	transport, err := rest.TransportFor(config)
	if err != nil {
		return netip.AddrPort{}, fmt.Errorf("making the proxy's client: %w", err)
	}
	host := b.Cluster.HostAddress()
	certificate, err := b.Cluster.ServerCertificate(host.String())
	if err != nil {
		return netip.AddrPort{}, err
	}
	listener, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(netip.AddrPortFrom(host, 0)))
	if err != nil {
		return netip.AddrPort{}, fmt.Errorf("listening for the baseline: %w", err)
	}
	quiet := log.New(io.Discard, "", 0) // watches end with errors when the baseline is killed
	server := &http.Server{
		Handler:   &httputil.ReverseProxy{Transport: transport, Rewrite: func(r *httputil.ProxyRequest) { asDryRun(r, target) }, ErrorLog: quiet},
		TLSConfig: &tls.Config{Certificates: []tls.Certificate{certificate}},
		ErrorLog:  quiet,
	}
	go func() { _ = server.ServeTLS(listener, "", "") }()
	context.AfterFunc(ctx, func() { _ = server.Close() })
	return netip.AddrPortFrom(host, listener.Addr().(*net.TCPAddr).AddrPort().Port()), nil
}

func asDryRun(r *httputil.ProxyRequest, target *url.URL) {
	r.SetURL(target)
	if r.In.Method == http.MethodGet {
		return
	}
	query := r.Out.URL.Query()
	query.Set("dryRun", metav1.DryRunAll)
	r.Out.URL.RawQuery = query.Encode()
	if r.In.Method == http.MethodDelete { // the options in its body would take precedence
		r.Out.Body = nil
		r.Out.ContentLength = 0
	}
}
