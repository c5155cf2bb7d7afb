package model

import (
	"time"

	"github.com/pullpace/pace/simulate/report"
)

// FailedImage is an image that nodes could not pull although its registry was up.
type FailedImage struct {
	Image ImageID
	// Cause is NotFound or Denied.
	Cause Cause
}

// noteFailedImages records the missing and denied images of a pod that has waited.
func (p *pod) noteFailedImages(w *World, wait time.Duration) {
	if !p.counted() {
		return
	}
	registryFailed := false
	for i, state := range p.states(&w.parts) {
		switch state.failed {
		case NotFound, Denied:
			if w.out.FailedImages == nil {
				w.out.FailedImages = map[FailedImage]bool{}
			}
			w.out.FailedImages[FailedImage{Image: p.containers(&w.parts)[i].image.id, Cause: state.failed}] = true
		case Unavailable, TimedOut, WasReset:
			registryFailed = true
		case NoCause, Throttled, QPSExceeded:
		}
	}
	if !registryFailed && p.waitsOn(w) == report.ForRegistry {
		w.out.FailedImageSeconds += wait.Seconds()
	}
}
