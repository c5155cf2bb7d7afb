# How many nodes there may be, for cluster-autoscaler 1.36 with --capacity-quotas-enabled:
#   kubectl apply -k manifests/integrations/cluster-autoscaler
# First set your own number in capacityquota.yaml: the sample stops all scale-ups at 120 nodes.
# It was never run against a cluster-autoscaler: docs/integrations/cluster-autoscaler.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- capacityquota.yaml
