package v1alpha1_test

import (
	"strings"
	"testing"

	"github.com/pullpace/pace/pacer/api/v1alpha1"
	"github.com/pullpace/pace/pacer/core/engine"
)

func TestAnInvalidWaveSizeIsNamedAndLeavesTheCanary(t *testing.T) {
	t.Parallel()
	for value, size := range map[string]int{"2": 2, " 2\n": 2, "two": 0, "25%": 0, "-1": 0, "": 0, "99999999999": 0} {
		waves, err := v1alpha1.OwnWaves(map[string]string{v1alpha1.AnnotationWaveSize: value, v1alpha1.AnnotationCanary: "1"})
		if want := (engine.Waves{Size: size, Canary: 1}); waves != want {
			t.Errorf("%q gives %+v, want %+v", value, waves, want)
		}
		if isNamed := err != nil && strings.Contains(err.Error(), v1alpha1.AnnotationWaveSize); isNamed != (size == 0) {
			t.Errorf("%q gives the error %v", value, err)
		}
	}
}
