package plugin

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func myLogin(string) (user, password string) { return "me", "mine" }

// Harbor denies a repository with 401, so its 404 means that an image is absent. Other registries hide one behind a 404.
func TestAuditBelievesA404ToALoginThatMayListTags(t *testing.T) {
	t.Parallel()
	for status, want := range map[int]int{http.StatusOK: ExitHold, http.StatusNotFound: ExitUnknown} {
		w := &auditWorld{serve: func(w *httptest.ResponseRecorder, r *http.Request) bool {
			_, _, loggedIn := r.BasicAuth()
			if !loggedIn || !strings.HasSuffix(r.URL.Path, "/tags/list") {
				return false
			}
			w.WriteHeader(status)
			return true
		}}
		h := w.cluster(t, pulledOn("n1", "shop", "app", "r.test/private-deleted:1", "sound"))
		h.env.RegistryLogin = myLogin
		h.audit(want)
	}
}

func TestAuditKeepsUsingALoginThatAnotherTeamsRepositoryDenies(t *testing.T) {
	t.Parallel()
	objects := []client.Object{pulledOn("n1", "shop", "foreign", "r.test/a-foreign:1", "sound"), pulledOn("n1", "shop", "late", "r.test/private-untagged:1", "sound")}
	for i := range 20 {
		objects = append(objects, pulledOn("n1", "shop", fmt.Sprint("app", i), fmt.Sprintf("r.test/private-%d:1", i), "sound"))
	}
	w := &auditWorld{serve: func(w *httptest.ResponseRecorder, r *http.Request) bool {
		if !strings.Contains(r.URL.Path, "foreign") {
			return false
		}
		w.Header().Set("WWW-Authenticate", `Basic realm="r"`)
		w.WriteHeader(http.StatusUnauthorized)
		return true
	}}
	h := w.cluster(t, objects...)
	h.env.RegistryLogin = myLogin
	if got := h.audit(ExitHold, "--from-nodes"); got.Images[0].Image != "r.test/private-untagged:1" || got.Checked != 21 {
		t.Errorf("%d images are checked, want all but the foreign one, and lost are %+v", got.Checked, got.Images)
	}
}

// Admission copies the pull secrets of a ServiceAccount only into a new pod that names none.
func TestAuditChecksWithTheSecretsThatANewPodWouldGet(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		ofPod, ofAccount string
		want             int
	}{{"sound", "revoked", ExitHold}, {"revoked", "sound", ExitOK}} {
		w := &auditWorld{admit: func(p *corev1.Pod) error {
			if len(p.Spec.ImagePullSecrets) == 0 {
				p.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: tc.ofAccount}}
			}
			return nil
		}}
		h := w.cluster(t, deployment("api"), pulledOn("n1", "shop", "api", "r.test/private:1", tc.ofPod))
		h.env.RegistryLogin = myLogin
		h.audit(tc.want, "--from-nodes")
	}
}

// containerd reports the first digest of all that lead to an image, and each cached build gets a new index.
func TestAuditTriesTheOtherDigestsOfARebuiltImage(t *testing.T) {
	t.Parallel()
	pod := pulledOn("n1", "shop", "app", "r.test/private:1", "sound")
	cleaned := pod.Status.ContainerStatuses[0].ImageID
	n := node("n1", 0)
	n.Status.Images = []corev1.ContainerImage{{Names: []string{cleaned, "r.test/private@" + digestFor("rebuilt"), "r.test/private:1"}}}
	w := &auditWorld{kubelet: func(p *corev1.Pod) {
		if p.Spec.Containers[0].Image == cleaned {
			failPull(p, cleaned+": not found")
		}
	}}
	if got := stateOf(w.cluster(t, n, pod).audit(ExitUnknown, "--from-nodes")); got != "digest" {
		t.Errorf("the image is %s, although the node can pull it by its other digest", got)
	}
}

