apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-02T00:55:37Z"
  generation: 1
  name: default
  resourceVersion: "931"
  uid: e4b76df5-14aa-45fb-a010-404f3e2f52a7
spec:
  mode: Enforce
  nodes:
    hold: true
  placement:
    rebalance: true
    spareCopies: true
  pullFirst:
    rollouts: WhenAtRisk
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:40Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:40Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-02T00:55:40Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-02T00:55:42Z"
    message: a dry-run pod was gated in 34 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-02T00:55:42Z"
  held: 5
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-02T00:55:43Z"
  generation: 1
  name: at-387acc70-silent
  resourceVersion: "907"
  uid: 11c2b141-a22d-4c4d-b7e7-a49156df756b
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNvs+yuWswCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTUyMFoXDTI4MDEwMjAw
      NTUyMFowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEKvUd6v2b7e+vP3aQEEREIPVdIZVsWtGZLFF7X48K
      VgiS97r3oWY/j0d57lOdOhI7L8UUm1hxguMLCLWA+AgU2qNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFCcdB8tL2tdXLHsKnLXU
      mntGyWjEMAoGCCqGSM49BAMCA0gAMEUCIQCDPzg5zeNAzAyjrq2cpJopiSPkfUxr
      /+Sv9zL7bUdU0AIgHe5RmpLZZzsdvZ4fbPbd0F8sFfWtEf/3Kz6LXSiyW6A=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-387acc70-silent.hub.test
status:
  accounts:
  - account: at-387acc70-silent.hub.test/anonymous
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
        since: "2027-01-02T00:55:50.576651Z"
        state: paused
        until: "2027-01-02T00:56:14.739531Z"
      state: paused
      until: "2027-01-02T00:56:15Z"
    day:
      end: "2027-01-02T01:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/at-387acc70-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-02T00:55:50Z"
      maxInFlight: 1
      servedPerMinute: 2
      since: "2027-01-02T00:55:50Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 2
    spent:
    - end: "2027-01-02T00:56:05.625000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-387acc70-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-02T00:56:02Z"
    - image: at-387acc70-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-02T00:56:04Z"
    usedBy:
    - last: "2027-01-02T00:56:05.625000Z"
      units: 2
      workload: Deployment/at-387acc70-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:43Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:49Z"
    message: at-387acc70-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:55:43Z"
    message: 'at-387acc70-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:55:43Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:55:43Z"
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
  creationTimestamp: "2027-01-02T00:55:56Z"
  generation: 1
  name: at-387acc70-spent
  resourceVersion: "905"
  uid: 6e45c3cc-6eeb-4175-92ae-373e6a6a69aa
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNvs+yuWswCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTUyMFoXDTI4MDEwMjAw
      NTUyMFowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEKvUd6v2b7e+vP3aQEEREIPVdIZVsWtGZLFF7X48K
      VgiS97r3oWY/j0d57lOdOhI7L8UUm1hxguMLCLWA+AgU2qNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFCcdB8tL2tdXLHsKnLXU
      mntGyWjEMAoGCCqGSM49BAMCA0gAMEUCIQCDPzg5zeNAzAyjrq2cpJopiSPkfUxr
      /+Sv9zL7bUdU0AIgHe5RmpLZZzsdvZ4fbPbd0F8sFfWtEf/3Kz6LXSiyW6A=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-387acc70-spent.hub.test
