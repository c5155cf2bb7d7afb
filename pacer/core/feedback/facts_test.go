package feedback

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/core"
)

func judge(image, message string) (Failure, Fault) {
	host := core.Image(image).Host()
	f := Classify("ErrImagePull", message, host)
	return f, Evidence{Failure: f, Image: core.Image(image), Host: host}.Judge()
}

// Whatever the node itself answers, or does not, says nothing about a registry.
func TestNoAnswerOfTheNodeItselfPausesAnAccount(t *testing.T) {
	t.Parallel()
	const path = "/v2/acme/api/manifests/1"
	ends := []string{
		"429 Too Many Requests", "429 Too Many Requests\ntoomanyrequests: You have reached your pull rate limit", "500 Internal Server Error", "503 Service Unavailable", "401 Unauthorized", "403 Forbidden",
		"404 Not Found", "400 Bad Request", "451 Unavailable For Legal Reasons", "what", "EOF", "net/http: TLS handshake timeout", "context deadline exceeded", "x509: certificate signed by unknown authority",
		"http: server gave HTTP response to HTTPS client", "dial tcp 127.0.0.1:6443: connect: connection refused", "dial tcp: lookup localhost: no such host", "Service Unavailable", "invalid character '<'",
	}
	for _, host := range []string{"127.0.0.1:6443", "localhost:5000", "[::1]:30020", "LOCALHOST", "127.0.0.53"} {
		for _, request := range []string{
			"unexpected status from HEAD request to https://%s: %s", `failed to do request: Head "http://%s": %s`, "unexpected status code https://%s: %s",
			`pinging container registry: Get "https://%s": %s`, "reading manifest 1 in %s: received unexpected HTTP status: %s", "failed to copy: httpReadSeeker: failed open: unexpected status from GET request to http://%s: %s",
		} {
			for _, end := range ends {
				for _, address := range []string{host + path + "?ns=docker.io", host + path, host + "/v2/acme/api/blobs/sha256:1?ns=docker.io", host + "/token?scope=x"} {
					message := fmt.Sprintf(request, address, end)
					for _, image := range []string{"docker.io/acme/api:1", strings.ToLower(host) + "/acme/api:1"} {
						if f, fault := judge(image, message); fault.PausesAccount() || f.Class.OfRoute() {
							t.Errorf("%s: %s pauses %s: %s", image, f.Class, fault.Pauses, message)
						}
					}
				}
			}
		}
	}
}

// An account is the registry's. What a mirror answers, or does not, says nothing about it, in the words of any runtime.
func TestNoAnswerOfAMirrorPausesAnAccount(t *testing.T) {
	t.Parallel()
	for _, request := range []string{
		"unexpected status from HEAD request to https://HOST/v2/acme/api/manifests/1?ns=docker.io: ",
		`failed to copy: httpReadSeeker: failed open: failed to do request: Get "https://HOST/v2/hub/acme/api/blobs/sha256:1": `,
		"failed to authorize: failed to fetch anonymous token: unexpected status from GET request to https://HOST/service/token?scope=x: ",
		"pulling from host HOST failed with status code [manifests 1]: ",
		"initializing source docker://docker.io/acme/api:1: reading manifest 1 in HOST/acme/api: received unexpected HTTP status: ",
	} {
		for _, end := range []string{"429 Too Many Requests", "502 Bad Gateway", "403 Forbidden", "404 Not Found", "451 Unavailable For Legal Reasons", "what", "EOF", "i/o timeout", "no such host", "x509: certificate has expired"} {
			for _, host := range []string{"cache.example.com", "127.0.0.1:30020"} {
				message := strings.Replace(request, "HOST", host, 1) + end
				if f, fault := judge("docker.io/acme/api:1", message); fault.PausesAccount() || !f.Mirrored || f.Host != host {
					t.Errorf("%s of %q pauses %s, want nothing, and the mirror named: %s", f.Class, f.Host, fault.Pauses, message)
				}
			}
		}
	}
}