// These are Kyverno's samples require-probes, require-labels and require-ro-rootfs.
func TestAuditAdaptsItsPodToAdmissionPolicies(t *testing.T) {
	t.Parallel()
	const label = "app.kubernetes.io/name"
	pod := pulledOn("n1", "shop", "app", "r.test/web:1")
	pod.Labels[label] = "app"
	w := &auditWorld{admit: func(p *corev1.Pod) error {
		if c := p.Spec.Containers[0]; c.LivenessProbe == nil || c.SecurityContext.ReadOnlyRootFilesystem == nil || p.Labels[label] == "" {
			return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, p.Name, errors.New(`admission webhook "validate.kyverno.svc" denied the request`))
		}
		return nil
	}}
	if w.cluster(t, pod).audit(ExitOK, "--from-nodes"); len(w.pods) != 1 {
		t.Errorf("%d pods, want one", len(w.pods))
	}
}

// ECR Public allows one anonymous pull per second, and another client has just made one.
func TestAuditStaysWithinALimitPerSecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		limit := rate.NewLimiter(1, 1)
		limit.Allow()
		w := &auditWorld{serve: func(w *httptest.ResponseRecorder, _ *http.Request) bool {
			if limit.Allow() {
				return false
			}
			w.WriteHeader(http.StatusTooManyRequests)
			return true
		}}
		if got := w.cluster(t, manyImages(10, "public.ecr.aws")...).audit(ExitOK); got.Checked != 10 || len(w.requests) != 10+1 {
			t.Errorf("%d requests check %d images, want 11 for 10", len(w.requests), got.Checked)
		}
	})
}

func TestTheLoginOfAzACRIsSentAsAPassword(t *testing.T) {
	const user = "00000000-0000-0000-0000-000000000000"
	dir := t.TempDir()
	config := fmt.Sprintf(`{"auths": {"acme.azurecr.io": {"auth": %q, "identitytoken": "refresh"}}}`, base64.StdEncoding.EncodeToString([]byte(user+":")))
	if err := os.WriteFile(filepath.Join(dir, "config.json"), []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DOCKER_CONFIG", dir)
	if name, password := registryLogin("acme.azurecr.io"); name != user || password != "refresh" {
		t.Errorf("the login is %q and %q", name, password)
	}
}

// Harbor answers 412 once a scan has found a vulnerability.
func TestAuditCountsABlockedImageAsLost(t *testing.T) {
	t.Parallel()
	w := &auditWorld{
		serve: func(w *httptest.ResponseRecorder, r *http.Request) bool {
			if strings.Contains(r.URL.Path, "private") {
				return false
			}
			w.WriteHeader(http.StatusPreconditionFailed)
			return true
		},
		kubelet: func(p *corev1.Pod) {
			failPull(p, "unexpected status from HEAD request to https://r.test/v2/private/manifests/1: 412 Precondition Failed")
		},
	}
	for image, flags := range map[string][]string{"r.test/web:1": nil, "r.test/private:1": {"--from-nodes"}} {
		if got := stateOf(w.cluster(t, pulledOn("n1", "shop", "app", image, "sound")).audit(ExitHold, flags...)); got != "Policy" {
			t.Errorf("%s is %s", image, got)
		}
	}
}

// A kubelet matches pull secrets by the host that a pod names.
func TestThePodOfAnAuditSpellsTheRegistryAsItsWorkload(t *testing.T) {
	t.Parallel()
	w := &auditWorld{}
	w.cluster(t, pulledOn("n1", "shop", "app", "registry-1.docker.io/acme/web:1", "sound")).audit(ExitOK, "--from-nodes")
	if got, want := w.pods[0].Spec.Containers[0].Image, "registry-1.docker.io/acme/web@"+digestFor("acme/web"); got != want {
		t.Errorf("the pod pulls %s, want %s", got, want)
	}
}

// GHCR wants a token even for a public image.
func TestAuditGetsATokenFromTheTargetOfARedirect(t *testing.T) {
	t.Parallel()
	w := &auditWorld{serve: func(w *httptest.ResponseRecorder, r *http.Request) bool {
		switch authorization := r.Header.Get("Authorization"); {
		case r.URL.Host != "r.test":
			if authorization != "" {
				t.Errorf("%s gets the token of another registry", r.URL.Host)
			}
			return false
		case r.URL.Path == "/token":
			fmt.Fprint(w, `{"token": "anonymous"}`)
		case authorization == "Bearer anonymous":
			return false
		default:
			w.Header().Set("WWW-Authenticate", `Bearer realm="https://r.test/token",service="r.test"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
		return true
	}}
	w.cluster(t, manyImages(8, "front.test")...).audit(ExitOK)
}
