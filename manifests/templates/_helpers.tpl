{{- /*
Newer values are read with dig or default, because `helm upgrade --reuse-values` does not have them.
*/ -}}

{{- /* The label with the version of a release, as YAML. */ -}}
{{- define "pace.versionLabel" }}
{{- with .Chart.AppVersion }}app.kubernetes.io/version: {{ . | replace "+" "_" | trunc 63 | trimAll "-_." | quote }}{{ end }}
{{- end }}

{{- /* The labels of all objects, as YAML. */ -}}
{{- define "pace.labels" }}
{{- $base := .Files.Get "kustomization.yaml" | fromYaml }}
{{- merge (include "pace.versionLabel" . | fromYaml) (first $base.labels).pairs | toYaml }}
{{- end }}

{{- define "pace.image" }}
{{- $image := first (.Files.Get "kustomization.yaml" | fromYaml).images }}
{{- $name := $image.name }}
{{- with .Values.imageRegistry }}
{{- $name = printf "%s/%s" (trimSuffix "/" .) (base $name) }}
{{- end }}
{{- .Values.image | default (ternary (printf "%s@%s" $name $image.digest) (printf "%s:%s" $name $image.newTag) (hasKey $image "digest")) }}
{{- end }}

{{- /* Adds the map .add to the labels or annotations (.field) of .object. Keys that it has already win. */ -}}
{{- define "pace.addMetadata" }}
{{- with .add }}
{{- $_ := set $.object.metadata $.field (merge (dict) (get $.object.metadata $.field | default dict) .) }}
{{- end }}
{{- end }}

