package measure

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"sync"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// Calls are repeated calls of one webhook with one request. The caller times them, because a server's own clock starts only when
// its handler gets a processor, and because the buckets of its histogram are a factor of ten apart.
type Calls struct {
	Name string
	// Times has the calls that were answered as expected.
	Times Times

	url     string
	client  *http.Client
	request Request
	bare    func(context.Context) error // is called instead of a webhook, unless it is nil
	failed  int
	failure error // the last one
}

// Request is an admission request, with the answer that it must get.
type Request struct {
	Path   string
	Review *admissionv1.AdmissionRequest
	// InPatch is text that the patch of the answer must contain. A webhook that fails open is fast, and must not pass for that.
	InPatch string
	// Denied says that the webhook must deny it.
	Denied bool
	// Next returns the review for each call in place of Review, unless it is nil. It must be safe for concurrent use.
	Next func() *admissionv1.AdmissionRequest
}

// callWithin is the longest timeout that a webhook may have.
const callWithin = 30 * time.Second

// newCalls uses HTTP/1.1 and keeps connections open, as the API server does.
func newCalls(name, server string, config *tls.Config, request Request) *Calls {
	transport := &http.Transport{TLSClientConfig: config, MaxIdleConnsPerHost: 25}
	return &Calls{Name: name, url: server + request.Path, client: &http.Client{Transport: transport, Timeout: callWithin}, request: request}
}

// Instant returns calls of a webhook that decodes the request and allows it at once. It runs in this process until ctx ends.
func Instant(ctx context.Context, request Request) *Calls {
	allow := func(context.Context, admission.Request) admission.Response { return admission.Allowed("") }
	server := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(allow)})
	context.AfterFunc(ctx, server.Close)
	request.InPatch = ""
	return newCalls("instant", server.URL, server.Client().Transport.(*http.Transport).TLSClientConfig, request)
}

// Bare returns calls that only make the API requests which a webhook needs.
func Bare(name string, requests func(context.Context) error) *Calls {
	return &Calls{Name: name, bare: requests}
}

// callsPerSecond is how often each webhook is called.
const callsPerSecond = 25

// Interleave calls the webhooks in turns and in random order while during runs, so that all meet the same load on the machine. A call
// does not wait for the one before it: a pause of 200 ms then shows in five samples, as it would for five new pods.
func Interleave(ctx context.Context, during func() error, webhooks ...*Calls) error {
	return InterleaveAt(ctx, callsPerSecond, during, webhooks...)
}

// InterleaveAt is [Interleave] with another number of calls per second.
func InterleaveAt(ctx context.Context, perSecond int, during func() error, webhooks ...*Calls) error {
	done := make(chan error, 1)
	go func() { done <- during() }()
	ticker := time.NewTicker(time.Second / time.Duration(perSecond*len(webhooks)))
	defer ticker.Stop()
	var calling sync.WaitGroup
	var mu sync.Mutex
	for {
		for _, i := range rand.Perm(len(webhooks)) {
			select {
			case err := <-done:
				calling.Wait()
				return errors.Join(err, failures(webhooks))
			case <-ticker.C:
			}
			calling.Go(func() {
				took, err := webhooks[i].call(ctx)
				mu.Lock()
				defer mu.Unlock()
				webhooks[i].record(took, err)
			})
		}
	}
}

func (c *Calls) record(took time.Duration, err error) {
	if err != nil {
		c.failed++
		c.failure = err
		return
	}
	c.Times = append(c.Times, took)
}

func failures(webhooks []*Calls) (err error) {
	for _, c := range webhooks {
		if c.failed > 0 {
			err = errors.Join(err, fmt.Errorf("%d calls of the webhook %s failed, the last with: %w", c.failed, c.Name, c.failure))
		}
	}
	return err
}

// call returns the time from sending the request to the end of the answer.
func (c *Calls) call(ctx context.Context) (time.Duration, error) {
	if c.bare != nil {
		began := time.Now()
		err := c.bare(ctx)
		return time.Since(began), err
	}
	kind := metav1.TypeMeta{APIVersion: admissionv1.SchemeGroupVersion.String(), Kind: "AdmissionReview"}
	review := c.request.Review
	if c.request.Next != nil {
		review = c.request.Next()
	}
	body, err := json.Marshal(admissionv1.AdmissionReview{TypeMeta: kind, Request: review})
	if err != nil {
		return 0, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, bytes.NewReader(body))
	if err != nil {
		return 0, err
	}
	request.Header.Set("Content-Type", "application/json")
	began := time.Now()
	response, err := c.client.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	took := time.Since(began)
	if err != nil {
		return 0, err
	}
	return took, c.request.check(answer)
}

func (r Request) check(answer []byte) error {
	var review admissionv1.AdmissionReview
	if err := json.Unmarshal(answer, &review); err != nil {
		return fmt.Errorf("reading the answer %q: %w", answer, err)
	}
	if review.Response == nil || review.Response.Allowed == r.Denied {
		return fmt.Errorf("the answer is not allowed=%t: %s", !r.Denied, answer)
	}
	if !bytes.Contains(review.Response.Patch, []byte(r.InPatch)) {
		return fmt.Errorf("the patch lacks %q: %s", r.InPatch, review.Response.Patch)
	}
	return nil
}
