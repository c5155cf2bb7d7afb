//go:build linux

package cluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/pullpace/pace/test/cluster/cell"
)

// Node is a cell with containerd and a kubelet. Its methods must not run at the same time.
type Node struct {
	cluster *Cluster
	options NodeOptions
	number  int
	address netip.Addr
	pods    netip.Prefix
	egress  netip.Addr

	boots int
	// These belong to the current boot. cell is nil while the node is off.
	cell      *cell.Cell
	pid       int // of the cell's first process, in the world
	bootID    string
	processes []*process
}

// Name is the name of the Node object.
func (n *Node) Name() string { return n.options.Name }

// Nodes returns the nodes in the order in which they were added.
func (c *Cluster) Nodes() []*Node {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.nodes)
}

// Node returns the node of that name, or nil.
func (c *Cluster) Node(name string) *Node {
	for _, n := range c.Nodes() {
		if n.options.Name == name {
			return n
		}
	}
	return nil
}

// AddNode adds a node to a started cluster and returns when it is Ready.
func (c *Cluster) AddNode(ctx context.Context, options NodeOptions) (*Node, error) {
	if err := c.checkControl(); err != nil {
		return nil, err
	}
	n, err := c.newNode(options)
	if err != nil {
		return nil, err
	}
	return n, c.fail(n.Start(ctx))
}

// newNode reserves a number and addresses. Nothing runs yet.
func (c *Cluster) newNode(options NodeOptions) (*Node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	number := len(c.nodes)
	if number == maxNodes {
		return nil, fmt.Errorf("adding a node: a cluster has room for %d", maxNodes)
	}
	if options.Name == "" {
		options.Name = fmt.Sprintf("node-%d", number+1)
	}
	for _, other := range c.nodes {
		if other.options.Name == options.Name {
			return nil, fmt.Errorf("adding a node: there is one of the name %q", options.Name)
		}
	}
	n := &Node{cluster: c, options: options, number: number, address: c.plan.node(number), pods: c.plan.podNetwork(number)}
	c.nodes = append(c.nodes, n)
	return n, nil
}

// path returns a path in the node's folder, which is its disk.
func (n *Node) path(elements ...string) string {
	return n.cluster.path(append([]string{"nodes", n.options.Name}, elements...)...)
}

// Start boots a node that is off and waits until it is Ready. The disk is still as it was.
func (n *Node) Start(ctx context.Context) error {
	if err := n.boot(ctx); err != nil {
		return err
	}
	return n.cluster.join(ctx, []*Node{n})
}

// Kill turns the node off: all its processes and pods end at once, and its disk stays. It returns
// when they have ended.
func (n *Node) Kill(ctx context.Context) error {
	if n.cell == nil {
		return nil
	}
	for _, p := range n.processes {
		p.ending.Store(true)
	}
	world := n.cluster.world
	if err := world.Signal(ctx, n.pid, syscall.SIGKILL); err != nil {
		return fmt.Errorf("killing %s: %w", n.options.Name, err)
	}
	if _, err := world.Wait(ctx, n.pid); err != nil {
		return fmt.Errorf("waiting for the end of %s: %w", n.options.Name, err)
	}
	// The kernel removes the link some time after the namespace, but the next boot needs its name.
	if _, err := world.Run(ctx, "sh", "-c", fmt.Sprintf("ip link delete %[1]s 2>/dev/null; ! ip link show %[1]s 2>/dev/null", n.link())); err != nil {
		return fmt.Errorf("removing the link of %s: %w", n.options.Name, err)
	}
	n.cell.Close()
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.cell, n.processes = nil, nil
	return nil
}

// boot starts the node up to a running containerd that has the initial images.
func (n *Node) boot(ctx context.Context) error {
	if n.cell != nil {
		return fmt.Errorf("booting %s: it is on", n.options.Name)
	}
	if err := n.writeDisk(); err != nil {
		return err
	}
	if err := n.startCell(ctx); err != nil {
		return err
	}
	if err := n.connect(ctx); err != nil {
		return err
	}
	if !n.egress.IsValid() {
		if err := n.SetEgressGroup(ctx, n.options.EgressGroup); err != nil {
			return err
		}
		n.SetDNS(!n.options.NoDNS)
	}
	if err := n.startRuntime(ctx); err != nil {
		return err
	}
	return n.startSpegel(ctx)
}

