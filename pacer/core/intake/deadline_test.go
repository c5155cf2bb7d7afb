package intake

import (
	"testing"
	"time"
)

func TestPatienceFor(t *testing.T) {
	t.Parallel()
	for deadline, want := range map[time.Duration]Patience{
		0:                           MayWait,
		time.Second:                 MustStart,
		5*time.Minute - time.Second: MustStart,
		5 * time.Minute:             MayBePlaced,
		30 * 24 * time.Hour:         MayBePlaced,
	} {
		if got := PatienceFor(deadline); got != want {
			t.Errorf("PatienceFor(%s) = %d, want %d", deadline, got, want)
		}
	}
}
