{{- if has "shipper" .Values.services }}
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: shipper}
spec:
  {{- include "pods" (list "shipper" .Values) | nindent 2 }}
      nodeSelector: {kubernetes.io/hostname: {{ last .Values.nodes }}}
{{- end }}
