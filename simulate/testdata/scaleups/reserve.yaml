apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: reserve
  story: No node is requested against quota that is reserved for other classes.
spec:
  horizon: 20h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 6h}]}]
  nodePools: [{name: general, nodes: 1, podsPerNode: 4, autoscaler: {type: Karpenter, max: 200}}]
  workloads: [{name: web, replicas: 4, class: batch}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 500}}]
  policies:
  - {name: no-reserve, pace: {}}
  - {name: pace, pace: {budgets: {hub: {reserve: {percent: 10}}}}}
  goals: [{policy: pace, metric: idleNodeHours, op: "<", value: 10}]
