package feedback

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

func TestARuntimeThatGivesUpNamesItsSetting(t *testing.T) {
	t.Parallel()
	const containerd = `rpc error: code = Canceled desc = failed to pull and unpack image "registry.example.com/ml/model:3": `
	for name, tc := range map[string]struct {
		message string
		class   Class
		setting string // empty: the registry did not answer, so no setting helps
	}{
		"containerd unpacks":   {containerd + `failed to extract layer (application/vnd.oci.image.layer.v1.tar+gzip sha256:4f1c) to overlayfs as "extract-1 sha256:77aa": context canceled`, NodeTimeout, "image_pull_progress_timeout"},
		"containerd commits":   {containerd + "failed to commit snapshot extract-1 sha256:77aa: context deadline exceeded", NodeTimeout, "image_pull_progress_timeout"},
		"containerd downloads": {containerd + "failed to copy: context canceled", Timeout, "image_pull_progress_timeout"},
		"CRI-O unpacks":        {`writing blob: adding layer with blob "sha256:4f1c": context canceled`, NodeTimeout, "CRI-O: pull_progress_timeout"},
		"CRI-O copies":         {"rpc error: code = Canceled desc = copying system image from manifest list: copying config: context canceled", Timeout, "CRI-O: pull_progress_timeout"},
		"cri-dockerd":          {"rpc error: code = Unknown desc = context deadline exceeded", Timeout, "--runtime-request-timeout"},
		"no answer to a HEAD":  {containerd + `failed to do request: Head "https://registry.example.com/v2/ml/model/manifests/3": context canceled`, Timeout, ""},
		"no connection":        {"dial tcp 192.0.2.1:443: context deadline exceeded", Timeout, ""},
	} {
		failure := Classify("ErrImagePull", tc.message, "registry.example.com")
		if failure.Class != tc.class {
			t.Errorf("%s: class %s, want %s", name, failure.Class, tc.class)
		}
		for _, facts := range []Fact{0, Settled, ImageServed, NodeFails, OthersFail} {
			fault := Evidence{Failure: failure, Beside: Beside{Facts: facts}}.Judge()
			named := strings.Contains(fault.Remedy, "runtime's timeout")
			if named != (tc.setting != "") || !strings.Contains(fault.Remedy, tc.setting) || fault.Part == AtImage {
				t.Errorf("%s, with facts %b: %+v, want the setting %q", name, facts, fault, tc.setting)
			}
		}
	}
}

func TestANodeThatSentNoCredentialsIsNotToldToRenewThem(t *testing.T) {
	t.Parallel()
	const anonymous = "failed to authorize: failed to fetch anonymous token: unexpected status from GET request to https://HOST/oauth2/token?scope=x: 401 Unauthorized"
	for _, tc := range []struct {
		host, login, message string
		facts                Fact
		want                 string
	}{
		{"example.azurecr.io", "", anonymous, 0, "AcrPull"},
		{"example.azurecr.io", "", anonymous, OthersFail | OneLogin | Runs, "AcrPull"},
		{"1.dkr.ecr.eu-west-1.amazonaws.com", "", "pull access denied: authorization failed: no basic auth credentials", Runs, "IAM role"},
		{"europe-docker.pkg.dev", "", anonymous, 0, "service account"},
		{"registry.example.com", "", anonymous, Runs, "credential provider"},
		{"example.azurecr.io", "shop/acr", anonymous, 0, "shop/acr is missing or has no entry for example.azurecr.io"},
	} {
		failure := Classify("ErrImagePull", strings.Replace(tc.message, "HOST", tc.host, 1), tc.host)
		fault := Evidence{Failure: failure, Beside: Beside{Facts: tc.facts}, Image: core.Image(tc.host + "/app:5"), Host: tc.host, Login: tc.login}.Judge()
		if said := fault.Cause + ". " + fault.Remedy; failure.Class != NoLogin || !strings.Contains(said, tc.want) {
			t.Errorf("%s with facts %b: %s: %s; want NoLogin and %q", tc.host, tc.facts, failure.Class, said, tc.want)
		}
	}
}

func TestEveryHTTPStatusHasAClass(t *testing.T) {
	t.Parallel()
	for _, request := range []string{
		"unexpected status from HEAD request to https://repo.example.com/v2/hub/app/manifests/3: %d %s",
		"failed to copy: httpReadSeeker: failed open: unexpected status code https://repo.example.com/v2/hub/app/blobs/sha256:1: %d %s",
		"failed to authorize: failed to fetch oauth token: unexpected status: %d %s",
		"pulling from host repo.example.com failed with status code [manifests 3]: %d %s",
		"reading manifest 3 in repo.example.com/hub/app: received unexpected HTTP status: %d %s",
		"Requesting bearer token: invalid status code from registry %d (%s)",
		"Error response from daemon: received unexpected HTTP status: %d %s",
	} {
		for status := 100; status < 600; status++ {
			message := fmt.Sprintf(request, status, http.StatusText(status))
			got := Classify("ErrImagePull", message, "repo.example.com").Class
			wantRejected := status < 401 || status == 405 || status == 415 || status == 422
			if got == Unknown || wantRejected && got != Rejected {
				t.Errorf("%s: %s", got, message)
			}
		}
	}
}
