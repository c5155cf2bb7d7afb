//go:build linux

package mainjob

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// restricted takes away all that docs/threat-model.md and docs/tenants.md offer, and then changes the mode with the plugin.
// The restrictions must last, and the controller must still hold pods.
func restricted(ctx context.Context, s *stage.Stage, _ *suite.Report) error {
	return thenUninstall(ctx, s, func(string) error {
		const (
			args = `[{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--metrics-secure"},
				{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--authorize-budgets"}]`
			viewers    = `{"subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"Group","name":"operators"}]}`
			controller = "--as=system:serviceaccount:" + v1alpha1.Namespace + ":pacer"
		)
		err := errors.Join(
			s.Install(ctx, "--without-evictions", "--without-prepulls"),
			s.Kubectl(ctx, "patch", "deployment", "pacer", "-n", v1alpha1.Namespace, "--type=json", "-p", args).Tells(0),
			s.Kubectl(ctx, "patch", "clusterrolebinding", "pace-view", "--type=merge", "-p", viewers).Tells(0),
			s.Install(ctx, stage.Enforcing()...),
			// The newest replica is asked below, and has no address until it has started.
			s.Kubectl(ctx, "rollout", "status", "deployment/pacer", "-n", v1alpha1.Namespace).Tells(0),
			s.Kubectl(ctx, "auth", "can-i", "create", "pods", "-n", s.Name, controller).Tells(1, "no"),
			s.Kubectl(ctx, "auth", "can-i", "create", "pods", "--subresource=eviction", "-n", s.Name, controller).Tells(1, "no"),
			s.Kubectl(ctx, "auth", "can-i", "list", "pullbudgets", "--as=tenant").Tells(1, "no"),
		)
		if err != nil {
			return err
		}
		// The API server's proxy sends no token to the pod.
		pods := s.Kubectl(ctx, "get", "pods", "-n", v1alpha1.Namespace, "-l", "app.kubernetes.io/name=pacer",
			"--field-selector=status.phase=Running", "--sort-by=.metadata.creationTimestamp", "-o", "jsonpath={.items[-1].metadata.name}")
		metrics := fmt.Sprintf("/api/v1/namespaces/%s/pods/https:%s:8080/proxy/metrics", v1alpha1.Namespace, strings.TrimSpace(pods.Stdout))
		if err := errors.Join(pods.Tells(0), s.Kubectl(ctx, "get", "--raw", metrics).Tells(1, "logged in")); err != nil {
			return err
		}
		return holdAService(ctx, s)
	})
}
