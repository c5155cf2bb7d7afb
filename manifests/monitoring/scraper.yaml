# The account with which the PodMonitor reads the controller's metrics. A PodMonitor takes its token only from a Secret.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pacer-scraper
  namespace: pullpace-system
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: pacer-scraper
  namespace: pullpace-system
  annotations: {kubernetes.io/service-account.name: pacer-scraper}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pacer-scraper
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pace-metrics}
subjects:
- {kind: ServiceAccount, name: pacer-scraper, namespace: pullpace-system}
