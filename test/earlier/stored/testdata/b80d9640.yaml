apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-02T00:55:05Z"
  generation: 1
  name: default
  resourceVersion: "947"
  uid: 850a458b-c7fc-4edf-8056-6afc77ee642f
spec:
  mode: Enforce
  nodes:
    hold: true
  placement:
    rebalance: true
    spareCopies: true
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:13Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:13Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-02T00:55:13Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-02T00:55:13Z"
    message: a dry-run pod was gated in 41 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-02T00:55:13Z"
  held: 5
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-02T00:55:14Z"
  generation: 1
  name: at-b80d9640-silent
  resourceVersion: "902"
  uid: f76be768-e04a-4c39-a776-7067cac4ca5e
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNthaT1tYwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQ0M1oXDTI4MDEwMjAw
      NTQ0M1owIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAE8Gm3FlpP6sbb/gbjRpm+PjjDzEj1WJGmH5+43w7n
      Wg1/wjB7lbblR7N+Yw7m5aR1JTIXJdMOUSNZX78U83mKvKNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFAxg51vBrVo7+INeeV6U
      Ig90ghFMMAoGCCqGSM49BAMCA0gAMEUCIQChlgRWi/sPixZIodeS+pH2SHNI2ZS2
      un7EI7ZgBgx0XAIgdLBSU1SyB6Fnfq24XMGsKsEQyPoO6/woFUxem8yMWqk=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-b80d9640-silent.hub.test
status:
  accounts:
  - account: at-b80d9640-silent.hub.test/anonymous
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
        since: "2027-01-02T00:55:22.796759Z"
        state: paused
        until: "2027-01-02T00:55:49.611954Z"
      state: paused
      until: "2027-01-02T00:55:50Z"
    day:
      end: "2027-01-02T01:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/at-b80d9640-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-02T00:55:23Z"
      maxInFlight: 1
      servedPerMinute: 2
      since: "2027-01-02T00:55:23Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:37.500000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-b80d9640-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-02T00:55:35Z"
    - image: at-b80d9640-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-02T00:55:36Z"
    usedBy:
    - last: "2027-01-02T00:55:37.500000Z"
      units: 2
      workload: Deployment/at-b80d9640-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:14Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:20Z"
    message: at-b80d9640-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:55:26Z"
    message: 'at-b80d9640-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:55:14Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:55:14Z"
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
  creationTimestamp: "2027-01-02T00:55:27Z"
  generation: 1
  name: at-b80d9640-spent
  resourceVersion: "944"
  uid: 9e7e1002-6a44-4941-b8c6-5c0f9b07c3be
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNthaT1tYwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQ0M1oXDTI4MDEwMjAw
      NTQ0M1owIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAE8Gm3FlpP6sbb/gbjRpm+PjjDzEj1WJGmH5+43w7n
      Wg1/wjB7lbblR7N+Yw7m5aR1JTIXJdMOUSNZX78U83mKvKNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFAxg51vBrVo7+INeeV6U
      Ig90ghFMMAoGCCqGSM49BAMCA0gAMEUCIQChlgRWi/sPixZIodeS+pH2SHNI2ZS2
      un7EI7ZgBgx0XAIgdLBSU1SyB6Fnfq24XMGsKsEQyPoO6/woFUxem8yMWqk=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-b80d9640-spent.hub.test
