{{- /* Whether the chart makes the namespace: not one that was there before, which is somebody else's, and not
where Helm 3 does so itself for the release, which fails on another. NOTES.txt says what such a namespace lacks. */ -}}
{{- define "pace.ownsNamespace" }}
{{- $there := lookup "v1" "Namespace" "" "pullpace-system" }}
{{- $helm3 := and (lookup "v1" "Namespace" "" "default") (eq .Release.Namespace "pullpace-system") (hasPrefix "v3" .Capabilities.HelmVersion.Version) }}
{{- if ternary (eq .Release.Name (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $there)) (not $helm3) (not (empty $there)) }}yes{{ end }}
{{- end -}}

{{- /* The mode of the PacePolicy "default", or nothing if the cluster has none. */ -}}
{{- define "pace.mode" }}
{{- if .Capabilities.APIVersions.Has "pullpace.dev/v1alpha1/PacePolicy" }}
{{- dig "spec" "mode" "" (lookup "pullpace.dev/v1alpha1" "PacePolicy" "" "default") }}
{{- end }}
{{- end -}}

{{- /* The manifests, which kustomization.yaml lists, with what the values change of them. */ -}}
{{- $v := .Values }}
{{- $base := .Files.Get "kustomization.yaml" | fromYaml }}
{{- $labels := dict }}
{{- with .Chart.AppVersion }}
{{- $labels = dict "app.kubernetes.io/version" (. | replace "+" "_" | trunc 63 | trimAll "-_.") }}
{{- end }}

{{- $image := index $base.images 0 }}
{{- $name := $image.name }}
{{- with $v.imageRegistry }}
{{- $name = printf "%s/%s" (trimSuffix "/" .) (base $name) }}
{{- end }}
{{- $image = $v.image | default (ternary (printf "%s@%s" $name $image.digest) (printf "%s:%s" $name $image.newTag) (hasKey $image "digest")) }}

{{- $left := list (ternary "" "pacer-evictions" $v.evictions) }}
{{- $registries := or .Release.IsInstall (lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" "pacer-registries") }}
{{- if not (ternary $registries $v.registries (kindIs "invalid" $v.registries)) }}
{{- $left = append $left "pacer-registries" }}
{{- end }}

{{- $egress := dict }}
{{- if or $v.egress.httpsProxy $v.egress.authorities }}
{{- $egress = dict "apiVersion" "v1" "kind" "ConfigMap" "metadata" (dict "name" "pacer-egress" "namespace" "pullpace-system") "data" $v.egress }}
{{- end }}

{{- range $file := ternary (append $base.resources "rbac/nodes.yaml") $base.resources $v.nodeWaves }}
{{- range splitList "\n---\n" ($.Files.Get $file) }}
{{- $o := fromYaml . }}
{{- $crd := eq $o.kind "CustomResourceDefinition" }}
{{- if not (or (and $crd (not $v.crds.install)) (and (eq $o.kind "Namespace") (not (include "pace.ownsNamespace" $))) (has $o.metadata.name $left)) }}
{{- range $base.labels }}
{{- $_ := set $o.metadata "labels" (merge (dict) .pairs $labels ($o.metadata.labels | default dict)) }}
{{- end }}
{{- /* Kept: what people wrote, and the rights by which the failsafe lets everything go before it ends. */ -}}
{{- $failsafe := and (eq $o.metadata.name "pacer-failsafe") (has $o.kind (list "ServiceAccount" "ClusterRole" "ClusterRoleBinding")) }}
{{- if or (and $crd $v.crds.keep) (eq $o.kind "Namespace") $failsafe }}
{{- $_ := set $o.metadata "annotations" (merge (dict "helm.sh/resource-policy" "keep") ($o.metadata.annotations | default dict)) }}
{{- end }}
{{- if eq $o.kind "Deployment" }}
{{- $controller := eq $o.metadata.name "pacer" }}
{{- $set := ternary $v.controller $v.failsafe $controller }}
{{- $pod := $o.spec.template }}
{{- $container := index $pod.spec.containers 0 }}
{{- $_ := set $container "image" $image }}
{{- $_ := set $pod.metadata "labels" (merge (dict) $labels $pod.metadata.labels) }}
{{- if and $controller $egress }}
{{- $_ := set $pod.metadata "annotations" (dict "pullpace.dev/egress" (printf "%s\n%s\n%s" $v.egress.httpsProxy $v.egress.noProxy $v.egress.authorities | sha256sum | trunc 12)) }}
{{- end }}
{{- if and $controller (has "pacer-registries" $left) }}
{{- $_ := set $o.metadata "annotations" (dict "pullpace.dev/budgets" "none") }}
{{- end }}
{{- if and $controller $v.trace }}
{{- $_ := set $container "args" (append $container.args (printf "--trace=%s" $v.trace)) }}
{{- end }}
{{- with $v.imagePullSecrets }}
{{- $_ := set $pod.spec "imagePullSecrets" . }}
{{- end }}
{{- with $set.verbosity }}
{{- $_ := set $container "args" (append $container.args (printf "--verbosity=%d" (int .))) }}
{{- end }}
{{- with $set.replicas }}
{{- $_ := set $o.spec "replicas" . }}
{{- end }}
{{- with $set.resources }}
{{- $_ := set $container "resources" . }}
{{- end }}
{{- with $set.pod }}
{{- $_ := mergeOverwrite $pod.spec . }}
{{- end }}
{{- end }}
---
{{ toYaml $o }}
{{- end }}
{{- end }}
{{- end }}
{{- if $egress }}
{{- $_ := set $egress.metadata "labels" $labels }}
---
{{ toYaml $egress }}
{{- end }}
{{- /* A hook, since Helm knows the kind only after it has applied the CRD. It never replaces a policy that is there. */ -}}
{{- if and $v.mode (not (include "pace.mode" .)) }}
---
apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  name: default
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: hook-failed
spec:
  mode: {{ $v.mode }}
  placement: {spareCopies: true, rebalance: true}
  {{- if $v.nodeWaves }}
  nodes: {hold: true}
  {{- end }}
{{- end }}
