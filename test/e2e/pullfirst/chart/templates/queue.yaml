{{- if has "queue" .Values.services }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: queue}
spec:
  replicas: 1
  {{- include "pods" (list "queue" .Values) | nindent 2 }}
{{- end }}
