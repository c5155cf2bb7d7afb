apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: replacement-before-a-refill
  story: >-
    A node is lost 15 s before the quota returns. A replacement does not wait at its gate, so on a node without its image it
    would be throttled, and then be evicted to a node that has it.
spec:
  horizon: 1h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 6, window: 2m}]}]
  nodePools: [{name: general, nodes: 12}, {name: other, nodes: 6}]
  workloads: [{name: web, replicas: 8, nodePools: [general]}, {name: batch, replicas: 0, nodePools: [other], neverPack: true}]
  timeline:
  - {at: 600s, scale: {workload: batch, replicas: 6}}
  - {at: 705s, removeNodes: {pool: general, count: 1}}
  policies: [{name: pace, pace: {budgets: {hub: {limit: {source: Fixed, pulls: 6, window: 2m}}}}}]
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