// startCell creates the node's namespaces and mounts the node's files over those of the machine.
func (n *Node) startCell(ctx context.Context) error {
	c, socket := n.cluster, n.path("cell.sock")
	if err := os.RemoveAll(socket); err != nil {
		return fmt.Errorf("removing the socket of the last boot: %w", err)
	}
	// Each boot needs a new cgroup. In version 2 a cgroup that has delegated its controllers takes
	// no process.
	n.boots++
	log := filepath.Join(c.logs, n.options.Name+"-cell.log")
	cgroup := fmt.Sprintf("%s/%s.%d", c.slot.Cgroup(), n.options.Name, n.boots)
	pid, err := c.world.Start(ctx, cell.Process{
		Args: []string{c.path("cell"), "-cgroup", cgroup, socket}, Env: c.environment(),
		Log: log, Cell: true,
	})
	if err != nil {
		return fmt.Errorf("starting %s: %w", n.options.Name, err)
	}
	n.pid = pid
	if n.cell, err = cell.Dial(ctx, socket); err != nil {
		return fmt.Errorf("starting %s: %w; the end of its log:\n%s", n.options.Name, err, tail(log, 5))
	}
	mounts := []cell.Mount{
		{Type: "tmpfs", Target: "/run"},
		{Source: n.path("lib"), Target: "/var/lib"},
		{Source: n.path("log"), Target: "/var/log"},
	}
	if c.options.Frugal {
		mounts = append(mounts, cell.Mount{Type: "tmpfs", Target: "/var/lib/containerd"})
	}
	for file, target := range n.fileMounts() {
		mounts = append(mounts, cell.Mount{Source: n.path(file), Target: target})
	}
	if err := n.cell.Mount(ctx, mounts...); err != nil {
		return fmt.Errorf("starting %s: %w", n.options.Name, err)
	}
	return nil
}

// fileMounts returns single files of the node's folder and where they are mounted.
func (n *Node) fileMounts() map[string]string {
	files := map[string]string{"resolv.conf": "/etc/resolv.conf", "hosts": "/etc/hosts", "boot_id": "/proc/sys/kernel/random/boot_id"}
	if _, err := os.Stat("/etc/machine-id"); err == nil {
		files["machine-id"] = "/etc/machine-id"
	}
	for name := range kernelSettings() {
		files[filepath.Base(name)] = name
	}
	return files
}

// kernelSettings returns the values that a kubelet expects. Otherwise it would change them for the
// whole machine.
func kernelSettings() map[string]string {
	return map[string]string{
		"/proc/sys/vm/overcommit_memory":      "1",
		"/proc/sys/vm/panic_on_oom":           "0",
		"/proc/sys/kernel/panic":              "10",
		"/proc/sys/kernel/panic_on_oops":      "1",
		"/proc/sys/kernel/keys/root_maxkeys":  "1000000",
		"/proc/sys/kernel/keys/root_maxbytes": "25000000",
	}
}

// writeDisk writes the node's files. Every boot has its own ID.
func (n *Node) writeDisk() error {
	network, err := networkFile(n.pods)
	if err != nil {
		return err
	}
	n.bootID = newUUID()
	files := map[string]string{
		// Lookups without a name server must fail while a test waits, but one late answer on a busy machine must not fail a pull.
		"resolv.conf":     "nameserver " + dnsService().String() + "\noptions timeout:2 attempts:2\n",
		"hosts":           "127.0.0.1 localhost\n",
		"boot_id":         n.bootID + "\n",
		"machine-id":      fmt.Sprintf("%032x\n", n.number+1),
		"containerd.toml": runtimeFile(n.options, n.path("registries"), n.cluster.bin, n.path("net.d")),
	}
	if n.options.Network == nil {
		files[podNetworkFile] = network
	}
	for name, value := range kernelSettings() {
		files[filepath.Base(name)] = value + "\n"
	}
	for _, dir := range []string{"lib/containerd", "log", "net.d", "registries"} {
		if err := os.MkdirAll(n.path(dir), 0o755); err != nil {
			return fmt.Errorf("making the disk of %s: %w", n.options.Name, err)
		}
	}
	for name, content := range files {
		if err := os.WriteFile(n.path(name), []byte(content), 0o644); err != nil {
			return fmt.Errorf("writing the disk of %s: %w", n.options.Name, err)
		}
	}
	for host, registry := range n.cluster.registries() {
		if err := n.SetHostsFile(host, hostsFile(host, registry)); err != nil {
			return err
		}
	}
	return nil
}

