apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: cri-o-scale-up
  story: >-
    On CRI-O, pods join a node only after its pull. If other workloads took their places meanwhile, each would pull on every node.
    Without Pace, the day takes 37 pulls and the mean wait is 3,403 s. The goals allow a quarter more.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 24, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 15, daemonSets: [logs], runtime: {type: CRI-O}, autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 9}
  workloads:
  - {name: w0, kind: Job, namespace: t1, nodePools: [p0], images: [w0], replicas: 0}
  - {name: w1, namespace: t2, nodePools: [p0], images: [w1], replicas: 1, localStorage: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w2, namespace: t2, nodePools: [p0], images: [w2, proxy], replicas: 3, imagePullPolicy: Always}
  - {name: w3, namespace: t0, nodePools: [p0], images: [w3], replicas: 1, localStorage: true}
  - {name: w4, namespace: t2, nodePools: [p0], images: [w4], replicas: 2}
  - {name: w5, kind: StatefulSet, namespace: t2, nodePools: [p0], images: [w5, proxy], replicas: 1}
  - {name: w6, namespace: t2, nodePools: [p0], images: [w6], replicas: 13, localStorage: true}
  - {name: w7, namespace: t1, nodePools: [p0], images: [w7], replicas: 2, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}], podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w8, namespace: t0, nodePools: [p0], images: [w8], replicas: 22}
  - {name: w9, namespace: t0, nodePools: [p0], images: [w9], replicas: 3}
  - {name: w10, kind: Job, namespace: t1, nodePools: [p0], images: [w10], replicas: 0}
  - {name: w11, namespace: t3, nodePools: [p0], images: [w11], replicas: 12, localStorage: true}
  - {name: w12, namespace: t1, nodePools: [p0], images: [w12, proxy], replicas: 1, localStorage: true}
  - {name: w13, namespace: t1, nodePools: [p0], images: [w13, proxy], replicas: 2, localStorage: true, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w14, kind: Rollout, namespace: t1, nodePools: [p0], images: [w14], replicas: 14, imagePullPolicy: Always}
  timeline:
  - {at: 908s, scale: {workload: w14, replicas: 42}}
  - {at: 916s, scale: {workload: w8, replicas: 66}}
  - {at: 919s, scale: {workload: w5, replicas: 10}}
  - {at: 938s, scale: {workload: w3, replicas: 10}}
  - {at: 945s, scale: {workload: w13, replicas: 8}}
  - {at: 949s, scale: {workload: w1, replicas: 4}}
  - {at: 987s, scale: {workload: w0, replicas: 4}}
  - {at: 1002s, scale: {workload: w6, replicas: 39}}
  - {at: 1018s, scale: {workload: w11, replicas: 48}}
  goals:
  - {policy: pace, metric: pulls, op: <=, value: 46}
  - {policy: pace, metric: podReadySeconds.mean, op: <=, value: 4254s}
