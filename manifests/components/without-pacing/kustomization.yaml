# Leaves out the webhooks and permissions that pulling first does not use, like `kubectl pace install --without-pacing`. List it after
# shadow or enforce. The plugin and the chart read these patches too. Entries are removed from the last to the first, so that their
# positions stay valid.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: MutatingWebhookConfiguration, name: pacer}
  patch: |
    - {op: test, path: /webhooks/7/name, value: releases.pullpace.dev}
    - {op: remove, path: /webhooks/7/rules/3} # Deployments
    - {op: remove, path: /webhooks/7/rules/2} # nodes
    - {op: test, path: /webhooks/6/name, value: removal.pullpace.dev}
    - {op: remove, path: /webhooks/6}
    - {op: test, path: /webhooks/5/name, value: prepulls.pullpace.dev}
    - {op: remove, path: /webhooks/5}
    - {op: test, path: /webhooks/4/name, value: warnings.pullpace.dev}
    - {op: remove, path: /webhooks/4}
    - {op: test, path: /webhooks/3/name, value: orders.pullpace.dev}
    - {op: remove, path: /webhooks/3/rules/5} # nodes
    - {op: remove, path: /webhooks/3/rules/3} # Rollouts
    - {op: remove, path: /webhooks/3/rules/2} # Jobs
    - {op: test, path: /webhooks/2/name, value: deployments.pullpace.dev}
    - {op: remove, path: /webhooks/2}
- target: {kind: ClusterRole, name: pacer}
  patch: |
    - {op: test, path: /rules/21/resources, value: [prepulls]}
    - {op: remove, path: /rules/21}
    - {op: test, path: /rules/10/resourceNames, value: [cluster-autoscaler-status]}
    - {op: remove, path: /rules/10}
    - {op: test, path: /rules/9/resources, value: [jobs]}
    - {op: remove, path: /rules/9}
    - {op: test, path: /rules/8/resources, value: [nodepools, nodeclaims]}
    - {op: remove, path: /rules/8}
    - {op: test, path: /rules/4/resources, value: [deployments]}
    - {op: remove, path: /rules/4}
- target: {kind: ClusterRole, name: pacer-prepulls}
  patch: |
    - {op: test, path: /rules/3/resources, value: [resourcequotas]}
    - {op: remove, path: /rules/3}
    - {op: remove, path: /rules/2} # the status of PrePulls
    - {op: remove, path: /rules/1} # PrePulls
- target: {kind: ClusterRole, name: pacer-failsafe}
  patch: |
    - {op: test, path: /rules/3/resources, value: [jobs]}
    - {op: remove, path: /rules/3}
    - {op: remove, path: /rules/2} # Deployments
    - {op: remove, path: /rules/1} # nodes
- target: {kind: Deployment, name: pacer}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/1, value: --without-pacing}
- target: {kind: Deployment, name: pacer-failsafe}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/1, value: --without-pacing}
- target: {group: rbac.authorization.k8s.io, name: pacer-rollouts}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-rollouts}
- target: {kind: CustomResourceDefinition, name: prepulls.pullpace.dev}
  patch: |
    $patch: delete
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: prepulls.pullpace.dev}
- target: {kind: PacePolicy, name: default}
  patch: '{"apiVersion": "pullpace.dev/v1alpha1", "kind": "PacePolicy", "metadata": {"name": "default"}, "spec": {"pullFirst": {"only": true}}}'
