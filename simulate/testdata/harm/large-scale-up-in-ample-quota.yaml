apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: large-scale-up-in-ample-quota
  story: >-
    68 new pods might each get a node and a pull, but the day needs 15 of 100. They share nodes as without Pace, so none is restarted.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 100, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 15, daemonSets: [logs], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 3}
  - {name: p1, zones: [a, b, c], podsPerNode: 30, daemonSets: [], nodes: 3}
  workloads:
  - {name: w0, namespace: t3, nodePools: [p0], images: [w0], replicas: 17, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}], podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w1, kind: Rollout, namespace: t0, nodePools: [p1], images: [w1, proxy], replicas: 8, localStorage: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w2, namespace: t0, nodePools: [p0], images: [w2], replicas: 1}
  - {name: w3, namespace: t1, nodePools: [p0], images: [w3], replicas: 2}
  - {name: w4, kind: StatefulSet, namespace: t1, nodePools: [p1], images: [w4, proxy], replicas: 18, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w5, namespace: t2, nodePools: [p1], images: [w5], replicas: 1, localStorage: true}
  - {name: w6, kind: CronJob, namespace: t0, nodePools: [p1], images: [w6], replicas: 1, schedule: 0 * * * *}
  - {name: w7, namespace: t3, nodePools: [p1], images: [w7], replicas: 3, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w8, namespace: t1, nodePools: [p1], images: [w8], replicas: 3, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w9, kind: CronJob, namespace: t2, nodePools: [p0], images: [w9, proxy], replicas: 1, localStorage: true, imagePullPolicy: Always, schedule: 0 * * * *}
  - {name: w10, kind: CronJob, namespace: t0, nodePools: [p1], images: [w10, proxy], replicas: 1, schedule: 0 * * * *}
  - {name: w11, namespace: t3, nodePools: [p0], images: [w11], replicas: 1, localStorage: true, imagePullPolicy: Always, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w12, kind: Rollout, namespace: t0, nodePools: [p0], images: [w12], replicas: 1, localStorage: true}
  timeline:
  - {at: 2141s, scale: {workload: w0, replicas: 85}}
  - {at: 2182s, scale: {workload: w11, replicas: 4}}
  goals:
  - {policy: pace, metric: evictions, op: ==, value: 0}
