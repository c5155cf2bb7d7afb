package history

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// String returns the history as [Parse] reads it, such as "no-surge replicas=2 stop=40s sidecar: break 20s scale=1 5s revert".
func (h History) String() string {
	workload := []string{string(h.Kind), fmt.Sprint("replicas=", h.Replicas)}
	if h.Stop > 0 {
		workload = append(workload, "stop="+h.Stop.String())
	}
	if h.HasLimit() {
		workload = append(workload, fmt.Sprintf("%s=%d/%s", h.Limit.Source, h.Limit.Pulls, h.Limit.Window))
	}
	if h.Others > 0 {
		workload = append(workload, fmt.Sprint("others=", h.Others))
	}
	for _, t := range h.Traits {
		workload = append(workload, string(t))
	}
	var steps []string
	for _, s := range h.Steps {
		steps = append(steps, s.Action())
		if s.Wait > 0 {
			steps = append(steps, s.Wait.String())
		}
	}
	return strings.Join(workload, " ") + ": " + strings.Join(steps, " ")
}

// Action returns the step without its wait, such as "scale=3".
func (s Step) Action() string {
	if s.Verb.takesNumber() {
		return fmt.Sprint(s.Verb, "=", s.Replicas)
	}
	return string(s.Verb)
}

// Parse reads a history, and validates it.
func Parse(text string) (History, error) {
	h := History{Replicas: 1}
	workload, steps, _ := strings.Cut(text, ":")
	for word := range strings.FieldsSeq(workload) {
		if err := h.readProperty(word); err != nil {
			return History{}, fmt.Errorf("reading %q: %w", word, err)
		}
	}
	if h.Kind == "" {
		return History{}, fmt.Errorf("the workload needs one of the kinds %v", kinds())
	}
	for word := range strings.FieldsSeq(steps) {
		if err := h.readStep(word); err != nil {
			return History{}, fmt.Errorf("reading %q: %w", word, err)
		}
	}
	return h, h.Validate()
}

func (h *History) readProperty(word string) (err error) {
	switch name, value, _ := strings.Cut(word, "="); {
	case name == "replicas":
		h.Replicas, err = strconv.Atoi(value)
	case name == "stop":
		h.Stop, err = time.ParseDuration(value)
	case name == "others":
		h.Others, err = strconv.Atoi(value)
	case slices.Contains(sources(), Source(name)):
		h.Limit, err = readLimit(Source(name), value)
	case slices.Contains(kinds(), Kind(word)):
		h.Kind = Kind(word)
	case slices.Contains(traits(), Trait(word)):
		h.Traits = append(h.Traits, Trait(word))
	default:
		err = fmt.Errorf("want replicas=N, stop=DURATION, others=N, one of the limits %v with =PULLS/WINDOW, one of the kinds %v or one of the traits %v",
			sources(), kinds(), traits())
	}
	return err
}

func readLimit(source Source, text string) (Limit, error) {
	pullsText, windowText, _ := strings.Cut(text, "/")
	pulls, pullsErr := strconv.Atoi(pullsText)
	window, windowErr := time.ParseDuration(windowText)
	return Limit{Source: source, Pulls: pulls, Window: window}, cmp.Or(pullsErr, windowErr)
}

func (h *History) readStep(word string) (err error) {
	if wait, err := time.ParseDuration(word); err == nil && len(h.Steps) > 0 {
		h.Steps[len(h.Steps)-1].Wait += wait
		return nil
	}
	name, value, _ := strings.Cut(word, "=")
	step := Step{Verb: Verb(name)}
	if step.Verb.takesNumber() {
		step.Replicas, err = strconv.Atoi(value)
	} else if !slices.Contains(verbs(), Verb(word)) {
		err = fmt.Errorf("want one of the steps %v, or a duration after a step", verbs())
	}
	h.Steps = append(h.Steps, step)
	return err
}
