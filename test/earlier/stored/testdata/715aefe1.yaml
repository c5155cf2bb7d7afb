apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-02T00:54:22Z"
  generation: 1
  name: default
  resourceVersion: "985"
  uid: 67bf5840-5196-462b-b7ad-4bd1aeff6d48
spec:
  mode: Enforce
  nodes:
    hold: true
  placement:
    rebalance: true
    spareCopies: true
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:54:27Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:54:27Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-02T00:54:27Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-02T00:54:29Z"
    message: a dry-run pod was gated in 61 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-02T00:54:29Z"
  held: 3
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-02T00:54:30Z"
  generation: 1
  name: at-715aefe1-silent
  resourceVersion: "919"
  uid: cef9ce72-a49d-4229-a9f2-fe486c8425dc
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNrZRloXgwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQwNloXDTI4MDEwMjAw
      NTQwNlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEN+gkEQ8JlhQ2+ZuTnD+heskFln44fEA+yCRYc9QX
      3//3ySal7IctODEuIDsXOr4fFPSgTKzkaMYvLI+wbCaV/qNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFBDDO05sU0sY1bJ7sbGH
      DjvmK0hKMAoGCCqGSM49BAMCA0gAMEUCIQDrjCFlQJ2yre/IF2YOKoUQI2PGZEqb
      /79IVvLPvZi5mgIgGeOxQAoxJlc5/+jCdLhzhW5PkNIb0FKyiB1xMNqwqn0=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-715aefe1-silent.hub.test
status:
  accounts:
  - account: at-715aefe1-silent.hub.test/anonymous
    available:
    - class: node-critical
      units: 4611686018427387903
    - class: rollback
      units: 4611686018427387903
    - class: serving
      units: 4611686018427387903
    - class: rollout
      units: 4611686018427387903
    - class: batch
      units: 4611686018427387903
    - class: ci
      units: 4611686018427387903
    breaker:
      cause: a pull was throttled (429)
      kept:
        class: Throttled
        kind: Unsaid
        opened: 1
        passed: 2
        since: "2027-01-02T00:54:50.030415Z"
        state: trying one
        until: "2027-01-02T00:54:49.446706Z"
      state: trying one
      until: "2027-01-02T00:54:50Z"
    day:
      end: "2027-01-02T01:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/at-715aefe1-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-02T00:54:39Z"
      maxInFlight: 4
      servedPerMinute: 2
      since: "2027-01-02T00:54:39Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:00.000000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-715aefe1-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-02T00:54:57Z"
    - image: at-715aefe1-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-02T00:54:57Z"
    usedBy:
    - last: "2027-01-02T00:55:00.000000Z"
      units: 2
      workload: Deployment/at-715aefe1-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:54:30Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:54:36Z"
    message: at-715aefe1-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:54:44Z"
    message: 'at-715aefe1-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:54:30Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:54:30Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-02T00:54:45Z"
  generation: 1
  name: at-715aefe1-spent
  resourceVersion: "980"
  uid: ddcd55a7-40c2-4702-b9ab-f1b09dfb2396
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNrZRloXgwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQwNloXDTI4MDEwMjAw
      NTQwNlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEN+gkEQ8JlhQ2+ZuTnD+heskFln44fEA+yCRYc9QX
      3//3ySal7IctODEuIDsXOr4fFPSgTKzkaMYvLI+wbCaV/qNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFBDDO05sU0sY1bJ7sbGH
      DjvmK0hKMAoGCCqGSM49BAMCA0gAMEUCIQDrjCFlQJ2yre/IF2YOKoUQI2PGZEqb
      /79IVvLPvZi5mgIgGeOxQAoxJlc5/+jCdLhzhW5PkNIb0FKyiB1xMNqwqn0=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-715aefe1-spent.hub.test
