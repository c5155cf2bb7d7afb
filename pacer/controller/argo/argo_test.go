package argo

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/argoproj/argo-rollouts/metricproviders/webmetric"
	rollouts "github.com/argoproj/argo-rollouts/pkg/apis/rollouts/v1alpha1"
	"github.com/sirupsen/logrus"
	"sigs.k8s.io/yaml"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// readMetric returns the metric of one of our templates. Its arguments are filled in as Argo does it, and it asks url.
func readMetric(t *testing.T, template, url string) rollouts.Metric {
	t.Helper()
	text, err := os.ReadFile("../../../manifests/integrations/argo-rollouts/" + template)
	if err != nil {
		t.Fatal(err)
	}
	filled := strings.NewReplacer("{{args.namespace}}", "shop", "{{args.rollout}}", "web", "{{args.uid}}", "r1", "{{args.hash}}", "v2", "{{args.step}}", "0").Replace(string(text))
	var c rollouts.ClusterAnalysisTemplate
	if err := yaml.UnmarshalStrict([]byte(filled), &c); err != nil {
		t.Fatal(err)
	}
	if len(c.Spec.Metrics) != 1 {
		t.Fatalf("%d metrics in %s, want one: the first that ends would end the others", len(c.Spec.Metrics), template)
	}
	m := c.Spec.Metrics[0]
	m.Provider.Web.URL = url
	return m
}

// measure asks as Argo's controller does, with Argo's own code.
func measure(t *testing.T, m rollouts.Metric) rollouts.Measurement {
	t.Helper()
	c, err := webmetric.NewWebMetricHttpClient(m)
	if err != nil {
		t.Fatal(err)
	}
	parser, err := webmetric.NewWebMetricJsonParser(m)
	if err != nil {
		t.Fatal(err)
	}
	logger := logrus.New()
	logger.SetOutput(t.Output())
	return webmetric.NewWebMetricProvider(*logrus.NewEntry(logger), c, parser).Run(&rollouts.AnalysisRun{}, m)
}

func TestArgoUnderstandsEveryAnswer(t *testing.T) {
	t.Parallel()
	expected := quota.Range{From: shop.Start, To: shop.Start.Add(time.Hour)}
	cases := map[string]struct {
		answer  Answer
		follows bool
		want    rollouts.AnalysisPhase
	}{
		"allow":      {answer: Allow(core.Budget), want: rollouts.AnalysisPhaseSuccessful},
		"hold":       {answer: Answer{Decision: workload.Wait, Reason: core.WaitingForBudget, RetryAfterSeconds: 20, Need: 9, Free: 2, Expected: expected}, want: rollouts.AnalysisPhaseInconclusive},
		"abort":      {answer: Answer{Decision: workload.Abort, Reason: core.ImageFailing}.Saying("not found"), want: rollouts.AnalysisPhaseFailed},
		"a follower": {answer: Allow(core.Budget), follows: true, want: rollouts.AnalysisPhaseInconclusive},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := makeGate(t, !tc.follows, shop.Run("0", "", ""), shop.Run(workload.StepHealth, "", ""), shop.Rollout(0))
			g.watch.See(shop.Rollout(0), false)
			health := stepZero()
			health.Index = workload.StepHealth
			g.questions.wake = func() {
				g.questions.Answer(stepZero(), tc.answer)
				g.questions.Answer(health, tc.answer)
			}
			server := httptest.NewServer(g)
			defer server.Close()
			for _, template := range []string{"pull-budget.yaml", "pull-budget-dry-run.yaml", "pull-health.yaml"} {
				m := measure(t, readMetric(t, template, server.URL+workload.GatePath))
				want := tc.want
				if tc.follows && template == "pull-health.yaml" {
					want = rollouts.AnalysisPhaseSuccessful // a Rollout must not stop because one replica is no leader
				}
				if m.Phase != want {
					t.Errorf("%s: phase %s of %q (%s), want %s", template, m.Phase, m.Value, m.Message, want)
				}
				// People see the whole answer in the measurement.
				var shown Answer
				if err := json.Unmarshal([]byte(m.Value), &shown); err != nil || !tc.follows && shown != tc.answer {
					t.Errorf("%s: the measurement says %q (%v), want %+v", template, m.Value, err, tc.answer)
				}
			}
		})
	}
}

// This is why the gate always answers with an object: an empty answer is an error for Argo 1.11, and success for
// earlier versions. Source: parseResponse in metricproviders/webmetric/webmetric.go.
func TestArgoTakesAnEmptyAnswerForAnError(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	defer server.Close()
	if m := measure(t, readMetric(t, "pull-budget.yaml", server.URL)); m.Phase != rollouts.AnalysisPhaseError {
		t.Errorf("phase %s of an empty answer: Argo has changed, so may the contract", m.Phase)
	}
}

func TestArgoTakesAGateThatIsGoneForAnError(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	server.Close()
	if m := measure(t, readMetric(t, "pull-budget.yaml", server.URL)); m.Phase != rollouts.AnalysisPhaseError {
		t.Errorf("phase %s of a gate that is gone, want Error: the template allows any number of errors", m.Phase)
	}
}
