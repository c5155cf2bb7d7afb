apiVersion: v1
kind: ServiceAccount
metadata:
  name: pacer
  namespace: pullpace-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer
rules:
# Take off our gate, and add to the node affinity where the pod goes in the same patch. Mark a
# running pod whose deletion is held.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, patch]
# Say why a pod is held, in a condition, and which node the scheduler should try first for it.
- apiGroups: [""]
  resources: [pods/status]
  verbs: [patch]
# Which nodes have which images, and which namespaces are opted in.
- apiGroups: [""]
  resources: [nodes, namespaces]
  verbs: [get, list, watch]
# What a pod belongs to.
- apiGroups: [apps]
  resources: [deployments, replicasets]
  verbs: [get, list, watch]
# Put maxUnavailable, maxSurge and progressDeadlineSeconds of a Deployment back to what our annotation on it remembers.
- apiGroups: [apps]
  resources: [deployments]
  verbs: [patch]
# Take the copies of that annotation off its ReplicaSets, and wake a ReplicaSet whose deletions were held.
- apiGroups: [apps]
  resources: [replicasets]
  verbs: [patch]
# What a new node pulls for itself, and what the replacement of a running pod will pull.
- apiGroups: [apps]
  resources: [daemonsets]
  verbs: [get, list, watch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [list, watch]
# Which nodes are to come, and which taints they start with, where Karpenter is.
- apiGroups: [karpenter.sh]
  resources: [nodepools, nodeclaims]
  verbs: [get, list, watch]
# Whether a Job has a deadline, so that its pods must not be held.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch]
# Whether a cluster-autoscaler adds nodes, in whichever namespace it runs.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [cluster-autoscaler-status]
  verbs: [get]
# Which images CronJobs will need at their next run.
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [list]
# Whether Karpenter deletes a spot node by choice. Otherwise its drain must not wait.
- apiGroups: [karpenter.sh]
  resources: [nodeclaims]
  verbs: [get]
- apiGroups: [pullpace.dev]
  resources: [pullbudgets, pacepolicies]
  verbs: [get, list, watch]
- apiGroups: [pullpace.dev]
  resources: [pullbudgets/status, pacepolicies/status]
  verbs: [get, patch, update]
- apiGroups: ["", events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# Why a pull failed, where the status of the pod does not say it, which pods are pulling, and how long pulls take.
- apiGroups: [""]
  resources: [events]
  verbs: [list, watch]
# Who asks GET /v1/budgets.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
# Whether a caller may read /metrics or /v1/budgets.
# Whether a cluster-autoscaler outside kube-system is the real one.
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
# Our own certificate authority, into our own webhook.
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations]
  verbs: [list, watch]
- apiGroups: [admissionregistration.k8s.io]
  resources: [mutatingwebhookconfigurations]
  resourceNames: [pacer]
  verbs: [get, patch, update]
# Which images are wanted where. This is not in pacer-prepulls, because a replica whose cache cannot be filled is not ready.
- apiGroups: [pullpace.dev]
  resources: [prepulls]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pacer
  namespace: pullpace-system
rules:
# The webhook's certificate, and the credentials that readings are made with.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch, create, update, patch]
# Leader election, the heartbeat, and the deadlines of drains.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, patch]
# Probes in egress groups of PullBudgets: what runs them, questions and answers.
- apiGroups: [apps]
  resources: [deployments, daemonsets]
  verbs: [list, create, patch, delete]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [get, list, watch, create, patch, delete]
# The dry run of a pod, every minute, that shows whether pods come back gated. RBAC
# cannot say "dry runs only"; the namespace admits restricted pods only.
- apiGroups: [""]
  resources: [pods]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pacer
  namespace: pullpace-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pacer}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
