package workload

import (
	"slices"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// AddAdapter stands for an entry in the list of adapters, until the test ends. The test must not be parallel.
func AddAdapter[T client.Object](t *testing.T, kind Kind, wrap func(T) Workload, deleter, apiVersion string) {
	before := adapters
	adapters = append(slices.Clone(before), adapter{kind: kind, adapt: adapting(wrap), deleter: deleter, apiVersion: apiVersion})
	t.Cleanup(func() { adapters = before })
}
