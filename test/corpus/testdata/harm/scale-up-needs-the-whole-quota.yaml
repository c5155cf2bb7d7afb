apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: scale-up-needs-the-whole-quota
  story: >-
    The second scale-up needs the whole quota, so one more pull for a better spread would make its last pods wait for an hour.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 15, daemonSets: [], runtime: {type: CRI-O}, nodes: 3}
  - {name: p1, zones: [a, b, c], podsPerNode: 15, daemonSets: [logs], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 3}
  - {name: p2, zones: [a, b, c], podsPerNode: 8, daemonSets: [], autoscaler: {type: Karpenter, max: 150, boot: {uniform: {min: 3m, max: 7m}}}, nodes: 3}
  workloads:
  - {name: w0, kind: Deployment, namespace: t2, nodePools: [p0], images: [w0], replicas: 2, neverPack: true}
  - {name: w2, kind: Deployment, namespace: t3, nodePools: [p2], images: [w2], replicas: 7}
  - {name: w3, kind: Deployment, namespace: t0, nodePools: [p2], images: [w3, proxy], replicas: 2}
  - {name: w4, kind: Deployment, namespace: t0, nodePools: [p1], images: [w4, proxy], replicas: 8}
  - {name: w5, kind: Deployment, namespace: t3, nodePools: [p2], images: [w5], replicas: 1}
  - {name: w6, kind: Deployment, namespace: t2, nodePools: [p2], images: [w6, proxy], replicas: 1}
  timeline:
  - {at: 959s, scale: {workload: w3, replicas: 10}}
  - {at: 964s, scale: {workload: w5, replicas: 6}}
  - {at: 975s, scale: {workload: w2, replicas: 14}}
  - {at: 2100s, removeNodes: {pool: p1, count: 1}}
  - {at: 5712s, scale: {workload: w4, replicas: 40}}
  - {at: 5755s, scale: {workload: w2, replicas: 35}}
  - {at: 5790s, scale: {workload: w6, replicas: 4}}
  - {at: 5816s, scale: {workload: w0, replicas: 6}}
  seed: 1
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
