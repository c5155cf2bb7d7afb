# Leaves out the permission to create pre-pull pods, like `kubectl pace install --without-prepulls`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {group: rbac.authorization.k8s.io, name: pacer-prepulls}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-prepulls}
- target: {group: rbac.authorization.k8s.io, name: pacer-replacements}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-replacements}
- target: {group: rbac.authorization.k8s.io, name: pacer-selectors}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-selectors}
