// Package workload knows the owners of pods: which kinds there are, and how each of them replaces its pods. Each kind has one file
// with its adapter. Other packages ask [As] and [Is] for what a workload can do, and not for its kind.
package workload
