{{- with include "pace.mode" . }}
{{- $spec := deepCopy ($.Values.policy | default dict) }}
{{- $_ := set $spec "mode" . }}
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
{{- /*
Only a hook can have a kind that the release itself defines. policy.mode does without, because Helm 3 would ignore a new
mode in the upgrade that adopts the policy.
*/}}
{{- if and (not (dig "policy" "mode" "" $.Values.AsMap)) (include "pace.lacksPolicyKind" $) }}
{{- include "pace.hook" (dict "root" $ "object" $policy "events" "post-install,post-upgrade") }}
{{- end }}
{{ toYaml $policy }}
{{- end }}