status:
  accounts:
  - account: at-715aefe1-spent.hub.test/anonymous
    available:
    - class: node-critical
      units: 0
    - class: rollback
      units: 0
    - class: serving
      units: 0
    - class: rollout
      units: 0
    - class: batch
      units: 0
    - class: ci
      units: 0
    breaker:
      state: ok
    day:
      end: "2027-01-02T01:00:00Z"
      usedBy:
      - hours:
        - 8
        workload: Node//at-715aefe1-spent
      - hours:
        - 2
        workload: Deployment/at-715aefe1-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-715aefe1-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-715aefe1-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-715aefe1-spent/app-4
    demand: 5
    forecast:
      from: "2027-01-02T01:03:00Z"
      to: "2027-01-02T01:03:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 5
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:00.000000Z"
      units: 8
    - end: "2027-01-02T00:55:07.500000Z"
      units: 8
    ungatedDemand: 0
    unlisted:
    - image: at-715aefe1-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-02T00:54:52Z"
    - image: at-715aefe1-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-02T00:54:56Z"
    - image: at-715aefe1-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-02T00:54:57Z"
    - image: at-715aefe1-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-02T00:54:57Z"
    - image: at-715aefe1-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-02T00:54:58Z"
    - image: at-715aefe1-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-02T00:54:58Z"
    - image: at-715aefe1-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-02T00:54:58Z"
    - image: at-715aefe1-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-02T00:54:59Z"
    usedBy:
    - last: "2027-01-02T00:55:07.500000Z"
      units: 8
      workload: Node//at-715aefe1-spent
    - last: "2027-01-02T00:55:00.000000Z"
      units: 2
      workload: Deployment/at-715aefe1-spent/app-1
    - last: "2027-01-02T00:55:00.000000Z"
      units: 2
      workload: Deployment/at-715aefe1-spent/app-2
    - last: "2027-01-02T00:55:00.000000Z"
      units: 2
      workload: Deployment/at-715aefe1-spent/app-3
    - last: "2027-01-02T00:55:00.000000Z"
      units: 2
      workload: Deployment/at-715aefe1-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:54:45Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:54:45Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:54:45Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:54:45Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:54:45Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-02T00:55:10Z"
  generation: 1
  name: batch
  namespace: at-715aefe1-spent
  resourceVersion: "977"
  uid: 2fdc31b3-fa9c-49cc-a3f2-e6e91355dbc7
spec:
  images:
  - image: at-715aefe1-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "1970-01-01T00:00:00Z"
    message: Pace has not looked at it yet.
    reason: Created
    status: Unknown
    type: Ready
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "2"
    pullpace.dev/saved: '{"maxUnavailable":1,"maxSurge":"100%","progressDeadlineSeconds":700}'
  creationTimestamp: "2027-01-02T00:55:03Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-715aefe1-spent
  resourceVersion: "939"
  uid: f7d46c46-7bc1-4870-b9e9-e7b7af0499a6
spec:
  progressDeadlineSeconds: 2147483646
  replicas: 2
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app: web
  strategy:
    rollingUpdate:
      maxSurge: 100%
      maxUnavailable: 0
    type: RollingUpdate
  template:
    metadata:
      labels:
        app: web
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-715aefe1-spent.hub.test/web:1
        imagePullPolicy: IfNotPresent
        name: app
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: Default
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 0
status:
  availableReplicas: 2
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:06Z"
    lastUpdateTime: "2027-01-02T00:55:06Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-02T00:55:03Z"
    lastUpdateTime: "2027-01-02T00:55:08Z"
    message: ReplicaSet "web-6859486d4d" is progressing.
    reason: ReplicaSetUpdated
    status: "True"
    type: Progressing
  observedGeneration: 2
  readyReplicas: 2
  replicas: 4
  unavailableReplicas: 2
  updatedReplicas: 2
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-02T00:55:10Z"}'
  creationTimestamp: "2027-01-02T00:55:10Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: db583800-702d-4770-b720-494a0ead7778
    batch.kubernetes.io/job-name: batch
    controller-uid: db583800-702d-4770-b720-494a0ead7778
    job-name: batch
  name: batch
  namespace: at-715aefe1-spent
  resourceVersion: "983"
  uid: db583800-702d-4770-b720-494a0ead7778
