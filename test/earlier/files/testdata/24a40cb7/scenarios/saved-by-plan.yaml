# From manifests: 2 workloads with 2 images.
apiVersion: pullpace.dev/v1alpha1
kind: Scenario
metadata: {name: imported}
spec:
  # Every result shows these. Remove an entry when you have corrected the scenario.
  assumptions:
  - code: CapacitySettings
    weight: LeftOut
    message: "The scenario leaves out resources of 1 workload, because all simulated pods have the same size."
    objects: ["api: containers.resources"]
    action: "Set `podsPerNode` in the scenario."
  - code: AnonymousPulls
    weight: Assumed
    message: "Pulls from Docker Hub are assumed to be anonymous, with a full quota that no other client uses."
    action: "If your nodes or pods have credentials, use --login or --login=paid."
  - code: Growth
    weight: Assumed
    message: "New nodes join at once and without images. Deployments and Rollouts grow by the same factor, and other services keep their size."
    action: "Edit the scenario's `timeline`."
  - code: EgressIP
    weight: Assumed
    message: "The nodes are assumed to share one egress IP, as behind a NAT gateway."
    action: "Set `ips` in the scenario's `egress`, and `foreign` if other clients pull from there too."
  - code: OtherDaemonSets
    weight: Assumed
    message: "The cluster is assumed to have only the DaemonSets that are counted."
    action: "Add the manifests of your CNI, logging and monitoring agents with another -f, or omit -f and --nodes to read the live cluster."
  - code: PublishedRateLimit
    weight: Assumed
    message: "The rate limit of 100 pulls per hour per egress IP (from its headers, 2026-11; https://docs.docker.com/docker-hub/usage/pulls/ says 6 hours, 2026-12) is assumed for 1 registry host."
    objects: [docker.io]
    action: "If yours differs, declare it in a PullBudget. docs/reference/registries.md says when it does."
  - code: ExemptImages
    weight: Assumed
    message: "The pulls of 2 images may be overestimated, because Docker Hub exempts the images of some publishers from its rate limit."
    objects: ["docker.io/acme/agent:1", "docker.io/acme/api:1"]
    action: "Set `exempt: true` for such an image in the scenario's `images`."
  - code: ImageSize
    weight: Assumed
    message: "An image size of 100 MB is assumed for 2 images."
    objects: ["docker.io/acme/agent:1", "docker.io/acme/api:1"]
    action: "Give the real sizes in the scenario's `images`."
  - code: Network
    weight: Assumed
    message: "The assumed bandwidth is 10Gbps for a shared egress IP and 5Gbps for a node. A round trip takes 100 ms, and a node unpacks 100MBps."
    action: "Set `bandwidth`, `nic`, `rtt` and `unpack` in the scenario."
  - code: Nodes
    weight: Assumed
    message: "The nodes are assumed to be alike, in 3 zones, and to pull one image at a time. The services of the manifests already run there."
    action: "Edit the scenario's `nodePools`, or omit -f and --nodes to read the live cluster."
  - code: Startup
    weight: Assumed
    message: "A pod is assumed to be ready 5 seconds after its containers start, to wait for no volume, and to exit at once, whatever its grace period. Init containers that were not seen to run exit at once."
    action: "Set `startup`, `volumeWait`, `terminationGracePeriod` and `runs` in the scenario."
  - code: NodeCapacity
    weight: Assumed
    message: "The cluster is assumed to grow because its nodes are nearly full, so a node takes only one pod more than its share."
    action: "Set `podsPerNode` in the scenario. With more capacity, Pace can put more pods on nodes that have their images."
  horizon: 24h
  registries:
  - name: docker.io
    host: docker.io
    rtt: {constant: 100ms}
    limiters: [{type: RollingLog, limit: 100, window: 1h}]
  egress:
  - {name: default, ips: 1}
  nodePools:
  - name: nodes
    nodes: 4
    zones: [a, b, c]
    podsPerNode: 3
    daemonSets: []
  images:
  - {name: "docker.io/acme/agent:1", registry: docker.io, layers: [{digest: "docker.io/acme/agent:1", size: 100MB}]}
  - {name: "docker.io/acme/api:1", registry: docker.io, layers: [{digest: "docker.io/acme/api:1", size: 100MB}]}
  workloads:
  - {name: agent, kind: DaemonSet, image: "docker.io/acme/agent:1", namespace: shop}
  - {name: api, image: "docker.io/acme/api:1", replicas: 6, namespace: shop}
  # The cluster grows from 4 to 8 nodes.
  timeline:
  - {at: 0s, addNodes: {pool: nodes, count: 4}}
  - {at: 0s, scale: {workload: api, replicas: 12}}
