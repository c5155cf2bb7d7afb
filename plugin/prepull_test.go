package plugin

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/plugin/view"
)

// prePullCluster has a controller that answers with quote, and that has carried the PrePull out, to status, when
// somebody looks.
func prePullCluster(t *testing.T, quote v1alpha1.PodQuote, status v1alpha1.PrePullStatus, there ...client.Object) (*harness, *[]v1alpha1.PrePull) {
	t.Helper()
	var made []v1alpha1.PrePull
	return newHarness(t, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			p, ok := o.(*v1alpha1.PrePull)
			if !ok {
				return c.Create(ctx, o, opts...)
			}
			if p.Annotations[v1alpha1.AnnotationQuote] != "" {
				p.Annotations[v1alpha1.AnnotationQuote] = quote.String()
				return nil
			}
			p.Name, p.Status = p.GenerateName+strconv.Itoa(len(made)), status
			made = append(made, *p)
			return c.Create(ctx, o, opts...)
		},
	}, pacedCluster(there...)...), &made
}

func twoPulls() v1alpha1.PodQuote {
	return v1alpha1.PodQuote{Pods: 2, Nodes: 3, Needs: v1alpha1.Range{Min: 2, Max: 2}, Images: []v1alpha1.QuotedImage{{Image: "docker.io/acme/api:2", Manifests: 1, Account: "docker.io/anonymous"}},
		Accounts: []v1alpha1.QuotedAccount{{Account: "docker.io/anonymous", Needs: v1alpha1.Range{Min: 2, Max: 2}, Free: new(int64(50))}}}
}

func finished(edit func(*v1alpha1.PrePullStatus)) v1alpha1.PrePullStatus {
	s := v1alpha1.PrePullStatus{ObservedGeneration: 1, Nodes: 3, Ready: 3, Conditions: []metav1.Condition{{Type: v1alpha1.ConditionReady, Message: "1 cannot pull docker.io/acme/api:2"}}}
	edit(&s)
	return s
}

func TestPrePullSaysWhatItCostsAndWaits(t *testing.T) {
	t.Parallel()
	h, made := prePullCluster(t, twoPulls(), finished(func(s *v1alpha1.PrePullStatus) { s.FinishedAt = &metav1.Time{Time: now} }))
	h.expect(h.run("prepull", "deploy/api", "--image", "api=acme/api:2", "--nodes", "3"), ExitOK, "nodes=1/3", "price=2", "free=50", "state=done nodes=3/3")
	if len(*made) != 1 {
		t.Fatalf("%d PrePulls were made, want 1", len(*made))
	}
	spec := (*made)[0].Spec
	if spec.Workload.Name != "api" || spec.Images[0].Container != "api" || spec.Images[0].Image != "acme/api:2" || spec.Nodes.IntValue() != 3 || spec.Validate().ToAggregate() != nil {
		t.Errorf("made %+v: want that image for deploy/api on 3 nodes", spec)
	}
}

func TestPrePullSpeaksToPeopleAndPrograms(t *testing.T) {
	t.Parallel()
	h, _ := prePullCluster(t, twoPulls(), finished(func(s *v1alpha1.PrePullStatus) { s.FinishedAt = &metav1.Time{Time: now} }))
	h.env.Terminal = true
	h.expect(h.run("prepull", "deploy/api"), ExitOK, "2 of 3 nodes lack the images", "uses 2 units of spare quota", "needed 2 (not probed)", "All 3 nodes have the images")
	h.expect(h.run("prepull", "deploy/api", "-o", "json"), ExitOK)
	var answer view.PrePull
	if err := json.Unmarshal(h.out.Bytes(), &answer); err != nil || answer.State != view.Done || answer.Ready != 3 || answer.Name == "" {
		t.Errorf("%v: %s; want one object that says that it is done", err, h.out.String())
	}
	h.expect(h.run("prepull", "deploy/api", "-o", "name", "--wait=false"), ExitOK, "prepull.pullpace.dev/api-2", "started: kubectl get prepull")
}

func TestPrePullThatCannotBeEndsWithAnError(t *testing.T) {
	t.Parallel()
	h, _ := prePullCluster(t, twoPulls(), finished(func(s *v1alpha1.PrePullStatus) {
		s.Ready, s.Failing, s.Failures = 2, 1, []v1alpha1.PrePullFailure{{Node: "n1", Image: "docker.io/acme/api:2", Class: "NotFound"}}
	}))
	h.expect(h.run("prepull", "deploy/api", "--image", "api=acme/api:2"), ExitError, "state=failed", "cannot pull")

	missing := twoPulls()
	missing.Images[0].Manifests = v1alpha1.NoImage
	h, made := prePullCluster(t, missing, v1alpha1.PrePullStatus{})
	h.expect(h.run("prepull", "acme/api:2"), ExitError, "docker.io has no acme/api:2", "nothing was changed")
	if len(*made) > 0 {
		t.Error("a PrePull was made of an image that is not there")
	}
}

func TestPrePullChangesNothingOnADryRun(t *testing.T) {
	t.Parallel()
	h, made := prePullCluster(t, twoPulls(), v1alpha1.PrePullStatus{})
	h.expect(h.run("prepull", "deploy/api", "--dry-run=server"), ExitOK, "price=2", "nothing was changed")
	h.expect(h.run("prepull", "acme/agent:7", "--nodes", "all", "--dry-run=client", "-o", "yaml"), ExitOK,
		"kind: PrePull", "name: agent-7", "nodes: All", "- image: acme/agent:7")
	if len(*made) > 0 || strings.Contains(h.out.String(), "status") {
		t.Errorf("%d were made, printed %s", len(*made), h.out.String())
	}
}

