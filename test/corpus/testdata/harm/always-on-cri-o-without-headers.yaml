apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: always-on-cri-o-without-headers
  story: >-
    The registry reports no limit. The release needs 6 of its 10 pulls, and would need 12 if each replacement paid again after a pre-pull.
spec:
  nodePools:
  - {name: p0, nodes: 6, podsPerNode: 30, zones: [a, b, c], daemonSets: [], runtime: {type: CRI-O}}
  workloads:
  - {name: w13, kind: StatefulSet, replicas: 3, nodePools: [p0], namespace: t3, images: [w13, proxy], localStorage: false, imagePullPolicy: Always}
  timeline:
  - {at: 4612s, setImage: {workload: w13}}
  seed: 1
  horizon: 108000s
  registries: [{name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 6h, headers: false}]}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {}}}]