// SetHostsFile replaces the node's hosts.toml for a registry. containerd reads the file for each pull.
func (n *Node) SetHostsFile(host, content string) error {
	if err := os.MkdirAll(n.path("registries", host), 0o755); err != nil {
		return fmt.Errorf("making the folder of a registry: %w", err)
	}
	return os.WriteFile(n.path("registries", host, "hosts.toml"), []byte(content), 0o644)
}

// podNetworkFile tells the runtime that pods have a network.
const podNetworkFile = "net.d/pods.conflist"

// BreakPodNetwork makes the CNI plugin fail for new pods, as a bad release of it does. The node stays Ready, and running pods keep their
// network.
func (n *Node) BreakPodNetwork() error {
	network, err := networkFile(n.pods)
	if err == nil { // the kernel creates no interface with that MTU
		err = os.WriteFile(n.path(podNetworkFile), []byte(strings.Replace(network, `"ipMasq"`, `"mtu":1,"ipMasq"`, 1)), 0o644)
	}
	if err != nil {
		return fmt.Errorf("breaking the network of %s: %w", n.options.Name, err)
	}
	return nil
}

// bringNetwork sets up the pods' network, if that comes later than the kubelet.
func (n *Node) bringNetwork(ctx context.Context) error {
	if n.options.Network == nil {
		return nil
	}
	if err := n.options.Network(ctx); err != nil {
		return fmt.Errorf("waiting to bring the network of %s: %w", n.options.Name, err)
	}
	network, err := networkFile(n.pods)
	if err == nil {
		err = os.WriteFile(n.path(podNetworkFile), []byte(network), 0o644)
	}
	if err != nil {
		return fmt.Errorf("bringing the network of %s: %w", n.options.Name, err)
	}
	return nil
}

func newUUID() string {
	text := fmt.Sprintf("%x", []byte(rand.Text()[:16]))
	return strings.Join([]string{text[:8], text[8:12], text[12:16], text[16:20], text[20:32]}, "-")
}

// runtimeBooted is what containerd logs once all its plugins are ready. Its socket answers sooner, while the CRI plugin still recovers the
// pods of the last boot, and a kubelet exits if it finds the CRI in that state.
const runtimeBooted = "containerd successfully booted"

// runtimeBoots returns how often containerd has become ready on this node. Its log has all boots.
func (n *Node) runtimeBoots() (int, error) {
	log, err := os.ReadFile(n.cluster.logOf(n.options.Name + "-containerd"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, fmt.Errorf("reading the log of containerd: %w", err)
	}
	return strings.Count(string(log), runtimeBooted), nil
}

// startRuntime starts containerd, waits until it serves the CRI, and loads the initial images.
func (n *Node) startRuntime(ctx context.Context) error {
	earlier, err := n.runtimeBoots()
	if err != nil {
		return err
	}
	err = n.launch(ctx, "containerd", []string{"containerd", "--config", n.path("containerd.toml")},
		[]string{"SSL_CERT_FILE=" + n.cluster.path("trusted.crt")})
	if err != nil {
		return err
	}
	ready, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	err = n.cluster.waitFor(ready, "containerd of "+n.options.Name, func(context.Context) error {
		boots, err := n.runtimeBoots()
		if err == nil && boots == earlier {
			return fmt.Errorf("it has not logged %q", runtimeBooted)
		}
		return err
	})
	if err != nil {
		return err
	}
	_, err = n.ctr(ctx, "images", "import", n.cluster.path("images.tar"))
	return err
}

// launch starts a program on the node.
func (n *Node) launch(ctx context.Context, name string, args, env []string) error {
	p, err := n.cluster.launch(ctx, n.cell, n.options.Name+"-"+name, args, env)
	if err != nil {
		return err
	}
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.processes = append(n.processes, p)
	return nil
}

// Disk returns the path on this machine of something below the node's /var/lib, such as a folder of
// static pods.
func (n *Node) Disk(elements ...string) string {
	return n.path(append([]string{"lib"}, elements...)...)
}