status:
  accounts:
  - account: at-b80d9640-spent.hub.test/anonymous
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
        - 4
        workload: DaemonSet/at-b80d9640-spent/agent
      - hours:
        - 4
        workload: Node//at-b80d9640-spent
      - hours:
        - 2
        workload: Deployment/at-b80d9640-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-b80d9640-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-b80d9640-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-b80d9640-spent/app-4
    demand: 8
    forecast:
      from: "2027-01-02T01:03:00Z"
      to: "2027-01-02T01:04:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 8
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:37.500000Z"
      units: 16
    ungatedDemand: 0
    unlisted:
    - image: at-b80d9640-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-02T00:55:32Z"
    - image: at-b80d9640-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-02T00:55:33Z"
    - image: at-b80d9640-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-02T00:55:34Z"
    - image: at-b80d9640-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-02T00:55:34Z"
    - image: at-b80d9640-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-02T00:55:34Z"
    - image: at-b80d9640-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-02T00:55:34Z"
    - image: at-b80d9640-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-02T00:55:34Z"
    - image: at-b80d9640-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-02T00:55:34Z"
    usedBy:
    - last: "2027-01-02T00:55:37.500000Z"
      units: 4
      workload: DaemonSet/at-b80d9640-spent/agent
    - last: "2027-01-02T00:55:37.500000Z"
      units: 4
      workload: Node//at-b80d9640-spent
    - last: "2027-01-02T00:55:37.500000Z"
      units: 2
      workload: Deployment/at-b80d9640-spent/app-1
    - last: "2027-01-02T00:55:37.500000Z"
      units: 2
      workload: Deployment/at-b80d9640-spent/app-2
    - last: "2027-01-02T00:55:37.500000Z"
      units: 2
      workload: Deployment/at-b80d9640-spent/app-3
    - last: "2027-01-02T00:55:37.500000Z"
      units: 2
      workload: Deployment/at-b80d9640-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:27Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:27Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:55:27Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:55:27Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:55:27Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  holds:
    changedAt: "2027-01-02T00:55:45Z"
    entries:
    - account: at-b80d9640-spent.hub.test/anonymous
      expected:
        from: "2027-01-02T01:03:00Z"
        to: "2027-01-02T01:04:00Z"
      message: 'at-b80d9640-spent.hub.test''s rate limit is exhausted; needed: up
        to 2 pulls for 2 pods; ahead: 3 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - Deployment/at-b80d9640-spent/web
    - account: at-b80d9640-spent.hub.test/anonymous
      expected:
        from: "2027-01-02T01:03:00Z"
        to: "2027-01-02T01:04:00Z"
      message: 'at-b80d9640-spent.hub.test''s rate limit is exhausted; needed: up
        to 1 pull for 1 pod; ahead: 5 pods'
      pods: 1
      reason: WaitingForBudget
      workloads:
      - Job/at-b80d9640-spent/batch
    - account: at-b80d9640-spent.hub.test/anonymous
      expected:
        from: "2027-01-02T01:03:00Z"
        to: "2027-01-02T01:04:00Z"
      message: 'at-b80d9640-spent.hub.test''s rate limit is exhausted; needed: up
        to 2 pulls for 2 pods; ahead: 6 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - PrePull/at-b80d9640-spent/batch
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-02T00:55:44Z"
  generation: 1
  name: batch
  namespace: at-b80d9640-spent
  resourceVersion: "943"
  uid: 5e20981e-3853-4337-8840-f1da0c239549
