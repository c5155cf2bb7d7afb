apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: header-says-empty
  story: The headers report no quota, although pulls succeed. One node is requested, so that a pod can try.
spec:
  horizon: 30h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h}]}]
  nodePools: [{name: general, nodes: 2, podsPerNode: 10, autoscaler: {type: Karpenter, max: 40}}]
  workloads: [{name: web, count: 5, replicas: 4}]
  faults: [{at: 1m, for: 0s, headerLies: {registry: hub, mode: Offset, by: -100}}]
  timeline: [{at: 70m, scale: {workload: web, replicas: 20}}]
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals: [{policy: pace, metric: podReadySeconds.max, op: "<", value: 3h}]
