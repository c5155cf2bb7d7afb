package engine

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Unknown fields are errors in a trace, so the migration must know each one that a controller once wrote.
func TestRetiredFieldsAndCallsAreDropped(t *testing.T) {
	t.Parallel()
	const stored = `{"at":"2026-12-22T10:00:00Z","export":true}
{"at":"2026-12-22T10:00:00Z","event":{"group":{"id":"db","follow":{"minNodes":3,"spare":true,"wide":true,"stray":true,"firm":true}}}}
{"at":"2026-12-22T10:00:00Z","replace":{"events":[{"pod":{"id":"db-0","restricted":true}}]}}`
	const current = `{"at":"2026-12-22T10:00:00Z","event":{"group":{"id":"db","follow":{"minNodes":3}}}}
{"at":"2026-12-22T10:00:00Z","replace":{"events":[{"pod":{"id":"db-0"}}]}}`
	got, err := DecodeTrace([]byte(stored))
	if err != nil {
		t.Fatal(err)
	}
	want, err := DecodeTrace([]byte(current))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the records (-want +got):\n%s", diff)
	}
}
