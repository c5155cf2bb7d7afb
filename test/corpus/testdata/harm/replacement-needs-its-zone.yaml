apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: replacement-needs-its-zone
  story: >-
    A lost node had a StatefulSet pod that must stay in its zone. The other replacements must not fill that zone first.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 170, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 6}
  workloads:
  - {name: w1, kind: Deployment, namespace: t1, nodePools: [p0], images: [w1, proxy], replicas: 1}
  - {name: w2, kind: Deployment, namespace: t1, nodePools: [p0], images: [w2], replicas: 4, localStorage: true}
  - {name: w3, kind: Deployment, namespace: t0, nodePools: [p0], images: [w3, proxy], replicas: 2}
  - {name: w4, kind: Deployment, namespace: t3, nodePools: [p0], images: [w4], replicas: 1}
  - {name: w6, kind: Deployment, namespace: t1, nodePools: [p0], images: [w6], replicas: 1}
  - {name: w7, kind: Deployment, namespace: t2, nodePools: [p0], images: [w7], replicas: 7}
  - {name: w9, kind: Deployment, namespace: t3, nodePools: [p0], images: [w9], replicas: 1}
  - {name: w10, kind: Deployment, namespace: t2, nodePools: [p0], images: [w10], replicas: 2}
  - {name: w12, kind: StatefulSet, namespace: t0, nodePools: [p0], images: [w12], replicas: 1}
  - {name: w13, kind: Deployment, namespace: t2, nodePools: [p0], images: [w13], replicas: 12}
  - {name: w14, kind: Deployment, namespace: t0, nodePools: [p0], images: [w14], replicas: 3}
  - {name: w15, kind: Deployment, namespace: t1, nodePools: [p0], images: [w15], replicas: 3}
  - {name: w16, kind: Deployment, namespace: t0, nodePools: [p0], images: [w16], replicas: 13}
  - {name: w17, kind: Deployment, namespace: t2, nodePools: [p0], images: [w17], replicas: 7}
  - {name: w19, kind: StatefulSet, namespace: t3, nodePools: [p0], images: [w19], replicas: 3, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w20, kind: Deployment, namespace: t0, nodePools: [p0], images: [w20], replicas: 3}
  - {name: w21, kind: Deployment, namespace: t3, nodePools: [p0], images: [w21], replicas: 2}
  - {name: w22, kind: Deployment, namespace: t2, nodePools: [p0], images: [w22, proxy], replicas: 24}
  - {name: w23, kind: Deployment, namespace: t3, nodePools: [p0], images: [w23], replicas: 2}
  - {name: w25, kind: Deployment, namespace: t0, nodePools: [p0], images: [w25], replicas: 2}
  timeline:
  - {at: 900s, removeNodes: {pool: p0, count: 1}}
  - {at: 2100s, replaceNodes: {pool: p0, step: 1, every: 3m, lostFirst: false}}
  - {at: 5700s, replaceNodes: {pool: p0, step: 1, every: 20m, lostFirst: true}}
