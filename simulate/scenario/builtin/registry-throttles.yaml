# Just before a scale-up, the registry lowers its rate limit to a tenth for an hour, and reports
# that only in its headers. Pace reads the headers, fills the few nodes that can pull, and holds the
# other pods. A fixed rate that suits the usual limit is throttled, and so is a cluster without
# pacing.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: registry-throttles, story: a registry lowers its limit to a tenth for an hour}
spec:
  seed: 5
  horizon: 8h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 60, window: 30m}
    rtt: {lognormal: {p50: 100ms, p99: 500ms}}
  egress:
  - {name: nat}
  nodePools:
  - {name: general, nodes: 200, egress: nat, zones: [a, b, c], podsPerNode: 10}
  images:
  - {name: app, registry: hub, multiArch: true, layers: [{digest: app, size: 120Mi}]}
  workloads:
  - {name: app, image: app, replicas: 0, cold: true, class: serving}
  timeline:
  - {at: 10m, scale: {workload: app, replicas: 400}}
  faults:
  - {at: 5m, for: 1h, quota: {registry: hub, limit: 6}}
  policies:
  - {name: none, unpaced: {}}
  - {name: rate-120-an-hour, staticRate: {rate: 120/h, burst: 60}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: rate-120-an-hour, metric: throttled, op: ">", value: 0}