spec:
  images:
  - image: at-b80d9640-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:45Z"
    message: 0 of 2 nodes have the images. The last node should have them between
      01:03 and 01:04 UTC.
    observedGeneration: 1
    reason: Pulling
    status: "False"
    type: Ready
  expected:
    from: "2027-01-02T01:03:00Z"
    to: "2027-01-02T01:04:00Z"
  nodes: 2
  observedGeneration: 1
  waiting: 2
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "2"
    pullpace.dev/saved: '{"maxUnavailable":1,"maxSurge":"100%","progressDeadlineSeconds":700}'
  creationTimestamp: "2027-01-02T00:55:40Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-b80d9640-spent
  resourceVersion: "903"
  uid: 863bc67c-a022-423d-a518-62a408014026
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
      - image: at-b80d9640-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-02T00:55:42Z"
    lastUpdateTime: "2027-01-02T00:55:42Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-02T00:55:40Z"
    lastUpdateTime: "2027-01-02T00:55:42Z"
    message: ReplicaSet "web-5c57886874" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-02T00:55:44Z"}'
  creationTimestamp: "2027-01-02T00:55:44Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
    batch.kubernetes.io/job-name: batch
    controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
    job-name: batch
  name: batch
  namespace: at-b80d9640-spent
  resourceVersion: "937"
  uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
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
      batch.kubernetes.io/controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
        batch.kubernetes.io/job-name: batch
        controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-b80d9640-spent.hub.test/batch:1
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
  startTime: "2027-01-02T00:55:44Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:55:21.352710693Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:55:21Z"
  creationTimestamp: "2027-01-02T00:55:21Z"
  generateName: throttled-776d6f6c5-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 776d6f6c5
  name: throttled-776d6f6c5-d7pm7
  namespace: at-b80d9640-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-776d6f6c5
    uid: d14066d5-1a08-4678-be19-6295e5a97089
  resourceVersion: "832"
  uid: 39381fc4-7c8d-4bc2-bdee-7968c60ead86
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-silent.hub.test/throttled:1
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
        - 776d6f6c5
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
    lastTransitionTime: "2027-01-02T00:55:23Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:21Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:21Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://af9f8e9eb2710a4bd77e0da5db23db6d96aadd59996050dca42d9d69fcf3f5c6
    image: at-b80d9640-silent.hub.test/throttled:1
    imageID: at-b80d9640-silent.hub.test/throttled@sha256:670cad6fa4db37d4fac35a37d8a853f5b96639d212bc5312ca24ffff0ea6d5e3
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.10
  hostIPs:
  - ip: 198.18.67.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.48.4
  podIPs:
  - ip: 198.19.48.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:21Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:55:21.32598506Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:55:21Z"
  creationTimestamp: "2027-01-02T00:55:21Z"
  generateName: throttled-776d6f6c5-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 776d6f6c5
  name: throttled-776d6f6c5-w2rs9
  namespace: at-b80d9640-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-776d6f6c5
    uid: d14066d5-1a08-4678-be19-6295e5a97089
  resourceVersion: "773"
  uid: cb5134d3-5156-46a2-a410-2a28d3f5c7e1
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-silent.hub.test/throttled:1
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
        - 776d6f6c5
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
    lastTransitionTime: "2027-01-02T00:55:22Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:21Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:21Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://2c82a977d20a30edef0264862ce46d5df18b2b5db9fb628bc0625934cb0ebb87
    image: at-b80d9640-silent.hub.test/throttled:1
    imageID: at-b80d9640-silent.hub.test/throttled@sha256:670cad6fa4db37d4fac35a37d8a853f5b96639d212bc5312ca24ffff0ea6d5e3
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:34Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.11
  hostIPs:
  - ip: 198.18.67.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.49.3
  podIPs:
  - ip: 198.19.49.3
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:21Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-969dg
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "792"
  uid: dba1da4d-2b55-4c5d-9cdc-7eaffee6d3ac
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://dba1da4d-2b55-4c5d-9cdc-7eaffee6d3ac-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-dwvh4
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "761"
  uid: 75f9fd10-7d6c-4e3c-8594-7e895ff5e9dc
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://75f9fd10-7d6c-4e3c-8594-7e895ff5e9dc-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-fhzv2
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "772"
  uid: 6932065d-9571-46b1-a30d-11882de2b281
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://6932065d-9571-46b1-a30d-11882de2b281-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-hr6c6
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "826"
  uid: 358ee25e-61d1-4c42-b8fb-6d842c24be58
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:36Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:36Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:36Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://358ee25e-61d1-4c42-b8fb-6d842c24be58-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:36Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:36Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-mw9g2
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "807"
  uid: f461a673-a63a-445f-b854-927e259f1929
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f461a673-a63a-445f-b854-927e259f1929-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-p7b7b
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "815"
  uid: bdf151ff-296d-4aeb-9696-c3201f8af60a
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://bdf151ff-296d-4aeb-9696-c3201f8af60a-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-pmjw7
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "808"
  uid: 5e180074-b844-43fb-a799-e8af6de958fd
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://5e180074-b844-43fb-a799-e8af6de958fd-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:35Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:35Z"
  creationTimestamp: "2027-01-02T00:55:35Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 67bdd76c99
    pod-template-generation: "1"
  name: agent-xrkp2
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: e4f3944b-c078-435d-9ec3-709552ed95ad
  resourceVersion: "825"
  uid: 608aae10-a654-48bd-9417-08568c1e8776
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b80d9640-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b80d9640-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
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
    lastTransitionTime: "2027-01-02T00:55:36Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:36Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:36Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://608aae10-a654-48bd-9417-08568c1e8776-app
    image: at-b80d9640-spent.hub.test/agent:1
    imageID: at-b80d9640-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:36Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:36Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:28Z"
    pullpace.dev/release: '{"decision":"504700ec","time":"2027-01-02T00:55:28.068669012Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:28Z"
  creationTimestamp: "2027-01-02T00:55:28Z"
  generateName: app-1-5d846668d5-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5d846668d5
  name: app-1-5d846668d5-brdvc
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5d846668d5
    uid: 8b01a02e-1a2b-4aa0-a012-34583dffac51
  resourceVersion: "659"
  uid: 68780171-639d-4474-b274-6bfb93bc0c39
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-1:1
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
        - 5d846668d5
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
    lastTransitionTime: "2027-01-02T00:55:32Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:32Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:32Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://e6db04a1f9720819c1092a50ac27be9b24b58903b160a70feca97c148399a91f
    image: at-b80d9640-spent.hub.test/app-1:1
    imageID: at-b80d9640-spent.hub.test/app-1@sha256:22c2ab0a4aa77d7ff7fb17d178cf0186e3c2d5fb7141d45013c810d9d0ec5b77
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:32Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.10
  hostIPs:
  - ip: 198.18.67.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.48.5
  podIPs:
  - ip: 198.19.48.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:28Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:28Z"
    pullpace.dev/release: '{"decision":"504700ec","time":"2027-01-02T00:55:28.068669012Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:28Z"
  creationTimestamp: "2027-01-02T00:55:28Z"
  generateName: app-1-5d846668d5-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5d846668d5
  name: app-1-5d846668d5-nj59d
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5d846668d5
    uid: 8b01a02e-1a2b-4aa0-a012-34583dffac51
  resourceVersion: "684"
  uid: fe608819-f89b-4a14-8b09-6e77f9dd47a8
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-1:1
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
        - 5d846668d5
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
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://1465ea10b81ff51856de5a6d88aebbd795a694c70cf1afe34c692e1a16c1caa4
    image: at-b80d9640-spent.hub.test/app-1:1
    imageID: at-b80d9640-spent.hub.test/app-1@sha256:22c2ab0a4aa77d7ff7fb17d178cf0186e3c2d5fb7141d45013c810d9d0ec5b77
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:32Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.11
  hostIPs:
  - ip: 198.18.67.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.49.4
  podIPs:
  - ip: 198.19.49.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:28Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:28Z"
    pullpace.dev/release: '{"decision":"95d85a9d","time":"2027-01-02T00:55:28.916902777Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:28Z"
  creationTimestamp: "2027-01-02T00:55:28Z"
  generateName: app-2-645f767578-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 645f767578
  name: app-2-645f767578-6gstk
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-645f767578
    uid: fa45918c-6383-4f1e-b0c9-d068eaefc4e8
  resourceVersion: "689"
  uid: e68d7d00-5011-47fd-912d-376d5176506b
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-2:1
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
        - 645f767578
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
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://bc1b6351950e9bb6d617322678402bb8a304ac8a0d05b365a3310372823c1751
    image: at-b80d9640-spent.hub.test/app-2:1
    imageID: at-b80d9640-spent.hub.test/app-2@sha256:a42922d43d5da00f4c883468f90463ccc5853ff11f28bec6c64c1f5cbf9fd041
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:33Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.11
  hostIPs:
  - ip: 198.18.67.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.49.5
  podIPs:
  - ip: 198.19.49.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:29Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:28Z"
    pullpace.dev/release: '{"decision":"99f29d57","time":"2027-01-02T00:55:28.464463593Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:28Z"
  creationTimestamp: "2027-01-02T00:55:28Z"
  generateName: app-2-645f767578-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 645f767578
  name: app-2-645f767578-k5khn
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-645f767578
    uid: fa45918c-6383-4f1e-b0c9-d068eaefc4e8
  resourceVersion: "663"
  uid: d586a9b7-d5f5-4158-ae8e-55eb29ac13a9
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-2:1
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
        - 645f767578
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
    lastTransitionTime: "2027-01-02T00:55:32Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:32Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:32Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8bfec3e28ba6f693e2109a032dcfcde7b8533df80b11631e975ecefe19bb6124
    image: at-b80d9640-spent.hub.test/app-2:1
    imageID: at-b80d9640-spent.hub.test/app-2@sha256:a42922d43d5da00f4c883468f90463ccc5853ff11f28bec6c64c1f5cbf9fd041
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:32Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.10
  hostIPs:
  - ip: 198.18.67.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.48.6
  podIPs:
  - ip: 198.19.48.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:28Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:28Z"
    pullpace.dev/release: '{"decision":"25d51fb0","time":"2027-01-02T00:55:29.384699391Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:28Z"
  creationTimestamp: "2027-01-02T00:55:29Z"
  generateName: app-3-96f875c6c-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 96f875c6c
  name: app-3-96f875c6c-qj9bb
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-96f875c6c
    uid: 5b091608-2731-445a-a72e-1a0edb429637
  resourceVersion: "677"
  uid: d34a24e5-5e92-4f39-a402-d9f48fa77643
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-3:1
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
        - 96f875c6c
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
    lastTransitionTime: "2027-01-02T00:55:33Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:33Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:33Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f6e16423b4962613e5c14977967dc5e37d3234724fc4268e64f89fee11d01a9a
    image: at-b80d9640-spent.hub.test/app-3:1
    imageID: at-b80d9640-spent.hub.test/app-3@sha256:4fa8654333e8a21dcd494feabd07be8a9dc72543068ee4d55b00b622b27c61b4
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:33Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.10
  hostIPs:
  - ip: 198.18.67.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.48.8
  podIPs:
  - ip: 198.19.48.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:29Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:28Z"
    pullpace.dev/release: '{"decision":"25d51fb0","time":"2027-01-02T00:55:29.384699391Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:28Z"
  creationTimestamp: "2027-01-02T00:55:28Z"
  generateName: app-3-96f875c6c-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 96f875c6c
  name: app-3-96f875c6c-w5t76
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-96f875c6c
    uid: 5b091608-2731-445a-a72e-1a0edb429637
  resourceVersion: "695"
  uid: de1e8f44-09d5-4080-91d5-0c4f7de67e9c
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-3:1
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
        - 96f875c6c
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
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://b3209c95adb7ced05fc50d4152b4e6e569f84ef7db52fe03c1ef94cc80dab338
    image: at-b80d9640-spent.hub.test/app-3:1
    imageID: at-b80d9640-spent.hub.test/app-3@sha256:4fa8654333e8a21dcd494feabd07be8a9dc72543068ee4d55b00b622b27c61b4
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:33Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.11
  hostIPs:
  - ip: 198.18.67.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.49.7
  podIPs:
  - ip: 198.19.49.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:29Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:29Z"
    pullpace.dev/release: '{"decision":"25d51fb0","time":"2027-01-02T00:55:29.384699391Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:29Z"
  creationTimestamp: "2027-01-02T00:55:29Z"
  generateName: app-4-795d8bf784-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 795d8bf784
  name: app-4-795d8bf784-2c9jm
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-795d8bf784
    uid: 78a6f1e5-d66b-45be-8a8c-58d374497749
  resourceVersion: "687"
  uid: 16560fbf-818b-4189-976c-6567615d55b7
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-4:1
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
        - 795d8bf784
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
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:34Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://7517f0bf6ebd2778fd46109aa511235cc18cc5e61f1273d735efb30b609ac333
    image: at-b80d9640-spent.hub.test/app-4:1
    imageID: at-b80d9640-spent.hub.test/app-4@sha256:df443b016739663e41b176444b8fef7175d2d8a1d870420fceb64aeb5c190720
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:33Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.11
  hostIPs:
  - ip: 198.18.67.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.49.6
  podIPs:
  - ip: 198.19.49.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:29Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:29Z"
    pullpace.dev/release: '{"decision":"25d51fb0","time":"2027-01-02T00:55:29.384699391Z","reason":"Budget","cost":[{"account":"at-b80d9640-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:29Z"
  creationTimestamp: "2027-01-02T00:55:29Z"
  generateName: app-4-795d8bf784-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 795d8bf784
  name: app-4-795d8bf784-xzdq7
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-795d8bf784
    uid: 78a6f1e5-d66b-45be-8a8c-58d374497749
  resourceVersion: "680"
  uid: 70491cfa-e1e1-415d-b384-2c5e2c13d718
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/app-4:1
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
        - 795d8bf784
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
    lastTransitionTime: "2027-01-02T00:55:33Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:33Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:33Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://7bccfc0aa38ae85a01742a4d082d4c2e4f51c9db522cfa39b30df17f411e2a8f
    image: at-b80d9640-spent.hub.test/app-4:1
    imageID: at-b80d9640-spent.hub.test/app-4@sha256:df443b016739663e41b176444b8fef7175d2d8a1d870420fceb64aeb5c190720
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:33Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.10
  hostIPs:
  - ip: 198.18.67.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.48.7
  podIPs:
  - ip: 198.19.48.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:29Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:44Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-b80d9640-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:44Z"
    pullpace.dev/seen: "2027-01-02T00:55:44Z"
  creationTimestamp: "2027-01-02T00:55:44Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
    batch.kubernetes.io/job-name: batch
    controller-uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-rtxdq
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: 294bef4b-fee5-4439-ab13-1b51dd9674e9
  resourceVersion: "959"
  uid: cdbb3d92-6597-4d29-a034-07439e39efba
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-02T00:55:45Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:44Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:45Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-b80d9640-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:45Z"
    pullpace.dev/seen: "2027-01-02T00:55:45Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:55:45Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-48f5d2b78b725ab5
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 5e20981e-3853-4337-8840-f1da0c239549
  resourceVersion: "961"
  uid: cdd6320a-2a55-4c93-9538-41a4ffd14c77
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
    image: at-b80d9640-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:55:45Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:45Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:45Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-b80d9640-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:45Z"
    pullpace.dev/seen: "2027-01-02T00:55:45Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:55:45Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-dc4712dd3c066fdb
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 5e20981e-3853-4337-8840-f1da0c239549
  resourceVersion: "963"
  uid: 96ee935d-9c00-4dc7-9766-d35015513263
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
    image: at-b80d9640-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:55:45Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:45Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:42Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-b80d9640-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:42Z"
    pullpace.dev/seen: "2027-01-02T00:55:42Z"
  creationTimestamp: "2027-01-02T00:55:42Z"
  generateName: web-5c57886874-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5c57886874
    pullpace.dev/held: "true"
  name: web-5c57886874-7645b
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5c57886874
    uid: 9404c129-029a-4f70-bbc1-3615c33d6989
  resourceVersion: "907"
  uid: 5668be83-553b-4235-bfc3-b77e99fee8ad
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:55:43Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:42Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:42Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-b80d9640-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:42Z"
    pullpace.dev/seen: "2027-01-02T00:55:42Z"
  creationTimestamp: "2027-01-02T00:55:42Z"
  generateName: web-5c57886874-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5c57886874
    pullpace.dev/held: "true"
  name: web-5c57886874-vgq64
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5c57886874
    uid: 9404c129-029a-4f70-bbc1-3615c33d6989
  resourceVersion: "906"
  uid: 7cd26e0a-918c-403e-a242-a009ee10e544
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b80d9640-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:55:43Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:42Z"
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
    pullpace.dev/seen: "2027-01-02T00:55:40Z"
  creationTimestamp: "2027-01-02T00:55:40Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-4ltmp
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: e86f1591-c313-472c-82c6-416d444f4351
  resourceVersion: "882"
  uid: 4f8155f4-d020-437c-9000-7c4e8fb50e72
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
    lastTransitionTime: "2027-01-02T00:55:42Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:41Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:42Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:42Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:40Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://66eec90fb92e909023d4c2c0117ee782141b5ecd632182a52c572d7f25a05342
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
        startedAt: "2027-01-02T00:55:41Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.10
  hostIPs:
  - ip: 198.18.67.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.48.9
  podIPs:
  - ip: 198.19.48.9
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:41Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:40Z"
  creationTimestamp: "2027-01-02T00:55:40Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-s2msn
  namespace: at-b80d9640-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: e86f1591-c313-472c-82c6-416d444f4351
  resourceVersion: "886"
  uid: 12b8946e-8ab7-492f-8b7b-a1b123e8027a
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
    lastTransitionTime: "2027-01-02T00:55:42Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:40Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:42Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:42Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:40Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://5cf3deeaf00c884db945deb7b35015b9861532c9b8d8d39ee1a5b085a583490e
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
        startedAt: "2027-01-02T00:55:41Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.67.11
  hostIPs:
  - ip: 198.18.67.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.49.8
  podIPs:
  - ip: 198.19.49.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:40Z"
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:43Z"
  creationTimestamp: "2027-01-02T00:55:43Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-b80d9640-spent-new-1
  resourceVersion: "930"
  uid: 7353234a-b3cb-4028-899b-2027e12b2eaf
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:44Z"
    lastTransitionTime: "2027-01-02T00:55:44Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:43Z"
    lastTransitionTime: "2027-01-02T00:55:43Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-new-1-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:43Z"
  creationTimestamp: "2027-01-02T00:55:43Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-b80d9640-spent-new-2
  resourceVersion: "929"
  uid: f36b20f0-5eae-4632-935f-3aaacb448953
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:44Z"
    lastTransitionTime: "2027-01-02T00:55:44Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:43Z"
    lastTransitionTime: "2027-01-02T00:55:43Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-new-2-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b80d9640-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:43Z"
  creationTimestamp: "2027-01-02T00:55:43Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-b80d9640-spent-new-3
  resourceVersion: "949"
  uid: 61bf992d-19fc-448c-8b99-cacb92d605bc
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    timeAdded: "2027-01-02T00:55:45Z"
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
  - lastHeartbeatTime: "2027-01-02T00:55:44Z"
    lastTransitionTime: "2027-01-02T00:55:44Z"
    message: at-b80d9640-spent.hub.test's rate limit is exhausted; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:43Z"
    lastTransitionTime: "2027-01-02T00:55:43Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-new-3-1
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
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-1
  resourceVersion: "845"
  uid: 57b20c2f-ada1-4eea-9c7d-911bddaf367a
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:37Z"
    lastTransitionTime: "2027-01-02T00:55:37Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-1-1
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
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-2
  resourceVersion: "843"
  uid: bd9324cc-f26d-4412-bc8e-bcd72664db0a
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:37Z"
    lastTransitionTime: "2027-01-02T00:55:37Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-2-1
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
    pullpace.dev/release: '{"decision":"6085e21a","time":"2027-01-02T00:55:35.60098637Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-3
  resourceVersion: "847"
  uid: 0893be41-cb32-43a5-85f2-17ad6638f5e2
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:37Z"
    lastTransitionTime: "2027-01-02T00:55:37Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-3-1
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
    pullpace.dev/release: '{"decision":"6085e21a","time":"2027-01-02T00:55:35.60098637Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-4
  resourceVersion: "846"
  uid: c7684066-55a3-4056-8a0d-ab2b479425aa
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:37Z"
    lastTransitionTime: "2027-01-02T00:55:37Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-4-1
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
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-5
  resourceVersion: "844"
  uid: f8c02739-a319-4061-ae75-b76039922396
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:37Z"
    lastTransitionTime: "2027-01-02T00:55:37Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-5-1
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
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-6
  resourceVersion: "836"
  uid: 43ee7d71-377e-412d-ac4d-29a13e1d39ff
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:36Z"
    lastTransitionTime: "2027-01-02T00:55:36Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-6-1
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
    pullpace.dev/release: '{"decision":"6085e21a","time":"2027-01-02T00:55:35.60098637Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-7
  resourceVersion: "840"
  uid: b88c5130-d8f4-427b-ab52-d01c34643f5f
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:36Z"
    lastTransitionTime: "2027-01-02T00:55:36Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-7-1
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
    pullpace.dev/release: '{"decision":"fa311aea","time":"2027-01-02T00:55:35.073117461Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:35Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b80d9640-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b80d9640-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b80d9640-spent-warm-8
  resourceVersion: "834"
  uid: 3ce29de9-ff96-448b-ae57-189839ad46b0
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b80d9640-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:36Z"
    lastTransitionTime: "2027-01-02T00:55:36Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:35Z"
    lastTransitionTime: "2027-01-02T00:55:35Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b80d9640-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b80d9640-spent-warm-8-1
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
  creationTimestamp: "2027-01-02T00:54:54Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "517"
  uid: a55bf8c9-84c4-4b90-8a9b-973b59fca914
