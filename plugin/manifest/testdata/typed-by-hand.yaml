# The fields that an estimate reads, and common ones around them. Names that other fields refer to begin with "my-".
apiVersion: apps/v1
kind: Deployment
metadata: {name: my-api, namespace: shop}
spec:
  replicas: 12
  selector: {matchLabels: {app: api}}
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 25%, maxUnavailable: 1}}
  template:
    metadata: {labels: {app: api}}
    spec:
      serviceAccountName: api
      imagePullSecrets: [{name: hub}]
      nodeSelector: {pool: general}
      tolerations: [{key: spot, operator: Exists, effect: NoSchedule}]
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: In, values: [a]}]}]
      initContainers: [{name: migrate, image: "example/migrate:1"}]
      containers:
      - name: app
        image: example/api:2
        imagePullPolicy: Always
        ports: [{containerPort: 8080}]
        env: [{name: MODE, value: fast}]
        resources: {requests: {cpu: 100m, memory: 64Mi}}
      - {name: proxy, image: "example/proxy:1"}
      volumes: [{name: model, image: {reference: "example/model:1"}}]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: api, namespace: shop}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: my-api}
  minReplicas: 2
  maxReplicas: 20
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: nightly}
spec:
  schedule: 0 3 * * *
  jobTemplate:
    spec:
      parallelism: 4
      completions: 8
      template: {spec: {restartPolicy: Never, containers: [{name: job, image: "example/job:1"}]}}
