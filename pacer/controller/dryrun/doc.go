// Package dryrun asks the API server what a replacement will be, and how its pre-pull pod must be written to pull the same. It stores
// nothing, and decides no hold.
package dryrun
