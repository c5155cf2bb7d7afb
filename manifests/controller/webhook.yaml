# Puts the scheduling gate on pods of namespaces that are opted in. It fails open:
# without an answer within five seconds a pod starts as if Pace were not there. The
# controller fills in the certificate authority.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: pacer
  annotations:
    # AKS adds selectors to webhooks otherwise, and takes ours back with each update.
    admissions.enforcer/disabled: "true"
webhooks:
- name: pods.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /mutate-pods, port: 443}
  failurePolicy: Ignore
  sideEffects: None
  # A drain creates pods just when the nodes are busiest, and a replica may then need 3 s to answer.
  # A pod that misses the gate may wait for hours on a node without its image.
  timeoutSeconds: 5
  matchPolicy: Equivalent
  # Webhooks run in the order of their names, and a later one may add a container or rewrite an image.
  reinvocationPolicy: IfNeeded
  rules:
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [CREATE]
    resources: [pods]
    scope: Namespaced
  # Our own namespace is labelled proof: dry runs of it are shown to us, every minute,
  # to see whether they come back gated. None of its pods ever waits for us.
  namespaceSelector:
    matchExpressions:
    - {key: pullpace.dev/pace, operator: In, values: [enabled, proof]}
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system]}
  matchConditions:
  - name: own-namespace-dry-runs-only
    expression: "request.namespace != 'pullpace-system' || has(request.dryRun) && request.dryRun"
  - name: on-no-node
    expression: "!has(object.spec.nodeName) || object.spec.nodeName == ''"
  - name: no-mirror-pod
    expression: "!has(object.metadata.annotations) || !('kubernetes.io/config.mirror' in object.metadata.annotations)"
  - name: not-system-critical
    expression: "!has(object.spec.priorityClassName) || !object.spec.priorityClassName.startsWith('system-')"
  - name: not-of-kueue
    expression: "!has(object.metadata.labels) || !object.metadata.labels.exists(label, label.startsWith('kueue.x-k8s.io/'))"
# Denies one thing: a workload's own controller or operator deletes a Ready pod, and its replacement could not
# pull. It only validates. It is in this configuration so that whatever removes or disables the
# other webhooks also ends these holds.
- name: deletions.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /validate-deletions, port: 443}
  failurePolicy: Ignore
  # It marks the pod before it denies the deletion.
  sideEffects: NoneOnDryRun
  timeoutSeconds: 5
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [DELETE]
    resources: [pods]
    scope: Namespaced
  namespaceSelector:
    matchLabels: {pullpace.dev/pace: enabled}
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
  matchConditions:
  # Any ServiceAccount may be the operator of a StatefulSet. Only the PacePolicy tells.
  - name: by-a-workload-controller
    expression: >-
      request.userInfo.?username.orValue('') in ['system:kube-controller-manager',
      'system:serviceaccount:kube-system:statefulset-controller', 'system:serviceaccount:kube-system:daemon-set-controller',
      'system:serviceaccount:kube-system:replicaset-controller'] ||
      request.userInfo.?username.orValue('').startsWith('system:serviceaccount:') &&
      !request.userInfo.username.matches(':kube-system:((generic|pod)-garbage-collector|(namespace|node)-controller)$') &&
      oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'StatefulSet')
  - name: ready-or-kept
    expression: >-
      !has(oldObject.metadata.deletionTimestamp) && (oldObject.metadata.?annotations[?'pullpace.dev/deletion'].hasValue() ||
      oldObject.?status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True'))
  # A system DaemonSet opts in with an annotation, which its pods do not have.
  - name: not-system-critical
    expression: >-
      request.namespace != 'kube-system' && !oldObject.spec.?priorityClassName.orValue('').startsWith('system-') ||
      oldObject.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'DaemonSet')
# Makes a Deployment keep its old pods until held new ones are ready, by the write that
# changes its template, and puts its fields back when the controller asks for it.
- name: deployments.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /mutate-deployments, port: 443}
  failurePolicy: Ignore
  sideEffects: None
  timeoutSeconds: 2
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [apps]
    apiVersions: [v1]
    operations: [CREATE, UPDATE]
    resources: [deployments]
    scope: Namespaced
  namespaceSelector:
    matchLabels: {pullpace.dev/pace: enabled}
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
# Writes into people's orders who gave them, and notes them in the audit log. Only
# writes that change an order are shown to it.
- name: orders.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /mutate-orders, port: 443}
  failurePolicy: Ignore
  sideEffects: None
  timeoutSeconds: 2
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [pullpace.dev]
    apiVersions: [v1alpha1]
    operations: [CREATE, UPDATE]
    resources: [pullbudgets]
    scope: Cluster
  - apiGroups: [apps]
    apiVersions: [v1]
    operations: [CREATE, UPDATE]
    resources: [deployments, statefulsets, daemonsets]
    scope: Namespaced
  - apiGroups: [batch]
    apiVersions: [v1]
    operations: [CREATE, UPDATE]
    resources: [jobs]
    scope: Namespaced
  - apiGroups: [argoproj.io]
    apiVersions: [v1alpha1]
    operations: [CREATE, UPDATE]
    resources: [rollouts]
    scope: Namespaced
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [UPDATE]
    resources: [pods]
    scope: Namespaced
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [UPDATE]
    resources: [nodes]
    scope: Cluster
  namespaceSelector:
    matchLabels: {pullpace.dev/pace: enabled}
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
  matchConditions:
  - name: order-changed
    expression: >-
      ['pullpace.dev/override', 'pullpace.dev/paused', 'pullpace.dev/resumed'].exists(order,
      object.metadata.?annotations[?order].orValue('') !=
      (request.operation == 'CREATE' ? '' : oldObject.metadata.?annotations[?order].orValue('')))
