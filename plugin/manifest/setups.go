package manifest

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/text/redact"
)

// Setup is a mirror or a login that the input sets up for a registry. Files seldom show that every node and pod uses it.
type Setup struct {
	Kind SetupKind
	// Registry is the host whose pulls it is for, such as docker.io. It is empty for a mirror of every registry.
	Registry string
	// Source is the file or the object that has it. It has no credentials.
	Source string
}

// SetupKind says what a Setup is.
type SetupKind int

// The kinds of setups.
const (
	Mirror SetupKind = iota
	Login
)

// AddSetups records what [SetupsIn] has found in a source.
func (r *Reader) AddSetups(source string, setups []Setup) {
	all := &r.surroundings.Setups
	for _, setup := range setups {
		setup.Source = redact.Credentials(source)
		if i, found := slices.BinarySearchFunc(*all, setup, compareSetups); !found {
			*all = slices.Insert(*all, i, setup)
		}
	}
}

func compareSetups(a, b Setup) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Registry, b.Registry), cmp.Compare(a.Source, b.Source))
}

// addSetupsOf records the setups in an object that is deployed.
func (r *Reader) addSetupsOf(o *object, u *unstructured.Unstructured) {
	if !r.options.Scenario {
		return
	}
	source := o.at.Name
	if (o.at.Rendered || source == "-") && u.GetName() != "" {
		source = u.GetKind() + "/" + u.GetName()
	}
	r.AddSetups(source, setupsOf(u))
}

func setupsOf(u *unstructured.Unstructured) []Setup {
	kind := u.GetKind()
	if kind == "Secret" {
		switch secret, known := pullSecretOf(u); {
		case slices.Contains(secret.Hosts, core.DockerHub):
			return []Setup{hubLogin()}
		case known && len(secret.Hosts) > 0: // its contents outweigh its name
			return nil
		}
	}
	// Only a DaemonSet can configure every node. The settings of any other workload are for its own pulls and pushes.
	if _, isWorkload := workloadKind(kind); isWorkload && kind != "DaemonSet" || kind == "CustomResourceDefinition" || !mentionsSetup(u.Object) {
		return nil
	}
	text, _ := yaml.Marshal(u.Object) // the values came from YAML
	return SetupsIn("", text)
}

// mentionsSetup spares most objects the search.
func mentionsSetup(value any) bool {
	switch value := value.(type) {
	case string:
		return hasSetupWord(value)
	case []any:
		return slices.ContainsFunc(value, mentionsSetup)
	case map[string]any:
		for key, inner := range value {
			if hasSetupWord(key) || mentionsSetup(inner) {
				return true
			}
		}
	}
	return false
}

func hasSetupWord(text string) bool {
	words := []string{"irror", "[host.", "certs.d", "spegel", "auth", "dockerconfig", "docker-registry", "imagePullSecrets"}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}
