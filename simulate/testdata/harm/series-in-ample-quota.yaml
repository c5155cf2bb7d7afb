apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: series-in-ample-quota
  story: >-
    A series of rollouts spends a tenth of the quota. Twice as much again would fit, so nothing is packed or restarted.
spec:
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 543, window: 1h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [logs], autoscaler: {type: Karpenter, max: 150}, nodes: 3}
  - {name: p1, zones: [a, b, c], podsPerNode: 15, daemonSets: [], nodes: 9}
  - {name: p2, zones: [a, b, c], podsPerNode: 8, daemonSets: [logs, metrics], autoscaler: {type: ClusterAutoscaler, max: 150}, nodes: 12}
  workloads:
  - {name: w0, namespace: t2, nodePools: [p0], images: [w0], replicas: 2, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w1, namespace: t2, nodePools: [p0], images: [w1], replicas: 2, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w2, kind: CronJob, namespace: t3, nodePools: [p1], images: [w2, proxy], replicas: 1, imagePullPolicy: Always, schedule: 0 * * * *}
  - {name: w3, kind: StatefulSet, namespace: t2, nodePools: [p0], images: [w3], replicas: 2}
  - {name: w4, namespace: t2, nodePools: [p1], images: [w4, proxy], replicas: 2, imagePullPolicy: Always, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}], podDisruptionBudget: {maxUnavailable: 1}}
  - {name: w5, namespace: t0, nodePools: [p0], images: [w5, proxy], replicas: 3, imagePullPolicy: Always, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w6, namespace: t1, nodePools: [p0], images: [w6], replicas: 2, localStorage: true}
  - {name: w7, namespace: t0, nodePools: [p2], images: [w7], replicas: 1, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w8, namespace: t3, nodePools: [p1], images: [w8], replicas: 1, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w9, namespace: t3, nodePools: [p0], images: [w9, proxy], replicas: 1, localStorage: true}
  - {name: w10, namespace: t0, nodePools: [p1], images: [w10, proxy], replicas: 2}
  - {name: w11, kind: StatefulSet, namespace: t3, nodePools: [p2], images: [w11], replicas: 3}
  - {name: w12, namespace: t3, nodePools: [p1], images: [w12, proxy], replicas: 25, imagePullPolicy: Always, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w13, namespace: t1, nodePools: [p1], images: [w13], replicas: 9, localStorage: true}
  - {name: w14, kind: Rollout, namespace: t1, nodePools: [p1], images: [w14], replicas: 1, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w15, namespace: t1, nodePools: [p2], images: [w15], replicas: 21}
  - {name: w16, namespace: t3, nodePools: [p2], images: [w16, proxy], replicas: 3, localStorage: true}
  - {name: w17, namespace: t2, nodePools: [p0], images: [w17], replicas: 1}
  - {name: w18, namespace: t3, nodePools: [p2], images: [w18, proxy], replicas: 1, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w19, namespace: t1, nodePools: [p1], images: [w19], replicas: 4}
  - {name: w20, kind: StatefulSet, namespace: t1, nodePools: [p0], images: [w20], replicas: 1, localStorage: true, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w21, kind: StatefulSet, namespace: t1, nodePools: [p1], images: [w21, proxy], replicas: 3}
  - {name: w22, kind: StatefulSet, namespace: t1, nodePools: [p1], images: [w22, proxy], replicas: 3}
  - {name: w23, namespace: t3, nodePools: [p0], images: [w23, proxy], replicas: 3, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w24, namespace: t2, nodePools: [p1], images: [w24], replicas: 2, localStorage: true, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w25, kind: StatefulSet, namespace: t2, nodePools: [p2], images: [w25], replicas: 6, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w26, namespace: t2, nodePools: [p0], images: [w26], replicas: 16, localStorage: true}
  - {name: w27, kind: CronJob, namespace: t0, nodePools: [p1], images: [w27], replicas: 1, schedule: 0 * * * *}
  - {name: w28, namespace: t1, nodePools: [p2], images: [w28, proxy], replicas: 15, podDisruptionBudget: {maxUnavailable: 1}}
  timeline:
  - {at: 909s, setImage: {workload: w23}}
  - {at: 910s, setImage: {workload: w5}}
  - {at: 911s, setImage: {workload: w16}}
  - {at: 912s, setImage: {workload: w15}}
  - {at: 914s, setImage: {workload: w22}}
  - {at: 929s, setImage: {workload: w26}}
  - {at: 938s, setImage: {workload: w18}}
  - {at: 963s, setImage: {workload: w21}}
  - {at: 969s, setImage: {workload: w24}}
  - {at: 998s, setImage: {workload: w28}}
  - {at: 1001s, setImage: {workload: w9}}
  - {at: 1002s, setImage: {workload: w17}}
  - {at: 1018s, setImage: {workload: w10}}
  - {at: 4546s, scale: {workload: w3, replicas: 6}}
  - {at: 4547s, scale: {workload: w20, replicas: 4}}
  - {at: 4549s, scale: {workload: w7, replicas: 10}}
  - {at: 4555s, scale: {workload: w18, replicas: 4}}
  - {at: 4598s, scale: {workload: w28, replicas: 30}}
  - {at: 4618s, scale: {workload: w9, replicas: 4}}
  - {at: 4620s, scale: {workload: w6, replicas: 4}}
  goals:
  - {policy: pace, metric: evictions, op: ==, value: 0}
