apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: zone-rule-beside-a-statefulset
  story: >-
    A StatefulSet and a Deployment keep zones even, and share the last four pulls. The Deployment's third pod fits beside its siblings.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 6h, headers: true}]}
  nodePools:
  - {name: p1, zones: [a, b, c], podsPerNode: 30, daemonSets: [], nodes: 3}
  - {name: p2, zones: [a, b, c], podsPerNode: 8, daemonSets: [], nodes: 3}
  workloads:
  - {name: w3, kind: Deployment, namespace: t0, nodePools: [p1], images: [w3], replicas: 3, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w4, kind: StatefulSet, namespace: t1, nodePools: [p2], images: [w4, proxy], replicas: 8, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w9, kind: Deployment, namespace: t1, nodePools: [p1], images: [w9], replicas: 1}
  timeline:
  - {at: 900s, replaceNodes: {pool: p2, step: 1, every: 20m, lostFirst: false}}
  - {at: 4551s, setImage: {workload: w4}}
  - {at: 4560s, setImage: {workload: w3}}
