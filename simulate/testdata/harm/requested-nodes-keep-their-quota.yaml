apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: requested-nodes-keep-their-quota
  story: >-
    The last units pay for one node and its pods. A later scale-up in three zones must not order more nodes, whose DaemonSets would
    use them up.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 6h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 15, daemonSets: [logs, metrics], autoscaler: {type: Karpenter, max: 150, boot: {uniform: {min: 3m, max: 7m}}}, nodes: 3}
  - {name: p1, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs, metrics], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 3}
  - {name: p2, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs, metrics], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 3}
  workloads:
  - {name: w0, namespace: t3, nodePools: [p0], images: [w0], replicas: 2, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w1, namespace: t1, nodePools: [p1], images: [w1], replicas: 8}
  - {name: w2, namespace: t0, nodePools: [p2], images: [w2], replicas: 1, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w3, namespace: t0, nodePools: [p0], images: [w3, proxy], replicas: 2, localStorage: true, imagePullPolicy: Always, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w4, namespace: t0, nodePools: [p2], images: [w4], replicas: 2, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w5, namespace: t1, nodePools: [p0], images: [w5], replicas: 10}
  - {name: w6, namespace: t2, nodePools: [p1], images: [w6], replicas: 25, localStorage: true, neverPack: true}
  - {name: w7, kind: Rollout, namespace: t1, nodePools: [p1], images: [w7], replicas: 1}
  - {name: w8, namespace: t3, nodePools: [p0], images: [w8], replicas: 1, localStorage: true}
  - {name: w9, namespace: t2, nodePools: [p0], images: [w9], replicas: 1, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w10, namespace: t0, nodePools: [p2], images: [w10, proxy], replicas: 1, localStorage: true}
  - {name: w11, namespace: t2, nodePools: [p2], images: [w11], replicas: 1, localStorage: true, imagePullPolicy: Always}
  - {name: w12, namespace: t0, nodePools: [p0], images: [w12], replicas: 7, localStorage: true}
  - {name: w13, kind: Job, namespace: t0, nodePools: [p1], images: [w13], replicas: 0, localStorage: true}
  - {name: w14, namespace: t1, nodePools: [p2], images: [w14], replicas: 1, localStorage: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w15, namespace: t3, nodePools: [p0], images: [w15], replicas: 2, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w16, namespace: t3, nodePools: [p1], images: [w16, proxy], replicas: 3, imagePullPolicy: Always, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w17, kind: Job, namespace: t3, nodePools: [p1], images: [w17], replicas: 0, localStorage: true}
  - {name: w18, kind: Rollout, namespace: t2, nodePools: [p2], images: [w18], replicas: 6, localStorage: true}
  - {name: w19, namespace: t0, nodePools: [p2], images: [w19], replicas: 9, imagePullPolicy: Always}
  - {name: w20, namespace: t2, nodePools: [p2], images: [w20], replicas: 7, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}], podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w21, namespace: t3, nodePools: [p2], images: [w21, proxy], replicas: 3, localStorage: true}
  - {name: w22, namespace: t0, nodePools: [p0], images: [w22], replicas: 1}
  - {name: w23, namespace: t1, nodePools: [p0], images: [w23, proxy], replicas: 3}
  - {name: w24, namespace: t1, nodePools: [p0], images: [w24, proxy], replicas: 4, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w25, namespace: t2, nodePools: [p1], images: [w25, proxy], replicas: 3}
  - {name: w26, namespace: t0, nodePools: [p1], images: [w26], replicas: 1, imagePullPolicy: Always}
  - {name: w27, kind: Job, namespace: t2, nodePools: [p0], images: [w27], replicas: 0}
  timeline:
  - {at: 901s, scale: {workload: w16, replicas: 9}}
  - {at: 902s, scale: {workload: w8, replicas: 4}}
  - {at: 925s, scale: {workload: w10, replicas: 8}}
  - {at: 933s, scale: {workload: w15, replicas: 10}}
  - {at: 942s, scale: {workload: w4, replicas: 8}}
  - {at: 948s, scale: {workload: w23, replicas: 12}}
  - {at: 961s, scale: {workload: w20, replicas: 35}}
  - {at: 985s, scale: {workload: w25, replicas: 9}}
  - {at: 1007s, scale: {workload: w19, replicas: 45}}
  - {at: 1010s, scale: {workload: w0, replicas: 10}}
  goals:
  - {policy: pace, metric: throttled, op: ==, value: 0}
