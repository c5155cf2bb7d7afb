{{- if has "agent" .Values.services }}
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  updateStrategy:
    rollingUpdate: {maxUnavailable: {{ .Values.agentsAtOnce }}}
  {{- include "pods" (list "agent" .Values) | nindent 2 }}
{{- end }}
