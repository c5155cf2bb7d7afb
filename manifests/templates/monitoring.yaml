{{- /* The objects of monitoring/kustomization.yaml. */ -}}
{{- with .Values.monitoring }}
{{- $objects := list }}
{{- range $value, $file := dict "podMonitors" "monitoring/podmonitors.yaml" "rules" "monitoring/rules.yaml" }}
{{- if get $.Values.monitoring $value }}
{{- range splitList "\n---\n" ($.Files.Get $file) }}
{{- $objects = append $objects (fromYaml .) }}
{{- end }}
{{- end }}
{{- end }}
{{- $tokenSecret := dig "metrics" "tokenSecret" "" $.Values.AsMap }}
{{- if and .podMonitors (not $tokenSecret) }}
{{- range splitList "\n---\n" ($.Files.Get "monitoring/scraper.yaml") }}
{{- $objects = append $objects (fromYaml .) }}
{{- end }}
{{- end }}
{{- if .dashboard }}
{{- $metadata := dict "name" "pullpace-dashboard" "labels" (dict "grafana_dashboard" "1") }}
{{- $data := dict "pullpace.json" ($.Files.Get "monitoring/dashboard.json") }}
{{- $objects = append $objects (dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" $metadata "data" $data) }}
{{- end }}
{{- $labels := merge (include "pace.labels" $ | fromYaml) (.labels | default dict) }}
{{- range $objects }}
{{- if and (eq .kind "PodMonitor") (eq .metadata.name "pacer") $tokenSecret }}
{{- $_ := set (first .spec.podMetricsEndpoints).authorization.credentials "name" $tokenSecret }}
{{- end }}
{{- if ne .kind "ClusterRoleBinding" }}
{{- $_ := set .metadata "namespace" "pullpace-system" }}
{{- end }}
{{- include "pace.addMetadata" (dict "object" . "field" "labels" "add" $labels) }}
---
{{ toYaml . }}
{{- end }}
{{- end }}
