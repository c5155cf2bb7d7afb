package scenario_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pullpace/pace/simulate/scenario"
)

func TestTheTimelineFindsTheContainerOfEachCopy(t *testing.T) {
	t.Parallel()
	s := decoded(t, []byte(`
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: pods}
spec:
  nodePools: [{name: general, nodes: 2}]
  images: [{name: app, count: 2}, {name: proxy}]
  workloads:
  - {name: web, count: 2, imagePullPolicy: Always, initContainers: [{image: proxy}], containers: [{name: web, image: app}, {image: proxy, imagePullPolicy: IfNotPresent}]}
  timeline:
  - {at: 1m, prePull: {workload: web-2}}
  - {at: 1m, prePull: {workload: web-2, container: web}}
  - {at: 2m, setImage: {workload: web-2, container: proxy}}
  - {at: 3m, setImage: {workload: web, container: web}}
`))
	containers := []scenario.Container{
		{Name: "proxy", Image: "proxy", ImagePullPolicy: scenario.Always},
		{Name: "web", Image: "app-2", ImagePullPolicy: scenario.Always},
		{Name: "proxy", Image: "proxy", ImagePullPolicy: scenario.IfNotPresent},
	}
	if diff := cmp.Diff(containers, s.Spec.Workloads[1].AllContainers()); diff != "" {
		t.Errorf("the containers of web-2 (-want +got):\n%s", diff)
	}
	var got []string
	for _, e := range s.Spec.Timeline {
		if e.PrePull != nil {
			got = append(got, e.PrePull.Container+"="+e.PrePull.Image)
		} else {
			got = append(got, e.SetImage.Container+"="+e.SetImage.Image)
		}
	}
	if diff := cmp.Diff([]string{"proxy=proxy-v2", "web=app-2-v3", "proxy=proxy-v2", "web=app-1-v2", "web=app-2-v3"}, got); diff != "" {
		t.Errorf("the timeline (-want +got):\n%s", diff)
	}
}
