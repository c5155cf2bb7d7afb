apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: replacements-lack-room
  story: >-
    Full nodes are replaced, which takes the whole quota. Pace must not split more workloads over two new nodes than the scheduler
    does. Without Pace, the longest wait is 258 s.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 38, window: 6h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs, metrics], autoscaler: {type: ClusterAutoscaler, max: 150, boot: {uniform: {min: 3m, max: 7m}}}, nodes: 3}
  - {name: p1, zones: [a, b, c], podsPerNode: 8, daemonSets: [], autoscaler: {type: ClusterAutoscaler, max: 150, boot: {uniform: {min: 3m, max: 7m}}}, nodes: 6}
  workloads:
  - {name: w0, kind: Job, namespace: t2, nodePools: [p1], images: [w0], replicas: 0}
  - {name: w1, namespace: t0, nodePools: [p0], images: [w1], replicas: 2, localStorage: true}
  - {name: w2, namespace: t3, nodePools: [p1], images: [w2], replicas: 3, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w3, namespace: t1, nodePools: [p0], images: [w3], replicas: 16, localStorage: true}
  - {name: w4, kind: Job, namespace: t0, nodePools: [p1], images: [w4], replicas: 0, localStorage: true}
  - {name: w5, kind: StatefulSet, namespace: t1, nodePools: [p1], images: [w5, proxy], replicas: 1}
  - {name: w6, namespace: t1, nodePools: [p0], images: [w6, proxy], replicas: 14, localStorage: true}
  - {name: w7, kind: CronJob, namespace: t1, nodePools: [p1], images: [w7, proxy], replicas: 1, schedule: 0 * * * *}
  - {name: w8, kind: CronJob, namespace: t0, nodePools: [p1], images: [w8], replicas: 1, localStorage: true, schedule: 0 * * * *}
  - {name: w9, namespace: t0, nodePools: [p1], images: [w9], replicas: 9, imagePullPolicy: Always}
  - {name: w10, namespace: t3, nodePools: [p0], images: [w10, proxy], replicas: 5, localStorage: true, neverPack: true, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w11, namespace: t2, nodePools: [p0], images: [w11, proxy], replicas: 18, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w12, namespace: t3, nodePools: [p0], images: [w12], replicas: 1, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w13, namespace: t0, nodePools: [p0], images: [w13], replicas: 9, localStorage: true}
  - {name: w14, namespace: t1, nodePools: [p1], images: [w14], replicas: 2}
  - {name: w15, namespace: t0, nodePools: [p0], images: [w15], replicas: 3}
  - {name: w16, namespace: t2, nodePools: [p0], images: [w16], replicas: 2, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w17, namespace: t0, nodePools: [p0], images: [w17, proxy], replicas: 2}
  - {name: w18, namespace: t0, nodePools: [p0], images: [w18, proxy], replicas: 1, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w19, namespace: t1, nodePools: [p0], images: [w19, proxy], replicas: 1, localStorage: true, neverPack: true}
  - {name: w20, namespace: t2, nodePools: [p1], images: [w20], replicas: 1}
  - {name: w21, namespace: t3, nodePools: [p0], images: [w21, proxy], replicas: 3, localStorage: true}
  - {name: w22, namespace: t0, nodePools: [p1], images: [w22, proxy], replicas: 1, imagePullPolicy: Always, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w23, namespace: t0, nodePools: [p1], images: [w23], replicas: 3}
  - {name: w24, namespace: t3, nodePools: [p1], images: [w24], replicas: 1, neverPack: true}
  timeline:
  - {at: 900s, replaceNodes: {pool: p0, step: 1, every: 3m, lostFirst: true}}
  goals:
  - {policy: pace, metric: podReadySeconds.max, op: <=, value: 258s}
  - {policy: pace, metric: throttled, op: ==, value: 0}