status:
  accounts:
  - account: at-387acc70-spent.hub.test/anonymous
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
        workload: Node//at-387acc70-spent
      - hours:
        - 2
        workload: Deployment/at-387acc70-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-387acc70-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-387acc70-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-387acc70-spent/app-4
    demand: 6
    forecast:
      from: "2027-01-02T01:04:00Z"
      to: "2027-01-02T01:05:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 6
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:56:00.000000Z"
      units: 4
    - end: "2027-01-02T00:56:07.500000Z"
      units: 12
    ungatedDemand: 0
    unlisted:
    - image: at-387acc70-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-02T00:55:59Z"
    - image: at-387acc70-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-02T00:55:59Z"
    - image: at-387acc70-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-02T00:55:59Z"
    - image: at-387acc70-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-02T00:55:59Z"
    - image: at-387acc70-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-02T00:56:00Z"
    - image: at-387acc70-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-02T00:56:00Z"
    - image: at-387acc70-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-02T00:56:00Z"
    - image: at-387acc70-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-02T00:56:00Z"
    usedBy:
    - last: "2027-01-02T00:56:07.500000Z"
      units: 8
      workload: Node//at-387acc70-spent
    - last: "2027-01-02T00:56:07.500000Z"
      units: 2
      workload: Deployment/at-387acc70-spent/app-1
    - last: "2027-01-02T00:56:00.000000Z"
      units: 2
      workload: Deployment/at-387acc70-spent/app-2
    - last: "2027-01-02T00:56:07.500000Z"
      units: 2
      workload: Deployment/at-387acc70-spent/app-3
    - last: "2027-01-02T00:56:07.500000Z"
      units: 2
      workload: Deployment/at-387acc70-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:57Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:57Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:55:57Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:55:57Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:55:57Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  holds:
    changedAt: "2027-01-02T00:56:05Z"
    entries:
    - account: at-387acc70-spent.hub.test/anonymous
      expected:
        from: "2027-01-02T01:04:00Z"
        to: "2027-01-02T01:05:00Z"
      message: 'at-387acc70-spent.hub.test''s rate limit is exhausted; needed: up
        to 2 pulls for 2 pods; ahead: 3 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - Deployment/at-387acc70-spent/web
    - account: at-387acc70-spent.hub.test/anonymous
      expected:
        from: "2027-01-02T01:04:00Z"
        to: "2027-01-02T01:05:00Z"
      message: 'at-387acc70-spent.hub.test''s rate limit is exhausted; needed: up
        to 1 pull for 1 pod; ahead: 5 pods'
      pods: 1
      reason: WaitingForBudget
      workloads:
      - Job/at-387acc70-spent/batch
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-02T00:56:05Z"
  generation: 1
  name: batch
  namespace: at-387acc70-spent
  resourceVersion: "940"
  uid: a05b377f-f74d-4cb9-9854-86d160aff7b6
