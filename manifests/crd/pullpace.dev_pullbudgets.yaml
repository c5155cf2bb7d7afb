---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: pullbudgets.pullpace.dev
spec:
  group: pullpace.dev
  names:
    categories:
    - pace
    kind: PullBudget
    listKind: PullBudgetList
    plural: pullbudgets
    shortNames:
    - pb
    singular: pullbudget
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.registry
      name: Registry
      type: string
    - jsonPath: .status.accounts[0].limit
      name: Limit
      type: integer
    - jsonPath: .status.accounts[0].remaining
      name: Left
      type: integer
    - jsonPath: .status.accounts[0].reserved
      name: Reserved
      type: integer
    - jsonPath: .status.accounts[0].grade
      name: Grade
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.accounts[0].sentAt
      name: Read
      type: date
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PullBudget describes one rate limit of a registry, and the pulls that count against it. A
          registry applies its rate limit to a user or to an egress IP. By default, Pace probes the
          registry for the rate limit and the remaining quota.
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
            description: |-
              PullBudgetSpec selects the pulls that count against a rate limit, and configures how Pace
              determines that limit.
            properties:
              breaker:
                description: |-
                  Breaker configures the circuit breaker, which holds all pods that use this quota after a 429 or when many pulls fail.
                  Pace retries with one pod at a time.
                properties:
                  base:
                    description: |-
                      Base is the upper limit of the first back-off, whose length is random. The limit doubles after
                      each failed trial pod. Defaults to 30s.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: breaker.base must be a duration above zero, such as
                        30s
                      rule: duration(self) > duration('0s')
                  failurePercent:
                    description: |-
                      FailurePercent is the percentage of pulls that must fail to open the circuit breaker. Defaults
                      to 20. At 20 or more, 5xx errors and timeouts must also outnumber the served pulls by five.
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                  max:
                    description: |-
                      Max is the longest back-off before Pace releases a trial pod. Retry-After or an exhausted quota
                      can keep the circuit breaker open for longer. Defaults to 30m.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: breaker.max must be a duration above zero, such as
                        30m
                      rule: duration(self) > duration('0s')
                type: object
                x-kubernetes-validations:
                - message: breaker.base must not be above breaker.max
                  rule: '!has(self.base) || !has(self.max) || duration(self.base)
                    <= duration(self.max)'
              credentials:
                description: Credentials are the credentials with which Pace probes
                  the rate limit of an authenticated user.
                properties:
                  secretName:
                    description: SecretName is the name of a Secret in pullpace-system.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                required:
                - secretName
                type: object
              egress:
                description: Egress restricts the PullBudget to nodes that share an
                  egress IP.
                properties:
                  name:
                    description: |-
                      Name is the display name of this egress group (the nodes that share an egress IP). Defaults to
                      the name of the PullBudget.
                    maxLength: 63
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                  nodeSelector:
                    description: NodeSelector selects the nodes that share the egress
                      IP.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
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
                  perNode:
                    description: PerNode is true if each node has its own egress IP.
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: perNode and name cannot be combined, because perNode makes
                    each node its own group
                  rule: '!(has(self.perNode) && self.perNode) || !has(self.name)'
              identity:
                default: Anonymous
                description: |-
                  Identity is how nodes authenticate to the registry: Anonymous, Credentials (a pull secret) or
                  NodeCredentials (a credential provider on the node). Defaults to Anonymous.
                enum:
                - Anonymous
                - Credentials
                - NodeCredentials
                type: string
              limit:
                description: |-
                  Limit configures how Pace determines the rate limit. By default, Pace reads it from the
                  registry's response headers.
                properties:
                  burst:
                    description: |-
                      Burst is the size of the token bucket that limit.rate refills: the most pulls or requests that
                      the registry allows at once.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  counts:
                    description: |-
                      Counts is the unit of pulls, rate and burst: Pulls or Requests. With Pulls, the default, an image pull counts once.
                      With Requests, Pace counts the HTTP requests of each pull, and those of each start with imagePullPolicy Always, even
                      on a node that has the image.
                    enum:
                    - Pulls
                    - Requests
                    type: string
                  learn:
                    description: |-
                      Learn lets Pace infer a rate limit from successful and failed pulls, if the registry reports no
                      limit. Learn also enables image-aware placement while the registry is down, or has lost an image.
                      Defaults to true.
                    type: boolean
                  maxInFlight:
                    description: |-
                      MaxInFlight is the maximum number of concurrent pulls from the registry, across all workloads,
                      new nodes and pre-pulls. MaxInFlight overrides any limit that Pace has measured, and applies in
                      addition to the registry's rate limit.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  pulls:
                    description: Pulls is the number of pulls or requests that the
                      registry allows in any window.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  rate:
                    description: |-
                      Rate is the rate at which the registry allows pulls or requests, such as "7/s", "600/m" or
                      "100/6h". A plain number is a rate per second.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: limit.rate must be above zero, such as 7/s, 600/m or
                        100/6h; 7 alone means 7/s
                      rule: string(self).matches('(?i)^(0*[1-9][0-9]*([.][0-9]+)?|0?[.]0*[1-9][0-9]*)
                        ?/ ?([1-9][0-9]{0,5})?(s|m|h|d|sec|min|hour|day)$') || isQuantity(string(self))
                        && quantity(string(self)).isGreaterThan(quantity('0'))
                  source:
                    default: Observed
                    description: |-
                      Source is Observed if the registry reports its rate limit, or Fixed if the rate limit is
                      declared here.
                    enum:
                    - Observed
                    - Fixed
                    type: string
                  window:
                    description: Window is the period to which the limit in the pulls
                      field applies, such as 6h.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: limit.window must be a duration above zero, such as
                        6h
                      rule: duration(self) > duration('0s')
                type: object
                x-kubernetes-validations:
                - message: 'limit.counts is only for limit.source Fixed: Pace finds
                    out what an observed limit counts'
                  rule: (has(self.source) && self.source == 'Fixed') || !has(self.counts)
                - message: limit.source Fixed needs either pulls and window, or rate
                    and burst
                  rule: '!has(self.source) || self.source != ''Fixed'' || (has(self.pulls)
                    && has(self.window) && !has(self.rate) && !has(self.burst)) ||
                    (has(self.rate) && has(self.burst) && !has(self.pulls) && !has(self.window))'
                - message: 'pulls, window, rate and burst are only for limit.source
                    Fixed: an observed limit is read from the registry'
                  rule: (has(self.source) && self.source == 'Fixed') || !(has(self.pulls)
                    || has(self.window) || has(self.rate) || has(self.burst))
              match:
                description: |-
                  Match restricts the PullBudget to some pods. Without match, this is the registry's default
                  PullBudget for anonymous pulls. If two PullBudgets match a pod, the more specific PullBudget
                  applies.
                properties:
                  namespaceSelector:
                    description: NamespaceSelector matches pods in namespaces with
                      these labels.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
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
                  nodeSelector:
                    description: NodeSelector matches pulls by nodes with these labels.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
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
                  pullSecretNames:
                    description: PullSecretNames matches pods that list one of these
                      Secrets in imagePullSecrets.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  serviceAccounts:
                    description: ServiceAccounts matches pods that run as one of these
                      ServiceAccounts.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
              mirrors:
                description: |-
                  Mirrors lists the hosts that nodes try before the registry, as in containerd's hosts.toml. Pulls that a mirror serves
                  use no quota. If the mirror is not listed, Pace can mistake those pulls for pulls with other credentials. Pace assumes
                  that a listed mirror serves every image that some node already has, until more than a few pulls of such images are
                  charged or throttled.
                items:
                  maxLength: 253
                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              peers:
                description: |-
                  Peers states whether nodes share this registry's images peer-to-peer: Auto, Always or Never.
                  Auto detects the registries that Spegel mirrors, and assumes that the embedded mirror of k3s and
                  RKE2 serves only Docker Hub. If nodes share images and quota is low, one node pulls a new image
                  first, and the other nodes fetch it from that node. Defaults to Auto.
                enum:
                - Auto
                - Always
                - Never
                type: string
              probe:
                description: Probe configures how Pace probes the registry for the
                  remaining quota.
                properties:
                  caBundle:
                    description: CABundle contains additional trusted CA certificates
                      in PEM format.
                    maxLength: 65536
                    type: string
                  endpoint:
                    description: |-
                      Endpoint is a URL to probe instead of the registry's host. Pace sends no credentials to this
                      URL.
                    maxLength: 300
                    pattern: ^https://[^/@?#]+$
                    type: string
                  interval:
                    description: |-
                      Interval is the time between probes while pods are held. Defaults to 20s, or less if the rate
                      limit's window is only minutes long.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: probe.interval must be a duration of at least 1s
                      rule: duration(self) >= duration('1s')
                  repository:
                    description: |-
                      Repository is the image whose manifest Pace requests, with or without a tag. Defaults to
                      ratelimitpreview/test on docker.io, and to the image of a held pod on other registries.
                    maxLength: 255
                    type: string
                  tokenRealmHosts:
                    description: |-
                      TokenRealmHosts lists additional hosts to which Pace may send the credentials to obtain a token.
                      The registry's own host is always allowed.
                    items:
                      maxLength: 253
                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                type: object
              registry:
                description: |-
                  Registry is the registry's host, as written in image references. docker.io, index.docker.io and
                  registry-1.docker.io are equivalent.
                maxLength: 253
                minLength: 1
                pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$
                type: string
              reserve:
                description: |-
                  Reserve sets aside quota for urgent work. Low-priority pods (classes batch, pre-pull and ci)
                  cannot use the reserved quota. By default, nothing is reserved.
                properties:
                  percent:
                    description: |-
                      Percent sets the size of the reserve, which is three times this percentage of the rate limit, rounded down. For
                      example, a value of 5 reserves 15 of 100 pulls. Defaults to 0.
                    format: int32
                    maximum: 30
                    minimum: 0
                    type: integer
                  rollback:
                    description: |-
                      Rollback is Auto or None. With Auto, low-priority pods also leave enough quota to roll back all rollouts in progress.
                      Defaults to None.
                    enum:
                    - Auto
                    - None
                    type: string
                type: object
              share:
                description: Share limits how much this cluster uses of a quota that
                  it shares with other clusters.
                properties:
                  fractionOfRemaining:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      FractionOfRemaining is the fraction of the remaining quota that this cluster may use after each probe, such as "0.1".
                      If limit.source is Fixed, the cluster may use this fraction of the declared limit in any window. If k clusters share
                      the quota, set fractionOfRemaining to 1/(2k+2) and guard to k-1 in each cluster. Defaults to 1.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: share.fractionOfRemaining must be above 0 and at most
                        1
                      rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                        && !quantity(string(self)).isGreaterThan(quantity('1'))
                  guard:
                    description: Guard is the number of pulls that this cluster always
                      leaves unused. Defaults to 0.
                    format: int64
                    minimum: 0
                    type: integer
                  maxPerWindow:
                    description: |-
                      MaxPerWindow is the most quota that this cluster uses in one window, or 0 for no maximum. If the
                      maxPerWindow values of all clusters add up to the registry's rate limit, their combined pulls
                      never exceed that limit.
                    format: int64
                    minimum: 0
                    type: integer
                type: object
              upstreamOf:
                description: |-
                  UpstreamOf lists hosts that fetch missing images from this registry, such as a pull-through
                  cache. The pulls that these hosts send to the registry count against this rate limit.
                items:
                  maxLength: 253
                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
            required:
            - registry
            type: object
            x-kubernetes-validations:
            - message: identity Credentials needs spec.credentials.secretName, a Secret
                in pullpace-system that Pace reads the limit with; or declare limit.source
                Fixed
              rule: self.identity != 'Credentials' || has(self.credentials) || (has(self.limit)
                && self.limit.source == 'Fixed')
            - message: spec.credentials is only for identity Credentials
              rule: '!has(self.credentials) || self.identity == ''Credentials'''
            - message: 'an endpoint override carries no credentials: remove spec.probe.endpoint
                or spec.credentials'
              rule: '!has(self.credentials) || !has(self.probe) || !has(self.probe.endpoint)'
          status:
            description: PullBudgetStatus is the observed state of a PullBudget.
            properties:
              accounts:
                description: |-
                  Accounts lists the accounts of this PullBudget. An account is the user or egress IP to which the
                  registry applies a rate limit. A PullBudget has one account, or one for each group of nodes that
                  share an egress IP.
                items:
                  description: |-
                    AccountStatus is the observed state of one account: the user or egress IP to which a registry
                    applies a rate limit.
                  properties:
                    account:
                      description: Account is the name of the account, as host/identity
                        or host/identity@egress.
                      type: string
                    available:
                      description: Available is the quota that pods of each priority
                        class can use now.
                      items:
                        description: ClassUnits is the quota that one class can use.
                        properties:
                          class:
                            description: Class is the name of the class.
                            type: string
                          units:
                            description: Units is the quota that pods of this class
                              can use.
                            format: int64
                            type: integer
                        required:
                        - class
                        - units
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - class
                      x-kubernetes-list-type: map
                    breaker:
                      description: Breaker is the state of the account's circuit breaker.
                      properties:
                        cause:
                          description: Cause says which failures opened the circuit
                            breaker.
                          type: string
                        kept:
                          description: |-
                            Kept is the circuit breaker's internal state, which the controller restores after a restart or a change of leader. It
                            is absent if no pull has failed.
                          properties:
                            class:
                              description: Class is the class of the failures that
                                opened the circuit breaker.
                              type: string
                            failed:
                              description: Failed is the number of consecutive trial
                                pulls that failed.
                              format: int32
                              type: integer
                            failedPods:
                              description: |-
                                FailedPods is the number of pods whose pulls failed, if the failure rate opened the circuit
                                breaker.
                              format: int32
                              type: integer
                            head:
                              description: |-
                                Head is true if a failed probe (a HEAD request), rather than a failed pull, opened the circuit
                                breaker.
                              type: boolean
                            kind:
                              description: Kind is the kind of rate limit that was
                                exceeded, if the class is Throttled.
                              type: string
                            opened:
                              description: Opened is the number of times that the
                                circuit breaker has opened.
                              format: int32
                              type: integer
                            passed:
                              description: Passed is the number of consecutive successful
                                pulls since the circuit breaker opened.
                              format: int32
                              type: integer
                            pods:
                              description: Pods is the number of pods over which the
                                failure rate was measured.
                              format: int32
                              type: integer
                            since:
                              description: Since is when the circuit breaker entered
                                this state.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                              type: string
                            state:
                              description: State is "ok" (closed), "paused" (open)
                                or "trying one" (half-open).
                              type: string
                            until:
                              description: Until is the earliest time at which Pace
                                releases one pod as a trial.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                              type: string
                          required:
                          - state
                          type: object
                        state:
                          description: State is "ok" (closed), "paused" (open) or
                            "trying one" (half-open).
                          type: string
                        until:
                          description: Until is the earliest time at which Pace releases
                            one pod as a trial.
                          format: date-time
                          type: string
                      required:
                      - state
                      type: object
                    chargePerPull:
                      description: ChargePerPull is the measured quota usage of a
                        pull.
                      items:
                        description: |-
                          ChargePerPull is the measured quota usage of pulls that use one host and request a given number
                          of manifests.
                        properties:
                          batches:
                            description: Batches is the number of measurements that
                              confirmed this quota usage.
                            format: int32
                            type: integer
                          host:
                            description: |-
                              Host is the host in the image references: either the registry itself or a cache listed in
                              spec.upstreamOf.
                            type: string
                          manifests:
                            description: Manifests is the number of manifests requested
                              by each pull that this entry measures.
                            format: int32
                            type: integer
                          mean:
                            description: Mean is the average quota that a pull used.
                            type: string
                          most:
                            description: Most is the highest quota usage per pull
                              that Pace measured in any batch of pulls.
                            format: int64
                            type: integer
                          samples:
                            description: Samples is the number of pulls from which
                              the mean was calculated.
                            format: int32
                            type: integer
                          shared:
                            description: Shared is true if this entry measures pulls
                              that a peer should have served.
                            type: boolean
                        required:
                        - manifests
                        - mean
                        - samples
                        type: object
                      type: array
                    counts:
                      description: |-
                        Counts is Requests if the limit and all amounts of quota in this status are HTTP requests. The
                        field is absent if they are pulls.
                      enum:
                      - Pulls
                      - Requests
                      type: string
                    day:
                      description: Day breaks down the quota usage of the last 24
                        hours.
                      properties:
                        end:
                          description: End is when the current hour ends.
                          format: date-time
                          type: string
                        others:
                          description: Others is the quota that clients outside this
                            cluster used in each hour.
                          items:
                            format: int64
                            type: integer
                          maxItems: 24
                          type: array
                        usedBy:
                          description: |-
                            UsedBy lists the ten workloads in this cluster that used the most quota. The entry without a
                            name is the sum of all other workloads.
                          items:
                            description: DayUse is the quota that one workload used
                              in the last 24 hours.
                            properties:
                              again:
                                description: |-
                                  Again is, for each hour, how much of the workload's quota usage was for images that the node
                                  already had.
                                items:
                                  format: int64
                                  type: integer
                                maxItems: 24
                                type: array
                              hours:
                                description: Hours is the quota that the workload's
                                  pulls used in each hour.
                                items:
                                  format: int64
                                  type: integer
                                maxItems: 24
                                type: array
                              workload:
                                description: Workload identifies the workload as Kind/namespace/name.
                                maxLength: 600
                                type: string
                            required:
                            - hours
                            type: object
                          maxItems: 11
                          type: array
                      required:
                      - end
                      type: object
                    demand:
                      description: Demand is the most quota that the pulls of all
                        held pods can use.
                      format: int64
                      type: integer
                    doubt:
                      description: |-
                        Doubt explains why probes may be measuring a different account from the one that pulls use. Source means that the
                        registry reports an IP address although credentials are configured. Unseen means that pulls do not reduce the reported
                        quota.
                      type: string
                    flow:
                      description: Flow compares the demand for pulls with the quota
                        that the registry supplies.
                      properties:
                        askedPerHour:
                          description: AskedPerHour is the quota that pods needed
                            per hour.
                          type: string
                        givenPerHour:
                          description: GivenPerHour is the quota that the registry
                            supplied per hour.
                          type: string
                        hopelessSince:
                          description: |-
                            HopelessSince is when demand began to exceed supply by so much that holding pods cannot help.
                            While this field is set, Pace holds no pods for this account.
                          format: date-time
                          type: string
                        over:
                          description: Over is the length of the period in which askedPerHour
                            and givenPerHour were measured.
                          maxLength: 40
                          type: string
                          x-kubernetes-validations:
                          - message: over must be a duration
                            rule: duration(self) >= duration('0s')
                      type: object
                    forecast:
                      description: Forecast is when Pace expects to have enough quota
                        for all held pods.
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
                    foreignMargin:
                      description: ForeignMargin is the quota that Pace leaves for
                        clients outside this cluster.
                      format: int64
                      type: integer
                    foreignPerHour:
                      description: ForeignPerHour is the quota that clients outside
                        this cluster use per hour.
                      type: string
                    foreignTaken:
                      description: ForeignTaken is the quota that clients outside
                        this cluster had used at the last probe.
                      format: int64
                      type: integer
                    grade:
                      description: |-
                        Grade says how reliable the last probe result is: OK, Never (the registry reports no rate
                        limit), Lost (the registry stopped reporting its limit), Stale (the registry does not respond)
                        or Mismatch (see the doubt field). Grade is empty before the first probe.
                      type: string
                    headWhenEmpty:
                      description: |-
                        HeadWhenEmpty is how the registry answered a HEAD request while no quota remained: Allow or
                        Deny. With Deny, pods with imagePullPolicy Always are held while the quota is exhausted, even if
                        nodes have their image. The field is absent until Pace has seen the quota exhausted.
                      type: string
                    headroom:
                      description: |-
                        Headroom is the quota that new pods can use without being gated, while the account is far from its rate limit. At
                        zero, every new pod is gated.
                      format: int64
                      type: integer
                    held:
                      description: Held is the number of pods that are waiting for
                        this account's quota.
                      format: int32
                      type: integer
                    inFlight:
                      description: InFlight is the number of pulls that are running
                        or about to start.
                      format: int32
                      type: integer
                    learned:
                      description: |-
                        Learned is the limit that Pace has measured for a registry that reports no rate limit. The field
                        is absent while the registry keeps up with demand.
                      properties:
                        busyPullDuration:
                          description: BusyPullDuration is how long a pull took under
                            load.
                          type: string
                        bytesPerSecond:
                          description: BytesPerSecond is the highest rate at which
                            a slow registry served all nodes together.
                          format: int64
                          type: integer
                        calmPullDuration:
                          description: CalmPullDuration is how long a pull of the
                            same image took with little load.
                          type: string
                        failedPulls:
                          description: |-
                            FailedPulls is the number of pulls that have failed on their first attempt since the registry
                            first showed strain.
                          format: int32
                          type: integer
                        interval:
                          description: Interval is the minimum time between two pulls,
                            if even one pull at a time is too much for the registry.
                          type: string
                        last:
                          description: |-
                            Last is when Pace last saw the registry throttle, fail or slow down. The measured limit expires
                            seven days after this time. It expires after 15 minutes if slowness is only suspected, and after 10 if the strain is Recovering.
                          format: date-time
                          type: string
                        maxInFlight:
                          description: MaxInFlight is the maximum number of concurrent
                            pulls. If it is absent, Pace only uses image-aware placement.
                          format: int32
                          type: integer
                        onlyFor:
                          description: |-
                            OnlyFor names a namespace if only this namespace's pulls were slow, or if the registry throttled
                            only pulls that used this namespace's pull secrets. The measured limit then applies only to such
                            pods.
                          type: string
                        servedPerMinute:
                          description: ServedPerMinute is the highest number of pulls
                            that the registry served in one minute.
                          format: int32
                          type: integer
                        since:
                          description: Since is when Pace first saw the registry throttle,
                            fail or slow down (see strain).
                          format: date-time
                          type: string
                        strain:
                          description: |-
                            Strain is the symptom that revealed the limit: Throttled (429), Overloaded (some pulls fail with
                            5xx or time out), Slow (pulls take much longer under load) or Recovering (the registry was
                            recently down).
                          maxLength: 32
                          type: string
                      required:
                      - last
                      - since
                      - strain
                      type: object
                    limit:
                      description: 'Limit is the registry''s rate limit: the quota
                        for one window.'
                      format: int64
                      type: integer
                    open:
                      description: |-
                        Open is how much of the quota in the reserved and ungatedDemand fields is for pulls that have
                        not finished.
                      format: int64
                      type: integer
                    opened:
                      description: |-
                        Opened is true if Pace has failed open, because the registry stopped reporting its rate limit at
                        least one window ago. Pace then releases pods one at a time, at the last known rate.
                      type: boolean
                    peers:
                      description: |-
                        Peers is true if nodes share images peer-to-peer, so that each image is pulled from the registry
                        only once.
                      type: boolean
                    probesChargedSince:
                      description: |-
                        ProbesChargedSince is when Pace detected that the registry counts HEAD requests against the quota. Pace has not probed
                        the registry since then.
                      format: date-time
                      type: string
                    remaining:
                      description: Remaining is the remaining quota that the last
                        probe reported.
                      format: int64
                      type: integer
                    remainingSince:
                      description: RemainingSince is when a probe first reported the
                        current value of the remaining field.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                      type: string
                    reserved:
                      description: |-
                        Reserved is the quota set aside for released pods whose pulls the registry's reported quota does
                        not include yet.
                      format: int64
                      type: integer
                    sentAt:
                      description: SentAt is when Pace sent the last probe.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                      type: string
                    source:
                      description: Source is the egress IP or user that the registry
                        saw in the last probe.
                      type: string
                    sources:
                      description: |-
                        Sources lists the egress IPs or users that the registry saw within a window, if there are
                        several. With several sources, the remaining field shows the lowest of their quotas. To track
                        each egress IP separately, create a PullBudget with spec.egress for its nodes.
                      items:
                        type: string
                      type: array
                    spent:
                      description: |-
                        Spent is the quota that this cluster used in the current rate limit window. It is set only if
                        Pace counts pulls itself instead of relying on probes.
                      items:
                        description: SpentBucket is the quota used in a short interval
                          that ended at End.
                        properties:
                          end:
                            description: End is when the interval ended.
                            format: date-time
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                            type: string
                          units:
                            description: Units is the quota that was used in the interval.
                            format: int64
                            type: integer
                        required:
                        - end
                        - units
                        type: object
                      maxItems: 64
                      type: array
                    startRate:
                      description: |-
                        StartRate is the limit that Pace has measured for pods with imagePullPolicy Always on nodes that
                        have their image. The field is absent unless the registry has throttled such pods.
                      properties:
                        burst:
                          description: Burst is the number of such starts that Pace
                            allows at once.
                          format: int32
                          type: integer
                        last:
                          description: Last is when the registry last throttled such
                            a start. The rate expires seven days later.
                          format: date-time
                          type: string
                        onlyFor:
                          description: |-
                            OnlyFor names a namespace if the registry throttled only starts that used this namespace's pull
                            secrets. The rate then applies only to such pods.
                          maxLength: 63
                          type: string
                        perMinute:
                          description: PerMinute is the number of such starts that
                            Pace allows in a minute.
                          format: int32
                          type: integer
                      required:
                      - burst
                      - last
                      - perMinute
                      type: object
                    ungatedDemand:
                      description: |-
                        UngatedDemand is the quota set aside for pods that were never held, and whose pulls the
                        registry's reported quota does not include yet.
                      format: int64
                      type: integer
                    unlimited:
                      description: Unlimited is true if Pace treats this account's
                        quota as unlimited, and so holds no pods for it.
                      type: boolean
                    unlisted:
                      description: |-
                        Unlisted lists images that nodes pulled in the last minute but do not report in their status
                        yet.
                      items:
                        description: PulledImage records when a node pulled an image.
                        properties:
                          image:
                            description: Image is the image reference.
                            type: string
                          node:
                            description: Node is the name of the node.
                            type: string
                          time:
                            description: Time is when the pull finished.
                            format: date-time
                            type: string
                        required:
                        - image
                        - node
                        - time
                        type: object
                      maxItems: 32
                      type: array
                    usedBy:
                      description: |-
                        UsedBy lists the workloads in this cluster that used the most quota in the current rate limit
                        window. The entry without a name is the sum of all other workloads.
                      items:
                        description: UseStatus is the quota that one workload used
                          in the window.
                        properties:
                          again:
                            description: Again is how much of the workload's quota
                              usage was for images that the node already had.
                            format: int64
                            type: integer
                          last:
                            description: Last is approximately when the workload last
                              used quota.
                            format: date-time
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                            type: string
                          units:
                            description: Units is the quota that the workload's pulls
                              used.
                            format: int64
                            type: integer
                          workload:
                            description: Workload identifies the workload as Kind/namespace/name.
                            maxLength: 600
                            type: string
                        required:
                        - last
                        - units
                        type: object
                      maxItems: 33
                      type: array
                    window:
                      description: Window is the period of the rate limit.
                      maxLength: 40
                      type: string
                      x-kubernetes-validations:
                      - message: window must be a duration
                        rule: duration(self) >= duration('0s')
                  required:
                  - account
                  - limit
                  - remaining
                  - reserved
                  - ungatedDemand
                  type: object
                maxItems: 5000
                type: array
                x-kubernetes-list-map-keys:
                - account
                x-kubernetes-list-type: map
              anonymousPullSecrets:
                description: |-
                  AnonymousPullSecrets lists pull secrets that contain no credentials for Docker Hub. Pace adds a secret when Docker Hub
                  throttles its pod as an anonymous client. Pace's automatic PullBudget for Docker Hub covers pods that have no pull
                  secrets, or only secrets from this list.
                items:
                  description: AnonymousPullSecret is a pull secret whose pods pull
                    from Docker Hub anonymously.
                  properties:
                    secret:
                      description: Secret identifies the Secret as namespace/name.
                      maxLength: 317
                      type: string
                    until:
                      description: Until is when this entry expires. Further throttling
                        extends it.
                      format: date-time
                      type: string
                  required:
                  - secret
                  - until
                  type: object
                maxItems: 256
                type: array
              atRisk:
                description: AtRisk lists the workloads whose pods would have to wait
                  for quota if one node were lost.
                properties:
                  workloads:
                    description: |-
                      Workloads is the number of workloads at risk. Pace counts at most 1000 such workloads in the
                      cluster.
                    format: int32
                    type: integer
                  worst:
                    description: Worst lists the workloads with the most pods that
                      would have to wait.
                    items:
                      description: WorkloadAtRisk is a workload whose pods would have
                        to wait for quota if a node were lost.
                      properties:
                        account:
                          description: Account is the account whose remaining quota
                            is too low.
                          type: string
                        expected:
                          description: Expected is when the account would have enough
                            quota if the node were lost now.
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
                        free:
                          description: Free is the account's remaining quota.
                          format: int64
                          type: integer
                        imageNodes:
                          description: ImageNodes is the number of nodes that have
                            all of the workload's images.
                          format: int32
                          type: integer
                        imageOn:
                          description: ImageOn lists the first three nodes that have
                            all of the workload's images.
                          items:
                            type: string
                          maxItems: 3
                          type: array
                        need:
                          description: Need is the quota needed to pull the images
                            onto other nodes.
                          format: int64
                          type: integer
                        node:
                          description: Node is the node whose loss would affect the
                            workload most.
                          type: string
                        pods:
                          description: Pods is the number of running pods.
                          format: int32
                          type: integer
                        revision:
                          description: Revision is the revision of the workload.
                          type: string
                        waiting:
                          description: Waiting is the number of pods that would have
                            to wait if the node were lost.
                          format: int32
                          type: integer
                        workload:
                          description: Workload identifies the workload as Kind/namespace/name.
                          maxLength: 600
                          type: string
                      required:
                      - account
                      - free
                      - imageNodes
                      - imageOn
                      - need
                      - node
                      - pods
                      - waiting
                      - workload
                      type: object
                    maxItems: 10
                    type: array
                required:
                - workloads
                - worst
                type: object
              bootTimes:
                description: BootTimes lists how long the nodes of each pool take
                  to boot. Only the PullBudget whose name sorts first has them.
                items:
                  description: BootTime is how long before their quota Pace asks for
                    the nodes of a pool.
                  properties:
                    pool:
                      description: Pool is the name of the NodePool or node group.
                      maxLength: 253
                      type: string
                    took:
                      description: Took is the shortest time from a request for nodes
                        until the first of them accepted pods.
                      type: string
                  required:
                  - pool
                  - took
                  type: object
                maxItems: 50
                type: array
              conditions:
                description: |-
                  Conditions are Ready, Reading, Flowing, OwnImageApart, Sufficient, PullSecretsPaced, NodesRequested
                  and Unused.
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
              crowded:
                description: Crowded lists the workloads that Pace concentrated on
                  fewer nodes to save a wait for pulls.
                properties:
                  workloads:
                    description: Workloads is the number of workloads that Pace concentrated
                      on fewer nodes.
                    format: int32
                    type: integer
                  worst:
                    description: Worst lists the workloads with the largest share
                      of their pods on one node.
                    items:
                      description: CrowdedWorkload is a workload that runs on fewer
                        nodes than it would without Pace.
                      properties:
                        blockedUntil:
                          description: BlockedUntil is ignored, and Pace does not
                            set it.
                          format: date-time
                          type: string
                        fullest:
                          description: Fullest is the largest number of the workload's
                            pods on one node.
                          format: int32
                          type: integer
                        nodes:
                          description: Nodes is the number of nodes that the pods
                            run on.
                          format: int32
                          type: integer
                        obstacle:
                          description: Obstacle is ignored, and Pace does not set
                            it.
                          type: string
                        pods:
                          description: Pods is the number of running pods.
                          format: int32
                          type: integer
                        protected:
                          description: Protected is ignored, and Pace does not set
                            it.
                          type: boolean
                        restsUntil:
                          description: RestsUntil is ignored, and Pace does not set
                            it.
                          format: date-time
                          type: string
                        spread:
                          description: Spread is the number of nodes that the scheduler
                            would have used.
                          format: int32
                          type: integer
                        stays:
                          description: Stays is always true, because Pace restarts
                            no running pod.
                          type: boolean
                        workload:
                          description: Workload identifies the workload as Kind/namespace/name.
                          maxLength: 600
                          type: string
                      required:
                      - fullest
                      - nodes
                      - pods
                      - spread
                      - workload
                      type: object
                    maxItems: 10
                    type: array
                required:
                - workloads
                - worst
                type: object
              evictions:
                description: Evictions records recent evictions by workload, so that
                  their limit survives a change of leader.
                items:
                  description: WorkloadEvictions records Pace's recent evictions in
                    one workload.
                  properties:
                    count:
                      description: Count is the number of pods whose eviction Pace
                        requested in the hour up to Last.
                      format: int32
                      type: integer
                    earlier:
                      description: Earlier tells when those requests were made. Without
                        it, all count until an hour after Last.
                      properties:
                        counts:
                          description: Counts lists the requests in each earlier period,
                            the latest period first.
                          items:
                            format: int32
                            type: integer
                          maxItems: 12
                          type: array
                      required:
                      - counts
                      type: object
                    last:
                      description: Last is the time of the latest request.
                      format: date-time
                      type: string
                    pods:
                      description: Pods is the size of the workload, which sets the
                        limit for Count.
                      format: int32
                      type: integer
                    rebalancing:
                      description: Rebalancing is ignored, and Pace does not set it.
                      properties:
                        avoid:
                          description: Avoid is ignored.
                          type: string
                        failures:
                          description: Failures is ignored.
                          format: int32
                          type: integer
                        node:
                          description: Node is ignored.
                          type: string
                        pairs:
                          description: Pairs is ignored.
                          format: int64
                          type: integer
                        pod:
                          description: Pod is ignored.
                          type: string
                        pods:
                          description: Pods is ignored.
                          format: int32
                          type: integer
                        revision:
                          description: Revision is ignored.
                          type: string
                      required:
                      - pairs
                      - pods
                      type: object
                    workload:
                      description: Workload identifies the workload as Kind/namespace/name.
                      maxLength: 600
                      type: string
                  required:
                  - count
                  - last
                  - pods
                  - workload
                  type: object
                maxItems: 2000
                type: array
              holds:
                description: |-
                  Holds says why the pods of each workload are held. Holds that concern no account are listed in
                  the PullBudget whose name sorts first.
                properties:
                  changedAt:
                    description: ChangedAt is when Entries last changed. A pod's condition
                      that is newer takes precedence.
                    format: date-time
                    type: string
                  entries:
                    description: |-
                      Entries has one entry for each of the first 100 held workloads, in the order of release. The
                      remaining workloads share one entry for each account and reason.
                    items:
                      description: HoldEntry describes pods that are held for the
                        same reason.
                      properties:
                        account:
                          description: Account is the account that the pods wait for,
                            if they wait for one.
                          type: string
                        expected:
                          description: Expected is when the last of the pods is expected
                            to start.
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
                          description: |-
                            Message explains the hold of a single workload with current figures. Errors that concern only
                            the workload are left to the conditions of its pods.
                          type: string
                        pods:
                          description: Pods is the number of held pods.
                          format: int32
                          type: integer
                        reason:
                          description: Reason is why the pods are held, such as WaitingForBudget.
                          maxLength: 64
                          type: string
                        unnamed:
                          description: Unnamed is the number of further workloads,
                            whose names do not fit in the status.
                          format: int32
                          type: integer
                        workloads:
                          description: Workloads identifies the pods' workloads as
                            Kind/namespace/name.
                          items:
                            type: string
                          type: array
                      required:
                      - pods
                      - reason
                      type: object
                    maxItems: 200
                    type: array
                required:
                - changedAt
                - entries
                type: object
              images:
                description: Images reports whether the images that run in this cluster
                  can still be pulled.
                properties:
                  checked:
                    description: Checked is the number of images that Pace has checked.
                    format: int32
                    type: integer
                  lost:
                    description: Lost lists the images that can no longer be pulled
                      and exist only on the disks of nodes.
                    items:
                      description: LostImage is an image that can no longer be pulled.
                      properties:
                        credentials:
                          description: |-
                            Credentials is empty if no pod can pull the image. Otherwise it identifies the credentials with
                            which the pull fails, as a comma-separated list of digests. `kubectl pace audit` names the
                            workloads that have them.
                          type: string
                        image:
                          description: Image is the image reference.
                          type: string
                        since:
                          description: Since is when Pace first saw that the image
                            cannot be pulled.
                          format: date-time
                          type: string
                        why:
                          description: |-
                            Why is the cause: Hidden for an image that was public and now needs credentials, or the class of
                            the failure, such as NotFound, Auth or OldImage.
                          type: string
                      required:
                      - image
                      - since
                      - why
                      type: object
                    maxItems: 100
                    type: array
                  running:
                    description: |-
                      Running is the number of images in use by running pods, by CronJobs and by workloads without
                      replicas.
                    format: int32
                    type: integer
                  unsure:
                    description: |-
                      Unsure lists the images for which Pace could not determine whether they can still be pulled, and
                      those that only nodes have.
                    items:
                      description: UnsureImage is an image for which the check was
                        inconclusive.
                      properties:
                        image:
                          description: Image is the image reference.
                          type: string
                        why:
                          description: Why explains why Pace could not determine whether
                            the image can be pulled.
                          type: string
                      required:
                      - image
                      - why
                      type: object
                    maxItems: 100
                    type: array
                required:
                - checked
                - lost
                - running
                type: object
              notEvicted:
                description: NotEvicted lists the workloads whose waiting pods Pace
                  does not replace, and why.
                properties:
                  workloads:
                    description: Workloads is the number of such workloads.
                    format: int32
                    type: integer
                  worst:
                    description: Worst lists the workloads with the most waiting pods.
                    items:
                      description: NotEvictedWorkload is a workload whose waiting
                        pods Pace does not replace.
                      properties:
                        blockedUntil:
                          description: BlockedUntil is when the obstacle ends, if
                            that is known.
                          format: date-time
                          type: string
                        obstacle:
                          description: Obstacle says why Pace does not evict the oldest
                            of them, such as Protected or LimitReached.
                          type: string
                        pods:
                          description: Pods is the number of waiting pods.
                          format: int32
                          type: integer
                        workload:
                          description: Workload identifies the workload as Kind/namespace/name.
                          maxLength: 600
                          type: string
                      required:
                      - obstacle
                      - pods
                      - workload
                      type: object
                    maxItems: 10
                    type: array
                required:
                - workloads
                - worst
                type: object
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              overrides:
                description: 'Overrides records the last ten manual actions: pause,
                  resume and expedite.'
                items:
                  description: OverrideRecord records a manual action.
                  properties:
                    action:
                      description: Action is released, paused or resumed.
                      type: string
                    at:
                      description: At is when the action was requested.
                      format: date-time
                      type: string
                    by:
                      description: By is the user who requested the action.
                      type: string
                    object:
                      description: Object is the object that the action applies to.
                      type: string
                    reason:
                      description: Reason is the reason that the user gave.
                      type: string
                  required:
                  - action
                  - at
                  - by
                  - object
                  - reason
                  type: object
                maxItems: 10
                type: array
              scaleUps:
                description: |-
                  ScaleUps lists the pools that grow while this PullBudget is short of pulls. A finished scale-up stays for an hour if
                  pods passed unguarded, and longer if the autoscaler ignored gated pods.
                items:
                  description: |-
                    ScaleUpStatus is the state of a pool that grows while pulls are short. A pool is the set of nodes
                    that pods with the same node selector, node affinity and tolerations can use.
                  properties:
                    account:
                      description: Account is an account that is short of pulls, and
                        that the pods use.
                      type: string
                    awaitedSince:
                      description: AwaitedSince is when pods began to wait for the
                        next node. A repeated request does not reset it.
                      format: date-time
                      type: string
                    deadline:
                      description: Deadline is when the state ends at the latest.
                      format: date-time
                      type: string
                    marked:
                      description: |-
                        Marked is how many of the waiting pods are marked as unschedulable, so that the autoscaler adds
                        nodes for them.
                      format: int32
                      type: integer
                    name:
                      description: |-
                        Name is the name of the pool's NodePool or node group, if that is known. Several pools can have
                        the same name.
                      maxLength: 253
                      type: string
                    pool:
                      description: Pool is Pace's identifier for the pool.
                      type: string
                    since:
                      description: Since is when the state began.
                      format: date-time
                      type: string
                    state:
                      description: |-
                        State is WaitingForQuota, NodesRequested, NodesComing, Unanswered, MarksIgnored, Unguarded or
                        Finished.
                      pattern: ^[A-Za-z]{1,64}$
                      type: string
                    timesIgnored:
                      description: TimesIgnored is how many times in a row the autoscaler
                        added no node for gated pods.
                      format: int32
                      type: integer
                    unguarded:
                      description: |-
                        Unguarded counts, by reason, the pods of this scale-up that asked for nodes without a scheduling
                        gate. Pace could not group them to save pulls.
                      items:
                        description: UnguardedPods counts the pods that passed a scale-up
                          unguarded for one reason.
                        properties:
                          pods:
                            description: Pods is the number of pods.
                            format: int32
                            type: integer
                          reason:
                            description: |-
                              Reason is NotOptedIn, ShadowMode, NeverHeld, NotPlaced, OnePodPerNode, Unpredictable, TurnedOff,
                              AutoscalerUnknown, NoNodeCame, AmongReplacements or ReleasedEarlier.
                            pattern: ^[A-Za-z]{1,64}$
                            type: string
                          workload:
                            description: Workload identifies one of their workloads
                              as Kind/namespace/name.
                            maxLength: 600
                            type: string
                        required:
                        - pods
                        - reason
                        type: object
                      maxItems: 16
                      type: array
                    waiting:
                      description: Waiting is the number of gated pods that wait for
                        a node.
                      format: int32
                      type: integer
                    workload:
                      description: Workload identifies one of the waiting workloads
                        as Kind/namespace/name.
                      maxLength: 600
                      type: string
                  required:
                  - account
                  - pool
                  - state
                  type: object
                maxItems: 100
                type: array
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
