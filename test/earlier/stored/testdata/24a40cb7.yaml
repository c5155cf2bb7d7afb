apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-08T20:34:49Z"
  generation: 1
  name: default
  resourceVersion: "1005"
  uid: 17273dfc-c3ba-4cd6-9fe3-b1997329ebc5
spec:
  mode: Enforce
  nodes:
    hold: true
  placement:
    rebalance: true
  pullFirst:
    rollouts: Always
status:
  conditions:
  - lastTransitionTime: "2027-01-08T20:34:54Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-08T20:34:54Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-08T20:34:54Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-08T20:34:57Z"
    message: a dry-run pod was gated in 31 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-08T20:34:57Z"
  held: 6
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-08T20:34:58Z"
  generation: 1
  name: mid-hold-silent
  resourceVersion: "908"
  uid: 7d4bd898-d1f5-40ad-b865-fce77274b4f4
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPjlk2S/ZPwwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwNzIwMzQzMloXDTI4MDEwODIw
      MzQzMlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAERu9Uf2zLHQQoqYQjq41mesUTDxSLJ1x+WjLs+q2R
      KtZqTTAG4tO5vy3qnd2lwZoJo6wPb6cktaaXa8mgojMHb6NCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFH5grMtfXO/NTDpHN5KD
      w+LXRtHTMAoGCCqGSM49BAMCA0kAMEYCIQCTwl+ss0BQTcC1NZgZCypsKSndgcIc
      Q4l016jRsdw69QIhANYcureMkoikzAnZHKYMl37ZIIaumA98n3oi4PVCIooh
      -----END CERTIFICATE-----
    repository: probe:1
  registry: mid-hold-silent.hub.test
status:
  accounts:
  - account: mid-hold-silent.hub.test/anonymous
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
        since: "2027-01-08T20:35:21.907784Z"
        state: trying one
        until: "2027-01-08T20:35:21.769792Z"
      state: trying one
      until: "2027-01-08T20:35:22Z"
    day:
      end: "2027-01-08T21:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/mid-hold-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-08T20:35:07Z"
      maxInFlight: 1
      servedPerMinute: 2
      since: "2027-01-08T20:35:07Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-08T20:35:28.125000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: mid-hold-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-08T20:35:21Z"
    - image: mid-hold-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-08T20:35:22Z"
    usedBy:
    - last: "2027-01-08T20:35:28.125000Z"
      units: 2
      workload: Deployment/mid-hold-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-08T20:34:59Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-08T20:35:05Z"
    message: mid-hold-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-08T20:35:13Z"
    message: 'mid-hold-silent.hub.test/anonymous: the registry throttled pulls (429),
      so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-08T20:34:59Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-08T20:34:59Z"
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
  creationTimestamp: "2027-01-08T20:35:13Z"
  generation: 1
  name: mid-hold-spent
  resourceVersion: "1004"
  uid: 83ff8072-4834-47b5-bade-c7651faabe9f
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPjlk2S/ZPwwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwNzIwMzQzMloXDTI4MDEwODIw
      MzQzMlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAERu9Uf2zLHQQoqYQjq41mesUTDxSLJ1x+WjLs+q2R
      KtZqTTAG4tO5vy3qnd2lwZoJo6wPb6cktaaXa8mgojMHb6NCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFH5grMtfXO/NTDpHN5KD
      w+LXRtHTMAoGCCqGSM49BAMCA0kAMEYCIQCTwl+ss0BQTcC1NZgZCypsKSndgcIc
      Q4l016jRsdw69QIhANYcureMkoikzAnZHKYMl37ZIIaumA98n3oi4PVCIooh
      -----END CERTIFICATE-----
    repository: probe:1
  registry: mid-hold-spent.hub.test
