//go:build linux

package ground

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Favoured processes get the nice value and their control groups about 8 times the usual share of processor time, which
// is 1024, or 100 in version 2 of control groups.
const (
	favouredNice   = -10
	favouredShares = "8192"
	favouredWeight = "800"
)

// Favour gives the processes of a pod processor time before others, as if they had processors of their own. Without it a
// measurement on a small machine includes the time that a program waits for the rest of the cluster.
func (g *Ground) Favour(ctx context.Context, namespace, name string) error {
	return g.favour(ctx, namespace, name, false)
}

// FavourOverControlPlane is Favour, and also puts the nodes before the API server. Use it only if no other containers start, because
// they would stall the API server for seconds.
func (g *Ground) FavourOverControlPlane(ctx context.Context, namespace, name string) error {
	return g.favour(ctx, namespace, name, true)
}

// callerNice is the highest priority.
const callerNice = -20

// FavourSelf gives this process, and those that it starts from now on, processor time before others. Use it in a program that
// needs little of it, and times others. A kernel with autogroups favours it only within its session; see sched(7).
func FavourSelf() error {
	if err := favourThreads(os.Getpid(), callerNice); err != nil {
		return fmt.Errorf("favouring this process: %w", err)
	}
	return nil
}

func (g *Ground) favour(ctx context.Context, namespace, name string, allNodes bool) error {
	pids, err := g.podProcesses(ctx, namespace, name)
	if err != nil {
		return fmt.Errorf("favouring pod %s/%s: %w", namespace, name, err)
	}
	for _, pid := range pids {
		if err := errors.Join(favourThreads(pid, favouredNice), favourGroups(pid, allNodes)); err != nil {
			return fmt.Errorf("favouring process %d of pod %s/%s: %w", pid, namespace, name, err)
		}
	}
	return nil
}

// favourThreads sets the nice value of every thread. New threads inherit it.
func favourThreads(pid, nice int) error {
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if err != nil {
		return err
	}
	for _, t := range threads {
		id, err := strconv.Atoi(t.Name())
		if err != nil {
			return err
		}
		if err := unix.Setpriority(unix.PRIO_PROCESS, id, nice); err != nil && !errors.Is(err, unix.ESRCH) {
			return err
		}
	}
	return nil
}

// favourGroups sets the share of the control group of a process and of the groups around it, up to its node or
// up to the outermost group, which has all nodes.
func favourGroups(pid int, allNodes bool) error {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	if err != nil {
		return err
	}
	hierarchy, group := cpuGroup(string(text))
	file, share := "cpu.weight", favouredWeight
	if hierarchy != "" {
		file, share = "cpu.shares", favouredShares
	}
	for ; len(path.Dir(group)) > 1 || (allNodes && len(group) > 1); group = path.Dir(group) {
		err := os.WriteFile(filepath.Join("/sys/fs/cgroup", hierarchy, group, file), []byte(share), 0o644)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // in version 2 some groups have no share
			return err
		}
	}
	return nil
}

// cpuGroup returns the control group that gives a process its processor time, and its hierarchy, which is empty in
// version 2. text is /proc/PID/cgroup. Source: cgroups(7), "/proc files".
func cpuGroup(text string) (hierarchy, group string) {
	for line := range strings.Lines(text) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) < 3 {
			continue
		}
		for controller := range strings.SplitSeq(fields[1], ",") {
			if controller == "cpu" {
				return controller, fields[2]
			}
		}
		if fields[0] == "0" {
			group = fields[2]
		}
	}
	return "", group
}
