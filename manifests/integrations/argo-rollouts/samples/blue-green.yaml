# A blue-green rollout. Its analysis starts when the preview runs, when those pods have
# pulled already: a small preview is what leaves something to wait for.
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata:
  name: web
spec:
  replicas: 20
  # This waits inside the deadline of the rollout: it must be longer than the hold.
  progressDeadlineSeconds: 90000
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - {name: web, image: "docker.io/library/nginx:1.29"}
  strategy:
    blueGreen:
      activeService: web-active
      previewService: web-preview
      previewReplicaCount: 1
      prePromotionAnalysis:
        templates:
        - {templateName: pull-budget, clusterScope: true}
        args:
        - {name: uid, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