spec:
  activeDeadlineSeconds: 87700
  backoffLimit: 6
  completionMode: NonIndexed
  completions: 1
  manualSelector: false
  parallelism: 1
  podReplacementPolicy: TerminatingOrFailed
  selector:
    matchLabels:
      batch.kubernetes.io/controller-uid: db583800-702d-4770-b720-494a0ead7778
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: db583800-702d-4770-b720-494a0ead7778
        batch.kubernetes.io/job-name: batch
        controller-uid: db583800-702d-4770-b720-494a0ead7778
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-715aefe1-spent.hub.test/batch:1
        imagePullPolicy: IfNotPresent
        name: app
        resources: {}
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: Default
      restartPolicy: Never
      schedulerName: default-scheduler
      securityContext: {}
      terminationGracePeriodSeconds: 0
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app: batch
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
status:
  active: 1
  ready: 0
  startTime: "2027-01-02T00:55:10Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:54:36.830528715Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:54:36Z"
  creationTimestamp: "2027-01-02T00:54:36Z"
  generateName: throttled-678c8b4977-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 678c8b4977
  name: throttled-678c8b4977-97b9m
  namespace: at-715aefe1-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-678c8b4977
    uid: 62d4b96f-2bfc-48a3-9617-edb08077c421
  resourceVersion: "720"
  uid: 732daa5f-7fdd-4886-988c-ebdf52a9565c
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-silent.hub.test/throttled:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-1
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 678c8b4977
      matchLabels:
        app: throttled
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:38Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:36Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:36Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://318b821b0dd49db9fbe3a2adb5d2adab9a8ff9f03ec36a7b6f35379e5d158854
    image: at-715aefe1-silent.hub.test/throttled:1
    imageID: at-715aefe1-silent.hub.test/throttled@sha256:76f4849b986cdcca753176c1968a7bebba41d218ad209a075bcb52601b5cb455
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:57Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.0.4
  podIPs:
  - ip: 198.19.0.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:36Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:54:36.871150744Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:54:36Z"
  creationTimestamp: "2027-01-02T00:54:36Z"
  generateName: throttled-678c8b4977-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 678c8b4977
  name: throttled-678c8b4977-vcjqv
  namespace: at-715aefe1-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-678c8b4977
    uid: 62d4b96f-2bfc-48a3-9617-edb08077c421
  resourceVersion: "709"
  uid: c5528785-a83b-4ba4-a210-d00b60b27dd2
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-silent.hub.test/throttled:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-2
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 678c8b4977
      matchLabels:
        app: throttled
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:39Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:36Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:56Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:56Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:36Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8450c658ca96ca3dec7b8710311c8dc062670cbf645eb8f709a2b94a8bcdc04f
    image: at-715aefe1-silent.hub.test/throttled:1
    imageID: at-715aefe1-silent.hub.test/throttled@sha256:76f4849b986cdcca753176c1968a7bebba41d218ad209a075bcb52601b5cb455
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:54Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.11
  hostIPs:
  - ip: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.3
  podIPs:
  - ip: 198.19.1.3
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:36Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:01Z"
  creationTimestamp: "2027-01-02T00:55:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-6js5w
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "844"
  uid: 7543bc46-47e9-4ea0-a42e-981e972a915b
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://7543bc46-47e9-4ea0-a42e-981e972a915b-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:01Z"
  creationTimestamp: "2027-01-02T00:55:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-9k4q4
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "843"
  uid: 3d38268f-c708-4940-b5f7-f71f0423a97d
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://3d38268f-c708-4940-b5f7-f71f0423a97d-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:01Z"
  creationTimestamp: "2027-01-02T00:55:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-bmgph
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "861"
  uid: 2dc28ee8-3b50-438d-bff2-387235f8ec4a
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://2dc28ee8-3b50-438d-bff2-387235f8ec4a-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:00Z"
  creationTimestamp: "2027-01-02T00:55:00Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-ccv6h
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "795"
  uid: 1fe9cf7e-077f-4120-862f-f7e49848e26c
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:00Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:00Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:00Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:00Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://1fe9cf7e-077f-4120-862f-f7e49848e26c-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:00Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:00Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:01Z"
  creationTimestamp: "2027-01-02T00:55:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-kxp4h
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "850"
  uid: af0d499c-b20d-40e3-b26c-0168b1f4dea5
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://af0d499c-b20d-40e3-b26c-0168b1f4dea5-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:01Z"
  creationTimestamp: "2027-01-02T00:55:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-tx8mv
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "849"
  uid: 6235cbca-1ede-462a-942a-d478387cdf7f
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://6235cbca-1ede-462a-942a-d478387cdf7f-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:00Z"
  creationTimestamp: "2027-01-02T00:55:00Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-xbmcp
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "812"
  uid: 399d3a61-d444-4e6a-94d9-e97062e5eafe
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:00Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://399d3a61-d444-4e6a-94d9-e97062e5eafe-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:01Z"
  creationTimestamp: "2027-01-02T00:55:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5fd7b87c6c
    pod-template-generation: "1"
  name: agent-xtwzs
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6b8cc8b3-4fad-49c7-bb1a-5c00021011a9
  resourceVersion: "819"
  uid: 73bd5818-5ef3-4d8f-a557-10faff1f9c9d
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-715aefe1-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-715aefe1-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - key: pace.test/pool
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/disk-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/memory-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/pid-pressure
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://73bd5818-5ef3-4d8f-a557-10faff1f9c9d-app
    image: at-715aefe1-spent.hub.test/agent:1
    imageID: at-715aefe1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:45Z"
    pullpace.dev/release: '{"decision":"50a26683","time":"2027-01-02T00:54:45.988500876Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":1}'
    pullpace.dev/seen: "2027-01-02T00:54:45Z"
  creationTimestamp: "2027-01-02T00:54:45Z"
  generateName: app-1-6d784c4675-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 6d784c4675
  name: app-1-6d784c4675-l8g8s
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-6d784c4675
    uid: ab69d7e6-02c8-4e0b-814b-9edc48c7c368
  resourceVersion: "658"
  uid: e6877ae0-f4fb-4892-b61d-d6a8df84e996
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-1:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-2
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 6d784c4675
      matchLabels:
        app: app-1
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:52Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:46Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:52Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:52Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:46Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://fdcafb1222b44df97b60ab16d7827fd39e7045c5099796995ab553ad2483ea0f
    image: at-715aefe1-spent.hub.test/app-1:1
    imageID: at-715aefe1-spent.hub.test/app-1@sha256:dc4ade09a044a825284c63a9bf0a31ff223d132a7b1e6dba74906bb0dd989997
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:51Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.11
  hostIPs:
  - ip: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.4
  podIPs:
  - ip: 198.19.1.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:46Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:45Z"
    pullpace.dev/release: '{"decision":"c726bb23","time":"2027-01-02T00:54:46.524573458Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":1}'
    pullpace.dev/seen: "2027-01-02T00:54:45Z"
  creationTimestamp: "2027-01-02T00:54:46Z"
  generateName: app-1-6d784c4675-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 6d784c4675
  name: app-1-6d784c4675-vlf5s
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-6d784c4675
    uid: ab69d7e6-02c8-4e0b-814b-9edc48c7c368
  resourceVersion: "724"
  uid: ec1c9c54-5862-4e17-8961-1ae6b3c02359
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-1:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-1
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 6d784c4675
      matchLabels:
        app: app-1
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://dd5e645c6a16dc0be32681116ee9b4eb5fd555e779dec85af3c90359efc63c92
    image: at-715aefe1-spent.hub.test/app-1:1
    imageID: at-715aefe1-spent.hub.test/app-1@sha256:dc4ade09a044a825284c63a9bf0a31ff223d132a7b1e6dba74906bb0dd989997
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:56Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.5
  podIPs:
  - ip: 198.19.0.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:46Z"
    pullpace.dev/release: '{"decision":"c726bb23","time":"2027-01-02T00:54:46.524573458Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":2}'
    pullpace.dev/seen: "2027-01-02T00:54:46Z"
  creationTimestamp: "2027-01-02T00:54:46Z"
  generateName: app-2-698764d476-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 698764d476
  name: app-2-698764d476-fkxl7
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-698764d476
    uid: 554418a0-1890-44bb-8835-8afc9fa4a59c
  resourceVersion: "707"
  uid: d2547b3e-fa25-4646-b8e0-ca74acf74fd2
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
            - node-1
        weight: 5
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-2:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-2
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 698764d476
      matchLabels:
        app: app-2
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:56Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:56Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:56Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://61341ac8c5b8c930ed7a4b2bd8edd4b31db9be5aec687d1df6c8f01e51f66c52
    image: at-715aefe1-spent.hub.test/app-2:1
    imageID: at-715aefe1-spent.hub.test/app-2@sha256:273e7cfa33ad36e503023d3a417d19191135caf7f9d489f04fa419ee2eb5d86b
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:55Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.11
  hostIPs:
  - ip: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.5
  podIPs:
  - ip: 198.19.1.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:46Z"
    pullpace.dev/release: '{"decision":"c726bb23","time":"2027-01-02T00:54:46.524573458Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":2}'
    pullpace.dev/seen: "2027-01-02T00:54:46Z"
  creationTimestamp: "2027-01-02T00:54:46Z"
  generateName: app-2-698764d476-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 698764d476
  name: app-2-698764d476-kz6fh
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-698764d476
    uid: 554418a0-1890-44bb-8835-8afc9fa4a59c
  resourceVersion: "728"
  uid: 8b0adb40-7e10-4bab-a18e-9cd36918dce7
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
            - node-2
        weight: 5
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-2:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-1
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 698764d476
      matchLabels:
        app: app-2
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://b38bb38ef73a5d38c139cd0394330de911a3e50332dce7d5234ed099572de8ac
    image: at-715aefe1-spent.hub.test/app-2:1
    imageID: at-715aefe1-spent.hub.test/app-2@sha256:273e7cfa33ad36e503023d3a417d19191135caf7f9d489f04fa419ee2eb5d86b
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:56Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.6
  podIPs:
  - ip: 198.19.0.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:46Z"
    pullpace.dev/release: '{"decision":"b337c931","time":"2027-01-02T00:54:47.492797218Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":2}'
    pullpace.dev/seen: "2027-01-02T00:54:46Z"
  creationTimestamp: "2027-01-02T00:54:46Z"
  generateName: app-3-7b8bb4f79c-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 7b8bb4f79c
  name: app-3-7b8bb4f79c-nhzrb
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-7b8bb4f79c
    uid: d569a1b7-c8af-4959-8176-9b5586c114a3
  resourceVersion: "733"
  uid: b88d359c-41db-4bc1-9706-65c688091abe
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
            - node-1
        weight: 5
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-3:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-2
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 7b8bb4f79c
      matchLabels:
        app: app-3
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://23a7392bc2046c819ae7ce67eadb058f094092cfd8e36846e8d5780abf835f6f
    image: at-715aefe1-spent.hub.test/app-3:1
    imageID: at-715aefe1-spent.hub.test/app-3@sha256:c4078f0bf99defc0c43f3aa58e2638db1f189e1659fc0815be0a1cf4f80c9796
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:56Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.11
  hostIPs:
  - ip: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.7
  podIPs:
  - ip: 198.19.1.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:46Z"
    pullpace.dev/release: '{"decision":"b337c931","time":"2027-01-02T00:54:47.492797218Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":2}'
    pullpace.dev/seen: "2027-01-02T00:54:46Z"
  creationTimestamp: "2027-01-02T00:54:46Z"
  generateName: app-3-7b8bb4f79c-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 7b8bb4f79c
  name: app-3-7b8bb4f79c-qp57z
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-7b8bb4f79c
    uid: d569a1b7-c8af-4959-8176-9b5586c114a3
  resourceVersion: "731"
  uid: 612c15da-f7e1-4c33-a7ba-be8668f0f48f
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
            - node-2
        weight: 5
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-3:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-1
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 7b8bb4f79c
      matchLabels:
        app: app-3
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://c0161651e043034628662e5b6a137b8d60f934fe02d0172062c1ac5cc43f3620
    image: at-715aefe1-spent.hub.test/app-3:1
    imageID: at-715aefe1-spent.hub.test/app-3@sha256:c4078f0bf99defc0c43f3aa58e2638db1f189e1659fc0815be0a1cf4f80c9796
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:56Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.7
  podIPs:
  - ip: 198.19.0.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:46Z"
    pullpace.dev/release: '{"decision":"b337c931","time":"2027-01-02T00:54:47.492797218Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":2}'
    pullpace.dev/seen: "2027-01-02T00:54:46Z"
  creationTimestamp: "2027-01-02T00:54:47Z"
  generateName: app-4-7cf64647c8-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7cf64647c8
  name: app-4-7cf64647c8-f68kz
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7cf64647c8
    uid: e02fc51f-3784-4525-9e8e-24e7cb14c695
  resourceVersion: "737"
  uid: 9ec6ea28-655a-4f49-8357-6fe90e4beb96
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
            - node-2
        weight: 5
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-4:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-1
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 7cf64647c8
      matchLabels:
        app: app-4
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://9e86305e4bdf62c8bbb574d3e1354b21fed855c966617b05b74d9e99fcdbb44c
    image: at-715aefe1-spent.hub.test/app-4:1
    imageID: at-715aefe1-spent.hub.test/app-4@sha256:d545c1c98e4758a0986c41fbf6b9a508d48f7c3a92b2b6be33e5d58cfc987806
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:57Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.8
  podIPs:
  - ip: 198.19.0.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:46Z"
    pullpace.dev/release: '{"decision":"b337c931","time":"2027-01-02T00:54:47.492797218Z","reason":"Budget","cost":[{"account":"at-715aefe1-spent.hub.test/anonymous","units":1}],"preferred":2}'
    pullpace.dev/seen: "2027-01-02T00:54:46Z"
  creationTimestamp: "2027-01-02T00:54:46Z"
  generateName: app-4-7cf64647c8-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7cf64647c8
  name: app-4-7cf64647c8-nqvqv
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7cf64647c8
    uid: e02fc51f-3784-4525-9e8e-24e7cb14c695
  resourceVersion: "739"
  uid: 9d81ef5e-ce27-4b82-848c-675e4761c9e4
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
            - node-1
        weight: 5
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-2
        weight: 100
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/app-4:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-2
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 7cf64647c8
      matchLabels:
        app: app-4
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:57Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://795786c59d00b75277e9b7e69eac681f6fb1b76ed3bbc8968d0d9bf070231cbc
    image: at-715aefe1-spent.hub.test/app-4:1
    imageID: at-715aefe1-spent.hub.test/app-4@sha256:d545c1c98e4758a0986c41fbf6b9a508d48f7c3a92b2b6be33e5d58cfc987806
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:54:56Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.11
  hostIPs:
  - ip: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.6
  podIPs:
  - ip: 198.19.1.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:10Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-715aefe1-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:10Z"
    pullpace.dev/seen: "2027-01-02T00:55:10Z"
  creationTimestamp: "2027-01-02T00:55:10Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: db583800-702d-4770-b720-494a0ead7778
    batch.kubernetes.io/job-name: batch
    controller-uid: db583800-702d-4770-b720-494a0ead7778
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-xvl5t
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: db583800-702d-4770-b720-494a0ead7778
  resourceVersion: "986"
  uid: f979c5f7-27c2-4073-a796-84c37bbc270a
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/batch:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Never
  schedulerName: default-scheduler
  schedulingGates:
  - name: pullpace.dev/budget
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  topologySpreadConstraints:
  - labelSelector:
      matchLabels:
        app: batch
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: 'at-715aefe1-spent.hub.test''s rate limit is exhausted; needed: up to
      1 pull for 1 pod; ahead: 5 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:03:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: Scheduling is blocked due to non-empty scheduling gates
    reason: SchedulingGated
    status: "False"
    type: PodScheduled
  phase: Pending
  qosClass: BestEffort
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    linkerd.io/inject: disabled
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:11Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-715aefe1-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:11Z"
    pullpace.dev/seen: "2027-01-02T00:55:11Z"
  creationTimestamp: "2027-01-02T00:55:11Z"
  generation: 1
  labels:
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-5cc42b989a0e4c28
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 2fdc31b3-fa9c-49cc-a3f2-e6e91355dbc7
  resourceVersion: "990"
  uid: 35e54135-ac49-4564-ad7f-9e0124b818fb
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - node-2
  automountServiceAccountToken: false
  containers:
  - command:
    - /pullpace.dev/not-run
    image: at-715aefe1-spent.hub.test/probe:1
    imagePullPolicy: IfNotPresent
    name: image-0
    resources:
      limits:
        cpu: 10m
        memory: 16Mi
      requests:
        cpu: "0"
        memory: "0"
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /pullpace.dev
      name: not-run
      readOnly: true
  dnsPolicy: ClusterFirst
  enableServiceLinks: false
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Never
  schedulerName: default-scheduler
  schedulingGates:
  - name: pullpace.dev/budget
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    seccompProfile:
      type: RuntimeDefault
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  volumes:
  - downwardAPI:
      defaultMode: 420
      items:
      - fieldRef:
          apiVersion: v1
          fieldPath: metadata.name
        mode: 365
        path: not-run
    name: not-run
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:11Z"
    message: Scheduling is blocked due to non-empty scheduling gates
    reason: SchedulingGated
    status: "False"
    type: PodScheduled
  phase: Pending
  qosClass: Burstable
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    linkerd.io/inject: disabled
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:11Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-715aefe1-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:11Z"
    pullpace.dev/seen: "2027-01-02T00:55:11Z"
  creationTimestamp: "2027-01-02T00:55:11Z"
  generation: 1
  labels:
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-a830fcb5762c06af
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 2fdc31b3-fa9c-49cc-a3f2-e6e91355dbc7
  resourceVersion: "991"
  uid: c8398b1d-860a-4e04-bee8-cf3dc80624c4
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - node-1
  automountServiceAccountToken: false
  containers:
  - command:
    - /pullpace.dev/not-run
    image: at-715aefe1-spent.hub.test/probe:1
    imagePullPolicy: IfNotPresent
    name: image-0
    resources:
      limits:
        cpu: 10m
        memory: 16Mi
      requests:
        cpu: "0"
        memory: "0"
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    volumeMounts:
    - mountPath: /pullpace.dev
      name: not-run
      readOnly: true
  dnsPolicy: ClusterFirst
  enableServiceLinks: false
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Never
  schedulerName: default-scheduler
  schedulingGates:
  - name: pullpace.dev/budget
  securityContext:
    runAsNonRoot: true
    runAsUser: 65534
    seccompProfile:
      type: RuntimeDefault
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
  volumes:
  - downwardAPI:
      defaultMode: 420
      items:
      - fieldRef:
          apiVersion: v1
          fieldPath: metadata.name
        mode: 365
        path: not-run
    name: not-run
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:11Z"
    message: Scheduling is blocked due to non-empty scheduling gates
    reason: SchedulingGated
    status: "False"
    type: PodScheduled
  phase: Pending
  qosClass: Burstable
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:03Z"
  creationTimestamp: "2027-01-02T00:55:03Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-5w6jp
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: e84431ad-fef5-48cc-999c-2555acef8808
  resourceVersion: "916"
  uid: dceeffd8-9bbb-483a-bd3d-aa8cb8ee0ff8
