apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: victims-on-many-nodes
  story: Twelve pods could preempt on twelve nodes, and the quota pays for three. They share new nodes instead.
spec:
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 3, window: 1h}]}, {name: own, host: own.example, limiters: []}]
  images: [{name: a, registry: hub}, {name: idle, registry: own}]
  nodePools: [{name: general, nodes: 12, podsPerNode: 4, autoscaler: {type: Karpenter, max: 30}}]
  workloads:
  - {name: web, image: a, replicas: 2}
  - {name: filler, image: idle, replicas: 46, priority: -1}
  timeline: [{at: 1m, scale: {workload: web, replicas: 14}}]
