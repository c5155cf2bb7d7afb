apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: slow-cluster-autoscaler
  story: Nodes of cluster-autoscaler take 10 minutes. Pods keep their gate until then, and start within a minute more.
spec:
  horizon: 8h
  registries: [{name: hub, host: docker.io, limiters: [{type: RollingLog, limit: 120, window: 1h}]}]
  nodePools: [{name: general, nodes: 4, podsPerNode: 15, daemonSets: [logs], autoscaler: {type: ClusterAutoscaler, max: 60, boot: {constant: 10m}}}]
  workloads: [{name: web, count: 20, replicas: 3}]
  timeline: [{at: 10m, scale: {workload: web, replicas: 18}}]
  goals: [{policy: pace, metric: throttledAttempts, op: "==", value: 0}, {policy: pace, metric: podReadySeconds.max, op: "<", value: 11m}]
