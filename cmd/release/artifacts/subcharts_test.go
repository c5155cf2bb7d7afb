//go:build unix

package artifacts_test

import (
	"flag"
	"maps"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "write the objects of the subcharts again")

// ownedByPace adds the marks by which the release pace in pullpace-system adopts an object.
func ownedByPace(obj *unstructured.Unstructured) {
	obj.SetLabels(labels.Merge(obj.GetLabels(), labels.Set{"app.kubernetes.io/managed-by": "Helm"}))
	obj.SetAnnotations(labels.Merge(obj.GetAnnotations(), labels.Set{
		"meta.helm.sh/release-name":      "pace",
		"meta.helm.sh/release-namespace": "pullpace-system",
	}))
}

// Helm takes no template and go:embed no link for these files, so they are generated copies.
func TestSubchartsAreUpToDate(t *testing.T) {
	for _, subchart := range []struct{ file, source, why string }{
		{
			file:   "charts/bootstrap-crd/crds/pacepolicies.yaml",
			source: "crd/pullpace.dev_pacepolicies.yaml",
			why:    "Helm refuses a release with a kind that the cluster does not know yet, and this release has a PacePolicy.",
		},
		{
			file:   "charts/bootstrap-namespace/crds/namespace.yaml",
			source: "controller/namespace.yaml",
			why:    "With --create-namespace, Helm 3 would create the namespace itself and then fail on the one in the release.",
		},
	} {
		source, err := os.ReadFile("../../../manifests/" + subchart.source)
		if err != nil {
			t.Fatal(err)
		}
		obj := &documents(t, source)[0]
		obj.SetLabels(labels.Merge(obj.GetLabels(), labels.Set{"app.kubernetes.io/part-of": "pullpace"}))
		annotations := keeping()
		maps.Copy(annotations, obj.GetAnnotations())
		obj.SetAnnotations(annotations)
		ownedByPace(obj)
		text, err := yaml.Marshal(obj.Object)
		if err != nil {
			t.Fatal(err)
		}
		want := "# `make generate` copies this from " + subchart.source + ". Do not edit it.\n# " + subchart.why + "\n" + string(text)
		if *update {
			if err := os.WriteFile("../../../manifests/"+subchart.file, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile("../../../manifests/" + subchart.file); err != nil || string(got) != want {
			t.Errorf("%s is out of date (%v): run `make generate`", subchart.file, err)
		}
	}
}

// Helm 4 applies these objects over existing ones, before it checks the release. If one had less than the object of the
// release, such as no schema, a failed installation would leave it so.
func TestSubchartsHaveTheWholeObjectsOfTheRelease(t *testing.T) {
	t.Parallel()
	inRelease := map[string]unstructured.Unstructured{}
	for _, obj := range documents(t, rendered(t)) {
		ownedByPace(&obj)
		inRelease[obj.GetKind()+" "+obj.GetName()] = obj
	}
	copies := documents(t, run(t, helms(t)["v4"], "show", "crds", "../../../manifests"))
	if len(copies) != 2 {
		t.Fatalf("the subcharts have %d objects, want the CRD and the namespace", len(copies))
	}
	for _, obj := range copies {
		name := obj.GetKind() + " " + obj.GetName()
		if diff := cmp.Diff(inRelease[name].Object, obj.Object); diff != "" {
			t.Errorf("%s (-release +subchart):\n%s", name, diff)
		}
	}
}
