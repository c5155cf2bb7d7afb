# A cluster as it was at 2026-09-01T09:00Z: 4 nodes in 2 pools, 3 workloads, 5 images.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: monday}
spec:
  # Every result shows these. Remove an entry when you have corrected the scenario.
  assumptions:
  - code: KnownRateLimits
    weight: LeftOut
    message: "No rate limit is assumed for 1 registry host, although one is published that a cluster can reach."
    objects: [quay.io]
    action: "Declare the limit in a PullBudget or in the scenario's `limiters`. docs/registries.md lists known limits."
  - code: PullBudgetSettings
    weight: LeftOut
    message: "One PullBudget stands for all pulls from its registry, and the verdict leaves out 3 settings."
    objects: ["docker.io: other PullBudgets", "docker.io: mirrors", "quay.io: egress"]
    action: "Use --mirror for a cache, or edit the scenario's `limiters`, `egress` and `mirrors`."
  - code: PlacementSettings
    weight: LeftOut
    message: "The scenario leaves out priorityClassName of 1 workload, whose pods may run on other nodes or start in another order."
    objects: ["shop/web/statefulset: priorityClassName"]
    action: "Set `nodePools`, `nodeSelector` and `priority` in the scenario."
  - code: TaintedNodes
    weight: LeftOut
    message: "The scenario leaves out 1 tainted or cordoned node, and the pods there."
    objects: [master-1]
    action: "Add such nodes to the scenario's `nodePools`, and their pods to `workloads`."
  - code: UnscheduledPods
    weight: LeftOut
    message: "The scenario leaves out the unscheduled pods of 1 workload."
    objects: [shop/web]
  - code: EgressIP
    weight: Assumed
    message: "The nodes are assumed to share one egress IP, as behind a NAT gateway."
    action: "Set `ips` in the scenario's `egress`, and `foreign` if other clients pull from there too."
  - code: NoRateLimit
    weight: Assumed
    message: "No rate limit is assumed for 1 registry host, because no PullBudget gives one."
    objects: [ghcr.io]
    action: "Declare the limit in a PullBudget or in the scenario's `limiters`. docs/registries.md lists known limits."
  - code: ProbedRateLimits
    weight: Assumed
    message: "The probed rate limit of 1 registry host is assumed to be a rolling window, with a full quota at the start."
    objects: [docker.io]
  - code: ExemptImages
    weight: Assumed
    message: "The pulls of 1 image may be overestimated, because Docker Hub exempts the images of some publishers from its rate limit."
    objects: ["docker.io/acme/shop:v7"]
    action: "Set `exempt: true` for such an image in the scenario's `images`."
  - code: ImageSize
    weight: Assumed
    message: "An image size of 100 MB is assumed for 3 images."
    objects: ["ghcr.io/acme/proxy:1", "quay.io/acme/db:15", "registry.corp:5000/ml/train:latest"]
    action: "Give the real sizes in the scenario's `images`."
  - code: Network
    weight: Assumed
    message: "The assumed bandwidth is 10Gbps for a shared egress IP and 5Gbps for a node. A round trip takes 100 ms, and a node unpacks 100MBps."
    action: "Set `bandwidth`, `nic`, `rtt` and `unpack` in the scenario."
  - code: ImageLayers
    weight: Assumed
    message: "Nodes report no layers, so each image is assumed to have one layer of its own, and to serve several platforms."
  - code: KubeletDefaults
    weight: Assumed
    message: "The kubelet configuration of 1 pool was not readable, so the defaults of Kubernetes or of the provider are assumed."
    objects: [gpu-m6i.large]
    action: "Set `kubelet` in the scenario's `nodePools`."
  - code: Startup
    weight: Assumed
    message: "A pod is assumed to be ready 5 seconds after its containers start, to wait for no volume, and to exit at once, whatever its grace period. Init containers that were not seen to run exit at once."
    action: "Set `startup`, `volumeWait`, `terminationGracePeriod` and `runs` in the scenario."
  - code: NodeAutoscaler
    weight: Assumed
    message: "Nodes are spread evenly over their zones, and no autoscaler adds any for pods that do not fit."
    action: "Set `autoscaler: {type: Karpenter or ClusterAutoscaler, max: N}` in the scenario's `nodePools`."
  - code: NodeCapacity
    weight: Assumed
    message: "CPU and memory are assumed to suffice for as many pods as a kubelet allows."
    action: "Set `podsPerNode` in the scenario. With more capacity, Pace can put more pods on nodes that have their images."
  - code: PacePolicy
    weight: Assumed
    message: "The run with Pace enforces the first PacePolicy for all pods, whatever its mode and its selectors are."
  horizon: 24h
  registries:
  - name: docker.io
    host: docker.io
    rtt: {constant: 100ms}
    limiters: [{type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}]
  - name: ghcr.io
    host: ghcr.io
    rtt: {constant: 100ms}
    limiters: []
  - name: quay.io
    host: quay.io
    rtt: {constant: 100ms}
    limiters: []
  - name: "registry.corp:5000"
    host: "registry.corp:5000"
    rtt: {constant: 100ms}
    limiters: [{type: TokenBucket, per: Account, counts: Pull, rate: 0.5/s, burst: 10, headers: false}]
  egress:
  - {name: default, ips: 1}
  - {name: nat-gpu, ips: 1}
  nodePools:
  - name: general-m6i.large
    nodes: 3
    egress: default
    zones: [eu-1a, eu-1b]
    podsPerNode: 28 # The fullest node runs 2.
    kubelet: {maxParallelImagePulls: 4, registryPullQPS: 0, registryBurst: 10}
    runtime: {type: containerd, attemptsOn429: 6}
    daemonSets: ["ghcr.io/acme/agent:3"]
  - name: gpu-m6i.large
    nodes: 1
    egress: nat-gpu
    zones: [eu-1a]
    podsPerNode: 28 # The fullest node runs 2.
    runtime: {type: containerd, attemptsOn429: 6}
    daemonSets: ["ghcr.io/acme/agent:3"]
  images:
  - {name: "docker.io/acme/shop:v7", registry: docker.io, multiArch: true, layers: [{digest: "docker.io/acme/shop:v7", size: 91234567B}]}
  - {name: "ghcr.io/acme/agent:3", registry: ghcr.io, multiArch: true, layers: [{digest: "ghcr.io/acme/agent:3", size: 20Mi}]}
  - {name: "ghcr.io/acme/proxy:1", registry: ghcr.io, multiArch: true, layers: [{digest: "ghcr.io/acme/proxy:1", size: 100Mi}]}
  - {name: "quay.io/acme/db:15", registry: quay.io, multiArch: true, layers: [{digest: "quay.io/acme/db:15", size: 100Mi}]}
  - {name: "registry.corp:5000/ml/train:latest", registry: "registry.corp:5000", multiArch: true, layers: [{digest: "registry.corp:5000/ml/train:latest", size: 100Mi}]}
  workloads:
  - {name: ml/train/job, kind: Job, image: "registry.corp:5000/ml/train:latest", imagePullPolicy: Always, replicas: 1, namespace: ml, nodePools: [gpu-m6i.large]}
  - {name: shop/web, containers: [{name: c0, image: "docker.io/acme/shop:v7"}, {name: c1, image: "ghcr.io/acme/proxy:1"}], replicas: 4, namespace: shop, strategy: {maxSurge: "50%", maxUnavailable: 0}}
  - {name: shop/web/statefulset, kind: StatefulSet, image: "quay.io/acme/db:15", replicas: 1, namespace: shop, class: serving}
  # Add the events to test, such as {at: 1m, scale: {workload: NAME, replicas: 100}}, or import again with --grow-by 2.
  timeline: []
  policies:
  - name: none
    unpaced: {}
  - name: pace
    pace:
      policy: {"maxHold": "1h0m0s", "pullFirst": {"rollouts": "Never"}, "nodes": {}, "weights": [{"namespace": "shop", "weight": 3}]}
      budgets:
        docker.io: {"registry": "docker.io", "mirrors": ["mirror.corp"]}
        quay.io: {"registry": "quay.io"}
        "registry.corp:5000": {"registry": "registry.corp:5000", "identity": "Credentials", "credentials": {"secretName": "corp-login"}, "limit": {"source": "Fixed", "rate": "500m", "burst": 10}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
