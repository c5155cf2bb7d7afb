//go:build linux

package pullfirst

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pullpace/pace/test/e2e/stage"
	"github.com/pullpace/pace/test/ground"
)

// showWords prints what a person reads about a held service. It returns an error unless each place says that the service is held.
func (r *release) showWords(ctx context.Context, s service) error {
	var text strings.Builder
	defer func() { fmt.Print(text.String()) }()
	for _, place := range []struct {
		args  []string
		words []string
	}{
		{eventsOf(s, "FailedDelete"), []string{webhook, "expedite"}},
		{[]string{"pace", "explain", s.String()}, []string{s.name, "expedite"}},
		{[]string{"pace", "status"}, []string{"kept", "expedite"}},
	} {
		said, err := r.awaitWords(ctx, place.words, place.args...)
		fmt.Fprintf(&text, "%s\n\n", said)
		if err != nil {
			return err
		}
	}
	return nil
}

// saidWithin is ample for an Event or a status to be written.
const saidWithin = 30 * time.Second

// awaitWords repeats a command in the release's namespace until it prints all words, whatever its exit code.
func (r *release) awaitWords(ctx context.Context, words []string, args ...string) (said ground.Result, err error) {
	ctx, cancel := context.WithTimeout(ctx, saidWithin)
	defer cancel()
	err = stage.PollEvery(ctx, time.Second, fmt.Sprintf("the words %q", words), func(ctx context.Context) (bool, string, error) {
		said = r.Kubectl(ctx, append(args, "-n", r.Name)...)
		return true, "", said.Tells(said.Code, words...)
	})
	return said, err
}

// eventsOf returns the arguments with which kubectl prints the messages of a service's Events that have a reason.
func eventsOf(s service, reason string) []string {
	return []string{"get", "events", "--field-selector", "involvedObject.name=" + s.name + ",reason=" + reason, "-o", "custom-columns=MESSAGE:.message"}
}
