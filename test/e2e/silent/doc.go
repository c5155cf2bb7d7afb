// Package silent is the suite on registries that report no rate limit. Its registry is Distribution behind nginx, and
// Pace has its default settings and no handwritten PullBudget. Each case runs without Pace first, and then with it.
//
// The suite requests uses the same registry, and declares its limit.
package silent
