// Package image makes the controller's image from a program, without Docker and without a base image, and stores it in a
// registry or a file.
//
// It does not build programs, and does not know which image an installation uses.
package image

import (
	"archive/tar"
	"bytes"
	"context"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"testing/fstest"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// nonRoot is the user and group that images without users commonly have. The Deployment has the same.
const nonRoot = "65532:65532"

// Content is what an image has.
type Content struct {
	Program  []byte
	Platform v1.Platform
	Labels   map[string]string
	Created  time.Time // the same content at the same time gives the same image
}

// Make returns an image with one layer that has only the program, which is its entry point.
func Make(c Content) (v1.Image, error) {
	var content bytes.Buffer
	archive := tar.NewWriter(&content)
	if err := errors.Join(archive.AddFS(fstest.MapFS{"pacer": {Mode: 0o755, Data: c.Program}}), archive.Close()); err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(content.Bytes())), nil
	}, tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return nil, err
	}
	base, err := mutate.ConfigFile(Empty(), &v1.ConfigFile{
		OS: c.Platform.OS, Architecture: c.Platform.Architecture, Created: v1.Time{Time: c.Created}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{Entrypoint: []string{"/pacer"}, User: nonRoot, WorkingDir: "/", Labels: c.Labels},
	})
	if err != nil {
		return nil, err
	}
	return mutate.Append(base, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: c.Created}, CreatedBy: "release"}})
}

// Empty returns an OCI image without layers.
func Empty() v1.Image {
	return mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
}

// Join returns an index of images, each for its own platform.
func Join(images []v1.Image) (v1.ImageIndex, error) {
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, img := range images {
		config, err := img.ConfigFile()
		if err != nil {
			return nil, err
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: img, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: config.OS, Architecture: config.Architecture}}})
	}
	return index, nil
}

// errNotStatic means that a program needs a C library, which the image has not.
var errNotStatic = errors.New("it is dynamically linked against this machine's C library")

// PlatformOf returns the platform that a program runs on. It fails if that is not Linux.
func PlatformOf(program []byte) (v1.Platform, error) {
	file, err := elf.NewFile(bytes.NewReader(program))
	if err != nil {
		return v1.Platform{}, errors.New("it is not a Linux binary")
	}
	p := v1.Platform{OS: "linux", Architecture: map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64"}[file.Machine]}
	switch {
	case p.Architecture == "":
		return p, fmt.Errorf("it is for %s, and Pace runs on amd64 and arm64", file.Machine)
	case slices.ContainsFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP }):
		return p, errNotStatic
	}
	return p, nil
}

// Registry reaches registries with the logins that Docker has on this machine.
type Registry struct{ Transport http.RoundTripper }

func (r Registry) options(ctx context.Context) []remote.Option {
	return []remote.Option{remote.WithContext(ctx), remote.WithTransport(r.Transport), remote.WithAuthFromKeychain(authn.DefaultKeychain)}
}

// Push stores an index under a name and returns the name with its digest.
func (r Registry) Push(ctx context.Context, ref string, index v1.ImageIndex) (string, error) {
	tag, err := name.NewTag(ref)
	if err != nil {
		return "", fmt.Errorf("reading %q: %w", ref, err)
	}
	digest, err := index.Digest()
	if err == nil {
		err = remote.WriteIndex(tag, index, r.options(ctx)...)
	}
	if err != nil {
		return "", fmt.Errorf("storing %s: %w", ref, err)
	}
	return tag.Context().Digest(digest.String()).Name(), nil
}

// Find returns an error if the registry does not give an image, and the HTTP status of its answer. The status is 0 if
// there was none.
func (r Registry) Find(ctx context.Context, ref string) (status int, err error) {
	parsed, err := name.ParseReference(ref)
	if err != nil {
		return 0, err
	}
	never := remote.WithRetryPredicate(func(error) bool { return false }) // somebody waits for the answer
	_, err = remote.Head(parsed, append(r.options(ctx), never)...)
	if refused, ok := errors.AsType[*transport.Error](err); ok {
		status = refused.StatusCode
	}
	return status, err
}

// Archive returns an image as a file for `docker load` and its like.
func Archive(ref string, img v1.Image) ([]byte, error) {
	tag, err := name.NewTag(ref)
	if err != nil {
		return nil, fmt.Errorf("reading %q: %w", ref, err)
	}
	var out bytes.Buffer
	err = tarball.Write(tag, img, &out)
	return out.Bytes(), err
}
