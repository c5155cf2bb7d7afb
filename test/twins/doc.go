//go:build linux

// Command twins searches a real cluster for histories in which Pace does harm. It plays each history at once in two namespaces, of
// which only one is opted in, and compares them. See README.md.
//
//	go run ./test/twins [-seed 1] [-histories 150]
//	go run ./test/twins 'no-surge replicas=1 stop=40s: release'
package main
