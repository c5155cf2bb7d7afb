# A canary that waits for budget before each burst of pods: before the first, before the
# half, and before the jump from the half to all of them.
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
      - setWeight: 10
      - analysis: *gate
      - setWeight: 50
      - analysis: *gate
