apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: late-node-of-another-pool
  story: Pods with room and quota do not wait for the spot node of another workload.
spec:
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 20, window: 1h}]}]
  nodePools:
  - {name: general, nodes: 2, podsPerNode: 20}
  - {name: spot, nodes: 0, podsPerNode: 20, autoscaler: {type: Karpenter, max: 5, boot: {constant: 15m}}}
  workloads: [{name: web, count: 8, replicas: 1}, {name: worker, replicas: 0, nodePools: [spot]}]
  timeline: [{at: 9m, scale: {workload: worker, replicas: 1}}, {at: 10m, scale: {workload: web, replicas: 3}}]
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals: [{policy: pace, metric: podReadySeconds.mean, op: "<", value: 3m}]
