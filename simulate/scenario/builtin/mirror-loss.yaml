# A mirror serves almost every pull, so the rate limit of the registry behind it goes unnoticed. The
# mirror is down for half an hour at the peak of a scale-up, and every pull falls back to an account
# that allows 100 pulls per hour.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: mirror-loss, story: a pull-through cache goes away at the peak}
spec:
  seed: 9
  horizon: 6h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
  egress:
  - {name: nat, bandwidth: 10Gbps}
  mirrors:
  - {name: cache, for: [hub], singleFlight: true, warm: [app], bandwidth: 10Gbps, egress: nat}
  nodePools:
  - {name: general, nodes: 300, egress: nat, zones: [a, b, c], nic: 5Gbps, podsPerNode: 10}
  images:
  - {name: app, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: app, size: 100Mi}]}
  workloads:
  - {name: app, image: app, replicas: 0, cold: true, class: serving}
  timeline:
  - {at: 0s, scale: {workload: app, replicas: 150}}
  - {at: 30m, scale: {workload: app, replicas: 600}}
  faults:
  - {at: 30m, for: 30m, mirrorLoss: {mirror: cache}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {budgets: {hub: {mirrors: [cache.example.com]}}}}
  goals:
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: none, metric: throttled, op: ">", value: 4000}
  - {policy: pace, metric: throttled, op: "<", value: 2000}
