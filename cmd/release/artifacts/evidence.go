package artifacts

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/pullpace/pace/plugin/setup/image"
)

// materials returns a bill of materials in CycloneDX: all modules in the programs, on any platform.
func (t Tree) materials(ctx context.Context, c Commit) ([]byte, error) {
	modules := sets.New("std@" + runtime.Version())
	for _, p := range pluginPlatforms() { // they include those of the image
		out, err := t.goCommand(ctx, p, "list", "-deps", "-f", "{{with .Module}}{{if .Version}}{{.Path}}@{{.Version}}{{end}}{{end}}", "./cmd/kubectl-pace", "./cmd/pacer").Output()
		if err != nil {
			return nil, fmt.Errorf("listing the modules for %s: %w", p, err)
		}
		modules.Insert(strings.Fields(string(out))...)
	}
	var parts []cdx.Component
	for _, module := range sets.List(modules) {
		name, version, _ := strings.Cut(module, "@")
		url := "pkg:golang/" + module
		parts = append(parts, cdx.Component{BOMRef: url, Type: cdx.ComponentTypeLibrary, Name: name, Version: version, PackageURL: url})
	}
	bom := cdx.NewBOM()
	bom.Components = &parts
	whole := cdx.Component{Type: cdx.ComponentTypeApplication, Name: modulePath, Version: c.Version}
	bom.Metadata = &cdx.Metadata{Timestamp: c.At.Format(time.RFC3339), Component: &whole}
	var out bytes.Buffer
	err := cdx.NewBOMEncoder(&out, cdx.BOMFileFormatJSON).SetPretty(true).Encode(bom)
	return out.Bytes(), err
}

// statementFile is the name of the file with the provenance.
const statementFile = "provenance.intoto.json"

// provenance returns a statement from which commit the image and the files were made, and with which program. Its format
// is SLSA in in-toto, see slsa.dev/spec/v1.1/provenance. sums is the content of SHA256SUMS.
func provenance(c Commit, image, sums string) ([]byte, error) {
	type object = map[string]any
	name, digest, _ := strings.Cut(image, "@sha256:")
	subjects := []object{{"name": name, "digest": object{"sha256": digest}}}
	for line := range strings.Lines(sums) {
		sum, file, _ := strings.Cut(strings.TrimSpace(line), "  ")
		subjects = append(subjects, object{"name": file, "digest": object{"sha256": sum}})
	}
	const home = "https://" + modulePath
	return json.MarshalIndent(object{
		"_type": "https://in-toto.io/Statement/v1", "subject": subjects, "predicateType": "https://slsa.dev/provenance/v1",
		"predicate": object{
			"buildDefinition": object{
				"buildType":            home + "/blob/main/CONTRIBUTING.md#releases",
				"externalParameters":   object{"version": c.Version},
				"internalParameters":   object{"go": runtime.Version()},
				"resolvedDependencies": []object{{"uri": "git+" + home, "digest": object{"gitCommit": c.Revision}}},
			},
			"runDetails": object{"builder": object{"id": home + "/tree/" + c.Revision + "/release"}},
		},
	}, "", "  ")
}

// notes returns the release notes: the titles of all commits since the last release.
func (t Tree) notes(ctx context.Context, c Commit) []byte {
	changes := "The first release."
	if last, err := t.git(ctx, "describe", "--tags", "--abbrev=0", "--match", "v[0-9]*", "HEAD^"); err == nil {
		changes, _ = t.git(ctx, "log", "--no-merges", "--format=- %s", last+"..HEAD")
	}
	return fmt.Appendf(nil, "# Pace %s\n\n%s\n", c.Version, changes)
}

// Sign signs a release in dir with the EC key in a PEM file. It signs the image, and the provenance, which has the
// checksum of every file.
//
// The signature of the image is an image too, in the folder "signature". cosign looks for it under the tag that Sign
// returns, see specs/SIGNATURE_SPEC.md in github.com/sigstore/cosign.
func (m Made) Sign(dir, key string) (string, error) {
	text, err := os.ReadFile(key)
	statement, statementErr := os.ReadFile(filepath.Join(dir, statementFile))
	if err := errors.Join(err, statementErr); err != nil {
		return "", fmt.Errorf("signing a release: %w", err)
	}
	var private *ecdsa.PrivateKey
	if block, _ := pem.Decode(text); block != nil {
		parsed, _ := x509.ParsePKCS8PrivateKey(block.Bytes)
		private, _ = parsed.(*ecdsa.PrivateKey)
	}
	if private == nil {
		return "", errors.New("the key is no EC key in PEM: make one by openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256")
	}
	sign := func(text []byte) []byte {
		sum := sha256.Sum256(text)
		signature, _ := private.Sign(nil, sum[:], crypto.SHA256) // only fails without randomness, and needs none here
		return []byte(base64.StdEncoding.EncodeToString(signature))
	}
	name, digest, _ := strings.Cut(m.Image, "@")
	payload := fmt.Appendf(nil, `{"critical":{"identity":{"docker-reference":%q},"image":{"docker-manifest-digest":%q},"type":"cosign container image signature"},"optional":null}`, name, digest)
	img, err := mutate.Append(image.Empty(), mutate.Addendum{
		Layer:       static.NewLayer(payload, "application/vnd.dev.cosign.simplesigning.v1+json"),
		Annotations: map[string]string{"dev.cosignproject.cosign/signature": string(sign(payload))},
	})
	if err != nil {
		return "", fmt.Errorf("making the image's signature: %w", err)
	}
	_, err = layout.Write(filepath.Join(dir, "signature"), mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: img}))
	return name + ":" + strings.Replace(digest, ":", "-", 1) + ".sig", errors.Join(err, writeFile(dir, statementFile+".sig", sign(statement)))
}
