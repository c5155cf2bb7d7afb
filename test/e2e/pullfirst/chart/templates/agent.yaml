{{- if has "agent" .Values.services }}
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  updateStrategy:
    rollingUpdate: {maxUnavailable: 2}
  {{- include "pods" (list "agent" .Values) | nindent 2 }}
{{- end }}
