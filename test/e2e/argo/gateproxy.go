//go:build linux

package argo

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/cmd/release/artifacts"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/e2e/stage"
)

// serviceURL is the address in the shipped templates. This cluster has neither kube-proxy nor DNS,
// so nothing answers there.
const serviceURL = "http://pacer.pullpace-system.svc"

// gatePort is the port of the gate on each replica.
const gatePort = "8083"

// The template that lets a step wait asks more often here than as shipped. The one for health asks
// as shipped.
const (
	holdEvery   = 5 * time.Second
	healthEvery = 10 * time.Second
)

// gateProxy stands for the gate's Service. The templates ask it, and it forwards each question to a
// replica of the controller through the API server.
type gateProxy struct {
	lab *stage.Lab
	url string

	mu sync.Mutex
	// replica is the index of the replica that is asked. Like a connection of Argo it stays the
	// same as long as that replica leads.
	replica int
	// cut holds the Rollouts that get no answer, and how often each has asked.
	cut map[types.UID]int
}

func newGateProxy() *gateProxy { return &gateProxy{cut: map[types.UID]int{}} }

// cutOff leaves all questions of a Rollout unanswered until reconnect.
func (f *gateProxy) cutOff(rollout types.UID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.cut[rollout] = 0
}

// reconnect answers the Rollout again. It returns how many questions had no answer.
func (f *gateProxy) reconnect(rollout types.UID) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	refused := f.cut[rollout]
	delete(f.cut, rollout)
	return refused
}

// unanswered returns how many questions of a Rollout had no answer so far.
func (f *gateProxy) unanswered(rollout types.UID) int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.cut[rollout]
}

// leavesUnanswered reports whether a question gets no answer, and counts it.
func (f *gateProxy) leavesUnanswered(question []byte) bool {
	var ask struct{ UID types.UID }
	if json.Unmarshal(question, &ask) != nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	_, down := f.cut[ask.UID]
	if down {
		f.cut[ask.UID]++
	}
	return down
}

// start serves until ctx ends, and creates the templates.
func (f *gateProxy) start(ctx context.Context, lab *stage.Lab) error {
	f.lab = lab
	listener, err := net.Listen("tcp", net.JoinHostPort(f.lab.Cluster.HostAddress().String(), "0"))
	if err != nil {
		return fmt.Errorf("listening for the gate: %w", err)
	}
	f.url = "http://" + listener.Addr().String()
	go func() { _ = http.Serve(listener, f) }() // it ends with the listener
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	for _, name := range []string{"pull-budget.yaml", "pull-health.yaml", "rbac.yaml"} {
		text, err := readShipped(ctx, name)
		if err != nil {
			return err
		}
		if err := f.applyTemplates(ctx, text); err != nil {
			return err
		}
	}
	return nil
}

// readShipped reads a file of the integration that Pace ships.
func readShipped(ctx context.Context, name string) (string, error) {
	tree, err := artifacts.Find(ctx)
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(filepath.Join(tree.Root, "manifests/integrations/argo-rollouts", name))
	if err != nil {
		return "", fmt.Errorf("reading what is shipped: %w", err)
	}
	return string(text), nil
}

// applyTemplates creates the objects of a file, with the address of this proxy and a shorter
// interval.
func (f *gateProxy) applyTemplates(ctx context.Context, text string) error {
	text = strings.NewReplacer(serviceURL, f.url, "interval: 20s", "interval: "+holdEvery.String()).Replace(text)
	for document := range strings.SplitSeq(text, "\n---\n") {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &u.Object); err != nil {
			return fmt.Errorf("reading an object: %w", err)
		}
		if err := f.lab.Client.Create(ctx, u); err != nil {
			return fmt.Errorf("making %s %s: %w", u.GetKind(), u.GetName(), err)
		}
	}
	return nil
}

// ServeHTTP implements http.Handler.
func (f *gateProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil || f.leavesUnanswered(body) {
		panic(http.ErrAbortHandler) // the connection breaks
	}
	answer, err := f.forward(r.Context(), body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(answer)
}

// askPod asks one replica.
func (f *gateProxy) askPod(ctx context.Context, pod string, question []byte) ([]byte, error) {
	return f.lab.Cluster.Client().CoreV1().RESTClient().Post().Namespace(v1alpha1.Namespace).Resource("pods").
		Name(pod+":"+gatePort).SubResource("proxy").Suffix(workload.GatePath).
		SetHeader("Content-Type", "application/json").Body(question).Do(ctx).Raw()
}

// forward asks the replica that led last. If it does not lead or answer, the next question goes to
// another.
func (f *gateProxy) forward(ctx context.Context, question []byte) ([]byte, error) {
	pods, err := f.lab.Controllers(ctx)
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	replica := f.replica
	f.mu.Unlock()
	answer, err := f.askPod(ctx, pods[replica%len(pods)].Name, question)
	if err != nil || bytes.Contains(answer, []byte(core.NotLeader)) {
		f.mu.Lock()
		f.replica = replica + 1
		f.mu.Unlock()
	}
	if err != nil {
		return nil, fmt.Errorf("asking a replica: %w", err)
	}
	return answer, nil
}
