apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: statefulset-on-cri-o
  story: >-
    Each replacement of a StatefulSet on CRI-O pays for its image, so pre-pulls would take the units of the rollouts that follow.
spec:
  nodePools:
  - {name: p0, nodes: 3, podsPerNode: 30, zones: [a, b, c], daemonSets: [], runtime: {type: CRI-O}}
  - {name: p1, nodes: 3, podsPerNode: 30, zones: [a, b, c], daemonSets: []}
  workloads:
  - {name: w0, kind: Deployment, replicas: 15, nodePools: [p1], namespace: t3, images: [w0], localStorage: false}
  - {name: w9, kind: StatefulSet, replicas: 1, nodePools: [p1], namespace: t3, images: [w9], localStorage: false}
  - {name: w14, kind: Deployment, replicas: 8, nodePools: [p1], namespace: t0, images: [w14], localStorage: false}
  - {name: w15, kind: StatefulSet, replicas: 3, nodePools: [p0], namespace: t3, images: [w15], localStorage: false, imagePullPolicy: Always}
  - {name: w18, kind: CronJob, replicas: 1, nodePools: [p0], namespace: t3, images: [w18], localStorage: false}
  timeline:
  - {at: 4587s, setImage: {workload: w9}}
  - {at: 4600s, setImage: {workload: w15}}
  - {at: 4612s, setImage: {workload: w0}}
  - {at: 4619s, setImage: {workload: w14}}
  seed: 1
  horizon: 108000s
  registries: [{name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 6h, headers: true}]}]
  policies: [{name: none, unpaced: {}}, {name: pace, pace: {policy: {}}}]
