# Has every NodePool of a kustomization declare the taint. To change startupTaints drifts
# the nodes that are there: the budget keeps Karpenter from replacing them. Take the budget
# out again when they may be, and keep the NodePool's other budgets.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {group: karpenter.sh, kind: NodePool}
  path: taint.yaml
