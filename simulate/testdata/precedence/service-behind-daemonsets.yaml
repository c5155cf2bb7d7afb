# Workers from a registry without a limit bring 62 new nodes. The DaemonSets of those nodes need more than Docker Hub's quota. The gateway grows meanwhile.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: service-behind-daemonsets}
spec:
  horizon: 6h
  registries:
  - {name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 100, window: 1h}]}
  - {name: own, host: registry.example.com}
  images: [{name: logs, registry: hub}, {name: metrics, registry: hub}, {name: gateway, registry: hub}, {name: worker, registry: own}]
  nodePools: [{name: general, nodes: 10, podsPerNode: 4, daemonSets: [logs, metrics], autoscaler: {type: Karpenter, max: 90}}]
  workloads: [{name: worker, replicas: 36}, {name: gateway, replicas: 2}]
  timeline: [{at: 1m, scale: {workload: worker, replicas: 280}}, {at: 1m, scale: {workload: gateway, replicas: 8}}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
