# Holds new nodes, like `kubectl pace install --node-waves`. List it after shadow or enforce.
# Node holds apply to all nodes, whichever namespaces are opted in.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- ../../rbac
patches:
- target: {kind: PacePolicy, name: default}
  patch: '{"apiVersion": "pullpace.dev/v1alpha1", "kind": "PacePolicy", "metadata": {"name": "default"}, "spec": {"nodes": {"hold": true}}}'
