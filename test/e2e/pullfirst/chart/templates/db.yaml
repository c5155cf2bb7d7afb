{{- if has "db" .Values.services }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: {{ len .Values.nodes }}
  {{- if .Values.onDelete }}
  updateStrategy: {type: OnDelete}
  {{- end }}
  {{- include "pods" (list "db" .Values) | nindent 2 }}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec:
      accessModes: [ReadWriteOnce]
      storageClassName: {{ .Release.Namespace }}
      resources:
        requests: {storage: 1Mi}
{{- range .Values.nodes }}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: {{ $.Release.Namespace }}-{{ . }}}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: {{ $.Release.Namespace }}
  capacity: {storage: 1Mi}
  hostPath: {path: /tmp}
  nodeAffinity:
    required:
      nodeSelectorTerms:
      - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [{{ . }}]}]
{{- end }}
{{- end }}
