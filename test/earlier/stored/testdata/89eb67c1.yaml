apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-04T08:47:53Z"
  generation: 1
  name: default
  resourceVersion: "873"
  uid: 7490cf51-b65a-4727-98de-2dca4a773c6f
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
  - lastTransitionTime: "2027-01-04T08:47:56Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-04T08:47:56Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-04T08:47:56Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-04T08:47:58Z"
    message: a dry-run pod was gated in 25 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-04T08:47:58Z"
  held: 2
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-04T08:48:00Z"
  generation: 1
  name: at-89eb67c1-silent
  resourceVersion: "886"
  uid: 0fa8591f-be16-4bf2-9e50-fefa425d2503
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPeEr2vu7m4wCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMzA4NDc0NVoXDTI4MDEwNDA4
      NDc0NVowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEu9FdFE9ufmb+XDvIcCXonicKMIOpabIkyWjByw5c
      HXq4ioLBM5KCcUbVicBxa1WJWI9ZxYR/BJdvEba8q8CNHaNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFIKAxlDhltsMeFUTq9tB
      z5w8Un4uMAoGCCqGSM49BAMCA0kAMEYCIQCVeBeNhyGmVCRrYIJZv2R4Nz50wjB8
      eewLbIV0WrItTwIhANFm1Ia5enyqPXSQSFr7m7Ry/tumkWi3jBNG1ZwiDcfC
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-89eb67c1-silent.hub.test
status:
  accounts:
  - account: at-89eb67c1-silent.hub.test/anonymous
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
        passed: 1
        since: "2027-01-04T08:48:07.297359Z"
        state: paused
        until: "2027-01-04T08:48:34.577962Z"
      state: paused
      until: "2027-01-04T08:48:35Z"
    day:
      end: "2027-01-04T09:00:00Z"
      usedBy:
      - hours:
        - 1
        workload: Deployment/at-89eb67c1-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-04T08:48:07Z"
      maxInFlight: 1
      servedPerMinute: 1
      since: "2027-01-04T08:48:07Z"
      strain: Throttled
    limit: 0
    open: 1
    remaining: 0
    reserved: 2
    spent:
    - end: "2027-01-04T08:48:26.250000Z"
      units: 1
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-89eb67c1-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-04T08:48:19Z"
    usedBy:
    - last: "2027-01-04T08:48:26.250000Z"
      units: 1
      workload: Deployment/at-89eb67c1-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-04T08:48:00Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-04T08:48:06Z"
    message: at-89eb67c1-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-04T08:48:00Z"
    message: 'at-89eb67c1-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-04T08:48:00Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-04T08:48:00Z"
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
  creationTimestamp: "2027-01-04T08:48:08Z"
  generation: 1
  name: at-89eb67c1-spent
  resourceVersion: "870"
  uid: f7aeff15-79bd-4f49-bd11-2261b809a2a5
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPeEr2vu7m4wCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMzA4NDc0NVoXDTI4MDEwNDA4
      NDc0NVowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEu9FdFE9ufmb+XDvIcCXonicKMIOpabIkyWjByw5c
      HXq4ioLBM5KCcUbVicBxa1WJWI9ZxYR/BJdvEba8q8CNHaNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFIKAxlDhltsMeFUTq9tB
      z5w8Un4uMAoGCCqGSM49BAMCA0kAMEYCIQCVeBeNhyGmVCRrYIJZv2R4Nz50wjB8
      eewLbIV0WrItTwIhANFm1Ia5enyqPXSQSFr7m7Ry/tumkWi3jBNG1ZwiDcfC
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-89eb67c1-spent.hub.test
status:
  accounts:
  - account: at-89eb67c1-spent.hub.test/anonymous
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
      end: "2027-01-04T09:00:00Z"
      usedBy:
      - hours:
        - 3
        workload: DaemonSet/at-89eb67c1-spent/agent
      - hours:
        - 3
        workload: Node//at-89eb67c1-spent
      - hours:
        - 2
        workload: Deployment/at-89eb67c1-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-89eb67c1-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-89eb67c1-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-89eb67c1-spent/app-4
    demand: 4
    forecast:
      from: "2027-01-04T08:56:00Z"
      to: "2027-01-04T08:57:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 4
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-04T08:48:15.000000Z"
      units: 14
    ungatedDemand: 0
    unlisted:
    - image: at-89eb67c1-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-04T08:48:10Z"
    - image: at-89eb67c1-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-04T08:48:10Z"
    - image: at-89eb67c1-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-04T08:48:10Z"
    - image: at-89eb67c1-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-04T08:48:10Z"
    - image: at-89eb67c1-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-04T08:48:10Z"
    - image: at-89eb67c1-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-04T08:48:11Z"
    - image: at-89eb67c1-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-04T08:48:11Z"
    - image: at-89eb67c1-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-04T08:48:11Z"
    usedBy:
    - last: "2027-01-04T08:48:15.000000Z"
      units: 3
      workload: DaemonSet/at-89eb67c1-spent/agent
    - last: "2027-01-04T08:48:15.000000Z"
      units: 3
      workload: Node//at-89eb67c1-spent
    - last: "2027-01-04T08:48:15.000000Z"
      units: 2
      workload: Deployment/at-89eb67c1-spent/app-1
    - last: "2027-01-04T08:48:15.000000Z"
      units: 2
      workload: Deployment/at-89eb67c1-spent/app-2
    - last: "2027-01-04T08:48:15.000000Z"
      units: 2
      workload: Deployment/at-89eb67c1-spent/app-3
    - last: "2027-01-04T08:48:15.000000Z"
      units: 2
      workload: Deployment/at-89eb67c1-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-04T08:48:08Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-04T08:48:08Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-04T08:48:08Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-04T08:48:08Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-04T08:48:08Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 0
    worst: []
  holds:
    changedAt: "2027-01-04T08:48:19Z"
    entries:
    - account: at-89eb67c1-spent.hub.test/anonymous
      expected:
        from: "2027-01-04T08:56:00Z"
        to: "2027-01-04T08:57:00Z"
      message: 'at-89eb67c1-spent.hub.test''s rate limit is exhausted; needed: up
        to 2 pulls for 2 pods; ahead: 2 pods'
      pods: 2
      reason: WaitingForBudget
      workloads:
      - Deployment/at-89eb67c1-spent/web
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-04T08:48:19Z"
  generation: 1
  name: batch
  namespace: at-89eb67c1-spent
  resourceVersion: "914"
  uid: 2f31bea0-b1ae-4d29-bf98-b4dcfb49cadb
