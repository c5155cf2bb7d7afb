---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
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
    - jsonPath: .status.conditions[?(@.type=="Applies")].status
      name: Applies
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PacePolicy selects the pods that Pace paces, and configures how they are held and placed. If
          several policies select a pod, the oldest policy applies.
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
            description: PacePolicySpec selects pods and configures how they are paced.
            properties:
              audit:
                description: Audit configures the daily check of whether images can
                  still be pulled.
                properties:
                  fromNodes:
                    description: |-
                      FromNodes also checks each image as its nodes would pull it, which covers private images and
                      revoked credentials. Pace creates a short-lived pod that runs nothing, with the workload's pull
                      secrets and ServiceAccount, on a node that has the image. It does so only in Enforce mode.
                    type: boolean
                type: object
              classes:
                description: |-
                  Classes maps PriorityClasses to Pace's classes, which set a pod's priority in the queue for
                  pulls.
                items:
                  description: ClassMapping assigns a class to the pods of a PriorityClass.
                  properties:
                    class:
                      description: Class is the class that pods with this PriorityClass
                        get.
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
                      description: PriorityClass is the name of a Kubernetes PriorityClass.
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
                  DefaultClass is the class of pods whose PriorityClass is not listed in classes. Defaults to rollout. Pods without an
                  owner reference get the lowest-priority class, ci.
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
                  DeleteFirst determines how Pace handles Deployments with maxUnavailable above zero. With SurgeOnly, the default, Pace
                  sets maxUnavailable to 0 if a rollout starts while quota is low. Pace restores maxUnavailable once none of the
                  Deployment's pods are held. With Pause, Pace pauses the Deployment until there is enough quota for its first pods.
                  With Never, Pace leaves it unchanged.
                enum:
                - SurgeOnly
                - Pause
                - Never
                type: string
              maxGatedPerNamespace:
                description: |-
                  MaxGatedPerNamespace is the maximum number of held pods in a namespace. Pods beyond this maximum
                  start immediately, and their pulls may be throttled. Defaults to 10000.
                format: int32
                minimum: 1
                type: integer
              maxHold:
                description: |-
                  MaxHold is the longest time that a pod is held. Defaults to 24h, and to 2m for CI pods (class
                  ci).
                maxLength: 40
                type: string
                x-kubernetes-validations:
                - message: maxHold must be between 10s and 168h
                  rule: duration(self) >= duration('10s') && duration(self) <= duration('168h')
              mode:
                default: Enforce
                description: |-
                  Mode is Shadow (only report which pods would be held), Enforce (hold pods) or Off. Defaults to
                  Enforce. `kubectl pace install` creates its policy in Shadow mode.
                enum:
                - Shadow
                - Enforce
                - "Off"
                type: string
              namespaceSelector:
                description: |-
                  NamespaceSelector restricts the policy to some of the namespaces that are labelled
                  pullpace.dev/pace=enabled.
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
                  Nodes configures whether Pace, in Enforce mode, taints new nodes until there is quota for their
                  DaemonSet images. Tainting nodes requires the permissions that `kubectl pace install
                  --node-waves` grants. If several policies enable node holds, the oldest policy applies.
                properties:
                  autoscalerKnowsTaint:
                    description: |-
                      AutoscalerKnowsTaint declares that cluster-autoscaler runs with --startup-taint=pullpace.dev/held.
                      Set it only if Pace cannot read that flag from the autoscaler's pod. Otherwise Pace holds no nodes
                      while a cluster-autoscaler may lack the flag, because it would add a node for each held one.
                    type: boolean
                  hold:
                    description: |-
                      Hold keeps pods off a new node until there is enough quota for the images of its DaemonSets.
                      Pace taints the node before it becomes ready, unless the node registers with the taint. Hold
                      applies to all nodes, whichever namespaces are opted in or selected by the policy.
                    type: boolean
                  maxHold:
                    description: |-
                      MaxHold is the longest time that a node is held, counted from its creation. MaxHold must be
                      shorter than the autoscaler's timeout for a new node. Defaults to 10m.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: nodes.maxHold must be a duration above zero and at
                        most 24h
                      rule: duration(self) > duration('0s') && duration(self) <= duration('24h')
                  pauseDisruption:
                    description: |-
                      PauseDisruption limits Karpenter to replacing as many nodes at a time as the registries' quotas
                      cover. To do so, Pace adds a temporary disruption budget to NodePools. PauseDisruption requires
                      the permission that `kubectl pace install --pause-disruption` grants.
                    type: boolean
                  size:
                    description: |-
                      Size is the number of new nodes that pull at the same time. With 0, only the registry's rate
                      limit applies.
                    format: int32
                    minimum: 0
                    type: integer
                type: object
              pauseOn:
                description: |-
                  PauseOn sets how many pulls of a rollout must fail, for any cause, before Pace pauses it. Pace also
                  pauses a rollout if all its new pods fail, or if its image is proven bad. One successful pull ends
                  the pause.
                properties:
                  failureRate:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      FailureRate is the percentage of recent pods whose pulls must fail before Pace pauses the
                      workload. Defaults to "20%".
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: pauseOn.failureRate must be a percentage from 0% to
                        100%, such as 20%
                      rule: 'type(self) == string ? self.matches(''^([0-9]|[1-9][0-9]|100)%$'')
                        : type(self) == int && self >= 0 && self <= 100'
                  minPods:
                    description: |-
                      MinPods is the minimum number of pods over which Pace calculates the failure rate. Defaults to
                      5.
                    format: int32
                    minimum: 1
                    type: integer
                  resumeBelow:
                    anyOf:
                    - type: integer
                    - type: string
                    description: ResumeBelow is ignored, because one successful pull
                      ends a pause.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: pauseOn.resumeBelow must be a percentage from 0% to
                        100%, such as 20%
                      rule: 'type(self) == string ? self.matches(''^([0-9]|[1-9][0-9]|100)%$'')
                        : type(self) == int && self >= 0 && self <= 100'
                  window:
                    description: |-
                      Window is the period over which Pace calculates the failure rate. An Argo Rollout is aborted once
                      all its new pods have failed for this long. Defaults to 2m.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: pauseOn.window must be a duration above zero and at
                        most 24h
                      rule: duration(self) > duration('0s') && duration(self) <= duration('24h')
                type: object
              placement:
                description: Placement configures image-aware placement, which prefers
                  nodes that already have a pod's image.
                properties:
                  evictWithEmptyDir:
                    description: |-
                      EvictWithEmptyDir lets Pace replace a pod that waits for a pull although a sidecar that runs may have written to an
                      emptyDir volume. The data in these volumes is lost. Writable hostPath volumes and do-not-evict annotations
                      still protect a pod.
                    type: boolean
                  follow:
                    description: |-
                      Follow is Auto or Never. With Auto, the default, pods go to nodes that have their image or are
                      pulling it, if the wait that this saves is worth the loss of spread. The workload then needs fewer
                      pulls, and runs on fewer nodes until its next rollout. With Never, only the scheduler chooses the nodes.
                    enum:
                    - Auto
                    - Never
                    type: string
                  minNodes:
                    description: |-
                      MinNodes is the minimum number of nodes that the pods of a workload are spread over. A workload
                      uses fewer nodes if it has fewer pods, or if the quota does not cover that many nodes. Defaults
                      to 3.
                    format: int32
                    minimum: 1
                    type: integer
                  newNodes:
                    description: |-
                      NewNodes is Auto or Never. With Auto, the default, pods that fit on no node stay gated while pulls
                      are short. Pace marks them as unschedulable, so that the autoscaler adds nodes, and then fills
                      each new node with few images. With Never, Pace releases such pods at once.
                    enum:
                    - Auto
                    - Never
                    type: string
                  rebalance:
                    description: Rebalance is ignored, because Pace restarts no running
                      pod.
                    type: boolean
                  spareCopies:
                    description: SpareCopies is ignored. To pull images onto more
                      nodes, create a PrePull.
                    type: boolean
                type: object
              podSelector:
                description: PodSelector restricts the policy to pods with matching
                  labels.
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
              pullFirst:
                description: PullFirst configures when a running pod is kept until
                  the images of its replacement are pulled.
                properties:
                  drains:
                    description: |-
                      Drains applies to evictions from a node that is being drained, for example by kubectl drain,
                      Karpenter or a managed upgrade. With WhenAtRisk, Pace denies the eviction of a Ready pod if the
                      quota is short, the registry fails or the image is missing, until another node has the pod's
                      images. With Always, Pace also does so when nothing is short. Defaults to Never, because a hold
                      delays the drain. The annotation pullpace.dev/pull-first=Never exempts a workload or a node. No
                      annotation turns this setting on.
                    enum:
                    - Never
                    - WhenAtRisk
                    - Always
                    type: string
                  maxDrainHold:
                    description: |-
                      MaxDrainHold is the longest time that Pace delays the drain of one node, counted from the first
                      eviction that it denies there. Evictions then pass, even if the replacements cannot pull.
                      Defaults to 10m, which is within the time that managed upgrades allow for a node.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: pullFirst.maxDrainHold must be between 10s and 168h
                      rule: duration(self) >= duration('10s') && duration(self) <=
                        duration('168h')
                  only:
                    description: |-
                      Only turns off everything but pulling first. No new pod or node waits for quota, no workload is
                      edited, and nothing is packed. The fields deleteFirst, placement, nodes and
                      rollouts of the policy are then ignored, and pullFirst.rollouts defaults to Always.
                    type: boolean
                  operators:
                    description: Operators extends pullFirst.rollouts to StatefulSets
                      with updateStrategy OnDelete.
                    properties:
                      serviceAccounts:
                        description: |-
                          ServiceAccounts are those of the operators. Pace holds their deletion or eviction of a Ready pod
                          that has an outdated revision. Name only operators that retry, and that leave the pod in service
                          until it is deleted.
                        items:
                          description: ServiceAccountReference names a ServiceAccount.
                          properties:
                            name:
                              description: Name is the name of the ServiceAccount.
                              maxLength: 253
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                              type: string
                            namespace:
                              description: Namespace is the namespace of the ServiceAccount.
                              maxLength: 63
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                          required:
                          - name
                          - namespace
                          type: object
                        maxItems: 256
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  rollouts:
                    description: |-
                      Rollouts applies to rollouts that delete a pod before they start its replacement: those of
                      StatefulSets, of DaemonSets, and of Deployments with strategy Recreate, with maxSurge 0, or whose
                      maxUnavailable lets all pods go. With Always, Pace holds the deletion until the replacement's
                      node has pulled the images. With WhenAtRisk, Pace pre-pulls only if the quota is short, or if a
                      probe shows that the registry fails or the image is missing. Defaults to Never. `kubectl pace
                      install` and the Helm chart create their policy with Always. The annotation
                      pullpace.dev/pull-first on a workload overrides this field.
                    enum:
                    - Never
                    - WhenAtRisk
                    - Always
                    type: string
                type: object
              rollouts:
                description: |-
                  Rollouts configures how Pace acts on Argo Rollouts, apart from answering the queries of their
                  analysis steps.
                properties:
                  abortBadImage:
                    description: |-
                      AbortBadImage aborts a Rollout if one of its images is proven bad, or if all its new pods have failed to pull for a
                      whole pauseOn.window without being throttled. It does so even if the Rollout has no analysis, or if Argo ignores the
                      analysis, as with Istio's subset routing. AbortBadImage requires Enforce mode and the role in
                      manifests/integrations/argo-rollouts.
                    type: boolean
                type: object
              waves:
                description: |-
                  Waves limits how many nodes pull a workload's images at the same time. The annotations
                  pullpace.dev/wave-size and pullpace.dev/canary on a workload narrow that for its rollouts.
                properties:
                  by:
                    description: 'By is the unit that waves.size counts: Node, Zone
                      or Egress (egress groups). Defaults to Node.'
                    enum:
                    - Node
                    - Zone
                    - Egress
                    type: string
                  canary:
                    description: |-
                      Canary is the number of pods of a revision that must have pulled their images before the other
                      pods start.
                    format: int32
                    minimum: 0
                    type: integer
                  size:
                    description: |-
                      Size is the number of nodes, zones or egress groups that pull at the same time. With 0, only the
                      registry's rate limit applies.
                    format: int32
                    minimum: 0
                    type: integer
                type: object
              weights:
                description: |-
                  Weights sets the relative share of the quota that each namespace gets when pods in several
                  namespaces are waiting. The default weight is 1.
                items:
                  description: |-
                    NamespaceWeight is the relative share of the quota that a namespace gets when several are
                    waiting.
                  properties:
                    namespace:
                      description: Namespace is the name of the namespace.
                      minLength: 1
                      type: string
                    weight:
                      description: Weight is the namespace's share of the quota, relative
                        to the other waiting namespaces.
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
            description: PacePolicyStatus is the observed state of a PacePolicy.
            properties:
              autoscalerNamespace:
                description: AutoscalerNamespace is the namespace in which Pace has
                  found the status of cluster-autoscaler.
                type: string
              conditions:
                description: |-
                  Conditions are Ready, Applies, GateActive and NoneSlipped. NodesHeld is added if the policy taints new nodes. Overlapped is
                  added if an older policy applies to some of its pods. PacingWithheld is added if the policy asks for pacing in an
                  installation without it.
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
                  GateAskedAt is when Pace last created a dry-run pod to check that the admission webhook adds the
                  scheduling gate.
                format: date-time
                type: string
              held:
                description: Held is the number of pods that this policy is holding.
                format: int32
                type: integer
              newestSlipped:
                description: NewestSlipped lists the newest pods that bypassed the
                  admission webhook, as namespace/name.
                items:
                  type: string
                maxItems: 5
                type: array
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              shadow:
                description: |-
                  Shadow reports what the policy would have done while it was in Shadow mode. The report is kept
                  when the mode changes.
                properties:
                  evicted:
                    description: Evicted is the number of pods that would have been
                      evicted while they waited for a registry.
                    format: int64
                    type: integer
                  heldForNothing:
                    description: |-
                      HeldForNothing is the number of pods that would have been held unnecessarily, because their
                      images were already on the node or their pulls used no quota.
                    format: int64
                    type: integer
                  holds:
                    description: |-
                      Holds lists up to ten groups of pods that would be held now, in the order in which they would
                      start.
                    items:
                      description: ShadowHold describes the pods of one workload that
                        would be held now for the same reason.
                      properties:
                        expected:
                          description: Expected is when the last of the pods would
                            start, if known.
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
                          description: Message is a human-readable explanation of
                            the reason.
                          type: string
                        pods:
                          description: Pods is the number of pods that would be held.
                          format: int64
                          type: integer
                        reason:
                          description: Reason is the machine-readable reason why the
                            pods would be held.
                          type: string
                        since:
                          description: Since is when the oldest of the pods was created.
                          format: date-time
                          type: string
                        workload:
                          description: Workload identifies the workload as Kind/namespace/name.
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
                    description: |-
                      Hours breaks down the Shadow mode results by hour, for at most one day. Hours without activity
                      are omitted.
                    items:
                      description: ShadowHour has the counts of one hour.
                      properties:
                        evicted:
                          description: Evicted is the number of pods that would have
                            been evicted while they waited for a registry.
                          format: int64
                          type: integer
                        heldForNothing:
                          description: |-
                            HeldForNothing is the number of pods that would have been held unnecessarily, because their
                            images were already on the node or their pulls used no quota.
                          format: int64
                          type: integer
                        longestSeconds:
                          description: LongestSeconds is the longest time that a pod
                            would have been held.
                          format: int64
                          type: integer
                        longestWorkload:
                          description: LongestWorkload is the workload whose pod would
                            have been held longest, as Kind/namespace/name.
                          type: string
                        paged:
                          description: |-
                            Paged is the number of pods that would have been held for 15 minutes, long enough to fire the
                            common KubePodNotReady alert.
                          format: int64
                          type: integer
                        pods:
                          description: |-
                            Pods is the number of pods that would have been held. A pod counts if Pace would not have
                            released it in the first scheduling cycle after its creation.
                          format: int64
                          type: integer
                        rollouts:
                          description: Rollouts is the number of workload revisions
                            that would have had held pods.
                          format: int64
                          type: integer
                        saved:
                          description: |-
                            Saved is the number of throttled pulls that Pace would have prevented, because their pods would
                            still have been held.
                          format: int64
                          type: integer
                        start:
                          description: Start is when the hour began.
                          format: date-time
                          type: string
                        throttled:
                          description: Throttled is the number of pulls by this policy's
                            pods that were throttled (429).
                          format: int64
                          type: integer
                      required:
                      - start
                      type: object
                    maxItems: 25
                    type: array
                  longestSeconds:
                    description: LongestSeconds is the longest time that a pod would
                      have been held.
                    format: int64
                    type: integer
                  longestWorkload:
                    description: LongestWorkload is the workload whose pod would have
                      been held longest, as Kind/namespace/name.
                    type: string
                  paged:
                    description: |-
                      Paged is the number of pods that would have been held for 15 minutes, long enough to fire the
                      common KubePodNotReady alert.
                    format: int64
                    type: integer
                  pods:
                    description: |-
                      Pods is the number of pods that would have been held. A pod counts if Pace would not have
                      released it in the first scheduling cycle after its creation.
                    format: int64
                    type: integer
                  rollouts:
                    description: Rollouts is the number of workload revisions that
                      would have had held pods.
                    format: int64
                    type: integer
                  saved:
                    description: |-
                      Saved is the number of throttled pulls that Pace would have prevented, because their pods would
                      still have been held.
                    format: int64
                    type: integer
                  since:
                    description: Since is when Pace began to collect the Shadow mode
                      results.
                    format: date-time
                    type: string
                  throttled:
                    description: Throttled is the number of pulls by this policy's
                      pods that were throttled (429).
                    format: int64
                    type: integer
                  workloads:
                    description: Workloads lists the workloads with the most pods
                      that would have been held, in descending order.
                    items:
                      description: ShadowWorkload counts the pods of a workload that
                        would have been held.
                      properties:
                        pods:
                          description: Pods is the number of the workload's pods that
                            would have been held.
                          format: int64
                          type: integer
                        workload:
                          description: Workload identifies the workload as Kind/namespace/name.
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
                  Slipped is the number of existing pods that match the policy but bypassed the admission webhook.
                  These pods started without being paced.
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
