# `make generate` copies this from controller/namespace.yaml. Do not edit it.
# With --create-namespace, Helm 3 would create the namespace itself and then fail on the one in the release.
apiVersion: v1
kind: Namespace
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
    meta.helm.sh/release-name: pace
    meta.helm.sh/release-namespace: pullpace-system
  labels:
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: pullpace
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
    pullpace.dev/pace: proof
  name: pullpace-system
