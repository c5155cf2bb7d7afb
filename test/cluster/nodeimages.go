//go:build linux

package cluster

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// Runs reports whether the node still runs processes of a namespace's pods. Pods without a grace
// period disappear from the API server first.
func (n *Node) Runs(ctx context.Context, namespace string) (bool, error) {
	if n.cell == nil { // it is off
		return false, nil
	}
	known, err := n.ctr(ctx, "containers", "list", "--quiet", `labels."io.kubernetes.pod.namespace"==`+namespace)
	if err != nil {
		return false, err
	}
	running, err := n.ctr(ctx, "tasks", "list", "--quiet")
	return slices.ContainsFunc(strings.Fields(running), func(id string) bool {
		return len(id) == 64 && strings.Contains(known, id) // skips words of warnings
	}), err
}

// EvictImages removes every image except those of Options.Images, so the next pull is a cold one.
// Running containers go on.
func (n *Node) EvictImages(ctx context.Context) error {
	rows, err := n.images(ctx)
	if err != nil {
		return err
	}
	kept := map[string]bool{}
	for name, digest := range rows {
		if _, ok := n.cluster.options.Images[name]; ok || name == sandboxImage {
			kept[digest] = true
		}
	}
	maps.DeleteFunc(rows, func(_, digest string) bool { return kept[digest] })
	return n.removeImages(ctx, rows)
}

// EvictImagesOf removes the images that came from some registry hosts.
func (n *Node) EvictImagesOf(ctx context.Context, hosts ...string) error {
	rows, err := n.images(ctx)
	if err != nil {
		return err
	}
	// An image is also listed under its ID, which names no host.
	evicted := map[string]bool{}
	for name, digest := range rows {
		if host, _, _ := strings.Cut(name, "/"); slices.Contains(hosts, host) {
			evicted[digest] = true
		}
	}
	maps.DeleteFunc(rows, func(_, digest string) bool { return !evicted[digest] })
	return n.removeImages(ctx, rows)
}

func (n *Node) removeImages(ctx context.Context, rows map[string]string) error {
	if len(rows) == 0 {
		return nil
	}
	_, err := n.ctr(ctx, slices.AppendSeq([]string{"images", "remove", "--sync"}, maps.Keys(rows))...)
	return err
}

// Import loads an archive of images into the node's runtime, as the tools of local clusters do.
func (n *Node) Import(ctx context.Context, archive []byte) error {
	if err := os.WriteFile(n.Disk("import.tar"), archive, 0o600); err != nil {
		return fmt.Errorf("bringing an archive to %s: %w", n.options.Name, err)
	}
	_, err := n.ctr(ctx, "images", "import", "/var/lib/import.tar")
	return err
}

// images returns the digest for every image name of the runtime.
func (n *Node) images(ctx context.Context) (map[string]string, error) {
	out, err := n.ctr(ctx, "images", "list")
	if err != nil {
		return nil, err
	}
	rows := map[string]string{}
	for _, line := range strings.Split(out, "\n")[1:] { // the first line is the heading: REF TYPE DIGEST...
		if fields := strings.Fields(line); len(fields) > 2 {
			rows[fields[0]] = fields[2]
		}
	}
	return rows, nil
}

func (n *Node) ctr(ctx context.Context, args ...string) (string, error) {
	if n.cell == nil {
		return "", fmt.Errorf("asking containerd of %s: the node is off", n.options.Name)
	}
	command := append([]string{n.cluster.bin + "/ctr", "--address", runtimeSocket, "--namespace", "k8s.io"}, args...)
	out, err := n.cell.Run(ctx, command...)
	if err != nil {
		return "", fmt.Errorf("asking containerd of %s: %w", n.options.Name, err)
	}
	return out, nil
}

// imageRoomScript mounts a separate file system over containerd's image store. It leaves so much
// room on it beyond what has been written since the first call.
const imageRoomScript = `store=/var/lib/containerd/io.containerd.content.v1.content room=/run/room
if [ ! -d $room ]; then
  mkdir $room
  mount -t tmpfs tmpfs $room
  mkdir $room/upper $room/work
  mount -t overlay -o lowerdir=$store,upperdir=$room/upper,workdir=$room/work overlay $store
fi
used=$(df -k --output=used $room | tail -n 1)
mount -o remount,size=$((used + %d))k $room`

// SetImageRoom leaves the node's runtime so many KiB for further images, as on a disk that is full
// or was cleaned. Existing images stay.
func (n *Node) SetImageRoom(ctx context.Context, kib int) error {
	if _, err := n.cell.Run(ctx, "sh", "-ec", fmt.Sprintf(imageRoomScript, kib)); err != nil {
		return fmt.Errorf("leaving %s %d KiB for images: %w", n.options.Name, kib, err)
	}
	return nil
}
