package v1alpha1

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AskQuote is the first character of AnnotationQuote on a dry-run pod that asks for a price. A QuoteAsk may follow
// it. The answer has a PodQuote in its place.
const AskQuote = "?"

// QuoteAsk says which pods a dry-run pod stands for. Its zero value is one pod without a workload.
//
// +kubebuilder:object:generate=false
type QuoteAsk struct {
	// Kind and Name are those of the workload.
	Kind string `json:"kind,omitempty"`
	Name string `json:"name,omitempty"`
	// Pods is how many pods will start. 0 means one.
	Pods int32 `json:"pods,omitempty"`
	// Strategy is that of a Deployment.
	Strategy *appsv1.DeploymentStrategy `json:"strategy,omitempty"`
	// DeadlineSeconds is how much of a Job's activeDeadlineSeconds each pod has. 0 means no deadline.
	DeadlineSeconds int32 `json:"deadlineSeconds,omitempty"`
}

func (a QuoteAsk) String() string {
	if a == (QuoteAsk{}) {
		return AskQuote
	}
	return AskQuote + Mark(a)
}

// ParseQuoteAsk reads the value of an annotation. With an error the ask is zero.
func ParseQuoteAsk(value string) (QuoteAsk, error) {
	text, ok := strings.CutPrefix(value, AskQuote)
	if ok && text == "" {
		return QuoteAsk{}, nil
	}
	return parseMark("what a quote is asked for", text, func(a QuoteAsk) error {
		switch {
		case !ok:
			return errors.New("it does not begin with " + AskQuote)
		case a.Pods < 0:
			return fmt.Errorf("%d pods", a.Pods)
		}
		return nil
	})
}

const (
	QuoteAllow   = "allow"
	QuoteHold    = "hold"
	QuoteUnknown = "unknown"
)

// PodQuote is the value of AnnotationQuote on the answer to a dry-run pod. It says how much it costs to start the
// pods, and whether they would wait.
//
// +kubebuilder:object:generate=false
type PodQuote struct {
	// At is when the quote was made.
	At time.Time `json:"at,omitzero"`
	// Pods is how many pods will start, and Nodes how many nodes they may use.
	Pods  int32 `json:"pods,omitempty"`
	Nodes int32 `json:"nodes,omitempty"`
	// Images has an entry for each image and account. Accounts has the accounts, the scarcest first, without LeftOut
	// of them. Needs is the price on all accounts.
	Images   []QuotedImage   `json:"images"`
	Accounts []QuotedAccount `json:"accounts,omitempty"`
	LeftOut  int             `json:"leftOut,omitempty"`
	Needs    Range           `json:"needs,omitzero"`
	// Pulls is how many pulls the pods need if they go to nodes that have their images, and Alone how many if the
	// scheduler alone chooses. Placement says both in words. All are empty if the scheduler does choose.
	Pulls     Range  `json:"pulls,omitzero"`
	Alone     Range  `json:"alone,omitzero"`
	Placement string `json:"placement,omitempty"`
	// Packing says how many pods will share a node, and until when. It is empty if the pods need not be spread again.
	Packing string `json:"packing,omitempty"`
	// Class is the class of the pods.
	Class string `json:"class,omitempty"`
	// Verdict is allow, hold or unknown. Reason says why the pods would wait.
	Verdict string `json:"verdict,omitempty"`
	Reason  string `json:"reason,omitempty"`
	// NotHeld says why the pods never wait, even if nothing is free. Empty: they may have to.
	NotHeld string `json:"notHeld,omitempty"`
	// DeleteFirst says what the policy does about Deployments that delete old pods first.
	DeleteFirst string `json:"deleteFirst,omitempty"`
	// Finish is when the last pod may start, if it has to wait. HoldUntil is when a pod that is created now would
	// start at the latest.
	Finish    Forecast  `json:"finish,omitzero"`
	HoldUntil time.Time `json:"holdUntil,omitzero"`
	// Gated is how many pods of the namespace wait now, and MaxGated how many can. Further pods start at once.
	Gated    int32 `json:"gated,omitempty"`
	MaxGated int32 `json:"maxGated,omitempty"`
	// Unknown lists what could not be found out, each with the cause.
	Unknown []string `json:"unknown,omitempty"`
}

