---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.22.0
  name: pacepolicies.pullpace.dev
spec:
  group: pullpace.dev
  names:
    categories:
    - pace
    kind: PacePolicy
    listKind: PacePolicyList
    plural: pacepolicies
    shortNames:
    - pp
    singular: pacepolicy
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mode
      name: Mode
      type: string
    - jsonPath: .spec.maxHold
      name: Max Hold
      type: string
    - jsonPath: .status.held
      name: Held
      type: integer
    - jsonPath: .status.slipped
      name: Slipped
      type: integer
    - jsonPath: .status.conditions[?(@.type=="GateActive")].status
      name: Gate
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PacePolicy says which pods Pace paces, and how. If several policies select a pod, the oldest
          counts.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: PacePolicySpec says which pods wait, and how.
            properties:
              classes:
                description: Classes map PriorityClasses to classes.
                items:
                  description: ClassMapping gives a class to the pods of a PriorityClass.
                  properties:
                    class:
                      description: Class says how urgent work is.
                      enum:
                      - node-critical
                      - rollback
                      - serving
                      - rollout
                      - batch
                      - pre-pull
                      - ci
                      type: string
                    priorityClass:
                      minLength: 1
                      type: string
                  required:
                  - class
                  - priorityClass
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-map-keys:
                - priorityClass
                x-kubernetes-list-type: map
              defaultClass:
                description: |-
                  DefaultClass is the class of pods whose PriorityClass is not mapped. Default rollout. Pods
                  without an owner are ci.
                enum:
                - node-critical
                - rollback
                - serving
                - rollout
                - batch
                - pre-pull
                - ci
                type: string
              deleteFirst:
                description: |-
                  DeleteFirst says what Pace does about Deployments with maxUnavailable above zero. SurgeOnly,
                  the default, sets maxUnavailable to 0 and maxSurge to 1 at least when the template changes,
                  and puts both back when no pod waits any more. Pause pauses the Deployment until the account
                  can pay for its first pods. Never leaves it alone.
                enum:
                - SurgeOnly
                - Pause
                - Never
                type: string
              maxGatedPerNamespace:
                description: |-
                  MaxGatedPerNamespace is how many pods of a namespace can wait at a time. Further pods start
                  at once, and may be throttled. Default 10000.
                format: int32
                minimum: 1
                type: integer
              maxHold:
                description: MaxHold is how long a pod waits at most. Default 24h,
                  for class ci 2m.
                maxLength: 40
                type: string
                x-kubernetes-validations:
                - message: maxHold must be between 10s and 168h
                  rule: duration(self) >= duration('10s') && duration(self) <= duration('168h')
              mode:
                default: Enforce
                description: Mode is Shadow, Enforce or Off. Default Enforce. `install`
                  makes a policy in Shadow.
                enum:
                - Shadow
                - Enforce
                - "Off"
                type: string
              namespaceSelector:
                description: NamespaceSelector selects among the namespaces that are
                  opted in.
                properties:
                  matchExpressions:
                    description: matchExpressions is a list of label selector requirements.
                      The requirements are ANDed.
                    items:
                      description: |-
                        A label selector requirement is a selector that contains values, a key, and an operator that
                        relates the key and values.
                      properties:
                        key:
                          description: key is the label key that the selector applies
                            to.
                          type: string
                        operator:
                          description: |-
                            operator represents a key's relationship to a set of values.
                            Valid operators are In, NotIn, Exists and DoesNotExist.
                          type: string
                        values:
                          description: |-
                            values is an array of string values. If the operator is In or NotIn,
                            the values array must be non-empty. If the operator is Exists or DoesNotExist,
                            the values array must be empty. This array is replaced during a strategic
                            merge patch.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - key
                      - operator
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: |-
                      matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                      map is equivalent to an element of matchExpressions, whose key field is "key", the
                      operator is "In", and the values array contains only "value". The requirements are ANDed.
                    type: object
                type: object
                x-kubernetes-map-type: atomic
              nodes:
                description: |-
                  Nodes says whether new nodes wait, in mode Enforce. It needs the role of `install
                  --node-waves`. If several policies hold nodes, the oldest counts.
                properties:
                  hold:
                    description: |-
                      Hold keeps pods off new nodes until the limit allows what the DaemonSets pull there. For that
                      a node gets a taint before it is ready, or registers with one.
                    type: boolean
                  maxHold:
                    description: |-
                      MaxHold is how long a node waits at most after it was created. It must be less than the time
                      that the autoscaler gives a node to start. Default 10m.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: nodes.maxHold must be a duration above zero and at
                        most 24h
                      rule: duration(self) > duration('0s') && duration(self) <= duration('24h')
                  pauseDisruption:
                    description: |-
                      PauseDisruption lets Karpenter replace only as many nodes at once as the limits of registries
                      pay for. Pace adds a disruption budget to NodePools for that, and removes it again. It needs
                      the role of `install --node-waves`.
                    type: boolean
                  size:
                    description: 'Size is how many new nodes pull at once. 0: as many
                      as the registry''s limit allows.'
                    format: int32
                    minimum: 0
                    type: integer
                type: object
              pauseOn:
                description: |-
                  PauseOn says when pulls that fail for no known reason pause a revision of a workload. An
                  image that is shown to be missing, private or for another platform pauses it at once.
                properties:
                  failureRate:
                    anyOf:
                    - type: integer
                    - type: string
                    description: FailureRate is how many pods of a sample must fail,
                      such as "20%". Default 20%.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: pauseOn.failureRate must be a percentage such as 20%,
                        of 0% to 100%
                      rule: 'type(self) == string ? self.matches(''^([0-9]|[1-9][0-9]|100)%$'')
                        : type(self) == int && self >= 0 && self <= 100'
                  minPods:
                    description: MinPods is how many pods a sample has at least. Default
                      5.
                    format: int32
                    minimum: 1
                    type: integer
                  resumeBelow:
                    anyOf:
                    - type: integer
                    - type: string
                    description: ResumeBelow is the failure rate below which the workload
                      goes on. Default 5%.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: pauseOn.resumeBelow must be a percentage such as 20%,
                        of 0% to 100%
                      rule: 'type(self) == string ? self.matches(''^([0-9]|[1-9][0-9]|100)%$'')
                        : type(self) == int && self >= 0 && self <= 100'
                  window:
                    description: Window is the time that a sample covers. Default
                      2m.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: pauseOn.window must be a duration above zero and at
                        most 24h
                      rule: duration(self) > duration('0s') && duration(self) <= duration('24h')
                type: object
              placement:
                description: Placement says whether pods go to nodes that have their
                  image.
                properties:
                  follow:
                    description: |-
                      Follow is Auto or Never. With Auto, the default, pods prefer nodes that have their image or
                      are pulling it when a registry's limit is near. So fewer pulls start all of them, and they
                      stand on fewer nodes for a while. With Never the scheduler alone chooses the
                      nodes.
                    enum:
                    - Auto
                    - Never
                    type: string
                  minNodes:
                    description: |-
                      MinNodes is how many nodes the pods of a workload use at least, or one each if there are
                      fewer pods. If the limit cannot pay for so many nodes, they use fewer. Default 3.
                    format: int32
                    minimum: 1
                    type: integer
                  rebalance:
                    description: |-
                      Rebalance spreads workloads again that Pace put on few nodes near a limit. When pulls are left
                      that nobody waits for, their images come to more nodes, and then one pod after the other moves
                      there. Each move restarts a running pod. Pace uses the Eviction API, so PodDisruptionBudgets
                      hold, and it never evicts a pod that has an annotation against disruption, or local storage.
                    type: boolean
                  spareCopies:
                    description: |-
                      SpareCopies brings the images of each workload to more nodes. If any one node is lost, its
                      pods then find room on others that have the image. This takes pulls that nobody waits for, a
                      tenth of a limit at most, and stops when disks are full. Pace makes PrePulls for it.
                    type: boolean
                type: object
              podSelector:
                description: PodSelector selects pods.
                properties:
                  matchExpressions:
                    description: matchExpressions is a list of label selector requirements.
                      The requirements are ANDed.
                    items:
                      description: |-
                        A label selector requirement is a selector that contains values, a key, and an operator that
                        relates the key and values.
                      properties:
                        key:
                          description: key is the label key that the selector applies
                            to.
                          type: string
                        operator:
                          description: |-
                            operator represents a key's relationship to a set of values.
                            Valid operators are In, NotIn, Exists and DoesNotExist.
                          type: string
                        values:
                          description: |-
                            values is an array of string values. If the operator is In or NotIn,
                            the values array must be non-empty. If the operator is Exists or DoesNotExist,
                            the values array must be empty. This array is replaced during a strategic
                            merge patch.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - key
                      - operator
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: |-
                      matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                      map is equivalent to an element of matchExpressions, whose key field is "key", the
                      operator is "In", and the values array contains only "value". The requirements are ANDed.
                    type: object
                type: object
                x-kubernetes-map-type: atomic
              rollouts:
                description: Rollouts says what Pace does to Argo Rollouts besides
                  answering their steps.
                properties:
                  abortBadImage:
                    description: |-
                      AbortBadImage aborts a Rollout if one of its images is missing, denied or for another
                      platform. It works without an analysis too, and when Argo does not look at the analysis
                      because pods are missing (subset routing of Istio). It needs the role of
                      manifests/integrations/argo-rollouts, and mode Enforce.
                    type: boolean
                type: object
              waves:
                description: Waves limit how many nodes pull at once.
                properties:
                  by:
                    description: By is Node, Zone or Egress. Default Node.
                    enum:
                    - Node
                    - Zone
                    - Egress
                    type: string
                  canary:
                    description: Canary is how many pods of a revision must have their
                      images before others start.
                    format: int32
                    minimum: 0
                    type: integer
                  size:
                    description: 'Size is how many pull at once. 0: as many as the
                      registry''s limit allows.'
                    format: int32
                    minimum: 0
                    type: integer
                type: object
              weights:
                description: Weights say how much namespaces get when they compete.
                  Default 1 each.
                items:
                  description: NamespaceWeight says how much a namespace gets when
                    several compete.
                  properties:
                    namespace:
                      minLength: 1
                      type: string
                    weight:
                      format: int32
                      maximum: 1000
                      minimum: 1
                      type: integer
                  required:
                  - namespace
                  - weight
                  type: object
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - namespace
                x-kubernetes-list-type: map
            type: object
          status:
            description: PacePolicyStatus says what the policy does now.
            properties:
              conditions:
                description: |-
                  Conditions are Ready, GateActive and NoneSlipped, NodesHeld if the policy holds nodes, and
                  Overlapped if an older policy counts for some of its pods.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              gateAskedAt:
                description: |-
                  GateAskedAt is when Pace last sent a dry-run pod through the API server, to see whether it
                  comes back with the gate.
                format: date-time
                type: string
              held:
                description: Held is how many pods wait because of the policy.
                format: int32
                type: integer
              newestSlipped:
                description: NewestSlipped names the newest pods that the webhook
                  never saw, as namespace/name.
                items:
                  type: string
                maxItems: 5
                type: array
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              shadow:
                description: |-
                  Shadow is what the policy would have done, counted in mode Shadow. It stays when the mode
                  changes.
                properties:
                  heldForNothing:
                    description: |-
                      HeldForNothing is how many pods would have waited for nothing: their images were on the node
                      already, or their pulls cost nothing.
                    format: int64
                    type: integer
                  holds:
                    description: |-
                      Holds say which pods would wait now, in the order in which they would start. There are ten at
                      most.
                    items:
                      description: ShadowHold is pods of one workload that would wait
                        now for one Reason.
                      properties:
                        expected:
                          description: Expected is when the last of the pods would
                            start, if that is known.
                          properties:
                            from:
                              description: From is the earliest time.
                              format: date-time
                              type: string
                            to:
                              description: To is the latest time.
                              format: date-time
                              type: string
                          required:
                          - from
                          - to
                          type: object
                        message:
                          description: Message says in words and numbers why the pods
                            would wait.
                          type: string
                        pods:
                          format: int64
                          type: integer
                        reason:
                          description: Reason says why the pods would wait.
                          type: string
                        since:
                          description: Since is when the oldest of the pods was created.
                          format: date-time
                          type: string
                        workload:
                          description: Workload is Kind/namespace/name.
                          type: string
                      required:
                      - message
                      - pods
                      - reason
                      - since
                      - workload
                      type: object
                    maxItems: 10
                    type: array
                  hours:
                    description: Hours are the last hours that have counts, a day
                      at most.
                    items:
                      description: ShadowHour has the counts of one hour.
                      properties:
                        heldForNothing:
                          description: |-
                            HeldForNothing is how many pods would have waited for nothing: their images were on the node
                            already, or their pulls cost nothing.
                          format: int64
                          type: integer
                        longestSeconds:
                          description: LongestSeconds is the longest time that a pod
                            would have waited.
                          format: int64
                          type: integer
                        longestWorkload:
                          description: LongestWorkload is the workload whose pod would
                            have waited longest, as Kind/namespace/name.
                          type: string
                        paged:
                          description: |-
                            Paged is how many pods would have waited for 15 minutes. Then the usual alert KubePodNotReady
                            fires.
                          format: int64
                          type: integer
                        pods:
                          description: |-
                            Pods is how many pods would have waited. The first decision after Pace saw them did not let
                            them start.
                          format: int64
                          type: integer
                        rollouts:
                          description: Rollouts is how many revisions of workloads
                            would have had waiting pods.
                          format: int64
                          type: integer
                        saved:
                          description: |-
                            Saved is how many refusals with 429 Pace would have prevented, as the pods would still have
                            waited.
                          format: int64
                          type: integer
                        start:
                          description: Start is when the hour began.
                          format: date-time
                          type: string
                        throttled:
                          description: Throttled is how many pulls for pods of the
                            policy were refused with 429.
                          format: int64
                          type: integer
                      required:
                      - start
                      type: object
                    maxItems: 25
                    type: array
                  longestSeconds:
                    description: LongestSeconds is the longest time that a pod would
                      have waited.
                    format: int64
                    type: integer
                  longestWorkload:
                    description: LongestWorkload is the workload whose pod would have
                      waited longest, as Kind/namespace/name.
                    type: string
                  paged:
                    description: |-
                      Paged is how many pods would have waited for 15 minutes. Then the usual alert KubePodNotReady
                      fires.
                    format: int64
                    type: integer
                  pods:
                    description: |-
                      Pods is how many pods would have waited. The first decision after Pace saw them did not let
                      them start.
                    format: int64
                    type: integer
                  rollouts:
                    description: Rollouts is how many revisions of workloads would
                      have had waiting pods.
                    format: int64
                    type: integer
                  saved:
                    description: |-
                      Saved is how many refusals with 429 Pace would have prevented, as the pods would still have
                      waited.
                    format: int64
                    type: integer
                  since:
                    description: Since is when the counting began.
                    format: date-time
                    type: string
                  throttled:
                    description: Throttled is how many pulls for pods of the policy
                      were refused with 429.
                    format: int64
                    type: integer
                  workloads:
                    description: Workloads are those with the most pods that would
                      have waited, the most first.
                    items:
                      description: ShadowWorkload is how many pods of a workload would
                        have waited.
                      properties:
                        pods:
                          format: int64
                          type: integer
                        workload:
                          description: Workload is Kind/namespace/name.
                          type: string
                      required:
                      - pods
                      - workload
                      type: object
                    maxItems: 10
                    type: array
                required:
                - since
                type: object
              slipped:
                description: |-
                  Slipped is how many living pods the webhook never saw, although the policy covers them. They
                  started as if Pace were not there.
                format: int32
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
