apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: rollouts-lack-room
  story: >-
    Two rollouts begin on full nodes, and the day needs the whole quota. They must make room by deleting old pods, and not pull on a
    new node. Without Pace, the longest wait is 84 s.
spec:
  horizon: 20h
  registries:
  - {name: hub, host: docker.io, limiters: [{type: FixedWindow, limit: 20, window: 6h}]}
  nodePools:
  - {name: p, nodes: 3, podsPerNode: 15, daemonSets: [logs], autoscaler: {type: Karpenter, max: 40}}
  workloads:
  - {name: w0, replicas: 1, images: [w0, side]}
  - {name: w1, replicas: 2, images: [w1, side]}
  - {name: w2, replicas: 3, podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]}
  - {name: w3, replicas: 2, images: [w3, side]}
  - {name: w4, replicas: 3, localStorage: true, images: [w4, side]}
  - {name: w5, replicas: 1, kind: StatefulSet, images: [w5, side]}
  timeline:
  - {at: 600s, scale: {workload: w4, replicas: 18}}
  - {at: 615s, scale: {workload: w1, replicas: 17}}
  - {at: 620s, setImage: {workload: w4}}
  - {at: 635s, setImage: {workload: w1}}
  - {at: 900s, scale: {workload: w0, replicas: 3}}
  - {at: 900s, scale: {workload: w3, replicas: 17}}
  - {at: 900s, scale: {workload: w5, replicas: 7}}
  - {at: 2000s, scale: {workload: w2, replicas: 18}}
  goals:
  - {policy: pace, metric: podReadySeconds.max, op: <=, value: 84s}
