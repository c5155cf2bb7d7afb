package argo

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/test/shop"
)

// makeGate returns a gate that finds the objects in the API server only, not in a cache.
func makeGate(t testing.TB, leading bool, objects ...client.Object) *Gate {
	t.Helper()
	live := shop.Cluster(objects...).Build()
	q := NewQuestions(clocktesting.NewFakeClock(shop.Start), func() {})
	q.Lead(leading)
	watch := NewWatch(q.Allowed, func(workload.Bypass) {})
	return NewGate(q, watch, live, func(string) {})
}

func askAs(t testing.TB, gate http.Handler, body string) Answer {
	t.Helper()
	w := httptest.NewRecorder()
	gate.ServeHTTP(w, httptest.NewRequest(http.MethodPost, workload.GatePath, strings.NewReader(body)))
	return mustBeAnswer(t, w)
}

// mustBeAnswer returns what the gate answered, and fails unless Argo can read it. Argo 1.10.1 takes an empty body for
// success, fails at null, and counts other statuses and other values as errors.
func mustBeAnswer(t testing.TB, w *httptest.ResponseRecorder) Answer {
	t.Helper()
	var object map[string]any
	if err := json.Unmarshal(w.Body.Bytes(), &object); err != nil || object == nil || w.Code != http.StatusOK {
		t.Fatalf("status %d, body %q: want 200 and an object", w.Code, w.Body)
	}
	for _, field := range []string{"decision", "reason", "retryAfterSeconds", "need", "free", "expected"} {
		if object[field] == nil {
			t.Fatalf("no %s in %s", field, w.Body)
		}
	}
	if w.Body.Len() > 1024 {
		t.Fatalf("%d bytes, want a small answer", w.Body.Len())
	}
	var a Answer
	if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil {
		t.Fatal(err)
	}
	switch a.Decision {
	case workload.Allow, workload.Wait, workload.Abort:
	default:
		t.Fatalf("decision %q", a.Decision)
	}
	if _, known := a.Reason.Info(); !known {
		t.Fatalf("reason %q is none", a.Reason)
	}
	return a
}

const goodQuestion = `{"namespace":"shop","rollout":"web","uid":"r1","hash":"v2","step":"0"}`

// answerSoon answers the question about a step as soon as it comes, as a cycle would.
func answerSoon(g *Gate, s workload.Step, a Answer) {
	g.questions.wake = func() { g.questions.Answer(s, a) }
}

func stepZero() workload.Step {
	return workload.Step{Namespace: "shop", Rollout: "web", UID: "r1", Hash: "v2", Index: "0"}
}

// Only a caller with a running AnalysisRun of that very step gets an answer.
func TestWhoMayAsk(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		run  *unstructured.Unstructured
		body string
		want core.Reason
	}{
		"its run":              {shop.Run("0", "Running", ""), goodQuestion, core.Budget},
		"its run, just made":   {shop.Run("0", "", ""), goodQuestion, core.Budget},
		"a number":             {shop.Run("0", "", ""), strings.Replace(goodQuestion, `"0"`, `0`, 1), core.Budget},
		"a run that ended":     {shop.Run("0", "Successful", ""), goodQuestion, core.Unverified},
		"a run of a step else": {shop.Run("1", "Running", ""), goodQuestion, core.Unverified},
		"another revision":     {shop.Run("0", "Running", ""), strings.Replace(goodQuestion, "v2", "v3", 1), core.Unverified},
		"another uid":          {shop.Run("0", "Running", ""), strings.Replace(goodQuestion, "r1", "r2", 1), core.Unverified},
		"another namespace":    {shop.Run("0", "Running", ""), strings.Replace(goodQuestion, "shop", "evil", 1), core.Unverified},
		"another rollout":      {shop.Run("0", "Running", ""), strings.Replace(goodQuestion, `"web"`, `"api"`, 1), core.Unverified},
		"a label that is none": {shop.Run("0", "Running", ""), strings.Replace(goodQuestion, "v2", "a b,c in (d)", 1), core.Unverified},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := makeGate(t, true, tc.run)
			answerSoon(g, stepZero(), Allow(core.Budget))
			if a := askAs(t, g, tc.body); a.Reason != tc.want {
				t.Errorf("answer %+v, want %s", a, tc.want)
			}
			if known := len(g.questions.byStep) > 0; known != (tc.want == core.Budget) {
				t.Errorf("a claim is noted: %v", known)
			}
		})
	}
}

