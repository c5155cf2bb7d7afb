# What tells people of Pace: kubectl apply -k manifests/monitoring
# It needs the CRDs of the Prometheus operator, and is no part of the base for that.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: pullpace-system
resources:
- podmonitors.yaml
- rules.yaml
- scraper.yaml
configMapGenerator:
- name: pullpace-dashboard
  files: [pullpace.json=dashboard.json]
  options:
    disableNameSuffixHash: true
    # Grafana's sidecar looks for it.
    labels: {grafana_dashboard: "1"}
labels:
- pairs:
    app.kubernetes.io/part-of: pullpace
