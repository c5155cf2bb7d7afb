# A namespace that is opted in, and a quota of two pulls per hour that applies only there, for docs/pacing.md.
apiVersion: v1
kind: Namespace
metadata:
  name: pace-demo
  labels: {pullpace.dev/pace: enabled}
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  name: pace-demo
spec:
  registry: registry.k8s.io
  identity: NodeCredentials # only keeps this quota apart from the cluster's anonymous one
  peers: Never # counts every pull, even if you run Spegel
  match:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: pace-demo}
  limit: {source: Fixed, pulls: 2, window: 1h}