status:
  accounts:
  - account: mid-hold-spent.hub.test/anonymous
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
      end: "2027-01-08T21:00:00Z"
      usedBy:
      - hours:
        - 4
        workload: Node//mid-hold-spent
      - hours:
        - 2
        workload: Deployment/mid-hold-spent/app-1
      - hours:
        - 2
        workload: Deployment/mid-hold-spent/app-2
      - hours:
        - 2
        workload: Deployment/mid-hold-spent/app-3
      - hours:
        - 2
        workload: Deployment/mid-hold-spent/app-4
    demand: 9
    forecast:
      from: "2027-01-08T20:51:00Z"
      to: "2027-01-08T20:52:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 9
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-08T20:35:22.500000Z"
      units: 12
    ungatedDemand: 0
    unlisted:
    - image: mid-hold-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-08T20:35:19Z"
    - image: mid-hold-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-08T20:35:19Z"
    - image: mid-hold-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-08T20:35:19Z"
    - image: mid-hold-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-08T20:35:20Z"
    - image: mid-hold-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-08T20:35:20Z"
    - image: mid-hold-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-08T20:35:20Z"
    - image: mid-hold-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-08T20:35:20Z"
    - image: mid-hold-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-08T20:35:20Z"
    usedBy:
    - last: "2027-01-08T20:35:22.500000Z"
      units: 4
      workload: Node//mid-hold-spent
    - last: "2027-01-08T20:35:22.500000Z"
      units: 2
      workload: Deployment/mid-hold-spent/app-1
    - last: "2027-01-08T20:35:22.500000Z"
      units: 2
      workload: Deployment/mid-hold-spent/app-2
    - last: "2027-01-08T20:35:22.500000Z"
      units: 2
      workload: Deployment/mid-hold-spent/app-3
    - last: "2027-01-08T20:35:22.500000Z"
      units: 2
      workload: Deployment/mid-hold-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-08T20:35:13Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-08T20:35:13Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-08T20:35:13Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-08T20:35:13Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-08T20:35:13Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  holds:
    changedAt: "2027-01-08T20:35:32Z"
    entries:
    - account: mid-hold-spent.hub.test/anonymous
      expected:
        from: "2027-01-08T20:43:00Z"
        to: "2027-01-08T20:44:00Z"
      message: 'mid-hold-spent.hub.test''s rate limit is exhausted; needed: up to
        2 pulls for 2 pods; ahead: 3 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - Deployment/mid-hold-spent/web
    - account: mid-hold-spent.hub.test/anonymous
      expected:
        from: "2027-01-08T20:43:00Z"
        to: "2027-01-08T20:44:00Z"
      message: 'mid-hold-spent.hub.test''s rate limit is exhausted; needed: up to
        1 pull for 1 pod; ahead: 5 pods'
      pods: 1
      reason: WaitingForBudget
      workloads:
      - Job/mid-hold-spent/batch
    - account: mid-hold-spent.hub.test/anonymous
      expected:
        from: "2027-01-08T20:43:00Z"
        to: "2027-01-08T20:44:00Z"
      message: 'mid-hold-spent.hub.test''s rate limit is exhausted; needed: up to
        1 pull for 1 pod; ahead: 6 pods'
      pods: 1
      reason: WaitingForBudget
      workloads:
      - Deployment/mid-hold-spent/ledger
    - account: mid-hold-spent.hub.test/anonymous
      expected:
        from: "2027-01-08T20:51:00Z"
        to: "2027-01-08T20:52:00Z"
      message: 'mid-hold-spent.hub.test''s rate limit is exhausted; needed: up to
        2 pulls for 2 pods; ahead: 7 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - PrePull/mid-hold-spent/batch
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-08T20:35:30Z"
  generation: 1
  name: batch
  namespace: mid-hold-spent
  resourceVersion: "990"
  uid: dba0696c-92eb-466e-b28d-f85135e6882d
