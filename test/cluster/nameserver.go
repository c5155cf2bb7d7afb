//go:build linux

package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/dns/dnsmessage"
	"golang.org/x/sys/unix"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// nameServer answers for the names of one cluster. It runs in this process but listens in the
// world, so it needs no port of the machine.
type nameServer struct {
	packets net.PacketConn
	streams net.Listener
	done    sync.WaitGroup

	mu      sync.Mutex
	hosts   map[string]netip.Addr
	ignored map[netip.Prefix]bool // networks whose queries get no answer
	// broken holds, for a network, the names that end in a server failure.
	broken map[netip.Prefix]map[string]bool
	// services finds the address of a Service. It is nil until there is an API server.
	services func(namespace, name string) (netip.Addr, bool, error)
}

// newNameServer listens in the network namespace of the process pid.
func newNameServer(pid int, listenAt netip.Addr) (*nameServer, error) {
	s := &nameServer{hosts: map[string]netip.Addr{}, ignored: map[netip.Prefix]bool{}, broken: map[netip.Prefix]map[string]bool{}}
	address := netip.AddrPortFrom(listenAt, 53).String()
	err := inNetwork(pid, func() (err error) {
		if s.packets, err = net.ListenPacket("udp4", address); err != nil {
			return err
		}
		s.streams, err = net.Listen("tcp4", address)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("listening for DNS queries: %w", err)
	}
	for _, name := range []string{"kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local"} {
		s.set(name, apiService())
	}
	s.done.Go(s.servePackets)
	s.done.Go(s.serveStreams)
	return s, nil
}

// inNetwork runs f on a thread in the network namespace of pid. A socket stays in the namespace
// where it was opened.
func inNetwork(pid int, f func() error) error {
	result := make(chan error, 1)
	go func() {
		// The thread stays locked, so it ends with the goroutine. Its namespace must not leak to
		// another goroutine.
		runtime.LockOSThread()
		result <- func() error {
			ns, err := os.Open(fmt.Sprintf("/proc/%d/ns/net", pid))
			if err != nil {
				return err
			}
			defer ns.Close()
			if err := unix.Setns(int(ns.Fd()), unix.CLONE_NEWNET); err != nil {
				return fmt.Errorf("entering network namespace: %w", err)
			}
			return f()
		}()
	}()
	return <-result
}

func (s *nameServer) close() error {
	err := errors.Join(s.packets.Close(), s.streams.Close())
	s.done.Wait()
	return err
}

// set makes a name resolve to an address. The zero address removes the name.
func (s *nameServer) set(name string, to netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if name = canonical(name); to.IsValid() {
		s.hosts[name] = to
	} else {
		delete(s.hosts, name)
	}
}

// setIgnored turns answers to a network off or on.
func (s *nameServer) setIgnored(from netip.Prefix, ignored bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if ignored {
		s.ignored[from] = true
	} else {
		delete(s.ignored, from)
	}
}

// setBroken makes queries of a network for that name fail or work again.
func (s *nameServer) setBroken(from netip.Prefix, name string, broken bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	names := s.broken[from]
	switch name = canonical(name); {
	case !broken:
		delete(names, name)
	case names == nil:
		s.broken[from] = map[string]bool{name: true}
	default:
		names[name] = true
	}
}

// isBroken reports whether a query for the name must fail.
func (s *nameServer) isBroken(from net.Addr, name string) bool {
	source, err := netip.ParseAddrPort(from.String())
	if err != nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for network, names := range s.broken {
		if network.Contains(source.Addr().Unmap()) && names[canonical(name)] {
			return true
		}
	}
	return false
}

func (s *nameServer) lookup(name string) (netip.Addr, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	found, ok := s.hosts[canonical(name)]
	return found, ok
}

// resolve looks a name up among hosts and then among Services. It returns an error if the API
// server cannot say whether the Service exists.
func (s *nameServer) resolve(name string) (address netip.Addr, known bool, err error) {
	if address, ok := s.lookup(name); ok {
		return address, true, nil
	}
	s.mu.Lock()
	find := s.services
	s.mu.Unlock()
	service := strings.TrimSuffix(canonical(name), ".cluster.local")
	labels := strings.Split(service, ".")
	if find == nil || len(labels) != 3 || labels[2] != "svc" {
		return netip.Addr{}, false, nil
	}
	return find(labels[1], labels[0])
}

// setServices sets how addresses of Services are found.
func (s *nameServer) setServices(find func(namespace, name string) (netip.Addr, bool, error)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.services = find
}

func (s *nameServer) answersTo(from net.Addr) bool {
	source, err := netip.ParseAddrPort(from.String())
	if err != nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for network := range s.ignored {
		if network.Contains(source.Addr().Unmap()) {
			return false
		}
	}
	return true
}

func canonical(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }

func (s *nameServer) servePackets() {
	query := make([]byte, 4096)
	for {
		n, from, err := s.packets.ReadFrom(query)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil || !s.answersTo(from) {
			continue
		}
		one := slices.Clone(query[:n])
		s.done.Go(func() {
			if answer, err := s.answer(one, from); err == nil {
				// A client that got no answer asks again.
				_, _ = s.packets.WriteTo(answer, from)
			}
		})
	}
}

func (s *nameServer) serveStreams() {
	for {
		conn, err := s.streams.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err == nil {
			go s.serveStream(conn)
		}
	}
}

// serveStream answers one query. Its length comes first (RFC 1035, 4.2.2).
func (s *nameServer) serveStream(conn net.Conn) {
	defer conn.Close()
	if conn.SetDeadline(time.Now().Add(5*time.Second)) != nil || !s.answersTo(conn.RemoteAddr()) {
		return
	}
	var size [2]byte
	if _, err := io.ReadFull(conn, size[:]); err != nil {
		return
	}
	query := make([]byte, binary.BigEndian.Uint16(size[:]))
	if _, err := io.ReadFull(conn, query); err != nil {
		return
	}
	if answer, err := s.answer(query, conn.RemoteAddr()); err == nil {
		_, _ = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(answer))), answer...))
	}
}

