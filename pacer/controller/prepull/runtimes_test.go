//go:build linux

package prepull

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// CRI-O keeps a container only if its runtime can create it, and a kubelet counts only such a container as a use of its
// image. The real runc creates ours in an image without any file, and none whose program is missing.
func TestRuncCreatesAContainerThatRunsNothing(t *testing.T) {
	t.Parallel()
	const runtime = "runc"
	if _, err := exec.LookPath(runtime); err != nil || os.Getenv("PACE_CLUSTER") != "1" {
		t.Skipf("this makes containers; install %s, and set PACE_CLUSTER=1 as root", runtime)
	}
	pod := (&plan{images: []string{"any"}}).pod(&v1alpha1.PrePull{}, "node", time.Time{})
	container, file := pod.Spec.Containers[0], pod.Spec.Volumes[0].DownwardAPI.Items[0]
	for program, created := range map[string]bool{container.Command[0]: true, "/missing": false} {
		bundle, id := t.TempDir(), fmt.Sprintf("pace-%d-%t", os.Getpid(), created)
		volume := filepath.Join(bundle, "root", container.VolumeMounts[0].MountPath)
		config := fmt.Sprintf(`{"ociVersion":"1.0.2","root":{"path":"root"},"process":{"args":[%q],"cwd":"/","user":{"uid":%d}},
					"mounts":[{"destination":"/proc","type":"proc","source":"proc"},{"destination":"/dev","type":"tmpfs","source":"tmpfs"}],
					"linux":{"namespaces":[{"type":"mount"},{"type":"pid"},{"type":"network"}]}}`, program, *pod.Spec.SecurityContext.RunAsUser)
		log, err := os.Create(filepath.Join(bundle, "log")) // a pipe would stay open as long as the container is there
		if err := errors.Join(err, os.MkdirAll(volume, 0o755), os.WriteFile(filepath.Join(volume, file.Path), []byte(pod.Name), os.FileMode(*file.Mode)),
			os.WriteFile(filepath.Join(bundle, "config.json"), []byte(config), 0o600)); err != nil {
			t.Fatal(err)
		}
		create := exec.CommandContext(t.Context(), runtime, "--root", bundle, "create", "--bundle", bundle, id)
		create.Stderr = log
		err = create.Run()
		_, _ = exec.CommandContext(t.Context(), runtime, "--root", bundle, "delete", "--force", id).Run(), log.Close()
		if said, _ := os.ReadFile(log.Name()); (err == nil) != created {
			t.Errorf("with %s: %v %s, want it created: %t", program, err, said, created)
		}
	}
}
