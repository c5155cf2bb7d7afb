apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: egress-groups
  story: No node is requested that the quota of its egress group does not cover.
spec:
  horizon: 12h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 10, window: 1h}]}]
  egress: [{name: a}, {name: b}]
  nodePools: [{name: pa, egress: a, nodes: 1, podsPerNode: 10, autoscaler: {type: Karpenter, max: 60}}, {name: pb, egress: b, nodes: 1, podsPerNode: 10}]
  workloads: [{name: web, count: 5, replicas: 2, nodePools: [pa]}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 100}}]
  goals: [{policy: pace, metric: idleNodeHours, op: "<", value: 10}]
