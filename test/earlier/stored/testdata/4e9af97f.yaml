apiVersion: pullpace.dev/v1alpha1
kind: PacePolicy
metadata:
  creationTimestamp: "2027-01-02T00:54:33Z"
  generation: 1
  name: default
  resourceVersion: "915"
  uid: fa508941-94a0-435a-9455-783552b99c3e
spec:
  mode: Enforce
  nodes:
    hold: true
  placement:
    rebalance: true
    spareCopies: true
status:
  conditions:
  - lastTransitionTime: "2027-01-02T00:54:39Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:54:39Z"
    message: Pace saw every running pod that this policy covers
    observedGeneration: 1
    reason: AllSeen
    status: "True"
    type: NoneSlipped
  - lastTransitionTime: "2027-01-02T00:54:39Z"
    message: new nodes are held until there is enough quota for their pulls
    observedGeneration: 1
    reason: Holding
    status: "True"
    type: NodesHeld
  - lastTransitionTime: "2027-01-02T00:54:41Z"
    message: a dry-run pod was gated in 82 ms
    observedGeneration: 1
    reason: Proven
    status: "True"
    type: GateActive
  gateAskedAt: "2027-01-02T00:54:41Z"
  held: 2
  observedGeneration: 1
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  creationTimestamp: "2027-01-02T00:54:41Z"
  generation: 1
  name: at-4e9af97f-silent
  resourceVersion: "914"
  uid: d530b856-090f-4ba3-b70b-fb3637b8eea1
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPbNsKt5e54wCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQxOVoXDTI4MDEwMjAw
      NTQxOVowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEmu6TkO0Zrizw9qd/aOUbU6he8YZvG8hVra3w0BBN
      OP3m2EABsPLXQLeV2iXRWpG6CsH5YikncXMzCCH6bEhvgaNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFOxKluNaL6tr4/q5C23I
      evtGJr9uMAoGCCqGSM49BAMCA0kAMEYCIQCF5TvRmtElgVaHo2gkZoINFVwu5aNz
      mQb+Y5GJeD2nuQIhAOBiaaVBEllUwurXmhxIs4Uh3CYRMJoqRyStRJ9h04YV
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-4e9af97f-silent.hub.test
status:
  accounts:
  - account: at-4e9af97f-silent.hub.test/anonymous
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
        since: "2027-01-02T00:55:02.716752Z"
        state: trying one
        until: "2027-01-02T00:55:02.644420Z"
      state: trying one
      until: "2027-01-02T00:55:03Z"
    day:
      end: "2027-01-02T01:00:00Z"
      usedBy:
      - hours:
        - 2
        workload: Deployment/at-4e9af97f-silent/throttled
    foreignPerHour: "0.00"
    grade: Never
    learned:
      failedPulls: 1
      last: "2027-01-02T00:54:50Z"
      maxInFlight: 4
      servedPerMinute: 2
      since: "2027-01-02T00:54:50Z"
      strain: Throttled
    limit: 0
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:09.375000Z"
      units: 2
    ungatedDemand: 0
    unlimited: true
    unlisted:
    - image: at-4e9af97f-silent.hub.test/throttled:1
      node: node-1
      time: "2027-01-02T00:55:05Z"
    - image: at-4e9af97f-silent.hub.test/throttled:1
      node: node-2
      time: "2027-01-02T00:55:07Z"
    usedBy:
    - last: "2027-01-02T00:55:09.375000Z"
      units: 2
      workload: Deployment/at-4e9af97f-silent/throttled
    window: 0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:54:41Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:54:47Z"
    message: at-4e9af97f-silent.hub.test/anonymous reports no rate limit; the registry
      throttled pulls (429), so Pace limits concurrent pulls
    observedGeneration: 1
    reason: NoLimit
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:54:41Z"
    message: 'at-4e9af97f-silent.hub.test/anonymous: the registry throttled pulls
      (429), so Pace limits concurrent pulls'
    observedGeneration: 1
    reason: RegistryBusy
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:54:41Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:54:41Z"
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
  creationTimestamp: "2027-01-02T00:54:56Z"
  generation: 1
  name: at-4e9af97f-spent
  resourceVersion: "947"
  uid: 31cc3bf6-2774-484a-b533-57263b5d8b55
spec:
  identity: Anonymous
  limit:
    pulls: 8
    source: Fixed
    window: 8m0s
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPbNsKt5e54wCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwMTAwNTQxOVoXDTI4MDEwMjAw
      NTQxOVowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEmu6TkO0Zrizw9qd/aOUbU6he8YZvG8hVra3w0BBN
      OP3m2EABsPLXQLeV2iXRWpG6CsH5YikncXMzCCH6bEhvgaNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFOxKluNaL6tr4/q5C23I
      evtGJr9uMAoGCCqGSM49BAMCA0kAMEYCIQCF5TvRmtElgVaHo2gkZoINFVwu5aNz
      mQb+Y5GJeD2nuQIhAOBiaaVBEllUwurXmhxIs4Uh3CYRMJoqRyStRJ9h04YV
      -----END CERTIFICATE-----
    repository: probe:1
  registry: at-4e9af97f-spent.hub.test
