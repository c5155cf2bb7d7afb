{{- /* The objects of integrations/argo-rollouts/kustomization.yaml. */ -}}
{{- if .Values.argoRollouts }}
{{- $folder := "integrations/argo-rollouts/" }}
{{- range $file := (.Files.Get (print $folder "kustomization.yaml") | fromYaml).resources }}
{{- range splitList "\n---\n" ($.Files.Get (print $folder $file)) }}
{{- $object := fromYaml . }}
{{- include "pace.addMetadata" (dict "object" $object "field" "labels" "add" (include "pace.labels" $ | fromYaml)) }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
