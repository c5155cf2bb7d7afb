# Argo CD and `helm template` cannot read the cluster, so with them a value that you leave out has the default of a new installation.

# The spec of the PacePolicy "default". It takes every field of that resource, such as maxHold or namespaceSelector.
policy:
  # Shadow only reports which pods would wait, and Enforce makes them wait. Each upgrade applies this value.
  # If it is empty, the chart has no PacePolicy, and Pace does nothing until you create one.
  mode: ""
  pullFirst:
    # When Pace keeps the old pod of a StatefulSet, a DaemonSet or a Recreate Deployment until the new images are pulled:
    # Never, WhenAtRisk or Always. If it is empty, a new PacePolicy has Always, and an existing one keeps its setting.
    rollouts: ""
    # When Pace holds the evictions of a drain until another node has the images: Never, WhenAtRisk or Always.
    # drains: Never
    # The longest time that Pace delays the drain of one node.
    # maxDrainHold: 10m
    # Turn off everything else: no new pod waits for quota, no workload is edited, and nothing is packed.
    # only: false
    # The operators whose rollouts of OnDelete StatefulSets are held.
    # operators: {serviceAccounts: [{namespace: mimir, name: rollout-operator}]}
  # Check once a day from the nodes whether private images can still be pulled, with short-lived pods that run nothing.
  # audit: {fromNodes: true}

# The controller's image, as a full reference. It may come from a registry that Pace paces. While that registry
# throttles, however, Pace cannot start on a node that lacks the image.
image: ""
# The registry and path of a copy of the released image. It is ignored if image is set.
imageRegistry: ""
# Pull secrets in pullpace-system for that image, such as [{name: corp}].
imagePullSecrets: []

# How the controller reaches registries.
egress:
  # An HTTP proxy, as http://host:port.
  httpsProxy: ""
  # Hosts, domains and CIDRs that bypass the proxy, separated by commas.
  noProxy: ""
  # A CA bundle for registries, in PEM format.
  authorities: ""

# With false, Pace only pulls first, and lacks the webhooks and permissions that this does not use. In an existing installation,
# first set policy.pullFirst.only, and wait until no Deployment or node is held.
pacing: true
# The permission to evict pods. Pace replaces pods whose pull was throttled, and never evicts a running pod.
evictions: true
# The permission to create and delete pods that pre-pull images. With both evictions and prePulls, the failsafe may
# also delete a gated pod whose release is rejected.
prePulls: true
# The permission to list Services and PodDisruptionBudgets, so that a pre-pull pod can have the labels that an admission policy
# demands. With null, a new installation has it, and an upgrade leaves it as it is.
selectors: null
# The permission to create a PullBudget for each registry that pods pull from. With null, a new installation has
# it, and an upgrade leaves it as it is.
registries: null
# The permission to taint new nodes until the quota covers their DaemonSets. It also sets nodes.hold in the policy.
# Node holds apply to all nodes, whichever namespaces are opted in.
# With cluster-autoscaler, first pass it --startup-taint=pullpace.dev/held.
nodeWaves: false
# The permission to add a disruption budget to Karpenter's NodePools, without node holds. It also sets nodes.pauseDisruption
# in the policy. Set policy.nodes.pauseDisruption to false before you turn this off, so that Pace removes its budgets.
pauseDisruption: false
# The permission to pull first for DaemonSets in kube-system. The namespace must also be opted in, and each DaemonSet needs the
# annotation pullpace.dev/pull-first=Always. Pace does nothing else there.
pullFirstKubeSystem: false
# The ClusterAnalysisTemplates with which Argo Rollouts asks Pace, and the permission to update the status of Rollouts.
# They need the CRDs of Argo Rollouts 1.8 or later.
argoRollouts: false
# The size of the in-memory trace of the controller's decisions, such as 64Mi. If it is empty, there is no trace.
trace: ""

# The admission webhook, which the controller serves.
webhook:
  # The container port that the API server connects to.
  port: 10250
  # Run the controller in the node's network, if the control plane cannot reach pod IPs (EKS with a custom CNI). This
  # needs a port other than 10250, which is the kubelet's, and sets the namespace's Pod Security level to privileged.
  hostNetwork: false

# Settings of the two Deployments. Both take:
#   replicas: 3
#   verbosity: 2          # the log level; at 2 the controller logs each hold and release
#   resources: {}         # the requests and limits of the container
#   podLabels: {}
#   podAnnotations: {}
#   pod: {}               # any field of the pod spec, such as nodeSelector, tolerations or affinity
#   ports: {metrics: 8080, health: 8081}   # the controller also has gate: 8083
controller: {}
failsafe: {}

# The controller's /metrics names namespaces and workloads, so it needs HTTPS and a token with the ClusterRole pace-metrics.
metrics:
  # RBAC subjects that get this role, such as [{kind: ServiceAccount, name: prometheus, namespace: monitoring}].
  readers: []
  # A Secret in pullpace-system whose key "token" authenticates a reader. If it is empty, the PodMonitor gets an account of its own.
  tokenSecret: ""

rbac:
  # RBAC subjects that may read PullBudgets and PacePolicies, which name the workloads, images and Secrets of all namespaces.
  # Users with the role view in the whole cluster may do so anyway.
  viewers: null

monitoring:
  # PodMonitors for the controller and the failsafe. They need the CRDs of the Prometheus Operator.
  podMonitors: false
  # A PrometheusRule with Pace's alerts. It needs the same CRDs.
  rules: false
  # A ConfigMap with the Grafana dashboard, labelled for Grafana's sidecar.
  dashboard: false
  # Labels for these objects, such as {release: kube-prometheus-stack}.
  labels: {}

# A NetworkPolicy for the controller and the failsafe. It allows ingress only to the three ports below.
networkPolicy:
  enabled: false
  # The peers that may connect to each port, as in the field "from" of a NetworkPolicy. An empty list allows all.
  webhookFrom: [] # the API server
  metricsFrom: [] # Prometheus
  gateFrom: [] # the controller of Argo Rollouts
  # Egress rules, which must allow DNS, the API server and the registries. An empty list does not restrict egress.
  egress: []

namespace:
  # Create and label pullpace-system. If it is false, the namespace must exist with the label pullpace.dev/pace=proof.
  create: true

crds:
  # Install the CRDs, and update them with each upgrade.
  install: true
  # Keep the CRDs on `helm uninstall`, and with them every PullBudget, PacePolicy and PrePull.
  keep: true