status:
  accounts:
  - account: at-4e9af97f-spent.hub.test/anonymous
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
        - 3
        workload: DaemonSet/at-4e9af97f-spent/agent
      - hours:
        - 3
        workload: Node//at-4e9af97f-spent
      - hours:
        - 2
        workload: Deployment/at-4e9af97f-spent/app-1
      - hours:
        - 2
        workload: Deployment/at-4e9af97f-spent/app-2
      - hours:
        - 2
        workload: Deployment/at-4e9af97f-spent/app-3
      - hours:
        - 2
        workload: Deployment/at-4e9af97f-spent/app-4
    demand: 6
    forecast:
      from: "2027-01-02T01:03:00Z"
      to: "2027-01-02T01:04:00Z"
    foreignPerHour: "0.00"
    grade: OK
    held: 6
    limit: 8
    remaining: 0
    reserved: 0
    spent:
    - end: "2027-01-02T00:55:07.500000Z"
      units: 8
    - end: "2027-01-02T00:55:15.000000Z"
      units: 6
    ungatedDemand: 0
    unlisted:
    - image: at-4e9af97f-spent.hub.test/app-1:1
      node: node-2
      time: "2027-01-02T00:55:03Z"
    - image: at-4e9af97f-spent.hub.test/app-3:1
      node: node-2
      time: "2027-01-02T00:55:05Z"
    - image: at-4e9af97f-spent.hub.test/app-2:1
      node: node-2
      time: "2027-01-02T00:55:05Z"
    - image: at-4e9af97f-spent.hub.test/app-4:1
      node: node-2
      time: "2027-01-02T00:55:05Z"
    - image: at-4e9af97f-spent.hub.test/app-1:1
      node: node-1
      time: "2027-01-02T00:55:06Z"
    - image: at-4e9af97f-spent.hub.test/app-2:1
      node: node-1
      time: "2027-01-02T00:55:06Z"
    - image: at-4e9af97f-spent.hub.test/app-3:1
      node: node-1
      time: "2027-01-02T00:55:06Z"
    - image: at-4e9af97f-spent.hub.test/app-4:1
      node: node-1
      time: "2027-01-02T00:55:06Z"
    usedBy:
    - last: "2027-01-02T00:55:15.000000Z"
      units: 3
      workload: DaemonSet/at-4e9af97f-spent/agent
    - last: "2027-01-02T00:55:15.000000Z"
      units: 3
      workload: Node//at-4e9af97f-spent
    - last: "2027-01-02T00:55:07.500000Z"
      units: 2
      workload: Deployment/at-4e9af97f-spent/app-1
    - last: "2027-01-02T00:55:07.500000Z"
      units: 2
      workload: Deployment/at-4e9af97f-spent/app-2
    - last: "2027-01-02T00:55:07.500000Z"
      units: 2
      workload: Deployment/at-4e9af97f-spent/app-3
    - last: "2027-01-02T00:55:07.500000Z"
      units: 2
      workload: Deployment/at-4e9af97f-spent/app-4
    window: 8m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-02T00:54:56Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-02T00:54:56Z"
    message: the limit is declared
    observedGeneration: 1
    reason: Fixed
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-02T00:54:56Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-02T00:54:56Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-02T00:54:56Z"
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
  creationTimestamp: "2027-01-02T00:55:14Z"
  generation: 1
  name: batch
  namespace: at-4e9af97f-spent
  resourceVersion: "939"
  uid: 53396d44-43ec-4359-a39b-003b9465eb41