spec:
  images:
  - image: mid-hold-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "2027-01-08T20:35:31Z"
    message: 0 of 2 nodes have the images. 2 wait for spare quota at mid-hold-spent.hub.test.
      The last node should have them between 20:43 and 20:44 UTC.
    observedGeneration: 1
    reason: WaitingForBudget
    status: "False"
    type: Ready
  expected:
    from: "2027-01-08T20:43:00Z"
    to: "2027-01-08T20:44:00Z"
  nodes: 2
  observedGeneration: 1
  waiting: 2
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: "2027-01-08T20:35:30Z"
  generation: 2
  name: ledger
  namespace: mid-hold-spent
  resourceVersion: "1003"
  uid: 38802132-7793-422a-aaa4-3e6465e3e353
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
      - image: mid-hold-spent.hub.test/ledger:1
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
  - lastTransitionTime: "2027-01-08T20:35:32Z"
    lastUpdateTime: "2027-01-08T20:35:32Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-08T20:35:30Z"
    lastUpdateTime: "2027-01-08T20:35:32Z"
    message: ReplicaSet "ledger-9f74d754f" has successfully progressed.
    reason: NewReplicaSetAvailable
    status: "True"
    type: Progressing
  - lastTransitionTime: "2027-01-08T20:35:32Z"
    lastUpdateTime: "2027-01-08T20:35:32Z"
    message: 'unable to delete pods: admission webhook "deletions.pullpace.dev" denied
      the request: This pod keeps running, because pullFirst is set to Always. Pace
      pre-pulls the new images when it is this pod''s turn. The rollout continues
      when the new images can be pulled, or at 2027-01-09T20:35:32Z unless a pre-pull
      fails. To roll back, run `kubectl rollout undo deploy/ledger -n mid-hold-spent
      --to-revision=1`, because a plain undo may skip the running revision. To replace
      the pods now, run: kubectl pace expedite deploy/ledger -n mid-hold-spent --now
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
  creationTimestamp: "2027-01-08T20:35:26Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: mid-hold-spent
  resourceVersion: "910"
  uid: 80de05b9-72be-4406-a23e-da98ede2d3b9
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
      - image: mid-hold-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-08T20:35:28Z"
    lastUpdateTime: "2027-01-08T20:35:28Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-08T20:35:26Z"
    lastUpdateTime: "2027-01-08T20:35:28Z"
    message: ReplicaSet "web-5d578ff545" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-08T20:35:30Z"}'
  creationTimestamp: "2027-01-08T20:35:30Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
    batch.kubernetes.io/job-name: batch
    controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
    job-name: batch
  name: batch
  namespace: mid-hold-spent
  resourceVersion: "948"
  uid: 374dd389-5258-4032-a486-1f5732b8fbd2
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
      batch.kubernetes.io/controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
        batch.kubernetes.io/job-name: batch
        controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: mid-hold-spent.hub.test/batch:1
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
  startTime: "2027-01-08T20:35:30Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-08T20:35:05.464168572Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-08T20:35:05Z"
  creationTimestamp: "2027-01-08T20:35:05Z"
  generateName: throttled-7d8bdddb4d-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 7d8bdddb4d
  name: throttled-7d8bdddb4d-bpk56
  namespace: mid-hold-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-7d8bdddb4d
    uid: 10e9382e-2961-44ed-96d6-622414d57ab1
  resourceVersion: "777"
  uid: 92df39e6-736d-4cea-a2c9-493065cbbffe
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-silent.hub.test/throttled:1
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
        - 7d8bdddb4d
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
    lastTransitionTime: "2027-01-08T20:35:07Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:05Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:05Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.0.4
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:05Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-08T20:35:05.499752938Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-08T20:35:05Z"
  creationTimestamp: "2027-01-08T20:35:05Z"
  generateName: throttled-7d8bdddb4d-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 7d8bdddb4d
  name: throttled-7d8bdddb4d-kkvwl
  namespace: mid-hold-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-7d8bdddb4d
    uid: 10e9382e-2961-44ed-96d6-622414d57ab1
  resourceVersion: "835"
  uid: 797158b4-2d08-4aea-b5f4-12eaf33b96d3
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-silent.hub.test/throttled:1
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
        - 7d8bdddb4d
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
    lastTransitionTime: "2027-01-08T20:35:06Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:05Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:05Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.3
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:05Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:22Z"
  creationTimestamp: "2027-01-08T20:35:22Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-28dmz
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "838"
  uid: 561ab649-3dad-476a-8670-8c35f725d480
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:22Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-5sw6t
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "818"
  uid: d4bcf48b-322b-41b4-853d-302abeae5953
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:22Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-75p9w
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "828"
  uid: 59bf9cb1-208c-447c-b831-76057b1ef9da
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:22Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-89hpk
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "802"
  uid: d9719e54-dc55-4310-b69c-b6113a5e2d23
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:21Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-8xhzg
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "767"
  uid: 4402455e-5863-4cc0-9e06-46eace2aa4f4
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:21Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-t6lbr
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "793"
  uid: c3b00318-c0e9-4693-9d17-19b3efdfe16f
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:21Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-vzs5k
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "830"
  uid: 76305ab7-a1f6-4fa6-9699-1db88c38ee90
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:22Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:22Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:21Z"
  creationTimestamp: "2027-01-08T20:35:21Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b64496485
    pod-template-generation: "1"
  name: agent-zt7kz
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 86ea27d0-3996-426a-b74d-fec4bbaa61af
  resourceVersion: "806"
  uid: df924bfe-bfee-4b98-a601-cc1c81614ed0
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - mid-hold-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: mid-hold-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: mid-hold-spent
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
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:21Z"
    status: "True"
    type: PodScheduled
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:21Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"d0c2d40f","time":"2027-01-08T20:35:14.092622131Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-1-5bf674c7d-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5bf674c7d
  name: app-1-5bf674c7d-8t5dp
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5bf674c7d
    uid: 938615ee-55e6-47b2-a22a-6f10f8d37a9e
  resourceVersion: "678"
  uid: 65f410ae-8132-4fff-ae32-1103b68c5ba5
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-1:1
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
        - 5bf674c7d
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
    lastTransitionTime: "2027-01-08T20:35:19Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:19Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:19Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.5
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:14Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"d7162df2","time":"2027-01-08T20:35:14.282118197Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-1-5bf674c7d-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5bf674c7d
  name: app-1-5bf674c7d-mb2fb
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5bf674c7d
    uid: 938615ee-55e6-47b2-a22a-6f10f8d37a9e
  resourceVersion: "664"
  uid: 5447b21a-45e8-4fa8-bc12-2cc3eb29be65
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-1:1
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
        - 5bf674c7d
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
    lastTransitionTime: "2027-01-08T20:35:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.5
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:14Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"d7162df2","time":"2027-01-08T20:35:14.282118197Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-2-dfbc4f59f-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: dfbc4f59f
  name: app-2-dfbc4f59f-cn8v6
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-dfbc4f59f
    uid: e540382c-25c7-48e3-a266-f1abac2a3844
  resourceVersion: "700"
  uid: 5a086556-84e8-487d-bb9f-f13532ed09bd
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-2:1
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
        - dfbc4f59f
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
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.4
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:14Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"d7162df2","time":"2027-01-08T20:35:14.282118197Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-2-dfbc4f59f-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: dfbc4f59f
  name: app-2-dfbc4f59f-ztlfc
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-dfbc4f59f
    uid: e540382c-25c7-48e3-a266-f1abac2a3844
  resourceVersion: "675"
  uid: a47fc8b5-4081-446e-a736-4c534e6719af
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-2:1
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
        - dfbc4f59f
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
    lastTransitionTime: "2027-01-08T20:35:19Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:19Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:19Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.6
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:14Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"87f17ba4","time":"2027-01-08T20:35:14.646841171Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-3-779fc698c6-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 779fc698c6
  name: app-3-779fc698c6-kft2v
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-779fc698c6
    uid: cd2d7748-dc14-41e0-be9d-a90cc4524902
  resourceVersion: "705"
  uid: c391afce-c7bc-4eef-8446-59b4bb444020
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-3:1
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
        - 779fc698c6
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
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.8
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"d7162df2","time":"2027-01-08T20:35:14.282118197Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-3-779fc698c6-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 779fc698c6
  name: app-3-779fc698c6-m8plc
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-779fc698c6
    uid: cd2d7748-dc14-41e0-be9d-a90cc4524902
  resourceVersion: "696"
  uid: 37e8aed1-a27d-4672-bde4-9594efe993e0
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-3:1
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
        - 779fc698c6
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
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.6
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:14Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"87f17ba4","time":"2027-01-08T20:35:14.646841171Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-4-5fd89dfd6f-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 5fd89dfd6f
  name: app-4-5fd89dfd6f-2wtb4
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-5fd89dfd6f
    uid: cab33eab-ad32-40b8-bd81-6e88a867aca0
  resourceVersion: "713"
  uid: b129c5a5-30ed-4e86-a341-34d5050cfa5d
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-4:1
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
        - 5fd89dfd6f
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
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.7
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:14Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:35:14Z"
    pullpace.dev/release: '{"decision":"87f17ba4","time":"2027-01-08T20:35:14.646841171Z","reason":"Budget","cost":[{"account":"mid-hold-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-08T20:35:14Z"
  creationTimestamp: "2027-01-08T20:35:14Z"
  generateName: app-4-5fd89dfd6f-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 5fd89dfd6f
  name: app-4-5fd89dfd6f-bfg2t
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-5fd89dfd6f
    uid: cab33eab-ad32-40b8-bd81-6e88a867aca0
  resourceVersion: "694"
  uid: 9947e00c-301d-44b3-b678-b0bf99f86e9f
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/app-4:1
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
        - 5fd89dfd6f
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
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:20Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:14Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.1.7
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test is rate limiting
      pulls. This pod is queued, and starts by 2027-01-09T20:35:30Z at the latest.
      For the expected time, run: kubectl pace explain job/batch -n mid-hold-spent'
    pullpace.dev/hold-until: "2027-01-09T20:35:30Z"
    pullpace.dev/seen: "2027-01-08T20:35:30Z"
  creationTimestamp: "2027-01-08T20:35:30Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
    batch.kubernetes.io/job-name: batch
    controller-uid: 374dd389-5258-4032-a486-1f5732b8fbd2
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-xsctt
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: 374dd389-5258-4032-a486-1f5732b8fbd2
  resourceVersion: "978"
  uid: 56ee45e5-37a9-470b-a610-498f4850a055
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-08T20:35:31Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:30Z"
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
    pullpace.dev/deletion: '{"revision":"93997a45e757e7dc","since":"2027-01-08T20:35:32Z","state":"Queued","risk":"Always"}'
    pullpace.dev/hold-reason: 'Queued: This pod keeps running, because pullFirst is
      set to Always. Pace pre-pulls the new images when it is this pod''s turn.'
    pullpace.dev/hold-until: "2027-01-09T20:35:32Z"
    pullpace.dev/seen: "2027-01-08T20:35:30Z"
  creationTimestamp: "2027-01-08T20:35:30Z"
  generateName: ledger-9f74d754f-
  generation: 1
  labels:
    app: ledger
    pod-template-hash: 9f74d754f
    pullpace.dev/held: "true"
  name: ledger-9f74d754f-79vd5
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: ledger-9f74d754f
    uid: e774d85f-bf8c-4ab8-a8ae-8d1a95b37057
  resourceVersion: "999"
  uid: 7f9e9ded-b7b8-4056-aa18-1bbf4f0cdee5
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
    lastTransitionTime: "2027-01-08T20:35:32Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:30Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:32Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:32Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:30Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.0.10
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:30Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test is rate limiting
      pulls. This pod is queued, and starts by 2027-01-09T20:35:31Z at the latest.
      For the expected time, run: kubectl pace explain prepull/batch -n mid-hold-spent'
    pullpace.dev/hold-until: "2027-01-09T20:35:31Z"
    pullpace.dev/seen: "2027-01-08T20:35:31Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-08T20:35:31Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-3a823e1df79d29a9
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: dba0696c-92eb-466e-b28d-f85135e6882d
  resourceVersion: "979"
  uid: fbfcafe9-04c9-40b4-a3b8-2be8cd05a57e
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
    image: mid-hold-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-08T20:35:31Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:31Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test is rate limiting
      pulls. This pod is queued, and starts by 2027-01-09T20:35:31Z at the latest.
      For the expected time, run: kubectl pace explain prepull/batch -n mid-hold-spent'
    pullpace.dev/hold-until: "2027-01-09T20:35:31Z"
    pullpace.dev/seen: "2027-01-08T20:35:31Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-08T20:35:31Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-eaa785c6bf24389c
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: dba0696c-92eb-466e-b28d-f85135e6882d
  resourceVersion: "982"
  uid: b31e747a-459d-4189-b899-b5e713c1356e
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
    image: mid-hold-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-08T20:35:31Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:31Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test is rate limiting
      pulls. This pod is queued, and starts by 2027-01-09T20:35:28Z at the latest.
      For the expected time, run: kubectl pace explain deployment/web -n mid-hold-spent'
    pullpace.dev/hold-until: "2027-01-09T20:35:28Z"
    pullpace.dev/seen: "2027-01-08T20:35:28Z"
  creationTimestamp: "2027-01-08T20:35:28Z"
  generateName: web-5d578ff545-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5d578ff545
    pullpace.dev/held: "true"
  name: web-5d578ff545-hzmwg
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5d578ff545
    uid: c3e9018c-69ec-4cce-b007-9862a43f1e7a
  resourceVersion: "914"
  uid: 5f3011ff-61aa-4bb0-a68b-cf032e24489e
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-08T20:35:29Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:28Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test is rate limiting
      pulls. This pod is queued, and starts by 2027-01-09T20:35:28Z at the latest.
      For the expected time, run: kubectl pace explain deployment/web -n mid-hold-spent'
    pullpace.dev/hold-until: "2027-01-09T20:35:28Z"
    pullpace.dev/seen: "2027-01-08T20:35:28Z"
  creationTimestamp: "2027-01-08T20:35:28Z"
  generateName: web-5d578ff545-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5d578ff545
    pullpace.dev/held: "true"
  name: web-5d578ff545-xx5pm
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5d578ff545
    uid: c3e9018c-69ec-4cce-b007-9862a43f1e7a
  resourceVersion: "915"
  uid: eadb2ad0-b79c-4374-8630-9acea9b2ac88