spec: {}
status:
  addresses:
  - address: 198.18.67.10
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
  - lastHeartbeatTime: "2027-01-02T00:55:13Z"
    lastTransitionTime: "2027-01-02T00:55:13Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:27Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:55:27Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:55:27Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:55:27Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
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
    - infra.test/pullpace/pacer@sha256:efe3a86e7d8788d85aecfb02f2ceac3fdc81fe678e9d5b28bb7ef11c74ab16b5
    sizeBytes: 16180369
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 53504d54-5453-554d-3735-4b3335485237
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
  creationTimestamp: "2027-01-02T00:54:54Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "513"
  uid: 78e3dc36-1fa6-487f-9c78-5190639f6fd8
spec: {}
status:
  addresses:
  - address: 198.18.67.11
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
  - lastHeartbeatTime: "2027-01-02T00:55:13Z"
    lastTransitionTime: "2027-01-02T00:55:13Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:26Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:55:26Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:55:26Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:55:26Z"
    lastTransitionTime: "2027-01-02T00:54:54Z"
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
    - infra.test/pullpace/pacer@sha256:efe3a86e7d8788d85aecfb02f2ceac3fdc81fe678e9d5b28bb7ef11c74ab16b5
    sizeBytes: 16180369
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 5a494647-4a4b-5137-4234-414e42343234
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
