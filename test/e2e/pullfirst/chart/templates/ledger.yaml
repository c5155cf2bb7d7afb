{{- if has "ledger" .Values.services }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger}
spec:
  replicas: 2
  strategy: {type: Recreate}
  {{- include "pods" (list "ledger" .Values) | nindent 2 }}
{{- end }}
