# 250 nodes each need one image from a registry that allows 100 pulls in any six hours, as Docker
# Hub does for anonymous users.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: six-hours, story: 250 pulls against 100 in any six hours}
spec:
  seed: 11
  horizon: 24h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 6h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
  egress:
  - {name: nat}
  nodePools:
  - {name: general, nodes: 250, egress: nat, podsPerNode: 1}
  images:
  - {name: app, registry: hub, multiArch: true, layers: [{digest: app, size: 100Mi}]}
  workloads:
  - {name: app, image: app, replicas: 250, cold: true}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: pace, metric: ratioToBound, op: "<=", value: 1.005}
