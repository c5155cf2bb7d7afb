# Turns off everything but pulling first, like `kubectl pace install --pull-first-only`. List it after shadow or enforce.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: PacePolicy, name: default}
  patch: '{"apiVersion": "pullpace.dev/v1alpha1", "kind": "PacePolicy", "metadata": {"name": "default"}, "spec": {"pullFirst": {"only": true}}}'
