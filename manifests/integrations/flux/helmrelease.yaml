# Installs Pace with Flux. Set the revision and the image, and change the mode here: Flux applies it.
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata:
  name: pace
  namespace: flux-system
spec:
  interval: 1h
  url: https://github.com/pullpace/pace
  ref:
    branch: main # or the commit or tag that the image was built from
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata:
  name: pace
  namespace: flux-system
spec:
  interval: 10m
  releaseName: pace
  targetNamespace: pullpace-system
  storageNamespace: pullpace-system
  chart:
    spec:
      chart: ./manifests
      reconcileStrategy: Revision
      sourceRef: {kind: GitRepository, name: pace}
  # The policy for CRDs concerns only the copies that a first installation needs. Each upgrade updates the CRDs.
  install: {crds: Create, createNamespace: true}
  upgrade: {crds: Skip}
  values:
    image: registry.example.com/pace/pacer:v0.3.0
    policy:
      mode: Shadow
  driftDetection:
    mode: enabled
    ignore:
    # The controller writes the CA bundle of its own certificate. A JSON pointer has no wildcard.
    - target: {kind: MutatingWebhookConfiguration, name: pacer}
      paths:
      - /webhooks/0/clientConfig/caBundle
      - /webhooks/1/clientConfig/caBundle
      - /webhooks/2/clientConfig/caBundle
      - /webhooks/3/clientConfig/caBundle
      - /webhooks/4/clientConfig/caBundle
      - /webhooks/5/clientConfig/caBundle
      - /webhooks/6/clientConfig/caBundle
      - /webhooks/7/clientConfig/caBundle
      - /webhooks/8/clientConfig/caBundle