spec:
  images:
  - image: at-4e9af97f-spent.hub.test/probe:1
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
  creationTimestamp: "2027-01-02T00:55:09Z"
  generation: 2
  labels:
    pullpace.dev/held: "true"
  name: web
  namespace: at-4e9af97f-spent
  resourceVersion: "906"
  uid: 55436852-82fc-4f27-96f7-6026c5a745f8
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
      - image: at-4e9af97f-spent.hub.test/web:1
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
  - lastTransitionTime: "2027-01-02T00:55:11Z"
    lastUpdateTime: "2027-01-02T00:55:11Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-02T00:55:09Z"
    lastUpdateTime: "2027-01-02T00:55:12Z"
    message: ReplicaSet "web-86cd86787d" is progressing.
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
    pullpace.dev/saved: '{"activeDeadlineSeconds":700,"deadline":87700,"heldSince":"2027-01-02T00:55:14Z"}'
  creationTimestamp: "2027-01-02T00:55:14Z"
  generation: 2
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
    batch.kubernetes.io/job-name: batch
    controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
    job-name: batch
  name: batch
  namespace: at-4e9af97f-spent
  resourceVersion: "941"
  uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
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
      batch.kubernetes.io/controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
  suspend: false
  template:
    metadata:
      labels:
        app: batch
        batch.kubernetes.io/controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
        batch.kubernetes.io/job-name: batch
        controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
        job-name: batch
    spec:
      automountServiceAccountToken: false
      containers:
      - image: at-4e9af97f-spent.hub.test/batch:1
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
  startTime: "2027-01-02T00:55:14Z"
  terminating: 0
  uncountedTerminatedPods: {}
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:54:48.35063515Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:54:48Z"
  creationTimestamp: "2027-01-02T00:54:48Z"
  generateName: throttled-6754b5666c-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 6754b5666c
  name: throttled-6754b5666c-89lfl
  namespace: at-4e9af97f-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-6754b5666c
    uid: 19a59bec-c78a-4c39-83c5-5067916226be
  resourceVersion: "706"
  uid: 578ef77f-9c0c-435a-9ab4-36c87528f132
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-silent.hub.test/throttled:1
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
        - 6754b5666c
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
    lastTransitionTime: "2027-01-02T00:54:50Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://6a3f88b94deb4f950db7536673a5e64a0852c3bde5e67de8e31daeb0a6fd1dc6
    image: at-4e9af97f-silent.hub.test/throttled:1
    imageID: at-4e9af97f-silent.hub.test/throttled@sha256:39fe105afcbbc5fdfb3db1be50d242157ead19f8c84abb6ad8e42fc388aa5233
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:03Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.65.10
  hostIPs:
  - ip: 198.18.65.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.16.3
  podIPs:
  - ip: 198.19.16.3
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/release: '{"decision":"","time":"2027-01-02T00:54:48.257552677Z","reason":"Budget"}'
    pullpace.dev/seen: "2027-01-02T00:54:48Z"
  creationTimestamp: "2027-01-02T00:54:48Z"
  generateName: throttled-6754b5666c-
  generation: 1
  labels:
    app: throttled
    pod-template-hash: 6754b5666c
  name: throttled-6754b5666c-r2m5s
  namespace: at-4e9af97f-silent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: throttled-6754b5666c
    uid: 19a59bec-c78a-4c39-83c5-5067916226be
  resourceVersion: "734"
  uid: c2764f81-f23f-4d42-a6a2-a94a7bd6fd0c
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-silent.hub.test/throttled:1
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
        - 6754b5666c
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
    lastTransitionTime: "2027-01-02T00:54:50Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:48Z"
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
    lastTransitionTime: "2027-01-02T00:54:48Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://ca21a288b99719d9fd059c9112594e90e0879c6bee99df060aaba16714b00bc3
    image: at-4e9af97f-silent.hub.test/throttled:1
    imageID: at-4e9af97f-silent.hub.test/throttled@sha256:39fe105afcbbc5fdfb3db1be50d242157ead19f8c84abb6ad8e42fc388aa5233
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
  hostIP: 198.18.65.11
  hostIPs:
  - ip: 198.18.65.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.17.4
  podIPs:
  - ip: 198.19.17.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:48Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:09Z"
  creationTimestamp: "2027-01-02T00:55:09Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-56825
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "828"
  uid: 908db71b-7054-4b80-ac01-91d8263b12e7
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-6
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-6
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://908db71b-7054-4b80-ac01-91d8263b12e7-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:09Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:09Z"
  creationTimestamp: "2027-01-02T00:55:09Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-7nhtz
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "822"
  uid: c6cfa09e-91d2-4398-90e1-9ebec15f9fb1
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-7
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-7
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://c6cfa09e-91d2-4398-90e1-9ebec15f9fb1-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:09Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-c5wb9
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "798"
  uid: 61397cf0-a3b1-4ff7-85a5-3e8ac8d10da4
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-2
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-2
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://61397cf0-a3b1-4ff7-85a5-3e8ac8d10da4-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:08Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:08Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:09Z"
  creationTimestamp: "2027-01-02T00:55:09Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-drpm5
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "835"
  uid: 99d3bc1c-c293-4d56-b66a-7edc3678138c
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-3
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-3
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://99d3bc1c-c293-4d56-b66a-7edc3678138c-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:09Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-dvqfq
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "811"
  uid: 4bf2ddf2-d257-40ac-8bb1-92a1991004ca
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-5
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-5
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://4bf2ddf2-d257-40ac-8bb1-92a1991004ca-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:09Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:09Z"
  creationTimestamp: "2027-01-02T00:55:09Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-lxqx9
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "837"
  uid: 397e8084-37d0-48a8-9087-b5c405c4ca2c
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-4
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-4
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://397e8084-37d0-48a8-9087-b5c405c4ca2c-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:09Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-pm7ww
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "787"
  uid: 4e8d6d3b-98b5-4143-af12-cb6b6a4f855a
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-8
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-8
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://4e8d6d3b-98b5-4143-af12-cb6b6a4f855a-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:08Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:08Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:08Z"
  creationTimestamp: "2027-01-02T00:55:08Z"
  generateName: agent-
  generation: 1
  labels:
    app: agent
    controller-revision-hash: 6c4ffbd6c9
    pod-template-generation: "1"
  name: agent-vqdhv
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: DaemonSet
    name: agent
    uid: daf83f43-43cd-4296-b465-f4b179ad6482
  resourceVersion: "809"
  uid: 12b4081b-34b9-4561-9968-d245c3d788fb
