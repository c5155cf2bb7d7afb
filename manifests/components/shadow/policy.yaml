apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  name: default
spec:
  mode: Shadow
  placement: {rebalance: true}
  pullFirst: {rollouts: Always}
