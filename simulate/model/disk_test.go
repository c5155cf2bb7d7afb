package model

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pullpace/pace/simulate/scenario"
)

func TestParallelPullsShareTheDisk(t *testing.T) {
	t.Parallel()
	const megabytePerSecond = scenario.Bandwidth(8e6)
	tests := map[string]struct {
		serial    bool
		disk      scenario.Bandwidth
		megabytes []scenario.Size
		want      []float64 // seconds until each pod is ready, at 1 MB/s for one pull
	}{
		"in series":                       {serial: true, megabytes: []scenario.Size{23, 23, 23}, want: []float64{23, 46, 69}},
		"two pulls do not fill the disk":  {megabytes: []scenario.Size{23, 23}, want: []float64{23, 23}},
		"ten pulls share 2.3 MB/s":        {megabytes: slices.Repeat([]scenario.Size{23}, 10), want: slices.Repeat([]float64{100}, 10)},
		"a pull speeds up when one ends":  {disk: megabytePerSecond, megabytes: []scenario.Size{1, 2, 4}, want: []float64{3, 5, 7}},
		"a slow disk limits a single one": {disk: megabytePerSecond / 2, megabytes: []scenario.Size{1}, want: []float64{2}},
	}
	for name, tc := range tests {
		o := play(t, spec(func(s *scenario.Spec) {
			pool := &s.NodePools[0]
			pool.Kubelet.SerializeImagePulls, pool.Runtime.Unpack, pool.Runtime.Disk = tc.serial, megabytePerSecond, tc.disk
			s.Images, s.Workloads = nil, nil
			for i, size := range tc.megabytes {
				name := fmt.Sprint("app", i)
				s.Images = append(s.Images, scenario.Image{Name: name, Registry: "hub", Layers: []scenario.Layer{{Digest: name, Size: size * 1e6}}})
				s.Workloads = append(s.Workloads, scenario.Workload{Name: name, Kind: scenario.Job, Image: name, Replicas: 1, Cold: true})
			}
		}), nil)
		var got []float64
		for _, at := range o.ReadyAt {
			got = append(got, at.Round(time.Millisecond).Seconds())
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: ready after %v s, want %v", name, got, tc.want)
		}
	}
}