spec:
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - at-4e9af97f-spent-warm-1
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/agent:1
    imagePullPolicy: IfNotPresent
    name: app
    resources: {}
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
  dnsPolicy: Default
  enableServiceLinks: true
  nodeName: at-4e9af97f-spent-warm-1
  nodeSelector:
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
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
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:08Z"
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://12b4081b-34b9-4561-9968-d245c3d788fb-app
    image: at-4e9af97f-spent.hub.test/agent:1
    imageID: at-4e9af97f-spent.hub.test/agent@
    lastState: {}
    name: app
    ready: true
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:08Z"
  phase: Running
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:08Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:57Z"
    pullpace.dev/release: '{"decision":"47082db3","time":"2027-01-02T00:54:58.314421348Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:57Z"
  creationTimestamp: "2027-01-02T00:54:57Z"
  generateName: app-1-85775b6845-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 85775b6845
  name: app-1-85775b6845-cr2pc
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-85775b6845
    uid: c67ffb25-bb7e-46a0-a723-0fef0565d099
  resourceVersion: "712"
  uid: ae62293e-3db4-44b5-936a-773d0f06246b
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-1:1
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
        - 85775b6845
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://fe677d3ff599271b7a2303e11688703e9b6b83309978e2dd8849dcb4acf8fceb
    image: at-4e9af97f-spent.hub.test/app-1:1
    imageID: at-4e9af97f-spent.hub.test/app-1@sha256:70633db040a6f3bfa8ee71c9ba670e1e1ffd3ed68f27b2f197133ccf638d8f90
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
  hostIP: 198.18.65.10
  hostIPs:
  - ip: 198.18.65.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.16.5
  podIPs:
  - ip: 198.19.16.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:57Z"
    pullpace.dev/release: '{"decision":"ca9e7ed1","time":"2027-01-02T00:54:57.712636886Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:57Z"
  creationTimestamp: "2027-01-02T00:54:57Z"
  generateName: app-1-85775b6845-
  generation: 2
  labels:
    app: app-1
    pod-template-hash: 85775b6845
  name: app-1-85775b6845-gcntk
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-1-85775b6845
    uid: c67ffb25-bb7e-46a0-a723-0fef0565d099
  resourceVersion: "661"
  uid: 4f872219-7c65-40e5-b11f-d1eef2de2720
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-1:1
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
        - 85775b6845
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
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:03Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://6a421a35f359cab9e947d4a85a5d4e7da4e225b6bc98834e9a4ba2680132b5bf
    image: at-4e9af97f-spent.hub.test/app-1:1
    imageID: at-4e9af97f-spent.hub.test/app-1@sha256:70633db040a6f3bfa8ee71c9ba670e1e1ffd3ed68f27b2f197133ccf638d8f90
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:02Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.65.11
  hostIPs:
  - ip: 198.18.65.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.17.5
  podIPs:
  - ip: 198.19.17.5
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:57Z"
    pullpace.dev/release: '{"decision":"ca9e7ed1","time":"2027-01-02T00:54:57.712636886Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:57Z"
  creationTimestamp: "2027-01-02T00:54:57Z"
  generateName: app-2-86bdd9bb5d-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 86bdd9bb5d
  name: app-2-86bdd9bb5d-kzvch
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-86bdd9bb5d
    uid: 9ef8a42a-c7fe-4121-93e9-802dad9e7c7f
  resourceVersion: "715"
  uid: d37d8a8d-f455-4b50-b468-6ad36dfb29c4
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-2:1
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
        - 86bdd9bb5d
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://67fb1e6e9c867475d0f3762df8613746906340e80c20158280c1e91e7882b9c1
    image: at-4e9af97f-spent.hub.test/app-2:1
    imageID: at-4e9af97f-spent.hub.test/app-2@sha256:dd54e1a7de26a56be107922982578da45f1e0e7d14225330eb97834dd41e49cd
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
  hostIP: 198.18.65.10
  hostIPs:
  - ip: 198.18.65.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.16.4
  podIPs:
  - ip: 198.19.16.4
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:57Z"
    pullpace.dev/release: '{"decision":"47082db3","time":"2027-01-02T00:54:58.314421348Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:57Z"
  creationTimestamp: "2027-01-02T00:54:57Z"
  generateName: app-2-86bdd9bb5d-
  generation: 2
  labels:
    app: app-2
    pod-template-hash: 86bdd9bb5d
  name: app-2-86bdd9bb5d-q5l2d
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-2-86bdd9bb5d
    uid: 9ef8a42a-c7fe-4121-93e9-802dad9e7c7f
  resourceVersion: "699"
  uid: 7d1d502e-584c-4411-ae8e-6cdc11772b85
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-2:1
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
        - 86bdd9bb5d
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://01470c196caf6dc3011c660f29fa521eab3c0d3490c0499a872411eeadbfb4a0
    image: at-4e9af97f-spent.hub.test/app-2:1
    imageID: at-4e9af97f-spent.hub.test/app-2@sha256:dd54e1a7de26a56be107922982578da45f1e0e7d14225330eb97834dd41e49cd
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:04Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.65.11
  hostIPs:
  - ip: 198.18.65.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.17.6
  podIPs:
  - ip: 198.19.17.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:58Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:58Z"
    pullpace.dev/release: '{"decision":"3be933ba","time":"2027-01-02T00:54:58.936477898Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:58Z"
  creationTimestamp: "2027-01-02T00:54:58Z"
  generateName: app-3-7c4dc4b66c-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 7c4dc4b66c
  name: app-3-7c4dc4b66c-hxkz6
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-7c4dc4b66c
    uid: d1cd6e81-e804-48c9-995e-156feaaba7e7
  resourceVersion: "720"
  uid: eb546d4e-de93-493d-9125-9745ab6c4bf9
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-3:1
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
        - 7c4dc4b66c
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://bc734e8adb8e7c2a985855fb5a5363b2011a2c435235dd71ff299c35b98eb844
    image: at-4e9af97f-spent.hub.test/app-3:1
    imageID: at-4e9af97f-spent.hub.test/app-3@sha256:f52e595e702f024e2bea213f1e1766f1f003451de2d112d99e400c197f0f2f7f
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
  hostIP: 198.18.65.10
  hostIPs:
  - ip: 198.18.65.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.16.6
  podIPs:
  - ip: 198.19.16.6
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:59Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:58Z"
    pullpace.dev/release: '{"decision":"47082db3","time":"2027-01-02T00:54:58.314421348Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:58Z"
  creationTimestamp: "2027-01-02T00:54:58Z"
  generateName: app-3-7c4dc4b66c-
  generation: 2
  labels:
    app: app-3
    pod-template-hash: 7c4dc4b66c
  name: app-3-7c4dc4b66c-lrnp9
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-3-7c4dc4b66c
    uid: d1cd6e81-e804-48c9-995e-156feaaba7e7
  resourceVersion: "693"
  uid: 9a6f2286-5fd2-4110-a33a-8a853e95d612
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-3:1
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
        - 7c4dc4b66c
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:58Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://4bc98b7005a852ee851bfc88b6e8a78a9c00403f10a79362faf2a3b77458059f
    image: at-4e9af97f-spent.hub.test/app-3:1
    imageID: at-4e9af97f-spent.hub.test/app-3@sha256:f52e595e702f024e2bea213f1e1766f1f003451de2d112d99e400c197f0f2f7f
    lastState: {}
    name: app
    ready: true
    resources: {}
    restartCount: 0
    started: true
    state:
      running:
        startedAt: "2027-01-02T00:55:04Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.65.11
  hostIPs:
  - ip: 198.18.65.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.17.7
  podIPs:
  - ip: 198.19.17.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:59Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:58Z"
    pullpace.dev/release: '{"decision":"3be933ba","time":"2027-01-02T00:54:58.936477898Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:58Z"
  creationTimestamp: "2027-01-02T00:54:58Z"
  generateName: app-4-7fcd6b59b8-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7fcd6b59b8
  name: app-4-7fcd6b59b8-f6mw6
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7fcd6b59b8
    uid: d85d4838-78af-4bed-a9de-ee6335692c71
  resourceVersion: "726"
  uid: f0613de0-b7a8-4341-ab13-1db319a6dcc2
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-4:1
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
        - 7fcd6b59b8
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://a584a330418c77d6eee0c7929df39cd34c15d4490732b93e2939033986327a9c
    image: at-4e9af97f-spent.hub.test/app-4:1
    imageID: at-4e9af97f-spent.hub.test/app-4@sha256:2512516ac1c4f7956a3a980306a7f431a38d219729db9ae85b803ada3be022c1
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
  hostIP: 198.18.65.10
  hostIPs:
  - ip: 198.18.65.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.16.7
  podIPs:
  - ip: 198.19.16.7
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:59Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-03T00:54:58Z"
    pullpace.dev/release: '{"decision":"3be933ba","time":"2027-01-02T00:54:58.936477898Z","reason":"Budget","cost":[{"account":"at-4e9af97f-spent.hub.test/anonymous","units":1}]}'
    pullpace.dev/seen: "2027-01-02T00:54:58Z"
  creationTimestamp: "2027-01-02T00:54:58Z"
  generateName: app-4-7fcd6b59b8-
  generation: 2
  labels:
    app: app-4
    pod-template-hash: 7fcd6b59b8
  name: app-4-7fcd6b59b8-l86tb
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: app-4-7fcd6b59b8
    uid: d85d4838-78af-4bed-a9de-ee6335692c71
  resourceVersion: "702"
  uid: 6b0c0020-24df-4fb1-b3cf-26a48d561278
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/app-4:1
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
        - 7fcd6b59b8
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
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:05Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:54:59Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://c1e35a8634ab1fbc2517673872ec6e8bd36befee7e6b0b076b1e507126e3b785
    image: at-4e9af97f-spent.hub.test/app-4:1
    imageID: at-4e9af97f-spent.hub.test/app-4@sha256:2512516ac1c4f7956a3a980306a7f431a38d219729db9ae85b803ada3be022c1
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
  hostIP: 198.18.65.11
  hostIPs:
  - ip: 198.18.65.11
  observedGeneration: 2
  phase: Running
  podIP: 198.19.17.8
  podIPs:
  - ip: 198.19.17.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:54:59Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:14Z at the
      latest. For the expected time, run: kubectl pace explain job/batch -n at-4e9af97f-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:14Z"
    pullpace.dev/seen: "2027-01-02T00:55:14Z"
  creationTimestamp: "2027-01-02T00:55:14Z"
  finalizers:
  - batch.kubernetes.io/job-tracking
  generateName: batch-
  generation: 1
  labels:
    app: batch
    batch.kubernetes.io/controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
    batch.kubernetes.io/job-name: batch
    controller-uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
    job-name: batch
    pullpace.dev/held: "true"
  name: batch-4mwq8
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: batch/v1
    blockOwnerDeletion: true
    controller: true
    kind: Job
    name: batch
    uid: f4182ddf-a944-4fb9-8e48-173c27cd0b7d
  resourceVersion: "944"
  uid: c5935c96-5562-4506-82ce-45722a6962e2
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/batch:1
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
    lastTransitionTime: "2027-01-02T00:55:14Z"
    message: 'at-4e9af97f-spent.hub.test''s rate limit is exhausted; needed: up to
      1 pull for 1 pod; ahead: 5 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:14Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:15Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-4e9af97f-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-8e32938fe9963800
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 53396d44-43ec-4359-a39b-003b9465eb41
  resourceVersion: "949"
  uid: 37116120-037f-459a-9856-6ec5c70aec5f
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
    image: at-4e9af97f-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:55:15Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:15Z at the
      latest. For the expected time, run: kubectl pace explain prepull/batch -n at-4e9af97f-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:15Z"
    pullpace.dev/seen: "2027-01-02T00:55:15Z"
    sidecar.opentelemetry.io/inject: "false"
  creationTimestamp: "2027-01-02T00:55:15Z"
  generation: 1
  labels:
    admission.datadoghq.com/enabled: "false"
    kuma.io/sidecar-injection: disabled
    pullpace.dev/held: "true"
    pullpace.dev/pre-pull: batch
    sidecar.istio.io/inject: "false"
  name: pre-pull-batch-b8b9d7e3b23a3b07
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: pullpace.dev/v1alpha1
    controller: true
    kind: PrePull
    name: batch
    uid: 53396d44-43ec-4359-a39b-003b9465eb41
  resourceVersion: "950"
  uid: 3ca2b4c0-7bd8-4221-9a3d-76655a21526b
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
    image: at-4e9af97f-spent.hub.test/probe:1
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
    lastTransitionTime: "2027-01-02T00:55:15Z"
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
    pullpace.dev/seen: "2027-01-02T00:55:09Z"
  creationTimestamp: "2027-01-02T00:55:09Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-l29nm
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 7c5fe2cf-5756-4094-8cd4-170aaa1c908e
  resourceVersion: "883"
  uid: c7ddd5bd-f327-4d84-867c-692fd619496c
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
    lastTransitionTime: "2027-01-02T00:55:11Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:11Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:11Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://ad74f811142284bf80dee409803ed2884c0656a7d411d335c071dd56f5e611aa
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
        startedAt: "2027-01-02T00:55:11Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.65.11
  hostIPs:
  - ip: 198.18.65.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.17.9
  podIPs:
  - ip: 198.19.17.9
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/seen: "2027-01-02T00:55:09Z"
  creationTimestamp: "2027-01-02T00:55:09Z"
  generateName: web-5fffd59b5-
  generation: 1
  labels:
    app: web
    pod-template-hash: 5fffd59b5
  name: web-5fffd59b5-xc89q
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-5fffd59b5
    uid: 7c5fe2cf-5756-4094-8cd4-170aaa1c908e
  resourceVersion: "875"
  uid: 36237f9f-2354-4ebf-b774-d932b3b24474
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
    lastTransitionTime: "2027-01-02T00:55:11Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:11Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:11Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:09Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  containerStatuses:
  - containerID: containerd://b7b7b56513c98ecf727d19f85bf32ee639e990a44c9d46806e8a36d80588b2b9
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
        startedAt: "2027-01-02T00:55:11Z"
    user:
      linux:
        gid: 0
        supplementalGroups:
        - 0
        uid: 65532
  hostIP: 198.18.65.10
  hostIPs:
  - ip: 198.18.65.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.16.8
  podIPs:
  - ip: 198.19.16.8
  qosClass: BestEffort
  startTime: "2027-01-02T00:55:09Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:12Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-4e9af97f-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:12Z"
    pullpace.dev/seen: "2027-01-02T00:55:12Z"
  creationTimestamp: "2027-01-02T00:55:12Z"
  generateName: web-86cd86787d-
  generation: 1
  labels:
    app: web
    pod-template-hash: 86cd86787d
    pullpace.dev/held: "true"
  name: web-86cd86787d-7s9t7
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-86cd86787d
    uid: 2f4fb570-e3cc-4429-b1fd-c8fa5c44863a
  resourceVersion: "909"
  uid: 6a126807-1396-42b9-aa3b-de246754f737
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:55:13Z"
    message: 'at-4e9af97f-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:12Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test is rate
      limiting pulls. This pod is queued, and starts by 2027-01-03T00:55:12Z at the
      latest. For the expected time, run: kubectl pace explain deployment/web -n at-4e9af97f-spent'
    pullpace.dev/hold-until: "2027-01-03T00:55:12Z"
    pullpace.dev/seen: "2027-01-02T00:55:12Z"
  creationTimestamp: "2027-01-02T00:55:12Z"
  generateName: web-86cd86787d-
  generation: 1
  labels:
    app: web
    pod-template-hash: 86cd86787d
    pullpace.dev/held: "true"
  name: web-86cd86787d-mz8gz
  namespace: at-4e9af97f-spent
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: web-86cd86787d
    uid: 2f4fb570-e3cc-4429-b1fd-c8fa5c44863a
  resourceVersion: "911"
  uid: 0beb5f6e-580d-4c15-b57a-3278b48a71ca