// The cache is still at step 0, which was allowed. The API server knows that the Rollout waits at step 2.
func TestTheUIDAloneNamesTheCurrentStep(t *testing.T) {
	t.Parallel()
	g := makeGate(t, true, shop.Rollout(2), shop.Run("2", "Running", ""))
	current := stepZero()
	current.Index = "2"
	answerSoon(g, current, Hold(core.WaitingForBudget, 20))
	if a := askAs(t, g, `{"uid":"r1"}`); a.Reason != core.Unverified {
		t.Errorf("for a Rollout that Pace has not seen: %+v", a)
	}
	g.watch.See(shop.Rollout(0), false)
	if a := askAs(t, g, `{"uid":"r1","namespace":"","rollout":"","hash":"","step":""}`); a.Reason != core.WaitingForBudget {
		t.Errorf("answer %+v, want that for step 2", a)
	}
}

// The API server does not serve the Rollout, as when it is too slow.
func TestTheCacheNamesTheStepIfTheRolloutCannotBeRead(t *testing.T) {
	t.Parallel()
	g := makeGate(t, true, shop.Run("0", "Running", ""))
	g.watch.See(shop.Rollout(0), false)
	answerSoon(g, stepZero(), Allow(core.Budget))
	if a := askAs(t, g, `{"uid":"r1"}`); a.Decision != workload.Allow {
		t.Errorf("answer %+v, want that for step 0", a)
	}
}

func TestAnAbortIsOnlyForTheRevisionThatTheRolloutStillWants(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		field, value string
		want         string
	}{
		"unchanged":                      {"currentPodHash", "v2", workload.Abort},
		"corrected":                      {"currentPodHash", "v3", workload.Wait},
		"Argo has not seen a correction": {"observedGeneration", "1", workload.Wait},
	} {
		live := shop.Rollout(0)
		if err := unstructured.SetNestedField(live.Object, tc.value, "status", tc.field); err != nil {
			t.Fatal(err)
		}
		g := makeGate(t, true, live, shop.Run("0", "Running", ""))
		g.watch.See(shop.Rollout(0), false)
		answerSoon(g, stepZero(), Answer{Decision: workload.Abort, Reason: core.ImageFailing})
		if a := askAs(t, g, goodQuestion); a.Decision != tc.want {
			t.Errorf("%s: answer %+v, want %s", name, a, tc.want)
		}
	}
}

