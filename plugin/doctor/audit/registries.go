package audit

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pullpace/pace/pacer/core"
	"github.com/pullpace/pace/pacer/core/registries"
	"github.com/pullpace/pace/pacer/kube/imagecheck"
	"github.com/pullpace/pace/pacer/registry"
	"github.com/pullpace/pace/pacer/text/prose"
)

const (
	// hostsAtOnce is how many registries are asked at the same time, and requestsAtOnce how many requests each gets.
	hostsAtOnce    = 8
	requestsAtOnce = 4
	// maxSilences is how many requests in a row a registry may leave unanswered. Each may take 10 s.
	maxSilences = 4
	// maxDenials is how many images may be denied to credentials that have never worked. Registries lock an account after failed logins.
	maxDenials = 5
	// maxCause is how many bytes a reason quotes of an error.
	maxCause = 160
)

// directAnswer is what a registry told this machine.
type directAnswer struct {
	answer imagecheck.RegistryAnswer
	// withLogin says that the image is private, and that the answer is the one for the user's own credentials.
	withLogin bool
}

// host asks one registry. It is safe for concurrent use.
type host struct {
	anonymous *anonymousClient
	// withLogin returns a client with the user's own credentials, or nil.
	withLogin func() *registry.Client

	mu       sync.Mutex
	silences int
	// givenUp says why the registry is not asked.
	givenUp string
	// denials counts the images that were denied to the user's credentials. Once these have worked, a denial is about the repository.
	denials    int
	loginWorks bool
}

func newHost(name string, clients *anonymousClients, login func(host string) (user, password string)) *host {
	h := &host{}
	var err error
	if h.anonymous, err = clients.of(name); err != nil {
		h.givenUp = prose.Cut(err.Error(), maxCause)
	}
	// A credential helper may be slow or ask the user, so it is called only if an image is private.
	h.withLogin = sync.OnceValue(func() *registry.Client {
		if login == nil {
			return nil
		}
		config := clients.config
		config.Host = name
		if config.Username, config.Password = login(name); config.Username == "" {
			return nil
		}
		client, _ := registry.New(config) // unusable credentials count as none
		return client
	})
	return h
}

// isNodeLocal reports whether a host means the machine that asks. From here, the request would reach some other program.
func isNodeLocal(hostPort string) bool {
	name, _, err := net.SplitHostPort(hostPort)
	if err != nil {
		name = strings.Trim(hostPort, "[]")
	}
	if address, err := netip.ParseAddr(name); err == nil {
		return address.IsLoopback() || address.IsLinkLocalUnicast() || address.IsUnspecified()
	}
	return name == "localhost" || strings.HasSuffix(name, ".localhost")
}

// ask asks anonymously, and with the user's credentials only if the image is hidden.
func (h *host) ask(ctx context.Context, q imagecheck.Question) directAnswer {
	givenUp, loginFails := h.state()
	if givenUp != "" {
		return directAnswer{answer: imagecheck.RegistryAnswer{Why: givenUp}}
	}
	answer, err := imagecheck.AskRegistry(ctx, h.anonymous, q)
	if why := h.noteResult(err); why != "" {
		answer.Why = why
	}
	if answer.Reply != imagecheck.Hidden || loginFails || h.withLogin() == nil {
		return directAnswer{answer: answer}
	}
	private, _ := imagecheck.AskRegistry(ctx, h.withLogin(), q)
	if private.Reply == imagecheck.Missing && h.withLogin().ListsTags(ctx, string(q.Image)) {
		private.Reply = imagecheck.TagMissing
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	switch private.Reply {
	case imagecheck.Denied, imagecheck.NoReply:
		h.denials++
	case imagecheck.Missing, imagecheck.Hidden:
	default:
		h.loginWorks = true
		return directAnswer{answer: private, withLogin: true}
	}
	return directAnswer{answer: answer} // the user may lack the permission that the pods have
}

func (h *host) state() (givenUp string, loginFails bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.givenUp, h.denials >= maxDenials && !h.loginWorks
}

// noteResult returns why a request got no answer, and gives up on a registry that throttles or stays silent.
func (h *host) noteResult(err error) (why string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil {
		h.silences = 0
		return ""
	}
	if _, throttled := errors.AsType[*registry.ThrottledError](err); throttled {
		h.givenUp = "the registry throttles requests from this machine"
		return h.givenUp
	}
	cause := err.Error()
	if inner := errors.Unwrap(err); inner != nil { // without the image's name
		cause = inner.Error()
	}
	why = "this machine could not ask the registry (" + prose.Cut(cause, maxCause) + ")"
	if h.silences++; h.silences == maxSilences {
		h.givenUp = why
	}
	return why
}

// askRegistries asks once for each image.
func (a *run) askRegistries(ctx context.Context, uses []*imagecheck.Use) map[core.Image]directAnswer {
	clients := &anonymousClients{config: registry.Config{UserAgent: a.options.UserAgent, Transport: a.options.Transport}, byHost: map[string]*anonymousClient{}}
	questions := map[core.Image]imagecheck.Question{}
	byHost := map[string][]core.Image{}
	for _, use := range uses {
		if use.Key.Never {
			continue
		}
		if a.hosts[use.Host] == nil {
			a.hosts[use.Host] = newHost(use.Host, clients, a.options.Login)
		}
		b := a.record.budgetFor(use)
		if b != nil && b.ProbesCharged() {
			a.hosts[use.Host].givenUp = "this registry counts HEAD requests against the quota"
		}
		question, known := questions[use.Key.Image]
		if !known {
			byHost[use.Host] = append(byHost[use.Host], use.Key.Image)
		}
		if question.Digest == "" {
			questions[use.Key.Image] = use.Question(b)
		}
	}
	var mu sync.Mutex
	answers := map[core.Image]directAnswer{}
	var all errgroup.Group
	all.SetLimit(hostsAtOnce)
	for name, images := range byHost {
		all.Go(func() error {
			var requests errgroup.Group
			requests.SetLimit(requestsAtOnce)
			if imagecheck.Interval(name) >= time.Second { // a retry needs the next second for itself
				requests.SetLimit(1)
			}
			for _, image := range images {
				requests.Go(func() error {
					answer := a.hosts[name].ask(ctx, questions[image])
					mu.Lock()
					defer mu.Unlock()
					answers[image] = answer
					a.options.Progressf("asked registries for %d of %d images", len(answers), len(questions))
					return nil
				})
			}
			return requests.Wait()
		})
	}
	_ = all.Wait() // a failed request is an answer, not an error
	return answers
}

// spareShare is the part of a quota that an audit may use, as a divisor.
const spareShare = 10

// allowance returns how many pulls the audit may spend at a registry. It returns false if no limit is known.
func (a *run) allowance(ctx context.Context, use *imagecheck.Use) (int64, bool) {
	if b := a.record.budgetFor(use); b != nil && a.record.current && len(b.Status.Accounts) > 0 {
		return imagecheck.Allowance(b), true
	}
	h := a.hosts[use.Host]
	if givenUp, _ := h.state(); givenUp == "" {
		// This machine may have another egress IP than the nodes, but without Pace nothing tells more.
		if seen, _ := h.anonymous.client.Probe(ctx, string(use.Key.Image)); seen.Header.HasRemaining {
			return int64(seen.Header.Remaining) / spareShare, true
		}
	}
	if limit := registries.Of(use.Host).Limit; limit.Unit == registries.Pulls {
		return limit.Count / spareShare, true
	}
	return 0, false
}