spec:
  automountServiceAccountToken: false
  containers:
  - image: at-4e9af97f-spent.hub.test/web:1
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
    lastTransitionTime: "2027-01-02T00:55:13Z"
    message: 'at-4e9af97f-spent.hub.test''s rate limit is exhausted; needed: up to
      2 pulls for 2 pods; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "True"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-02T00:55:12Z"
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:13Z"
  creationTimestamp: "2027-01-02T00:55:13Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-new-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-4e9af97f-spent-new-1
  resourceVersion: "945"
  uid: da1188f7-f046-4dc4-b725-2a4ba78d8966
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:14Z"
    lastTransitionTime: "2027-01-02T00:55:14Z"
    message: 'at-4e9af97f-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:13Z"
    lastTransitionTime: "2027-01-02T00:55:13Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-new-1-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:13Z"
  creationTimestamp: "2027-01-02T00:55:13Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-new-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-4e9af97f-spent-new-2
  resourceVersion: "942"
  uid: f6fddd91-aab3-4116-b783-99bc622b6c49
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:14Z"
    lastTransitionTime: "2027-01-02T00:55:14Z"
    message: 'at-4e9af97f-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:13Z"
    lastTransitionTime: "2027-01-02T00:55:13Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-new-2-1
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
    pullpace.dev/hold-reason: 'WaitingForBudget: at-4e9af97f-spent.hub.test''s rate
      limit is exhausted; needed: up to 3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z
      - 2027-01-02T01:04:00Z'
    pullpace.dev/hold-until: "2027-01-02T01:05:13Z"
  creationTimestamp: "2027-01-02T00:55:13Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-new-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
    pullpace.dev/held: "true"
  name: at-4e9af97f-spent-new-3
  resourceVersion: "940"
  uid: b72f6475-3522-4d09-a6bd-9a11dc264190
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:14Z"
    lastTransitionTime: "2027-01-02T00:55:14Z"
    message: 'at-4e9af97f-spent.hub.test''s rate limit is exhausted; needed: up to
      3 pulls for 3 nodes; expected 2027-01-02T01:03:00Z - 2027-01-02T01:04:00Z'
    reason: WaitingForBudget
    status: "False"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:13Z"
    lastTransitionTime: "2027-01-02T00:55:13Z"
    reason: KubeletNotReady
    status: "False"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-new-3-1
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
    pullpace.dev/release: '{"decision":"549ef94a","time":"2027-01-02T00:55:07.63257711Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-1
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-1
  resourceVersion: "863"
  uid: c5096d6a-740a-4762-b98b-fac4c595acad
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:10Z"
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-1-1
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
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-2
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-2
  resourceVersion: "881"
  uid: c2647b38-0e30-452b-be23-67b7d05d5a35
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:55:11Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-2-1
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
    pullpace.dev/release: '{"decision":"549ef94a","time":"2027-01-02T00:55:07.63257711Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-3
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-3
  resourceVersion: "865"
  uid: ba39faf7-7ab4-434a-880a-8eb489fe1e9b
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:10Z"
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-3-1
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
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-4
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-4
  resourceVersion: "864"
  uid: d2b42821-5e45-44d5-a630-cb9d8637aed0
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:10Z"
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-4-1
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
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-5
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-5
  resourceVersion: "862"
  uid: 6e6f767e-5f33-4e59-a7a0-43629395696b
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:10Z"
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-5-1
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
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-6
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-6
  resourceVersion: "861"
  uid: f5426a3a-abf8-4ad2-a4a1-aaa0d1a2214f
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:10Z"
    lastTransitionTime: "2027-01-02T00:55:10Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-6-1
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
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-7
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-7
  resourceVersion: "879"
  uid: dff0778c-7f2c-461b-bd41-e4287c128221
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:55:11Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-7-1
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
    pullpace.dev/release: '{"decision":"549ef94a","time":"2027-01-02T00:55:07.63257711Z","reason":"Warm"}'
  creationTimestamp: "2027-01-02T00:55:07Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    eks.amazonaws.com/nodegroup: at-4e9af97f-spent
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: at-4e9af97f-spent-warm-8
    kubernetes.io/os: linux
    kwok.x-k8s.io/node: fake
  name: at-4e9af97f-spent-warm-8
  resourceVersion: "880"
  uid: 5b6714e6-6baa-4582-9389-8f8f343360a6
