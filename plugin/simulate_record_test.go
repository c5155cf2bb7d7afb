package plugin

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/simulate/trace"
)

// answerTrace makes pods answer when a command asks them for their trace.
func (h *harness) answerTrace(answer func(pod string) ([]byte, error)) {
	connect := h.env.Connect
	h.env.Connect = func(flags *genericclioptions.ConfigFlags, o cluster.Options) (*cluster.Cluster, error) {
		c, err := connect(flags, o)
		c.Ask = func(_ context.Context, pod types.NamespacedName, port int, path string) ([]byte, error) {
			if port != v1alpha1.TracePort || path != "/v1/trace" {
				return nil, errors.New("asked for something else")
			}
			return answer(pod.String())
		}
		return c, err
	}
}

func TestRecordAsksTheReplicaThatTakesTurns(t *testing.T) {
	t.Parallel()
	leader := heartbeat(now)
	leader.Spec.HolderIdentity = new("pacer-b")
	for name, tc := range map[string]struct {
		err  error
		code int
		says string
	}{
		"kept":      {nil, ExitOK, `{"trace":1}`},
		"not kept":  {errors.New("dial tcp4 127.0.0.1:8082: connect: connection refused"), ExitError, "install --trace 64Mi"},
		"deposed":   {&cluster.AnswerError{Code: 503, Text: "NotLeader"}, ExitError, "try again"},
		"forbidden": {errors.New("pods/portforward is forbidden"), ExitError, "forbidden"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, interceptor.Funcs{}, leader.DeepCopy())
			h.answerTrace(func(pod string) ([]byte, error) {
				if pod != "pullpace-system/pacer-b" {
					t.Errorf("pod %s was asked", pod)
				}
				return []byte(`{"trace":1}`), tc.err
			})
			h.expect(h.run("simulate", "record", "--decisions"), tc.code, tc.says)
		})
	}
	none := newHarness(t, interceptor.Funcs{})
	none.expect(none.run("simulate", "record", "--decisions"), ExitError, "not installed")
	none.expect(none.run("simulate", "record", "--decisions", "--all-namespaces"), ExitUsage, "--decisions fetches an existing trace")
	none.expect(none.run("simulate", "record", "--for", "0s"), ExitUsage, "--for must be a duration above zero, not 0s")
}

func TestRecordWritesWhatNewPodsMeet(t *testing.T) {
	t.Parallel()
	seen := make(chan struct{})
	h := newHarness(t, interceptor.Funcs{Watch: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) (watch.Interface, error) {
		w, err := c.Watch(ctx, list, opts...)
		if _, pods := list.(*corev1.PodList); err != nil || !pods {
			return w, err
		}
		events := 0
		return watch.Filter(w, func(e watch.Event) (watch.Event, bool) {
			if events++; events == 2 {
				close(seen) // the first event is recorded by now
			}
			return e, true
		}), nil
	}}, heldPod("old", "api"))
	end := make(chan time.Time)
	h.env.Tick = func(time.Duration) (<-chan time.Time, func()) { return end, func() {} }
	ended := make(chan int)
	go func() { ended <- h.run("simulate", "record", "--for", "1m") }()
	// A pod that comes before the watches have begun is not seen. So create pods until one is.
	go func() {
		var over chan time.Time
		for i := 0; ; i++ {
			if h.client.Create(t.Context(), heldPod("new-"+strconv.Itoa(i), "api")) != nil {
				return
			}
			select {
			case <-seen:
				over = end
			default:
			}
			select {
			case over <- now:
				return
			case <-time.After(20 * time.Millisecond):
			}
		}
	}()
	code := <-ended
	h.expect(code, ExitOK, `{"run":{`, "recorded", `"name":"new-`)
	if strings.Contains(h.out.String(), `"name":"old"`) {
		t.Errorf("a pod that was there before is in the trace:\n%s", h.out.String())
	}
	if _, err := trace.Decode(h.out.Bytes()); err != nil {
		t.Errorf("%v\n%s", err, h.out.String())
	}
}
