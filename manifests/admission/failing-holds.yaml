# This policy keeps a running pod whose replacement is known to fail. The webhook deletions.pullpace.dev denies the same deletions, but
# it fails open, and nothing can undo a deletion. The policy needs no running Pace. People can always delete a pod.
#
# It has no parameter, because a policy that waits for one can fail open while the API server starts.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-failing-holds
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchLabels: {pullpace.dev/pace: enabled}
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
    # Every version of the plugin and the failsafe ends a hold by removing the first label.
    objectSelector:
      matchLabels: {pullpace.dev/held: "true", pullpace.dev/failing: "true"}
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [DELETE], resources: [pods]}
  matchConditions:
  # The user system:kube-controller-manager is missing, because it may also be the garbage collector or remove a namespace.
  - name: by-a-workload-controller
    expression: >-
      request.userInfo.?username.orValue('') in ['system:serviceaccount:kube-system:statefulset-controller',
      'system:serviceaccount:kube-system:daemon-set-controller', 'system:serviceaccount:kube-system:replicaset-controller']
  # These controllers also clear away pods that have finished.
  - name: still-runs
    expression: "!has(oldObject.metadata.deletionTimestamp) && !(oldObject.?status.?phase.orValue('') in ['Succeeded', 'Failed'])"
  variables:
  # This permission goes with Pace's namespace. After that, nobody would be left to remove the labels.
  - name: isInstalled
    expression: >-
      authorizer.serviceAccount('pullpace-system', 'pacer-failsafe').group('coordination.k8s.io').resource('leases')
      .namespace('pullpace-system').name('pullpace-turn').check('get').allowed()
  - name: workload
    expression: >-
      oldObject.metadata.?ownerReferences.orValue([]).filter(o, o.?controller.orValue(false)).map(o,
      o.kind == 'StatefulSet' ? 'sts/' + o.name : o.kind == 'DaemonSet' ? 'ds/' + o.name :
      'deploy/' + o.name.replace('-' + oldObject.metadata.labels[?'pod-template-hash'].orValue('/'), ''))
  validations:
  - expression: "!variables.isInstalled"
    reason: Forbidden
    message: >-
      Pace keeps this pod running, because its replacement cannot pull its images. Correct the release, or roll it back as
      kubectl pace explain says. To replace the pods now, run: kubectl pace expedite KIND/NAME -n NAMESPACE --now --reason TEXT
    messageExpression: >-
      'Pace keeps this pod running, because its replacement cannot pull its images. ' +
      'Correct the release, or roll it back as kubectl pace explain says. ' +
      'To replace the pods now, run: kubectl pace expedite %s -n %s --now --reason TEXT'.format([variables.workload[0], request.namespace])
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-failing-holds
spec:
  policyName: pacer-failing-holds
  validationActions: [Deny]