// Who was given the manifest has a good login and a good name, whatever a layer is refused with. The pull was charged.
func TestWhatGotToTheLayersHasNoWrongLogin(t *testing.T) {
	t.Parallel()
	for _, step := range []string{
		"failed to copy: httpReadSeeker: failed open: unexpected status code https://hub.example.com/v2/acme/api/blobs/sha256:1: ",
		"failed to copy: httpReadSeeker: failed open: could not fetch content descriptor sha256:1 (application/vnd.oci.image.layer.v1.tar+gzip) from remote: ",
		"error pulling image configuration: download failed after attempts=1: ", "copying system image from manifest list: reading blob sha256:1: ",
	} {
		for _, end := range []string{"401 Unauthorized", "403 Forbidden", "denied: Access denied.", "not found", "unknown blob"} {
			if f, fault := judge("hub.example.com/acme/api:1", step+end); f.Class != Incomplete || !f.Fetched || fault.Pauses != pauseNothing {
				t.Errorf("%s pauses %s, charged: %v, want a part that lacks, no pause, and charged: %s", f.Class, fault.Pauses, f.Fetched, step+end)
			}
		}
	}
}

// A runtime that fails at a file of its node has asked nobody, whatever the system says.
func TestAFileOfTheNodeIsItsFault(t *testing.T) {
	t.Parallel()
	for step, want := range map[string]Class{
		"mkdir /var/lib/containerd/io.containerd.content.v1.content/ingest/1: ": NodeStore, "blob sha256:1 expected at /srv/io.containerd.content.v1.content/blobs/sha256/1: ": NodeStore,
		"creating a temporary directory: mkdir /var/tmp/storage1: ": NodeStore, `unable to read CA cert "/etc/cri/conf.d/hosts/a/ca.crt": `: NodeConfig,
	} {
		for _, end := range []string{"no such file or directory", "permission denied", "not found", "file exists"} {
			if f, fault := judge("docker.io/acme/api:1", step+end); f.Class != want || !fault.AvoidsNode() {
				t.Errorf("%s pauses %s, want %s and the node: %s", f.Class, fault.Pauses, want, step+end)
			}
		}
	}
}

// What fails while the node unpacks an image is no fault of the registry, whatever the words are.
func TestUnpackingNeverPausesAnAccount(t *testing.T) {
	t.Parallel()
	for _, step := range []string{"failed to unpack image on snapshotter overlayfs: ", "failed to extract layer sha256:1: ", "failed to prepare extraction snapshot \"extract-1\": ", "writing blob: adding layer with blob \"sha256:1\": ", "failed to register layer: "} {
		for _, end := range []string{"mismatched image rootfs and manifest layers", "unexpected EOF: unknown", "context canceled", "operation not permitted", "device or resource busy", "file not found: unknown", "access denied", "no space left on device", "timeout", "connection refused", "what"} {
			message := `failed to pull and unpack image "docker.io/acme/api:1": ` + step + end
			if f, fault := judge("docker.io/acme/api:1", message); fault.PausesAccount() || f.Class.OfRoute() || !f.Fetched {
				t.Errorf("%s pauses %s, charged: %v, want nothing of the account, and charged: %s", f.Class, fault.Pauses, f.Fetched, message)
			}
		}
	}
}

// Of several tries the one that got furthest counts, in any order.
func TestTheTryThatGotFurthestCounts(t *testing.T) {
	t.Parallel()
	const head = "unexpected status from HEAD request to https://registry-1.docker.io/v2/acme/api/manifests/1: "
	steps := []struct {
		class   Class
		message string
	}{ // in the order of a pull
		{Mirror, "unexpected status from HEAD request to https://mirror.example.com/v2/acme/api/manifests/1?ns=docker.io: 404 Not Found"},
		{DNS, `failed to do request: Head "https://registry-1.docker.io/v2/acme/api/manifests/1": dial tcp: lookup registry-1.docker.io: no such host`},
		{Auth, head + "401 Unauthorized"},
		{NotFound, "docker.io/acme/api:1: not found"},
		{Reset, `failed to copy: httpReadSeeker: failed open: failed to do request: Get "https://registry-1.docker.io/v2/acme/api/blobs/sha256:1": read: connection reset by peer`},
		{NotAnImage, "failed to unpack image on snapshotter overlayfs: mismatched image rootfs and manifest layers"},
	}
	for i, far := range steps {
		for _, near := range steps[:i] {
			for _, message := range []string{
				"[rpc error: code = Unknown desc = " + near.message + ", rpc error: code = Unknown desc = " + far.message + "]",
				"[rpc error: code = Unknown desc = " + far.message + ", rpc error: code = Unknown desc = " + near.message + "]",
			} {
				if f, _ := judge("docker.io/acme/api:1", message); f.Class != far.class || f.Also != near.class {
					t.Errorf("%s, also %s; want %s, also %s: %s", f.Class, f.Also, far.class, near.class, message)
				}
			}
		}
	}
}

