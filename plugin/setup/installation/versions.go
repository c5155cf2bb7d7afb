package installation

import (
	"k8s.io/apimachinery/pkg/util/version"
)

// Pace is tested from OldestTestedCluster to NewestTestedCluster. It says so where the cluster has another version.
// install refuses clusters older than MinimumCluster.
const (
	MinimumCluster      = "1.31"
	OldestTestedCluster = "1.32"
	NewestTestedCluster = "1.37"
)

// SupportNote returns what to print after a version of Kubernetes that is not tested, else "".
func SupportNote(gitVersion string) string {
	parsed, err := version.ParseGeneric(gitVersion)
	if err != nil {
		return "(not understood)"
	}
	minor := version.MajorMinor(parsed.Major(), parsed.Minor()) // 1.37.2 counts as 1.37
	if parsed.LessThan(version.MustParseGeneric(OldestTestedCluster)) || minor.GreaterThan(version.MustParseGeneric(NewestTestedCluster)) {
		return "(not tested)"
	}
	return ""
}
