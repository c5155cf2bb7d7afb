# Everything in namespaces that are labelled pullpace.dev/pace=enabled is paced.
apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata: {name: default}
spec:
  mode: Enforce
  pullFirst: {rollouts: Always}
  classes:
  - {priorityClass: serving, class: serving}
  - {priorityClass: batch, class: batch}
