package inspect

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
)

// Digest returns a short name for a value. Equal values have equal names, as encoding/json sorts
// the keys of maps.
func Digest(v any) string {
	sum := sha256.Sum256([]byte(v1alpha1.Mark(v)))
	return hex.EncodeToString(sum[:8])
}
