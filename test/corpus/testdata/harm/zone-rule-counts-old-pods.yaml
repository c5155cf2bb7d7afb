apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: zone-rule-counts-old-pods
  story: >-
    The last rollout keeps zones even, and the quota has two pulls for it. The scheduler counts the old pods too, so the third pod needs no
    third zone.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [], nodes: 3}
  workloads:
  - {name: w0, kind: Deployment, namespace: t2, nodePools: [p0], images: [w0], replicas: 2}
  - {name: w2, kind: Deployment, namespace: t3, nodePools: [p0], images: [w2], replicas: 1}
  - {name: w11, kind: Deployment, namespace: t0, nodePools: [p0], images: [w11], replicas: 2}
  - {name: w15, kind: Deployment, namespace: t3, nodePools: [p0], images: [w15], replicas: 3, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  timeline:
  - {at: 909s, setImage: {workload: w11}}
  - {at: 925s, setImage: {workload: w2}}
  - {at: 940s, setImage: {workload: w15}}
  - {at: 2104s, setImage: {workload: w0}}
  - {at: 2197s, setImage: {workload: w15}}
