# This team bakes its images into the machine image and pins them by digest. The scale-up of
# monday-morning then needs no pulls, and pacing neither helps nor hurts.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: pre-pull-and-pin, story: a team that bakes and pins its images barely notices}
spec:
  seed: 42
  horizon: 2h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
  egress:
  - {name: nat}
  nodePools:
  - name: general
    nodes: 40
    egress: nat
    zones: [a, b, c]
    podsPerNode: 10
    warm: [agent, shop]
    daemonSets: [agent]
    autoscaler: {type: Karpenter, max: 240}
  images:
  - {name: agent, registry: hub, multiArch: true, layers: [{digest: agent, size: 60Mi}]}
  - {name: shop, registry: hub, multiArch: true, layers: [{digest: shop, size: 120Mi}]}
  workloads:
  - {name: shop, image: shop, replicas: 400, class: serving, startup: {constant: 5s}}
  timeline:
  - {at: 0s, scale: {workload: shop, replicas: 2400}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: none, metric: pulls, op: "==", value: 0}
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: none, metric: makespanSeconds, op: "<=", value: 5m}
  - {policy: pace, metric: makespanSeconds, op: "<=", value: 5m}
