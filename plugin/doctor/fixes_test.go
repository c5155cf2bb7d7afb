package doctor

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/pullpace/pace/plugin/cluster"
	"github.com/pullpace/pace/plugin/doctor/mirror"
)

// change returns the text of the first fix of a kind, or "".
func (b builder) change(kind string) string {
	for _, fix := range Diagnose(b.Snapshot, Scope{}, nil).Fixes {
		if fix.Kind == kind {
			return fix.Change
		}
	}
	return ""
}

// failsWith adds a pod of deploy/web that cannot pull from Docker Hub although it names a pull secret.
func (b builder) failsWith(message, secret string) *corev1.Pod {
	p := b.waits("shop", "web", "docker.io/acme/web:2.0", "node-1", message)
	p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: secret}}
	return p
}

// paste runs a fix in a shell whose kubectl only prints its arguments and then runs result, which is true or false.
func paste(t *testing.T, change, result string, variables ...string) string {
	t.Helper()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("this needs a POSIX shell")
	}
	sh := exec.CommandContext(t.Context(), "sh", "-c", `kubectl() { echo "$*"; `+result+"; }\n"+change)
	sh.Env = append([]string{"PATH=" + t.TempDir()}, variables...)
	calls, _ := sh.Output() // some fixes must fail, and the calls show whether they did
	return string(calls)
}

func TestFixesOnlyAddPullSecrets(t *testing.T) {
	t.Parallel()
	create := func(name string) string {
		return "create secret docker-registry " + name + " -n shop --docker-server=docker.io --docker-username=kim --docker-password=a b\n"
	}
	patch := func(kind, old, added string) string {
		return "patch " + kind + ` web -n shop -p {"spec":{"template":{"spec":{"imagePullSecrets":[{"name":"` + old + `"},{"name":"` + added + `"}]}}}}` + "\n"
	}
	ownedBy := func(kind string) func(builder) {
		return func(b builder) {
			b.failsWith(hubLimit, "ghcr").OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: "web", Controller: new(true)}}
		}
	}
	const added = "pull-docker-io"
	for name, tc := range map[string]struct {
		plant func(builder)
		want  string
	}{
		"taken for anonymous": {func(b builder) { b.failsWith(hubLimit, "ghcr") }, create(added) + patch("deployment", "ghcr", added)},
		"rejected":            {func(b builder) { b.failsWith(noPassword, "ghcr") }, create(added) + patch("deployment", "ghcr", added)},
		"missing":             {func(b builder) { b.failsWith(hubLimit, "hub") }, create("hub")},
		"a StatefulSet":       {ownedBy("StatefulSet"), create(added) + patch("statefulset", "ghcr", added) + "delete pod -n shop --field-selector metadata.name=web-two-12,status.phase=Pending\n"},
		"a custom resource":   {ownedBy("EphemeralRunner"), create(added)},
		"the name is taken": {func(b builder) {
			b.secret("shop", added, "other")
			b.failsWith(hubLimit, "ghcr")
		}, create(added+"-2") + patch("deployment", "ghcr", added+"-2")},
		"from the ServiceAccount": {func(b builder) {
			b.Deployments = []appsv1.Deployment{{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}}
			b.failsWith(hubLimit, "ghcr")
		}, create(added) + `patch serviceaccount default -n shop --type json -p [{"op":"add","path":"/imagePullSecrets/-","value":{"name":"pull-docker-io"}}]` +
			"\ndelete pod -n shop -l pod-template-hash=two --field-selector status.phase=Pending\n"},
	} {
		b := healthy()
		b.secret("shop", "ghcr", "default")
		tc.plant(b)
		change := b.change(MakeSecret)
		credentials := []string{"USER_DOCKER_IO=kim", "TOKEN_DOCKER_IO=a b"}
		if got := paste(t, change, "true", credentials...); got != tc.want {
			t.Errorf("%s: the fix runs\n%swant\n%s", name, got, tc.want)
		}
		if got := paste(t, change, "true"); got != "" {
			t.Errorf("%s: without credentials, the fix runs %s", name, got)
		}
		if got := paste(t, change, "false", credentials...); strings.Contains(got, "patch") {
			t.Errorf("%s: the fix goes on although no Secret was created: %s", name, got)
		}
	}
}

func TestUnusedSecretsDisplaceNoOthers(t *testing.T) {
	t.Parallel()
	for user, want := range map[string]string{
		"":        `-p {"imagePullSecrets":[{"name":"ghcr"},{"name":"hub"}]}`,
		"default": `--type json -p [{"op":"add","path":"/imagePullSecrets/-","value":{"name":"hub"}}]`,
	} {
		b := healthy()
		b.secret("shop", "ghcr", user)
		b.secret("shop", "hub", "")
		if got := paste(t, b.change(UseSecret), "true"); got != "patch serviceaccount default -n shop "+want+"\n" {
			t.Errorf("the fix runs %s, want one patch with %s", got, want)
		}
	}
}

func TestUndoNeverReturnsToTheFailingRevision(t *testing.T) {
	t.Parallel()
	for working, want := range map[string]string{"3": "kubectl rollout undo deployment/web -n shop --to-revision=3\n", "6": ""} {
		b := healthy()
		b.roll("docker.io/acme/web:typo", noTag)
		revisions := map[string]string{"web-one": working, "web-two": "5"}
		for i := range b.ReplicaSets {
			b.ReplicaSets[i].Annotations = map[string]string{"deployment.kubernetes.io/revision": revisions[b.ReplicaSets[i].Name]}
		}
		if got := b.change(Undo); got != want {
			t.Errorf("revision 5 fails and %s works: the fix is %q, want %q", working, got, want)
		}
	}
}

func TestNoTaintIsDeclaredUnlessDriftIsStopped(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.holds("10m")
	b.NodePools = []cluster.KarpenterPool{{Name: "general"}}
	if got := paste(t, b.change(Declare), "false"); !strings.Contains(got, "Drifted") || strings.Contains(got, "startupTaints") {
		t.Errorf("the fix runs %q, want it to stop after the rejected disruption budget", got)
	}
}

func TestMirrorFixesKeepTheNodesSettings(t *testing.T) {
	t.Parallel()
	b := healthy()
	b.Nodes = nil
	for _, name := range []string{"node-1", "node-2", "node-3", "node-4"} {
		b.node(name, "containerd://2.2.0", "amd64", time.Hour)
	}
	b.roll("docker.io/acme/web:2.0", hubLimit)
	beforeHelm, _, _ := strings.Cut(b.change(Peers), "helm install")
	for want, text := range map[string]string{
		`server = "https://registry-1.docker.io"`: b.change(Mirror),
		`server = "https://quay.io"`:              strings.Join(mirrorSettings(mirror.Mirror{Kind: mirror.Cache, Registry: "quay.io"}, nil), "\n"),
		"If the file exists":                      b.change(Mirror),
		"mirrors and CAs of other registries":     beforeHelm,
		"--set spegel.prependExisting=true":       b.change(Peers),
	} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}
