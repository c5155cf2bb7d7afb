apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: one-zone-lacks-room
  story: >-
    Pods that keep three zones even need a node in only one. The quota covers that, but would not cover a pull in each zone. Without
    Pace, the longest wait is 45 s.
spec:
  nodePools:
  - {name: p0, nodes: 3, podsPerNode: 8, zones: [a, b, c], daemonSets: [logs, metrics], autoscaler: {type: Karpenter, max: 150}}
  - {name: p1, nodes: 3, podsPerNode: 8, zones: [a, b, c], daemonSets: [logs, metrics]}
  - {name: p2, nodes: 3, podsPerNode: 30, zones: [a, b, c], daemonSets: [], autoscaler: {type: ClusterAutoscaler, max: 150, boot: {uniform: {min: 3m, max: 7m}}}}
  workloads:
  - {name: w0, kind: CronJob, replicas: 1, nodePools: [p2], namespace: t1, images: [w0], schedule: 0 * * * *}
  - {name: w1, kind: Job, replicas: 0, nodePools: [p2], namespace: t3, images: [w1]}
  - {name: w2, kind: StatefulSet, replicas: 1, nodePools: [p0], namespace: t2, images: [w2]}
  - {name: w3, replicas: 2, nodePools: [p0], namespace: t0, images: [w3], podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w4, replicas: 3, nodePools: [p1], namespace: t3, images: [w4]}
  - {name: w5, kind: StatefulSet, replicas: 3, nodePools: [p1], namespace: t0, images: [w5, proxy]}
  - {name: w6, replicas: 3, nodePools: [p1], namespace: t1, images: [w6], localStorage: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w7, kind: Rollout, replicas: 1, nodePools: [p2], namespace: t2, images: [w7, proxy]}
  - {name: w8, replicas: 1, nodePools: [p0], namespace: t1, images: [w8], imagePullPolicy: Always}
  - {name: w9, replicas: 1, nodePools: [p0], namespace: t3, images: [w9, proxy], imagePullPolicy: Always, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w10, replicas: 1, nodePools: [p1], namespace: t0, images: [w10, proxy]}
  timeline:
  - {at: 922s, scale: {workload: w7, replicas: 8}}
  - {at: 952s, scale: {workload: w2, replicas: 8}}
  - {at: 986s, scale: {workload: w1, replicas: 6}}
  - {at: 1016s, scale: {workload: w8, replicas: 8}}
  - {at: 1045s, scale: {workload: w2, replicas: 4}}
  - {at: 1053s, scale: {workload: w3, replicas: 8}}
  - {at: 2199s, scale: {workload: w1, replicas: 4}}
  - {at: 2235s, scale: {workload: w8, replicas: 4}}
  - {at: 2245s, scale: {workload: w9, replicas: 10}}
  - {at: 2270s, scale: {workload: w7, replicas: 6}}
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 25, window: 1h, headers: true}]}
  goals:
  - {policy: pace, metric: podReadySeconds.max, op: <=, value: 45s}
