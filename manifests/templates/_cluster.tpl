{{- /*
Everything that the chart reads from the cluster. It only keeps the chart from overwriting or claiming what exists.
`helm template` finds nothing, and so renders the objects of an installation in an empty cluster.
*/ -}}

{{- /* The release that owns an object of the cluster, as namespace/name. */ -}}
{{- define "pace.owner" }}
{{- dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" . }}/{{ dig "metadata" "annotations" "meta.helm.sh/release-name" "" . }}
{{- end }}

{{- define "pace.release" }}
{{- .Release.Namespace }}/{{ .Release.Name }}
{{- end }}

{{- /*
"true" if the controller may create PullBudgets. Without the value, a new installation has that permission, and an upgrade
does not grant it.
*/ -}}
{{- define "pace.findsRegistries" }}
{{- if kindIs "bool" .Values.registries }}
{{- ternary "true" "" .Values.registries }}
{{- else if or .Release.IsInstall (lookup "rbac.authorization.k8s.io/v1" "ClusterRoleBinding" "" "pacer-registries") }}
{{- "true" }}
{{- end }}
{{- end }}

{{- /* The same for the permission to list Services and PodDisruptionBudgets. */ -}}
{{- define "pace.readsSelectors" }}
{{- if kindIs "bool" .Values.selectors }}
{{- ternary "true" "" .Values.selectors }}
{{- else if or .Release.IsInstall (lookup "rbac.authorization.k8s.io/v1" "ClusterRoleBinding" "" "pacer-selectors") }}
{{- "true" }}
{{- end }}
{{- end }}

{{- /*
pullFirst.rollouts of the release's PacePolicy, or nothing. Without the value, a new policy has Always, and an existing
one keeps what it has.
*/ -}}
{{- define "pace.pullFirst" }}
{{- $value := ((.Values.policy | default dict).pullFirst | default dict).rollouts }}
{{- $existing := include "pace.existingPolicy" . | fromJson }}
{{- if $value }}
{{- $value }}
{{- else if $existing }}
{{- dig "spec" "pullFirst" "rollouts" "" $existing }}
{{- else }}
{{- "Always" }}
{{- end }}
{{- end }}

{{- /* The PacePolicy "default" as JSON. It is empty if there is none, or if the chart cannot look at the cluster. */ -}}
{{- define "pace.existingPolicy" }}
{{- $existing := dict }}
{{- if lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "pacepolicies.pullpace.dev" }}
{{- $existing = lookup "pullpace.dev/v1alpha1" "PacePolicy" "" "default" }}
{{- end }}
{{- toJson $existing }}
{{- end }}

{{- /*
How the release treats .object, which a subchart may have created. The subcharts cannot know the name of the release, so
their objects belong to pullpace-system/pace, and Helm refuses them in any other release. The result is:

  hook  if Helm applies server-side. A hook then hands the object over to this release.
  omit  if the object needs no change.
  nothing otherwise. The object is in the release, and Helm checks who owns it.
*/ -}}
{{- define "pace.handover" }}
{{- $existing := lookup .object.apiVersion .object.kind "" .object.metadata.name }}
{{- $owner := include "pace.owner" $existing }}
{{- if and (eq $owner "pullpace-system/pace") (ne $owner (include "pace.release" .root)) }}
{{- $applied := false }}
{{- range $existing.metadata.managedFields }}
{{- $applied = or $applied (and (eq .operation "Apply") (hasPrefix "helm" .manager)) }}
{{- end }}
{{- $enforce := "pod-security.kubernetes.io/enforce" }}
{{- $sameLevel := eq (dig "metadata" "labels" $enforce "" $existing) (dig "metadata" "labels" $enforce "" .object) }}
{{- $sameSchema := eq (dig "spec" "versions" list $existing | toJson) (dig "spec" "versions" list .object | toJson) }}
{{- if and .root.Release.IsInstall $applied (not (hasPrefix "v3." .root.Capabilities.HelmVersion.Version)) }}
{{- "hook" }}
{{- else if and $sameLevel $sameSchema }}
{{- "omit" }}
{{- end }}
{{- end }}
{{- end }}