spec:
  automountServiceAccountToken: false
  containers:
  - image: infra.test/pace/idle:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-2
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:06Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:06Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:06Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8783bf61d068af712c72a8b0b3b38fe39d1aec7fc1f95865a585cbd586a7e206
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:78c2dfb42eac0ab24762b218c5ff7ee108d328883e13cb4a72dda3afcc73d310
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:05Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.11
  hostIPs:
  - ip: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.8
  podIPs:
  - ip: 198.19.1.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:03Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:03Z"
  creationTimestamp: "2027-01-02T00:55:03Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-phxgr
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: e84431ad-fef5-48cc-999c-2555acef8808
  resourceVersion: "921"
  uid: c67b52bc-300c-47a8-88f4-d8b0725ce180
spec:
  automountServiceAccountToken: false
  containers:
  - image: infra.test/pace/idle:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: node-1
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:06Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:06Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:06Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://de0192c70a91c31f1b5b052f4a7bc668973f02aa3c9bafb74c9ef51a4ce3674f
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:78c2dfb42eac0ab24762b218c5ff7ee108d328883e13cb4a72dda3afcc73d310
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:05Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.0.9
  podIPs:
  - ip: 198.19.0.9
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:03Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:08Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-715aefe1-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:08Z"
    pullpace.dev/seen: "2027-01-02T00:55:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  generateName: web-6859486d4d-
  generation: 1
  labels:
    app: web
    pod-template-hash: 6859486d4d
    pullpace.dev/held: "true"
  name: web-6859486d4d-hbgrw
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-6859486d4d
    uid: 0eede038-d023-48ff-b9bd-f032d272c90a
  resourceVersion: "940"
  uid: 26c9c862-99e4-4519-83de-3756a8a3b4e0
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/web:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  schedulingGates:
  - name: pullpace.dev/budget
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    message: 'at-715aefe1-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:03:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    message: Scheduling is blocked due to non-empty scheduling gates
    reason: SchedulingGated
    status: "False"
    type: PodScheduled
  phase: Pending
  qosClass: BestEffort
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:08Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-715aefe1-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:08Z"
    pullpace.dev/seen: "2027-01-02T00:55:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  generateName: web-6859486d4d-
  generation: 1
  labels:
    app: web
    pod-template-hash: 6859486d4d
    pullpace.dev/held: "true"
  name: web-6859486d4d-vn8pk
  namespace: at-715aefe1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-6859486d4d
    uid: 0eede038-d023-48ff-b9bd-f032d272c90a
  resourceVersion: "941"
  uid: 21d89512-d39a-4481-917b-ea543e739c82
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-715aefe1-spent.hub.test/web:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  preemptionPolicy: PreemptLowerPriority
  priority: 0
  restartPolicy: Always
  schedulerName: default-scheduler
  schedulingGates:
  - name: pullpace.dev/budget
  securityContext: {}
  serviceAccount: default
  serviceAccountName: default
  terminationGracePeriodSeconds: 0
  tolerations:
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    operator: Exists
    tolerationSeconds: 300
  - effect: NoExecute
    key: node.kubernetes.io/unreachable
    operator: Exists
    tolerationSeconds: 300
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    message: 'at-715aefe1-spent.hub.test''s rate limit is exhausted; needed: up to
      1 pull for 1 pod; expected 2027-01-02T01:03:00Z - 2027-01-02T01:03:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    message: Scheduling is blocked due to non-empty scheduling gates
    reason: SchedulingGated
    status: "False"
    type: PodScheduled
  phase: Pending
  qosClass: BestEffort
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:03:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-715aefe1-spent-new-1
  resourceVersion: "964"
  uid: a076e9e6-47e7-4bc5-86d3-264a91988c80
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:09Z"
    lastTransitionTime: "2027-01-02T00:55:09Z"
    message: 'at-715aefe1-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:03:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:08Z"
    lastTransitionTime: "2027-01-02T00:55:08Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-new-1-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:03:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-715aefe1-spent-new-2
  resourceVersion: "965"
  uid: 5f4a10d7-da73-49f4-9b5c-a16a3cefe008
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:09Z"
    lastTransitionTime: "2027-01-02T00:55:09Z"
    message: 'at-715aefe1-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:03:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:08Z"
    lastTransitionTime: "2027-01-02T00:55:08Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-new-2-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: at-715aefe1-spent.hub.test''s rate
      limit is exhausted; needed: up to 1 pull for 1 node; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:03:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-715aefe1-spent-new-3
  resourceVersion: "963"
  uid: 6519a4d4-70a4-417b-b5b1-2a8c755a9e79
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:09Z"
    lastTransitionTime: "2027-01-02T00:55:09Z"
    message: 'at-715aefe1-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:03:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:08Z"
    lastTransitionTime: "2027-01-02T00:55:08Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-new-3-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-1
  resourceVersion: "906"
  uid: 8a61ea05-110f-4177-ba9f-f552bbcc4362
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:04Z"
    lastTransitionTime: "2027-01-02T00:55:04Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-1-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-2
  resourceVersion: "870"
  uid: 74189f85-b9c9-4161-ab0f-2722a0d3732f
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:02Z"
    lastTransitionTime: "2027-01-02T00:55:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-2-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-3
  resourceVersion: "884"
  uid: c87fa4f3-f10b-4414-bb38-fdc392322bb1
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:03Z"
    lastTransitionTime: "2027-01-02T00:55:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-3-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-4
  resourceVersion: "881"
  uid: 2301edbe-0980-4932-9ac7-227d945d3339
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:03Z"
    lastTransitionTime: "2027-01-02T00:55:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-4-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-5
  resourceVersion: "886"
  uid: 6d6ad233-9c67-457c-87d3-d099aa8f4680
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:03Z"
    lastTransitionTime: "2027-01-02T00:55:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-5-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-6
  resourceVersion: "867"
  uid: 1316c640-0672-4c78-88ac-73d9b08b3ca2
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:02Z"
    lastTransitionTime: "2027-01-02T00:55:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-6-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-7
  resourceVersion: "882"
  uid: 0e69188c-0586-49ef-a299-8861c62d5c73
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:03Z"
    lastTransitionTime: "2027-01-02T00:55:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-7-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"7e2822d7","time":"2027-01-02T00:55:00.136615937Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:54:59Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-715aefe1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-715aefe1-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-715aefe1-spent-warm-8
  resourceVersion: "866"
  uid: 0e935658-e91c-4a33-82b7-a1be7d7c891b
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-715aefe1-spent
status:
  allocatable:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  capacity:
    cpu: "4"
    memory: 16Gi
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:55:02Z"
    lastTransitionTime: "2027-01-02T00:55:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:59Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-715aefe1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-715aefe1-spent-warm-8-1
    containerRuntimeVersion: ""
    kernelVersion: ""
    kubeProxyVersion: ""
    kubeletVersion: ""
    machineID: ""
    operatingSystem: ""
    osImage: ""
    systemUUID: ""
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    volumes.kubernetes.io/controller-managed-attach-detach: "true"
  creationTimestamp: "2027-01-02T00:54:12Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "519"
  uid: 574004f3-1f7a-4b47-8910-062e508ff3ef
