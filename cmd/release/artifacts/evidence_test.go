package artifacts

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/layout"
)

func TestMaterialsAreWhatIsBuiltIn(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; make test runs it")
	}
	t.Parallel()
	tree, err := Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	text, err := tree.materials(t.Context(), commit)
	if err != nil {
		t.Fatal(err)
	}
	var bom cdx.BOM
	if err := cdx.NewBOMDecoder(strings.NewReader(string(text)), cdx.BOMFileFormatJSON).Decode(&bom); err != nil {
		t.Fatal(err)
	}
	has := func(name string) bool {
		return slices.ContainsFunc(*bom.Components, func(c cdx.Component) bool { return c.Name == name && strings.HasSuffix(c.PackageURL, "@"+c.Version) })
	}
	// mousetrap is only in the program for Windows. rapid is only in tests. Our own module is the whole, not a part.
	for name, want := range map[string]bool{"std": true, "k8s.io/client-go": true, "github.com/inconshreveable/mousetrap": true, "pgregory.net/rapid": false, modulePath: false} {
		if has(name) != want {
			t.Errorf("%s is listed: %t, want %t", name, !want, want)
		}
	}
	if c := bom.Metadata.Component; c.Name != modulePath || c.Version != "v0.3.0" {
		t.Errorf("it is the bill of %s %s", c.Name, c.Version)
	}
}

const image03 = "ghcr.io/pullpace/pacer@sha256:ab12"

func TestProvenanceNamesEveryFileAndTheCommit(t *testing.T) {
	t.Parallel()
	text, err := provenance(commit, image03, "aa11  pace.yaml\nbb22  install.yaml\n")
	if err != nil {
		t.Fatal(err)
	}
	var read struct {
		Type          string `json:"_type"`
		PredicateType string
		Subject       []struct {
			Name   string
			Digest map[string]string
		}
		Predicate struct {
			BuildDefinition struct {
				ResolvedDependencies []struct {
					URI    string
					Digest map[string]string
				}
			}
		}
	}
	if err := json.Unmarshal(text, &read); err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, s := range read.Subject {
		got[s.Name] = s.Digest["sha256"]
	}
	for _, d := range read.Predicate.BuildDefinition.ResolvedDependencies {
		got[d.URI] = d.Digest["gitCommit"]
	}
	want := map[string]string{"ghcr.io/pullpace/pacer": "ab12", "pace.yaml": "aa11", "install.yaml": "bb22", "git+https://github.com/pullpace/pace": commit.Revision}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("digests (-want +got):\n%s", diff)
	}
	// The fields are those of in-toto.io/Statement/v1 and slsa.dev/provenance/v1.
	if read.Type != "https://in-toto.io/Statement/v1" || read.PredicateType != "https://slsa.dev/provenance/v1" {
		t.Errorf("a statement %q of %q", read.Type, read.PredicateType)
	}
}

// The notes leave out what an older release has told.
func TestNotesTellWhatIsNew(t *testing.T) {
	t.Parallel()
	tree := Tree{Root: t.TempDir()}
	git := func(args ...string) {
		if out, err := tree.git(t.Context(), append([]string{"-c", "user.name=a", "-c", "user.email=a@b.example", "-c", "commit.gpgsign=false"}, args...)...); err != nil {
			t.Fatalf("git %v: %v %s", args, err, out)
		}
	}
	git("init", "--quiet")
	git("commit", "--allow-empty", "--message=Old")
	if got, want := string(tree.notes(t.Context(), commit)), "# Pace v0.3.0\n\nThe first release.\n"; got != want {
		t.Errorf("notes %q, want %q", got, want)
	}
	git("tag", "v0.2.0")
	git("commit", "--allow-empty", "--message=Hold less")
	git("commit", "--allow-empty", "--message=Say more")
	git("tag", "v0.3.0")
	if got, want := string(tree.notes(t.Context(), commit)), "# Pace v0.3.0\n\n- Say more\n- Hold less\n"; got != want {
		t.Errorf("notes %q, want %q", got, want)
	}
}

func TestSignaturesAreOfTheKey(t *testing.T) {
	t.Parallel()
	dir, made := t.TempDir(), Made{Image: image03}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	if err := writeFile(dir, statementFile, []byte("statement")); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "key.pem")
	signed := func(key string) (string, error) {
		t.Helper()
		if err := os.WriteFile(file, []byte(key), 0o600); err != nil {
			t.Fatal(err)
		}
		return made.Sign(dir, file)
	}
	for _, bad := range []string{"", "no key", "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"} {
		if _, err := signed(bad); err == nil || !strings.Contains(err.Error(), "openssl genpkey") {
			t.Errorf("%q as a key: %v, want how to make one", bad, err)
		}
	}
	tag, err := signed(string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
	if err != nil || tag != "ghcr.io/pullpace/pacer:sha256-ab12.sig" {
		t.Fatalf("signed as %q (%v)", tag, err)
	}
	verify := func(text []byte, signature string) {
		t.Helper()
		decoded, err := base64.StdEncoding.DecodeString(signature)
		if sum := sha256.Sum256(text); err != nil || !ecdsa.VerifyASN1(&key.PublicKey, sum[:], decoded) {
			t.Errorf("%q is no signature of %s (%v)", signature, text, err)
		}
	}
	signature, err := os.ReadFile(filepath.Join(dir, statementFile+".sig"))
	if err != nil {
		t.Fatal(err)
	}
	verify([]byte("statement"), string(signature))
	index, err := layout.ImageIndexFromPath(filepath.Join(dir, "signature"))
	if err != nil {
		t.Fatal(err)
	}
	top, err := index.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	img, err := index.Image(top.Manifests[0].Digest)
	if err != nil {
		t.Fatal(err)
	}
	layers, err := img.Layers()
	if err != nil {
		t.Fatal(err)
	}
	content, err := layers[0].Compressed() // as it is stored
	if err != nil {
		t.Fatal(err)
	}
	payload, err := io.ReadAll(content)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := img.Manifest()
	if err != nil {
		t.Fatal(err)
	}
	verify(payload, manifest.Layers[0].Annotations["dev.cosignproject.cosign/signature"])
	if !strings.Contains(string(payload), `"docker-manifest-digest":"sha256:ab12"`) || !json.Valid(payload) {
		t.Errorf("signed is %s", payload)
	}
}