{{- /*
Keeps an object when the release is uninstalled or stops rendering it. Argo CD ignores Helm's annotation when it prunes,
and would report an object that it may not prune as out of sync.
*/ -}}
{{- define "pace.keep" }}
{{- $annotations := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false" "argocd.argoproj.io/compare-options" "IgnoreExtraneous" }}
{{- include "pace.addMetadata" (dict "object" . "field" "annotations" "add" $annotations) }}
{{- end }}

{{- /*
Makes .object a hook for .events. It has the marks by which Helm knows a release's objects, so that an upgrade can adopt
it. Without a delete policy, Helm would delete an existing object first.
*/ -}}
{{- define "pace.hook" }}
{{- $release := .root.Release }}
{{- $annotations := dict "helm.sh/hook" .events "helm.sh/hook-delete-policy" "hook-failed" "meta.helm.sh/release-name" $release.Name "meta.helm.sh/release-namespace" $release.Namespace }}
{{- include "pace.addMetadata" (dict "object" .object "field" "annotations" "add" $annotations) }}
{{- include "pace.addMetadata" (dict "object" .object "field" "labels" "add" (dict "app.kubernetes.io/managed-by" "Helm")) }}
{{- end }}

{{- /* Applies the values to the Deployment .object. */ -}}
{{- define "pace.changeDeployment" }}
{{- $values := .root.Values }}
{{- $controller := eq .object.metadata.name "pacer" }}
{{- $set := ternary $values.controller $values.failsafe $controller }}
{{- $pod := .object.spec.template }}
{{- $container := first $pod.spec.containers }}
{{- $_ := set $container "image" (include "pace.image" .root) }}
{{- if $controller }}
{{- include "pace.changeController" . }}
{{- end }}
{{- include "pace.addMetadata" (dict "object" $pod "field" "labels" "add" (include "pace.versionLabel" .root | fromYaml)) }}
{{- include "pace.addMetadata" (dict "object" $pod "field" "labels" "add" $set.podLabels) }}
{{- include "pace.addMetadata" (dict "object" $pod "field" "annotations" "add" $set.podAnnotations) }}
{{- range $port := $container.ports }}
{{- with get ($set.ports | default dict) $port.name }}
{{- $_ := set $port "containerPort" (int .) }}
{{- $_ := set $container "args" (append $container.args (printf "--%s-address=:%d" $port.name (int .))) }}
{{- end }}
{{- end }}
{{- with $values.imagePullSecrets }}
{{- $_ := set $pod.spec "imagePullSecrets" . }}
{{- end }}
{{- with $set.verbosity }}
{{- $_ := set $container "args" (append $container.args (printf "--verbosity=%d" (int .))) }}
{{- end }}
{{- with $set.replicas }}
{{- $_ := set $.object.spec "replicas" . }}
{{- end }}
{{- with $set.resources }}
{{- $_ := set $container "resources" . }}
{{- end }}
{{- with $set.pod }}
{{- $_ := mergeOverwrite $pod.spec . }}
{{- end }}
{{- end }}

{{- /* Applies the values that only the controller's Deployment has. */ -}}
{{- define "pace.changeController" }}
{{- $values := .root.Values }}
{{- $pod := .object.spec.template }}
{{- $container := first $pod.spec.containers }}
{{- with $values.egress }}
{{- if or .httpsProxy .authorities }}
{{- /* Pods read the ConfigMap only when they start, so a new hash must restart them. */}}
{{- $hash := printf "%s\n%s\n%s" .httpsProxy .noProxy .authorities | sha256sum | trunc 12 }}
{{- include "pace.addMetadata" (dict "object" $pod "field" "annotations" "add" (dict "pullpace.dev/egress" $hash)) }}
{{- end }}
{{- end }}
{{- if not (include "pace.findsRegistries" .root) }}
{{- include "pace.addMetadata" (dict "object" .object "field" "annotations" "add" (dict "pullpace.dev/budgets" "none")) }}
{{- end }}
{{- with $values.trace }}
{{- $_ := set $container "args" (append $container.args (printf "--trace=%s" .)) }}
{{- end }}
{{- $port := dig "webhook" "port" 10250 $values.AsMap | int }}
{{- range $container.ports }}
{{- if and (eq .name "webhook") (ne (int .containerPort) $port) }}
{{- $_ := set . "containerPort" $port }}
{{- $_ := set $container "args" (append $container.args (printf "--webhook-port=%d" $port)) }}
{{- end }}
{{- end }}
{{- if dig "webhook" "hostNetwork" false $values.AsMap }}
{{- if eq $port 10250 }}
{{- fail "webhook.hostNetwork needs another webhook.port, such as 10260: the kubelet listens on 10250" }}
{{- end }}
{{- $_ := set $pod.spec "hostNetwork" true }}
{{- $_ := set $pod.spec "dnsPolicy" "ClusterFirstWithHostNet" }}
{{- /* Two replicas cannot share the ports of a node, so an additional pod might never be scheduled. */}}
{{- $_ := set .object.spec "strategy" (dict "type" "RollingUpdate" "rollingUpdate" (dict "maxSurge" 0 "maxUnavailable" 1)) }}
{{- end }}
{{- end }}

{{- /* Changes an object as the component pull-first-kube-system does. */ -}}
{{- define "pace.permitKubeSystem" }}
{{- range .webhooks }}
{{- if eq .name "deletions.pullpace.dev" }}
{{- $_ := set (first .namespaceSelector.matchExpressions) "values" (list "pullpace-system") }}
{{- end }}
{{- end }}
{{- range dig "spec" "variables" list . }}
{{- if eq .name "kubeSystem" }}
{{- $_ := set . "expression" "true" }}
{{- end }}
{{- end }}
{{- if and (eq .kind "Deployment") (eq .metadata.name "pacer") }}
{{- $container := first .spec.template.spec.containers }}
{{- $_ := set $container "args" (append $container.args "--pull-first-kube-system") }}
{{- end }}
{{- end }}

{{- /* `helm upgrade --reuse-values` may lack the value. */ -}}
{{- define "pace.withoutPacing" }}
{{- if eq (toString .Values.pacing) "false" }}true{{ end }}
{{- end }}

{{- /* Applies the JSON patches of the component without-pacing to .object. They remove entries from lists, and add one argument. */ -}}
{{- define "pace.withholdPacing" }}
{{- $object := .object }}
{{- range (.root.Files.Get "components/without-pacing/kustomization.yaml" | fromYaml).patches }}
{{- if and (eq (toString .target.kind) $object.kind) (eq .target.name $object.metadata.name) }}
{{- range fromYamlArray .patch }}
{{- if eq .op "add" }}
{{- $container := first $object.spec.template.spec.containers }}
{{- $_ := set $container "args" (concat (list (first $container.args) .value) (rest $container.args)) }}
{{- else if eq .op "remove" }}
{{- $path := rest (splitList "/" .path) }}
{{- $parent := $object }}
{{- if eq (len $path) 4 }}
{{- $parent = index $object (first $path) (atoi (index $path 1)) }}
{{- $path = slice $path 2 }}
{{- end }}
{{- $entries := get $parent (first $path) }}
{{- $_ := set $parent (first $path) (without $entries (index $entries (atoi (last $path)))) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
