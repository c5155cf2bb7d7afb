# Leaves out the permission to list Services and PodDisruptionBudgets, like `kubectl pace install --without-selectors`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {group: rbac.authorization.k8s.io, name: pacer-selectors}
  patch: |
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: pacer-selectors}
