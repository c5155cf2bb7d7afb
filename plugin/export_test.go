package plugin

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// The tests that run Helm are in the package plugin_test, because the package that builds Helm imports this one.
var (
	HelmAt = helmAt
	Words  = words
)

// ClusterEnv returns the Env of a paced cluster in memory, which has some more objects.
func ClusterEnv(t *testing.T, objects ...client.Object) Env {
	return newHarness(t, interceptor.Funcs{}, pacedCluster(objects...)...).env
}