// Range is a number that is not known exactly.
//
// +kubebuilder:object:generate=false
type Range struct {
	Min int64 `json:"min"`
	Max int64 `json:"max"`
}

// NoImage stands for the number of manifests if the registry does not have the image.
const NoImage = -1

// QuotedImage is the price of one image on one account.
//
// +kubebuilder:object:generate=false
type QuotedImage struct {
	Image string `json:"image"`
	// Manifests is how many manifests a pull asks for. 0: the controller has not found out yet.
	Manifests int    `json:"manifests"`
	Account   string `json:"account,omitempty"`
	Budget    string `json:"budget,omitempty"`
	// Cold nodes do not have the image, Unsure nodes may have it, and Warm nodes have it.
	Cold   int32 `json:"cold,omitempty"`
	Unsure int32 `json:"unsure,omitempty"`
	Warm   int32 `json:"warm,omitempty"`
	Units  Range `json:"units,omitzero"`
	// Why says why Units is a range, or why the image costs nothing.
	Why string `json:"why,omitempty"`
}

// QuotedAccount is what the pods need from one account, and what Pace knows of it.
//
// +kubebuilder:object:generate=false
type QuotedAccount struct {
	Account string `json:"account"`
	Budget  string `json:"budget,omitempty"`
	Needs   Range  `json:"needs"`
	// Free is what the class may use now. Nil: it is not known.
	Free *int64 `json:"free,omitempty"`
	// Waiting is what the pods that wait already may cost.
	Waiting int64 `json:"waiting,omitempty"`
	// Unlimited says that no pod waits for this account.
	Unlimited bool `json:"unlimited,omitempty"`
	// Limit is how much the registry allows in a Window. ReadAt is when Pace read that last, and SeenAs the login or
	// address that the registry saw.
	Limit  int64            `json:"limit,omitempty"`
	Window *metav1.Duration `json:"window,omitempty"`
	SeenAs string           `json:"seenAs,omitempty"`
	ReadAt time.Time        `json:"readAt,omitzero"`
	// ReadingTooOld says that ReadAt is more than a window ago. Free is then what was free at that time.
	ReadingTooOld bool `json:"readingTooOld,omitempty"`
	// More is when more pulls may be free.
	More Forecast `json:"more,omitzero"`
}

func (q PodQuote) String() string { return Mark(q) }

// Whole reports whether the controller knows the manifests of every image that has an account.
func (q PodQuote) Whole() bool {
	return !slices.ContainsFunc(q.Images, func(image QuotedImage) bool { return image.Manifests == 0 && image.Account != "" })
}

// Missing returns a sentence for each image that neither its registry nor a node has. Pods that need such an image
// cannot start.
func (q PodQuote) Missing() (sentences []string) {
	for _, i := range q.Images {
		exists := func(o QuotedImage) bool { return o.Image == i.Image && (o.Manifests != NoImage || o.Warm > 0) }
		host, name, _ := strings.Cut(i.Image, "/")
		if text := host + " has no " + name; !slices.Contains(sentences, text) && !slices.ContainsFunc(q.Images, exists) {
			sentences = append(sentences, text)
		}
	}
	return sentences
}

// maxQuote is how many bytes a quote may have. The API server allows 256 KiB for all annotations together.
const maxQuote = 128 << 10

// ParsePodQuote reads the value of an annotation. With an error the quote is empty. It ignores unknown fields, as the
// controller may be newer than this program.
func ParsePodQuote(value string) (PodQuote, error) {
	if len(value) > maxQuote {
		return PodQuote{}, fmt.Errorf("reading quote: %d bytes, want %d at most", len(value), maxQuote)
	}
	var q PodQuote
	if err := json.Unmarshal([]byte(value), &q); err != nil {
		return PodQuote{}, fmt.Errorf("reading quote: %w", err)
	}
	if q.Images == nil {
		return PodQuote{}, errors.New("reading quote: it names no images")
	}
	return q, nil
}
