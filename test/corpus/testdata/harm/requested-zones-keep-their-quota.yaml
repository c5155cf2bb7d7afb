apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: requested-zones-keep-their-quota
  story: >-
    Nodes are coming in three zones, and the quota covers them and their pods. A later scale-up must not take the pull of one zone, or the
    pods wait in all three.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 6h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 3}
  workloads:
  - {name: w1, kind: Deployment, namespace: t2, nodePools: [p0], images: [w1], replicas: 24, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w2, kind: Deployment, namespace: t3, nodePools: [p0], images: [w2, proxy], replicas: 1}
  - {name: w16, kind: Job, namespace: t1, nodePools: [p0], images: [w16], replicas: 0}
  timeline:
  - {at: 917s, scale: {workload: w16, replicas: 4}}
  - {at: 972s, scale: {workload: w1, replicas: 96}}
  - {at: 1001s, scale: {workload: w2, replicas: 4}}
