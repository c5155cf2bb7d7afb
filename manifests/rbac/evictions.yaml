# Pace evicts pods for two purposes. It replaces pods that never ran because their pull was
# throttled. It also RESTARTS RUNNING PODS of a Deployment, one at a time, to spread them again
# after it concentrated them on few nodes. It spares pods with a do-not-evict annotation or local
# storage. `placement.rebalance: false` in the PacePolicy turns the restarts off, and
# `kubectl pace install --without-evictions` leaves this role out.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-evictions
rules:
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-evictions
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-evictions}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
