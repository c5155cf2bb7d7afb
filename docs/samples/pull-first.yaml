# A StatefulSet in a namespace that is opted in, for docs/pull-first.md.
apiVersion: v1
kind: Namespace
metadata:
  name: pace-demo
  labels: {pullpace.dev/pace: enabled}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
  namespace: pace-demo
spec:
  replicas: 3
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      containers:
      - name: db
        image: registry.k8s.io/pause:3.3
