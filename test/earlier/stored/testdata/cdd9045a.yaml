apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-05T20:40:28Z"
  generation: 1
  name: default
  resourceVersion: "972"
  uid: e7765155-0ef6-4a12-a310-0a79a9a0e0a4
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
  - lastTransitionTime: "2027-01-05T20:40:34Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-05T20:40:34Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-05T20:40:34Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-05T20:40:36Z"
    message: a dry-run pod was gated in 80 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-05T20:40:36Z"
  held: 5
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-05T20:40:37Z"
  generation: 1
  name: at-cdd9045a-silent
  resourceVersion: "1009"
  uid: b3c3828b-a8d2-42f8-8edd-ca18c6ced6e9
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBdzCCAR6gAwIBAgIIGPf6JM41GmUwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwNDIwNDAxMloXDTI4MDEwNTIw
      NDAxMlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEJuMUEEmad2BDw5C0G5S0gIJypnv9m4ztiduRzYhw
      v3vLaYCMyE6iEFqt3dzTLqtZYlEud08HxHNvHIhwD8DPz6NCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFEFBFquP2XvPWV8Akc2v
      33JwrFH9MAoGCCqGSM49BAMCA0cAMEQCIFv7JUUCESpRDCfaJMqFtXPXw4aBZTPd
      YKt+sbU7LtBiAiBDEIetbRb1ju5z4vE5PsCzH2NwSTmjHEhhxsLm/bMPUA==
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-cdd9045a-silent.hub.test
status:
  accounts:
  - account: at-cdd9045a-silent.hub.test/anonymous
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
        since: "2027-01-05T20:41:01.319049Z"
        state: trying one
        until: "2027-01-05T20:41:01.277365Z"
      state: trying one
      until: "2027-01-05T20:41:02Z"
    day:
      end: "2027-01-05T21:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/at-cdd9045a-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-05T20:40:45Z"
      maxInFlight: 1
      servedPerMinute: 2
      since: "2027-01-05T20:40:45Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-05T20:41:05.625000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-cdd9045a-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-05T20:41:00Z"
    - image: at-cdd9045a-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-05T20:41:01Z"
    usedBy:
    - last: "2027-01-05T20:41:05.625000Z"
      units: 2
      workload: Deployment/at-cdd9045a-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-05T20:40:37Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-05T20:40:44Z"
    message: at-cdd9045a-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-05T20:40:37Z"
    message: 'at-cdd9045a-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-05T20:40:37Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-05T20:40:37Z"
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
  creationTimestamp: "2027-01-05T20:40:46Z"
  generation: 1
  name: at-cdd9045a-spent
  resourceVersion: "998"
  uid: 8c801038-6306-4eb1-892a-2a2535026d6a
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBdzCCAR6gAwIBAgIIGPf6JM41GmUwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwNDIwNDAxMloXDTI4MDEwNTIw
      NDAxMlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEJuMUEEmad2BDw5C0G5S0gIJypnv9m4ztiduRzYhw
      v3vLaYCMyE6iEFqt3dzTLqtZYlEud08HxHNvHIhwD8DPz6NCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFEFBFquP2XvPWV8Akc2v
      33JwrFH9MAoGCCqGSM49BAMCA0cAMEQCIFv7JUUCESpRDCfaJMqFtXPXw4aBZTPd
      YKt+sbU7LtBiAiBDEIetbRb1ju5z4vE5PsCzH2NwSTmjHEhhxsLm/bMPUA==
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-cdd9045a-spent.hub.test
status:
  accounts:
  - account: at-cdd9045a-spent.hub.test/anonymous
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
      end: "2027-01-05T21:00:00Z"
      usedBy:
      - hours:
        - 8
        workload: Node//at-cdd9045a-spent
      - hours:
        - 2
        workload: Deployment/at-cdd9045a-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-cdd9045a-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-cdd9045a-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-cdd9045a-spent/app-4
    demand: 8
    forecast:
      from: "2027-01-05T20:49:00Z"
      to: "2027-01-05T20:49:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 8
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-05T20:41:00.000000Z"
      units: 16
    ungatedDemand: 0
    unlisted:
    - image: at-cdd9045a-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-05T20:40:53Z"
    - image: at-cdd9045a-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-05T20:40:53Z"
    - image: at-cdd9045a-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-05T20:40:53Z"
    - image: at-cdd9045a-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-05T20:40:54Z"
    - image: at-cdd9045a-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-05T20:40:54Z"
    - image: at-cdd9045a-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-05T20:40:54Z"
    - image: at-cdd9045a-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-05T20:40:55Z"
    - image: at-cdd9045a-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-05T20:40:55Z"
    usedBy:
    - last: "2027-01-05T20:41:00.000000Z"
      units: 8
      workload: Node//at-cdd9045a-spent
    - last: "2027-01-05T20:41:00.000000Z"
      units: 2
      workload: Deployment/at-cdd9045a-spent/app-1
    - last: "2027-01-05T20:41:00.000000Z"
      units: 2
      workload: Deployment/at-cdd9045a-spent/app-2
    - last: "2027-01-05T20:41:00.000000Z"
      units: 2
      workload: Deployment/at-cdd9045a-spent/app-3
    - last: "2027-01-05T20:41:00.000000Z"
      units: 2
      workload: Deployment/at-cdd9045a-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-05T20:40:47Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-05T20:40:47Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-05T20:40:47Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-05T20:40:47Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-05T20:40:47Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  holds:
    changedAt: "2027-01-05T20:41:06Z"
    entries:
    - account: at-cdd9045a-spent.hub.test/anonymous
      expected:
        from: "2027-01-05T20:49:00Z"
        to: "2027-01-05T20:49:00Z"
      message: 'at-cdd9045a-spent.hub.test''s rate limit is exhausted; needed: up
        to 2 pulls for 2 pods; ahead: 3 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - Deployment/at-cdd9045a-spent/web
    - account: at-cdd9045a-spent.hub.test/anonymous
      expected:
        from: "2027-01-05T20:49:00Z"
        to: "2027-01-05T20:49:00Z"
      message: 'at-cdd9045a-spent.hub.test''s rate limit is exhausted; needed: up
        to 1 pull for 1 pod; ahead: 5 pods'
      pods: 1
      reason: WaitingForBudget
      workloads:
      - Job/at-cdd9045a-spent/batch
    - account: at-cdd9045a-spent.hub.test/anonymous
      expected:
        from: "2027-01-05T20:49:00Z"
        to: "2027-01-05T20:49:00Z"
      message: 'at-cdd9045a-spent.hub.test''s rate limit is exhausted; needed: up
        to 2 pulls for 2 pods; ahead: 6 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - PrePull/at-cdd9045a-spent/batch
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-05T20:41:04Z"
  generation: 1
  name: batch
  namespace: at-cdd9045a-spent
  resourceVersion: "983"
  uid: 87a223cd-728b-49a9-9fbf-258298a3235b
