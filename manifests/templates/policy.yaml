{{- if .Values.mode }}
{{- fail "the chart has no value mode: set it to an empty string, and set policy.mode if the release is to have a PacePolicy" }}
{{- end }}
{{- with dig "policy" "mode" "" .Values.AsMap }}
{{- $spec := deepCopy ($.Values.policy | default dict) }}
{{- $pullFirst := omit ($spec.pullFirst | default dict) "rollouts" }}
{{- with include "pace.pullFirst" $ }}
{{- $_ := set $pullFirst "rollouts" . }}
{{- end }}
{{- if include "pace.withoutPacing" $ }}
{{- $_ := set $pullFirst "only" true }}
{{- end }}
{{- $_ := unset $spec "pullFirst" }}
{{- with $pullFirst }}
{{- $_ := set $spec "pullFirst" . }}
{{- end }}
{{- /* If an upgrade drops placement, Helm 3 deletes all of it, including the fields that somebody set in the cluster. */}}
{{- $defaults := dict "placement" (dict) }}
{{- if $.Values.nodeWaves }}
{{- $_ := set $defaults "nodes" (dict "hold" true) }}
{{- end }}
{{- if $.Values.pauseDisruption }}
{{- $_ := set $defaults "nodes" (merge (dict "pauseDisruption" true) ($defaults.nodes | default dict)) }}
{{- end }}
{{- $policy := dict "apiVersion" "pullpace.dev/v1alpha1" "kind" "PacePolicy" "metadata" (dict "name" "default") "spec" (mergeOverwrite $defaults $spec) }}
{{- include "pace.keep" $policy }}
{{ toYaml $policy }}
{{- end }}
