apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: small-scale-up
  story: Four services grow together by 4 pods each. That takes 16 of 100 pulls, so nothing is packed or restarted.
spec:
  horizon: 24h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]
  nodePools: [{name: nodes, nodes: 40, zones: [a, b, c], podsPerNode: 2}]
  workloads: [{name: web, count: 4, replicas: 1}]
  timeline:
  - {at: 0s, addNodes: {pool: nodes, count: 160}}
  - {at: 0s, scale: {workload: web, replicas: 5}}
  goals: [{policy: pace, metric: restarts, op: "==", value: 0}]
