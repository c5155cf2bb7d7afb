package model

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/scenario"
)

func constant(d time.Duration) scenario.Distribution { return scenario.Distribution{Constant: &d} }

// withSidecars adds the images proxy and setup from a second registry. Each of the three images takes 1 s to download.
func withSidecars(s *scenario.Spec) {
	s.Registries = append(s.Registries, scenario.Registry{Name: "other", Host: "other.example"})
	s.Images[0].Layers[0].Size = 1e6
	for _, name := range []string{"proxy", "setup"} {
		s.Images = append(s.Images, scenario.Image{Name: name, Registry: "other", Layers: []scenario.Layer{{Digest: name, Size: 1e6}}})
	}
	s.NodePools[0].NIC = 8e6
	s.Workloads[0].Image = ""
}

func TestTheKubeletStartsContainersInOrder(t *testing.T) {
	t.Parallel()
	containers := func(images ...string) (out []scenario.Container) {
		for _, image := range images {
			out = append(out, scenario.Container{Image: image})
		}
		return out
	}
	tests := map[string]struct {
		edit func(s *scenario.Spec, l *scenario.Workload)
		want []string // in the first 10 s after the sandbox, so before any back-off ends
	}{
		"volumes, sandbox, init container, containers": {func(s *scenario.Spec, l *scenario.Workload) {
			l.VolumeWait, s.NodePools[0].Runtime.Sandbox = constant(2*time.Second), constant(time.Second)
			l.InitContainers = []scenario.InitContainer{{Image: "setup", Runs: constant(3 * time.Second)}}
			l.Containers = containers("app", "proxy")
		}, []string{"3s pulls setup", "4s starts setup", "7s pulls app", "8s starts app", "8s pulls proxy", "9s starts proxy", "9s ready"}},
		"a sidecar's image is pulled once": {func(_ *scenario.Spec, l *scenario.Workload) {
			l.InitContainers = []scenario.InitContainer{{Image: "proxy", Runs: constant(time.Second)}, {Image: "proxy", RestartPolicy: scenario.RestartAlways}}
			l.Containers = containers("app")
		}, []string{"0s pulls proxy", "1s starts proxy", "2s starts proxy", "2s pulls app", "3s starts app", "3s ready"}},
		"a failed container does not stop the next": {func(s *scenario.Spec, l *scenario.Workload) {
			denied(s)
			l.Containers = containers("app", "proxy")
		}, []string{"0s pulls app", "0s fails app", "0s pulls proxy", "1s starts proxy"}},
		"a failed init container does": {func(s *scenario.Spec, l *scenario.Workload) {
			denied(s)
			l.InitContainers = []scenario.InitContainer{{Image: "app", RestartPolicy: scenario.RestartAlways}}
			l.Containers = containers("proxy")
		}, []string{"0s pulls app", "0s fails app"}},
		"containers with one image share its back-off": {func(s *scenario.Spec, l *scenario.Workload) {
			denied(s)
			l.Containers = containers("app", "app")
		}, []string{"0s pulls app", "0s fails app"}},
		"each container has its own pull policy": {func(s *scenario.Spec, l *scenario.Workload) {
			s.NodePools[0].Warm = []string{"app", "proxy"}
			l.Containers = []scenario.Container{{Image: "app"}, {Image: "proxy", ImagePullPolicy: scenario.Always}}
		}, []string{"0s starts app", "0s pulls proxy", "0s starts proxy", "0s ready"}},
	}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := spec(func(s *scenario.Spec) {
				withSidecars(s)
				tc.edit(s, &s.Workloads[0])
				s.Horizon = 10 * time.Second
			})
			var got []string
			play(t, s, &watcher{observe: func(w *World, e Event) {
				now := w.Now().Round(time.Millisecond)
				if verb := map[EventKind]string{PullBegan: "pulls", PullFailed: "fails", PullFinished: "starts"}[e.Kind]; verb != "" {
					got = append(got, fmt.Sprint(now, " ", verb, " ", s.Images[e.Image].Name))
				} else if e.Kind == PodReady {
					got = append(got, fmt.Sprint(now, " ready"))
				}
			}})
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// Each image has its own back-off, so two images that are always refused make twice the 16 attempts of TestLadder.
func TestEachImageHasItsOwnBackOff(t *testing.T) {
	t.Parallel()
	o := play(t, spec(func(s *scenario.Spec) {
		withSidecars(s)
		denied(s)
		s.Images[1].Registry = "hub"
		s.Workloads[0].Images = []string{"app", "proxy"}
	}), nil)
	if o.ThrottledAttempts != 32 {
		t.Errorf("%d attempts in an hour, want 32", o.ThrottledAttempts)
	}
}

func TestSetImageChangesOneContainer(t *testing.T) {
	t.Parallel()
	const app, proxy, setup, next = 0, 1, 2, 3
	for container, want := range map[string][]ImageID{"": {setup, next, proxy}, "mesh": {setup, app, next}, "setup": {next, app, proxy}} {
		var got []ImageID
		play(t, spec(func(s *scenario.Spec) {
			withSidecars(s)
			s.Images = append(s.Images, scenario.Image{Name: "next", Registry: "hub"})
			s.Workloads[0].InitContainers = []scenario.InitContainer{{Image: "setup"}}
			s.Workloads[0].Containers = []scenario.Container{{Image: "app"}, {Name: "mesh", Image: "proxy"}}
			s.Timeline = []scenario.Entry{{At: time.Minute, SetImage: &scenario.SetImage{Workload: "web", Container: container, Image: "next"}}}
		}), &watcher{observe: func(w *World, e Event) {
			if e.Kind == WorkloadChanged {
				got = w.Images(0, w.Workload(0).Revision)
			}
		}})
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("container %q (-want +got):\n%s", container, diff)
		}
	}
}