spec:
  images:
  - image: at-89eb67c1-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "2027-01-04T08:48:20Z"
    message: 0 of 2 nodes have the images. The last node should have them between
      08:56 and 08:57 UTC.
    observedGeneration: 1
    reason: Pulling
    status: "False"
    type: Ready
  expected:
    from: "2027-01-04T08:56:00Z"
    to: "2027-01-04T08:57:00Z"
  nodes: 2
  observedGeneration: 1
  waiting: 2
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: "2027-01-04T08:48:19Z"
  generation: 2
  name: ledger
  namespace: at-89eb67c1-spent
  resourceVersion: "928"
  uid: 60646730-9c2f-47c1-b5bb-fb66b5dafae3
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
      - image: at-89eb67c1-spent.hub.test/ledger:1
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
  - lastTransitionTime: "2027-01-04T08:48:20Z"
    lastUpdateTime: "2027-01-04T08:48:20Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-04T08:48:19Z"
    lastUpdateTime: "2027-01-04T08:48:20Z"
    message: ReplicaSet "ledger-9f74d754f" has successfully progressed.
    reason: NewReplicaSetAvailable
    status: "True"
    type: Progressing
  - lastTransitionTime: "2027-01-04T08:48:21Z"
    lastUpdateTime: "2027-01-04T08:48:21Z"
    message: 'unable to delete pods: admission webhook "deletions.pullpace.dev" denied
      the request: This pod keeps running, because pullFirst is set to Always. Pace
      pre-pulls the new images when it is this pod''s turn. The rollout continues
      when the new images can be pulled, or at 2027-01-05T08:48:20Z unless a pre-pull
      fails. To replace the pods now, run: kubectl pace expedite deploy/ledger -n
      at-89eb67c1-spent --now --reason TEXT'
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
  creationTimestamp: "2027-01-04T08:48:17Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-89eb67c1-spent
  resourceVersion: "842"
  uid: c528fbab-16ae-41ea-a850-c508fd4899f7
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
      - image: at-89eb67c1-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-04T08:48:17Z"
    lastUpdateTime: "2027-01-04T08:48:17Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-04T08:48:17Z"
    lastUpdateTime: "2027-01-04T08:48:18Z"
    message: ReplicaSet "web-667f885756" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-04T08:48:19Z"}'
  creationTimestamp: "2027-01-04T08:48:19Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
    batch.kubernetes.io/job-name: batch
    controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
    job-name: batch
  name: batch
  namespace: at-89eb67c1-spent
  resourceVersion: "901"
  uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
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
      batch.kubernetes.io/controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
        batch.kubernetes.io/job-name: batch
        controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-89eb67c1-spent.hub.test/batch:1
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
  startTime: "2027-01-04T08:48:19Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-04T08:48:06.476261135Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-04T08:48:06Z"
  creationTimestamp: "2027-01-04T08:48:06Z"
  generateName: throttled-65c5fc9cfc-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 65c5fc9cfc
  name: throttled-65c5fc9cfc-fsw9l
  namespace: at-89eb67c1-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-65c5fc9cfc
    uid: 572298f4-174d-4440-a74c-af3001106734
  resourceVersion: "493"
  uid: 059d488f-ebaa-408f-b207-15ab6b218d55
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-silent.hub.test/throttled:1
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
        - 65c5fc9cfc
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
    lastTransitionTime: "2027-01-04T08:48:07Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:06Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:06Z"
    message: 'containers with unready status: [app]'
    observedGeneration: 1
    reason: ContainersNotReady
    status: "False"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:06Z"
    message: 'containers with unready status: [app]'
    observedGeneration: 1
    reason: ContainersNotReady
    status: "False"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:06Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - image: at-89eb67c1-silent.hub.test/throttled:1
    imageID: ""
    lastState: {}
    name: app
    ready: false
    restartCount: 0
    started: false
    state:
      waiting:
        message: |-
          failed to pull and unpack image "at-89eb67c1-silent.hub.test/throttled:1": failed to copy: httpReadSeeker: failed open: unexpected status from GET request to https://at-89eb67c1-silent.hub.test/v2/throttled/manifests/sha256:8f59068b68b3bf616232bf69ab7f496e034eb9348c2cd8f53f25336521f86c8e: 429 Too Many Requests
          toomanyrequests
        reason: ErrImagePull
  hostIP: 198.18.64.10
  hostIPs:
  - ip: 198.18.64.10
  observedGeneration: 1
  phase: Pending
  podIP: 198.19.0.3
  podIPs:
  - ip: 198.19.0.3
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:06Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-04T08:48:06.468339037Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-04T08:48:06Z"
  creationTimestamp: "2027-01-04T08:48:06Z"
  generateName: throttled-65c5fc9cfc-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 65c5fc9cfc
  name: throttled-65c5fc9cfc-sjvhv
  namespace: at-89eb67c1-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-65c5fc9cfc
    uid: 572298f4-174d-4440-a74c-af3001106734
  resourceVersion: "878"
  uid: 106b5ce1-02da-42bd-bd85-236e8ba8ac4f
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-silent.hub.test/throttled:1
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
        - 65c5fc9cfc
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
    lastTransitionTime: "2027-01-04T08:48:07Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:06Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:19Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:19Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:06Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://19701958b4d03a539db35647cc8c82247f20978f818ea9ffbf61f100ffb88010
    image: at-89eb67c1-silent.hub.test/throttled:1
    imageID: at-89eb67c1-silent.hub.test/throttled@sha256:8f59068b68b3bf616232bf69ab7f496e034eb9348c2cd8f53f25336521f86c8e
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:19Z"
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
  startTime: "2027-01-04T08:48:06Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:12Z"
  creationTimestamp: "2027-01-04T08:48:12Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-4qcgb
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "756"
  uid: 80e26ef9-3d15-4342-85d0-e4153a6b91c5
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://80e26ef9-3d15-4342-85d0-e4153a6b91c5-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:12Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:12Z"
  creationTimestamp: "2027-01-04T08:48:12Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-64tdw
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "749"
  uid: 709464ed-0b27-466c-9fec-9cb76005a19e
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://709464ed-0b27-466c-9fec-9cb76005a19e-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:12Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:11Z"
  creationTimestamp: "2027-01-04T08:48:11Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-jj8xz
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "722"
  uid: 01540707-5c4d-412c-b7d6-59eb2a1088dc
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://01540707-5c4d-412c-b7d6-59eb2a1088dc-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:11Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:11Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:12Z"
  creationTimestamp: "2027-01-04T08:48:12Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-k6p5c
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "768"
  uid: 83684865-55d1-4683-875e-12b4c2bcb011
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://83684865-55d1-4683-875e-12b4c2bcb011-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:12Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:12Z"
  creationTimestamp: "2027-01-04T08:48:12Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-kczcr
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "767"
  uid: 47488855-9d65-4a4b-acb5-087fb849c359
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://47488855-9d65-4a4b-acb5-087fb849c359-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:12Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:12Z"
  creationTimestamp: "2027-01-04T08:48:12Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-l97d5
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "738"
  uid: 47aa24ed-49c1-45a5-a195-898dab3ea31e
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://47aa24ed-49c1-45a5-a195-898dab3ea31e-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:12Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:11Z"
  creationTimestamp: "2027-01-04T08:48:11Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-nd58d
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "710"
  uid: 2a569305-21b8-4e82-bb82-9f4ae128ab2e
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://2a569305-21b8-4e82-bb82-9f4ae128ab2e-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:11Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:11Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:12Z"
  creationTimestamp: "2027-01-04T08:48:12Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7b78d9459
    pod-template-generation: "1"
  name: agent-vdknl
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 5d5cc0ce-df17-443d-b55a-c3fd0a09c860
  resourceVersion: "760"
  uid: 5ba699ff-70aa-4bff-ad7d-5c403cfc02c6
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-89eb67c1-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-89eb67c1-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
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
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:12Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://5ba699ff-70aa-4bff-ad7d-5c403cfc02c6-app
    image: at-89eb67c1-spent.hub.test/agent:1
    imageID: at-89eb67c1-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:12Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"4f2f05aa","time":"2027-01-04T08:48:08.822704581Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:08Z"
  generateName: app-1-5fbf76f4f5-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5fbf76f4f5
  name: app-1-5fbf76f4f5-8ztw2
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5fbf76f4f5
    uid: 5008da09-941f-4fd4-a36a-c1a7404fc42d
  resourceVersion: "634"
  uid: 7440e78c-4480-44a1-919f-3a825efa40e3
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-1:1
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
        - 5fbf76f4f5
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
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:08Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:08Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://071ef47611d9bc663de49fb3958e449d0b8de64c14799f4aa03d3a3b0c3731cb
    image: at-89eb67c1-spent.hub.test/app-1:1
    imageID: at-89eb67c1-spent.hub.test/app-1@sha256:0351447e296103d7d709c0e617ae3afafe3ab04b35100e247f3ed49630dfb0bc
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:08Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"4f2f05aa","time":"2027-01-04T08:48:08.822704581Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:08Z"
  generateName: app-1-5fbf76f4f5-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 5fbf76f4f5
  name: app-1-5fbf76f4f5-r6hdj
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-5fbf76f4f5
    uid: 5008da09-941f-4fd4-a36a-c1a7404fc42d
  resourceVersion: "646"
  uid: cf3f5168-6bc1-4841-8c0e-ffee4663a39c
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-1:1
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
        - 5fbf76f4f5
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
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:08Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:08Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8ec04b2f453243cc355bed9f196130b27af5503875dd933dca9c80086711d20c
    image: at-89eb67c1-spent.hub.test/app-1:1
    imageID: at-89eb67c1-spent.hub.test/app-1@sha256:0351447e296103d7d709c0e617ae3afafe3ab04b35100e247f3ed49630dfb0bc
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:08Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"4e966a82","time":"2027-01-04T08:48:08.961033478Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:08Z"
  generateName: app-2-5fdd97485b-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 5fdd97485b
  name: app-2-5fdd97485b-hf8cl
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-5fdd97485b
    uid: 3a2d9284-c5a7-4189-bb85-6c761666fc3d
  resourceVersion: "661"
  uid: 343f4da5-3bec-4b11-8b56-27a8bcaaf9ef
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-2:1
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
        - 5fdd97485b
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
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f845edc40fbf9d335ec3aa32ff908b0524b6cc6bcd7afad60936ea7dfd418f6f
    image: at-89eb67c1-spent.hub.test/app-2:1
    imageID: at-89eb67c1-spent.hub.test/app-2@sha256:3fc91d77eb56213b17a370b21fa6b1a5bf1ed1c85474db5c88bb22443ba3d343
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"4e966a82","time":"2027-01-04T08:48:08.961033478Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:08Z"
  generateName: app-2-5fdd97485b-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 5fdd97485b
  name: app-2-5fdd97485b-pmdqj
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-5fdd97485b
    uid: 3a2d9284-c5a7-4189-bb85-6c761666fc3d
  resourceVersion: "643"
  uid: 5b606e3e-aaf3-4401-9963-2049019e089e
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-2:1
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
        - 5fdd97485b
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
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://7bd4c403ecca9b0af3f546ae892610f8a3dc1b7ec79da8b45561492d0a0d7869
    image: at-89eb67c1-spent.hub.test/app-2:1
    imageID: at-89eb67c1-spent.hub.test/app-2@sha256:3fc91d77eb56213b17a370b21fa6b1a5bf1ed1c85474db5c88bb22443ba3d343
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"4e966a82","time":"2027-01-04T08:48:08.961033478Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:08Z"
  generateName: app-3-5fc7d46dc7-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 5fc7d46dc7
  name: app-3-5fc7d46dc7-8kztb
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-5fc7d46dc7
    uid: 99e8dbbe-c599-4017-856b-0de572b830c4
  resourceVersion: "649"
  uid: 5ef7a874-5264-48a3-9d7f-5463cc0f992a
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-3:1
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
        - 5fc7d46dc7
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
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://979fa7e40b82bc9308a5c497471bd7627bbab78be39414067eb794e3c004ba9a
    image: at-89eb67c1-spent.hub.test/app-3:1
    imageID: at-89eb67c1-spent.hub.test/app-3@sha256:5c2b357e64ab416967a47b1878a2236d2e07ebf1efc75600069c8111203378af
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"4e966a82","time":"2027-01-04T08:48:08.961033478Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:08Z"
  generateName: app-3-5fc7d46dc7-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 5fc7d46dc7
  name: app-3-5fc7d46dc7-kzblf
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-5fc7d46dc7
    uid: 99e8dbbe-c599-4017-856b-0de572b830c4
  resourceVersion: "658"
  uid: 9aad3fdf-99ca-444a-90dc-806e1bd00f28
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-3:1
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
        - 5fc7d46dc7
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
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://c200e7ace7cbe17c404cd94b291b3a54ee49bef388e505d64fb7e5194cc89c63
    image: at-89eb67c1-spent.hub.test/app-3:1
    imageID: at-89eb67c1-spent.hub.test/app-3@sha256:5c2b357e64ab416967a47b1878a2236d2e07ebf1efc75600069c8111203378af
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:09Z"
    pullpace.dev/release: '{"decision":"e7948a78","time":"2027-01-04T08:48:09.104420076Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:09Z"
  creationTimestamp: "2027-01-04T08:48:09Z"
  generateName: app-4-7b68958cfd-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7b68958cfd
  name: app-4-7b68958cfd-7545x
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7b68958cfd
    uid: 141989b5-5c51-4cf3-bee4-bc07ebc86991
  resourceVersion: "640"
  uid: 210f7b49-3d7d-4132-9def-7e887ea1d8a1
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-4:1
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
        - 7b68958cfd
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
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:10Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://80e71edf383d1563000c389a95697d53bc0c1306778f9d787c5b81a1a99400a1
    image: at-89eb67c1-spent.hub.test/app-4:1
    imageID: at-89eb67c1-spent.hub.test/app-4@sha256:86842faba9740a84fc3522a7e70f34996a9ba77882de3fc20da57bbb52e8b457
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-05T08:48:08Z"
    pullpace.dev/release: '{"decision":"e7948a78","time":"2027-01-04T08:48:09.104420076Z","reason":"Budget","cost":[{"account":"at-89eb67c1-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-04T08:48:08Z"
  creationTimestamp: "2027-01-04T08:48:09Z"
  generateName: app-4-7b68958cfd-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7b68958cfd
  name: app-4-7b68958cfd-rts9k
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7b68958cfd
    uid: 141989b5-5c51-4cf3-bee4-bc07ebc86991
  resourceVersion: "655"
  uid: 32ea710d-fc01-4682-acc3-8b1581ffaae3
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/app-4:1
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
        - 7b68958cfd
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
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:11Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:09Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://b0ed032b42adb097559bb1d65b05d74e87e27bef15b7d2610355ff3a3b28923d
    image: at-89eb67c1-spent.hub.test/app-4:1
    imageID: at-89eb67c1-spent.hub.test/app-4@sha256:86842faba9740a84fc3522a7e70f34996a9ba77882de3fc20da57bbb52e8b457
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:10Z"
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
  startTime: "2027-01-04T08:48:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-05T08:48:19Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-89eb67c1-spent'
    pullpace.dev/hold-until: "2027-01-05T08:48:19Z"
    pullpace.dev/seen: "2027-01-04T08:48:19Z"
  creationTimestamp: "2027-01-04T08:48:19Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
    batch.kubernetes.io/job-name: batch
    controller-uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-gbn68
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: 5a607ad4-fd17-42cb-a4d9-971311dee972
  resourceVersion: "906"
  uid: 2834ee67-20e3-40e4-8f54-7d41bcd5fa46
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-04T08:48:20Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:19Z"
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
    pullpace.dev/deletion: '{"revision":"3efc6a2e9235d74b","since":"2027-01-04T08:48:20Z","state":"Queued","risk":"Always"}'
    pullpace.dev/hold-reason: 'Queued: This pod keeps running, because pullFirst is
      set to Always. Pace pre-pulls the new images when it is this pod''s turn.'
    pullpace.dev/hold-until: "2027-01-05T08:48:20Z"
    pullpace.dev/seen: "2027-01-04T08:48:19Z"
  creationTimestamp: "2027-01-04T08:48:19Z"
  generateName: ledger-9f74d754f-
  generation: 1
  labels:
    app: ledger
    pod-template-hash: 9f74d754f
    pullpace.dev/held: "true"
  name: ledger-9f74d754f-hgv9c
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: ledger-9f74d754f
    uid: 625b1778-295e-45bb-ac5a-7e2eec3ddd4a
  resourceVersion: "924"
  uid: 75d2fe46-ecf1-4bad-b524-205f5145937f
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
    lastTransitionTime: "2027-01-04T08:48:20Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:19Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:20Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:20Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:19Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://5a641d2114925021eb9f78f64dee9e3d5dfc47f9f42464339e8efa3b892f62d8
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:e95a22e74ae53432760f66208ac43010ae00f4d40cc2ca9237e9b07c091c47d9
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:20Z"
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
  podIP: 198.19.1.10
  podIPs:
  - ip: 198.19.1.10
  qosClass: BestEffort
  startTime: "2027-01-04T08:48:19Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-05T08:48:20Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-89eb67c1-spent'
    pullpace.dev/hold-until: "2027-01-05T08:48:20Z"
    pullpace.dev/seen: "2027-01-04T08:48:20Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-04T08:48:20Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-1e9b46a1145eeedc
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 2f31bea0-b1ae-4d29-bf98-b4dcfb49cadb
  resourceVersion: "930"
  uid: a0ad204e-8682-491e-a40a-f1fc4373e2f7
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
    image: at-89eb67c1-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-04T08:48:21Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T09:04:00Z
      - 2027-01-04T09:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:20Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-05T08:48:20Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-89eb67c1-spent'
    pullpace.dev/hold-until: "2027-01-05T08:48:20Z"
    pullpace.dev/seen: "2027-01-04T08:48:20Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-04T08:48:20Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-5c85e28cd2fed226
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 2f31bea0-b1ae-4d29-bf98-b4dcfb49cadb
  resourceVersion: "932"
  uid: 9ba3986c-acbf-4c2f-adce-ce7a0768af06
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
    image: at-89eb67c1-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-04T08:48:21Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T09:04:00Z
      - 2027-01-04T09:05:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:20Z"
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
    pullpace.dev/seen: "2027-01-04T08:48:17Z"
  creationTimestamp: "2027-01-04T08:48:17Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-cw7gn
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: b312052b-fa88-4d9d-920a-a452ab3c4861
  resourceVersion: "821"
  uid: 9234c859-95b6-486d-83b4-6b4fc05279c1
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
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f3474f7db5cead43e00212d07b647dc0764cf99ff4370a3d620a5aef641dbd08
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:e95a22e74ae53432760f66208ac43010ae00f4d40cc2ca9237e9b07c091c47d9
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:17Z"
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
  startTime: "2027-01-04T08:48:17Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-04T08:48:17Z"
  creationTimestamp: "2027-01-04T08:48:17Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-jcfw5
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: b312052b-fa88-4d9d-920a-a452ab3c4861
  resourceVersion: "828"
  uid: 8acc6f61-1be9-4b75-9a6e-ee510dd3cff1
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
    lastTransitionTime: "2027-01-04T08:48:18Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:18Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:18Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:17Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://ab69934fa1b6b513c8dac78e4da4c05c0ccd4bfff4a835c905eafa0a27b90750
    image: infra.test/pace/idle:1
    imageID: infra.test/pace/idle@sha256:e95a22e74ae53432760f66208ac43010ae00f4d40cc2ca9237e9b07c091c47d9
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-04T08:48:17Z"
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
  startTime: "2027-01-04T08:48:17Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-05T08:48:18Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-89eb67c1-spent'
    pullpace.dev/hold-until: "2027-01-05T08:48:18Z"
    pullpace.dev/seen: "2027-01-04T08:48:18Z"
  creationTimestamp: "2027-01-04T08:48:18Z"
  generateName: web-667f885756-
  generation: 1
  labels:
    app: web
    pod-template-hash: 667f885756
    pullpace.dev/held: "true"
  name: web-667f885756-8hhbg
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-667f885756
    uid: 5d9fe70e-3a96-432d-aba5-c7216a016fda
  resourceVersion: "846"
  uid: 029f29d8-275d-428d-b9e3-57777a50cc68
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-04T08:48:19Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:18Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-05T08:48:18Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-89eb67c1-spent'
    pullpace.dev/hold-until: "2027-01-05T08:48:18Z"
    pullpace.dev/seen: "2027-01-04T08:48:18Z"
  creationTimestamp: "2027-01-04T08:48:18Z"
  generateName: web-667f885756-
  generation: 1
  labels:
    app: web
    pod-template-hash: 667f885756
    pullpace.dev/held: "true"
  name: web-667f885756-qmf97
  namespace: at-89eb67c1-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-667f885756
    uid: 5d9fe70e-3a96-432d-aba5-c7216a016fda
  resourceVersion: "847"
  uid: d118c75d-5750-46fc-9884-9341e8d19004
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-89eb67c1-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-04T08:48:19Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-04T08:48:18Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test''s rate
      limit is exhausted; needed: up to 2 pulls for 2 nodes; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z'
    pullpace.dev/hold-until: "2027-01-04T08:58:19Z"
  creationTimestamp: "2027-01-04T08:48:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-89eb67c1-spent-new-1
  resourceVersion: "910"
  uid: 8bff4e90-1681-4d65-8707-9bfd870365db
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:20Z"
    lastTransitionTime: "2027-01-04T08:48:20Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:19Z"
    lastTransitionTime: "2027-01-04T08:48:19Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-new-1-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z'
    pullpace.dev/hold-until: "2027-01-04T08:58:19Z"
  creationTimestamp: "2027-01-04T08:48:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-89eb67c1-spent-new-2
  resourceVersion: "907"
  uid: 0837b4c9-c90a-4f01-8228-86b4b70f8ea3
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:20Z"
    lastTransitionTime: "2027-01-04T08:48:20Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:19Z"
    lastTransitionTime: "2027-01-04T08:48:19Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-new-2-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-89eb67c1-spent.hub.test''s rate
      limit is exhausted; needed: up to 2 pulls for 2 nodes; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z'
    pullpace.dev/hold-until: "2027-01-04T08:58:19Z"
  creationTimestamp: "2027-01-04T08:48:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-89eb67c1-spent-new-3
  resourceVersion: "909"
  uid: e9b3acc2-fcd5-48fa-8b38-1b74b4081cfb
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
  - effect: NoSchedule
    key: node.kubernetes.io/not-ready
  - effect: NoSchedule
    key: pullpace.dev/held
  - effect: NoExecute
    key: node.kubernetes.io/not-ready
    timeAdded: "2027-01-04T08:48:19Z"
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
  - lastHeartbeatTime: "2027-01-04T08:48:20Z"
    lastTransitionTime: "2027-01-04T08:48:20Z"
    message: at-89eb67c1-spent.hub.test's rate limit is exhausted; expected 2027-01-04T08:56:00Z
      - 2027-01-04T08:57:00Z
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:19Z"
    lastTransitionTime: "2027-01-04T08:48:19Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-new-3-1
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
    pullpace.dev/release: '{"decision":"4f5499ef","time":"2027-01-04T08:48:11.707527142Z","reason":"Warm"}'
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-1
  resourceVersion: "774"
  uid: 49cfdc29-98b8-4b4b-8882-89a90c145b04
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:13Z"
    lastTransitionTime: "2027-01-04T08:48:13Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-1-1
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
    pullpace.dev/release: '{"decision":"4f5499ef","time":"2027-01-04T08:48:11.707527142Z","reason":"Warm"}'
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-2
  resourceVersion: "776"
  uid: c1dedc72-6a56-4fe4-931d-f8315f3061d7
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:13Z"
    lastTransitionTime: "2027-01-04T08:48:13Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-2-1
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
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-3
  resourceVersion: "782"
  uid: 06497b6b-8caf-49e0-a203-68575cbe1f8c
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:14Z"
    lastTransitionTime: "2027-01-04T08:48:14Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-3-1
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
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-4
  resourceVersion: "778"
  uid: d16f7e0f-ebbb-4f3a-82d8-813a8efb449f
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:13Z"
    lastTransitionTime: "2027-01-04T08:48:13Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-4-1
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
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-5
  resourceVersion: "777"
  uid: ac8db83c-4e09-48b6-82c2-8e5a3eb1f877
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:13Z"
    lastTransitionTime: "2027-01-04T08:48:13Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-5-1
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
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-6
  resourceVersion: "775"
  uid: f5c55913-56e8-4795-8ca2-53c2c495ed42
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:13Z"
    lastTransitionTime: "2027-01-04T08:48:13Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-6-1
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
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-7
  resourceVersion: "781"
  uid: 0d3f8ca5-354c-4318-b653-716c5e4edb21
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:14Z"
    lastTransitionTime: "2027-01-04T08:48:14Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-7-1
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
    pullpace.dev/release: '{"decision":"4f5499ef","time":"2027-01-04T08:48:11.707527142Z","reason":"Warm"}'
  creationTimestamp: "2027-01-04T08:48:11Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-89eb67c1-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-89eb67c1-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-89eb67c1-spent-warm-8
  resourceVersion: "780"
  uid: 2dc38e5c-260d-46e3-9b4f-ba7440e80801
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-89eb67c1-spent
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
  - lastHeartbeatTime: "2027-01-04T08:48:14Z"
    lastTransitionTime: "2027-01-04T08:48:14Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:48:11Z"
    lastTransitionTime: "2027-01-04T08:48:11Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-89eb67c1-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-89eb67c1-spent-warm-8-1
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
  creationTimestamp: "2027-01-04T08:47:49Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "428"
  uid: d311f72c-3b61-4745-9f25-ae104154fc2d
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
  - lastHeartbeatTime: "2027-01-04T08:47:56Z"
    lastTransitionTime: "2027-01-04T08:47:56Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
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
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6352079
  nodeInfo:
    architecture: amd64
    bootID: 4e575749-354f-4a37-4545-445034545152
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
  creationTimestamp: "2027-01-04T08:47:49Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "429"
  uid: f2bf6c0e-d91f-4969-b840-170add402784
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
  - lastHeartbeatTime: "2027-01-04T08:47:56Z"
    lastTransitionTime: "2027-01-04T08:47:56Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-04T08:47:49Z"
    lastTransitionTime: "2027-01-04T08:47:49Z"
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
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6352079
  nodeInfo:
    architecture: amd64
    bootID: 44565749-565a-5a37-5643-354d4f535355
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