// answer returns the reply to a query: an address for a known name, no data for other questions
// about it, and NXDOMAIN for an unknown name. If nobody can say, it reports a server failure, and
// resolvers ask again.
func (s *nameServer) answer(query []byte, from net.Addr) ([]byte, error) {
	var parser dnsmessage.Parser
	header, err := parser.Start(query)
	if err != nil {
		return nil, fmt.Errorf("reading query: %w", err)
	}
	question, err := parser.Question()
	if err != nil {
		return nil, fmt.Errorf("reading question: %w", err)
	}
	reply := dnsmessage.Message{
		Header:    dnsmessage.Header{ID: header.ID, Response: true, Authoritative: true, RecursionDesired: header.RecursionDesired, RecursionAvailable: true},
		Questions: []dnsmessage.Question{question},
	}
	address, known, err := s.resolve(question.Name.String())
	switch {
	case err != nil || s.isBroken(from, question.Name.String()):
		reply.RCode = dnsmessage.RCodeServerFailure
	case !known:
		reply.RCode = dnsmessage.RCodeNameError
	case question.Type == dnsmessage.TypeA:
		reply.Answers = []dnsmessage.Resource{{
			Header: dnsmessage.ResourceHeader{Name: question.Name, Type: question.Type, Class: question.Class, TTL: 1},
			Body:   &dnsmessage.AResource{A: address.As4()},
		}}
	}
	return reply.Pack()
}

// serviceTimeout is how long the API server may take to name a Service. Resolvers wait that long
// before they ask again.
const serviceTimeout = 5 * time.Second

// serviceAddress returns the address of a ready pod of a Service. There is no kube-proxy, so
// clients must use the pod's port. An error means that nobody knows whether there is such a pod.
func (c *site) serviceAddress(namespace, name string) (address netip.Addr, found bool, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), serviceTimeout)
	defer cancel()
	slices, err := c.client.DiscoveryV1().EndpointSlices(namespace).List(ctx, metav1.ListOptions{
		LabelSelector: labels.Set{discoveryv1.LabelServiceName: name}.String(),
	})
	if err != nil {
		return netip.Addr{}, false, fmt.Errorf("looking for service %s/%s: %w", namespace, name, err)
	}
	for _, slice := range slices.Items {
		for _, endpoint := range slice.Endpoints {
			if endpoint.Conditions.Ready != nil && !*endpoint.Conditions.Ready {
				continue
			}
			for _, text := range endpoint.Addresses {
				if address, err := netip.ParseAddr(text); err == nil && address.Is4() {
					return address, true, nil
				}
			}
		}
	}
	return netip.Addr{}, false, nil
}
