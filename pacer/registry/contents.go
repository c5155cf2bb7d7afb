package registry

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
)

// maxManifest is the size up to which registries should accept a manifest. Source: the OCI distribution specification.
const maxManifest = 4 << 20

// Platform is a manifest that an index lists.
type Platform struct {
	// Name is the operating system and the architecture, as in linux/amd64.
	Name   string
	Digest string
}

// Platforms reads an index. That counts as a pull at a registry which limits pulls.
func (c *Client) Platforms(ctx context.Context, ref string) ([]Platform, error) {
	m, err := c.parse(ref)
	if err != nil {
		return nil, err
	}
	a, err := c.ask(ctx, request{method: http.MethodGet, repository: m.repository, path: "manifests/" + m.name})
	if moved := c.movedTo(a); moved != nil {
		return nil, moved
	}
	var index struct {
		Manifests []struct {
			Digest   string `json:"digest"`
			Platform struct {
				OS           string `json:"os"`
				Architecture string `json:"architecture"`
			} `json:"platform"`
		} `json:"manifests"`
	}
	if err == nil && (a.status != http.StatusOK || json.Unmarshal(a.body, &index) != nil) {
		err = fmt.Errorf("the registry answered with status %d, and no index", a.status)
	}
	if err != nil {
		return nil, fmt.Errorf("asking %s for the index of %s: %w", c.host, m.repository, err)
	}
	var platforms []Platform
	for _, listed := range index.Manifests {
		if digestPattern.MatchString(listed.Digest) && listed.Platform.OS != "" {
			platforms = append(platforms, Platform{Name: listed.Platform.OS + "/" + listed.Platform.Architecture, Digest: listed.Digest})
		}
	}
	return platforms, nil
}

// ListsTags reports whether the client may list the tags of an image's repository. If so, a 404 there hides no missing permission.
func (c *Client) ListsTags(ctx context.Context, ref string) bool {
	m, err := c.parse(ref)
	if err != nil {
		return false
	}
	a, err := c.ask(ctx, request{method: http.MethodGet, repository: m.repository, path: "tags/list", query: "n=1"})
	return err == nil && a.status == http.StatusOK
}