func TestTheGateAlwaysAnswersWithAnObject(t *testing.T) {
	t.Parallel()
	run := shop.Run("0", "Running", "")
	failing := func(err error) client.Reader {
		return interceptor.NewClient(fake.NewClientBuilder().Build(), interceptor.Funcs{
			List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
				if err == nil {
					panic("a bug")
				}
				return err
			}})
	}
	cases := map[string]struct {
		method  string
		body    io.Reader
		follows bool
		live    client.Reader
		want    core.Reason
	}{
		"a follower":           {body: strings.NewReader(goodQuestion), follows: true, want: core.NotLeader},
		"GET":                  {method: http.MethodGet, body: strings.NewReader(goodQuestion), want: core.Unverified},
		"DELETE":               {method: http.MethodDelete, body: strings.NewReader(""), want: core.Unverified},
		"nothing":              {body: strings.NewReader(""), want: core.Unverified},
		"null":                 {body: strings.NewReader("null"), want: core.Unverified},
		"a list":               {body: strings.NewReader("[]"), want: core.Unverified},
		"garbage":              {body: strings.NewReader("\x00\xff{"), want: core.Unverified},
		"no fields":            {body: strings.NewReader("{}"), want: core.Unverified},
		"too much":             {body: bytes.NewReader(bytes.Repeat([]byte(" "), 10<<20)), want: core.Unverified},
		"a long name":          {body: strings.NewReader(strings.Replace(goodQuestion, "web", strings.Repeat("w", 300), 1)), want: core.Unverified},
		"a body that breaks":   {body: io.MultiReader(strings.NewReader(goodQuestion[:9]), broken{}), want: core.Unverified},
		"no API server":        {body: strings.NewReader(goodQuestion), live: failing(errors.New("down")), want: core.Unverified},
		"a bug":                {body: strings.NewReader(goodQuestion), live: failing(nil), want: core.Unverified},
		"nobody takes a turn":  {body: strings.NewReader(goodQuestion), want: core.WaitingForReading},
		"a caller that left":   {body: strings.NewReader(goodQuestion), want: core.WaitingForReading},
		"a method of nowhere":  {method: "BREW", body: strings.NewReader(goodQuestion), want: core.Unverified},
		"a body of the future": {body: strings.NewReader(strings.Replace(goodQuestion, "{", `{"zone":["a"],`, 1)), want: core.WaitingForReading},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			g := makeGate(t, !tc.follows, run)
			if tc.live != nil {
				g.live = tc.live
			}
			if tc.method == "" {
				tc.method = http.MethodPost
			}
			ctx, cancel := context.WithCancel(t.Context())
			if name == "a caller that left" {
				cancel()
			}
			defer cancel()
			w := httptest.NewRecorder()
			g.ServeHTTP(w, httptest.NewRequestWithContext(ctx, tc.method, workload.GatePath, tc.body))
			a := mustBeAnswer(t, w)
			if a.Decision != workload.Wait || a.Reason != tc.want || a.RetryAfterSeconds <= 0 {
				t.Errorf("answer %+v, want to hold for %s and when to ask again", a, tc.want)
			}
			if tc.want == core.NotLeader && a.RetryAfterSeconds != 2 {
				t.Errorf("answer %+v, want to be asked again after 2 s", a)
			}
		})
	}
}

type broken struct{}

func (broken) Read([]byte) (int, error) { return 0, errors.New("connection reset") }

// Callers that we do not know cause a bounded number of reads from the API server.
func TestStrangersDoNotLoadTheAPIServer(t *testing.T) {
	t.Parallel()
	g := makeGate(t, true)
	reads := 0
	g.live = interceptor.NewClient(g.live.(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			reads++
			return c.List(ctx, list, opts...)
		}})
	for i := range 1000 {
		askAs(t, g, strings.Replace(goodQuestion, "r1", fmt.Sprint("guess-", i), 1))
	}
	if reads >= 500 {
		t.Errorf("%d reads for 1,000 strangers, want them bounded", reads)
	}
}

func TestAClaimOfALeaderIsNoClaimOfTheNext(t *testing.T) {
	t.Parallel()
	g := makeGate(t, true, shop.Run("0", "Running", ""))
	answerSoon(g, stepZero(), Allow(core.Budget))
	askAs(t, g, goodQuestion)
	g.questions.Lead(false)
	if a := askAs(t, g, goodQuestion); a.Reason != core.NotLeader {
		t.Errorf("answer %+v after it stopped to lead", a)
	}
	if diff := cmp.Diff(0, len(g.questions.byStep)); diff != "" {
		t.Errorf("claims (-want +got):\n%s", diff)
	}
}

// Argo asks again over the same connection. A follower closes it, so the next question can reach the leader.
func TestAFollowerLetsGoOfItsCallers(t *testing.T) {
	t.Parallel()
	for _, leading := range []bool{true, false} {
		server := httptest.NewServer(makeGate(t, leading))
		response, err := http.Post(server.URL, "application/json", strings.NewReader(goodQuestion))
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		server.Close()
		if response.Close == leading {
			t.Errorf("leading %v: the connection is closed: %v", leading, response.Close)
		}
	}
}

// serve runs the server of a gate until cancel is called. ended then gets its error.
func serve(t *testing.T, g *Gate) (address string, cancel func(), ended <-chan error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s, end := g.Server(""), make(chan error, 1)
	s.Listener = listener
	go func() { end <- s.Start(ctx) }()
	return listener.Addr().String(), cancel, end
}

