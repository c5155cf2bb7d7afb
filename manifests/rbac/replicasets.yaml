# A Recreate Deployment has no ReplicaSet for its new template while old pods run. The controller creates that when it holds their
# deletion, so that undo, pause and history work as they do without Pace. Without this role, such a release is not held.
#
# RBAC cannot limit what an account creates, so a policy does, and it is applied before the role. pacer-updates limits the patches.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-replicasets
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [CREATE, DELETE], resources: [replicasets]}
  matchConditions:
  - name: by-pace
    expression: >-
      request.userInfo.?username.orValue('') in
      ['system:serviceaccount:pullpace-system:pacer', 'system:serviceaccount:pullpace-system:pacer-failsafe']
  variables:
  - {name: creates, expression: "request.operation == 'CREATE'"}
  validations:
  - message: "Pace may not delete ReplicaSets."
    expression: "variables.creates"
  - message: "Only the controller may create a ReplicaSet, and only in a namespace that is opted in."
    expression: >-
      !variables.creates || request.userInfo.username.endsWith(':pacer') && !(request.namespace in ['kube-system', 'pullpace-system']) &&
      namespaceObject.metadata.?labels[?'pullpace.dev/pace'].orValue('') == 'enabled'
  # With a revision, it would be the target of the next undo.
  - message: "Pace may create only a ReplicaSet that belongs to a Deployment, and has no replicas and no revision."
    expression: >-
      !variables.creates || object.spec.?replicas.orValue(1) == 0 &&
      !object.metadata.?annotations.orValue({}).exists(k, k.startsWith('deployment.kubernetes.io/')) &&
      object.metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false) && o.apiVersion + ' ' + o.kind == 'apps/v1 Deployment')
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-replicasets
spec:
  policyName: pacer-replicasets
  validationActions: [Deny]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pacer-replicasets
rules:
# The failsafe only lists and patches. Neither may really delete, but where the admission plugin OwnerReferencesPermissionEnforcement
# runs, as on OpenShift, changing the owners of an object takes that verb.
- apiGroups: [apps]
  resources: [replicasets]
  verbs: [list, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-replicasets
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pacer-replicasets}
subjects:
- {kind: ServiceAccount, name: pacer, namespace: pullpace-system}
- {kind: ServiceAccount, name: pacer-failsafe, namespace: pullpace-system}
