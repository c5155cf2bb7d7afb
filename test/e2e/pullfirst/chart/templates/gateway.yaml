{{- if has "gateway" .Values.services }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway}
spec:
  replicas: 1
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 1}
  {{- include "pods" (list "gateway" .Values) | nindent 2 }}
{{- end }}
