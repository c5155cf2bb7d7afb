apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: last-workload
  story: The last workload of a scale-up has at most half of its pods on one node.
spec:
  seed: 4
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 120, window: 1h}]}]
  nodePools: [{name: general, nodes: 4, podsPerNode: 15, daemonSets: [logs], autoscaler: {type: Karpenter, max: 60}}]
  workloads: [{name: web, count: 20, replicas: 3}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 18}}]
  goals: [{policy: pace, metric: concentration, op: "<=", value: 0.5}]
