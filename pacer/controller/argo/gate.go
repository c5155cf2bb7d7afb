// Package argo answers steps of Argo Rollouts that ask whether they may go on, and watches the Rollouts.
//
// What it does not do: it decides no answer, and writes no Rollout.
package argo

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/time/rate"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/kube/workload"
	"github.com/pullpace/pace/pacer/text/prose"
)

// Answer is the body of every answer of POST /v1/gate.
type Answer struct {
	Decision          string      `json:"decision"` // allow, hold or abort
	Reason            core.Reason `json:"reason"`
	RetryAfterSeconds int         `json:"retryAfterSeconds"`
	Need              core.Units  `json:"need"`     // what the waiting pods may cost
	Free              core.Units  `json:"free"`     // what they may spend now
	Expected          quota.Range `json:"expected"` // when they may start
	Message           string      `json:"message,omitempty"`
}

// Gate answers whether a step may go on. Every answer, even to nonsense, has status 200 and a JSON object: Argo fails
// at `null`, counts other statuses as errors, and before 1.11 takes an empty body for success. A gate is safe for
// concurrent use.
type Gate struct {
	questions *Questions
	watch     *Watch
	live      client.Reader // reads past the cache
	limiter   *rate.Limiter // bounds live reads, so that strangers cannot load the API server
	count     func(decision string)
}

// NewGate returns a gate that answers callers whose AnalysisRun is in watch w or found by live. It calls count with
// each decision.
func NewGate(q *Questions, w *Watch, live client.Reader, count func(decision string)) *Gate {
	return &Gate{questions: q, watch: w, live: live, limiter: rate.NewLimiter(20, 100), count: count}
}

// Allow returns the answer to go on.
func Allow(reason core.Reason) Answer { return Answer{Decision: workload.Allow, Reason: reason} }

// Hold returns the answer to wait, and to ask again after some seconds.
func Hold(reason core.Reason, seconds int) Answer {
	return Answer{Decision: workload.Wait, Reason: reason, RetryAfterSeconds: seconds}
}

// After how many seconds a caller asks again.
const (
	RetryLeader     = 2  // another replica, or this one when it has seen more of the cluster
	retryUnverified = 10 // we do not know the caller
	RetryDefault    = 20
)

// ServeHTTP answers a question. It implements http.Handler.
func (g *Gate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer := g.answer(r)
	g.count(answer.Decision)
	body := encode(answer)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	if answer.Reason == core.NotLeader {
		// Argo keeps its connections open. A new one may reach the leader.
		w.Header().Set("Connection", "close")
	}
	if _, err := w.Write(append(body, '\n')); err != nil {
		log.FromContext(r.Context()).V(1).Info("answer of the gate not sent", "cause", err.Error())
	}
}

// maxBody bounds the body of an answer: an AnalysisRun keeps ten of them.
const maxBody = 1000

// encode returns an answer as a JSON object, whatever the answer says.
func encode(answer Answer) []byte {
	body, err := json.Marshal(answer)
	if over := len(body) - maxBody; err == nil && over > 0 { // a message grows when JSON escapes it
		answer.Message = prose.Cut(answer.Message, max(0, len(answer.Message)-over))
		body, err = json.Marshal(answer)
	}
	if err != nil {
		log.Log.Error(err, "answer of the gate not encoded")
		return []byte(`{"decision":"hold","reason":"Unverified","retryAfterSeconds":10,"need":0,"free":0,"expected":{}}`)
	}
	return body
}

func (g *Gate) answer(r *http.Request) (answer Answer) {
	defer func() {
		if failed := recover(); failed != nil {
			log.FromContext(r.Context()).Error(fmt.Errorf("answering the gate: %v", failed), "a question was not answered")
			answer = Hold(core.Unverified, retryUnverified)
		}
	}()
	if !g.questions.leading.Load() {
		return Hold(core.NotLeader, RetryLeader)
	}
	if r.Method != http.MethodPost {
		return Hold(core.Unverified, retryUnverified).Saying("want POST")
	}
	step, err := readQuestion(r.Body)
	if err != nil {
		return Hold(core.Unverified, retryUnverified).Saying(err.Error())
	}
	step, ok := g.complete(r.Context(), step)
	if !ok {
		return Hold(core.Unverified, RetryLeader).Saying("Pace has not yet seen a Rollout with this uid")
	}
	waitingSince, ok := g.verify(r.Context(), step)
	if !ok {
		return Hold(core.Unverified, retryUnverified).Saying("no running AnalysisRun belongs to this step of this rollout")
	}
	answer = g.questions.ask(r.Context(), step, waitingSince)
	freezes := step.Index == workload.StepHealth && answer.Reason == core.BreakerOpen
	if (answer.Decision == workload.Abort || freezes) && !g.isCurrent(r.Context(), step) {
		return Hold(core.Unverified, RetryLeader).Saying("the Rollout may have changed since Pace last saw it")
	}
	return answer
}

// MaxSaid bounds the message of an answer, so that the whole answer stays below a kilobyte.
const MaxSaid = 600

// Saying returns the answer with a message for people.
func (a Answer) Saying(message string) Answer {
	a.Message = prose.Cut(message, MaxSaid)
	return a
}

// Server returns a server for the gate without TLS: nobody can tell Argo's web provider to trust our authority, and
// nothing here is secret. Every path leads to the gate, so a URL with a typo holds the step instead of letting it go
// on.
func (g *Gate) Server(address string) *manager.Server {
	return &manager.Server{Name: "gate", ShutdownTimeout: new(3 * time.Second), Server: &http.Server{
		Addr: address, Handler: g, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second,
		IdleTimeout: 90 * time.Second, MaxHeaderBytes: 16 << 10, DisableGeneralOptionsHandler: true,
	}}
}