spec:
  automountServiceAccountToken: false
  containers:
  - image: mid-hold-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-08T20:35:29Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:28Z"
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
    pullpace.dev/seen: "2027-01-08T20:35:26Z"
  creationTimestamp: "2027-01-08T20:35:26Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-klcgj
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: d2ac639f-3b43-4ed4-9e17-155fe85cfbd4
  resourceVersion: "890"
  uid: c633b3c8-f845-407a-986d-36c5d4bda4db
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
    lastTransitionTime: "2027-01-08T20:35:28Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:26Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:28Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:28Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:26Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.8
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:26Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-08T20:35:26Z"
  creationTimestamp: "2027-01-08T20:35:26Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-xxqrv
  namespace: mid-hold-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: d2ac639f-3b43-4ed4-9e17-155fe85cfbd4
  resourceVersion: "893"
  uid: 62d5cefb-83da-4e8f-87ec-c0ad617b36b9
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
    lastTransitionTime: "2027-01-08T20:35:28Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:26Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:28Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:28Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:35:26Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.0.9
  qosClass: BestEffort
  startTime: "2027-01-08T20:35:26Z"
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test''s rate limit
      is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z'
    pullpace.dev/hold-until: "2027-01-08T20:45:29Z"
  creationTimestamp: "2027-01-08T20:35:29Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: mid-hold-spent-new-1
  resourceVersion: "987"
  uid: 578e1f6e-ea15-4463-8210-920594291658
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    timeAdded: "2027-01-08T20:35:31Z"
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:30Z"
    lastTransitionTime: "2027-01-08T20:35:30Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:29Z"
    lastTransitionTime: "2027-01-08T20:35:29Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test''s rate limit
      is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z'
    pullpace.dev/hold-until: "2027-01-08T20:45:29Z"
  creationTimestamp: "2027-01-08T20:35:29Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: mid-hold-spent-new-2
  resourceVersion: "940"
  uid: f62933f3-2200-435c-aa55-f009ee1c6174
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:30Z"
    lastTransitionTime: "2027-01-08T20:35:30Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:29Z"
    lastTransitionTime: "2027-01-08T20:35:29Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/hold-reason: 'WaitingForBudget: mid-hold-spent.hub.test''s rate limit
      is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z'
    pullpace.dev/hold-until: "2027-01-08T20:45:29Z"
  creationTimestamp: "2027-01-08T20:35:29Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: mid-hold-spent-new-3
  resourceVersion: "937"
  uid: 2481903e-2835-47fa-a52e-857bb1cb8d31
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:30Z"
    lastTransitionTime: "2027-01-08T20:35:30Z"
    message: mid-hold-spent.hub.test's rate limit is exhausted; expected 2027-01-08T20:43:00Z
      - 2027-01-08T20:44:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:29Z"
    lastTransitionTime: "2027-01-08T20:35:29Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"b8ec4670","time":"2027-01-08T20:35:20.860415052Z","reason":"Warm"}'
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-1
  resourceVersion: "852"
  uid: 36ab03e7-e3ff-4fb5-aa01-47431c68e632
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:23Z"
    lastTransitionTime: "2027-01-08T20:35:23Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"b8ec4670","time":"2027-01-08T20:35:20.860415052Z","reason":"Warm"}'
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-2
  resourceVersion: "826"
  uid: 411ab020-138b-4f17-b098-876236e2909d
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:22Z"
    lastTransitionTime: "2027-01-08T20:35:22Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"b8ec4670","time":"2027-01-08T20:35:20.860415052Z","reason":"Warm"}'
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-3
  resourceVersion: "855"
  uid: 5d9a36b6-1add-4a57-ab1f-4d307c7bde35
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:24Z"
    lastTransitionTime: "2027-01-08T20:35:24Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
    pullpace.dev/release: '{"decision":"b8ec4670","time":"2027-01-08T20:35:20.860415052Z","reason":"Warm"}'
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-4
  resourceVersion: "856"
  uid: c8f878b9-cc23-466f-a361-939bdb7984fa
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:24Z"
    lastTransitionTime: "2027-01-08T20:35:24Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-5
  resourceVersion: "850"
  uid: 9224ec64-f1b7-4eda-96ab-5963d5fd781e
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:23Z"
    lastTransitionTime: "2027-01-08T20:35:23Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-6
  resourceVersion: "853"
  uid: 0968061a-731f-4a38-b34a-15cd0e5f15f4
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:23Z"
    lastTransitionTime: "2027-01-08T20:35:23Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-7
  resourceVersion: "854"
  uid: 004e3622-313e-480c-b9c6-12005db3d2d5
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:23Z"
    lastTransitionTime: "2027-01-08T20:35:23Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    pace.test/ready-after: 20s
  creationTimestamp: "2027-01-08T20:35:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: mid-hold-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: mid-hold-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: mid-hold-spent-warm-8
  resourceVersion: "851"
  uid: 008dde41-f8ce-4547-b0a9-c98afb63b08a
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: mid-hold-spent
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:35:23Z"
    lastTransitionTime: "2027-01-08T20:35:23Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:20Z"
    lastTransitionTime: "2027-01-08T20:35:20Z"
    status: "True"
    type: Ready
  phase: Running
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    volumes.kubernetes.io/controller-managed-attach-detach: "true"
  creationTimestamp: "2027-01-08T20:34:40Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "529"
  uid: 16502f53-29c0-4b48-aace-acb04a306cb9
spec: {}
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:34:55Z"
    lastTransitionTime: "2027-01-08T20:34:55Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:41Z"
    message: kubelet is posting ready status
    reason: KubeletReady
    status: "True"
    type: Ready
---
apiVersion: v1
kind: Node
metadata:
  annotations:
    node.alpha.kubernetes.io/ttl: "0"
    volumes.kubernetes.io/controller-managed-attach-detach: "true"
  creationTimestamp: "2027-01-08T20:34:40Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "523"
  uid: 138b23ed-6235-49fd-892d-fed904eb2c9c
spec: {}
status:
  conditions:
  - lastHeartbeatTime: "2027-01-08T20:34:55Z"
    lastTransitionTime: "2027-01-08T20:34:55Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-08T20:35:13Z"
    lastTransitionTime: "2027-01-08T20:34:40Z"
    message: kubelet is posting ready status
    reason: KubeletReady
    status: "True"
    type: Ready
