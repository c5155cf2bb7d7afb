# A paused Deployment scales up a ReplicaSet without looking for old pods. This policy keeps a Recreate Deployment from starting a second
# version beside the pods whose deletion was held. Pace lists those pods as further owners of the Deployment's empty ReplicaSets, and the
# garbage collector removes each when it is gone. So the policy needs no running Pace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-recreate
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchLabels: {pullpace.dev/pace: enabled}
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
    resourceRules:
    - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [replicasets]}
  matchConditions:
  - name: by-the-deployment-controller
    expression: >-
      request.userInfo.?username.orValue('') in ['system:serviceaccount:kube-system:deployment-controller', 'system:kube-controller-manager']
  - name: starts-pods
    expression: "oldObject.spec.?replicas.orValue(1) == 0 && object.spec.?replicas.orValue(1) > 0"
  - name: awaits-pods
    expression: "oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.apiVersion == 'v1' && o.kind == 'Pod')"
  # The two differ once the Deployment has a strategy with a surge, whose old pods wait for the new ones.
  - name: has-no-surge
    expression: >-
      object.metadata.?annotations[?'deployment.kubernetes.io/max-replicas'] ==
      object.metadata.?annotations[?'deployment.kubernetes.io/desired-replicas']
  variables:
  # This permission goes with Pace's namespace. After that, nobody would be left to remove a pod that has failed from the list.
  - name: isInstalled
    expression: >-
      authorizer.serviceAccount('pullpace-system', 'pacer-failsafe').group('coordination.k8s.io').resource('leases')
      .namespace('pullpace-system').name('pullpace-turn').check('get').allowed()
  validations:
  - expression: "!variables.isInstalled"
    reason: Forbidden
    message: "This ReplicaSet is scaled up when the old pods of its Recreate Deployment have exited. They are listed as its owners."
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-recreate
spec:
  policyName: pacer-recreate
  validationActions: [Deny]
