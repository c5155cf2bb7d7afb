package manifests_test

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// variant is a manifest with one piece of its text replaced, and whether the controller may create the result.
type variant struct {
	from, to string
	may      bool
}

func (v variant) of(t *testing.T, manifest string) string {
	t.Helper()
	if !strings.Contains(manifest, v.from) {
		t.Fatalf("the manifest has no %q", v.from)
	}
	return strings.Replace(manifest, v.from, v.to, 1)
}

// unprivileged returns changes that pre-pull pods and probes must both withstand.
func unprivileged() map[string]variant {
	const pod, container = "restartPolicy:", "imagePullPolicy:"
	return map[string]variant{
		"as Pace creates it":        {may: true},
		"a proxy of a webhook":      {container, `env: [{name: HTTPS_PROXY, value: proxy}], ` + container, true},
		"a Secret in a variable":    {container, `env: [{name: A, valueFrom: {secretKeyRef: {name: a, key: a}}}], ` + container, false},
		"a Secret as variables":     {container, `envFrom: [{secretRef: {name: a}}], ` + container, false},
		"a hook":                    {container, `lifecycle: {postStart: {exec: {command: [sh]}}}, ` + container, false},
		"a liveness probe":          {container, `livenessProbe: {exec: {command: [sh]}}, ` + container, false},
		"a port of the node":        {container, `ports: [{containerPort: 80, hostPort: 80}], ` + container, false},
		"an init container":         {pod, `initContainers: [{name: first, image: a}], ` + pod, false},
		"the node's network":        {pod, `hostNetwork: true, ` + pod, false},
		"root":                      {"runAsNonRoot: true", "runAsNonRoot: false", false},
		"privileges":                {"allowPrivilegeEscalation: false", "privileged: true", false},
		"no seccomp profile":        {", seccompProfile: {type: RuntimeDefault}", "", false},
		"an unconfined pod":         {"RuntimeDefault", "Unconfined", false},
		"an unconfined container":   {"capabilities:", "seccompProfile: {type: Unconfined}, capabilities:", false},
		"no AppArmor":               {"capabilities:", "appArmorProfile: {type: Unconfined}, capabilities:", false},
		"an unmasked /proc":         {"capabilities:", "procMount: Unmasked, capabilities:", false},
		"an SELinux level":          {"runAsNonRoot:", `seLinuxOptions: {level: "s0:c1,c2"}, runAsNonRoot:`, true},
		"a privileged SELinux type": {"runAsNonRoot:", "seLinuxOptions: {type: spc_t}, runAsNonRoot:", false},
		"a safe sysctl":             {"runAsNonRoot:", `sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}], runAsNonRoot:`, true},
		"an unsafe sysctl":          {"runAsNonRoot:", `sysctls: [{name: kernel.msgmax, value: "1"}], runAsNonRoot:`, false},
		"a capability":              {"drop: [ALL]", "add: [SYS_ADMIN]", false},
	}
}

