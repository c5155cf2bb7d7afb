apiVersion: v1
kind: ServiceAccount
metadata:
  name: pacer-failsafe
  namespace: pullpace-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-failsafe
rules:
# Take off our gate and our taint, and put back the fields that
# we remembered. The admission policy pacer-updates denies other changes.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, patch]
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch, patch]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, patch]
# Whether a Job survives the deletion of a held pod.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get]
# Say so.
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# Whether Pace is being removed or scaled to 0, also in an installation without pacing. This rule is not in the Role, because
# `helm uninstall` deletes that.
- apiGroups: [apps]
  resources: [deployments]
  resourceNames: [pacer-failsafe]
  verbs: [get]
# Remove the marks of a running pod whose update is rejected. pacer-updates denies the failsafe any change of the status itself.
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-failsafe
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-failsafe}
subjects:
- {kind: ServiceAccount, name: pacer-failsafe, namespace: pullpace-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pacer-failsafe
  namespace: pullpace-system
rules:
# Whether turns complete.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pullpace-turn]
  verbs: [get]
# Its own sign of life.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pullpace-failsafe]
  verbs: [get, update]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pacer-failsafe
  namespace: pullpace-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pacer-failsafe}
subjects:
- {kind: ServiceAccount, name: pacer-failsafe, namespace: pullpace-system}
