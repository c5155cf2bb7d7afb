# This folder is the chart: its templates read the manifests that kustomization.yaml lists.
# A release writes its version here.
apiVersion: v2
name: pace
description: Keeps image pulls within the rate limits of container registries
type: application
version: 0.0.0-dev
kubeVersion: ">=1.31.0-0"
home: https://github.com/pullpace/pace
sources: [https://github.com/pullpace/pace]
keywords: [image pull, rate limit, registry, rollout]
# Helm installs a folder crds/ before all else, but never upgrades it and reads no values for it. These subcharts put
# copies of two objects there, which a value can turn off and which the release then adopts. They are whole copies,
# because Helm 4 applies them over existing objects.
dependencies:
- {name: bootstrap-crd, version: 1.0.0, condition: crds.install}
- {name: bootstrap-namespace, version: 1.0.0, condition: namespace.create}
