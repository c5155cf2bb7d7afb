# The permission for spec.nodes.pauseDisruption of a PacePolicy. `kubectl pace install` grants it only with --pause-disruption.
# Remove the field from the policy before you delete the role, or Pace's disruption budget stays on the NodePools.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-disruption
  labels:
    app.kubernetes.io/part-of: pullpace
rules:
# Add one disruption budget, with a mark, change it, and take both off again.
- apiGroups: [karpenter.sh]
  resources: [nodepools]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-disruption
  labels:
    app.kubernetes.io/part-of: pullpace
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-disruption}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
