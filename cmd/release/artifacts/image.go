package artifacts

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/pullpace/pace/plugin/setup/image"
)

// imagePlatforms returns the platforms of the controller's image.
func imagePlatforms() []Platform {
	return []Platform{{"linux", "amd64"}, {"linux", "arm64"}}
}

// Image builds the controller's image for the platforms.
func (t Tree) Image(ctx context.Context, c Commit, platforms ...Platform) (v1.ImageIndex, error) {
	var images []v1.Image
	for _, p := range platforms {
		program, err := t.Build(ctx, "cmd/pacer", p, Stamp{Version: c.Version})
		if err != nil {
			return nil, err
		}
		img, err := programImage(program, p, c)
		if err != nil {
			return nil, fmt.Errorf("making the image for %s: %w", p, err)
		}
		images = append(images, img)
	}
	index, err := image.Join(images)
	if err != nil {
		return nil, err
	}
	return mutate.Annotations(index, labels(c)).(v1.ImageIndex), nil
}

// programImage returns an image with one layer that has only the program.
func programImage(program []byte, p Platform, c Commit) (v1.Image, error) {
	return image.Make(image.Content{Program: program, Platform: v1.Platform{OS: p.OS, Architecture: p.Arch}, Labels: labels(c), Created: c.At})
}

func labels(c Commit) map[string]string {
	const prefix = "org.opencontainers.image."
	return map[string]string{
		prefix + "title":       "pacer",
		prefix + "description": "The controller of Pace: lets pods go as the registries' limits allow",
		prefix + "source":      "https://" + modulePath,
		prefix + "licenses":    "Apache-2.0",
		prefix + "version":     c.Version,
		prefix + "revision":    c.Revision,
		prefix + "created":     c.At.Format(time.RFC3339),
	}
}

// writeImage writes the image to the folder "image" as an OCI layout. For each platform it also writes an archive for
// `docker load`. It returns the digest of the image.
func writeImage(dir, ref string, index v1.ImageIndex) (string, error) {
	digest, err := index.Digest()
	manifest, manifestErr := index.IndexManifest()
	tag, tagErr := name.NewTag(ref)
	if err := errors.Join(err, manifestErr, tagErr); err != nil {
		return "", fmt.Errorf("naming the image: %w", err)
	}
	named := v1.Descriptor{Annotations: map[string]string{"org.opencontainers.image.ref.name": ref}}
	if _, err := layout.Write(filepath.Join(dir, "image"), mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: index, Descriptor: named})); err != nil {
		return "", fmt.Errorf("writing the image's layout: %w", err)
	}
	for _, m := range manifest.Manifests {
		file := filepath.Join(dir, fmt.Sprintf("pacer-%s-%s.tar", m.Platform.OS, m.Platform.Architecture))
		img, err := index.Image(m.Digest)
		if err == nil {
			err = tarball.WriteToFile(file, tag, img)
		}
		if err != nil {
			return "", fmt.Errorf("writing %s: %w", file, err)
		}
	}
	return digest.String(), nil
}
