# Every replica of the controller: only the leader shows what turns find out, but each
# one counts what its webhook saw. honorLabels keeps the label namespace of what is held,
# which inhibit rules compare.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: pacer
  labels: {app.kubernetes.io/name: pacer}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: pacer}
  podMetricsEndpoints:
  - port: metrics
    interval: 15s
    honorLabels: true
    scheme: https
    tlsConfig: {insecureSkipVerify: true} # each replica signs its own certificate
    authorization:
      credentials: {name: pacer-scraper, key: token}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: pacer-failsafe
  labels: {app.kubernetes.io/name: pacer-failsafe}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: pacer-failsafe}
  podMetricsEndpoints:
  - {port: metrics, interval: 15s, honorLabels: true}
