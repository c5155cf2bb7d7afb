package cluster

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// askPods returns a function that sends an HTTP request to a port of a pod, as `kubectl port-forward` would.
func askPods(config *rest.Config) func(ctx context.Context, pod types.NamespacedName, port int, path string) ([]byte, error) {
	return func(ctx context.Context, pod types.NamespacedName, port int, path string) ([]byte, error) {
		conn, err := forward(config, pod)
		if err != nil {
			return nil, fmt.Errorf("forwarding a port of pod %s: %w", pod, err)
		}
		stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
		defer stop()
		defer func() { _ = conn.Close() }()
		body, err := askThrough(conn, port, path)
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		if err != nil {
			return nil, fmt.Errorf("asking pod %s on port %d: %w", pod, port, err)
		}
		return body, nil
	}
}

// forward opens a connection to a pod by websockets. If a proxy does not support these, it uses SPDY.
func forward(config *rest.Config, pod types.NamespacedName) (httpstream.Connection, error) {
	base, versioned, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	url := *base.JoinPath(versioned, "api/v1/namespaces", pod.Namespace, "pods", pod.Name, "portforward")
	tunnel, err := portforward.NewSPDYOverWebsocketDialerForStreaming(&url, config)
	transport, upgrader, unusable := spdy.RoundTripperFor(config)
	if err := cmp.Or(err, unusable); err != nil {
		return nil, err
	}
	before := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, &url)
	dialer := portforward.NewFallbackDialerForStreaming(tunnel, before, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	conn, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	return conn, err
}

func askThrough(conn httpstream.Connection, port int, path string) ([]byte, error) {
	headers := http.Header{}
	headers.Set(corev1.StreamType, corev1.StreamTypeError)
	headers.Set(corev1.PortHeader, strconv.Itoa(port))
	headers.Set(corev1.PortForwardRequestIDHeader, "0")
	errors, err := conn.CreateStream(headers)
	if err != nil {
		return nil, err
	}
	_ = errors.Close() // the client only reads errors
	headers.Set(corev1.StreamType, corev1.StreamTypeData)
	data, err := conn.CreateStream(headers)
	if err != nil {
		return nil, err
	}
	body, err := get(data, path)
	_ = data.Close()
	if err == nil {
		return body, nil
	}
	// The kubelet's own error explains more than "unexpected EOF".
	if text, _ := io.ReadAll(io.LimitReader(errors, 4<<10)); len(text) > 0 {
		return nil, fmt.Errorf("%s", text)
	}
	return nil, err
}

func get(stream io.ReadWriter, path string) ([]byte, error) {
	request, err := http.NewRequest(http.MethodGet, "http://localhost"+path, nil)
	if err != nil {
		return nil, err
	}
	request.Close = true
	if err := request.Write(stream); err != nil {
		return nil, err
	}
	answer, err := http.ReadResponse(bufio.NewReader(stream), request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	var text io.Reader = answer.Body
	if answer.Header.Get("Content-Encoding") == "gzip" {
		if text, err = gzip.NewReader(answer.Body); err != nil {
			return nil, err
		}
	}
	body, err := io.ReadAll(io.LimitReader(text, 1<<30))
	if err == nil && answer.StatusCode != http.StatusOK {
		err = &AnswerError{Code: answer.StatusCode, Text: string(body[:min(len(body), 200)])}
	}
	return body, err
}

// AnswerError is an HTTP answer other than 200.
type AnswerError struct {
	Code int
	Text string
}

func (e *AnswerError) Error() string { return fmt.Sprintf("answer %d: %s", e.Code, e.Text) }

func askKubelets(c rest.Interface) func(context.Context, string) ([]byte, error) {
	return func(ctx context.Context, node string) ([]byte, error) {
		text, err := c.Get().AbsPath("/api/v1/nodes", node, "proxy/configz").DoRaw(ctx)
		if err != nil {
			return nil, fmt.Errorf("asking the kubelet of node %s: %w", node, err)
		}
		return text, nil
	}
}

var ErrNoTrace = errors.New("the controller keeps no trace")

// Trace reads the recorded decisions from the controller's active replica.
func (c *Cluster) Trace(ctx context.Context) ([]byte, error) {
	lease, _, err := readPart(ctx, c.Client, v1alpha1.Heartbeat, ControllerName)
	if err != nil {
		return nil, err
	}
	if lease.Spec.HolderIdentity == nil {
		return nil, errNoController
	}
	pod := types.NamespacedName{Namespace: v1alpha1.Namespace, Name: *lease.Spec.HolderIdentity}
	text, err := c.Ask(ctx, pod, v1alpha1.TracePort, "/v1/trace")
	if answer, ok := errors.AsType[*AnswerError](err); ok && answer.Code == http.StatusServiceUnavailable {
		return nil, fmt.Errorf("%w: pod %s is no longer the leader; try again", err, pod)
	}
	if err != nil && strings.Contains(err.Error(), "connection refused") {
		return nil, ErrNoTrace
	}
	return text, err
}
