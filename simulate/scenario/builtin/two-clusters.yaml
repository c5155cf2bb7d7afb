# Two clusters share one account and scale up in the same hour. Together they need more than twice
# the pulls that the account allows, and neither knows what the other has released. If each uses a
# sixth of the remaining quota, minus one, both get equal shares. Alternatively each is capped at
# half, which is strict but wastes the quota that the other does not need.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: two-clusters, story: two clusters pull on one account}
spec:
  seed: 13
  horizon: 24h
  clusters: [blue, green]
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: Account, counts: Pull, limit: 200, window: 1h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
  nodePools:
  - {name: blue, cluster: blue, nodes: 300, zones: [a, b], podsPerNode: 2}
  - {name: green, cluster: green, nodes: 150, zones: [a, b], podsPerNode: 2}
  images:
  - {name: app, registry: hub, multiArch: true, layers: [{digest: app, size: 100Mi}]}
  workloads:
  - {name: blue, cluster: blue, image: app, replicas: 0, cold: true}
  - {name: green, cluster: green, image: app, replicas: 0, cold: true}
  timeline:
  - {at: 1h, scale: {workload: blue, replicas: 600}}
  - {at: 1h, scale: {workload: green, replicas: 300}}
  policies:
  - {name: none, unpaced: {}}
  - {name: shared, pace: {policy: {maxGatedPerNamespace: 1000}, budgets: {hub: {share: {fractionOfRemaining: "0.16", guard: 1}}}}}
  - {name: capped, pace: {policy: {maxGatedPerNamespace: 1000}, budgets: {hub: {share: {maxPerWindow: 100}}}}}
  goals:
  - {policy: shared, metric: throttled, op: "==", value: 0}
  - {policy: shared, metric: unfinishedPods, op: "==", value: 0}
  - {policy: capped, metric: throttled, op: "==", value: 0}
  - {policy: capped, metric: unfinishedPods, op: "==", value: 0}
  - {policy: none, metric: throttled, op: ">", value: 0}
