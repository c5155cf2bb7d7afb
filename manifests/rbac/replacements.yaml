# If the API server rejects the removal of Pace's scheduling gate, the failsafe deletes the pod, and its owner creates
# one that is not held. RBAC cannot limit which pods an account deletes, so a policy does, and it is applied before the
# role. A gate can be added only when a pod is created, so a pod that has one never ran. Unlike a deletion, an eviction
# would not show the pod to the policy.
#
# `--without-evictions` and `--without-prepulls` each leave this role out. Pace then reports such pods as stuck.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-replacements
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
  - name: by-the-failsafe
    expression: "request.userInfo.?username.orValue('') == 'system:serviceaccount:pullpace-system:pacer-failsafe'"
  validations:
  - message: "The failsafe may delete only pods that have Pace's scheduling gate."
    expression: "oldObject.spec.?schedulingGates.orValue([]).exists(g, g.name == 'pullpace.dev/budget')"
  - message: "The failsafe may delete only pods that a ReplicaSet, a StatefulSet or a Job replaces."
    expression: >-
      oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false) &&
      o.apiVersion + ' ' + o.kind in ['apps/v1 ReplicaSet', 'apps/v1 StatefulSet', 'batch/v1 Job'])
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-replacements
spec:
  policyName: pacer-replacements
  validationActions: [Deny]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-replacements
rules:
- apiGroups: [""]
  resources: [pods]
  verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-replacements
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-replacements}
subjects:
- {kind: ServiceAccount, name: pacer-failsafe, namespace: pullpace-system}
