//go:build linux

package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// frugalEnvironment leaves each program one thread, so that none spins while it looks for work.
func frugalEnvironment() []string { return []string{"GOGC=200", "GOMAXPROCS=1"} }

// frugalArgs returns further arguments for a program. Without a port, or with a certificate, it generates no RSA keys.
func (c *site) frugalArgs(program string) []string {
	switch program {
	case kubeScheduler:
		return []string{"--secure-port=0"}
	case controllerManager:
		// That controller only writes warnings about types, for which it loads the schemas of all kinds.
		return []string{"--secure-port=0", "--controllers=*,-validatingadmissionpolicy-status-controller"}
	case "kubelet":
		return []string{
			"--tls-cert-file=" + c.path("pki", "api.crt"), "--tls-private-key-file=" + c.path("pki", "api.key"),
			"--housekeeping-interval=1m", // of the containers' statistics, which no test reads
		}
	}
	return nil
}

// frugalTimerSlack is how late a timer may fire. A busy Go program sleeps for 20 µs at a time, and in a virtual machine each such
// timer is costly.
const frugalTimerSlack = 4 * time.Millisecond

// relaxTimers sets the timer slack of all threads of a process. The processes that it starts inherit it.
func relaxTimers(pid int) error {
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	for _, thread := range threads {
		file := filepath.Join("/proc", thread.Name(), "timerslack_ns")
		err = errors.Join(err, os.WriteFile(file, fmt.Append(nil, frugalTimerSlack.Nanoseconds()), 0))
	}
	return err
}
