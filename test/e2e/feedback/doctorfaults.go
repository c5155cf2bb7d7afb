//go:build linux

package feedback

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http/httptest"
	"runtime"

	"github.com/pullpace/pace/plugin/doctor"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/registry"
)

// fault is something that is wrong with pulls from one registry, and what doctor must say about it.
type fault struct {
	name                  string
	options               stage.Options
	check, class, limiter string
	// plant causes the fault before there are pods. end undoes it.
	plant func(ctx context.Context, s *stage.Stage) (image string, end func(), err error)
}

// refusing returns a plant function that makes the registry refuse requests.
func refusing(d registry.Denial, kinds ...registry.Kind) func(context.Context, *stage.Stage) (string, func(), error) {
	return injecting(registry.Refusing(d, kinds...))
}

func injecting(f registry.Fault) func(context.Context, *stage.Stage) (string, func(), error) {
	return func(_ context.Context, s *stage.Stage) (string, func(), error) { return "", s.Host.Inject(f), nil }
}

// faults returns all faults that real nodes here can have. Others, such as a kubelet's own limit or
// CRI-O, are tested with fixtures.
func faults() []fault {
	plain := stage.Options{NoBudget: true, NotPaced: true}
	login := plain
	login.Login, login.Strict = true, true
	lenient := login
	lenient.Strict = false
	// Unless a host is known to have its own quota, doctor takes it for a cache that quotes Docker Hub's 429 for anonymous pulls.
	lenient.NoBudget = false
	return []fault{
		{"pull-limit", plain, doctor.CheckThrottled, "Throttled", "pull", refusing(registry.HubDenial(), registry.ManifestGET)},
		{"request-limit", plain, doctor.CheckThrottled, "Throttled", "request", refusing(registry.GHCRDenial(), registry.ManifestGET)},
		{"abuse-limit", plain, doctor.CheckThrottled, "Throttled", "abuse", refusing(registry.HubAbuseDenial(), registry.ManifestGET)},
		{"upstream-limit", plain, doctor.CheckThrottled, "Throttled", "upstream", refusing(registry.Denial{Message: "too many requests to upstream registry"}, registry.ManifestGET)},
		{"project-quota", plain, doctor.CheckThrottled, "Throttled", "project", refusing(registry.ArtifactRegistryDenial(), registry.ManifestGET)},
		{"bare-429", plain, doctor.CheckThrottled, "Throttled", "unsaid", injecting(registry.HeadThrottled())},
		{"token-limit", login, doctor.CheckThrottled, "Throttled", "token", refuseTokens},
		{"bad-password", login, doctor.CheckAuth, "Auth", "", takePassword},
		{"no-tag", plain, doctor.CheckBadTag, "NotFound", "", missingTag},
		{"other-platform", plain, doctor.CheckPlatform, "WrongPlatform", "", onlyOtherPlatform},
		{"registry-down", plain, doctor.CheckUnreachable, "Reset", "", injecting(registry.Unreachable())},
		{"registry-503", plain, doctor.CheckUnreachable, "Reset", "", injecting(registry.Failing(503))},
		{"name-broken", plain, doctor.CheckDNS, "DNS", "", breakName},
		{"strange-authority", plain, doctor.CheckTLS, "TLS", "", unknownAuthority},
		{"spare-secret", plain, doctor.CheckAnonymous, "", "", addSpareSecret},
		{"downgraded", lenient, doctor.CheckAnonymous, "", "", serveAsAnonymous},
		{"latest", plain, doctor.CheckAlways, "", "", useLatest},
	}
}

func refuseTokens(_ context.Context, s *stage.Stage) (string, func(), error) {
	return "", s.Tokens.Inject(registry.Refusing(registry.Denial{}, registry.Token)), nil
}

func takePassword(_ context.Context, s *stage.Stage) (string, func(), error) {
	s.Tokens.SetPasswords(s.Name, "another")
	return "", func() {}, nil
}

func missingTag(_ context.Context, s *stage.Stage) (string, func(), error) {
	return s.Host.Name() + "/app:typo", func() {}, nil
}

// onlyOtherPlatform pushes an image that does not run on this machine.
func onlyOtherPlatform(ctx context.Context, s *stage.Stage) (string, func(), error) {
	other := "linux/arm64"
	if runtime.GOARCH == "arm64" {
		other = "linux/amd64"
	}
	image := s.Host.Name() + "/other:1"
	return image, func() {}, s.Push(ctx, image, other)
}

// breakName breaks the registry's name for one node.
func breakName(_ context.Context, s *stage.Stage) (string, func(), error) {
	node := s.Cluster.Nodes()[stage.Nodes-1]
	node.SetNameBroken(s.Host.Name(), true)
	return "", func() { node.SetNameBroken(s.Host.Name(), false) }, nil
}

// unknownAuthority starts a registry whose certificate nobody here trusts.
func unknownAuthority(_ context.Context, s *stage.Stage) (string, func(), error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(s.Cluster.HostAddress().String(), "0"))
	if err != nil {
		return "", nil, fmt.Errorf("opening a port: %w", err)
	}
	server := httptest.NewUnstartedServer(nil)
	server.Listener, server.Config.ErrorLog = listener, log.New(io.Discard, "", 0)
	server.StartTLS()
	name := "strange." + s.Host.Name()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	return name + ":" + port + "/app:1", server.Close, s.Reach(name)
}

// addSpareSecret adds a pull secret that no pod uses.
func addSpareSecret(ctx context.Context, s *stage.Stage) (string, func(), error) {
	return "", func() {}, s.PullSecret(ctx, s.Name, spareSecretName, s.Host.Name(), s.Name, stage.Password)
}

// serveAsAnonymous takes away the user's password. The registry then treats the user as anonymous,
// and refuses anonymous pulls.
func serveAsAnonymous(_ context.Context, s *stage.Stage) (string, func(), error) {
	s.Tokens.SetPasswords(s.Name, "another")
	return "", s.Host.Inject(registry.Refusing(registry.HubDenial(), registry.ManifestGET)), nil
}

func useLatest(ctx context.Context, s *stage.Stage) (string, func(), error) {
	image := s.Host.Name() + "/app:latest"
	return image, func() {}, s.Push(ctx, image)
}