// These are messages of runtimes and registries as people reported them. Names are examples.
func TestWhoAnsweredAndWhoCanAct(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		image, message string
		class          Class
		part           Part
		says           []string
	}{
		"http behind another spelling": {"registry.example.com:5000/shop:1", `failed to do request: Head "https://registry.example.com:5000/v2/shop/manifests/1": http: server gave HTTP response to HTTPS client`,
			PlainHTTP, AtNode, []string{"serves HTTP", "not a certificate problem", "host and port"}},
		"https asked by http": {"registry.example.com:5000/shop:1", "unexpected status from HEAD request to http://registry.example.com:5000/v2/shop/manifests/1: 400 Bad Request", PlainHTTP, AtNode, nil},
		"a Windows build and a login": {"registry.example.com/fluentd:1", "[rpc error: code = Unknown desc = a Windows version 10.0.18362-based image is incompatible with a 10.0.17763 host, rpc error: code = Unknown desc = Error response from daemon: Get https://registry.example.com/v2/fluentd/manifests/latest: unauthorized: authentication required]",
			WrongPlatform, AtImage, []string{"platform"}},
		"an artifact": {"docker.io/example/wasm:1", `failed to pull and unpack image "docker.io/example/wasm:1": failed to unpack image on snapshotter overlayfs: mismatched image rootfs and manifest layers`,
			NotAnImage, AtImage, []string{"downloaded", "not a container image"}},
		"an artifact, containerd 2.4": {"docker.io/example/wasm:1", `failed to pull and unpack image "docker.io/example/wasm:1": number of layers and diffIDs don't match: 2 != 0`,
			NotAnImage, AtImage, nil},
		"a chart, CRI-O": {"ghcr.io/example/chart:1", `unable to pull image or OCI artifact: pull image err: parsing image configuration: unsupported image-specific operation on artifact with type "application/vnd.cncf.helm.config.v1+json"; artifact err: what`, NotAnImage, AtImage, nil},
		"a mirror without a name": {"docker.io/coredns/coredns:1", `failed to copy: httpReadSeeker: failed open: failed to do request: Get "http://cache.example.com/v2/coredns/coredns/manifests/sha256:9b91?ns=docker.io": dial tcp: lookup cache.example.com on 192.0.2.1:53: no such host`,
			DNS, AtRegistry, []string{"the name of the mirror cache.example.com", "fall back to docker.io", "image is fine"}},
		"a mirror without trust":     {"quay.io/acme/api:1", `Head "https://cache.example.com/v2/acme/api/manifests/1?ns=quay.io": tls: failed to verify certificate: x509: certificate signed by unknown authority`, TLS, AtRegistry, []string{"handshake with the mirror cache.example.com"}},
		"the mirror of the node":     {"docker.io/example/app:1", "unexpected status from HEAD request to https://127.0.0.1:6443/v2/example/app/manifests/1?ns=docker.io: 500 Internal Server Error", Localhost, AtNode, []string{"local mirror", "K3s"}},
		"a registry on one's laptop": {"localhost:5000/app:1", `Head "http://localhost:5000/v2/app/manifests/1": dial tcp [::1]:5000: connect: connection refused`, Localhost, AtNode, []string{"from localhost", "all nodes can reach"}},
		"no runtime":                 {"docker.io/acme/api:1", `rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: connection refused"`, Localhost, AtNode, []string{"runtime"}},
		"a cache without its source": {"nexus.example.com:8193/kolla/haproxy:1", "Error response from daemon: unknown: Remote Auto Blocked until 2026-12-22T07:45:05.681Z", Upstream, AtRegistry, []string{"still serves the images that it has cached", "say when"}},
		"a source that is offline":   {"jfrog.example.com/hub/api:1", "unknown: The repository 'hub-remote' is offline", Upstream, AtRegistry, nil},
		"the quota of a project": {"europe-docker.pkg.dev/acme/images/api:1", "429 Too Many Requests: toomanyrequests: Quota exceeded for quota metric 'Requests per project per user' and limit 'Requests per project per user per minute per user' of service 'artifactregistry.googleapis.com' for consumer 'project_number:123'.",
			Throttled, AtLimit, []string{"the project that hosts the image", "raise the quota"}},
		"the quota of everybody":             {"registry.k8s.io/pause:3", "toomanyrequests: Quota exceeded for quota metric 'Requests per project per region'", Throttled, AtLimit, []string{"all users of this registry"}},
		"a proxy that is down":               {"docker.io/acme/api:1", `Head "https://registry-1.docker.io/v2/acme/api/manifests/1": proxyconnect tcp: dial tcp 192.0.2.7:3128: connect: connection refused`, Mirror, AtRegistry, []string{"proxy"}},
		"a proxy that refuses":               {"docker.io/acme/api:1", `Head "https://registry-1.docker.io/v2/acme/api/manifests/1": Forbidden`, Mirror, AtRegistry, []string{"proxy"}},
		"the name of a Service":              {"registry.kube-system.svc.cluster.local:5000/api:1", `Head "https://registry.kube-system.svc.cluster.local:5000/v2/api/manifests/1": dial tcp: lookup registry.kube-system.svc.cluster.local on 192.0.2.1:53: no such host`, DNS, AtImage, []string{"Service"}},
		"no login for Google":                {"europe-docker.pkg.dev/acme/images/api:1", `denied: Unauthenticated request. Unauthenticated requests do not have permission "artifactregistry.repositories.downloadArtifacts"`, NoLogin, AtLogin, []string{"credential provider", "service account"}},
		"a platform that a clean-up removed": {"ghcr.io/acme/api:1", "failed to copy: httpReadSeeker: failed open: content at https://ghcr.io/v2/acme/api/manifests/sha256:34ae not found: not found", Incomplete, AtRegistry, []string{"push the image again"}},
		"a registry that nodes may not ask":  {"docker.io/acme/api:1", "initializing source docker://acme/api:1: registry docker.io is blocked in /etc/containers/registries.conf", NodeConfig, AtNode, []string{"blocks the registry"}},
		"and a mirror that lacks the image": {"quay.io/acme/api:1", "(Mirrors also failed: [cache.example.com:5000/acme/api:1: reading manifest 1 in cache.example.com:5000/acme/api: manifest unknown]): quay.io/acme/api:1: registry quay.io/acme is blocked in /etc/containers/registries.conf",
			Mirror, AtRegistry, []string{"fix the mirror cache.example.com:5000"}},
		"no client certificate":       {"hub.example.com/api:1", `Head "https://hub.example.com/v2/api/manifests/1": remote error: tls: certificate required`, TLS, AtRegistry, []string{"client certificate"}},
		"bytes that were changed":     {"docker.io/acme/api:1", "failed to copy: local error: tls: bad record MAC", Reset, AtRegistry, nil},
		"a format that is too new":    {"ghcr.io/acme/api:1", `initializing image from source docker://ghcr.io/acme/api:1: unsupported docker v2s2 media type: "application/vnd.docker.image.rootfs.diff.tar.zstd"`, NotAnImage, AtImage, []string{"upgrade"}},
		"a node without sockets":      {"docker.io/acme/api:1", `Head "https://registry-1.docker.io/v2/acme/api/manifests/1": dial tcp 192.0.2.1:443: socket: too many open files`, NodeNetwork, AtNode, nil},
		"a cache without credentials": {"1.dkr.ecr.eu-west-1.amazonaws.com/hub/acme/api:1", "pull access denied: denied: The authentication to the upstream registry failed.", Upstream, AtRegistry, nil},
		"a cache that quotes a limit": {"harbor.example.com/hub/acme/api:1", "unexpected status code https://harbor.example.com/v2/hub/acme/api/manifests/1: 500 Internal Server Error - Server message: unknown: You have reached your pull rate limit", Throttled, AtLimit, []string{"upstream registry"}},
		"a token without the right":   {"ghcr.io/acme/api:1", "denied: permission_denied: The token provided does not match expected scopes.", Auth, AtLogin, []string{"renew"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f, fault := judge(tc.image, tc.message)
			if f.Class != tc.class || fault.Part != tc.part {
				t.Errorf("%s at %s, want %s at %s", f.Class, fault.Part, tc.class, tc.part)
			}
			for _, part := range tc.says {
				if text := fault.Cause + "; " + fault.Remedy; !strings.Contains(text, part) {
					t.Errorf("says %q, want %q in it", text, part)
				}
			}
		})
	}
}
