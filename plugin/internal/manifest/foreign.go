package manifest

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/pullpace/pace/internal/shell"
	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/simulate/scenario"
)

// foreign is a document that is meant for another command, and that says nothing about pods as it is.
type foreign struct {
	source *object
	advice string
}

// adviceFor says what to do with a document that looks like an object, but is the input or the output of a tool and is never
// applied to a cluster. It returns "" for any other document.
func (r *Reader) adviceFor(o *object, u *unstructured.Unstructured) string {
	group, _, _ := strings.Cut(u.GetAPIVersion(), "/")
	program := r.options.Program
	switch {
	case u.GetKind() == scenario.Kind && (group == v1alpha1.Group || group == ""):
		return "is a Scenario for the simulator, not a workload. Run: " + program + shell.Command(" simulate %s", o.at.file)
	case u.GetKind() == "" && textIn(u.Object, "manifest") != "" && u.Object["info"] != nil:
		return "is the record of a Helm release, not a manifest. Run: helm template CHART | " + r.options.Command + " -f -"
	}
	// The images and counts in these files are those of machines and builds.
	switch group {
	case "kind.x-k8s.io", "k3d.io", "ctlptl.dev", "eksctl.io", "kubeadm.k8s.io", "kops.k8s.io", "k0sctl.k0sproject.io":
		return "describes a cluster, not a workload"
	case "skaffold":
		return "is a configuration of Skaffold, not a workload. Run: skaffold render | " + r.options.Command + " -f -"
	}
	return ""
}
