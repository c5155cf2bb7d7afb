# A canary whose traffic is routed apart from its pods. Its pods come on top of the
# stable ones, as many as setCanaryScale says and not as the weight says; the gate before
# the last jump covers those that are still missing then.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata:
  name: web
spec:
  replicas: 20
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - {name: web, image: "docker.io/library/nginx:1.29"}
  strategy:
    canary:
      stableService: web-stable
      canaryService: web-canary
      trafficRouting:
        nginx: {stableIngress: web}
      analysis:
        templates:
        - {templateName: pull-health, clusterScope: true}
        args:
        - {name: uid, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
      steps:
      - analysis: &gate
          templates:
          - {templateName: pull-budget, clusterScope: true}
          args:
          - {name: uid, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
      - setCanaryScale: {replicas: 5}
      - setWeight: 5
      - pause: {duration: 10m}
      - setWeight: 25
      - pause: {duration: 10m}
      - analysis: *gate
