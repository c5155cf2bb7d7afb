# Objects as the first version left them, commit 644fd24: each as its user wrote it, and held.
# They were made by its package gate. What is held by it must be understood for ever.
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    theirs: kept
  labels:
    app: web
  name: held
  namespace: shop
spec:
  containers:
  - image: acme/web:1
    name: app
  schedulingGates:
  - name: example.com/theirs
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2026-03-01T13:00:00Z"
    pullpace.dev/seen: "2026-03-01T12:00:00Z"
    theirs: kept
  labels:
    app: web
    pullpace.dev/held: "true"
  name: held
  namespace: shop
spec:
  containers:
  - image: acme/web:1
    name: app
  schedulingGates:
  - name: example.com/theirs
  - name: pullpace.dev/budget
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    theirs: kept
  labels:
    app: web
  name: imposed
  namespace: shop
spec:
  progressDeadlineSeconds: 600
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    pullpace.dev/saved: '{"maxUnavailable":"25%","maxSurge":"25%","progressDeadlineSeconds":600}'
    theirs: kept
  labels:
    app: web
    pullpace.dev/held: "true"
  name: imposed
  namespace: shop
spec:
  progressDeadlineSeconds: 2147483646
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 0
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    theirs: kept
  labels:
    app: web
  name: counted
  namespace: shop
spec:
  progressDeadlineSeconds: 600
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    pullpace.dev/saved: '{"maxUnavailable":"25%","maxSurge":"25%","progressDeadlineSeconds":600,"deadline":900}'
    theirs: kept
  labels:
    app: web
    pullpace.dev/held: "true"
  name: counted
  namespace: shop
spec:
  progressDeadlineSeconds: 900
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 0
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    theirs: kept
  labels:
    app: web
  name: paused
  namespace: shop
spec:
  progressDeadlineSeconds: 600
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    pullpace.dev/hold-until: "2026-03-01T13:00:00Z"
    pullpace.dev/saved: '{"progressDeadlineSeconds":600,"paused":false}'
    theirs: kept
  labels:
    app: web
    pullpace.dev/held: "true"
  name: paused
  namespace: shop
spec:
  paused: true
  progressDeadlineSeconds: 2147483646
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    theirs: kept
  labels:
    app: web
  name: singleton
  namespace: shop
spec:
  progressDeadlineSeconds: 600
  strategy:
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
    type: RollingUpdate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    pullpace.dev/saved: '{"maxUnavailable":1,"maxSurge":0,"progressDeadlineSeconds":600}'
    theirs: kept
  labels:
    app: web
    pullpace.dev/held: "true"
  name: singleton
  namespace: shop
spec:
  progressDeadlineSeconds: 2147483646
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    theirs: kept
  labels:
    app: web
  name: node-1
spec:
  taints:
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: docker.io has 0 of 100 left'
    pullpace.dev/hold-until: "2026-03-01T12:10:00Z"
    theirs: kept
  labels:
    app: web
    pullpace.dev/held: "true"
  name: node-1
spec:
  taints:
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
status:
  conditions:
  - reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata:
  name: general
spec:
  disruption:
    budgets:
    - nodes: 10%
---
apiVersion: karpenter.sh/v1
kind: NodePool
metadata:
  annotations:
    pullpace.dev/disruption-paused: "2026-03-01T12:00:00Z"
  name: general
spec:
  disruption:
    budgets:
    - nodes: 10%
    - nodes: "0"