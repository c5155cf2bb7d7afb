# 190 nodes start behind one egress IP, and five minutes later both services scale up sixfold. The
# DaemonSets come from a registry without a rate limit. The services come from one that allows 100
# pulls per hour, and each new node needs one or two of their images. Limiting the parallel pulls
# saves throttled pulls, but no time. Pace starts the serving pods first, and needs fewer pulls
# because it fills each node with pods of one service.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: monday-morning, story: 40 nodes become 230 behind one NAT}
spec:
  seed: 42
  horizon: 12h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
  - name: k8s
    host: registry.k8s.io
    rtt: {lognormal: {p50: 60ms, p99: 300ms}}
  egress:
  - {name: nat, ips: 1, bandwidth: 10Gbps}
  nodePools:
  - name: general
    nodes: 40
    egress: nat
    zones: [a, b, c]
    nic: 10Gbps
    podsPerNode: 5
    daemonSets: [cni, logs, metrics]
  images:
  - {name: cni, registry: k8s, multiArch: true, layers: [{digest: cni, size: 60Mi}]}
  - {name: logs, registry: k8s, multiArch: true, layers: [{digest: base, size: 30Mi}, {digest: logs, size: 25Mi}]}
  - {name: metrics, registry: k8s, multiArch: true, layers: [{digest: metrics, size: 12Mi}]}
  - {name: shop, registry: hub, multiArch: true, layers: [{digest: base, size: 30Mi}, {digest: shop, size: 90Mi}]}
  - {name: search, registry: hub, multiArch: true, layers: [{digest: base, size: 30Mi}, {digest: search, size: 140Mi}]}
  workloads:
  - {name: shop, image: shop, replicas: 100, class: serving, namespace: shop, startup: {constant: 5s}}
  - {name: search, image: search, replicas: 100, namespace: search, startup: {constant: 10s}}
  timeline:
  - {at: 0s, addNodes: {pool: general, count: 190}}
  - {at: 5m, scale: {workload: shop, replicas: 575}}
  - {at: 5m, scale: {workload: search, replicas: 575}}
  policies:
  - {name: none, unpaced: {}}
  - {name: parallel-10, fixedParallelism: {nodes: 10}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: none, metric: throttled, op: ">", value: 1000}
