package tracking

import "github.com/pullpace/pace/pacer/core/engine"

// earlierEvictions is the state of the methods in deprecated_evictions.go.
//
//lint:file-ignore SA1019 these types exist for those methods
type earlierEvictions struct {
	allowed  bool
	moves    engine.Moves
	renewals engine.Renewals
}
