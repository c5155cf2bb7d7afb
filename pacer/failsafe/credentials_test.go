package failsafe

import (
	"errors"
	"testing"
)

func TestAQuotedRejectionHasNoCredentials(t *testing.T) {
	t.Parallel()
	got := quote(errors.New(`Post "https://bot:madeup@policy.test": EOF`))
	if want := "Post 'https://policy.test': EOF"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
