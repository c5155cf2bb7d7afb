apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  name: default
spec:
  mode: Shadow
  # If a manifest drops placement, `kubectl apply` deletes all of it, including the fields that somebody set in the cluster.
  placement: {}
  pullFirst: {rollouts: Always}
