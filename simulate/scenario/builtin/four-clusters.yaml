# Four independent clusters roll out at once on one account, and one of them needs eight times as
# many pulls as each of the others. Each cluster uses a tenth of the remaining quota, minus three.
# All therefore get equal shares while all need quota, and the large cluster gets what the small
# ones leave.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: four-clusters, story: four independent clusters share one account}
spec:
  seed: 17
  horizon: 48h
  clusters: [north, east, south, west]
  cluster: {createQPS: 0, bindQPS: 0}
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: Account, counts: Pull, limit: 200, window: 6h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
  nodePools:
  - {name: north, cluster: north, nodes: 800, podsPerNode: 1}
  - {name: east, cluster: east, nodes: 100, podsPerNode: 1}
  - {name: south, cluster: south, nodes: 100, podsPerNode: 1}
  - {name: west, cluster: west, nodes: 100, podsPerNode: 1}
  images:
  - {name: app, registry: hub, layers: [{digest: app, size: 100Mi}]}
  workloads:
  - {name: north, cluster: north, image: app, replicas: 800, cold: true}
  - {name: east, cluster: east, image: app, replicas: 100, cold: true}
  - {name: south, cluster: south, image: app, replicas: 100, cold: true}
  - {name: west, cluster: west, image: app, replicas: 100, cold: true}
  policies:
  - {name: none, unpaced: {}}
  - {name: shared, pace: {policy: {maxHold: 48h, maxGatedPerNamespace: 1000}, budgets: {hub: {probe: {interval: 30s}, reserve: {percent: 0}, share: {fractionOfRemaining: "0.1", guard: 3}}}}}
  goals:
  - {policy: shared, metric: throttled, op: "==", value: 0}
  - {policy: shared, metric: unfinishedPods, op: "==", value: 0}
  - {policy: shared, metric: ratioToBound, op: "<=", value: 1.02}
  - {policy: none, metric: throttled, op: ">", value: 10000}
