// Package probe asks registries from the nodes of an egress group, so that they see the address of those nodes. The
// controller writes a question into a ConfigMap. A small pod on such a node asks the registry, and writes the answer
// beside the question.
//
// A probe has no port, no Secret and no credentials: the controller itself asks about limits of users. It decides
// nothing and remembers nothing. Its answer counts only for the question that it names, and its clock does not count.
package probe

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
	kjson "sigs.k8s.io/json"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/quota"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/pacer/text/prose"
)

// askWithin is how long a registry has to answer, so that the controller still waits for us.
const askWithin = 5 * time.Second

// Options say which egress group a probe asks for, and how.
type Options struct {
	Namespace, Egress string         // where the questions are, and which egress group they are for
	Agent             string         // the user agent that registries see
	Proxy             registry.Proxy // of the cluster's network
	Authorities       string         // certificate authorities of the cluster's network, as PEM
}

// Probe answers the questions of one egress group, one after the other.
type Probe struct {
	Client  kubernetes.Interface
	Options Options
	Ask     func(ctx context.Context, ask Ask) (quota.Observation, error) // asks a registry; nil: as the question says
}

// Run answers until ctx ends.
func (p *Probe) Run(ctx context.Context) error {
	factory := informers.NewSharedInformerFactoryWithOptions(p.Client, 0, informers.WithNamespace(p.Options.Namespace),
		informers.WithTweakListOptions(func(o *metav1.ListOptions) { o.LabelSelector = LabelEgress + "=" + GroupID(p.Options.Egress) }))
	questions := factory.Core().V1().ConfigMaps()
	answer := func(o any) {
		name := o.(*corev1.ConfigMap).Name
		question, err := questions.Lister().ConfigMaps(p.Options.Namespace).Get(name) // the newest version
		if err == nil {
			err = p.answer(ctx, question)
		}
		if err != nil && !apierrors.IsNotFound(err) && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "probe request not answered; the controller will send another", "name", name)
		}
	}
	_, err := questions.Informer().AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: answer, UpdateFunc: func(_, o any) { answer(o) }})
	if err != nil {
		return fmt.Errorf("watching questions: %w", err)
	}
	factory.Start(ctx.Done())
	defer factory.Shutdown()
	log.FromContext(ctx).Info("asking", "egress", p.Options.Egress)
	<-ctx.Done()
	return nil
}

func (p *Probe) answer(ctx context.Context, question *corev1.ConfigMap) error {
	ask, ok, err := AskOf(question.Data)
	if err != nil || !ok {
		return err
	}
	send := p.Ask
	if send == nil {
		send = p.send
	}
	asking, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	o, err := send(asking, ask)
	answer := Answer{ID: ask.ID, Observation: o}
	if err != nil {
		answer.Failed = prose.Cut(err.Error(), maxFailed)
	}
	text, _ := json.Marshal(answer) // cannot fail: it is text, numbers and the present time
	patch, _ := json.Marshal(map[string]any{"data": map[string]string{answerKey: string(text)}})
	_, err = p.Client.CoreV1().ConfigMaps(question.Namespace).Patch(ctx, question.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: "pullpace"})
	if err != nil {
		return fmt.Errorf("writing an answer: %w", err)
	}
	return nil
}

// send asks a registry, without a login.
func (p *Probe) send(ctx context.Context, ask Ask) (quota.Observation, error) {
	client, err := registry.New(registry.Config{
		Host: ask.Host, Endpoint: ask.Endpoint, RealmHosts: ask.RealmHosts,
		CABundle: []byte(strings.TrimSpace(p.Options.Authorities + "\n" + ask.CABundle)),
		Proxy:    p.Options.Proxy, UserAgent: p.Options.Agent, Timeout: askWithin,
	})
	if err != nil {
		return quota.Observation{}, fmt.Errorf("reading a question: %w", err)
	}
	return client.Probe(ctx, ask.Repository)
}

// The keys of a ConfigMap with a question and its answer, and how many bytes each may have.
const (
	askKey    = "ask"
	answerKey = "answer"

	maxAsk    = 256 << 10 // has capacity for a bundle of certificate authorities
	maxAnswer = 4 << 10
)

// LabelEgress is the label on questions for an egress group. Its value is the GroupID.
const LabelEgress = "pullpace.dev/egress-group"

