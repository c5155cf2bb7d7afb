package v1alpha1

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	kjson "sigs.k8s.io/json"
)

// maxMark is how many bytes an annotation may have. Anybody may have written it.
const maxMark = 16 << 10

// ReleaseMark is the value of AnnotationRelease. It says which decision released a pod, when, why, and at what price.
//
// +kubebuilder:object:generate=false
type ReleaseMark struct {
	Decision string     `json:"decision"`
	Time     time.Time  `json:"time"`
	Reason   string     `json:"reason"`
	Cost     []MarkCost `json:"cost,omitempty"`
	// Preferred is how many preferred terms of node affinity the release added. They are the last ones.
	Preferred int `json:"preferred,omitempty"`
	// Only is ignored. Stored marks may have it.
	Only bool `json:"only,omitempty"`
	// Nominated says that the release nominated the pod for a node, because the API server refused the node affinity.
	Nominated bool `json:"nominated,omitempty"`
	// Unpacked says that the pod shares its node no more than it would without Pace.
	Unpacked bool `json:"unpacked,omitempty"`
}

// Placed reports whether the release chose nodes for the pod.
func (m ReleaseMark) Placed() bool { return m.Preferred > 0 || m.Nominated }

// MarkCost is the price on one account.
//
// +kubebuilder:object:generate=false
type MarkCost struct {
	Account string `json:"account"`
	Units   int64  `json:"units"`
}

// Order is the value of AnnotationPaused, AnnotationResumed and AnnotationOverride. It says who gave the order, when
// and why.
//
// +kubebuilder:object:generate=false
type Order struct {
	By     string    `json:"by"`
	Reason string    `json:"reason"`
	At     time.Time `json:"at"`
	// Now releases everything at once, whatever is left of the limit.
	Now bool `json:"now,omitempty"`
}

func (m ReleaseMark) String() string { return Mark(m) }

func (o Order) String() string { return Mark(o) }

// Mark returns a value as JSON for an annotation. Our types can always be encoded, except a time after the year 9999:
// then it returns an empty object.
func Mark(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return "{}"
	}
	return string(text)
}

// ParseReleaseMark reads the value of an annotation. With an error the mark is zero.
func ParseReleaseMark(value string) (ReleaseMark, error) {
	return parseMark("release mark", value, func(m ReleaseMark) error {
		if i := slices.IndexFunc(m.Cost, func(c MarkCost) bool { return c.Account == "" || c.Units < 0 }); i >= 0 {
			return fmt.Errorf("cost of %d units of account %q", m.Cost[i].Units, m.Cost[i].Account)
		}
		if m.Time.IsZero() {
			return errors.New("it has no time")
		}
		return nil
	})
}

// ParseOrder reads the value of an annotation. A person who writes it by hand may leave out any field.
func ParseOrder(value string) (Order, error) {
	return parseMark("order", value, func(Order) error { return nil })
}

// parseMark reads one JSON object. It refuses a long one, unknown fields, and fields that are there twice.
func parseMark[T any](name, value string, check func(T) error) (T, error) {
	var mark, zero T
	if value == "" { // most pods and nodes have none
		return zero, errors.New(name + ": there is none")
	}
	if len(value) > maxMark {
		return zero, fmt.Errorf("reading %s: %d bytes, want %d at most", name, len(value), maxMark)
	}
	strict, err := kjson.UnmarshalStrict([]byte(value), &mark)
	if err = errors.Join(append(strict, err)...); err == nil {
		err = check(mark)
	}
	if err != nil {
		return zero, fmt.Errorf("reading %s: %w", name, err)
	}
	return mark, nil
}
