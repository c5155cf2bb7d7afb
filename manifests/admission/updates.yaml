# RBAC lets the controller and the failsafe patch whole objects. This policy limits them to the fields of a hold. It
# lists what may change, so a field that Kubernetes adds later is protected too. Requests of other users are not validated.
#
# The API server validates an object after all mutating webhooks, so their changes count as Pace's. A refused release
# would leave a pod waiting, so every write that ends a hold must pass, in any namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pacer-updates
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods, pods/status, nodes, nodes/status]}
    - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments, replicasets]}
    - {apiGroups: [admissionregistration.k8s.io], apiVersions: [v1], operations: [UPDATE], resources: [mutatingwebhookconfigurations]}
    - {apiGroups: [karpenter.sh], apiVersions: ["*"], operations: [UPDATE], resources: [nodepools]}
    - {apiGroups: [argoproj.io], apiVersions: ["*"], operations: [UPDATE], resources: [rollouts/status]}
  matchConditions:
  - name: by-pace
    expression: >-
      request.userInfo.?username.orValue('') in
      ['system:serviceaccount:pullpace-system:pacer', 'system:serviceaccount:pullpace-system:pacer-failsafe']
  # The policy pacer-own-namespace validates the controller's probes.
  - name: not-a-probe
    expression: >-
      !(request.?namespace.orValue('') == 'pullpace-system' && request.resource.resource == 'deployments' &&
      request.name.startsWith('pacer-probe-') && request.userInfo.?username.orValue('').endsWith(':pacer'))
  variables:
  # --pull-first-kube-system sets this to true. It stays the first variable, where patches find it.
  - {name: kubeSystem, expression: "false"}
  # dyn() keeps the API server from checking each expression against every kind.
  - {name: old, expression: "dyn(oldObject)"}
  - {name: new, expression: "dyn(object)"}
  - {name: kind, expression: "request.kind.kind"}
  - {name: byController, expression: "request.userInfo.username.endsWith(':pacer')"}
  # Only the controller starts holds: on nodes, and in the namespaces that the webhook selects.
  - name: mayHold
    expression: >-
      variables.byController && (request.?namespace.orValue('') == '' ||
      !(request.namespace in ['kube-system', 'pullpace-system']) &&
      namespaceObject.metadata.?labels[?'pullpace.dev/pace'].orValue('') == 'enabled')
  # In kube-system, it may only mark the pods of DaemonSets.
  - name: mayKeep
    expression: >-
      variables.kubeSystem && variables.byController && variables.kind == 'Pod' && request.namespace == 'kube-system' &&
      namespaceObject.metadata.?labels[?'pullpace.dev/pace'].orValue('') == 'enabled' &&
      variables.old.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'DaemonSet')
  - {name: oldSpec, expression: "variables.old.?spec.orValue({})"}
  - {name: newSpec, expression: "variables.new.?spec.orValue({})"}
  - {name: oldStatus, expression: "variables.old.?status.orValue({})"}
  - {name: newStatus, expression: "variables.new.?status.orValue({})"}
  - {name: oldLabels, expression: "variables.old.metadata.?labels.orValue({})"}
  - {name: newLabels, expression: "variables.new.metadata.?labels.orValue({})"}
  - {name: oldAnnotations, expression: "variables.old.metadata.?annotations.orValue({})"}
  - {name: newAnnotations, expression: "variables.new.metadata.?annotations.orValue({})"}

  # The next four are the keys that this write adds, changes or removes.
  - name: spec
    expression: >-
      variables.newSpec.filter(k, !(k in variables.oldSpec) || variables.oldSpec[k] != variables.newSpec[k]) +
      variables.oldSpec.filter(k, !(k in variables.newSpec))
  - name: status
    expression: >-
      variables.newStatus.filter(k, !(k in variables.oldStatus) || variables.oldStatus[k] != variables.newStatus[k]) +
      variables.oldStatus.filter(k, !(k in variables.newStatus))
  - name: labels
    expression: >-
      variables.oldLabels == variables.newLabels ? [] :
      variables.newLabels.filter(k, !(k in variables.oldLabels) || variables.oldLabels[k] != variables.newLabels[k]) +
      variables.oldLabels.filter(k, !(k in variables.newLabels))
  - name: annotations
    expression: >-
      variables.oldAnnotations == variables.newAnnotations ? [] :
      variables.newAnnotations.filter(k, !(k in variables.oldAnnotations) || variables.oldAnnotations[k] != variables.newAnnotations[k]) +
      variables.oldAnnotations.filter(k, !(k in variables.newAnnotations))

  - name: ownAnnotations
    expression: >-
      ['pullpace.dev/hold-until', 'pullpace.dev/hold-reason', 'pullpace.dev/release', 'pullpace.dev/saved',
      'pullpace.dev/wave', 'pullpace.dev/moving', 'pullpace.dev/disruption-paused', 'pullpace.dev/deletion']
  - name: gated
    expression: "variables.oldSpec.?schedulingGates.orValue([]).exists(g, g.name == 'pullpace.dev/budget')"
  - name: held
    expression: >-
      variables.gated || 'pullpace.dev/held' in variables.oldLabels || 'pullpace.dev/saved' in variables.oldAnnotations ||
      variables.oldSpec.?taints.orValue([]).exists(t, t.key == 'pullpace.dev/held')
  - name: releasesPod
    expression: >-
      variables.gated && variables.newSpec.?schedulingGates.orValue([]) ==
      variables.oldSpec.schedulingGates.filter(g, g.name != 'pullpace.dev/budget')
  # Some webhooks stamp every write, for example with its time. That must not block the end of a hold. Nodes get no
  # such exception, because their labels decide where the pods of all namespaces run.
  - name: mayBeStamped
    expression: >-
      variables.releasesPod || variables.kind in ['Deployment', 'ReplicaSet'] && variables.held &&
      (size(variables.spec) > 0 || variables.oldLabels[?'pullpace.dev/held'] != variables.newLabels[?'pullpace.dev/held'] ||
      variables.oldAnnotations[?'pullpace.dev/saved'] != variables.newAnnotations[?'pullpace.dev/saved'])
  # Comparing tens of thousands of keys would exceed the API server's cost limit and so deny the release.
  - name: skipsKeys
    expression: "variables.mayBeStamped && size(variables.oldLabels) + size(variables.oldAnnotations) > 1000"
  # The controller shows a gated pod to autoscalers by changing why it is not scheduled.
  - name: podConditions
    expression: >-
      variables.gated && variables.mayHold &&
      variables.newStatus.?conditions.orValue([]).filter(c, c.type == 'PodScheduled').map(c,
      c.status == 'False' && c.?reason.orValue('') in ['Unschedulable', 'SchedulingGated']) == [true] ?
      ['pullpace.dev/Held', 'PodScheduled'] : ['pullpace.dev/Held', 'pullpace.dev/RolloutPaused']
  # A ReplicaSet lists as further owners the old pods that it awaits; see pacer-recreate. Its other owners stay, so it is never collected
  # for the sake of a pod.
  - {name: oldOwners, expression: "variables.old.metadata.?ownerReferences.orValue([])"}
  - {name: newOwners, expression: "variables.new.metadata.?ownerReferences.orValue([])"}
  - name: changesAwaitedPods
    expression: >-
      variables.kind == 'ReplicaSet' && variables.oldOwners.exists(o, o.kind == 'Deployment' && o.?controller.orValue(false)) &&
      variables.oldOwners.filter(o, o.kind != 'Pod') == variables.newOwners.filter(o, o.kind != 'Pod') &&
      (variables.mayHold || size(variables.newOwners) < size(variables.oldOwners))
  validations:
  - message: "Pace may change only its own labels and annotations."
    expression: >-
      variables.skipsKeys ||
      variables.labels.all(k, k == 'pullpace.dev/held' || k == 'pullpace.dev/failing' && variables.kind == 'Pod' ||
      variables.mayBeStamped && !k.startsWith('pullpace.dev/')) &&
      variables.annotations.all(k, k in variables.ownAnnotations || variables.mayBeStamped && !k.startsWith('pullpace.dev/'))
  - message: "Pace may not change owners, finalizers or other metadata."
    expression: >-
      [variables.old.metadata, variables.new.metadata].all(m, m.all(k,
      k in ['labels', 'annotations', 'generation', 'resourceVersion', 'managedFields'] ||
      k == 'ownerReferences' && variables.changesAwaitedPods ||
      k in variables.old.metadata && k in variables.new.metadata && variables.old.metadata[k] == variables.new.metadata[k]))
  - message: "Pace may not change this part of the object."
    expression: >-
      [variables.old, variables.new].all(o, o.all(k, k in ['apiVersion', 'kind', 'metadata', 'spec', 'status', 'webhooks'] ||
      k in variables.old && k in variables.new && variables.old[k] == variables.new[k]))
  # The controller ends the hold of a workload in steps, and records each step in the annotation "saved".
  - message: "Only the controller may start a hold, and only in a namespace that is opted in."
    expression: >-
      variables.mayHold || variables.skipsKeys ||
      (variables.labels.filter(k, k in variables.newLabels) + variables.annotations.filter(k, k in variables.newAnnotations)).all(k,
      !k.startsWith('pullpace.dev/') ||
      variables.mayKeep && k in ['pullpace.dev/held', 'pullpace.dev/deletion', 'pullpace.dev/hold-until', 'pullpace.dev/hold-reason'] ||
      variables.held && (k == 'pullpace.dev/release' ||
      variables.byController && k in ['pullpace.dev/held', 'pullpace.dev/saved', 'pullpace.dev/wave']))

  # The API server itself lets the affinity of a gated pod change only within the nodes that it allowed before, and
  # tolerations only grow. Admission plugins add tolerations on any write.
  - message: "In the spec of a pod, Pace may only remove its scheduling gate and add node affinity."
    expression: >-
      variables.kind != 'Pod' || variables.spec.all(k, variables.releasesPod &&
      (k in ['schedulingGates', 'tolerations'] || k == 'affinity' && variables.byController))
  - message: "In the spec of a Deployment, Pace may change only maxUnavailable, maxSurge and progressDeadlineSeconds for a hold, and end a pause."
    expression: >-
      variables.kind != 'Deployment' || variables.spec.all(k,
      k == 'paused' && variables.held && !variables.newSpec.?paused.orValue(false) ||
      (variables.mayHold || variables.held) && (k == 'progressDeadlineSeconds' || k == 'strategy' &&
      variables.newSpec.strategy.type == variables.oldSpec.strategy.type &&
      variables.newSpec.strategy.all(s, s in ['type', 'rollingUpdate']) &&
      variables.newSpec.strategy.?rollingUpdate.orValue({}).all(r, r in ['maxUnavailable', 'maxSurge'])))
  - message: "In the spec of a node, Pace may change only its own NoSchedule taint, and the failsafe may only remove it."
    expression: >-
      variables.kind != 'Node' || variables.spec.all(k, k == 'taints' &&
      variables.oldSpec.?taints.orValue([]).all(t, t.key == 'pullpace.dev/held' || t in variables.newSpec.?taints.orValue([])) &&
      variables.newSpec.?taints.orValue([]).all(t, t in variables.oldSpec.?taints.orValue([]) ||
      variables.mayHold && t.key == 'pullpace.dev/held' && t.effect == 'NoSchedule'))
  - message: "In the spec of a NodePool, Pace may change only the disruption budgets."
    expression: >-
      variables.kind != 'NodePool' || variables.spec.all(k, k == 'disruption' &&
      [variables.oldSpec.?disruption.orValue({}), variables.newSpec.?disruption.orValue({})].all(d, d.all(f, f == 'budgets' ||
      variables.oldSpec.?disruption[?f] == variables.newSpec.?disruption[?f])))
  - message: "Pace may not change the spec of this kind."
    expression: "variables.kind in ['Pod', 'Deployment', 'Node', 'NodePool'] || size(variables.spec) == 0"

  # The failsafe uses pods/status only to remove labels and annotations.
  - message: "Only the controller may change the status of an object."
    expression: "variables.byController || size(variables.status) == 0"
  # After a release, the controller sets its condition to False, even if the namespace has opted out by then.
  - message: "In the status of a pod, Pace may change only its own condition, and request or nominate a node for a pod that it holds."
    expression: >-
      variables.kind != 'Pod' || variables.status.all(k, k == 'nominatedNodeName' && variables.gated || k == 'conditions' &&
      (variables.mayHold || variables.held || 'pullpace.dev/release' in variables.oldAnnotations ||
      variables.oldStatus.?conditions.orValue([]).exists(c, c.type in ['pullpace.dev/Held', 'pullpace.dev/RolloutPaused'])) &&
      sets.equivalent(variables.oldStatus.?conditions.orValue([]).filter(c, !(c.type in variables.podConditions)),
      variables.newStatus.?conditions.orValue([]).filter(c, !(c.type in variables.podConditions))))
  - message: "In the status of a node, Pace may change only its own condition."
    expression: >-
      variables.kind != 'Node' || variables.status.all(k, k == 'conditions' &&
      sets.equivalent(variables.oldStatus.?conditions.orValue([]).filter(c, c.type != 'pullpace.dev/PullBudgetGranted'),
      variables.newStatus.?conditions.orValue([]).filter(c, c.type != 'pullpace.dev/PullBudgetGranted')))
  # Argo pauses a Rollout with this reason when the analysis that asks Pace ends without a result.
  - message: "In the status of a Rollout, Pace may only end a pause after an inconclusive analysis, and abort in a namespace that is opted in."
    expression: >-
      variables.kind != 'Rollout' || variables.status.all(k,
      k == 'abort' && variables.mayHold && variables.newStatus.?abort.orValue(false) ||
      k == 'pauseConditions' && !(k in variables.newStatus) && variables.oldStatus[k].all(c, c.reason == 'InconclusiveAnalysisRun'))
  - message: "Pace may not change the status of this kind."
    expression: "variables.kind in ['Pod', 'Node', 'Rollout'] || size(variables.status) == 0"

  - message: "In its webhook configuration, Pace may change only the CA bundles."
    expression: >-
      variables.old.?webhooks.orValue([]).map(w, w.name) == variables.new.?webhooks.orValue([]).map(w, w.name) &&
      variables.old.?webhooks.orValue([]).all(a, variables.new.webhooks.all(b, a.name != b.name || [a, b].all(w,
      w.all(k, k == 'clientConfig' || a[?k] == b[?k]) &&
      w.clientConfig.all(k, k == 'caBundle' || a.clientConfig[?k] == b.clientConfig[?k]))))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: pacer-updates
spec:
  policyName: pacer-updates
  validationActions: [Deny]
