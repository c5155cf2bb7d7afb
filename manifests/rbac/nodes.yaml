# The permissions for holding new nodes. `kubectl pace install` grants them only with --node-waves.
# Without them the controller holds only pods, and the status of a PacePolicy says so.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-node-waves
  labels:
    app.kubernetes.io/part-of: pullpace
rules:
# Put our taint and marks on a new node, and take them off again. The admission policy pacer-updates denies other changes.
- apiGroups: [""]
  resources: [nodes]
  verbs: [patch]
# Say on nodes that they were let go, in a condition.
- apiGroups: [""]
  resources: [nodes/status]
  verbs: [patch]
# Bound by one disruption budget how many nodes Karpenter replaces at once, where a policy
# says nodes.pauseDisruption: true.
- apiGroups: [karpenter.sh]
  resources: [nodepools]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-node-waves
  labels:
    app.kubernetes.io/part-of: pullpace
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-node-waves}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
