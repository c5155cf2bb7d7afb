apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-02T00:54:49Z"
  generation: 1
  name: default
  resourceVersion: "942"
  uid: 011dc6b7-6703-4f4d-a5f1-db13e212e138
spec:
  mode: Enforce
  nodes:
    hold: true
  placement:
    rebalance: true
    spareCopies: true
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:02Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:02Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-02T00:55:02Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-02T00:55:05Z"
    message: a dry-run pod was gated in 97 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-02T00:55:05Z"
  held: 3
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-02T00:55:07Z"
  generation: 1
  name: at-b3f96ffe-silent
  resourceVersion: "940"
  uid: c25d7117-0795-4a79-b2ad-b07d2093be83
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNswYXBZYwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQyOVoXDTI4MDEwMjAw
      NTQyOVowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEDkq+EBFP4vP8+fXx1ZwBAUQsuQLUGSODLKY4ipA5
      dRwZuM82oTWClblNWsx1YHZ822MdTDOocy085yVjtcsU06NCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFAmHPvissMQiEafYvnBt
      L+42r9giMAoGCCqGSM49BAMCA0gAMEUCIDZ4ik0aTvKO2m95qa+naikRVuMQ/qua
      6CXuiuySnruGAiEA9HIkfb7iv5af5wvdszG1gOnZlgymTTdY3dOf3kXQ0Xo=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-b3f96ffe-silent.hub.test
status:
  accounts:
  - account: at-b3f96ffe-silent.hub.test/anonymous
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
        since: "2027-01-02T00:55:32.472607Z"
        state: trying one
        until: "2027-01-02T00:55:32.468959Z"
      state: trying one
      until: "2027-01-02T00:55:33Z"
    day:
      end: "2027-01-02T01:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/at-b3f96ffe-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-02T00:55:13Z"
      maxInFlight: 1
      servedPerMinute: 2
      since: "2027-01-02T00:55:13Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 2
    spent:
    - end: "2027-01-02T00:55:37.500000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-b3f96ffe-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-02T00:55:28Z"
    - image: at-b3f96ffe-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-02T00:55:28Z"
    usedBy:
    - last: "2027-01-02T00:55:37.500000Z"
      units: 2
      workload: Deployment/at-b3f96ffe-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:07Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:55:12Z"
    message: at-b3f96ffe-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:55:07Z"
    message: 'at-b3f96ffe-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:55:07Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:55:07Z"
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
  creationTimestamp: "2027-01-02T00:55:14Z"
  generation: 1
  name: at-b3f96ffe-spent
  resourceVersion: "932"
  uid: f529c714-e4e0-465e-90c4-ab33fa9f10ff
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeDCCAR6gAwIBAgIIGPbNswYXBZYwCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQyOVoXDTI4MDEwMjAw
      NTQyOVowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEDkq+EBFP4vP8+fXx1ZwBAUQsuQLUGSODLKY4ipA5
      dRwZuM82oTWClblNWsx1YHZ822MdTDOocy085yVjtcsU06NCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFAmHPvissMQiEafYvnBt
      L+42r9giMAoGCCqGSM49BAMCA0gAMEUCIDZ4ik0aTvKO2m95qa+naikRVuMQ/qua
      6CXuiuySnruGAiEA9HIkfb7iv5af5wvdszG1gOnZlgymTTdY3dOf3kXQ0Xo=
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-b3f96ffe-spent.hub.test
status:
  accounts:
  - account: at-b3f96ffe-spent.hub.test/anonymous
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
        workload: Node//at-b3f96ffe-spent
      - hours:
        - 2
        workload: Deployment/at-b3f96ffe-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-b3f96ffe-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-b3f96ffe-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-b3f96ffe-spent/app-4
    demand: 5
    forecast:
      from: "2027-01-02T01:03:00Z"
      to: "2027-01-02T01:04:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 5
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:22.500000Z"
      units: 16
    ungatedDemand: 0
    unlisted:
    - image: at-b3f96ffe-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-02T00:55:17Z"
    - image: at-b3f96ffe-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-02T00:55:17Z"
    - image: at-b3f96ffe-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-02T00:55:18Z"
    - image: at-b3f96ffe-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-02T00:55:18Z"
    - image: at-b3f96ffe-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-02T00:55:19Z"
    - image: at-b3f96ffe-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-02T00:55:19Z"
    - image: at-b3f96ffe-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-02T00:55:19Z"
    - image: at-b3f96ffe-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-02T00:55:19Z"
    usedBy:
    - last: "2027-01-02T00:55:22.500000Z"
      units: 8
      workload: Node//at-b3f96ffe-spent
    - last: "2027-01-02T00:55:22.500000Z"
      units: 2
      workload: Deployment/at-b3f96ffe-spent/app-1
    - last: "2027-01-02T00:55:22.500000Z"
      units: 2
      workload: Deployment/at-b3f96ffe-spent/app-2
    - last: "2027-01-02T00:55:22.500000Z"
      units: 2
      workload: Deployment/at-b3f96ffe-spent/app-3
    - last: "2027-01-02T00:55:22.500000Z"
      units: 2
      workload: Deployment/at-b3f96ffe-spent/app-4
    window: 8m0s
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
  - lastTransitionTime: "2027-01-02T00:55:14Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:55:14Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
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
kind: PrePull
metadata:
  creationTimestamp: "2027-01-02T00:55:32Z"
  generation: 1
  name: batch
  namespace: at-b3f96ffe-spent
  resourceVersion: "945"
  uid: 2e866c05-beed-4f68-8b7b-e605b0588078
