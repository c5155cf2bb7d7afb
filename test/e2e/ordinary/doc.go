// Package ordinary is the suite on pods as people write them: with volumes, init containers, sidecars and few replicas.
// Pace has its default policy.
package ordinary
