// Package suite runs end-to-end cases side by side, in a seeded random order, as many at once as the machine has time for. It
// prints one line for each case.
//
// It knows nothing of clusters, registries or Pace.
package suite