spec:
  images:
  - image: at-b3f96ffe-spent.hub.test/probe:1
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:55:33Z"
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
  creationTimestamp: "2027-01-02T00:55:26Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-b3f96ffe-spent
  resourceVersion: "899"
  uid: 38720c53-e549-4432-88d1-9481611ab506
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
      - image: at-b3f96ffe-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-02T00:55:28Z"
    lastUpdateTime: "2027-01-02T00:55:28Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-02T00:55:26Z"
    lastUpdateTime: "2027-01-02T00:55:29Z"
    message: ReplicaSet "web-78d9b5d88" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-02T00:55:32Z"}'
  creationTimestamp: "2027-01-02T00:55:32Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
    batch.kubernetes.io/job-name: batch
    controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
    job-name: batch
  name: batch
  namespace: at-b3f96ffe-spent
  resourceVersion: "939"
  uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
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
      batch.kubernetes.io/controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
        batch.kubernetes.io/job-name: batch
        controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-b3f96ffe-spent.hub.test/batch:1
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
  startTime: "2027-01-02T00:55:32Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:55:12.537163839Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:55:12Z"
  creationTimestamp: "2027-01-02T00:55:12Z"
  generateName: throttled-58db9c8d77-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 58db9c8d77
  name: throttled-58db9c8d77-r699n
  namespace: at-b3f96ffe-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-58db9c8d77
    uid: 19fa500e-e42e-4d7f-bcef-859c16b3ef35
  resourceVersion: "874"
  uid: 7167b67b-8503-44b8-9f37-c3b640fc352d
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-silent.hub.test/throttled:1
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
        - 58db9c8d77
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
    lastTransitionTime: "2027-01-02T00:55:13Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:12Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:12Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://15210ae4dc4a8ef538fd0e3e279b10812ddd3efce5ed306e3e0fc05f5b690d41
    image: at-b3f96ffe-silent.hub.test/throttled:1
    imageID: at-b3f96ffe-silent.hub.test/throttled@sha256:12b322e35b8a2e519e1de637cb569ebbf5a84e8fc4f48b4de909c33a3b38b566
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:27Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.10
  hostIPs:
  - ip: 198.18.66.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.32.3
  podIPs:
  - ip: 198.19.32.3
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:55:12.467994805Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:55:12Z"
  creationTimestamp: "2027-01-02T00:55:12Z"
  generateName: throttled-58db9c8d77-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 58db9c8d77
  name: throttled-58db9c8d77-xkv9h
  namespace: at-b3f96ffe-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-58db9c8d77
    uid: 19fa500e-e42e-4d7f-bcef-859c16b3ef35
  resourceVersion: "866"
  uid: f8634548-2b72-4eee-9f36-34775afb9fa0
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-silent.hub.test/throttled:1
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
        - 58db9c8d77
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
    lastTransitionTime: "2027-01-02T00:55:13Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:12Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:12Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://f94ae4d8d5f1c963637311be7d5ccb528f109d15f87d9fe1cbf11cfa2a7763e4
    image: at-b3f96ffe-silent.hub.test/throttled:1
    imageID: at-b3f96ffe-silent.hub.test/throttled@sha256:12b322e35b8a2e519e1de637cb569ebbf5a84e8fc4f48b4de909c33a3b38b566
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:27Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.11
  hostIPs:
  - ip: 198.18.66.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.33.4
  podIPs:
  - ip: 198.19.33.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:12Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:20Z"
  creationTimestamp: "2027-01-02T00:55:20Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-5hpgb
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "793"
  uid: b81779ce-a3b1-4843-83e4-86814dc5fd54
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://b81779ce-a3b1-4843-83e4-86814dc5fd54-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:19Z"
  creationTimestamp: "2027-01-02T00:55:19Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-6fjbg
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "753"
  uid: de6a32c3-0fae-4ec5-87be-181d4d039c02
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://de6a32c3-0fae-4ec5-87be-181d4d039c02-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:20Z"
  creationTimestamp: "2027-01-02T00:55:20Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-d6l42
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "781"
  uid: 7d47c99a-d4c1-4cd9-96d4-317448063bdf
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://7d47c99a-d4c1-4cd9-96d4-317448063bdf-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:19Z"
  creationTimestamp: "2027-01-02T00:55:19Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-k6k4v
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "733"
  uid: 8006a403-68cc-4018-be5e-61d9406c8693
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://8006a403-68cc-4018-be5e-61d9406c8693-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:19Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:19Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:20Z"
  creationTimestamp: "2027-01-02T00:55:20Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-rl6w6
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "788"
  uid: bd354568-fe9b-42ef-9ecf-4682a9094b90
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://bd354568-fe9b-42ef-9ecf-4682a9094b90-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:20Z"
  creationTimestamp: "2027-01-02T00:55:20Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-sjn27
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "770"
  uid: 96502602-01fd-4396-bc1f-ab196f95e439
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://96502602-01fd-4396-bc1f-ab196f95e439-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:20Z"
  creationTimestamp: "2027-01-02T00:55:20Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-snrw9
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "801"
  uid: 0f171637-cb53-4e6a-9500-9599d0b0f222
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://0f171637-cb53-4e6a-9500-9599d0b0f222-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:20Z"
  creationTimestamp: "2027-01-02T00:55:20Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 7cc4d98b8c
    pod-template-generation: "1"
  name: agent-z69h2
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: 0982cf31-d391-4361-8730-e9de2effef09
  resourceVersion: "805"
  uid: e2567c72-6493-4a51-ba63-95e67bedb7d3
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-b3f96ffe-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-b3f96ffe-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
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
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:20Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://e2567c72-6493-4a51-ba63-95e67bedb7d3-app
    image: at-b3f96ffe-spent.hub.test/agent:1
    imageID: at-b3f96ffe-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:20Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:20Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:14Z"
    pullpace.dev/release: '{"decision":"42b9a0a8","time":"2027-01-02T00:55:14.889382272Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:14Z"
  creationTimestamp: "2027-01-02T00:55:14Z"
  generateName: app-1-7f49c6847f-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 7f49c6847f
  name: app-1-7f49c6847f-d2ncb
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-7f49c6847f
    uid: d0a05b61-6635-4ae1-900d-6535e82ef4a0
  resourceVersion: "636"
  uid: 9021ef6c-fe9c-44fe-9900-fcd4b1153ca5
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-1:1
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
        - 7f49c6847f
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
    lastTransitionTime: "2027-01-02T00:55:17Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:17Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:17Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://0672442d9f88b54a1e90009ab7c186e67bef2b9f9181fec3f8a3c7cc7db2dc6d
    image: at-b3f96ffe-spent.hub.test/app-1:1
    imageID: at-b3f96ffe-spent.hub.test/app-1@sha256:1be3fa51892d83ae779e0f4fcbe72d139e21ee2c1c1019e6bb9dfcfa1ef57db7
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:17Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.11
  hostIPs:
  - ip: 198.18.66.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.33.5
  podIPs:
  - ip: 198.19.33.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:14Z"
    pullpace.dev/release: '{"decision":"42b9a0a8","time":"2027-01-02T00:55:14.889382272Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:14Z"
  creationTimestamp: "2027-01-02T00:55:14Z"
  generateName: app-1-7f49c6847f-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 7f49c6847f
  name: app-1-7f49c6847f-lwjsn
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-7f49c6847f
    uid: d0a05b61-6635-4ae1-900d-6535e82ef4a0
  resourceVersion: "642"
  uid: e57c4601-da3a-47f0-b340-fa581125f7ef
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-1:1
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
        - 7f49c6847f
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
    lastTransitionTime: "2027-01-02T00:55:17Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:17Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:17Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://010812c08f2686b3ec6523e0366018efad64f80cfc2c3db6633c33e7107bea56
    image: at-b3f96ffe-spent.hub.test/app-1:1
    imageID: at-b3f96ffe-spent.hub.test/app-1@sha256:1be3fa51892d83ae779e0f4fcbe72d139e21ee2c1c1019e6bb9dfcfa1ef57db7
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:17Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.10
  hostIPs:
  - ip: 198.18.66.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.32.4
  podIPs:
  - ip: 198.19.32.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/release: '{"decision":"3f8bb1f7","time":"2027-01-02T00:55:15.076751196Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generateName: app-2-6c5fd4699b-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 6c5fd4699b
  name: app-2-6c5fd4699b-5ht7q
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-6c5fd4699b
    uid: 40e0289c-f9a9-4790-9e0b-93b0be67f598
  resourceVersion: "677"
  uid: 11e44539-85bd-4c5c-9ac2-151ca30e8804
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-2:1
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
        - 6c5fd4699b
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
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://54a2eff9a2aab837f16e5783b7ee0030d02a95ccb878d0b2f351dd3c360e66ac
    image: at-b3f96ffe-spent.hub.test/app-2:1
    imageID: at-b3f96ffe-spent.hub.test/app-2@sha256:1771d57723670fde37dad3ee6c1aaae7836031d72ab952fd797dde383ec41cae
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:17Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.10
  hostIPs:
  - ip: 198.18.66.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.32.5
  podIPs:
  - ip: 198.19.32.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:14Z"
    pullpace.dev/release: '{"decision":"3f8bb1f7","time":"2027-01-02T00:55:15.076751196Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:14Z"
  creationTimestamp: "2027-01-02T00:55:14Z"
  generateName: app-2-6c5fd4699b-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 6c5fd4699b
  name: app-2-6c5fd4699b-74s5l
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-6c5fd4699b
    uid: 40e0289c-f9a9-4790-9e0b-93b0be67f598
  resourceVersion: "663"
  uid: e9e9a752-d811-4bb2-82ed-a67855cc5518
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-2:1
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
        - 6c5fd4699b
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
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://b75dd5780440bef3156ea1576fd82a7cbefc8b4d3c7510ac43310f8a02916acf
    image: at-b3f96ffe-spent.hub.test/app-2:1
    imageID: at-b3f96ffe-spent.hub.test/app-2@sha256:1771d57723670fde37dad3ee6c1aaae7836031d72ab952fd797dde383ec41cae
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:17Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.11
  hostIPs:
  - ip: 198.18.66.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.33.6
  podIPs:
  - ip: 198.19.33.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/release: '{"decision":"a30d44f6","time":"2027-01-02T00:55:15.652789287Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generateName: app-3-d6f8d6fb9-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: d6f8d6fb9
  name: app-3-d6f8d6fb9-59j57
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-d6f8d6fb9
    uid: 6f139fae-38e8-4c57-b51e-b75cd67043d7
  resourceVersion: "667"
  uid: e1efba44-a2c6-4157-8b88-a4aeca8f6c33
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-3:1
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
        - d6f8d6fb9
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
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://2390f41feec00656c276e93c2ed3035e936492468b719575237913f489e106eb
    image: at-b3f96ffe-spent.hub.test/app-3:1
    imageID: at-b3f96ffe-spent.hub.test/app-3@sha256:083a51a809ab8cfcea3769794640878115983740fa15ed0d111ff06cd23c8729
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:18Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.11
  hostIPs:
  - ip: 198.18.66.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.33.7
  podIPs:
  - ip: 198.19.33.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/release: '{"decision":"a30d44f6","time":"2027-01-02T00:55:15.652789287Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generateName: app-3-d6f8d6fb9-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: d6f8d6fb9
  name: app-3-d6f8d6fb9-nzzkl
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-d6f8d6fb9
    uid: 6f139fae-38e8-4c57-b51e-b75cd67043d7
  resourceVersion: "681"
  uid: 1d84968c-71df-45af-a7d5-fb258307713c
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-3:1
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
        - d6f8d6fb9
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
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://07c8a6c1637236336a465f7a4b69a5630f215ad9ad7494eeb745d8578b314cb7
    image: at-b3f96ffe-spent.hub.test/app-3:1
    imageID: at-b3f96ffe-spent.hub.test/app-3@sha256:083a51a809ab8cfcea3769794640878115983740fa15ed0d111ff06cd23c8729
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:18Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.10
  hostIPs:
  - ip: 198.18.66.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.32.7
  podIPs:
  - ip: 198.19.32.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/release: '{"decision":"a30d44f6","time":"2027-01-02T00:55:15.652789287Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generateName: app-4-586cb54b94-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 586cb54b94
  name: app-4-586cb54b94-p4sf6
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-586cb54b94
    uid: 9b3ae1b8-8ba1-4662-993d-e27a2e2a9c08
  resourceVersion: "673"
  uid: 10b19bd7-9c5a-48ee-a066-d7eac597b506
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-4:1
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
        - 586cb54b94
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
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://2844aa8e8072617949c740b9f71e664def5647478deb12c79833e8d16276f485
    image: at-b3f96ffe-spent.hub.test/app-4:1
    imageID: at-b3f96ffe-spent.hub.test/app-4@sha256:e515be2011b1fea12e75538794a321fc79a9d1a4c65549acb8f1552537c0b107
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:18Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.10
  hostIPs:
  - ip: 198.18.66.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.32.6
  podIPs:
  - ip: 198.19.32.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/release: '{"decision":"a30d44f6","time":"2027-01-02T00:55:15.652789287Z","reason":"Budget","cost":[{"account":"at-b3f96ffe-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generateName: app-4-586cb54b94-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 586cb54b94
  name: app-4-586cb54b94-rs27g
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-586cb54b94
    uid: 9b3ae1b8-8ba1-4662-993d-e27a2e2a9c08
  resourceVersion: "661"
  uid: 9cfe58a0-04ef-4859-b6c4-48b5c379da18
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/app-4:1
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
        - 586cb54b94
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
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:18Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:15Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://757cc6324f0560fa0df0fd37da347c79abb794da818b8330fce9f81c16bf4600
    image: at-b3f96ffe-spent.hub.test/app-4:1
    imageID: at-b3f96ffe-spent.hub.test/app-4@sha256:e515be2011b1fea12e75538794a321fc79a9d1a4c65549acb8f1552537c0b107
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:18Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.11
  hostIPs:
  - ip: 198.18.66.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.33.8
  podIPs:
  - ip: 198.19.33.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:15Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:32Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-b3f96ffe-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:32Z"
    pullpace.dev/seen: "2027-01-02T00:55:32Z"
  creationTimestamp: "2027-01-02T00:55:32Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
    batch.kubernetes.io/job-name: batch
    controller-uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-sk78j
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: e3d2022a-f0c8-4cce-bbe6-066647355c7e
  resourceVersion: "947"
  uid: 88b59de8-ba19-4162-b564-1176799f1377
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-02T00:55:33Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      1 pull for 1 pod; ahead: 5 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:32Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:33Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-b3f96ffe-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:33Z"
    pullpace.dev/seen: "2027-01-02T00:55:33Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:55:33Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-d148cbb2ae4501c1
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 2e866c05-beed-4f68-8b7b-e605b0588078
  resourceVersion: "946"
  uid: 833f34e6-95bd-4af0-a893-6610d09db614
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
    image: at-b3f96ffe-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:55:33Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; ahead: 6 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:33Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:33Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-b3f96ffe-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:33Z"
    pullpace.dev/seen: "2027-01-02T00:55:33Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:55:33Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-dcc9a51f8e73c574
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 2e866c05-beed-4f68-8b7b-e605b0588078
  resourceVersion: "949"
  uid: b5c55cec-1007-4e3a-9a3c-22bd2ff65844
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
    image: at-b3f96ffe-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:55:33Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; ahead: 6 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:33Z"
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
    pullpace.dev/seen: "2027-01-02T00:55:26Z"
  creationTimestamp: "2027-01-02T00:55:26Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-2khg4
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 64cb82aa-f794-4ce1-9709-6d5c92c8e1df
  resourceVersion: "871"
  uid: 670ca53c-f3b8-4bcc-bbcf-c69c96c62181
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
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:26Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:26Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://230732e96645b3d21ffa9d6c2405bc5d3317aa10d53b5f92d26e78e2ab47e988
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
        startedAt: "2027-01-02T00:55:27Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.10
  hostIPs:
  - ip: 198.18.66.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.32.8
  podIPs:
  - ip: 198.19.32.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:26Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:26Z"
  creationTimestamp: "2027-01-02T00:55:26Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-9wnmz
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 64cb82aa-f794-4ce1-9709-6d5c92c8e1df
  resourceVersion: "863"
  uid: 5e65ad18-b0ad-4285-9545-38bd41295f44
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
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:26Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:28Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:26Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://d274af0670571386686fb7414aec334f9a596ee246f64de697ec3408af45b775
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
        startedAt: "2027-01-02T00:55:27Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.66.11
  hostIPs:
  - ip: 198.18.66.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.33.9
  podIPs:
  - ip: 198.19.33.9
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:26Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:29Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-b3f96ffe-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:29Z"
    pullpace.dev/seen: "2027-01-02T00:55:29Z"
  creationTimestamp: "2027-01-02T00:55:29Z"
  generateName: web-78d9b5d88-
  generation: 1
  labels:
    app: web
    pod-template-hash: 78d9b5d88
    pullpace.dev/held: "true"
  name: web-78d9b5d88-28vpl
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-78d9b5d88
    uid: 8f35129a-7aaa-40eb-b8e3-0bf93ed65fb1
  resourceVersion: "903"
  uid: 0f3ea120-46fa-48c4-b0bb-451338f31d43
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:55:30Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:29Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-b3f96ffe-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:29Z"
    pullpace.dev/seen: "2027-01-02T00:55:29Z"
  creationTimestamp: "2027-01-02T00:55:29Z"
  generateName: web-78d9b5d88-
  generation: 1
  labels:
    app: web
    pod-template-hash: 78d9b5d88
    pullpace.dev/held: "true"
  name: web-78d9b5d88-sskxp
  namespace: at-b3f96ffe-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-78d9b5d88
    uid: 8f35129a-7aaa-40eb-b8e3-0bf93ed65fb1
  resourceVersion: "905"
  uid: 6271e771-5413-4acc-bdda-d86091460556
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-b3f96ffe-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:55:30Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:29Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:30Z"
  creationTimestamp: "2027-01-02T00:55:30Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-b3f96ffe-spent-new-1
  resourceVersion: "929"
  uid: e81f4806-b067-4edb-a3bd-a0416a24bcdb
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:31Z"
    lastTransitionTime: "2027-01-02T00:55:31Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:30Z"
    lastTransitionTime: "2027-01-02T00:55:30Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-new-1-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:30Z"
  creationTimestamp: "2027-01-02T00:55:30Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-b3f96ffe-spent-new-2
  resourceVersion: "930"
  uid: fbb09164-fca9-48c2-ac06-6e97b0115644
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:31Z"
    lastTransitionTime: "2027-01-02T00:55:31Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:30Z"
    lastTransitionTime: "2027-01-02T00:55:30Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-new-2-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-b3f96ffe-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:30Z"
  creationTimestamp: "2027-01-02T00:55:30Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-b3f96ffe-spent-new-3
  resourceVersion: "928"
  uid: b2ce4bd6-3b48-4c25-a561-bc3d11389d27
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:31Z"
    lastTransitionTime: "2027-01-02T00:55:31Z"
    message: 'at-b3f96ffe-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:30Z"
    lastTransitionTime: "2027-01-02T00:55:30Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-new-3-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-1
  resourceVersion: "809"
  uid: 146f177a-0809-4f20-b160-4abc58a4fbc5
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:21Z"
    lastTransitionTime: "2027-01-02T00:55:21Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-1-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-2
  resourceVersion: "817"
  uid: 2ec75d5b-94b7-4606-bbe0-abef25b6890e
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:22Z"
    lastTransitionTime: "2027-01-02T00:55:22Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-2-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-3
  resourceVersion: "812"
  uid: 2251ed42-d5ae-43a6-b02a-be5de3374204
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:21Z"
    lastTransitionTime: "2027-01-02T00:55:21Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-3-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-4
  resourceVersion: "810"
  uid: d0541a4a-943d-4305-ad74-3de30df1a1dc
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:21Z"
    lastTransitionTime: "2027-01-02T00:55:21Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-4-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-5
  resourceVersion: "811"
  uid: 0e4ae6b9-aec6-4159-ba30-d98bb2cee0a9
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:21Z"
    lastTransitionTime: "2027-01-02T00:55:21Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-5-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-6
  resourceVersion: "816"
  uid: a728ece4-681b-4787-baa1-9f0dab891e46
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:22Z"
    lastTransitionTime: "2027-01-02T00:55:22Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-6-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-7
  resourceVersion: "813"
  uid: 7bdb6e74-c4a4-46a7-a584-95a4d1e00561
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:21Z"
    lastTransitionTime: "2027-01-02T00:55:21Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-7-1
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
    pullpace.dev/release: '{"decision":"317acdca","time":"2027-01-02T00:55:19.364777986Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:19Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-b3f96ffe-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-b3f96ffe-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-b3f96ffe-spent-warm-8
  resourceVersion: "818"
  uid: dcb51766-4eed-4a2f-81d7-47ed0f0dba5e
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-b3f96ffe-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:22Z"
    lastTransitionTime: "2027-01-02T00:55:22Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:19Z"
    lastTransitionTime: "2027-01-02T00:55:19Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-b3f96ffe-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-b3f96ffe-spent-warm-8-1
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
  creationTimestamp: "2027-01-02T00:54:39Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "477"
  uid: d7759a91-26f4-4bd4-8fc3-59e7b3bab091
spec: {}
status:
  addresses:
  - address: 198.18.66.10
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
  - lastHeartbeatTime: "2027-01-02T00:55:03Z"
    lastTransitionTime: "2027-01-02T00:55:03Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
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
    - infra.test/pullpace/pacer@sha256:86b820d6800fc8f9ab353df263c049148cae156f9a479785af399c94566b6046
    sizeBytes: 15931727
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 36525343-4957-3633-4d4f-524359585541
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
  creationTimestamp: "2027-01-02T00:54:39Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "479"
  uid: 4dd16a01-6301-4274-a348-850e3eef3304
spec: {}
status:
  addresses:
  - address: 198.18.66.11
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
  - lastHeartbeatTime: "2027-01-02T00:55:03Z"
    lastTransitionTime: "2027-01-02T00:55:03Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:12Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:55:12Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:55:12Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:55:12Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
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
    - infra.test/pullpace/pacer@sha256:86b820d6800fc8f9ab353df263c049148cae156f9a479785af399c94566b6046
    sizeBytes: 15931727
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 4f54545a-4c56-5056-584f-504333554746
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