spec:
  taints:
  - effect: NoSchedule
    key: pace.test/pool
    value: at-4e9af97f-spent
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
  - lastHeartbeatTime: "2027-01-02T00:55:11Z"
    lastTransitionTime: "2027-01-02T00:55:11Z"
    message: 'takes pods: its nodes have the images'
    reason: Warm
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:55:07Z"
    lastTransitionTime: "2027-01-02T00:55:07Z"
    status: "True"
    type: Ready
  daemonEndpoints:
    kubeletEndpoint:
      Port: 0
  images:
  - names:
    - at-4e9af97f-spent.hub.test/agent:1
    sizeBytes: 1048576
  nodeInfo:
    architecture: ""
    bootID: at-4e9af97f-spent-warm-8-1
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
  creationTimestamp: "2027-01-02T00:54:26Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-1
    kubernetes.io/os: linux
  name: node-1
  resourceVersion: "615"
  uid: a65383d2-4a43-45dc-a3ad-8325e8b677b1
spec: {}
status:
  addresses:
  - address: 198.18.65.10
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
  - lastHeartbeatTime: "2027-01-02T00:54:39Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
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
    - infra.test/pullpace/pacer@sha256:fe59f0031cf9149be8342471344e052ce1dccd42891a66c5cdecfca4fee983e4
    sizeBytes: 15843145
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 494a374f-3558-4942-424c-354c44344a50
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
  creationTimestamp: "2027-01-02T00:54:26Z"
  labels:
    beta.kubernetes.io/arch: amd64
    beta.kubernetes.io/os: linux
    kubernetes.io/arch: amd64
    kubernetes.io/hostname: node-2
    kubernetes.io/os: linux
  name: node-2
  resourceVersion: "611"
  uid: 937d8557-f17c-4195-b159-15d8b3170068