spec:
  images:
  - image: at-cdd9045a-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "2027-01-05T20:41:04Z"
    message: 0 of 2 nodes have the images. 2 wait for spare quota at at-cdd9045a-spent.hub.test.
      The last node should have them by 20:49 UTC.
    observedGeneration: 1
    reason: WaitingForBudget
    status: "False"
    type: Ready
  expected:
    from: "2027-01-05T20:49:00Z"
    to: "2027-01-05T20:49:00Z"
  nodes: 2
  observedGeneration: 1
  waiting: 2
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: "2027-01-05T20:41:04Z"
  generation: 2
  name: ledger
  namespace: at-cdd9045a-spent
  resourceVersion: "1012"
  uid: 76d2bb7a-93d0-4c40-9806-c97cc688bc9a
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
      - image: at-cdd9045a-spent.hub.test/ledger:1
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
  - lastTransitionTime: "2027-01-05T20:41:06Z"
    lastUpdateTime: "2027-01-05T20:41:06Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-05T20:41:04Z"
    lastUpdateTime: "2027-01-05T20:41:06Z"
    message: ReplicaSet "ledger-9f74d754f" has successfully progressed.
    reason: NewReplicaSetAvailable
    status: "True"
    type: Progressing
  - lastTransitionTime: "2027-01-05T20:41:07Z"
    lastUpdateTime: "2027-01-05T20:41:07Z"
    message: 'unable to delete pods: admission webhook "deletions.pullpace.dev" denied
      the request: This pod keeps running, because pullFirst is set to Always. Pace
      pre-pulls the new images when it is this pod''s turn. The rollout continues
      when the new images can be pulled, or at 2027-01-06T20:41:07Z unless a pre-pull
      fails. To replace the pods now, run: kubectl pace expedite deploy/ledger -n
      at-cdd9045a-spent --now --reason TEXT'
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
  creationTimestamp: "2027-01-05T20:40:58Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-cdd9045a-spent
  resourceVersion: "915"
  uid: e28f53d4-b6db-4cad-9d4e-d86db79aa36d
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
      - image: at-cdd9045a-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-05T20:41:01Z"
    lastUpdateTime: "2027-01-05T20:41:01Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-05T20:40:58Z"
    lastUpdateTime: "2027-01-05T20:41:02Z"
    message: ReplicaSet "web-7bd8d45c7" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-05T20:41:04Z"}'
  creationTimestamp: "2027-01-05T20:41:04Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
    batch.kubernetes.io/job-name: batch
    controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
    job-name: batch
  name: batch
  namespace: at-cdd9045a-spent
  resourceVersion: "953"
  uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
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
      batch.kubernetes.io/controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
        batch.kubernetes.io/job-name: batch
        controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-cdd9045a-spent.hub.test/batch:1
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
  startTime: "2027-01-05T20:41:04Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-05T20:40:44.411409292Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-05T20:40:44Z"
  creationTimestamp: "2027-01-05T20:40:44Z"
  generateName: throttled-55f8f4f95b-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 55f8f4f95b
  name: throttled-55f8f4f95b-rtk2w
  namespace: at-cdd9045a-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-55f8f4f95b
    uid: f92c5842-7215-4fc4-97bc-1fd3462ebf34
  resourceVersion: "896"
  uid: 8f73db94-43d9-42c3-96dc-a3592cfaddad
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-silent.hub.test/throttled:1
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
        - 55f8f4f95b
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
    lastTransitionTime: "2027-01-05T20:40:45Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:44Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:44Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://2ead3e9eadaf525facebde95184fc25c7ef224e983049dfbc3df9578dd32b655
    image: at-cdd9045a-silent.hub.test/throttled:1
    imageID: at-cdd9045a-silent.hub.test/throttled@sha256:5d7c6443d865f6f018b5e04bbd4318c5071486e80a006fab388f57cd44e03068
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:41:00Z"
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
  podIP: 198.19.1.4
  podIPs:
  - ip: 198.19.1.4
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:44Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-05T20:40:44.370770829Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-05T20:40:44Z"
  creationTimestamp: "2027-01-05T20:40:44Z"
  generateName: throttled-55f8f4f95b-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 55f8f4f95b
  name: throttled-55f8f4f95b-ssnd6
  namespace: at-cdd9045a-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-55f8f4f95b
    uid: f92c5842-7215-4fc4-97bc-1fd3462ebf34
  resourceVersion: "878"
  uid: 40b33a8a-9170-4820-aa01-b8a006a0f9c8
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-silent.hub.test/throttled:1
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
        - 55f8f4f95b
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
    lastTransitionTime: "2027-01-05T20:40:45Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:44Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:59Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:59Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:44Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://e779d2f8f5ca0dc4d66656d8fee3ea8872996b62687c8c36c449b2c977f3aefd
    image: at-cdd9045a-silent.hub.test/throttled:1
    imageID: at-cdd9045a-silent.hub.test/throttled@sha256:5d7c6443d865f6f018b5e04bbd4318c5071486e80a006fab388f57cd44e03068
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:58Z"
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
  podIP: 198.19.0.3
  podIPs:
  - ip: 198.19.0.3
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:44Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-4cq96
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "798"
  uid: 018d795e-6bf3-47b5-8c35-804e494ffdfd
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://018d795e-6bf3-47b5-8c35-804e494ffdfd-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-5pg7j
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "812"
  uid: ba73e862-3706-4d47-b9a6-b1ffd8ac433d
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://ba73e862-3706-4d47-b9a6-b1ffd8ac433d-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-6qljv
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "804"
  uid: 64fae987-eeb4-4d54-80c4-d23295f41204
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://64fae987-eeb4-4d54-80c4-d23295f41204-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-h7zlt
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "820"
  uid: 7ec992c7-92ff-44a4-ba49-9d248c2e30a9
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://7ec992c7-92ff-44a4-ba49-9d248c2e30a9-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-lcn8w
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "822"
  uid: 09f7c33e-4c48-48b6-99f7-e39e70dba64e
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://09f7c33e-4c48-48b6-99f7-e39e70dba64e-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-qvfvx
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "783"
  uid: dc3754c1-0b8b-413d-8e37-7909255a7492
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://dc3754c1-0b8b-413d-8e37-7909255a7492-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:56Z"
  creationTimestamp: "2027-01-05T20:40:56Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-tc6lw
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "809"
  uid: e1578e08-fadb-48e5-86f5-f49bbc7b926c
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://e1578e08-fadb-48e5-86f5-f49bbc7b926c-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:55Z"
  creationTimestamp: "2027-01-05T20:40:55Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 5986478bf9
    pod-template-generation: "1"
  name: agent-xrlv8
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 6cd1e2ce-27a5-4e3f-a4f2-4beba2185db8
  resourceVersion: "763"
  uid: 5af138fe-9645-45a8-a5bd-b215a12b14f8
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-cdd9045a-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-cdd9045a-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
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
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:56Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://5af138fe-9645-45a8-a5bd-b215a12b14f8-app
    image: at-cdd9045a-spent.hub.test/agent:1
    imageID: at-cdd9045a-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:56Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:56Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"136268a3","time":"2027-01-05T20:40:47.688132518Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-1-7fd8bd5dd-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 7fd8bd5dd
  name: app-1-7fd8bd5dd-bsrmk
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-7fd8bd5dd
    uid: e594fbd8-96db-42b3-b4b0-87d3dd997416
  resourceVersion: "710"
  uid: ed2c7fec-320c-4d18-b4ea-0586e36f9ac2
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-1:1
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
        - 7fd8bd5dd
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
    lastTransitionTime: "2027-01-05T20:40:55Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:55Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:55Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://d35f4a0dc20ce7feeb42de7d8fee314c69a88c8b969a805e0f9f459ece8b9915
    image: at-cdd9045a-spent.hub.test/app-1:1
    imageID: at-cdd9045a-spent.hub.test/app-1@sha256:4c23ea5dd18067bb6aeb69be188a9848f08bc6076d102a2ac47293d0fcaabf8c
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:54Z"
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
  startTime: "2027-01-05T20:40:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"59814b45","time":"2027-01-05T20:40:47.455464932Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-1-7fd8bd5dd-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 7fd8bd5dd
  name: app-1-7fd8bd5dd-txzql
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-7fd8bd5dd
    uid: e594fbd8-96db-42b3-b4b0-87d3dd997416
  resourceVersion: "669"
  uid: 492d09ba-050e-4239-8465-916a8825b394
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-1:1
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
        - 7fd8bd5dd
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
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://db862fb8ea789ec84a7f8b169330549a6eff76ed77495a3a867455daec10ac3b
    image: at-cdd9045a-spent.hub.test/app-1:1
    imageID: at-cdd9045a-spent.hub.test/app-1@sha256:4c23ea5dd18067bb6aeb69be188a9848f08bc6076d102a2ac47293d0fcaabf8c
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:51Z"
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
  podIP: 198.19.0.4
  podIPs:
  - ip: 198.19.0.4
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"136268a3","time":"2027-01-05T20:40:47.688132518Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-2-657646c77f-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 657646c77f
  name: app-2-657646c77f-7bsd6
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-657646c77f
    uid: 5eba88a1-7f60-44cd-95ab-69b1465cce21
  resourceVersion: "680"
  uid: f0195396-3541-45ba-a1c4-588199a75a50
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-2:1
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
        - 657646c77f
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
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://5d6ec8858fb5a6a763627af0bb8584efe71c29a36c915fb13bf1d731e136f4f4
    image: at-cdd9045a-spent.hub.test/app-2:1
    imageID: at-cdd9045a-spent.hub.test/app-2@sha256:24d113b54a21476fb71a0937e286067e82d6eb0808843f3da6bfb7705e43f148
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:52Z"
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
  startTime: "2027-01-05T20:40:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"136268a3","time":"2027-01-05T20:40:47.688132518Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-2-657646c77f-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 657646c77f
  name: app-2-657646c77f-t5vms
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-657646c77f
    uid: 5eba88a1-7f60-44cd-95ab-69b1465cce21
  resourceVersion: "707"
  uid: ebb1b84f-559b-408a-b7a7-99fdb78bbed9
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-2:1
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
        - 657646c77f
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
    lastTransitionTime: "2027-01-05T20:40:55Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:55Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:55Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:47Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://87727824727e4760c5712c0e90b5510d2c30ca191516000504b5e08f09bbfdb6
    image: at-cdd9045a-spent.hub.test/app-2:1
    imageID: at-cdd9045a-spent.hub.test/app-2@sha256:24d113b54a21476fb71a0937e286067e82d6eb0808843f3da6bfb7705e43f148
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:54Z"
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
  startTime: "2027-01-05T20:40:47Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"6aed3800","time":"2027-01-05T20:40:47.933634541Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-3-9c8766994-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 9c8766994
  name: app-3-9c8766994-d9wsz
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-9c8766994
    uid: 7619fa8d-938e-41d5-a920-0b691ca4ffcd
  resourceVersion: "691"
  uid: a808d9ac-02ee-4b0c-aee3-2e70681cf43d
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-3:1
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
        - 9c8766994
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
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://a214fd9d2740a82784e77a8e58d524d26e806eda6f8e33d11028a07905ccb503
    image: at-cdd9045a-spent.hub.test/app-3:1
    imageID: at-cdd9045a-spent.hub.test/app-3@sha256:c211c1ca42efc3b90b02fbcac7006e82ae459e7fc10a3e203a267aeb4d612c00
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:53Z"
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
  startTime: "2027-01-05T20:40:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"6aed3800","time":"2027-01-05T20:40:47.933634541Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-3-9c8766994-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 9c8766994
  name: app-3-9c8766994-p2rv8
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-9c8766994
    uid: 7619fa8d-938e-41d5-a920-0b691ca4ffcd
  resourceVersion: "675"
  uid: b30c7b9b-1267-4ca0-a1ff-a0e807e4ae5a
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-3:1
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
        - 9c8766994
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
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:53Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://c656ea7723890d6205d2752d09ee0962029a1be19ce8df1011710f3db25415a6
    image: at-cdd9045a-spent.hub.test/app-3:1
    imageID: at-cdd9045a-spent.hub.test/app-3@sha256:c211c1ca42efc3b90b02fbcac7006e82ae459e7fc10a3e203a267aeb4d612c00
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:51Z"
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
  startTime: "2027-01-05T20:40:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"6aed3800","time":"2027-01-05T20:40:47.933634541Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-4-7889b84cfc-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7889b84cfc
  name: app-4-7889b84cfc-jnqjp
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7889b84cfc
    uid: bc23d4c9-c6e5-452e-b78b-da8392003f4b
  resourceVersion: "700"
  uid: 900c9c37-df67-4ca5-ae12-e6fc012ed130
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-4:1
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
        - 7889b84cfc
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
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://e6fc8ac3c78ec76c6521485c4b156d8e59bd25d5836f038058c375e185e4f40c
    image: at-cdd9045a-spent.hub.test/app-4:1
    imageID: at-cdd9045a-spent.hub.test/app-4@sha256:91d6bc52a3c52d2a45fc36791bc4706ffe41fd3404513f953676f74d83fa1280
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:53Z"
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
  startTime: "2027-01-05T20:40:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-06T20:40:47Z"
    pullpace.dev/release: '{"decision":"86f6f3cf","time":"2027-01-05T20:40:48.100390845Z","reason":"Budget","cost":[{"account":"at-cdd9045a-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-05T20:40:47Z"
  creationTimestamp: "2027-01-05T20:40:47Z"
  generateName: app-4-7889b84cfc-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7889b84cfc
  name: app-4-7889b84cfc-w27b9
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7889b84cfc
    uid: bc23d4c9-c6e5-452e-b78b-da8392003f4b
  resourceVersion: "688"
  uid: 0d7586aa-2a21-4fcd-8c36-93d5035f1bba
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/app-4:1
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
        - 7889b84cfc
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
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:54Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:48Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://0c00f1c30f3f16f380acfc1e56f15acd655abd23aa221684678522e02751c4ce
    image: at-cdd9045a-spent.hub.test/app-4:1
    imageID: at-cdd9045a-spent.hub.test/app-4@sha256:91d6bc52a3c52d2a45fc36791bc4706ffe41fd3404513f953676f74d83fa1280
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:40:52Z"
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
  podIP: 198.19.1.8
  podIPs:
  - ip: 198.19.1.8
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-06T20:41:04Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-cdd9045a-spent'
    pullpace.dev/hold-until: "2027-01-06T20:41:04Z"
    pullpace.dev/seen: "2027-01-05T20:41:04Z"
  creationTimestamp: "2027-01-05T20:41:04Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
    batch.kubernetes.io/job-name: batch
    controller-uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-n4rp9
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: d9aae55d-88c8-4f8e-8c57-a4b7a78d3ae0
  resourceVersion: "973"
  uid: dd839619-dc49-47ca-953b-288756ad8e2c
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-05T20:41:04Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:04Z"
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
    pullpace.dev/deletion: '{"revision":"333039f1e7448aa7","since":"2027-01-05T20:41:07Z","state":"Queued","risk":"Always"}'
    pullpace.dev/hold-reason: 'Queued: This pod keeps running, because pullFirst is
      set to Always. Pace pre-pulls the new images when it is this pod''s turn.'
    pullpace.dev/hold-until: "2027-01-06T20:41:07Z"
    pullpace.dev/seen: "2027-01-05T20:41:04Z"
  creationTimestamp: "2027-01-05T20:41:04Z"
  generateName: ledger-9f74d754f-
  generation: 1
  labels:
    app: ledger
    pod-template-hash: 9f74d754f
    pullpace.dev/held: "true"
  name: ledger-9f74d754f-wbtb6
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: ledger-9f74d754f
    uid: 9f99f398-cb70-4575-ad6a-920a5312edbe
  resourceVersion: "1008"
  uid: 687bee15-d42c-4b47-bbc7-48d60b51f323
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
    lastTransitionTime: "2027-01-05T20:41:06Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:04Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:06Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:06Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:04Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://fcba839989e2b2b328cca37d32b83f61bffe00e499436ff73cb96baad7cc727d
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:e95a22e74ae53432760f66208ac43010ae00f4d40cc2ca9237e9b07c091c47d9
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:41:05Z"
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
  startTime: "2027-01-05T20:41:04Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-06T20:41:04Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-cdd9045a-spent'
    pullpace.dev/hold-until: "2027-01-06T20:41:04Z"
    pullpace.dev/seen: "2027-01-05T20:41:04Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-05T20:41:04Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-f6c07ab3946a9614
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 87a223cd-728b-49a9-9fbf-258298a3235b
  resourceVersion: "1017"
  uid: 3286afa3-545f-47af-a853-9c456e8384ce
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
    image: at-cdd9045a-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-05T20:41:08Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:57:00Z
      - 2027-01-05T20:57:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:04Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-06T20:41:04Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-cdd9045a-spent'
    pullpace.dev/hold-until: "2027-01-06T20:41:04Z"
    pullpace.dev/seen: "2027-01-05T20:41:04Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-05T20:41:04Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-f71a057953f523c8
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 87a223cd-728b-49a9-9fbf-258298a3235b
  resourceVersion: "1018"
  uid: a49b280b-b0cf-4887-863b-b601d610b339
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
    image: at-cdd9045a-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-05T20:41:08Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:57:00Z
      - 2027-01-05T20:57:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:04Z"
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
    pullpace.dev/seen: "2027-01-05T20:40:58Z"
  creationTimestamp: "2027-01-05T20:40:58Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-5cxdm
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 4bb4a021-0a59-48ce-8d94-f90ec594df20
  resourceVersion: "898"
  uid: 185d4e98-e970-46b4-8eaa-45ebe9b07f1d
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
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:58Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:58Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://94be752b456996ce0f0ac14f0b7cd8a391899c74f2975d3709fe2e126f66a3bc
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:e95a22e74ae53432760f66208ac43010ae00f4d40cc2ca9237e9b07c091c47d9
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:41:00Z"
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
  startTime: "2027-01-05T20:40:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-05T20:40:58Z"
  creationTimestamp: "2027-01-05T20:40:58Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-z5mld
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 4bb4a021-0a59-48ce-8d94-f90ec594df20
  resourceVersion: "893"
  uid: 46e703c2-fd0d-4b14-a312-58f529aa965e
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
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:58Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:01Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:40:58Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://cc6dba9ac3034eca81f88051488f4b7c1e7d82d489c27ea1b13c1dd881e610ac
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:e95a22e74ae53432760f66208ac43010ae00f4d40cc2ca9237e9b07c091c47d9
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-05T20:41:00Z"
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
  podIP: 198.19.0.8
  podIPs:
  - ip: 198.19.0.8
  qosClass: BestEffort
  startTime: "2027-01-05T20:40:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-06T20:41:02Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-cdd9045a-spent'
    pullpace.dev/hold-until: "2027-01-06T20:41:02Z"
    pullpace.dev/seen: "2027-01-05T20:41:02Z"
  creationTimestamp: "2027-01-05T20:41:02Z"
  generateName: web-7bd8d45c7-
  generation: 1
  labels:
    app: web
    pod-template-hash: 7bd8d45c7
    pullpace.dev/held: "true"
  name: web-7bd8d45c7-hjhbd
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-7bd8d45c7
    uid: fbe78e7c-a558-47e1-9278-0815d3496599
  resourceVersion: "920"
  uid: 8e92a486-612d-4e94-bc2d-c417ee9eb4b4
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-05T20:41:02Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:02Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-06T20:41:02Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-cdd9045a-spent'
    pullpace.dev/hold-until: "2027-01-06T20:41:02Z"
    pullpace.dev/seen: "2027-01-05T20:41:02Z"
  creationTimestamp: "2027-01-05T20:41:02Z"
  generateName: web-7bd8d45c7-
  generation: 1
  labels:
    app: web
    pod-template-hash: 7bd8d45c7
    pullpace.dev/held: "true"
  name: web-7bd8d45c7-p85l8
  namespace: at-cdd9045a-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-7bd8d45c7
    uid: fbe78e7c-a558-47e1-9278-0815d3496599
  resourceVersion: "921"
  uid: f6e61e14-2b22-4952-a64f-fa301661533e
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-cdd9045a-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-05T20:41:02Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-05T20:41:02Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z'
    pullpace.dev/hold-until: "2027-01-05T20:51:02Z"
  creationTimestamp: "2027-01-05T20:41:02Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-cdd9045a-spent-new-1
  resourceVersion: "1001"
  uid: 2c6cafa3-1a7a-43ca-9fb7-f372f75541d4
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    timeAdded: "2027-01-05T20:41:06Z"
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
  - lastHeartbeatTime: "2027-01-05T20:41:03Z"
    lastTransitionTime: "2027-01-05T20:41:03Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:41:02Z"
    lastTransitionTime: "2027-01-05T20:41:02Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-new-1-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z'
    pullpace.dev/hold-until: "2027-01-05T20:51:02Z"
  creationTimestamp: "2027-01-05T20:41:02Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-cdd9045a-spent-new-2
  resourceVersion: "943"
  uid: 0dd030d6-bef7-4446-bd69-09f1207fd06d
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:41:03Z"
    lastTransitionTime: "2027-01-05T20:41:03Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:41:02Z"
    lastTransitionTime: "2027-01-05T20:41:02Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-new-2-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-cdd9045a-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z'
    pullpace.dev/hold-until: "2027-01-05T20:51:02Z"
  creationTimestamp: "2027-01-05T20:41:02Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-cdd9045a-spent-new-3
  resourceVersion: "945"
  uid: 0f7ff74c-c85a-45e4-95f7-6d89c74f9433
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:41:03Z"
    lastTransitionTime: "2027-01-05T20:41:03Z"
    message: at-cdd9045a-spent.hub.test's rate limit is exhausted; expected 2027-01-05T20:49:00Z
      - 2027-01-05T20:49:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:41:02Z"
    lastTransitionTime: "2027-01-05T20:41:02Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-new-3-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-1
  resourceVersion: "866"
  uid: a497f399-d48c-42d4-b1ea-76f70edd7bd2
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:58Z"
    lastTransitionTime: "2027-01-05T20:40:58Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-1-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-2
  resourceVersion: "834"
  uid: 92a8993a-739f-45a2-bdee-50d277a6d0eb
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:57Z"
    lastTransitionTime: "2027-01-05T20:40:57Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-2-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-3
  resourceVersion: "835"
  uid: a7f627f2-a0e7-4bb7-b8ae-97d1c21a4f3c
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:57Z"
    lastTransitionTime: "2027-01-05T20:40:57Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-3-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-4
  resourceVersion: "838"
  uid: 0947be06-9d41-4e5a-8e61-e648f4879e41
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:57Z"
    lastTransitionTime: "2027-01-05T20:40:57Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-4-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-5
  resourceVersion: "836"
  uid: 414e354a-4385-4eb5-a901-481ba59b58df
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:57Z"
    lastTransitionTime: "2027-01-05T20:40:57Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-5-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-6
  resourceVersion: "862"
  uid: 0b20de20-1bc7-4453-ae64-8ccd656cf1a4
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:58Z"
    lastTransitionTime: "2027-01-05T20:40:58Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-6-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-7
  resourceVersion: "871"
  uid: 4e03a9d5-5d42-4550-87f6-91520be2c161
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:59Z"
    lastTransitionTime: "2027-01-05T20:40:59Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-7-1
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
    pullpace.dev/release: '{"decision":"c874de55","time":"2027-01-05T20:40:55.739942829Z","reason":"Warm"}'
  creationTimestamp: "2027-01-05T20:40:55Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-cdd9045a-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-cdd9045a-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-cdd9045a-spent-warm-8
  resourceVersion: "837"
  uid: 847225b7-08ad-4dc3-bc1f-d2369dd90177
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-cdd9045a-spent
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
  - lastHeartbeatTime: "2027-01-05T20:40:57Z"
    lastTransitionTime: "2027-01-05T20:40:57Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:55Z"
    lastTransitionTime: "2027-01-05T20:40:55Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-cdd9045a-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-cdd9045a-spent-warm-8-1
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
  creationTimestamp: "2027-01-05T20:40:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "686"
  uid: 2360b951-4bc1-4346-8c12-2370ffcb9bb5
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
    memory: 24629984Ki
    pods: "110"
  capacity:
    cpu: "2"
    ephemeral-storage: 264212084Ki
    hugepages-1Gi: "0"
    hugepages-2Mi: "0"
    memory: 24681184Ki
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-05T20:40:34Z"
    lastTransitionTime: "2027-01-05T20:40:34Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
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
    - infra.test/pullpace/pacer@sha256:1573c931c77f9abed444412f286f911c0eb9e0160601a2f9526517fbc7e0219c
    sizeBytes: 16702799
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6352079
  nodeInfo:
    architecture: amd64
    bootID: 434c3454-4a57-454d-5444-34443649534d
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
  creationTimestamp: "2027-01-05T20:40:20Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "684"
  uid: 670b4594-3941-4698-89d2-f1ecd4b4fb83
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
    memory: 24629984Ki
    pods: "110"
  capacity:
    cpu: "2"
    ephemeral-storage: 264212084Ki
    hugepages-1Gi: "0"
    hugepages-2Mi: "0"
    memory: 24681184Ki
    pods: "110"
  conditions:
  - lastHeartbeatTime: "2027-01-05T20:40:34Z"
    lastTransitionTime: "2027-01-05T20:40:34Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:20Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-05T20:40:53Z"
    lastTransitionTime: "2027-01-05T20:40:21Z"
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
    - infra.test/pullpace/pacer@sha256:1573c931c77f9abed444412f286f911c0eb9e0160601a2f9526517fbc7e0219c
    sizeBytes: 16702799
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6352079
  nodeInfo:
    architecture: amd64
    bootID: 55555054-5854-334e-494a-44594b48574c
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
