apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: quota-covers-one-release
  story: >-
    The quota just covers a release. Neither spare copies nor pre-pulls for a StatefulSet on CRI-O, whose pods pay again, may use it up.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 51, window: 6h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 8, daemonSets: [], runtime: {type: CRI-O}, nodes: 18}
  workloads:
  - {name: w4, kind: Deployment, namespace: t3, nodePools: [p0], images: [w4], replicas: 3}
  - {name: w6, kind: Deployment, namespace: t1, nodePools: [p0], images: [w6], replicas: 3}
  - {name: w7, kind: Deployment, namespace: t1, nodePools: [p0], images: [w7], replicas: 1}
  - {name: w8, kind: Deployment, namespace: t1, nodePools: [p0], images: [w8], replicas: 1}
  - {name: w9, kind: Deployment, namespace: t0, nodePools: [p0], images: [w9], replicas: 1}
  - {name: w10, kind: Deployment, namespace: t0, nodePools: [p0], images: [w10], replicas: 1}
  - {name: w13, kind: Deployment, namespace: t0, nodePools: [p0], images: [w13], replicas: 15}
  - {name: w16, kind: StatefulSet, namespace: t2, nodePools: [p0], images: [w16], replicas: 16, imagePullPolicy: Always}
  - {name: w17, kind: Deployment, namespace: t1, nodePools: [p0], images: [w17], replicas: 2}
  - {name: w19, kind: Deployment, namespace: t1, nodePools: [p0], images: [w19, proxy], replicas: 3, localStorage: true}
  - {name: w20, kind: CronJob, namespace: t3, nodePools: [p0], images: [w20, proxy], replicas: 1, imagePullPolicy: Always, schedule: 0 * * * *}
  timeline:
  - {at: 904s, setImage: {workload: w4}}
  - {at: 931s, setImage: {workload: w13}}
  - {at: 958s, setImage: {workload: w17}}
  - {at: 985s, setImage: {workload: w19}}
  - {at: 990s, setImage: {workload: w6}}
  - {at: 990s, setImage: {workload: w16}}