spec: {}
status:
  addresses:
  - address: 198.18.64.10
    type: InternalIP
  - address: node-1
    type: Hostname
  allocatable:
    cpu: "2"
    ephemeral-storage: 264007284Ki
    hugepages-1Gi: "0"
    hugepages-2Mi: "0"
    memory: 24629988Ki
    pods: "110"
  capacity:
    cpu: "2"
    ephemeral-storage: 264212084Ki
    hugepages-1Gi: "0"
    hugepages-2Mi: "0"
    memory: 24681188Ki
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:54:28Z"
    lastTransitionTime: "2027-01-02T00:54:28Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:45Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:54:45Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:54:45Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:54:45Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet is posting ready status
    reason: KubeletReady
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 10250
  features:
    supplementalGroupsPolicy: true
  images:
  - names:
    - infra.test/pullpace/pacer@sha256:e5867e5022291bdf47665aa23283c6511295ca9169fa03f02712cf40ddaa5295
    sizeBytes: 15720839
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 57323348-3350-3544-4349-474c59444d59
    containerRuntimeVersion: containerd://2.4.2+unknown
    kernelVersion: 7.3.0-fc-v793
    kubeProxyVersion: ""
    kubeletVersion: v1.34.3
    machineID: "00000000000000000000000000000001"
    operatingSystem: linux
    osImage: Debian GNU/Linux 12 (bookworm)
    systemUUID: "00000000000000000000000000000001"
  runtimeHandlers:
  - features:
      recursiveReadOnlyMounts: true
      userNamespaces: false
    name: ""
  - features:
      recursiveReadOnlyMounts: true
      userNamespaces: false
    name: runc
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    volumes.kubernetes.io/controller-managed-attach-detach: "true"
  creationTimestamp: "2027-01-02T00:54:12Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "514"
  uid: 20476029-4e1c-4fb9-bc9d-8720c5d90b65
