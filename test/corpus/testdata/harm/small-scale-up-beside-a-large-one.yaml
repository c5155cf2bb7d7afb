apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: small-scale-up-beside-a-large-one
  story: >-
    The quota just covers both scale-ups. The small one has a sidecar, and must not spend two more pulls to spread its three new pods.
spec:
  nodePools:
  - {name: p0, nodes: 3, podsPerNode: 15, zones: [a, b, c], daemonSets: [metrics], autoscaler: {type: ClusterAutoscaler, max: 150}}
  workloads:
  - {name: w0, kind: Deployment, replicas: 25, nodePools: [p0], namespace: t2, images: [w0], localStorage: false}
  - {name: w3, kind: Deployment, replicas: 1, nodePools: [p0], namespace: t2, images: [w3, proxy], localStorage: false}
  timeline:
  - {at: 942s, scale: {workload: w0, replicas: 100}}
  - {at: 978s, scale: {workload: w3, replicas: 4}}
  seed: 1
  horizon: 108000s
  registries: [{name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 1h, headers: true}]}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {}}}]
