apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata:
  name: zone-rule-with-two-pulls
  story: >-
    Two pulls are left for a rollout over three zones. Old pods keep the third zone's count up, so the other two zones can be replaced.
spec:
  seed: 1
  horizon: 108000s
  registries:
  - {name: hub, host: docker.io, rtt: {constant: 30ms}, limiters: [{type: RollingLog, limit: 10, window: 6h, headers: true}]}
  nodePools:
  - {name: p0, zones: [a, b, c], podsPerNode: 30, daemonSets: [], nodes: 3}
  - {name: p1, zones: [a, b, c], podsPerNode: 30, daemonSets: [], nodes: 3}
  workloads:
  - {name: w0, kind: Deployment, namespace: t3, nodePools: [p1], images: [w0], replicas: 15, topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}
  - {name: w5, kind: Deployment, namespace: t2, nodePools: [p1], images: [w5], replicas: 2}
  - {name: w6, kind: Deployment, namespace: t2, nodePools: [p1], images: [w6], replicas: 2}
  - {name: w9, kind: StatefulSet, namespace: t3, nodePools: [p1], images: [w9], replicas: 1}
  - {name: w15, kind: StatefulSet, namespace: t3, nodePools: [p0], images: [w15], replicas: 3}
  - {name: w18, kind: CronJob, namespace: t3, nodePools: [p0], images: [w18], replicas: 1, schedule: 0 * * * *}
  timeline:
  - {at: 4505s, setImage: {workload: w5}}
  - {at: 4519s, setImage: {workload: w6}}
  - {at: 4587s, setImage: {workload: w9}}
  - {at: 4600s, setImage: {workload: w15}}
  - {at: 4612s, setImage: {workload: w0}}
