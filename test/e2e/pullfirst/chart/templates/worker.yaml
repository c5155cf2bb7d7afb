{{- if has "worker" .Values.services }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  replicas: {{ .Values.workers }}
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  {{- include "pods" (list "worker" .Values) | nindent 2 }}
{{- end }}
