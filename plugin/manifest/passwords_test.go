package manifest

import (
	"fmt"
	"strings"
	"testing"
)

func TestPasswordsAreNoImages(t *testing.T) {
	t.Parallel()
	container := func(fields string) string {
		return "kind: Pod\nspec: {containers: [{name: c, image: api, " + fields + "}]}"
	}
	variable := func(name, value string) string {
		return container(fmt.Sprintf("env: [{name: %s, value: %q}]", name, value))
	}
	file := func(name, text string) string { return fmt.Sprintf("kind: ConfigMap\ndata: {%s: %q}", name, text) }
	for text, want := range map[string]string{
		// The name says that the value is a credential.
		variable("IMAGE_REGISTRY_AUTH", "robot:HUNTER"):                                 "",
		variable("IMAGE_PULL_SECRET", "robot:0123456789abcdef"):                         "",
		variable("RELATED_IMAGE_PULL_SECRET", "robot:HUNTER"):                           "",
		variable("IMAGE_REGISTRY_PASSWORD", "robot:1.2"):                                "",
		variable("IMAGE_REGISTRY_CREDENTIALS", "acme+robot:HUNTER,other:HUNTER"):        "",
		variable("REGISTRY_LOGIN", "acme/robot:HUNTER"):                                 "",
		variable("PGPASSWORD", "postgres:16"):                                           "",
		variable("API_TOKEN", "a.b/c:HUNTER"):                                           "",
		variable("DB_AUTH", "postgres:v3ryHUNTER"):                                      "",
		variable("IMAGE_AUTH", "robot:1234/hunter:x"):                                   "",
		container(`args: ["--image-registry-creds=robot:HUNTER"]`):                      "",
		container(`args: [--image-auth, "robot:HUNTER", --password, "a/b:1.0"]`):        "",
		container(`args: [sh, -c, "curl -u acme/robot:1234567 --src-creds a/b:v1x c"]`): "",
		file("imagePullAuth", "robot:HUNTER"):                                           "",
		file("images", "auth: robot:HUNTER\npassword: a/b:1.0"):                         "",
		file("config", `{"registryToken": "acme/robot:abcdef0123"}`):                    "",
		"kind: Any\nspec: {imageRegistryAuths: [\"robot:HUNTER\"]}":                     "",
		"kind: Any\nspec: {credentials: {ci: \"acme/robot:HUNTER\"}}":                   "",

		// The user info of a URL.
		variable("IMAGE_URL", "https://robot:HUNTER@r.test/a"):    "",
		variable("IMAGE_URL", "https://robot:a!b:HUNTER!@r.test"): "",
		variable("IMAGE", "robot:HUNTER!x@r.test/a:1"):            "",
		variable("IMAGE_URL", "https://r.test/?auth=a:HUNTER"):    "",

		// Nothing tells whether it is an image, so it counts without its tag.
		variable("IMAGE_REGISTRY", "robot:HUNTER"):                    "REDACTED",
		variable("IMAGE_REGISTRY", "robot:123456"):                    "REDACTED",
		variable("IMAGE_SOURCE", "0123456789abcdef0123:x-oauth"):      "REDACTED",
		variable("UPSTREAM", "acme/robot:HUNTER"):                     "acme/robot:REDACTED",
		variable("UPSTREAM", "robot:1234/hunter:x"):                   "REDACTED",
		variable("DATABASE", "postgres:v3ryHUNTER"):                   "REDACTED",
		variable("REGISTRY_AUTH", "r.test/robot:HUNTER"):              "r.test/robot:REDACTED",
		variable("CREDENTIALS_FOR_IMAGES", "robot:HUNTER"):            "REDACTED",
		file("run", "login --to acme/robot:0123456789abcdef --quiet"): "acme/robot:REDACTED",

		// These are images.
		variable("AUTH_IMAGE", "acme/auth:1.2"):                           "acme/auth:1.2",
		variable("OAUTH_PROXY_IMAGE", "proxy"):                            "proxy",
		variable("PASSWORD_RESET_IMAGE", "acme/reset:v2"):                 "acme/reset:v2",
		variable("IMAGE_AUTH", "ghcr.io/acme/auth:1.2.3-alpine"):          "ghcr.io/acme/auth:1.2.3-alpine",
		variable("RELATED_IMAGE_CREDENTIALS", "quay.io/acme/credentials"): "quay.io/acme/credentials",
		variable("BYPASS", "acme/proxy:1.0"):                              "acme/proxy:1.0",
		variable("SIDECAR_IMAGE", "proxy:feature-x"):                      "REDACTED",
		variable("SIDECAR", "ghcr.io/acme/proxy:sha-0a1b2c3"):             "ghcr.io/acme/proxy:sha-0a1b2c3",
		file("credentials", "image: acme/helper:abc"):                     "acme/helper:REDACTED",
		file("run", "docker run -e PASSWORD quay.io/acme/job:1"):          "quay.io/acme/job:1",
		"kind: Any\nspec: {images: {token: \"acme/token:1.2\"}}":          "acme/token:1.2",
		"kind: Any\nspec: {credentials: {helper: \"acme/helper:1.2\"}}":   "acme/helper:1.2",
	} {
		got := read(text+"\n---\n"+deployment("web", 1), "", Strict)
		if images := strings.Join(got.unpriced(), " "); images != want || got.result.More != (want != "") || got.errors != "" {
			t.Errorf("%s\ngave %q, More %t and errors %q, want %q", text, images, got.result.More, got.errors, want)
		}
	}
}
