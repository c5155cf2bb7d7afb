apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: three-pools
  story: >-
    Three pools share a quota that is 4 pulls short. All pods start without Pace, and so they must with it.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 107, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs], nodes: 6}
  - {name: p1, zones: [a, b, c], podsPerNode: 15, daemonSets: [], autoscaler: {type: Karpenter, max: 150}, nodes: 6}
  - {name: p2, zones: [a, b, c], podsPerNode: 15, daemonSets: [], autoscaler: {type: Karpenter, max: 150}, nodes: 9}
  workloads:
  - {name: w0, namespace: t2, nodePools: [p1], images: [w0, proxy], replicas: 4, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}], podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w1, kind: Rollout, namespace: t3, nodePools: [p0], images: [w1, proxy], replicas: 4, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w2, namespace: t1, nodePools: [p0], images: [w2, proxy], replicas: 1}
  - {name: w3, namespace: t1, nodePools: [p2], images: [w3], replicas: 18, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w4, namespace: t0, nodePools: [p2], images: [w4], replicas: 2, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w5, namespace: t2, nodePools: [p1], images: [w5], replicas: 1}
  - {name: w6, namespace: t2, nodePools: [p0], images: [w6, proxy], replicas: 3}
  - {name: w7, kind: StatefulSet, namespace: t1, nodePools: [p2], images: [w7, proxy], replicas: 9}
  - {name: w8, namespace: t0, nodePools: [p2], images: [w8], replicas: 21, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w9, kind: Rollout, namespace: t3, nodePools: [p1], images: [w9], replicas: 1, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w10, namespace: t3, nodePools: [p0], images: [w10], replicas: 9}
  - {name: w11, kind: StatefulSet, namespace: t2, nodePools: [p1], images: [w11], replicas: 5}
  - {name: w12, namespace: t1, nodePools: [p0], images: [w12, proxy], replicas: 23, localStorage: true}
  - {name: w13, namespace: t0, nodePools: [p1], images: [w13], replicas: 25}
  - {name: w14, namespace: t3, nodePools: [p1], images: [w14], replicas: 13}
  - {name: w15, kind: Rollout, namespace: t1, nodePools: [p1], images: [w15, proxy], replicas: 3, localStorage: true}
  - {name: w16, namespace: t1, nodePools: [p0], images: [w16], replicas: 3}
  - {name: w17, namespace: t0, nodePools: [p0], images: [w17], replicas: 8, imagePullPolicy: Always, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w18, namespace: t1, nodePools: [p0], images: [w18, proxy], replicas: 1, localStorage: true}
  - {name: w19, namespace: t2, nodePools: [p1], images: [w19], replicas: 1, localStorage: true, imagePullPolicy: Always, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w20, kind: CronJob, namespace: t3, nodePools: [p2], images: [w20], replicas: 1, localStorage: true, schedule: 0 * * * *}
  - {name: w21, namespace: t1, nodePools: [p2], images: [w21], replicas: 22}
  - {name: w22, namespace: t3, nodePools: [p1], images: [w22], replicas: 12, localStorage: true}
  - {name: w23, kind: StatefulSet, namespace: t0, nodePools: [p1], images: [w23, proxy], replicas: 6}
  - {name: w24, namespace: t0, nodePools: [p2], images: [w24, proxy], replicas: 2, localStorage: true}
  - {name: w25, namespace: t1, nodePools: [p1], images: [w25, proxy], replicas: 1, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w26, kind: Job, namespace: t0, nodePools: [p1], images: [w26, proxy], replicas: 0}
  - {name: w27, namespace: t3, nodePools: [p0], images: [w27, proxy], replicas: 2, localStorage: true, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w28, namespace: t0, nodePools: [p2], images: [w28, proxy], replicas: 2, imagePullPolicy: Always}
  - {name: w29, kind: Job, namespace: t3, nodePools: [p2], images: [w29], replicas: 0}
  timeline:
  - {at: 911s, setImage: {workload: w28}}
  - {at: 914s, setImage: {workload: w19}}
  - {at: 921s, setImage: {workload: w10}}
  - {at: 945s, setImage: {workload: w3}}
  - {at: 950s, setImage: {workload: w22}}
  - {at: 961s, setImage: {workload: w16}}
  - {at: 973s, setImage: {workload: w5}}
  - {at: 975s, setImage: {workload: w25}}
  - {at: 977s, setImage: {workload: w12}}
  - {at: 978s, setImage: {workload: w2}}
  - {at: 981s, setImage: {workload: w7}}
  - {at: 988s, setImage: {workload: w8}}
  - {at: 1012s, setImage: {workload: w21}}
  - {at: 1013s, setImage: {workload: w0}}
  - {at: 1020s, setImage: {workload: w11}}
  - {at: 2119s, scale: {workload: w14, replicas: 39}}
  - {at: 2120s, scale: {workload: w28, replicas: 10}}
  - {at: 2129s, scale: {workload: w0, replicas: 8}}
  - {at: 2139s, scale: {workload: w21, replicas: 110}}
  - {at: 2146s, scale: {workload: w22, replicas: 60}}
  - {at: 2181s, scale: {workload: w9, replicas: 10}}
  - {at: 2204s, scale: {workload: w25, replicas: 4}}
  - {at: 2216s, scale: {workload: w7, replicas: 27}}
  - {at: 2217s, scale: {workload: w11, replicas: 10}}
  - {at: 2220s, scale: {workload: w4, replicas: 8}}
  goals:
  - {policy: pace, metric: unfinishedPods, op: ==, value: 0}
