# What people may do, by the roles that clusters already have.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pace-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [pullpace.dev]
  resources: [pullbudgets, pacepolicies, prepulls, pullbudgets/status, pacepolicies/status, prepulls/status]
  verbs: [get, list, watch]
# The controller's heartbeat, which names the namespaces in which holds are suspended.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pullpace-turn]
  verbs: [get]
---
# PullBudgets and PacePolicies name the workloads, images and Secrets of all namespaces, so nobody is bound
# by default. The binding is here because `kubectl apply` prunes nothing, and must empty one that has subjects.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pace-view
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pace-view}
subjects: []
---
# Bind this role to your Prometheus.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pace-metrics
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
---
# Release and pause of one's own pods and workloads need no more than `edit` gives.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pace-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, patch]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, patch]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, patch]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [create]
# Images ahead of a release: whoever makes them may make pods as well.
- apiGroups: [pullpace.dev]
  resources: [prepulls]
  verbs: [create, update, patch, delete, deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pace-admin
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [pullpace.dev]
  resources: [pullbudgets, pacepolicies]
  verbs: [get, list, watch, create, update, patch, delete, deletecollection]
---
# Whoever has an account may see whether the controller and the failsafe are alive, so that the plugin
# does not promise a tenant what nobody keeps. The summary also has the figures of the PullBudgets.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pace-heartbeat
  namespace: pullpace-system
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [pullpace-summary, pullpace-failsafe]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pace-heartbeat
  namespace: pullpace-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pace-heartbeat}
subjects:
- {apiGroup: rbac.authorization.k8s.io, kind: Group, name: system:authenticated}
