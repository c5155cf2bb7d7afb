# A change that was meant for one pod updates all of them, so 150 nodes pull the new image at once.
# Half an hour later it is rolled back. The nodes still have the old image, so the rollback does not
# wait for the quota that the mistake has used.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: canary-rolls-the-fleet, story: a canary rolls the whole fleet and is rolled back}
spec:
  seed: 11
  horizon: 6h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}
  egress:
  - {name: nat, bandwidth: 10Gbps}
  nodePools:
  - {name: general, nodes: 150, egress: nat, zones: [a, b, c], nic: 10Gbps, podsPerNode: 8}
  images:
  - {name: web-v1, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v1, size: 60Mi}]}
  - {name: web-v2, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v2, size: 60Mi}]}
  workloads:
  - {name: web, image: web-v1, replicas: 600, startup: {constant: 5s}, strategy: {maxSurge: 25%, maxUnavailable: 0}}
  timeline:
  - {at: 10m, setImage: {workload: web, image: web-v2}}
  - {at: 40m, rollback: {workload: web}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  - {name: pace-canary-3, pace: {policy: {waves: {canary: 3}}}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: none, metric: throttled, op: ">", value: 0}
