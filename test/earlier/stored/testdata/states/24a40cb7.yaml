apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/deletion: '{"revision":"68d2bf54085f5a7a","since":"2027-01-08T20:55:47Z","state":"Queued","risk":"Always"}'
    pullpace.dev/hold-reason: 'Queued: This pod keeps running, because pullFirst is
      set to Always. Pace pre-pulls the new images when it is this pod''s turn.'
    pullpace.dev/hold-until: "2027-01-09T20:55:47Z"
    pullpace.dev/seen: "2027-01-08T20:55:35Z"
  creationTimestamp: "2027-01-08T20:55:35Z"
  generateName: queue-7bb956fc9-
  generation: 1
  labels:
    app: queue
    pod-template-hash: 7bb956fc9
    pullpace.dev/held: "true"
  name: queue-7bb956fc9-6z6kx
  namespace: states-kept
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: queue-7bb956fc9
    uid: 20461576-5f35-4952-9b74-6528ba79c009
  resourceVersion: "693"
  uid: 614d550b-da2b-48ef-8c91-dacd17f05757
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
        - 7bb956fc9
      matchLabels:
        app: queue
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:35Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:35Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.4
  qosClass: BestEffort
  startTime: "2027-01-08T20:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/deletion: '{"revision":"68d2bf54085f5a7a","since":"2027-01-08T20:55:47Z","state":"Pulling","risk":"Always","node":"node-2"}'
    pullpace.dev/hold-reason: 'Pulling: This pod keeps running until the images of
      its replacement are on node node-2.'
    pullpace.dev/hold-until: "2027-01-09T20:55:47Z"
    pullpace.dev/seen: "2027-01-08T20:55:35Z"
  creationTimestamp: "2027-01-08T20:55:35Z"
  generateName: queue-7bb956fc9-
  generation: 1
  labels:
    app: queue
    pod-template-hash: 7bb956fc9
    pullpace.dev/held: "true"
  name: queue-7bb956fc9-6z6kx
  namespace: states-kept
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: queue-7bb956fc9
    uid: 20461576-5f35-4952-9b74-6528ba79c009
  resourceVersion: "702"
  uid: 614d550b-da2b-48ef-8c91-dacd17f05757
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
        - 7bb956fc9
      matchLabels:
        app: queue
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:35Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:35Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.4
  qosClass: BestEffort
  startTime: "2027-01-08T20:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/deletion: '{"revision":"68d2bf54085f5a7a","since":"2027-01-08T20:55:47Z","state":"Released","risk":"Always","node":"node-2","reason":"Warm","wokenAt":"2027-01-08T20:55:49.297196492Z"}'
    pullpace.dev/seen: "2027-01-08T20:55:35Z"
  creationTimestamp: "2027-01-08T20:55:35Z"
  generateName: queue-7bb956fc9-
  generation: 1
  labels:
    app: queue
    pod-template-hash: 7bb956fc9
  name: queue-7bb956fc9-6z6kx
  namespace: states-kept
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: queue-7bb956fc9
    uid: 20461576-5f35-4952-9b74-6528ba79c009
  resourceVersion: "732"
  uid: 614d550b-da2b-48ef-8c91-dacd17f05757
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
        - 7bb956fc9
      matchLabels:
        app: queue
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:35Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:37Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:35Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.11
  observedGeneration: 1
  phase: Running
  podIP: 198.19.1.4
  qosClass: BestEffort
  startTime: "2027-01-08T20:55:35Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/deletion: '{"revision":"f014ae1a38544f81","since":"2027-01-08T20:56:11Z","state":"Failing","risk":"Always","node":"node-1","failure":{"image":"states-kept.hub.test/missing:1","class":"NotFound"}}'
    pullpace.dev/hold-reason: 'Failing: This pod keeps running, because node node-1
      cannot pull states-kept.hub.test/missing:1: either the registry does not have
      the image, or it is a cache that currently cannot fetch it.'
    pullpace.dev/hold-until: "2027-01-09T20:56:11Z"
    pullpace.dev/release: '{"decision":"36f336c5","time":"2027-01-08T20:56:00.356597054Z","reason":"Warm","preferred":2,"unpacked":true}'
    pullpace.dev/seen: "2027-01-08T20:56:00Z"
  creationTimestamp: "2027-01-08T20:56:00Z"
  generateName: queue-77f75d48d-
  generation: 2
  labels:
    app: queue
    pod-template-hash: 77f75d48d
    pullpace.dev/failing: "true"
    pullpace.dev/held: "true"
  name: queue-77f75d48d-2pv8t
  namespace: states-kept
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: queue-77f75d48d
    uid: aee7bb1f-8270-45ec-817b-65deb1b39be3
  resourceVersion: "878"
  uid: af31c12a-9364-43f0-8c5b-0a7a50076a72
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchFields:
          - key: metadata.name
            operator: In
            values:
            - no-such-node.invalid
        weight: 100
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
        weight: 99
  automountServiceAccountToken: false
  containers:
  - image: states-kept.hub.test/queue:1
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
        - 77f75d48d
      matchLabels:
        app: queue
    matchLabelKeys:
    - pod-template-hash
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: DoNotSchedule
status:
  conditions:
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:56:01Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:56:00Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:56:01Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:56:01Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:56:00Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.10
  qosClass: BestEffort
  startTime: "2027-01-08T20:56:00Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/hold-until: "2027-01-09T20:55:31Z"
    pullpace.dev/moving: "2027-01-08T20:56:42Z"
    pullpace.dev/release: '{"decision":"9704015b","time":"2027-01-08T20:55:31.753570867Z","reason":"Warm","preferred":2}'
    pullpace.dev/seen: "2027-01-08T20:55:31Z"
  creationTimestamp: "2027-01-08T20:55:31Z"
  generateName: shop-648964d48c-
  generation: 2
  labels:
    app: shop
    pod-template-hash: 648964d48c
  name: shop-648964d48c-2zzj5
  namespace: states-packed
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: ReplicaSet
    name: shop-648964d48c
    uid: e8e6d013-5697-4107-bea3-982a4fe3b9e8
  resourceVersion: "969"
  uid: 4c925c24-1615-4832-9a7e-23ba30b352d8
