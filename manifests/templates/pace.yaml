{{- /* The manifests that kustomization.yaml lists, with the changes that the values ask for. */ -}}
{{- $values := .Values }}
{{- $hostNetwork := dig "webhook" "hostNetwork" false $values.AsMap }}
{{- $viewers := dig "rbac" "viewers" "" $values.AsMap }}

{{- $files := (.Files.Get "kustomization.yaml" | fromYaml).resources }}
{{- if $values.nodeWaves }}
{{- $files = append $files "rbac/nodes.yaml" }}
{{- end }}
{{- if $values.pauseDisruption }}
{{- $files = append $files "rbac/disruption.yaml" }}
{{- end }}

{{- /* The kinds and names to leave out. */}}
{{- $omitted := list }}
{{- if include "pace.withoutPacing" . }}
{{- if or $values.nodeWaves $values.pauseDisruption $values.argoRollouts }}
{{- fail "pacing=false cannot be combined with nodeWaves, pauseDisruption or argoRollouts" }}
{{- end }}
{{- $omitted = concat $omitted (list "pacer-rollouts" "prepulls.pullpace.dev") }}
{{- end }}
{{- if not $values.evictions }}
{{- $omitted = append $omitted "pacer-evictions" }}
{{- end }}
{{- if not (include "pace.findsRegistries" .) }}
{{- $omitted = append $omitted "pacer-registries" }}
{{- end }}
{{- if or (eq (toString $values.prePulls) "false") (not (include "pace.readsSelectors" .)) }}
{{- $omitted = append $omitted "pacer-selectors" }}
{{- end }}
{{- if not $values.crds.install }}
{{- $omitted = append $omitted "CustomResourceDefinition" }}
{{- end }}
{{- /*
Helm fails on a namespace that the release does not own, as in some releases of earlier charts. So an upgrade has the
namespace only if it must change a label. Helm does not delete it in either case.
*/}}
{{- if not (and (dig "namespace" "create" true $values.AsMap) (or .Release.IsInstall $hostNetwork)) }}
{{- $omitted = append $omitted "Namespace" }}
{{- end }}

{{- range $file := $files }}
{{- range splitList "\n---\n" ($.Files.Get $file) }}
{{- $object := fromYaml . }}
{{- $omit := or (has $object.kind $omitted) (has $object.metadata.name $omitted) }}
{{- /* The admission policy of this name stays. */}}
{{- if and (eq (toString $values.prePulls) "false") (eq $object.metadata.name "pacer-prepulls") (hasPrefix "ClusterRole" $object.kind) }}
{{- $omit = true }}
{{- end }}
{{- if and (or (not $values.evictions) (eq (toString $values.prePulls) "false")) (eq $object.metadata.name "pacer-replacements") (hasPrefix "ClusterRole" $object.kind) }}
{{- $omit = true }}
{{- end }}
{{- if and (eq $object.kind "ClusterRoleBinding") (eq $object.metadata.name "pace-view") (kindIs "slice" $viewers) }}
{{- $_ := set $object "subjects" $viewers }}
{{- $omit = empty $viewers }}
{{- end }}
{{- if not $omit }}
{{- include "pace.addMetadata" (dict "object" $object "field" "labels" "add" (include "pace.labels" $ | fromYaml)) }}
{{- /* `helm uninstall` keeps what users wrote, and the permissions with which the failsafe releases all pods. */}}
{{- $failsafe := and (eq $object.metadata.name "pacer-failsafe") (has $object.kind (list "ServiceAccount" "ClusterRole" "ClusterRoleBinding")) }}
{{- if or (and (eq $object.kind "CustomResourceDefinition") $values.crds.keep) (eq $object.kind "Namespace") $failsafe }}
{{- include "pace.keep" $object }}
{{- end }}
{{- if and (eq $object.kind "Namespace") $hostNetwork }}
{{- $_ := set $object.metadata.labels "pod-security.kubernetes.io/enforce" "privileged" }}
{{- end }}
{{- if eq $object.kind "Deployment" }}
{{- include "pace.changeDeployment" (dict "root" $ "object" $object) }}
{{- end }}
{{- if include "pace.withoutPacing" $ }}
{{- include "pace.withholdPacing" (dict "root" $ "object" $object) }}
{{- end }}
{{- if $values.pullFirstKubeSystem }}
{{- include "pace.permitKubeSystem" $object }}
{{- end }}
{{- $handover := "" }}
{{- if or (eq $object.kind "Namespace") (eq $object.metadata.name "pacepolicies.pullpace.dev") }}
{{- $handover = include "pace.handover" (dict "root" $ "object" $object) }}
{{- end }}
{{- if eq $handover "hook" }}
{{- include "pace.hook" (dict "root" $ "object" $object "events" "pre-install") }}
{{- end }}
{{- if ne $handover "omit" }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
