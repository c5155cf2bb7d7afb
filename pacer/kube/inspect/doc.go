// Package inspect reads single objects of a cluster: which images a pod pulls, where it may run, whether it may be evicted, and
// what a node or an autoscaler reports. It knows neither the owners of pods nor Pace's policies.
//
// It talks to no API server, apart from [ReadAutoscalerStatus] and [Watch].
package inspect
