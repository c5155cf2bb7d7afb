package v1alpha1

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/pullpace/pace/pacer/core/engine"
)

// OwnWaves returns the waves that the annotations of a workload ask for. A value that is no count is left out, and named in the error.
func OwnWaves(annotations map[string]string) (engine.Waves, error) {
	size, sizeErr := parseCount(annotations, AnnotationWaveSize)
	canary, canaryErr := parseCount(annotations, AnnotationCanary)
	return engine.Waves{Size: size, Canary: canary}, errors.Join(sizeErr, canaryErr)
}

func parseCount(annotations map[string]string, key string) (int, error) {
	value, isSet := annotations[key]
	if !isSet {
		return 0, nil
	}
	count, err := strconv.ParseUint(strings.TrimSpace(value), 10, 31)
	if err != nil {
		return 0, fmt.Errorf("the annotation %s is ignored, because %.20q is not a whole number such as \"2\"", key, value)
	}
	return int(count), nil
}
