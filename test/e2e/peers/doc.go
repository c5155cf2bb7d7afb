// Package peers is the suite on nodes that serve images to each other. It checks what the registry
// charges for an image that all of them run, that Pace finds nodes which bypass a mirror, and that the fixes
// which doctor prints work.
package peers