spec:
  images:
  - image: at-387acc70-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:56:05Z"
    message: 0 of 2 nodes have the images. 2 wait for spare quota at at-387acc70-spent.hub.test.
      The last node should have them by 01:04 UTC.
    observedGeneration: 1
    reason: WaitingForBudget
    status: "False"
    type: Ready
  expected:
    from: "2027-01-02T01:04:00Z"
    to: "2027-01-02T01:04:00Z"
  nodes: 2
  observedGeneration: 1
  waiting: 2
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: "2027-01-02T00:56:05Z"
  generation: 2
  name: ledger
  namespace: at-387acc70-spent
  resourceVersion: "958"
  uid: 8047f2f4-d8ba-4fdf-ab4b-2d12738775cf
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app: ledger
  strategy:
    type: Recreate
  template:
    metadata:
      labels:
        app: ledger
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-387acc70-spent.hub.test/ledger:1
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
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app: ledger
        matchLabelKeys:
        - pod-template-hash
        maxSkew: 1
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
status:
  availableReplicas: 1
  conditions:
  - lastTransitionTime: "2027-01-02T00:56:06Z"
    lastUpdateTime: "2027-01-02T00:56:06Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-02T00:56:05Z"
    lastUpdateTime: "2027-01-02T00:56:06Z"
    message: ReplicaSet "ledger-9f74d754f" has successfully progressed.
    reason: NewReplicaSetAvailable
    status: "True"
    type: Progressing
  - lastTransitionTime: "2027-01-02T00:56:07Z"
    lastUpdateTime: "2027-01-02T00:56:07Z"
    message: 'unable to delete pods: admission webhook "deletions.pullpace.dev" denied
      the request: This pod keeps running, because the registry''s quota is too low
      for its replacement, or pulls from that registry are failing. Pace pre-pulls
      the new images when it is this pod''s turn. The rollout continues when they
      are pulled, or at 2027-01-03T00:56:07Z unless the pull fails. To replace the
      pods now, run: kubectl pace expedite deploy/ledger -n at-387acc70-spent --now
      --reason TEXT'
    reason: FailedDelete
    status: "True"
    type: ReplicaFailure
  observedGeneration: 2
  readyReplicas: 1
  replicas: 1
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "2"
    pullpace.dev/saved: '{"maxUnavailable":1,"maxSurge":"100%","progressDeadlineSeconds":700}'
  creationTimestamp: "2027-01-02T00:56:03Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-387acc70-spent
  resourceVersion: "874"
  uid: 216a53b2-a3ec-49a4-a2d6-2f73b9657f97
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
      - image: at-387acc70-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-02T00:56:03Z"
    lastUpdateTime: "2027-01-02T00:56:03Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-02T00:56:03Z"
    lastUpdateTime: "2027-01-02T00:56:04Z"
    message: ReplicaSet "web-7b8fc456cc" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-02T00:56:05Z"}'
  creationTimestamp: "2027-01-02T00:56:05Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
    batch.kubernetes.io/job-name: batch
    controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
    job-name: batch
  name: batch
  namespace: at-387acc70-spent
  resourceVersion: "903"
  uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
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
      batch.kubernetes.io/controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
        batch.kubernetes.io/job-name: batch
        controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-387acc70-spent.hub.test/batch:1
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
  startTime: "2027-01-02T00:56:05Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:55:50.098030474Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:55:50Z"
  creationTimestamp: "2027-01-02T00:55:50Z"
  generateName: throttled-7fcb666f6-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 7fcb666f6
  name: throttled-7fcb666f6-mz27s
  namespace: at-387acc70-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-7fcb666f6
    uid: 589d9363-0b32-48f5-aed7-3a1855614195
  resourceVersion: "812"
  uid: 2a3ecc8c-483a-4e48-993e-bd1a57e26b2a
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-silent.hub.test/throttled:1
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
        - 7fcb666f6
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
    lastTransitionTime: "2027-01-02T00:55:50Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:50Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:02Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:02Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:50Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://6a7abbfcbbea0e6b9c0053aadfc53d4ae22c9a2e960a1f67027235d550a5e85d
    image: at-387acc70-silent.hub.test/throttled:1
    imageID: at-387acc70-silent.hub.test/throttled@sha256:b51c8f238a78cbea03b8df34c6605c71f0f012d3c8104ae727c74c25921adfb2
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:02Z"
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
  startTime: "2027-01-02T00:55:50Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:55:50.06939208Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:55:50Z"
  creationTimestamp: "2027-01-02T00:55:50Z"
  generateName: throttled-7fcb666f6-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 7fcb666f6
  name: throttled-7fcb666f6-twp4l
  namespace: at-387acc70-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-7fcb666f6
    uid: 589d9363-0b32-48f5-aed7-3a1855614195
  resourceVersion: "858"
  uid: 6584dde3-ec57-4d21-be6f-6e35514b8b93
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-silent.hub.test/throttled:1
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
        - 7fcb666f6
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
    lastTransitionTime: "2027-01-02T00:55:50Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:50Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:04Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:04Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:50Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://e18e9428a3fc10a90b5ded43110f894e1f2e3b58873b4e408fc1914b8d3b765f
    image: at-387acc70-silent.hub.test/throttled:1
    imageID: at-387acc70-silent.hub.test/throttled@sha256:b51c8f238a78cbea03b8df34c6605c71f0f012d3c8104ae727c74c25921adfb2
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:03Z"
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
  startTime: "2027-01-02T00:55:50Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:01Z"
  creationTimestamp: "2027-01-02T00:56:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-5cjbw
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "754"
  uid: 913ef10d-f838-40fd-86f1-cd0ddd0fce89
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://913ef10d-f838-40fd-86f1-cd0ddd0fce89-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:01Z"
  creationTimestamp: "2027-01-02T00:56:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-86s48
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "794"
  uid: 8ef3b34f-197f-4e5e-9ce7-054d03c5dc3f
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8ef3b34f-197f-4e5e-9ce7-054d03c5dc3f-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:01Z"
  creationTimestamp: "2027-01-02T00:56:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-8qf45
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "792"
  uid: 02ad1e6d-5213-4469-bc33-a650bf1819b1
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://02ad1e6d-5213-4469-bc33-a650bf1819b1-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:00Z"
  creationTimestamp: "2027-01-02T00:56:00Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-cdxnq
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "733"
  uid: 801096fd-a9ed-4cdc-bd36-ee5e0344c05b
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://801096fd-a9ed-4cdc-bd36-ee5e0344c05b-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:01Z"
  creationTimestamp: "2027-01-02T00:56:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-fqg6f
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "788"
  uid: f49f279c-939f-40e7-ba2d-6d95f0382e2f
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f49f279c-939f-40e7-ba2d-6d95f0382e2f-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:00Z"
  creationTimestamp: "2027-01-02T00:56:00Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-nvz7w
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "742"
  uid: bbef902e-945a-4881-918b-13a65ab5ffc9
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://bbef902e-945a-4881-918b-13a65ab5ffc9-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:01Z"
  creationTimestamp: "2027-01-02T00:56:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-prvf7
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "779"
  uid: a1afc4c1-3fa4-46b9-affe-dab8fb0b62a1
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://a1afc4c1-3fa4-46b9-affe-dab8fb0b62a1-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:01Z"
  creationTimestamp: "2027-01-02T00:56:01Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5c67cd6967
    pod-template-generation: "1"
  name: agent-sx8xc
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: ad539af3-6e46-4301-8087-6a82a281a34e
  resourceVersion: "780"
  uid: 503f1e23-597b-4fcf-9a14-b83431b85770
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-387acc70-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-387acc70-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-387acc70-spent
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
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:01Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://503f1e23-597b-4fcf-9a14-b83431b85770-app
    image: at-387acc70-spent.hub.test/agent:1
    imageID: at-387acc70-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:56:01Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:01Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"5d541303","time":"2027-01-02T00:55:57.337737541Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-1-5bbb9f668-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5bbb9f668
  name: app-1-5bbb9f668-bd5nt
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5bbb9f668
    uid: 452b4160-dab9-4420-9ceb-45264758650a
  resourceVersion: "649"
  uid: 5f8cb254-78ee-41bc-840b-2c5cbb9b09c1
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-1:1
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
        - 5bbb9f668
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8e446f6ba491b61c6d85c5d924b80c2234cba3c0c2c8e023a3d9fa68701eb194
    image: at-387acc70-spent.hub.test/app-1:1
    imageID: at-387acc70-spent.hub.test/app-1@sha256:03f080af2a7307452e8e2e14a4d74dd5d2b34656fc4b061532bca56846ea5840
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:57Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"5d541303","time":"2027-01-02T00:55:57.337737541Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-1-5bbb9f668-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5bbb9f668
  name: app-1-5bbb9f668-jtwvk
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5bbb9f668
    uid: 452b4160-dab9-4420-9ceb-45264758650a
  resourceVersion: "664"
  uid: ed1817b7-8dc8-46b7-b308-d7c8853f1089
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-1:1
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
        - 5bbb9f668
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://62440668a9d21abd144f55dea5958cc3f0c6e5bfbecd1c1da14e7d71bce76c37
    image: at-387acc70-spent.hub.test/app-1:1
    imageID: at-387acc70-spent.hub.test/app-1@sha256:03f080af2a7307452e8e2e14a4d74dd5d2b34656fc4b061532bca56846ea5840
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:57Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"5d541303","time":"2027-01-02T00:55:57.337737541Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-2-69bb64f86c-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 69bb64f86c
  name: app-2-69bb64f86c-97gvg
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-69bb64f86c
    uid: 7b284b7f-149a-4dc9-a8a4-e3cad58fec49
  resourceVersion: "628"
  uid: 338610ec-400c-4b4e-a4fb-0d6eb1e4caa0
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-2:1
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
        - 69bb64f86c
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
    lastTransitionTime: "2027-01-02T00:55:58Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:58Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:58Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://c9e2ba1c9629a0580d827e905e294c2c665ac4702360dd2412a3d45017700c72
    image: at-387acc70-spent.hub.test/app-2:1
    imageID: at-387acc70-spent.hub.test/app-2@sha256:8d50a3195da0e3d0a3355fa2c49cb9f3e6ffe2a3a8cd92018acd68565d39de74
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:58Z"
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
  startTime: "2027-01-02T00:55:57Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"e986f1c1","time":"2027-01-02T00:55:57.506007584Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-2-69bb64f86c-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 69bb64f86c
  name: app-2-69bb64f86c-wsj4n
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-69bb64f86c
    uid: 7b284b7f-149a-4dc9-a8a4-e3cad58fec49
  resourceVersion: "652"
  uid: c8f55cc1-fb3f-4012-87ac-d0329017a357
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-2:1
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
        - 69bb64f86c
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://1b1b577729d57e20c945a1b5030d92299cbef7759b9d8d4a2d7b52b771770f5a
    image: at-387acc70-spent.hub.test/app-2:1
    imageID: at-387acc70-spent.hub.test/app-2@sha256:8d50a3195da0e3d0a3355fa2c49cb9f3e6ffe2a3a8cd92018acd68565d39de74
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:57Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"e986f1c1","time":"2027-01-02T00:55:57.506007584Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-3-56978944fd-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 56978944fd
  name: app-3-56978944fd-4gw6f
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-56978944fd
    uid: bf501fed-0633-4989-8af6-e80ddc844eb9
  resourceVersion: "666"
  uid: 1ac07ee1-41f2-4675-a253-cbda1833ca3d
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-3:1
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
        - 56978944fd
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://751ceafb02056861cc1fbaaf6c607757142eb1be44da0bb1a1e1472ba42fc212
    image: at-387acc70-spent.hub.test/app-3:1
    imageID: at-387acc70-spent.hub.test/app-3@sha256:67d5ae7295806218eb91899e35a6a36aa10c0543fc5384bece16a43b95bdfc88
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:57Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"405470ba","time":"2027-01-02T00:55:57.75950166Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-3-56978944fd-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 56978944fd
  name: app-3-56978944fd-r5zxb
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-56978944fd
    uid: bf501fed-0633-4989-8af6-e80ddc844eb9
  resourceVersion: "657"
  uid: 001ddaca-48aa-44ad-9d31-9f9269a5c0b1
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-3:1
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
        - 56978944fd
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:58Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://63dd15d6674e778e9137b6dd97c598472fc17302a266d70ced8f5bd195067451
    image: at-387acc70-spent.hub.test/app-3:1
    imageID: at-387acc70-spent.hub.test/app-3@sha256:67d5ae7295806218eb91899e35a6a36aa10c0543fc5384bece16a43b95bdfc88
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"405470ba","time":"2027-01-02T00:55:57.75950166Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-4-7b6cc9ff5c-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7b6cc9ff5c
  name: app-4-7b6cc9ff5c-cmmvd
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7b6cc9ff5c
    uid: 772bbd61-6710-4ae7-a0cc-4afd07678b28
  resourceVersion: "655"
  uid: 7c546e41-0b3a-4d17-89d8-d18b6b75a294
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-4:1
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
        - 7b6cc9ff5c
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:57Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f8139722c6fe058c81af509a5d615912668808652642e53dbb7111fc1e35d753
    image: at-387acc70-spent.hub.test/app-4:1
    imageID: at-387acc70-spent.hub.test/app-4@sha256:810cc38811e881132c0ca2111b31e9e71dadfbed114e33733e86fa0488d9634d
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:57Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:57Z"
    pullpace.dev/release: '{"decision":"ad97ca34","time":"2027-01-02T00:55:57.983359427Z","reason":"Budget","cost":[{"account":"at-387acc70-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:57Z"
  creationTimestamp: "2027-01-02T00:55:57Z"
  generateName: app-4-7b6cc9ff5c-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7b6cc9ff5c
  name: app-4-7b6cc9ff5c-m4dk4
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7b6cc9ff5c
    uid: 772bbd61-6710-4ae7-a0cc-4afd07678b28
  resourceVersion: "672"
  uid: 8de87bc3-d573-42e1-bde5-81b02541effe
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/app-4:1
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
        - 7b6cc9ff5c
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
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:58Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:59Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:58Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f180148c0a6e927cedf996b27e9b6165360c883ab76fc41e93a1abbfbe725dbd
    image: at-387acc70-spent.hub.test/app-4:1
    imageID: at-387acc70-spent.hub.test/app-4@sha256:810cc38811e881132c0ca2111b31e9e71dadfbed114e33733e86fa0488d9634d
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:59Z"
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
  startTime: "2027-01-02T00:55:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:56:05Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-387acc70-spent'
    pullpace.dev/hold-until: "2027-01-03T00:56:05Z"
    pullpace.dev/seen: "2027-01-02T00:56:05Z"
  creationTimestamp: "2027-01-02T00:56:05Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
    batch.kubernetes.io/job-name: batch
    controller-uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-hsnqr
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: 392bff7d-46f6-4421-a2ec-7c0fdec45ebd
  resourceVersion: "920"
  uid: 82dea8d6-a9e6-4566-a74a-36791358e58e
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-02T00:56:05Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:05Z"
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
    pullpace.dev/deletion: '{"revision":"6629d8ebf3a57d01","since":"2027-01-02T00:56:07Z","state":"Queued","risk":"QuotaShort"}'
    pullpace.dev/hold-reason: 'Queued: This pod keeps running, because the registry''s
      quota is too low for its replacement, or pulls from that registry are failing.
      Pace pre-pulls the new images when it is this pod''s turn.'
    pullpace.dev/hold-until: "2027-01-03T00:56:07Z"
    pullpace.dev/seen: "2027-01-02T00:56:05Z"
  creationTimestamp: "2027-01-02T00:56:05Z"
  generateName: ledger-9f74d754f-
  generation: 1
  labels:
    app: ledger
    pod-template-hash: 9f74d754f
    pullpace.dev/held: "true"
  name: ledger-9f74d754f-j64c2
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: ledger-9f74d754f
    uid: 5e35f875-0815-4af5-b35b-9025e80ed3c3
  resourceVersion: "954"
  uid: 283003e9-60eb-4d72-a23a-a78e4f224802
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
  topologySpreadConstraints:
  - labelSelector:
      matchExpressions:
      - key: pod-template-hash
        operator: In
        values:
        - 9f74d754f
      matchLabels:
        app: ledger
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:06Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:05Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:06Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:06Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:05Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://51a5731cdee12d3122809e451d0bab07e8c545941e5331a398d9d04c9cb168d0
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
        startedAt: "2027-01-02T00:56:05Z"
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
  podIP: 198.19.1.9
  podIPs:
  - ip: 198.19.1.9
  qosClass: BestEffort
  startTime: "2027-01-02T00:56:05Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    appmesh.k8s.aws/sidecarInjectorWebhook: disabled
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    consul.hashicorp.com/connect-inject: "false"
    dynatrace.com/inject: "false"
    instrumentation.opentelemetry.io/inject-apache-httpd: "false"
    instrumentation.opentelemetry.io/inject-dotnet: "false"
    instrumentation.opentelemetry.io/inject-go: "false"
    instrumentation.opentelemetry.io/inject-java: "false"
    instrumentation.opentelemetry.io/inject-nginx: "false"
    instrumentation.opentelemetry.io/inject-nodejs: "false"
    instrumentation.opentelemetry.io/inject-python: "false"
    instrumentation.opentelemetry.io/inject-sdk: "false"
    linkerd.io/inject: disabled
    openservicemesh.io/sidecar-injection: disabled
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:56:05Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-387acc70-spent'
    pullpace.dev/hold-until: "2027-01-03T00:56:05Z"
    pullpace.dev/seen: "2027-01-02T00:56:05Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:56:05Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-40efda9198684816
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: a05b377f-f74d-4cb9-9854-86d160aff7b6
  resourceVersion: "930"
  uid: 027b7d40-b12e-4c56-a6f1-66efb386a5e0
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
    image: at-387acc70-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:56:05Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:05Z"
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
    appmesh.k8s.aws/sidecarInjectorWebhook: disabled
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    consul.hashicorp.com/connect-inject: "false"
    dynatrace.com/inject: "false"
    instrumentation.opentelemetry.io/inject-apache-httpd: "false"
    instrumentation.opentelemetry.io/inject-dotnet: "false"
    instrumentation.opentelemetry.io/inject-go: "false"
    instrumentation.opentelemetry.io/inject-java: "false"
    instrumentation.opentelemetry.io/inject-nginx: "false"
    instrumentation.opentelemetry.io/inject-nodejs: "false"
    instrumentation.opentelemetry.io/inject-python: "false"
    instrumentation.opentelemetry.io/inject-sdk: "false"
    linkerd.io/inject: disabled
    openservicemesh.io/sidecar-injection: disabled
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:56:05Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-387acc70-spent'
    pullpace.dev/hold-until: "2027-01-03T00:56:05Z"
    pullpace.dev/seen: "2027-01-02T00:56:05Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:56:05Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-641f0577e0ac3496
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: a05b377f-f74d-4cb9-9854-86d160aff7b6
  resourceVersion: "933"
  uid: c66138ce-4464-4926-92a4-f8d4eb750999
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
    image: at-387acc70-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:56:05Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:05Z"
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
    pullpace.dev/seen: "2027-01-02T00:56:03Z"
  creationTimestamp: "2027-01-02T00:56:03Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-lg6fr
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 20870cb3-4193-41ea-bd5c-8d7a841183be
  resourceVersion: "855"
  uid: 23afef13-a554-4cd4-89f6-fd0c412598d4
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
    lastTransitionTime: "2027-01-02T00:56:04Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:04Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:04Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f5e799aa1147a255bfbdce5418489f459b292840212ec9d8eada5cf27b9c6d57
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
        startedAt: "2027-01-02T00:56:03Z"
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
  startTime: "2027-01-02T00:56:03Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:56:03Z"
  creationTimestamp: "2027-01-02T00:56:03Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-zc779
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 20870cb3-4193-41ea-bd5c-8d7a841183be
  resourceVersion: "852"
  uid: 4f3ff882-4c66-4d7c-87b8-198897c6fbea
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
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:03Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://da8525a11b931ad3c9b49b5f35da8446402a57ee621497d304e29a2d8460a423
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
        startedAt: "2027-01-02T00:56:03Z"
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
  startTime: "2027-01-02T00:56:03Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:56:04Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-387acc70-spent'
    pullpace.dev/hold-until: "2027-01-03T00:56:04Z"
    pullpace.dev/seen: "2027-01-02T00:56:04Z"
  creationTimestamp: "2027-01-02T00:56:04Z"
  generateName: web-7b8fc456cc-
  generation: 1
  labels:
    app: web
    pod-template-hash: 7b8fc456cc
    pullpace.dev/held: "true"
  name: web-7b8fc456cc-9hdb5
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-7b8fc456cc
    uid: 99e3ed01-11e9-440c-aea2-99fbb2be8b9b
  resourceVersion: "943"
  uid: 69ba357e-74ce-4e16-bea0-8e7348c07f3a
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:56:06Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:04Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:56:04Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-387acc70-spent'
    pullpace.dev/hold-until: "2027-01-03T00:56:04Z"
    pullpace.dev/seen: "2027-01-02T00:56:04Z"
  creationTimestamp: "2027-01-02T00:56:04Z"
  generateName: web-7b8fc456cc-
  generation: 1
  labels:
    app: web
    pod-template-hash: 7b8fc456cc
    pullpace.dev/held: "true"
  name: web-7b8fc456cc-vq6c9
  namespace: at-387acc70-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-7b8fc456cc
    uid: 99e3ed01-11e9-440c-aea2-99fbb2be8b9b
  resourceVersion: "945"
  uid: 9958d5e5-8a9d-4595-bf1d-1c4be0f253b1
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-387acc70-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:56:06Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:56:04Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:06:04Z"
  creationTimestamp: "2027-01-02T00:56:04Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-387acc70-spent-new-1
  resourceVersion: "926"
  uid: 926f3681-a182-4c15-96e4-3cff6c7748cf
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:05Z"
    lastTransitionTime: "2027-01-02T00:56:05Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:04Z"
    lastTransitionTime: "2027-01-02T00:56:04Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-new-1-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:06:04Z"
  creationTimestamp: "2027-01-02T00:56:04Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-387acc70-spent-new-2
  resourceVersion: "944"
  uid: 355a0d58-e7fd-469e-8168-00e1c04cece5
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:06Z"
    lastTransitionTime: "2027-01-02T00:56:06Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:04Z"
    lastTransitionTime: "2027-01-02T00:56:04Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-new-2-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-387acc70-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:06:04Z"
  creationTimestamp: "2027-01-02T00:56:04Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-387acc70-spent-new-3
  resourceVersion: "942"
  uid: 0e37f395-7fb6-4579-9e97-d7db5f4fc626
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    timeAdded: "2027-01-02T00:56:05Z"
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
  - lastHeartbeatTime: "2027-01-02T00:56:06Z"
    lastTransitionTime: "2027-01-02T00:56:06Z"
    message: at-387acc70-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:04:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:04Z"
    lastTransitionTime: "2027-01-02T00:56:04Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-new-3-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-1
  resourceVersion: "843"
  uid: af3318e4-e352-4aba-95a1-7220a90cc5b2
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:03Z"
    lastTransitionTime: "2027-01-02T00:56:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-1-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-2
  resourceVersion: "810"
  uid: f9c15c52-165f-4af9-bbd4-6b61bdbb78e7
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:02Z"
    lastTransitionTime: "2027-01-02T00:56:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-2-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-3
  resourceVersion: "808"
  uid: 5b55cd1b-04f5-4c3d-a7c4-70db0642155d
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:02Z"
    lastTransitionTime: "2027-01-02T00:56:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-3-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-4
  resourceVersion: "806"
  uid: 22e27b8e-4200-4c28-84f1-9300f387b85b
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:02Z"
    lastTransitionTime: "2027-01-02T00:56:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-4-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-5
  resourceVersion: "811"
  uid: 90b4f63b-edb7-4674-962b-8ff26eecae9c
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:02Z"
    lastTransitionTime: "2027-01-02T00:56:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-5-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-6
  resourceVersion: "807"
  uid: 88e106bf-bbf2-4b47-ab88-9f610fed96a3
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:02Z"
    lastTransitionTime: "2027-01-02T00:56:02Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-6-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-7
  resourceVersion: "841"
  uid: 9ade9d7c-e33b-4a28-bb6e-8e1d80bacbc1
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:03Z"
    lastTransitionTime: "2027-01-02T00:56:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-7-1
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
    pullpace.dev/release: '{"decision":"17aa7970","time":"2027-01-02T00:56:00.472965175Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:56:00Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-387acc70-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-387acc70-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-387acc70-spent-warm-8
  resourceVersion: "844"
  uid: 5f2f59db-1a29-4778-9953-ddbc2d1e2690
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-387acc70-spent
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
  - lastHeartbeatTime: "2027-01-02T00:56:03Z"
    lastTransitionTime: "2027-01-02T00:56:03Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:00Z"
    lastTransitionTime: "2027-01-02T00:56:00Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-387acc70-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-387acc70-spent-warm-8-1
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
  creationTimestamp: "2027-01-02T00:55:28Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "785"
  uid: a41f1d85-25af-42ad-bdd3-7c9a03505a04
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
  - lastHeartbeatTime: "2027-01-02T00:55:41Z"
    lastTransitionTime: "2027-01-02T00:55:41Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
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
    - infra.test/pullpace/pacer@sha256:9397ef5ae570d73aaed85df70ff03c5619142a876476ead92cbf0cbcf3644c64
    sizeBytes: 16448507
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 57473435-3256-3347-4f4b-593741543354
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
  creationTimestamp: "2027-01-02T00:55:28Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "800"
  uid: d4d4434c-bf2a-4445-840b-10a14fb3712a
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
  - lastHeartbeatTime: "2027-01-02T00:55:41Z"
    lastTransitionTime: "2027-01-02T00:55:41Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:28Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:56:01Z"
    lastTransitionTime: "2027-01-02T00:55:29Z"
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
    - infra.test/pullpace/pacer@sha256:9397ef5ae570d73aaed85df70ff03c5619142a876476ead92cbf0cbcf3644c64
    sizeBytes: 16448507
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 4b464c4e-4947-484f-5a51-544332373742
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
