{{/* The selector and the pod template of a workload. The arguments are the workload's name and the values. */}}
{{- define "pods" -}}
{{- $name := first . -}}
{{- $values := last . -}}
selector:
  matchLabels: {app: {{ $name }}}
template:
  metadata:
    labels: {app: {{ $name }}, name: {{ $name }}, team: shop, tier: backend}
    annotations: {pace.test/restart: {{ quote $values.restart }}}
  spec:
    {{- with $values.pod }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- with $values.pullSecret }}
    imagePullSecrets: [{name: {{ . }}}]
    {{- end }}
    initContainers:
    - name: sidecar
      image: {{ quote $values.sidecar }}
      restartPolicy: Always
      {{- with $values.container }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
    containers:
    - name: app
      {{- if $values.tag }}
      image: {{ $values.registry }}/{{ $name }}:{{ $values.tag }}
      {{- else }}
      image: {{ $values.image }}
      {{- end }}
      {{- with $values.container }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      volumeMounts:
      - {name: scratch, mountPath: /scratch}
      {{- if eq $name "db" }}
      - {name: data, mountPath: /data}
      {{- end }}
    volumes:
    - {name: scratch, emptyDir: {}}
{{- end }}
