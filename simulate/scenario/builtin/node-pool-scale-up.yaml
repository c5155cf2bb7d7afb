# A service grows to more than three times its size, and Karpenter adds 45 nodes. Each pulls three
# DaemonSet images and two service images, which makes 225 pulls from a registry that allows 75 per
# hour. Without pacing, all nodes start at once and are throttled. Pace asks for nodes only as fast
# as the quota covers their images. With node waves, it also holds each new node until there is
# quota for its DaemonSets.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: node-pool-scale-up, story: nodes join no faster than the quota allows}
spec:
  seed: 11
  horizon: 24h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 75, window: 1h}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
    bandwidth: 10Gbps
  egress:
  - {name: nat, bandwidth: 10Gbps}
  nodePools:
  - name: general
    nodes: 20
    egress: nat
    zones: [a, b, c]
    nic: 5Gbps
    podsPerNode: 10
    daemonSets: [cni, logs, metrics]
    autoscaler: {type: Karpenter, max: 100, boot: {lognormal: {p50: 45s, p99: 110s}}}
  images:
  - {name: cni, registry: hub, multiArch: true, layers: [{digest: cni, size: 60Mi}]}
  - {name: logs, registry: hub, multiArch: true, layers: [{digest: logs, size: 40Mi}]}
  - {name: metrics, registry: hub, multiArch: true, layers: [{digest: metrics, size: 20Mi}]}
  - {name: app, registry: hub, multiArch: true, layers: [{digest: base, size: 30Mi}, {digest: app, size: 90Mi}]}
  - {name: proxy, registry: hub, multiArch: true, layers: [{digest: proxy, size: 50Mi}]}
  workloads:
  - {name: web, images: [proxy, app], replicas: 200, class: serving, namespace: shop, startup: {constant: 5s}}
  timeline:
  - {at: 1m, scale: {workload: web, replicas: 650}}
  policies:
  - {name: none, unpaced: {}}
  - {name: nodes, pace: {policy: {nodes: {hold: true}}}}
  - {name: pods, pace: {}}  # without node waves
  goals:
  - {policy: none, metric: throttled, op: ">", value: 0}
  - {policy: nodes, metric: throttled, op: "==", value: 0}
  - {policy: nodes, metric: unfinishedPods, op: "==", value: 0}
  - {policy: nodes, metric: ratioToBound, op: "<=", value: 1.10}
