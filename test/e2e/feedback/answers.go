//go:build linux

package feedback

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"

	"github.com/google/go-containerregistry/pkg/v1/mutate"
	corev1 "k8s.io/api/core/v1"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/feedback"
	"github.com/pullpace/pace/test/cluster/images"
	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/e2e/suite"
)

// explains lets a pod meet a fault. Pace must say what it is, and must hold no release for it but that of the image at
// fault.
func explains(plant func(context.Context, *stage.Stage) (string, func(), error), class feedback.Class, words ...string) play {
	return func(ctx context.Context, s *scene, _ *suite.Report) error {
		image, end, err := plant(ctx, s.Stage)
		if err != nil {
			return err
		}
		defer end()
		d, err := s.Deployment(ctx, "app", 1)
		if err != nil {
			return err
		}
		d.Spec.Template.Spec.Containers[0].Image = image
		if err := s.Create(ctx, d); err != nil {
			return err
		}
		if _, err := s.AwaitPods(ctx, "app", "a pull to fail", func(pods []corev1.Pod) bool { return stage.Count(pods, inBackOff) > 0 }); err != nil {
			return err
		}
		err = s.Says(ctx, 0, append(words, string(class)), "pace", "explain", "deploy/app", "-n", s.Name)
		return errors.Join(err, checkClass(s, class), checkNeverHeldFor(s.witness, []string{"app"}, core.BreakerOpen))
	}
}

// speakHTTP starts a registry without TLS.
func speakHTTP(_ context.Context, s *stage.Stage) (string, func(), error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(s.Cluster.HostAddress().String(), "0"))
	if err != nil {
		return "", nil, fmt.Errorf("opening a port: %w", err)
	}
	server := httptest.NewUnstartedServer(nil)
	server.Listener = listener
	server.Start()
	name := "plain." + s.Host.Name()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	return name + ":" + port + "/app:1", server.Close, s.Reach(name)
}

// pushArtifact pushes what has layers like an image, and a configuration that knows none of them.
func pushArtifact(ctx context.Context, s *stage.Stage) (string, func(), error) {
	name := s.Image("artifact")
	image, err := s.Maker.Image(images.Spec{Name: name, Layers: []images.Layer{{Name: name, Size: 1 << 10}}})
	if err != nil {
		return "", nil, fmt.Errorf("making an image: %w", err)
	}
	config, err := image.ConfigFile()
	if err != nil {
		return "", nil, fmt.Errorf("reading its configuration: %w", err)
	}
	config = config.DeepCopy()
	config.RootFS.DiffIDs = nil
	artifact, err := mutate.ConfigFile(image, config)
	if err != nil {
		return "", nil, fmt.Errorf("changing its configuration: %w", err)
	}
	return name, func() {}, images.Push(ctx, name, artifact, s.Registry.PushTransport())
}

// mirrorLost lets more pods fail than a failure rate needs. Their nodes were told from the start to ask a mirror that has no
// name. That pauses their rollout, but is no fault of the registry, so its account must not pause.
func mirrorLost(ctx context.Context, s *scene, _ *suite.Report) error {
	const failing = feedback.DefaultMinPods + 1
	if err := s.Deploy(ctx, "app", failing); err != nil {
		return err
	}
	settle := func(want int) error {
		_, err := s.AwaitPods(ctx, "app", fmt.Sprintf("%d pods to fail or to be paused", want), func(pods []corev1.Pod) bool {
			return stage.Count(pods, inBackOff)+stage.Count(pods, stage.HeldFor(core.ImageFailing)) == want
		})
		return err
	}
	return errors.Join(settle(failing), s.Kubectl(ctx, "scale", "deploy/app", "--replicas", fmt.Sprint(failing+1), "-n", s.Name).Tells(0), settle(failing+1),
		s.Says(ctx, 0, []string{"PAUSED", "name of the mirror", string(feedback.DNS)}, "pace", "explain", "deploy/app", "-n", s.Name),
		checkClass(s, feedback.DNS), checkNeverHeldFor(s.witness, []string{"app"}, core.BreakerOpen))
}
