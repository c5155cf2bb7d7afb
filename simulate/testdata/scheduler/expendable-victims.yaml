apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: expendable-victims
  story: cluster-autoscaler adds no node while expendable pods run, so the pods must preempt, each with its own quota.
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 3, window: 5m}]}, {name: own, host: own.example, limiters: []}]
  images: [{name: a, registry: hub}, {name: idle, registry: own}]
  nodePools: [{name: general, nodes: 12, podsPerNode: 4, autoscaler: {type: ClusterAutoscaler, max: 30}}]
  workloads:
  - {name: web, image: a, replicas: 2}
  - {name: filler, image: idle, replicas: 46, priority: -20}
  timeline: [{at: 1m, scale: {workload: web, replicas: 14}}, {at: 1h, scale: {workload: filler, replicas: 34}}]
