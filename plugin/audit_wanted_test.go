package plugin

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// waitingFor returns a pod whose kubelet has failed to pull its image, or one without a node if there is no cause.
func waitingFor(image, cause string, secrets ...string) *corev1.Pod {
	pod := pulledOn("n1", "shop", "app", image, secrets...)
	pod.Status = corev1.PodStatus{Phase: corev1.PodPending}
	if cause == "" {
		pod.Spec.NodeName = ""
	} else {
		failPull(pod, cause)
	}
	return pod
}

func TestAuditCoversImagesThatNoPodRuns(t *testing.T) {
	t.Parallel()
	const revoked = "failed to authorize: failed to fetch oauth token: unexpected status: 401 Unauthorized"
	template := corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "r.test/deleted:1"}}}}
	named := metav1.ObjectMeta{Namespace: "shop", Name: "app"}
	leaving := waitingFor("r.test/deleted:1", "not found")
	leaving.DeletionTimestamp, leaving.Finalizers = new(metav1.NewTime(now)), []string{"example.com/keep"}
	for name, tc := range map[string]struct {
		object client.Object
		code   int
		says   string
	}{
		"the last copy is gone":     {waitingFor("r.test/deleted:1", "r.test/deleted:1: not found"), ExitHold, "1 pod cannot pull it now"},
		"a private image is gone":   {waitingFor("r.test/private:1", "r.test/private:1: not found", "sound"), ExitHold, "shop/deploy/app"},
		"a secret is revoked":       {waitingFor("r.test/private:1", revoked, "revoked"), ExitHold, "shop/deploy/app"},
		"a pod has no node":         {waitingFor("r.test/deleted:1", ""), ExitHold, "shop/deploy/app"},
		"the image is back":         {waitingFor("r.test/web:1", "r.test/web:1: not found"), ExitUnknown, "a pod still fails to pull it"},
		"a pod is throttled":        {waitingFor("r.test/web:1", "unexpected status: 429 Too Many Requests"), ExitUnknown, "r.test/web:1"},
		"a failing pod is deleted":  {leaving, ExitOK, "No image is in use"},
		"a DaemonSet has no node":   {&appsv1.DaemonSet{ObjectMeta: named, Spec: appsv1.DaemonSetSpec{Template: template}}, ExitHold, "shop/ds/app"},
		"a quota rejects every pod": {&appsv1.Deployment{ObjectMeta: named, Spec: appsv1.DeploymentSpec{Replicas: new(int32(2)), Template: template}}, ExitHold, "shop/deploy/app"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := (&auditWorld{}).cluster(t, node("n1", 0), tc.object)
			h.expect(h.run("audit"), tc.code, tc.says)
		})
	}
}

// servesIndex answers each tag with an index for amd64 and arm64, whose manifest for arm64 was deleted.
func servesIndex(w *httptest.ResponseRecorder, r *http.Request) bool {
	if strings.HasSuffix(r.URL.Path, digestFor("arm64")) {
		w.WriteHeader(http.StatusNotFound)
		return true
	}
	if strings.HasSuffix(r.URL.Path, digestFor("amd64")) {
		w.Header().Set("Docker-Content-Digest", digestFor("amd64"))
		return true
	}
	w.Header().Set("Content-Type", "application/vnd.oci.image.index.v1+json")
	w.Header().Set("Docker-Content-Digest", digestFor("web"))
	const entry = `{"digest": %q, "platform": {"os": "linux", "architecture": %q}}`
	fmt.Fprintf(w, `{"manifests": [`+entry+`, `+entry+`]}`, digestFor("amd64"), "amd64", digestFor("arm64"), "arm64")
	return true
}

func TestAuditChecksThePlatformsOfNodesWhereThatIsFree(t *testing.T) {
	t.Parallel()
	const onlyTags = "The registries still have the tags of all images in use."
	for name, tc := range map[string]struct {
		host, architectures, selects string
		remaining, code              int
		says                         string
	}{
		"a node needs what is gone": {host: "r.test", architectures: "amd64 arm64", code: ExitHold, says: "r.test/web:1"},
		"no node needs it":          {host: "r.test", architectures: "amd64", says: "All images in use can still be pulled."},
		"the pods avoid that node":  {host: "r.test", architectures: "amd64 arm64", selects: "amd64", says: "All images in use can still be pulled."},
		"the index has no platform": {host: "r.test", architectures: "s390x", code: ExitHold, says: "r.test/web:1"},
		"a limit is published":      {host: "docker.io", architectures: "arm64", says: onlyTags},
		"a limit is reported":       {host: "r.test", architectures: "arm64", remaining: 50, says: onlyTags},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pod := pulledOn("n1", "shop", "app", tc.host+"/web:1")
			if tc.selects != "" {
				pod.Spec.NodeSelector = map[string]string{corev1.LabelArchStable: tc.selects}
			}
			objects := []client.Object{pod}
			for architecture := range strings.FieldsSeq(tc.architectures) {
				n := node(architecture, 0)
				n.Labels = map[string]string{corev1.LabelOSStable: "linux", corev1.LabelArchStable: architecture}
				objects = append(objects, n)
			}
			w := &auditWorld{remaining: tc.remaining, serve: servesIndex}
			h := w.cluster(t, objects...)
			h.expect(h.run("audit"), tc.code, tc.says)
			if pulls := slices.ContainsFunc(w.requests, func(r string) bool { return strings.HasPrefix(r, "GET ") }); pulls && tc.says == onlyTags {
				t.Errorf("the audit has used quota: %v", w.requests)
			}
		})
	}
}
