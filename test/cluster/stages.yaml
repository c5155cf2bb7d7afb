# What kwok does for nodes that nobody runs and for the pods on them. A node is Ready a
# while after it was made, as one is whose network starts first: two seconds, or what its
# annotation says. Pods are started by whoever pulls their images, and only ended here.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: node-starts
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector:
    matchExpressions:
    - {key: '.status.conditions.[] | select( .type == "Ready" ) | .status', operator: NotIn, values: ["True"]}
  delay:
    durationMilliseconds: 2000
    durationFrom: {expressionFrom: '.metadata.annotations["pace.test/ready-after"]'}
    jitterDurationFrom: {expressionFrom: '.metadata.annotations["pace.test/ready-by"]'}
  next:
    statusTemplate: |
      {{ $now := Now }}
      phase: Running
      conditions:
      {{ range NodeConditions }}
      - type: {{ .type | Quote }}
        status: {{ .status | Quote }}
        reason: {{ .reason | Quote }}
        message: {{ .message | Quote }}
        lastHeartbeatTime: {{ $now | Quote }}
        lastTransitionTime: {{ $now | Quote }}
      {{ end }}
      addresses:
      {{ with NodeIP }}
      - {type: InternalIP, address: {{ . | Quote }}}
      {{ end }}
      {{ with NodeName }}
      - {type: Hostname, address: {{ . | Quote }}}
      {{ end }}
      {{ with .status.nodeInfo }}
      nodeInfo:
        architecture: {{ or .architecture "amd64" | Quote }}
        operatingSystem: {{ or .operatingSystem "linux" | Quote }}
        bootID: {{ or .bootID $now | Quote }}
        containerRuntimeVersion: {{ or .containerRuntimeVersion "containerd://2.4.2" | Quote }}
        kernelVersion: {{ or .kernelVersion "kwok" | Quote }}
        kubeletVersion: {{ or .kubeletVersion "kwok" | Quote }}
        machineID: {{ or .machineID "" | Quote }}
        osImage: {{ or .osImage "kwok" | Quote }}
        systemUUID: {{ or .systemUUID "" | Quote }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: node-beats
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector:
    matchExpressions:
    - {key: '.status.phase', operator: In, values: [Running]}
    - {key: '.status.conditions.[] | select( .type == "Ready" ) | .status', operator: In, values: ["True"]}
  delay: {durationMilliseconds: 600000, jitterDurationMilliseconds: 610000}
  next:
    statusTemplate: |
      {{ $now := Now }}
      conditions:
      {{ range NodeConditions }}
      - type: {{ .type | Quote }}
        status: {{ .status | Quote }}
        reason: {{ .reason | Quote }}
        message: {{ .message | Quote }}
        lastHeartbeatTime: {{ $now | Quote }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-ends
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: Exists}
  next:
    finalizers: {empty: true}
    delete: true
