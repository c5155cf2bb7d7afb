package manifest

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/scenario"
)

// foreign is a document that is meant for another command, and that says nothing about pods as it is.
type foreign struct {
	source        *object
	what          string
	command       string // what reads it, or empty
	describesPods bool   // once the command has rendered it
}

func (f foreign) advice() string {
	if f.command == "" {
		return f.what
	}
	return f.what + ". Run: " + f.command
}

var (
	helmField = regexp.MustCompile(`^helm$`)
	// addOnFields matches the fields with which the settings of a cluster or a node start pods.
	addOnFields = regexp.MustCompile(`(?i)^(add-?ons|charts|staticPodURL)$`)
)

// asForeign recognizes a document that looks like an object, but is the input or the output of a tool and is never applied to a
// cluster. It returns nil for any other document.
func (r *Reader) asForeign(o *object, n *yaml.Node, u *unstructured.Unstructured) *foreign {
	group, _, _ := strings.Cut(u.GetAPIVersion(), "/")
	switch {
	case u.GetKind() == scenario.Kind && (group == v1alpha1.Group || group == ""):
		return &foreign{source: o, what: "is a Scenario for the simulator, not a workload", command: r.reading(o.at.Name, r.options.Program+" simulate")}
	case u.GetKind() == "" && textIn(u.Object, "manifest") != "" && u.Object["info"] != nil:
		record := &foreign{source: o, what: "is the record of a Helm release, not a manifest", describesPods: true}
		if !r.options.Partial { // the commands of a plan run as they are printed
			record.command = Piped("helm template CHART", r.instead(o))
		}
		return record
	}
	// The images and counts in these files are those of machines and builds.
	switch {
	case RoleOf(u).isConfig() && setsKey(u.Object, addOnFields):
		return &foreign{source: o, what: "installs add-ons or static pods that are not in the files", describesPods: true}
	case RoleOf(u) == ClusterConfig:
		return &foreign{source: o, what: "describes a cluster, not a workload"}
	case group == "skaffold":
		// The manifests that it names are found beside it, but the values of its charts are in this file.
		needed := !r.options.Partial || !o.at.Found || hasKey(n, helmField)
		return &foreign{source: o, what: "is a configuration of Skaffold, not a workload", command: Piped("skaffold render", r.instead(o)), describesPods: needed}
	}
	return nil
}
