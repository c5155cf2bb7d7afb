apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: one-statefulset-pod
  story: One pending StatefulSet pod leaves the guard on for 300 other pods. A node boots within 110 s.
spec:
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 120, window: 1h}]}]
  nodePools: [{name: general, nodes: 4, podsPerNode: 15, daemonSets: [logs], autoscaler: {type: Karpenter, max: 60}}]
  workloads: [{name: web, count: 20, replicas: 3}, {name: db, kind: StatefulSet, replicas: 0}]
  timeline: [{at: 9m50s, scale: {workload: db, replicas: 1}}, {at: 10m, scale: {workload: web, replicas: 18}}]
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals: [{policy: pace, metric: throttledAttempts, op: "==", value: 0}, {policy: pace, metric: podReadySeconds.max, op: "<", value: 3m}]
