//go:build linux

package cluster

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	corelisters "k8s.io/client-go/listers/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/pullpace/pace/pacer/controller"
	"github.com/pullpace/pace/pacer/failsafe"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/virtual/kubelet"
)

// runPace is the program in Pace's image. Its pods are scheduled, restarted and deleted like any others.
func (c *Cluster) runPace(p kubelet.Process) int32 {
	const noPort = "0"
	config := c.server.Config(p.UntilKill, serviceaccount.MakeUsername(p.Pod.Namespace, p.Pod.Spec.ServiceAccountName))
	withoutPacing := slices.Contains(p.Args, "--without-pacing")
	var err error
	if p.Args[0] == "failsafe" {
		err = failsafe.Run(p.UntilTerm, config, failsafe.Options{
			Namespace: p.Pod.Namespace, Identity: p.Pod.Name, OnlyPods: withoutPacing,
			HealthAddress: noPort, MetricsAddress: noPort, Registerer: prometheus.NewRegistry(),
		})
	} else {
		backend := &backend{process: p, routes: http.NewServeMux()}
		c.service.add(backend)
		defer c.service.remove(backend)
		err = controller.Run(p.UntilTerm, config, controller.Options{
			Namespace: p.Pod.Namespace, Identity: p.Pod.Name, LeaderElect: true, WithoutPacing: withoutPacing,
			WebhookPort: -1, HealthAddress: noPort, MetricsAddress: noPort, GateAddress: noPort, Registerer: prometheus.NewRegistry(),
			Mux: backend.routes, Dialer: c.registries,
		})
	}
	if err != nil {
		log.Log.Error(err, "the program has exited", "pod", p.Pod.Name)
		return 1
	}
	return 0
}

// A service stands for Pace's Service, which sends each call of a webhook to any replica that is Ready.
type service struct {
	pods corelisters.PodLister

	mu       sync.Mutex
	backends []*backend
}

type backend struct {
	process kubelet.Process
	routes  *http.ServeMux
}

func (s *service) add(b *backend) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.backends = append(s.backends, b)
}

func (s *service) remove(b *backend) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.backends = slices.DeleteFunc(s.backends, func(other *backend) bool { return other == b })
}

func (s *service) endpoints() (ready []*backend) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range s.backends {
		pod, err := s.pods.Pods(b.process.Pod.Namespace).Get(b.process.Pod.Name)
		if err == nil && stage.Ready(pod) && pod.DeletionTimestamp == nil && b.process.UntilKill.Err() == nil {
			ready = append(ready, b)
		}
	}
	return ready
}

func (s *service) connect() (http.Handler, error) {
	ready := s.endpoints()
	if len(ready) == 0 {
		return nil, errors.New("no endpoints available for service \"pacer\"")
	}
	return ready[rand.IntN(len(ready))].routes, nil
}
