apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: placement}
spec:
  replications: 1
  horizon: 2h
  registries: [{name: hub, host: hub.test, limiters: [{type: RollingLog, per: EgressIP, counts: Pull, limit: 2, window: 1h}]}]
  nodePools: [{name: nodes, nodes: 6}]
  images: [{name: web, registry: hub}]
  workloads: [{name: web, image: web, replicas: 1}]
  timeline: [{at: 0s, scale: {workload: web, replicas: 6}}]
  policies:
  - {name: rebalancing, pace: {policy: {placement: {rebalance: true, spareCopies: true}}}}
  - {name: lasting, pace: {policy: {placement: {rebalance: false, spareCopies: false}}}}
