# The policy of an installation in Enforce mode, with waves of five nodes, for docs/plan.md.
apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  name: default
spec:
  mode: Enforce
  pullFirst: {rollouts: Always}
  waves: {size: 5}