spec: {}
status:
  addresses:
  - address: 198.18.64.11
    type: InternalIP
  - address: node-2
    type: Hostname
  allocatable:
    cpu: "2"
    ephemeral-storage: 264007284Ki
    hugepages-1Gi: "0"
    hugepages-2Mi: "0"
    memory: 24629988Ki
    pods: "110"
  capacity:
    cpu: "2"
    ephemeral-storage: 264212084Ki
    hugepages-1Gi: "0"
    hugepages-2Mi: "0"
    memory: 24681188Ki
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-02T00:54:28Z"
    lastTransitionTime: "2027-01-02T00:54:28Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:44Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:54:44Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:54:44Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:54:44Z"
    lastTransitionTime: "2027-01-02T00:54:12Z"
    message: kubelet is posting ready status
    reason: KubeletReady
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 10250
  features:
    supplementalGroupsPolicy: true
  images:
  - names:
    - infra.test/pullpace/pacer@sha256:e5867e5022291bdf47665aa23283c6511295ca9169fa03f02712cf40ddaa5295
    sizeBytes: 15720839
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 5746545a-474e-5155-5441-564c56533556
    containerRuntimeVersion: containerd://2.4.2+unknown
    kernelVersion: 7.3.0-fc-v793
    kubeProxyVersion: ""
    kubeletVersion: v1.34.3
    machineID: "00000000000000000000000000000002"
    operatingSystem: linux
    osImage: Debian GNU/Linux 12 (bookworm)
    systemUUID: "00000000000000000000000000000002"
  runtimeHandlers:
  - features:
      recursiveReadOnlyMounts: true
      userNamespaces: false
    name: ""
  - features:
      recursiveReadOnlyMounts: true
      userNamespaces: false
    name: runc