spec:
  affinity:
    nodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - preference:
          matchFields:
          - key: metadata.name
            operator: In
            values:
            - no-such-node.invalid
        weight: 100
      - preference:
          matchExpressions:
          - key: kubernetes.io/hostname
            operator: In
            values:
            - node-1
        weight: 99
  automountServiceAccountToken: false
  containers:
  - image: states-packed.hub.test/shop:1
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
    lastTransitionTime: "2027-01-08T20:55:32Z"
    message: 'starts: its nodes have the images'
    reason: Warm
    status: "False"
    type: pullpace.dev/Held
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:33Z"
    observedGeneration: 2
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:31Z"
    observedGeneration: 2
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:33Z"
    observedGeneration: 2
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:33Z"
    observedGeneration: 2
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T20:55:31Z"
    observedGeneration: 2
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 2
  phase: Running
  podIP: 198.19.0.6
  qosClass: BestEffort
  startTime: "2027-01-08T20:55:31Z"
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    pullpace.dev/deletion: '{"revision":"684701721bcbb87a","since":"2027-01-08T21:00:31Z","state":"Pulled","pulls":"b390154ab8ae53ce"}'
    pullpace.dev/seen: "2027-01-08T21:00:16Z"
  creationTimestamp: "2027-01-08T21:00:16Z"
  generateName: ledger-
  generation: 1
  labels:
    app: ledger
    apps.kubernetes.io/pod-index: "0"
    controller-revision-hash: ledger-c9f756c79
    statefulset.kubernetes.io/pod-name: ledger-0
  name: ledger-0
  namespace: states-kept
  ownerReferences:
  - apiVersion: apps/v1
    blockOwnerDeletion: true
    controller: true
    kind: StatefulSet
    name: ledger
    uid: 14930461-933b-4aec-ab7d-1e818c856d77
  resourceVersion: "1539"
  uid: e29f831f-80ab-41bf-94b5-c45b63c21efc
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
  hostname: ledger-0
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
    lastTransitionTime: "2027-01-08T21:00:17Z"
    observedGeneration: 1
    status: "True"
    type: PodReadyToStartContainers
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T21:00:16Z"
    observedGeneration: 1
    status: "True"
    type: Initialized
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T21:00:17Z"
    observedGeneration: 1
    status: "True"
    type: Ready
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T21:00:17Z"
    observedGeneration: 1
    status: "True"
    type: ContainersReady
  - lastProbeTime: null
    lastTransitionTime: "2027-01-08T21:00:16Z"
    observedGeneration: 1
    status: "True"
    type: PodScheduled
  hostIP: 198.18.64.10
  observedGeneration: 1
  phase: Running
  podIP: 198.19.0.12
  qosClass: BestEffort
  startTime: "2027-01-08T21:00:16Z"
---
apiVersion: pullpace.dev/v1alpha1
kind: PrePull
metadata:
  creationTimestamp: "2027-01-08T20:56:27Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: pace
  name: spare-988e0a82bcb72532
  namespace: states-packed
  resourceVersion: "945"
  uid: 1218db4e-d686-4ae9-9cf1-44fa35dc9b2c
