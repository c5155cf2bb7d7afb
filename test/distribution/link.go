//go:build linux

package distribution

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"strings"
)

// Narrow limits what the registry sends to all clients together, until Stop. Other traffic on the same network
// interface is not slowed down. Only one registry on an interface can be narrowed at a time.
func (r *Registry) Narrow(ctx context.Context, megabitsPerSecond int) error {
	link, err := r.link()
	if err != nil {
		return err
	}
	// nginx's limit_rate is for each connection, so it cannot model a shared link.
	if err := tc(ctx, "qdisc add dev %s root handle 1: htb", link); err != nil {
		return err
	}
	r.cleanups = append(r.cleanups, func() error { return tc(context.WithoutCancel(ctx), "qdisc delete dev %s root", link) })
	if err := tc(ctx, "class add dev %s parent 1: classid 1:1 htb rate %dmbit", link, megabitsPerSecond); err != nil {
		return err
	}
	return tc(ctx, "filter add dev %s parent 1: protocol ip u32 match ip sport %d 0xffff flowid 1:1", link, r.address.Port())
}

// link returns the name of the network interface that has the registry's address.
func (r *Registry) link() (string, error) {
	links, err := net.Interfaces()
	if err != nil {
		return "", fmt.Errorf("listing network interfaces: %w", err)
	}
	for _, link := range links {
		addresses, err := link.Addrs()
		if err != nil {
			return "", fmt.Errorf("listing the addresses of %s: %w", link.Name, err)
		}
		for _, address := range addresses {
			if strings.HasPrefix(address.String(), r.address.Addr().String()+"/") {
				return link.Name, nil
			}
		}
	}
	return "", fmt.Errorf("no network interface has the address %s", r.address.Addr())
}

func tc(ctx context.Context, format string, values ...any) error {
	args := fmt.Sprintf(format, values...)
	if out, err := exec.CommandContext(ctx, "tc", strings.Fields(args)...).CombinedOutput(); err != nil {
		return fmt.Errorf("running tc %s: %w: %s", args, err, out)
	}
	return nil
}
