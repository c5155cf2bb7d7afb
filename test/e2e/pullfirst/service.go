//go:build linux

package pullfirst

import "github.com/pullpace/pace/test/e2e/stage"

// A service is a workload of the chart.
type service struct {
	name string
	// kind is as kubectl abbreviates it.
	kind string
	pods int
	// needsAllPods says that no pod can stand in for another. The downtime is then the sum over all pods. Otherwise it is the time
	// without any Ready pod.
	needsAllPods bool
}

// agent is a DaemonSet with maxUnavailable 2.
func agent() service {
	return service{name: "agent", kind: "ds", pods: stage.Nodes, needsAllPods: true}
}

// db is a StatefulSet whose volumes tie its pods to their nodes.
func db() service { return service{name: "db", kind: "sts", pods: 3, needsAllPods: true} }

// queue is a StatefulSet whose pod may run anywhere.
func queue() service { return service{name: "queue", kind: "sts", pods: 1} }

// ledger is a Deployment with strategy Recreate.
func ledger() service { return service{name: "ledger", kind: "deploy", pods: 2} }

// worker is a Deployment with maxSurge 0.
func worker() service { return service{name: "worker", kind: "deploy", pods: 1} }

// gateway is a Deployment of one replica with maxSurge 1 and maxUnavailable 1.
func gateway() service { return service{name: "gateway", kind: "deploy", pods: 1} }

// shipper is a DaemonSet on one node.
func shipper() service { return service{name: "shipper", kind: "ds", pods: 1} }

// eachKind returns the smallest service for each strategy that deletes first.
func eachKind() []service { return []service{shipper(), queue(), ledger(), worker(), gateway()} }

func allServices() []service { return []service{agent(), db(), queue(), ledger(), worker()} }

// oneOfEachController returns a service for each of the three controllers that delete pods.
func oneOfEachController() []service { return []service{agent(), queue(), ledger()} }

// String returns the service as kubectl takes it, such as sts/db.
func (s service) String() string { return s.kind + "/" + s.name }

// missing returns how much downtime accrues each second while that many pods are Ready.
func (s service) missing(ready int) int {
	if s.needsAllPods {
		return max(s.pods-ready, 0)
	}
	return max(1-ready, 0)
}
