// Package workload knows the owners of pods: which kinds there are, and how each of them replaces its pods.
package workload