// The controller may create pods that only pull images. Its token must not get a program to run that way.
func TestPodsThatBringImagesRunNothing(t *testing.T) {
	t.Parallel()
	const manifest = `{
metadata: {namespace: shop, name: pre-pull, ownerReferences: [{kind: PrePull, apiVersion: pullpace.dev/v1alpha1, controller: true}]},
spec: {restartPolicy: Never, automountServiceAccountToken: false, securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}},
  schedulingGates: [{name: pullpace.dev/budget}],
  containers: [{name: a, image: a, imagePullPolicy: IfNotPresent, command: [/pullpace.dev/not-run],
    volumeMounts: [{name: not-run, mountPath: /pullpace.dev}],
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}],
  volumes: [{name: not-run, downwardAPI: {items: [{path: not-run, fieldRef: {fieldPath: metadata.name}}]}}]}}`
	token := func(audience string) string {
		return `volumes: [{name: token, projected: {sources: [{serviceAccountToken: {path: token, audience: "` + audience + `"}}]}}, `
	}
	variants := unprivileged()
	variants["a token of a cloud"] = variant{"volumes: [", token("sts.amazonaws.com"), true}
	variants["a token for the API server"] = variant{"volumes: [", token(""), false}
	variants["a token for the API server by name"] = variant{"volumes: [", token("https://kubernetes.default.svc"), false}
	variants["the usual token"] = variant{"automountServiceAccountToken: false,", "", false}
	variants["another command"] = variant{"[/pullpace.dev/not-run]", "[sh]", false}
	variants["a program of the image"] = variant{"mountPath: /pullpace.dev", "mountPath: /elsewhere", false}
	variants["a script of a ConfigMap"] = variant{"volumes: [", "volumes: [{name: script, configMap: {name: script}}, ", false}
	variants["a script of a mark"] = variant{"metadata.name", `"metadata.annotations['a']"`, false}
	variants["a probe of the pod itself"] = variant{"imagePullPolicy:", "readinessProbe: {tcpSocket: {port: 1}}, imagePullPolicy:", true}
	variants["a probe of another host"] = variant{"imagePullPolicy:", "readinessProbe: {tcpSocket: {host: example.com, port: 1}}, imagePullPolicy:", false}
	variants["no gate"] = variant{"pullpace.dev/budget", "example.com/other", false}
	variants["a critical priority"] = variant{"restartPolicy:", "priorityClassName: system-node-critical, restartPolicy:", false}
	variants["in Pace's namespace"] = variant{"namespace: shop", "namespace: pullpace-system", true}
	variants["behind Pace's Service"] = variant{"namespace: shop", "namespace: pullpace-system, labels: {app.kubernetes.io/name: pacer}", false}
	all := policies(t)
	for name, v := range variants {
		got := denials(t, all, request{user: controllerUser, next: parse[corev1.Pod](t, v.of(t, manifest))})
		if (len(got) == 0) != v.may {
			t.Errorf("%s: denied with %q, want it to pass: %t", name, got, v.may)
		}
	}
}

func TestProbesHaveNoPrivileges(t *testing.T) {
	t.Parallel()
	const manifest = `{metadata: {namespace: pullpace-system, name: pacer-probe-1}, spec: {replicas: 1, template: {
metadata: {labels: {app.kubernetes.io/name: pacer-probe}},
spec: {restartPolicy: Always, serviceAccountName: pacer-probe, securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}},
  containers: [{name: a, image: a, imagePullPolicy: IfNotPresent, args: [probe],
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}}}`
	variants := unprivileged()
	variants["the controller's name"] = variant{"name: pacer-probe-1", "name: pacer", false}
	variants["the controller's label"] = variant{"io/name: pacer-probe", "io/name: pacer", false}
	variants["the failsafe's account"] = variant{"serviceAccountName: pacer-probe", "serviceAccountName: pacer-failsafe", false}
	variants["a volume"] = variant{"restartPolicy:", "volumes: [{name: a, secret: {secretName: a}}], restartPolicy:", false}
	variants["many pods"] = variant{"replicas: 1", "replicas: 100", false}
	all := policies(t)
	for name, v := range variants {
		next := parse[appsv1.Deployment](t, v.of(t, manifest))
		// After an upgrade the controller gives its probes the new image.
		old := next.DeepCopy()
		old.Spec.Template.Spec.Containers[0].Image = "earlier"
		for _, r := range []request{{user: controllerUser, next: next}, {user: controllerUser, old: old, next: next}} {
			if got := denials(t, all, r); (len(got) == 0) != v.may {
				t.Errorf("%s, update %t: denied with %q, want it to pass: %t", name, r.old != nil, got, v.may)
			}
		}
		if len(denials(t, all, request{user: failsafeUser, old: old, next: next})) == 0 {
			t.Errorf("%s: the failsafe may change its image", name)
		}
	}
}

func TestControllerWritesOnlyItsOwnPullBudgets(t *testing.T) {
	t.Parallel()
	const budget = `{apiVersion: pullpace.dev/v1alpha1, kind: PullBudget, metadata: {name: hub, labels: {app.kubernetes.io/managed-by: pace}}}`
	own := parse[unstructured.Unstructured](t, budget)
	foreign := parse[unstructured.Unstructured](t, variant{from: "by: pace", to: "by: Helm"}.of(t, budget))
	all := policies(t)
	for r, passes := range map[request]bool{{next: own}: true, {next: foreign}: false, {old: foreign, next: own}: false} {
		r.user = controllerUser
		if got := denials(t, all, r); (len(got) == 0) != passes {
			t.Errorf("%v to %v: denied with %q, want it to pass: %t", r.old, r.next, got, passes)
		}
	}
}
