// Package core has the names that all decisions of Pace share: accounts, units, classes and the closed list of
// Reasons.
//
// The packages below it decide, and do nothing else. [quota] keeps the ledger of one account, [plan] prices demand and
// shares what is free, [feedback] tells what a failed pull means, and [engine] puts them together. None of them does
// I/O, reads a clock, starts a goroutine or logs: the current time is always an argument. The controller, the simulator
// and a dry run share this code, so each rule exists once.
//
// What it does not do: it knows no Kubernetes type and no HTTP. pacer/kube and pacer/registry translate.
//
// [quota]: https://pkg.go.dev/github.com/pullpace/pace/pacer/core/quota
// [plan]: https://pkg.go.dev/github.com/pullpace/pace/pacer/core/plan
// [feedback]: https://pkg.go.dev/github.com/pullpace/pace/pacer/core/feedback
// [engine]: https://pkg.go.dev/github.com/pullpace/pace/pacer/core/engine
package core
