apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: replacements-on-cri-o
  story: >-
    CRI-O charges each replacement that joins a pull, so gathering them on the new node would spend the quota early.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 8, daemonSets: [], runtime: {type: CRI-O}, autoscaler: {type: Karpenter, max: 150}, nodes: 6}
  workloads:
  - {name: w0, kind: Deployment, namespace: t0, nodePools: [p0], images: [w0], replicas: 20}
  - {name: w2, kind: Deployment, namespace: t0, nodePools: [p0], images: [w2], replicas: 5}
  - {name: w3, kind: StatefulSet, namespace: t0, nodePools: [p0], images: [w3], replicas: 2}
  timeline:
  - {at: 900s, replaceNodes: {pool: p0, step: 1, every: 20m, lostFirst: true}}
  seed: 1
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {}}]
