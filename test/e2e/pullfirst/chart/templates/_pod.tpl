{{/* The selector and the pod template of a workload. The arguments are the workload's name and the values. */}}
{{- define "pods" -}}
{{- $name := first . -}}
{{- $values := last . -}}
selector:
  matchLabels: {app: {{ $name }}}
template:
  metadata:
    labels: {app: {{ $name }}}
  spec:
    {{- with $values.pullSecret }}
    imagePullSecrets: [{name: {{ . }}}]
    {{- end }}
    initContainers:
    - {name: sidecar, image: {{ quote $values.sidecar }}, restartPolicy: Always}
    containers:
    - name: app
      {{- if $values.tag }}
      image: {{ $values.registry }}/{{ $name }}:{{ $values.tag }}
      {{- else }}
      image: {{ $values.image }}
      {{- end }}
      volumeMounts:
      - {name: scratch, mountPath: /scratch}
      {{- if eq $name "db" }}
      - {name: data, mountPath: /data}
      {{- end }}
    volumes:
    - {name: scratch, emptyDir: {}}
{{- end }}
