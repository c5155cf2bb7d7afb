# Lets annotated DaemonSets in kube-system pull first, like `kubectl pace install --pull-first-kube-system`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: {kind: MutatingWebhookConfiguration, name: pacer}
  patch: |
    - {op: test, path: /webhooks/1/name, value: deletions.pullpace.dev}
    - {op: replace, path: /webhooks/1/namespaceSelector/matchExpressions/0/values, value: [pullpace-system]}
- target: {kind: ValidatingAdmissionPolicy, name: pacer-updates}
  patch: |
    - {op: test, path: /spec/variables/0/name, value: kubeSystem}
    - {op: replace, path: /spec/variables/0/expression, value: "true"}
- target: {kind: ValidatingAdmissionPolicy, name: pacer-prepulls}
  patch: |
    - {op: test, path: /spec/variables/0/name, value: kubeSystem}
    - {op: replace, path: /spec/variables/0/expression, value: "true"}
- target: {kind: Deployment, name: pacer}
  patch: |
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --pull-first-kube-system}
