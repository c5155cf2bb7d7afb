# Pace evicts a pod only if its main containers have never run, for example because its pull was throttled, so that the
# replacement starts sooner. `kubectl pace install --without-evictions` leaves this role out.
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
