package manifest

import (
	"strings"
	"testing"
)

func TestHelmReportsAreRead(t *testing.T) {
	t.Parallel()
	const (
		header = "NAME: shop\nLAST DEPLOYED: Mon Dec 21 10:00:00 2026\nNAMESPACE: shop\nSTATUS: pending-install\nREVISION: 1\n"
		values = "USER-SUPPLIED VALUES:\n{}\n\nCOMPUTED VALUES:\nimage: other\nreplicaCount: 7\n\n"
		source = "---\n# Source: shop/templates/a.yaml\n"
	)
	api, web := source+deployment("api", 12), source+deployment("web", 5)
	notes := "\nNOTES:\n1. Run: these: commands\n\t{{ not YAML\n---\n" + deployment("example", 3)
	plain := header + "HOOKS:\nMANIFEST:\n" + api + web
	for name, text := range map[string]string{
		"install":                   plain + notes,
		"no notes":                  plain,
		"a hook":                    header + "HOOKS:\n" + api + "MANIFEST:\n" + web + notes,
		"upgrade":                   "Release \"shop\" has been upgraded. Happy Helming!\n" + plain + notes,
		"from OCI":                  "Pulled: ghcr.io/acme/shop:1.0.0\nDigest: sha256:abc\n" + plain + notes,
		"debug":                     "install.go:225: 2026-12-21 10:00:00 [debug] Original chart version: \"\"\n\n" + header + values + "HOOKS:\nMANIFEST:\n" + api + web + notes,
		"two releases":              header + "MANIFEST:\n" + api + notes + header + "MANIFEST:\n" + web + notes,
		"a template after a report": header + "MANIFEST:\n" + api + notes + web,
		"logs of helm template":     "WARNING: Kubernetes configuration file is group-readable. This is insecure. Location: config\nlevel=WARN msg=\"a: b: c\"\n" + api + web,
		"Windows line ends":         strings.ReplaceAll(plain+notes, "\n", "\r\n"),
	} {
		got := read(text, "", Strict)
		got.expect(t, name, map[string]int32{"api": 12, "web": 5})
		if got.result.More {
			t.Errorf("%s: there may be more pulls: %v %v", name, got.result.LeftOut, got.result.Unpriced)
		}
	}
	// The header has 5 lines, the headings 2 and the source 2. The spec is the fourth line of the Deployment.
	if got := read(strings.Replace(plain, "replicas", "replica", 1), "", Auto); !strings.Contains(got.errors, "f: line 13: ") {
		t.Errorf("a mistake in line 13 gave %q", got.errors)
	}
}
