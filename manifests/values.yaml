# Shadow or Enforce: the chart makes the PacePolicy "default" in this mode, if there is none. From then on
# it is yours. Empty: you write the policy.
mode: ""

# The controller's image: a whole reference, or the registry and path to take it from. It must not come
# from an account that Pace paces: the controller would wait for itself.
image: ""
imageRegistry: ""
imagePullSecrets: [] # [{name: corp}], Secrets in pullpace-system

# How the controller asks registries: through a proxy as http://host:port, what is asked without it,
# and the certificate authorities of registries, in PEM.
egress:
  httpsProxy: ""
  noProxy: ""
  authorities: ""

# The permission to evict pods. Pace replaces pods whose pull was throttled, and restarts running pods
# to rebalance a Deployment unless its PacePolicy has placement.rebalance: false.
evictions: true
# The right to make a PullBudget for each registry that pods pull from and that has none; null: a new
# installation has it, and an upgrade leaves it as it is.
registries: null
# The right to hold new nodes; it is used where a PacePolicy says nodes.hold: true.
nodeWaves: false
# How much of what it sees and decides the controller keeps in memory, as 64Mi; empty: nothing.
trace: ""

# What is not as in the manifests: replicas, resources of the container, and under pod any field of the
# pods' spec, as nodeSelector. verbosity is the log level: at 2 the controller logs each release and hold.
controller: {}
failsafe: {}

crds:
  install: true # and brought up to date by each upgrade
  keep: true # when the release is uninstalled, and every PullBudget, PacePolicy and PrePull with them
