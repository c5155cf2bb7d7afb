# If an admission policy demands the labels of a workload on its pre-pull pod, Pace must know which of them a Service or a
# PodDisruptionBudget selects. Without this role, the pod gets none of these labels. An upgrade with `kubectl pace install` or
# Helm grants it only on request.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-selectors
rules:
- apiGroups: [""]
  resources: [services]
  verbs: [list]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-selectors
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-selectors}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