spec:
  nodes: 2
  ttlSecondsAfterFinished: 86400
  workload:
    kind: Deployment
    name: shop
status:
  conditions:
  - lastTransitionTime: "2027-01-08T20:56:31Z"
    message: 2 of 2 nodes have the images.
    observedGeneration: 1
    reason: AllNodesHaveThem
    status: "True"
    type: Ready
  finishedAt: "2027-01-08T20:56:31Z"
  nodes: 2
  observedGeneration: 1
  ready: 2
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  annotations:
    pullpace.dev/resumed: '{"by":"admin","reason":"a test of holds","at":"2027-01-08T20:55:31.718309346Z"}'
  creationTimestamp: "2027-01-08T20:55:12Z"
  generation: 1
  name: states-packed
  resourceVersion: "836"
  uid: 1487cbdd-5770-4a7d-93ef-2b6cbdc8d848
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPjmsHrHkM4wCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwNzIwNTQ1NloXDTI4MDEwODIw
      NTQ1NlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEIiNVvHgGeCZIztZmHbJf/avSOFFOeZflv7zqTGjp
      xtcUD+9SOI2GF3yTFG6Am0NPZLB8LNTkBUym0puQAFHI0qNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFKjWlT95fQqW47X5nrI9
      P5KvshVOMAoGCCqGSM49BAMCA0kAMEYCIQDy5edDlSOl1u1oIaKOwY97mG5nbBWQ
      eIWicmNugyYBxgIhAId0iGxUfHUHUC9L+zu+O8SOjOnXk0gmsmdZ8gPpxUmM
      -----END CERTIFICATE-----
    repository: probe:1
  registry: states-packed.hub.test
status:
  accounts:
  - account: states-packed.hub.test/anonymous
    available:
    - class: node-critical
      units: 870
    - class: rollback
      units: 870
    - class: serving
      units: 870
    - class: rollout
      units: 870
    - class: batch
      units: 870
    - class: ci
      units: 870
    breaker:
      state: ok
    day:
      end: "2027-01-08T21:00:00Z"
      others:
      - 99
      usedBy:
      - hours:
        - 1
        workload: Deployment/states-packed-other/neighbour
      - hours:
        - 1
        workload: Deployment/states-packed/shop
    foreignMargin: 29
    foreignPerHour: "1417.70"
    foreignTaken: 99
    grade: OK
    headWhenEmpty: Allow
    limit: 1000
    remaining: 899
    remainingSince: "2027-01-08T20:55:42.081506Z"
    reserved: 0
    sentAt: "2027-01-08T20:55:42.081506Z"
    source: 198.18.0.16
    spent:
    - end: "2027-01-08T20:55:26.250000Z"
      units: 1
    - end: "2027-01-08T20:55:37.500000Z"
      units: 1
    ungatedDemand: 0
    usedBy:
    - last: "2027-01-08T20:55:37.500000Z"
      units: 1
      workload: Deployment/states-packed-other/neighbour
    - last: "2027-01-08T20:55:26.250000Z"
      units: 1
      workload: Deployment/states-packed/shop
    window: 4m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-08T20:55:12Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-08T20:55:17Z"
    message: states-packed.hub.test/anonymous allows 1000 per 4m0s
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-08T20:55:31Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-08T20:55:12Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-08T20:55:12Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 1
    worst:
    - fullest: 4
      nodes: 1
      pods: 4
      spread: 2
      workload: Deployment/states-packed/shop
  images:
    checked: 2
    lost: []
    running: 2
  observedGeneration: 1
  overrides:
  - action: paused
    at: "2027-01-08T20:55:26Z"
    by: admin
    object: budget/states-packed
    reason: a test of holds
  - action: resumed
    at: "2027-01-08T20:55:31Z"
    by: admin
    object: budget/states-packed
    reason: a test of holds
---
apiVersion: pullpace.dev/v1alpha1
kind: PullBudget
metadata:
  annotations:
    pullpace.dev/resumed: '{"by":"admin","reason":"a test of holds","at":"2027-01-08T20:55:31.718309346Z"}'
  creationTimestamp: "2027-01-08T20:55:12Z"
  generation: 1
  name: states-packed
  resourceVersion: "968"
  uid: 1487cbdd-5770-4a7d-93ef-2b6cbdc8d848
