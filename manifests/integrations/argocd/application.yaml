# Installs Pace with Argo CD. Set the revision and the image, and change the mode here: each sync applies it.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: pace
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://github.com/pullpace/pace
    targetRevision: main # the commit or tag that the image was built from
    path: manifests
    helm:
      releaseName: pace
      # This skips only the copies that `helm install` needs. The CRDs are among the chart's templates.
      skipCrds: true
      valuesObject:
        image: registry.example.com/pace/pacer:v0.3.0
        policy:
          mode: Shadow
        # Set this to true if Argo Rollouts is installed.
        argoRollouts: false
  destination:
    server: https://kubernetes.default.svc
    namespace: pullpace-system
  syncPolicy:
    # Argo CD never prunes the namespace or the PacePolicy, because the chart annotates them with Prune=false.
    automated: {prune: true, selfHeal: true}
    syncOptions: [ServerSideApply=true, RespectIgnoreDifferences=true]
  ignoreDifferences:
  # The controller writes the CA bundle of its own certificate.
  - group: admissionregistration.k8s.io
    kind: MutatingWebhookConfiguration
    name: pacer
    jqPathExpressions: [".webhooks[].clientConfig.caBundle"]
