# Each field of a scenario occurs here. Names that other fields refer to begin with "my-".
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: every-field, story: Everything happens.}
spec:
  seed: 1
  replications: 2
  horizon: 6h
  start: "08:00"
  cluster: {createQPS: 20, createBurst: 30, bindQPS: 50, bindBurst: 100}
  clusters: [my-cluster]
  registries:
  - name: my-hub
    host: docker.io
    bandwidth: 1Gbps
    knee: {pulls: 10, floor: 100Mbps}
    failures: {fraction: 0.1, status: Reset}
    rtt: {lognormal: {p50: 50ms, p99: 1s}}
    limiters:
    - {type: FixedWindow, per: EgressIP, counts: Pull, limit: 100, window: 1h, phase: 5m, countsDenied: true, headers: true, headWhenEmpty: Deny, status: Reset}
    - {type: TokenBucket, rate: 10/s, burst: 10}
    - {type: RollingLog, limit: 100, window: 1h, spent: 10, spentFor: 5m}
  egress:
  - {name: my-nat, ips: 2, bandwidth: 10Gbps, foreign: {perWindow: 10}}
  - {name: my-other-nat, foreign: {per: 1, every: 10m}}
  mirrors:
  - {name: my-cache, for: [my-hub], peers: false, singleFlight: true, warm: [my-image], bandwidth: 10Gbps, egress: my-nat, rtt: {constant: 1ms}}
  nodePools:
  - name: my-pool
    cluster: my-cluster
    nodes: 10
    egress: my-nat
    zones: [a, b]
    labels: {karpenter.sh/capacity-type: [spot, on-demand], team: shop}
    nic: 10Gbps
    podsPerNode: 30
    cold: false
    warm: [my-image]
    daemonSets: [my-image]
    kubelet: {provider: EKS, serializeImagePulls: false, maxParallelImagePulls: 5, registryPullQPS: 5, registryBurst: 10}
    runtime:
      {type: containerd, attemptsOn429: 2, maxConcurrentDownloads: 3, unpack: 100MBps, disk: 200MBps, sandbox: {uniform: {min: 1s, max: 2s}}, start: {exponential: {mean: 1s}}}
    autoscaler: {type: Karpenter, max: 20, boot: {constant: 1m}, batchIdle: 1s, batchMax: 10s}
  - {name: spare, cluster: my-cluster, egress: my-nat, autoscaler: {type: ClusterAutoscaler, max: 2, scanInterval: 10s, ignoresGatedPods: true, statusUnavailable: true}}
  images:
  - {name: my-image, registry: my-hub, multiArch: true, exempt: false, layers: [{digest: base, size: 30Mi}]}
  - {name: tool, count: 2, registry: my-hub}
  workloads:
  - name: my-api
    cluster: my-cluster
    kind: Rollout
    containers: [{name: app, image: my-image, imagePullPolicy: Always}]
    initContainers:
    - {name: migrate, image: my-image, imagePullPolicy: Always, runs: {constant: 5s}}
    - {name: proxy, image: my-image, restartPolicy: Always}
    replicas: 4
    class: rollout
    namespace: shop
    cold: false
    startup: {constant: 5s}
    volumeWait: {constant: 5s}
    localStorage: true
    doNotDisrupt: true
    neverPack: true
    persistentStorage: true
    terminationGracePeriod: 30s
    podDisruptionBudget: {minAvailable: 1}
    strategy: {type: RollingUpdate, maxSurge: 25%, maxUnavailable: 1}
    trafficRouting: {}
    steps:
    - gate: {interval: 10s}
    - setWeight: 20
    - setCanaryScale: {replicas: 1}
    - setCanaryScale: {weight: 10}
    - setCanaryScale: {matchTrafficWeight: true}
    - pause: {duration: 1m}
    nodePools: [my-pool]
    nodeSelector: {team: shop}
    priority: 100
    topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway}]
    podAntiAffinity: [{topologyKey: kubernetes.io/hostname, preferred: true}]
  - {name: web, count: 2, cluster: my-cluster, image: my-image, imagePullPolicy: Always, podDisruptionBudget: {maxUnavailable: 1}}
  - {name: batch, cluster: my-cluster, images: [my-image]}
  - {name: db, cluster: my-cluster, kind: StatefulSet, image: my-image, podManagementPolicy: Parallel, pullFirst: Never, pullFirstReason: OnDelete}
  - {name: report, cluster: my-cluster, kind: CronJob, image: my-image, schedule: "0 * * * *", concurrencyPolicy: Forbid, deadline: 10m, runs: {constant: 5s}}
  timeline:
  - {at: 1m, scale: {workload: my-api, replicas: 6}}
  - {at: 2m, prePull: {workload: my-api, container: app, image: my-image, nodes: 2, keep: true}}
  - {at: 3m, setImage: {workload: my-api, container: app, image: my-image}}
  - {at: 3m, setImage: {workload: my-api, allContainers: true}}
  - {at: 4m, rollback: {workload: my-api}}
  - {at: 5m, over: 30s, addNodes: {pool: my-pool, count: 2}}
  - {at: 6m, removeNodes: {pool: my-pool, count: 1}}
  - {at: 7m, replaceNodes: {pool: my-pool, nodes: 50%, step: 2, every: 1m, lostFirst: true}}
  faults:
  - {at: 1m, for: 5m, quota: {registry: my-hub, limiter: 0, limit: 10}}
  - {at: 1m, outage: {registry: my-hub, mode: Slow, factor: 10}}
  - {at: 1m, for: 1m, imageFailure: {image: my-image, mode: Denied}}
  - {at: 1m, mirrorLoss: {mirror: my-cache}}
  - {at: 1m, natCollapse: {from: [my-other-nat], to: my-nat}}
  - {at: 1m, cachePurge: {pool: my-pool, fraction: 0.5}}
  - {at: 1m, headerLies: {registry: my-hub, mode: Offset, by: 10}}
  - {at: 1m, controllerRestart: {}}
  policies:
  - {name: alone, unpaced: {}}
  - {name: fixed, fixedParallelism: {nodes: 2}}
  - {name: static, staticRate: {rate: 1/m, burst: 2}}
  - {name: my-policy, pace: {policy: {mode: Enforce}, budgets: {my-hub: {registry: docker.io}}}}
  goals:
  - {policy: my-policy, metric: throttled, op: "<=", value: 0}
  assumptions:
  - {code: UnrenderedCharts, weight: NotCounted, message: One chart is not counted., objects: [HelmRelease/web], action: Render it., command: helm template web}
  options:
  - {name: sooner, horizon: 3h}