spec: {}
status:
  addresses:
  - address: 198.18.65.11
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
  - lastHeartbeatTime: "2027-01-02T00:54:39Z"
    lastTransitionTime: "2027-01-02T00:54:39Z"
    message: 'not held: pods were scheduled on it before it could be held'
    reason: Excluded
    status: "True"
    type: pullpace.dev/PullBudgetGranted
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
    message: kubelet has sufficient memory available
    reason: KubeletHasSufficientMemory
    status: "False"
    type: MemoryPressure
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
    message: kubelet has no disk pressure
    reason: KubeletHasNoDiskPressure
    status: "False"
    type: DiskPressure
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
    message: kubelet has sufficient PID available
    reason: KubeletHasSufficientPID
    status: "False"
    type: PIDPressure
  - lastHeartbeatTime: "2027-01-02T00:54:59Z"
    lastTransitionTime: "2027-01-02T00:54:26Z"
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
    - infra.test/pullpace/pacer@sha256:fe59f0031cf9149be8342471344e052ce1dccd42891a66c5cdecfca4fee983e4
    sizeBytes: 15843145
  - names:
    - sandbox.pace.test/sandbox:1
    sizeBytes: 6343887
  nodeInfo:
    architecture: amd64
    bootID: 564b3249-3551-4f51-5049-574851343254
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
