package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// mirrorCluster has three Ready nodes, and fails the test if anything is created.
func mirrorCluster(t *testing.T, labels map[string]string, objects ...client.Object) *harness {
	for i := range 3 {
		objects = append(objects, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("worker-", i), Labels: labels},
			Status:     corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
		})
	}
	return newHarness(t, interceptor.Funcs{Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
		t.Error("an object was created")
		return errors.New("a write")
	}}, objects...)
}

func TestCheckMirrorSpendsNothingInADryRunOrWithoutAResult(t *testing.T) {
	t.Parallel()
	h := mirrorCluster(t, map[string]string{"p2p.k3s.cattle.io/enabled": "true"})
	h.expect(h.run("check", "mirror", "--dry-run", "--nodes", "2"), ExitOK, "up to 18 pods in namespace shop", "up to 4 pulls from docker.io", "busybox", "1 node: not Ready")
	h.expect(h.run("check", "mirror", "--nodes", "1"), ExitUnknown, "at least two")
	h.expect(h.run("check", "mirror", "--cache"), ExitUnknown, "CANNOT TELL", "Install Pace", "access log")
	h.expect(h.run("check", "mirror", "absent"), ExitError, "no node has a known pool label")
	for _, flags := range []string{"--nodes 0", "--image A", "--image a --image quay.io/b", "--image a --image a:latest", "--cache --image a", "pod/a"} {
		h.expect(h.run(strings.Fields("check mirror "+flags)...), ExitUsage)
	}
	h = mirrorCluster(t, nil, budget(5))
	h.expect(h.run("check", "mirror"), ExitUnknown, "may use 6 pulls")
}

func TestCheckMirrorNamesAPoolLabelThatNoNodeHas(t *testing.T) {
	t.Parallel()
	h := mirrorCluster(t, map[string]string{"p2p.k3s.cattle.io/enabled": "true", "example.com/pool": "a"})
	h.expect(h.run("check", "mirror", "--dry-run", "--pool-label", "nosuch"), ExitOK, `No node has the label "nosuch"`)
	if got := fmt.Sprint(h.run("check", "mirror", "--dry-run", "--pool-label", "example.com/pool")); strings.Contains(got, "of --pool-label") {
		t.Errorf("a label of all nodes gets a warning: %s", got)
	}
	h = mirrorCluster(t, map[string]string{"p2p.k3s.cattle.io/enabled": "true", "example.com/pool": "a"}, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "odd"}})
	h.expect(h.run("check", "mirror", "--dry-run", "--pool-label", "example.com/pool"), ExitOK, "is missing on 1 of 4 nodes")
}
