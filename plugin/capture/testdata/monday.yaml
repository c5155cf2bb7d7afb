# A cluster as it was at 2026-09-01T09:00Z: 4 nodes in 2 pools, 3 workloads, 5 images.
# Questions mark values that cannot be read from a cluster.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: monday}
spec:
  horizon: 24h
  registries:
  - name: docker.io
    host: docker.io
    # This host has 2 PullBudgets, and the first is shown. Do pods pull with different accounts?
    # Probed from the registry, with 58 remaining; a simulation starts with a full quota. Registries do not report the type of window.
    limiters:
    - {type: RollingLog, per: EgressIP, counts: Pull, limit: 100, window: 1h}
  - name: ghcr.io
    host: ghcr.io
    limiters: []   # Assumed: no rate limit, because no PullBudget gives one.
  - name: quay.io
    host: quay.io
    limiters: []   # The PullBudget has found no rate limit. Does the registry have one?
  - name: "registry.corp:5000"
    host: "registry.corp:5000"
    limiters:                # as the PullBudget declares it
    - {type: TokenBucket, per: Account, counts: Pull, rate: 0.5/s, burst: 10, headers: false}
  egress:                    # What is the bandwidth, and do other clients pull from the same egress IPs?
  - {name: default, ips: 1}
  - {name: nat-gpu, ips: 1}
  nodePools:
  # Omitted: 1 with taints or cordoned.
  - name: general-m6i.large
    nodes: 3
    egress: default
    zones: [eu-1a, eu-1b]   # nodes are spread evenly
    podsPerNode: 28          # The kubelet's maximum; the fullest node runs 2. How many do CPU and memory allow?
    kubelet: {maxParallelImagePulls: 4, registryPullQPS: 0, registryBurst: 10}
    runtime: {type: containerd, attemptsOn429: 6}   # How fast do its disks unpack, and how fast is its network (nic)?
    daemonSets: ["ghcr.io/acme/agent:3"]
    # If an autoscaler adds nodes, set autoscaler: {type: Karpenter or ClusterAutoscaler, max: N}.
  - name: gpu-m6i.large
    nodes: 1
    egress: nat-gpu
    zones: [eu-1a]   # nodes are spread evenly
    podsPerNode: 28          # The kubelet's maximum; the fullest node runs 2. How many do CPU and memory allow?
    # kubelet: its configuration was not readable; the defaults of Kubernetes are assumed.
    runtime: {type: containerd, attemptsOn429: 6}   # How fast do its disks unpack, and how fast is its network (nic)?
    daemonSets: ["ghcr.io/acme/agent:3"]
    # If an autoscaler adds nodes, set autoscaler: {type: Karpenter or ClusterAutoscaler, max: N}.
  images:                    # Nodes report sizes but not layers, so each image has one layer here. Multi-platform images are assumed.
  - {name: "docker.io/acme/shop:v7", registry: docker.io, multiArch: true, layers: [{digest: "docker.io/acme/shop:v7", size: 91234567B}]}
  - {name: "ghcr.io/acme/agent:3", registry: ghcr.io, multiArch: true, layers: [{digest: "ghcr.io/acme/agent:3", size: 20Mi}]}
  - {name: "ghcr.io/acme/proxy:1", registry: ghcr.io, multiArch: true, layers: [{digest: "ghcr.io/acme/proxy:1", size: 100Mi}]}   # No node lists it: how large is it?
  - {name: "quay.io/acme/db:15", registry: quay.io, multiArch: true, layers: [{digest: "quay.io/acme/db:15", size: 100Mi}]}   # No node lists it: how large is it?
  - {name: "registry.corp:5000/ml/train:latest", registry: "registry.corp:5000", multiArch: true, layers: [{digest: "registry.corp:5000/ml/train:latest", size: 100Mi}]}   # No node lists it: how large is it?
  workloads:                 # How long do pods take to be ready (startup), and to mount volumes (volumeWait)? Do they exit before their grace period ends?
  # Omitted: 1 unscheduled pods.
  - {name: ml/train/job, kind: Job, image: "registry.corp:5000/ml/train:latest", imagePullPolicy: Always, replicas: 1, namespace: ml, nodePools: [gpu-m6i.large]}
  - {name: shop/web, containers: [{name: c0, image: "docker.io/acme/shop:v7"}, {name: c1, image: "ghcr.io/acme/proxy:1"}], replicas: 4, namespace: shop, strategy: {maxSurge: "50%", maxUnavailable: 0}}
  - {name: shop/web/statefulset, kind: StatefulSet, image: "quay.io/acme/db:15", replicas: 1, namespace: shop, class: serving}
  # Add the events to test, such as {at: 1m, scale: {workload: NAME, replicas: 100}}, or import again with --grow-by 2.
  timeline: []
  policies:
  - {name: none, unpaced: {}}
  - name: pace
    # The oldest PacePolicy, without its label selectors. It is enforced here whatever its mode is.
    pace:
      policy: {"maxHold":"1h0m0s","placement":{},"nodes":{},"weights":[{"namespace":"shop","weight":3}]}
      budgets:
        docker.io: {"registry":"docker.io","mirrors":["mirror.corp"]}
        quay.io: {"registry":"quay.io"}
        "registry.corp:5000": {"registry":"registry.corp:5000","identity":"Credentials","credentials":{"secretName":"corp-login"},"limit":{"source":"Fixed","rate":"500m","burst":10}}
  goals:
  - {policy: pace, metric: throttled, op: "==", value: 0}