func TestTheGateServesUntilItEnds(t *testing.T) {
	t.Parallel()
	g := makeGate(t, false)
	address, cancel, ended := serve(t, g)
	for _, path := range []string{"/v1/gate", "/v1/gate/", "//v1//gate", "/", "/metrics"} {
		response, err := http.Post("http://"+address+path, "application/json", strings.NewReader(goodQuestion))
		if err != nil {
			t.Fatal(err)
		}
		w := httptest.NewRecorder()
		w.Code = response.StatusCode
		if _, err := io.Copy(w.Body, response.Body); err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if a := mustBeAnswer(t, w); a.Reason != core.NotLeader {
			t.Errorf("%s: answer %+v, want NotLeader", path, a)
		}
	}
	cancel()
	if err := <-ended; err != nil {
		t.Errorf("ended with %v", err)
	}
}

// Callers from before the server stops get their answer. Later ones get an answer or no connection, but never half an
// answer or another status.
func TestTheAnswersWhileItStops(t *testing.T) {
	t.Parallel()
	g := makeGate(t, true, shop.Run("0", "Running", ""))
	asked := make(chan struct{})
	g.questions.wake = func() { close(asked) } // no cycle answers, so the caller waits
	address, cancel, ended := serve(t, g)
	// Without keep-alive: the server would wait for connections that were opened and not used.
	one := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	ask := func() (*httptest.ResponseRecorder, error) {
		response, err := one.Post("http://"+address+workload.GatePath, "application/json", strings.NewReader(goodQuestion))
		if err != nil {
			return nil, err
		}
		defer func() { _ = response.Body.Close() }()
		w := httptest.NewRecorder()
		w.Code = response.StatusCode
		_, err = io.Copy(w.Body, response.Body)
		return w, err
	}
	var before *httptest.ResponseRecorder
	var failed error
	waits := make(chan struct{})
	go func() {
		defer close(waits)
		before, failed = ask()
	}()
	<-asked
	cancel()
	for range 20 {
		if w, err := ask(); err == nil {
			mustBeAnswer(t, w)
		}
	}
	<-waits
	if failed != nil {
		t.Fatalf("who asked before it stopped got no answer: %v", failed)
	}
	mustBeAnswer(t, before)
	if err := <-ended; err != nil {
		t.Errorf("ended with %v", err)
	}
}

// An AnalysisRun keeps ten answers, so each must be small, however much a kubelet says.
func TestAnAnswerIsSmall(t *testing.T) {
	t.Parallel()
	for _, words := range []string{"", "plain", strings.Repeat("<&>", 400), strings.Repeat(`"`, 900), strings.Repeat("é", 500), "\xff\x00\n"} {
		w := httptest.NewRecorder()
		w.Body.Write(encode(Answer{Decision: workload.Abort, Reason: core.ImageFailing}.Saying(words)))
		if a := mustBeAnswer(t, w); (a.Message == "") != (words == "") {
			t.Errorf("of %.9q is left %q", words, a.Message)
		}
	}
}

func FuzzGate(f *testing.F) {
	for _, seed := range []string{goodQuestion, "", "null", "{}", "[]", `{"namespace":null}`, `{"step":{}}`, "\xff", strings.Repeat("[", 5000)} {
		f.Add(http.MethodPost, seed)
	}
	f.Add(http.MethodGet, goodQuestion)
	f.Fuzz(func(t *testing.T, method, body string) {
		g := makeGate(t, true, shop.Run("0", "Running", ""))
		answerSoon(g, stepZero(), Allow(core.Budget))
		r := httptest.NewRequest(http.MethodPost, workload.GatePath, strings.NewReader(body))
		r.Method = method
		w := httptest.NewRecorder()
		g.ServeHTTP(w, r)
		a := mustBeAnswer(t, w)
		step, err := readQuestion(strings.NewReader(body))
		if asks := err == nil && step == stepZero() && method == http.MethodPost; asks != (a.Decision == workload.Allow) {
			t.Errorf("%s %q: answer %+v", method, body, a)
		}
	})
}
