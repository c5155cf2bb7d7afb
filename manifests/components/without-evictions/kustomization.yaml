# Leaves out the permission to evict pods, like `kubectl pace install --without-evictions`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {name: pacer-evictions}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-evictions}
- target: {group: rbac.authorization.k8s.io, name: pacer-replacements}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-replacements}