func TestPrePullStandsForNewNodes(t *testing.T) {
	t.Parallel()
	h, made := prePullCluster(t, twoPulls(), v1alpha1.PrePullStatus{})
	h.expect(h.run("prepull", "--new-nodes", "--dry-run=client"), ExitOK, "nothing was changed")
	h.expect(h.run("prepull", "--new-nodes", "--dry-run=client", "-o", "yaml"), ExitOK, "name: new-nodes", "newNodes: true")
	if len(*made) > 0 {
		t.Errorf("%d were made on a dry run", len(*made))
	}
	h.expect(h.run("prepull", "--new-nodes"), ExitOK, "the images that namespace shop runs", "kubectl delete prepull")
	if len(*made) != 1 || (*made)[0].Spec.Validate().ToAggregate() != nil {
		t.Errorf("made %+v, want one", *made)
	}
}

func TestPrePullRefusesWhatIsUnclear(t *testing.T) {
	t.Parallel()
	h := newHarness(t, interceptor.Funcs{}, pacedCluster(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n1"}})...)
	for _, tc := range []struct {
		says string
		args []string
	}{
		{"specify a workload, images or a file", nil},
		{"specify a workload, images or a file", []string{"deploy/api", "-f", "api.yaml"}},
		{"neither TYPE/NAME nor an image", []string{"Acme API"}},
		{"prepull supports", []string{"job/seed"}},
		{"--image requires a workload", []string{"acme/api:2", "--image", "api=acme/api:3"}},
		{"not CONTAINER=IMAGE", []string{"deploy/api", "--image", "acme/api:3"}},
		{"neither a number nor all", []string{"deploy/api", "--nodes", "some"}},
		{"neither a number nor all", []string{"deploy/api", "--nodes", "0"}},
		{"specify either one workload", []string{"deploy/api", "deploy/web"}},
		{"cannot be combined with", []string{"deploy/api", "--new-nodes"}},
		{"--timeout must be", []string{"deploy/api", "--timeout", "0s"}},
	} {
		h.expect(h.run(append([]string{"prepull"}, tc.args...)...), ExitUsage, tc.says)
	}
}

// release is what a team deploys at once: an app that runs and gets one more container, and a store that does not run
// yet.
const release = `kind: Deployment
metadata: {name: api}
spec:
  replicas: 3
  template: {spec: {containers: [{name: api, image: "acme/api:3"}, {name: proxy, image: "acme/proxy:1"}]}}
---
kind: StatefulSet
metadata: {name: store}
spec:
  replicas: 5
  template: {spec: {nodeSelector: {disk: fast}, imagePullSecrets: [{name: hub}], containers: [{name: db, image: "acme/db:7"}]}}
`

func TestPrePullBringsAWholeRelease(t *testing.T) {
	t.Parallel()
	h, made := prePullCluster(t, twoPulls(), finished(func(s *v1alpha1.PrePullStatus) { s.FinishedAt = &metav1.Time{Time: now} }))
	h.env.In = strings.NewReader(release)
	h.expect(h.run("prepull", "-f", "-"), ExitOK, "prepull=api-3 state=progressing nodes=1/3 ", "prepull=store state=progressing", "prepull=api-3-0 state=done", "prepull=store-1 state=done")
	if len(*made) != 2 {
		t.Fatalf("%d PrePulls were made, want one for each workload", len(*made))
	}
	api, store := (*made)[0].Spec, (*made)[1].Spec
	if api.Workload == nil || api.Nodes != nil || len(api.Images) != 2 || api.Images[0] != (v1alpha1.PrePullImage{Container: "api", Image: "acme/api:3"}) || api.Images[1] != (v1alpha1.PrePullImage{Image: "acme/proxy:1"}) {
		t.Errorf("made %+v: want the next images of deploy/api and one new image", api)
	}
	if store.Workload != nil || store.Nodes.IntValue() != 3 || store.NodeSelector["disk"] != "fast" || store.ImagePullSecrets[0].Name != "hub" || store.Images[0].Image != "acme/db:7" {
		t.Errorf("made %+v: want the image on the three nodes that the first pods go to", store)
	}
	for _, p := range *made {
		if err := p.Spec.Validate().ToAggregate(); err != nil {
			t.Errorf("%s is not valid: %v", p.Name, err)
		}
	}
}

func TestPrePullPrintsAReleaseForARepository(t *testing.T) {
	t.Parallel()
	h, made := prePullCluster(t, twoPulls(), v1alpha1.PrePullStatus{})
	h.env.In = strings.NewReader(release + "---\nkind: Deployment\n\tmetadata: {}\n")
	h.expect(h.run("prepull", "-f", "-", "--dry-run=client", "-o", "yaml"), ExitError, "name: api-3\n", "---\n", "name: store\n", "line 14: is not valid YAML: found a tab character that violates indentation")
	if len(*made) > 0 || strings.Contains(h.out.String(), "ttl") {
		t.Errorf("%d were made, printed %s: want manifests that stay", len(*made), h.out.String())
	}
}
