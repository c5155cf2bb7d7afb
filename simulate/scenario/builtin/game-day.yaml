# Every kind of fault occurs in turn, each at the start of a rollout or a scale-up that needs pulls.
# All pods are ready in the end. With Pace, far fewer pulls are throttled.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: game-day, story: "every kind of fault in turn, each during a rollout or a scale-up"}
spec:
  seed: 23
  horizon: 26h
  registries:
  - name: hub
    host: docker.io
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 30, window: 30m}
    - {type: TokenBucket, per: EgressIP, counts: Request, rate: 50/s, burst: 500, headers: false}
    rtt: {lognormal: {p50: 120ms, p99: 600ms}}
    bandwidth: 20Gbps
  - name: quay
    host: quay.io
    limiters:
    - {type: SlidingCounter, per: EgressIP, counts: ManifestGET, limit: 120, window: 1h, headers: false}
    rtt: {exponential: {mean: 80ms}}
  egress:
  - {name: nat-a, bandwidth: 10Gbps, foreign: {perWindow: 4}}
  - {name: nat-b, bandwidth: 10Gbps}
  mirrors:
  - {name: cache, for: [quay], singleFlight: true, bandwidth: 10Gbps, egress: nat-a}
  nodePools:
  - {name: a, nodes: 40, egress: nat-a, zones: [a], nic: 5Gbps, podsPerNode: 10, daemonSets: [agent]}
  - name: b
    nodes: 40
    egress: nat-b
    zones: [b]
    nic: 5Gbps
    podsPerNode: 10
    daemonSets: [agent]
    kubelet: {maxParallelImagePulls: 4}
    autoscaler: {type: ClusterAutoscaler, max: 60}
  images:
  - {name: agent, registry: quay, layers: [{digest: agent, size: 30Mi}]}
  - {name: web, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: web, size: 60Mi}]}
  - {name: nightly, registry: quay, multiArch: true, layers: [{digest: nightly, size: 150Mi}]}
  - {name: v1, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v1, size: 60Mi}]}
  - {name: v2, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v2, size: 60Mi}]}
  - {name: v3, registry: hub, multiArch: true, layers: [{digest: base, size: 40Mi}, {digest: v3, size: 60Mi}]}
  workloads:
  - {name: web, replicas: 200, class: serving, startup: {exponential: {mean: 5s}}}
  - {name: night, kind: Job, image: nightly, replicas: 0, cold: true, class: batch}
  timeline:  # each entry meets the fault of the same hour
  - {at: 1h, setImage: {workload: web, image: v1}}
  - {at: 3h, setImage: {workload: web, image: v2}}
  - {at: 5h, setImage: {workload: web, image: v3}}
  - {at: 7h, setImage: {workload: web}}
  - {at: 9h, setImage: {workload: web}}
  - {at: 11h, setImage: {workload: web}}
  - {at: 13h, setImage: {workload: web}}
  - {at: 15h, setImage: {workload: web}}
  - {at: 17h, setImage: {workload: web}}
  - {at: 19h, setImage: {workload: web}}
  - {at: 21h, scale: {workload: night, replicas: 100}}
  - {at: 22h, scale: {workload: web, replicas: 400}}
  - {at: 24h, setImage: {workload: web}}
  faults:
  - {at: 1h, for: 20m, quota: {registry: hub, limit: 10}}
  - {at: 3h, for: 10m, outage: {registry: hub, mode: "503"}}
  - {at: 5h, for: 5m, outage: {registry: hub, mode: Timeout}}
  - {at: 7h, for: 5m, outage: {registry: hub, mode: Reset}}
  - {at: 9h, for: 20m, outage: {registry: hub, mode: HeadOnly429}}
  - {at: 11h, for: 10m, outage: {registry: hub, mode: Slow, factor: 5}}
  - {at: 13h, for: 30m, natCollapse: {from: nat-b, to: nat-a}}
  - {at: 15h, for: 20m, headerLies: {registry: hub, mode: Offset, by: 30}}
  - {at: 17h, for: 10m, headerLies: {registry: hub, mode: Stuck}}
  - {at: 19h, for: 20m, headerLies: {registry: hub, mode: Missing}}
  - {at: 21h, for: 30m, mirrorLoss: {mirror: cache}}
  - {at: 22h, cachePurge: {pool: b, fraction: 1}}
  - {at: 24h, for: 2m, controllerRestart: {}}
  policies:
  - {name: none, unpaced: {}}
  - {name: pace, pace: {}}
  goals:
  - {policy: pace, metric: unfinishedPods, op: "==", value: 0}
  - {policy: none, metric: unfinishedPods, op: "==", value: 0}
  - {policy: pace, metric: throttledAttempts, op: "<", value: 5000}
  - {policy: none, metric: throttledAttempts, op: ">", value: 5000}
