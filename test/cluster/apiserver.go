//go:build linux

package cluster

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/pullpace/pace/test/cluster/binaries"
)

// startAPIServer starts the API server and waits until it is ready.
func (c *Cluster) startAPIServer(ctx context.Context) error {
	audited, err := c.auditArgs()
	if err != nil {
		return err
	}
	admission, err := c.admissionArgs()
	if err != nil {
		return err
	}
	features := c.featureArgs()
	args := append([]string{
		"kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
		"--bind-address=0.0.0.0", "--secure-port=443", "--advertise-address=" + c.plan.bridge().String(),
		"--service-cluster-ip-range=" + serviceNetwork().String(),
		"--tls-cert-file=" + c.path("pki", "api.crt"), "--tls-private-key-file=" + c.path("pki", "api.key"),
		"--client-ca-file=" + c.path("pki", "ca.crt"),
		"--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction", "--allow-privileged=true",
		"--service-account-issuer=https://kubernetes.default.svc.cluster.local",
		"--service-account-key-file=" + c.path("pki", "accounts.crt"),
		"--service-account-signing-key-file=" + c.path("pki", "accounts.key"),
		"--kubelet-client-certificate=" + c.path("pki", "admin.crt"), "--kubelet-client-key=" + c.path("pki", "admin.key"),
		"--kubelet-preferred-address-types=InternalIP",
		// There is no kube-proxy, so webhooks are called at the addresses of their pods.
		"--enable-aggregator-routing=true",
		"--requestheader-client-ca-file=" + c.path("pki", "ca.crt"), "--requestheader-allowed-names=admin",
		"--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
		"--proxy-client-cert-file=" + c.path("pki", "admin.crt"), "--proxy-client-key-file=" + c.path("pki", "admin.key"),
	}, slices.Concat(audited, admission, features, c.options.APIServerArgs)...)
	p, err := c.launch(ctx, c.world.Cell, "kube-apiserver", args, nil)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.api = p
	c.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return c.waitFor(ctx, "the API server", func(ctx context.Context) error {
		_, err := c.client.Discovery().RESTClient().Get().AbsPath("/readyz").DoRaw(ctx)
		return err
	})
}

// isCondaKubernetes reports whether the programs in a folder have the version of conda-forge.
func isCondaKubernetes(ctx context.Context, built string) (bool, error) {
	version, err := exec.CommandContext(ctx, filepath.Join(built, "kube-apiserver"), "--version").Output()
	if err != nil {
		return false, fmt.Errorf("asking the API server for its version: %w", err)
	}
	return bytes.Contains(version, []byte(binaries.CondaKubernetes)), nil
}

// featureArgs turns MutatingAdmissionPolicy on in conda-forge's Kubernetes, where it is in beta. It is on by default since 1.36.
func (c *site) featureArgs() []string {
	if !c.isCondaKubernetes {
		return nil
	}
	return []string{"--feature-gates=MutatingAdmissionPolicy=true", "--runtime-config=admissionregistration.k8s.io/v1beta1=true"}
}

// RestartAPIServer kills the API server, starts it again and waits until it is ready.
func (c *Cluster) RestartAPIServer(ctx context.Context) error {
	if err := c.StopAPIServer(ctx); err != nil {
		return err
	}
	return c.StartAPIServer(ctx)
}

// StopAPIServer kills the API server. A graceful end would take a minute while watches are open.
func (c *Cluster) StopAPIServer(ctx context.Context) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	return c.api.kill(ctx)
}

// StartAPIServer starts the API server after StopAPIServer.
func (c *Cluster) StartAPIServer(ctx context.Context) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	return c.fail(c.startAPIServer(ctx))
}

// FreezeAPIServer stops the API server for a while: connections stay open, but nothing is answered.
// When it returns, the server runs again in any case.
func (c *Cluster) FreezeAPIServer(ctx context.Context, d time.Duration) error {
	if err := c.checkControl(); err != nil {
		return err
	}
	thaw, err := c.api.freeze(ctx)
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return thaw()
}

// admissionConfig allows pods with the system's priority classes only in namespaces that have a
// quota for them, as GKE does.
const admissionConfig = `apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: ResourceQuota
  configuration:
    apiVersion: apiserver.config.k8s.io/v1
    kind: ResourceQuotaConfiguration
    limitedResources:
    - resource: pods
      matchScopes:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical, system-cluster-critical]}
`

func (c *site) admissionArgs() ([]string, error) {
	config := c.path("admission.yaml")
	if err := os.WriteFile(config, []byte(admissionConfig), 0o600); err != nil {
		return nil, fmt.Errorf("writing the configuration of admission: %w", err)
	}
	return []string{"--admission-control-config-file=" + config}, nil
}

// auditPolicy makes the API server log writes that can hold an order for Pace, the writes of Pace
// that its admission policies validate, and the deletions of pods that Pace may deny.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
  verbs: [create, update, patch]
  resources:
  - {group: apps, resources: [deployments]}
  - {group: batch, resources: [jobs]}
  - {group: pullpace.dev, resources: [pullbudgets]}
- level: Metadata
  verbs: [update, patch]
  resources:
  - {group: "", resources: [pods, nodes]}
- level: Metadata
  userGroups: ["system:serviceaccounts:pullpace-system"]
  verbs: [create, update, patch, delete]
  resources:
  - {group: "", resources: [pods, pods/*, nodes/*, secrets, configmaps]}
  - {group: apps}
  - {group: admissionregistration.k8s.io}
  - {group: pullpace.dev, resources: [pullbudgets]}
  - {group: karpenter.sh}
  - {group: argoproj.io}
- level: Metadata
  users:
  - system:serviceaccount:kube-system:daemon-set-controller
  - system:serviceaccount:kube-system:replicaset-controller
  - system:serviceaccount:kube-system:statefulset-controller
  verbs: [delete]
  resources:
  - {group: "", resources: [pods]}
- level: None
`

// auditArgs returns the arguments that make the API server log writes.
func (c *site) auditArgs() ([]string, error) {
	policy := c.path("audit-policy.yaml")
	if err := os.WriteFile(policy, []byte(auditPolicy), 0o600); err != nil {
		return nil, fmt.Errorf("writing the audit policy: %w", err)
	}
	// Audit reads one file, so the size in MB at which the log is rotated is out of reach.
	return []string{"--audit-policy-file=" + policy, "--audit-log-path=" + c.path("audit.log"), "--audit-log-maxsize=100000"}, nil
}