spec:
  identity: Anonymous
  probe:
    caBundle: |
      -----BEGIN CERTIFICATE-----
      MIIBeTCCAR6gAwIBAgIIGPjmsHrHkM4wCgYIKoZIzj0EAwIwIDEeMBwGA1UEAxMV
      UGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMB4XDTI3MDEwNzIwNTQ1NloXDTI4MDEwODIw
      NTQ1NlowIDEeMBwGA1UEAxMVUGFjZSB0ZXN0IHJlZ2lzdHJ5IENBMFkwEwYHKoZI
      zj0CAQYIKoZIzj0DAQcDQgAEIiNVvHgGeCZIztZmHbJf/avSOFFOeZflv7zqTGjp
      xtcUD+9SOI2GF3yTFG6Am0NPZLB8LNTkBUym0puQAFHI0qNCMEAwDgYDVR0PAQH/
      BAQDAgKEMA8GA1UdEwEB/wQFMAMBAf8wHQYDVR0OBBYEFKjWlT95fQqW47X5nrI9
      P5KvshVOMAoGCCqGSM49BAMCA0kAMEYCIQDy5edDlSOl1u1oIaKOwY97mG5nbBWQ
      eIWicmNugyYBxgIhAId0iGxUfHUHUC9L+zu+O8SOjOnXk0gmsmdZ8gPpxUmM
      -----END CERTIFICATE-----
    repository: probe:1
  registry: states-packed.hub.test
status:
  accounts:
  - account: states-packed.hub.test/anonymous
    available:
    - class: node-critical
      units: 886
    - class: rollback
      units: 886
    - class: serving
      units: 886
    - class: rollout
      units: 886
    - class: batch
      units: 886
    - class: ci
      units: 886
    breaker:
      state: ok
    day:
      end: "2027-01-08T21:00:00Z"
      others:
      - 99
      usedBy:
      - hours:
        - 1
        workload: Deployment/states-packed-other/neighbour
      - hours:
        - 1
        workload: Deployment/states-packed/shop
      - hours:
        - 1
        workload: PrePull/states-packed/spare-988e0a82bcb72532
    foreignMargin: 12
    foreignPerHour: "1130.35"
    foreignTaken: 99
    grade: OK
    headWhenEmpty: Allow
    limit: 1000
    remaining: 898
    remainingSince: "2027-01-08T20:56:36.441847Z"
    reserved: 0
    sentAt: "2027-01-08T20:56:36.441847Z"
    source: 198.18.0.16
    spent:
    - end: "2027-01-08T20:55:26.250000Z"
      units: 1
    - end: "2027-01-08T20:55:37.500000Z"
      units: 1
    - end: "2027-01-08T20:56:33.750000Z"
      units: 1
    ungatedDemand: 0
    usedBy:
    - last: "2027-01-08T20:55:37.500000Z"
      units: 1
      workload: Deployment/states-packed-other/neighbour
    - last: "2027-01-08T20:55:26.250000Z"
      units: 1
      workload: Deployment/states-packed/shop
    - last: "2027-01-08T20:56:33.750000Z"
      units: 1
      workload: PrePull/states-packed/spare-988e0a82bcb72532
    window: 4m0s
  atRisk:
    workloads: 0
    worst: []
  conditions:
  - lastTransitionTime: "2027-01-08T20:55:12Z"
    message: in use
    observedGeneration: 1
    reason: Valid
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-08T20:55:17Z"
    message: states-packed.hub.test/anonymous allows 1000 per 4m0s
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Reading
  - lastTransitionTime: "2027-01-08T20:55:31Z"
    message: pods start as the quota allows
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Flowing
  - lastTransitionTime: "2027-01-08T20:55:12Z"
    message: supply keeps up with demand
    observedGeneration: 1
    reason: OK
    status: "True"
    type: Sufficient
  - lastTransitionTime: "2027-01-08T20:55:12Z"
    message: Pace's own image comes from another registry
    observedGeneration: 1
    reason: Apart
    status: "True"
    type: OwnImageApart
  crowded:
    workloads: 1
    worst:
    - fullest: 4
      nodes: 1
      pods: 4
      spread: 2
      workload: Deployment/states-packed/shop
  evictions:
  - count: 1
    last: "2027-01-08T20:56:43Z"
    pods: 4
    rebalancing:
      node: node-2
      pairs: 6
      pod: states-packed/shop-648964d48c-2zzj5/4c925c24-1615-4832-9a7e-23ba30b352d8
      pods: 4
      revision: 648964d48c
    workload: Deployment/states-packed/shop
  images:
    checked: 2
    lost: []
    running: 2
  observedGeneration: 1
  overrides:
  - action: paused
    at: "2027-01-08T20:55:26Z"
    by: admin
    object: budget/states-packed
    reason: a test of holds
  - action: resumed
    at: "2027-01-08T20:55:31Z"
    by: admin
    object: budget/states-packed
    reason: a test of holds