// Ask is a question to a registry.
type Ask struct {
	ID         string   `json:"id"` // an answer must repeat it
	Host       string   `json:"host"`
	Endpoint   string   `json:"endpoint,omitempty"`
	CABundle   string   `json:"caBundle,omitempty"`
	RealmHosts []string `json:"realmHosts,omitempty"`
	Repository string   `json:"repository"`
}

// Answer is the answer to a question.
type Answer struct {
	ID          string            `json:"id"`
	Observation quota.Observation `json:"observation"`
	Failed      string            `json:"failed,omitempty"` // why asking failed; empty if it did not
}

// GroupID returns the value of LabelEgress for an egress group.
func GroupID(egress string) string { return digest("egress/" + egress) }

// NodeGroup returns the egress group of a single node, for clusters in which each node is a group of its own.
func NodeGroup(node string) string { return "node/" + node }

// NameFor returns the name of the ConfigMap for an account.
func NameFor(account core.AccountID) string {
	return "pullpace-probe-" + digest("account/"+string(account))
}

func digest(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))[:16] }

// SetAsk puts a question into the data of a ConfigMap, and removes the answer to the previous one.
func SetAsk(data map[string]string, ask Ask) (map[string]string, error) {
	text, _ := json.Marshal(ask) // cannot fail: it is only text
	if len(text) > maxAsk {
		return nil, fmt.Errorf("encoding a question: %d bytes, want %d at most", len(text), maxAsk)
	}
	if data == nil {
		data = map[string]string{}
	}
	data[askKey] = string(text)
	delete(data, answerKey)
	return data, nil
}

// AskOf returns the question in a ConfigMap, and false if there is none without an answer.
func AskOf(data map[string]string) (ask Ask, ok bool, err error) {
	text := data[askKey]
	if text == "" {
		return Ask{}, false, nil
	}
	if err := decode(text, maxAsk, &ask); err != nil {
		return Ask{}, false, fmt.Errorf("reading a question: %w", err)
	}
	var answered Answer
	if decode(data[answerKey], maxAnswer, &answered) == nil && answered.ID == ask.ID {
		return Ask{}, false, nil
	}
	return ask, true, nil
}

// AnswerTo returns the answer to the question with that id. An answer that no registry could give is an error.
func AnswerTo(data map[string]string, id string) (answer Answer, ok bool, err error) {
	text := data[answerKey]
	if text == "" {
		return Answer{}, false, nil
	}
	if err := decode(text, maxAnswer, &answer); err != nil {
		return Answer{}, false, fmt.Errorf("reading an answer: %w", err)
	}
	if answer.ID != id {
		return Answer{}, false, nil
	}
	if err := check(answer.Observation); err != nil {
		return Answer{}, false, fmt.Errorf("reading an answer: %w", err)
	}
	answer.Failed = prose.Cut(answer.Failed, maxFailed)
	return answer, true, nil
}

// The bounds of what an answer may say.
const (
	maxUnits  core.Units = 1 << 40
	maxSpan              = 400 * 24 * time.Hour
	maxSource            = 256
	maxFailed            = 512
)

// decode reads one JSON object of bounded size. Unknown or repeated fields are errors.
func decode(text string, maxBytes int, into any) error {
	if len(text) > maxBytes {
		return fmt.Errorf("%d bytes, want %d at most", len(text), maxBytes)
	}
	strict, err := kjson.UnmarshalStrict([]byte(text), into)
	return errors.Join(append(strict, err)...)
}

func check(o quota.Observation) error {
	h := o.Header
	limitOK, remainingOK := h.Limit >= 0 && h.Limit <= maxUnits, h.Remaining >= -maxUnits && h.Remaining <= maxUnits
	switch {
	case o.Status < 0 || o.Status > 599:
		return fmt.Errorf("status %d", o.Status)
	case !limitOK || !remainingOK:
		return fmt.Errorf("%d of %d units", h.Remaining, h.Limit)
	case h.Source != prose.Cut(h.Source, maxSource):
		return errors.New("a source that is none")
	}
	for _, span := range []time.Duration{h.Window, h.Reset, h.RetryAfter} {
		if span < 0 || span > maxSpan {
			return fmt.Errorf("a span of %s", span)
		}
	}
	return nil
}
