apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: churn
  story: >-
    Nine nodes with 10 single pods each are lost, the oldest first. That takes 90 pulls, unless replacements go to the node that is
    lost next.
spec:
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 6h}]}
  nodePools:
  - {name: spot, nodes: 3}
  workloads:
  - {name: svc, count: 30, replicas: 1}
  timeline:
  - {at: 0m, replaceNodes: {pool: spot, every: 20m, lostFirst: true}}
  - {at: 60m, replaceNodes: {pool: spot, every: 20m, lostFirst: true}}
  - {at: 120m, replaceNodes: {pool: spot, every: 20m, lostFirst: true}}
  goals:
  - {policy: pace, metric: pulls, op: <=, value: 90}
  - {policy: pace, metric: throttled, op: ==, value: 0}
