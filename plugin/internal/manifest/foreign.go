package manifest

import (
	"strings"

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

// asForeign recognizes a document that looks like an object, but is the input or the output of a tool and is never applied to a
// cluster. It returns nil for any other document.
func (r *Reader) asForeign(o *object, u *unstructured.Unstructured) *foreign {
	group, _, _ := strings.Cut(u.GetAPIVersion(), "/")
	pipe := " | " + r.options.Command + " -f -"
	switch {
	case u.GetKind() == scenario.Kind && (group == v1alpha1.Group || group == ""):
		return &foreign{source: o, what: "is a Scenario for the simulator, not a workload", command: r.reading(o.at.file, r.options.Program+" simulate")}
	case u.GetKind() == "" && textIn(u.Object, "manifest") != "" && u.Object["info"] != nil:
		return &foreign{source: o, what: "is the record of a Helm release, not a manifest", command: "helm template CHART" + pipe, describesPods: true}
	}
	// The images and counts in these files are those of machines and builds.
	switch group {
	case "kind.x-k8s.io", "k3d.io", "ctlptl.dev", "eksctl.io", "kubeadm.k8s.io", "kops.k8s.io", "k0sctl.k0sproject.io":
		return &foreign{source: o, what: "describes a cluster, not a workload"}
	case "skaffold":
		return &foreign{source: o, what: "is a configuration of Skaffold, not a workload", command: "skaffold render" + pipe, describesPods: true}
	}
	return nil
}