# Warns whoever writes a workload of what starting its pods costs. It changes nothing,
# and is asked only where pods start.
- name: warnings.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /warn-workloads, port: 443}
  failurePolicy: Ignore
  sideEffects: None
  timeoutSeconds: 2
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [apps]
    apiVersions: [v1]
    operations: [CREATE, UPDATE]
    resources: [deployments, statefulsets, daemonsets]
    scope: Namespaced
  namespaceSelector:
    matchLabels: {pullpace.dev/pace: enabled}
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
  matchConditions:
  - name: pods-start
    expression: >-
      request.operation == 'CREATE' || object.spec.template != oldObject.spec.template ||
      object.spec.?replicas.orValue(1) > oldObject.spec.?replicas.orValue(1)
# Tells whoever makes a PrePull what it costs and when nodes will have the images. It changes nothing
# but the answer to a dry run.
- name: prepulls.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /price-prepulls, port: 443}
  failurePolicy: Ignore
  sideEffects: None
  timeoutSeconds: 2
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [pullpace.dev]
    apiVersions: [v1alpha1]
    operations: [CREATE]
    resources: [prepulls]
    scope: Namespaced
  namespaceSelector:
    matchLabels: {pullpace.dev/pace: enabled}
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
# When Pace's namespace is terminating, keeps the controller until it has released everything: nobody is left after that who could.
- name: removal.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /remove-namespace, port: 443}
  failurePolicy: Ignore
  sideEffects: NoneOnDryRun
  timeoutSeconds: 30
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [DELETE]
    resources: [pods, serviceaccounts]
    scope: Namespaced
  namespaceSelector:
    matchLabels: {kubernetes.io/metadata.name: pullpace-system}
  matchConditions:
  - name: with-the-namespace
    expression: >-
      request.userInfo.?username.orValue('') in ['system:kube-controller-manager', 'system:serviceaccount:kube-system:namespace-controller']
  - name: of-the-controller
    expression: "oldObject.?spec.?serviceAccountName.orValue(oldObject.metadata.name) == 'pacer'"
# Reverts what other admission controllers change in a release, because the policy pacer-updates would reject their
# changes as Pace's own. It receives only the controller's second attempt to release a held object, to mark a kept pod,
# or to create the pre-pull pod for its replacement.
- name: releases.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /revert-mutations, port: 443}
  failurePolicy: Ignore
  sideEffects: None
  timeoutSeconds: 2
  matchPolicy: Equivalent
  reinvocationPolicy: IfNeeded
  rules:
  - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods], scope: Namespaced}
  - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods], scope: Namespaced}
  - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes], scope: Cluster}
  - {apiGroups: [apps], apiVersions: [v1], operations: [UPDATE], resources: [deployments], scope: Namespaced}
  # Holds must end even after a namespace has opted out.
  namespaceSelector:
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
  matchConditions:
  - name: retried-by-the-controller
    expression: >-
      request.userInfo.?username.orValue('') == 'system:serviceaccount:pullpace-system:pacer' &&
      request.?options.?fieldManager.orValue('') == 'pullpace-retry'
  - name: was-held
    expression: >-
      request.operation == 'CREATE' ? object.metadata.?labels[?'pullpace.dev/pulls-first'].hasValue() :
      oldObject.metadata.?labels[?'pullpace.dev/held'].hasValue() || oldObject.metadata.?annotations[?'pullpace.dev/saved'].hasValue() ||
      oldObject.spec.?taints.orValue([]).exists(t, t.key == 'pullpace.dev/held') ||
      [oldObject, object].exists(o, o.?metadata.?annotations[?'pullpace.dev/deletion'].hasValue())
# Denies the eviction of a Ready pod from a node that is being drained, until another node has its
# images, if a PacePolicy sets pullFirst.drains. It also denies that of a pod which would return
# with the template of a failing rollout.
# Add webhooks at the end: users of Flux name each caBundle by its position.
- name: evictions.pullpace.dev
  admissionReviewVersions: [v1]
  clientConfig:
    service: {name: pacer, namespace: pullpace-system, path: /validate-evictions, port: 443}
  failurePolicy: Ignore
  # It marks the pod before it denies the eviction.
  sideEffects: NoneOnDryRun
  timeoutSeconds: 5
  matchPolicy: Equivalent
  reinvocationPolicy: Never
  rules:
  - apiGroups: [""]
    apiVersions: [v1]
    operations: [CREATE]
    resources: [pods/eviction]
    scope: Namespaced
  namespaceSelector:
    matchLabels: {pullpace.dev/pace: enabled}
    matchExpressions:
    - {key: kubernetes.io/metadata.name, operator: NotIn, values: [kube-system, pullpace-system]}
  matchConditions:
  - name: not-by-pace
    expression: "!request.userInfo.?username.orValue('').startsWith('system:serviceaccount:pullpace-system:')"
