package puller

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// userAgent is that of the runtime that the package plays.
const userAgent = "containerd/v2.4.2"

// attempts is how often containerd 2.4 sends a request that gets a 429, the first time included.
const attempts = 5

// acceptedTypes are the kinds of manifest that a runtime accepts.
var acceptedTypes = strings.Join([]string{
	string(types.DockerManifestSchema2), string(types.DockerManifestList),
	string(types.OCIManifestSchema1), string(types.OCIImageIndex), "*/*",
}, ", ")

// An Image is an image on a node. Its zero value stands for one that the node lacks.
type Image struct {
	Ref, Repo, Digest string
	Size              int64
}

// ID returns the name of the image by its digest.
func (i Image) ID() string { return i.Repo + "@" + i.Digest }

// Pull asks a registry for an image as containerd does. A HEAD resolves the tag. Unless the node has that digest cached, a GET fetches
// its manifest. If that is an index, another GET fetches the manifest for this machine.
func Pull(ctx context.Context, client *http.Client, text string, cached Image) (Image, error) {
	ref, err := name.ParseReference(text)
	if err != nil {
		return Image{}, fmt.Errorf("failed to parse image %q: %w", text, err)
	}
	fail := func(err error) (Image, error) {
		return Image{}, fmt.Errorf("failed to pull and unpack image %q: %w", ref.Name(), err)
	}
	head, err := requestManifest(ctx, client, http.MethodHead, ref, ref.Identifier())
	if err != nil {
		return Image{}, fmt.Errorf("failed to pull and unpack image %q: failed to resolve reference %q: %w", ref.Name(), ref.Name(), err)
	}
	if head.digest == cached.Digest {
		return cached, nil
	}
	got, err := requestManifest(ctx, client, http.MethodGet, ref, head.digest)
	if err != nil {
		return fail(fmt.Errorf("failed to copy: httpReadSeeker: failed open: %w", err))
	}
	found := Image{Ref: ref.Name(), Repo: ref.Context().Name(), Digest: head.digest, Size: int64(len(got.body))}
	if !types.MediaType(got.kind).IsIndex() {
		return found, nil
	}
	child, err := platform(got.body)
	if err != nil {
		return fail(err)
	}
	if _, err := requestManifest(ctx, client, http.MethodGet, ref, child); err != nil {
		return fail(fmt.Errorf("failed to copy: httpReadSeeker: failed open: %w", err))
	}
	return found, nil
}

// answer is a manifest as a registry sent it.
type answer struct {
	digest, kind string
	body         []byte
}

// requestManifest sends a request. If it gets a 429 it sends it again.
func requestManifest(ctx context.Context, client *http.Client, method string, ref name.Reference, identifier string) (answer, error) {
	url := fmt.Sprintf("%s://%s/v2/%s/manifests/%s", ref.Context().Scheme(), ref.Context().RegistryStr(), ref.Context().RepositoryStr(), identifier)
	var err error
	for range attempts {
		var got answer
		var status int
		got, status, err = send(ctx, client, method, url)
		if status == http.StatusNotFound && method == http.MethodHead {
			return answer{}, fmt.Errorf("%s: not found", ref.Name())
		}
		if status != http.StatusTooManyRequests {
			return got, err
		}
	}
	return answer{}, err
}

func send(ctx context.Context, client *http.Client, method, url string) (answer, int, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return answer{}, 0, err
	}
	request.Header.Set("User-Agent", userAgent)
	request.Header.Set("Accept", acceptedTypes)
	response, err := client.Do(request)
	if err != nil {
		return answer{}, 0, fmt.Errorf("failed to do request: %w", err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return answer{}, 0, fmt.Errorf("failed to read: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return answer{}, response.StatusCode, refusal(method, url, response.Status, body)
	}
	return answer{digest: response.Header.Get("Docker-Content-Digest"), kind: response.Header.Get("Content-Type"), body: body}, response.StatusCode, nil
}

// refusal returns the error of containerd 2.4 for an answer that is not a success.
func refusal(method, url, status string, body []byte) error {
	text := fmt.Sprintf("unexpected status from %s request to %s: %s", method, url, status)
	var protocol struct {
		Errors []struct{ Code, Message string }
	}
	if json.Unmarshal(body, &protocol) == nil {
		for _, e := range protocol.Errors {
			text += "\n" + strings.ToLower(strings.ReplaceAll(e.Code, "_", "")) + ": " + e.Message
		}
	}
	return errors.New(text)
}

// platform returns the digest of the manifest for this machine from an index.
func platform(body []byte) (string, error) {
	var index v1.IndexManifest
	if err := json.Unmarshal(body, &index); err != nil {
		return "", fmt.Errorf("failed to read an index: %w", err)
	}
	for _, m := range index.Manifests {
		if m.Platform != nil && m.Platform.OS == "linux" && m.Platform.Architecture == runtime.GOARCH {
			return m.Digest.String(), nil
		}
	}
	return "", errors.New("no match for platform in manifest: not found")
}
