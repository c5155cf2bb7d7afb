package manifest

import (
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/kyaml/filesys"
)

func TestAPatchThatMakesKustomizePanicIsAnError(t *testing.T) {
	t.Parallel()
	files := filesys.MakeFsInMemory()
	withoutTarget := `patchesJson6902: [{patch: '[{"op": "remove", "path": "/spec"}]'}]`
	if err := files.WriteFile("/app/kustomization.yaml", []byte(withoutTarget)); err != nil {
		t.Fatal(err)
	}
	if _, err := Kustomize(files, "/app"); err == nil || !strings.Contains(err.Error(), "kustomize failed") {
		t.Errorf("got %v, want the failure of kustomize as an error", err)
	}
}
