apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: last-places-on-a-new-node
  story: >-
    The last places on a new node go to the workloads that they complete. Otherwise each of these pulls once more on the next node, and the
    quota runs out.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 13, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 3}
  workloads:
  - {name: w2, kind: Deployment, namespace: t3, nodePools: [p0], images: [w2], replicas: 1}
  - {name: w4, kind: Deployment, namespace: t3, nodePools: [p0], images: [w4], replicas: 7}
  - {name: w5, kind: Deployment, namespace: t0, nodePools: [p0], images: [w5], replicas: 7}
  - {name: w6, kind: Deployment, namespace: t0, nodePools: [p0], images: [w6], replicas: 3}
  - {name: w7, kind: Deployment, namespace: t1, nodePools: [p0], images: [w7], replicas: 1}
  - {name: w8, kind: Rollout, namespace: t1, nodePools: [p0], images: [w8], replicas: 6}
  - {name: w9, kind: Deployment, namespace: t0, nodePools: [p0], images: [w9], replicas: 1}
  - {name: w10, kind: Deployment, namespace: t3, nodePools: [p0], images: [w10], replicas: 1}
  - {name: w11, kind: Deployment, namespace: t3, nodePools: [p0], images: [w11], replicas: 1}
  - {name: w12, kind: Deployment, namespace: t1, nodePools: [p0], images: [w12], replicas: 1}
  - {name: w13, kind: StatefulSet, namespace: t1, nodePools: [p0], images: [w13], replicas: 2}
  - {name: w14, kind: Deployment, namespace: t3, nodePools: [p0], images: [w14], replicas: 3}
  - {name: w15, kind: Deployment, namespace: t2, nodePools: [p0], images: [w15], replicas: 1}
  timeline:
  - {at: 902s, scale: {workload: w14, replicas: 12}}
  - {at: 907s, scale: {workload: w12, replicas: 6}}
  - {at: 951s, scale: {workload: w4, replicas: 28}}
  - {at: 971s, scale: {workload: w7, replicas: 4}}
  - {at: 973s, scale: {workload: w8, replicas: 12}}
  - {at: 992s, scale: {workload: w11, replicas: 4}}
  - {at: 1002s, scale: {workload: w15, replicas: 10}}
  - {at: 1011s, scale: {workload: w6, replicas: 15}}
  - {at: 1016s, scale: {workload: w2, replicas: 4}}
  - {at: 1016s, scale: {workload: w5, replicas: 28}}
