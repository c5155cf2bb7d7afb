apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: in-another-pool
  story: A scale-up in one pool does not release a rollout that waits for quota in another.
spec:
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 20, window: 1h}]}]
  nodePools:
  - {name: general, nodes: 30, podsPerNode: 4, autoscaler: {type: Karpenter, max: 40}}
  - {name: batch, nodes: 1, podsPerNode: 50, autoscaler: {type: Karpenter, max: 40}}
  workloads:
  - {name: web, replicas: 30, nodePools: [general], neverPack: true, strategy: {maxSurge: 100%}}
  - {name: worker, replicas: 1, nodePools: [batch]}
  timeline: [{at: 10m, setImage: {workload: web}}, {at: 12m, scale: {workload: worker, replicas: 300}}]
  options: [{name: rollout-alone, timeline: [{at: 10m, setImage: {workload: web}}]}]
  goals: [{policy: pace, metric: throttledAttempts, op: "==", value: 0}]
