---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.22.0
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
          PullBudget is for pulls that one registry counts together, by the login or the address that it
          sees. Pace reads the limit from the registry.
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
            description: PullBudgetSpec says which pulls count against the limit,
              and how Pace learns the limit.
            properties:
              breaker:
                description: |-
                  Breaker says when failing pulls pause the account: if many fail, and at the first 429. Pace
                  tries the account again by itself, one pod at a time.
                properties:
                  base:
                    description: Base is how long the first pause takes. Default 30s.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: breaker.base must be a duration above zero, such as
                        30s
                      rule: duration(self) > duration('0s')
                  failurePercent:
                    description: FailurePercent is how many percent of pulls must
                      fail to pause the account. Default 20.
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                  max:
                    description: Max is how long a pause takes at most. Default 30m.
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
                description: Credentials let Pace read the limit of a login.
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
                description: Egress restricts the budget to nodes that share a source
                  address.
                properties:
                  name:
                    description: 'Name is the name of the group, for people. Default:
                      the budget''s name.'
                    maxLength: 63
                    pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    type: string
                  nodeSelector:
                    description: NodeSelector selects the nodes of the group.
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
                    description: PerNode says that each node has its own address.
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: perNode makes a group of each node; a name is for a group
                    of several
                  rule: '!(has(self.perNode) && self.perNode) || !has(self.name)'
              identity:
                default: Anonymous
                description: Identity says what the registry sees when a node pulls.
                  Default Anonymous.
                enum:
                - Anonymous
                - Credentials
                - NodeCredentials
                type: string
              limit:
                description: Limit says how Pace learns the limit. By default the
                  registry reports it.
                properties:
                  burst:
                    description: Burst is how many unused pulls of Rate add up at
                      most.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  learn:
                    description: |-
                      Learn says whether Pace measures the limit of a registry that reports none, from the pulls that
                      it served and refused, and whether pods go to nodes that have their image while the registry
                      is down. Default true.
                    type: boolean
                  maxInFlight:
                    description: |-
                      MaxInFlight is how many pulls from the registry may run at once, over all workloads, new nodes
                      and pre-pulls. It takes the place of a measured bound, and applies beside a rate limit.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                  pulls:
                    description: |-
                      Pulls is how many pulls the registry allows in any Window. The pull of an image counts once,
                      however many manifests it has.
                    format: int64
                    maximum: 1000000000
                    minimum: 1
                    type: integer
                  rate:
                    description: |-
                      Rate is how many pulls the registry allows in a time, such as "7/s", "600/m" or "100/6h". A
                      number alone is in a second. The pull of an image counts once, however many manifests it has.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: limit.rate must be above zero, such as 7/s, 600/m or
                        100/6h; 7 alone is 7/s
                      rule: string(self).matches('(?i)^(0*[1-9][0-9]*([.][0-9]+)?|0?[.]0*[1-9][0-9]*)
                        ?/ ?([1-9][0-9]{0,5})?(s|m|h|d|sec|min|hour|day)$') || isQuantity(string(self))
                        && quantity(string(self)).isGreaterThan(quantity('0'))
                  source:
                    default: Observed
                    description: Source is Observed if the registry reports the limit,
                      or Fixed if it is declared here.
                    enum:
                    - Observed
                    - Fixed
                    type: string
                  window:
                    description: Window is the time for Pulls.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: limit.window must be a duration above zero, such as
                        6h
                      rule: duration(self) > duration('0s')
                type: object
                x-kubernetes-validations:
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
                  Match restricts the budget to some pods. Without any field the budget is the registry's
                  default, for anonymous pulls. If two budgets match, the more specific one counts.
                properties:
                  namespaceSelector:
                    description: NamespaceSelector matches pods of namespaces with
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
                    description: NodeSelector matches pulls to nodes with these labels.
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
                    description: PullSecretNames match pods that name one of these
                      Secrets in imagePullSecrets.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  serviceAccounts:
                    description: ServiceAccounts match pods that run as one of these.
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
                  Mirrors lists hosts that nodes ask before the registry, as in containerd's hosts.toml. Pulls
                  that a mirror answers do not show on the account, and Pace then does not take them for pulls
                  with another login. How much a mirror answers Pace learns from prices, also if the mirror is
                  not listed. If it cannot read the limit, as with a declared one, it relies on this list: an
                  image that one node has then costs the other nodes nothing, until more than a few of their
                  pulls are refused.
                items:
                  maxLength: 253
                  pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              peers:
                description: |-
                  Peers says whether nodes serve each other images of this registry. If they do and the limit
                  is short, one node pulls a new image first, and the others get it from there. Default Auto.
                enum:
                - Auto
                - Always
                - Never
                type: string
              probe:
                description: Probe says how Pace asks the registry.
                properties:
                  caBundle:
                    description: CABundle has further trusted certificates, as PEM.
                    maxLength: 65536
                    type: string
                  endpoint:
                    description: Endpoint is asked instead of the registry's host.
                      It gets no credentials.
                    maxLength: 300
                    pattern: ^https://[^/@?#]+$
                    type: string
                  interval:
                    description: |-
                      Interval is the time between readings while pods wait. Default 20s, less for windows of
                      minutes.
                    maxLength: 40
                    type: string
                    x-kubernetes-validations:
                    - message: probe.interval must be a duration of 1s at least
                      rule: duration(self) >= duration('1s')
                  repository:
                    description: |-
                      Repository is the image whose manifest Pace asks for, with or without a tag. Default:
                      ratelimitpreview/test on docker.io, and on other registries an image that waits.
                    maxLength: 255
                    type: string
                  tokenRealmHosts:
                    description: |-
                      TokenRealmHosts lists further hosts that may get the credentials, to fetch a token. The
                      registry's own host always may.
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
                  Registry is the host as in image references. docker.io, index.docker.io and
                  registry-1.docker.io are the same.
                maxLength: 253
                minLength: 1
                pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*(:[0-9]{1,5})?$
                type: string
              reserve:
                description: |-
                  Reserve is what batch, pre-pull and ci leave for more urgent work. By default they leave
                  nothing.
                properties:
                  percent:
                    description: |-
                      Percent is a share of the limit. Batch, pre-pull and ci leave three times as much, rounded
                      down. Example: at 5 they leave 15 of 100 pulls. Default 0.
                    format: int32
                    maximum: 30
                    minimum: 0
                    type: integer
                  rollback:
                    description: |-
                      Rollback is Auto or None. With Auto batch, pre-pull and ci also leave what a rollback of all
                      live rollouts would pull now. Default None.
                    enum:
                    - Auto
                    - None
                    type: string
                type: object
              share:
                description: Share is for accounts that other clusters use too.
                properties:
                  fractionOfRemaining:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      FractionOfRemaining is the share of the remaining pulls that this cluster may use after a
                      reading, such as "0.1". If the limit is declared it is a share of that limit, in any window.
                      For k clusters that do not know each other, set 1/(2k+2) and a guard of k-1 in each: they
                      share the account evenly, and nothing stays unused. Default 1.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: share.fractionOfRemaining must be above 0 and at most
                        1
                      rule: isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))
                        && !quantity(string(self)).isGreaterThan(quantity('1'))
                  guard:
                    description: Guard is how many pulls this cluster always leaves.
                      Default 0.
                    format: int64
                    minimum: 0
                    type: integer
                  maxPerWindow:
                    description: |-
                      MaxPerWindow is how much this cluster uses in a window at most. 0: there is no such limit. If
                      the numbers of all clusters add up to the registry's limit, they never exceed it together.
                    format: int64
                    minimum: 0
                    type: integer
                type: object
              upstreamOf:
                description: |-
                  UpstreamOf lists hosts that fetch missing images from this registry, such as a pull-through
                  cache. Those pulls count against this limit.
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
            description: PullBudgetStatus is what Pace knows of the budget.
            properties:
              accounts:
                description: 'Accounts are what the registry counts for: one, or one
                  for each egress group.'
                items:
                  description: AccountStatus is what Pace knows of one account.
                  properties:
                    account:
                      description: 'Account is the name of the account: host/identity,
                        or host/identity@egress.'
                      type: string
                    available:
                      description: Available is what each class may use now.
                      items:
                        description: ClassUnits is what one class may use.
                        properties:
                          class:
                            type: string
                          units:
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
                      description: Breaker says whether the account is paused.
                      properties:
                        cause:
                          type: string
                        kept:
                          description: 'Kept is what the next leader needs to go on
                            from here. Absent: no pull has failed.'
                          properties:
                            class:
                              description: Class is the class of the failures that
                                paused the account.
                              type: string
                            failed:
                              description: Failed is how many tries in a row have
                                failed.
                              format: int32
                              type: integer
                            failedPods:
                              description: FailedPods is how many pods failed, if
                                a rate of failures paused the account.
                              format: int32
                              type: integer
                            head:
                              description: Head says that a reading failed and not
                                a pull.
                              type: boolean
                            kind:
                              description: Kind says which limit was exceeded, if
                                the class is Throttled.
                              type: string
                            opened:
                              description: Opened is how often the account was paused.
                              format: int32
                              type: integer
                            passed:
                              description: Passed is how many pulls in a row have
                                succeeded since the pause began.
                              format: int32
                              type: integer
                            pods:
                              description: Pods is how many pods the rate of failures
                                was measured on.
                              format: int32
                              type: integer
                            since:
                              description: Since is when this state began.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                              type: string
                            state:
                              description: State is ok, paused or trying one.
                              type: string
                            until:
                              description: Until is when Pace tries one pod at the
                                earliest.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                              type: string
                          required:
                          - state
                          type: object
                        state:
                          description: State is ok, paused or trying one.
                          type: string
                        until:
                          description: Until is when Pace tries one pod at the earliest.
                          format: date-time
                          type: string
                      required:
                      - state
                      type: object
                    chargePerPull:
                      description: ChargePerPull is what pulls have cost.
                      items:
                        description: ChargePerPull is what a pull costs that goes
                          through a host and asks for so many manifests.
                        properties:
                          batches:
                            description: Batches is how many batches of pulls confirmed
                              the price.
                            format: int32
                            type: integer
                          host:
                            description: 'Host is the host of the images: the registry,
                              or one of upstreamOf.'
                            type: string
                          manifests:
                            description: Manifests is how many manifests such a pull
                              asks for.
                            format: int32
                            type: integer
                          mean:
                            description: Mean is the average price.
                            type: string
                          most:
                            description: Most is the price of a pull in the dearest
                              batch.
                            format: int64
                            type: integer
                          samples:
                            description: Samples is how many pulls the average is
                              from.
                            format: int32
                            type: integer
                          shared:
                            description: Shared says that another node had the images
                              and should have served them.
                            type: boolean
                        required:
                        - manifests
                        - mean
                        - samples
                        type: object
                      type: array
                    day:
                      description: Day says who used how much in the last 24 hours.
                      properties:
                        end:
                          description: End is when the last hour ended.
                          format: date-time
                          type: string
                        others:
                          description: Others is what was used by others than this
                            cluster.
                          items:
                            format: int64
                            type: integer
                          maxItems: 24
                          type: array
                        usedBy:
                          description: |-
                            UsedBy lists the ten workloads of this cluster whose pulls used most. The entry without a
                            name is the sum of all others.
                          items:
                            description: DayUse is what the pulls for one workload
                              used in the last 24 hours.
                            properties:
                              again:
                                description: Again is the part of hours for images
                                  that the node had already.
                                items:
                                  format: int64
                                  type: integer
                                maxItems: 24
                                type: array
                              hours:
                                description: Hours is what the pulls used in each
                                  hour.
                                items:
                                  format: int64
                                  type: integer
                                maxItems: 24
                                type: array
                              workload:
                                description: 'Workload is "Kind/namespace/name". Empty:
                                  the numbers are the sum of all that are not listed.'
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
                      description: Demand is what the pulls of all waiting pods may
                        cost.
                      format: int64
                      type: integer
                    doubt:
                      description: |-
                        Doubt says why the readings may be about another account than the one that pulls use. Source:
                        the registry names an address although a login is set. Unseen: pulls do not show on the
                        account.
                      type: string
                    flow:
                      description: Flow compares demand with supply.
                      properties:
                        askedPerHour:
                          description: AskedPerHour is how much pods needed in an
                            hour.
                          type: string
                        givenPerHour:
                          description: GivenPerHour is how much the account allowed
                            in an hour.
                          type: string
                        hopelessSince:
                          description: |-
                            HopelessSince is since when demand has been so far above supply that waiting cannot help. No
                            pod waits for the account then.
                          format: date-time
                          type: string
                        over:
                          description: Over is the time for which askedPerHour and
                            givenPerHour were measured.
                          maxLength: 40
                          type: string
                          x-kubernetes-validations:
                          - message: over must be a duration
                            rule: duration(self) >= duration('0s')
                      type: object
                    forecast:
                      description: Forecast is when there may be enough for all pods
                        that wait.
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
                      description: ForeignMargin is what Pace leaves for others.
                      format: int64
                      type: integer
                    foreignPerHour:
                      description: ForeignPerHour is how much others use in an hour.
                      type: string
                    foreignTaken:
                      description: ForeignTaken is what others had used at the last
                        reading.
                      format: int64
                      type: integer
                    grade:
                      description: |-
                        Grade says what the last reading is worth: OK, Never, Lost, Stale or Mismatch. Empty: there
                        is none yet.
                      type: string
                    headWhenEmpty:
                      description: |-
                        HeadWhenEmpty is how the registry answered a HEAD request while no quota remained: Allow or
                        Deny. With Deny, pods with imagePullPolicy Always wait then, even for nodes that have their
                        image. Absent: the account has not been seen empty.
                      type: string
                    headroom:
                      description: |-
                        Headroom is what new pods may cost while the limit is far. So much starts without waiting for a
                        decision. Zero: every pod waits for one.
                      format: int64
                      type: integer
                    held:
                      description: Held is how many pods wait for the account.
                      format: int32
                      type: integer
                    inFlight:
                      description: InFlight is how many pulls run or are about to
                        begin.
                      format: int32
                      type: integer
                    learned:
                      description: |-
                        Learned is what Pace has measured of a registry that reports no rate limit. It is absent
                        while the registry keeps up.
                      properties:
                        busyPullDuration:
                          description: BusyPullDuration is how long a pull took while
                            many were in flight.
                          type: string
                        calmPullDuration:
                          description: CalmPullDuration is how long a pull of the
                            same image took beside few others.
                          type: string
                        failedPulls:
                          description: FailedPulls is how many pulls failed at their
                            first attempt since then.
                          format: int32
                          type: integer
                        interval:
                          description: Interval is the least time between two pulls,
                            where even one at a time is too many.
                          type: string
                        last:
                          description: Last is when Pace last saw it. The limit is
                            forgotten seven days later.
                          format: date-time
                          type: string
                        maxInFlight:
                          description: |-
                            MaxInFlight is how many pulls may run at once. If it is absent, any number may, and pods only
                            share nodes so that fewer pulls are needed.
                          format: int32
                          type: integer
                        onlyFor:
                          description: |-
                            OnlyFor names pull secrets, as namespace/names, if no pull with other credentials was
                            throttled. The limit then applies only to pods with these secrets.
                          type: string
                        servedPerMinute:
                          description: ServedPerMinute is the most pulls that the
                            registry served within a minute.
                          format: int32
                          type: integer
                        since:
                          description: Since is when Pace first saw the strain.
                          format: date-time
                          type: string
                        strain:
                          description: |-
                            Strain is how the registry showed its limit: Throttled (429), Overloaded (5xx or timeouts
                            for some pulls), Slow (many pulls at once take much longer than few), or Recovering (it was
                            down a moment ago).
                          maxLength: 32
                          type: string
                      required:
                      - last
                      - since
                      - strain
                      type: object
                    limit:
                      description: Limit is how much the registry allows in a Window.
                      format: int64
                      type: integer
                    open:
                      description: Open is the part of reserved and ungatedDemand
                        for pulls that have not ended.
                      format: int64
                      type: integer
                    opened:
                      description: |-
                        Opened says that a limit that was known has been missing for a window. Pods then start one by
                        one, as often as the last known limit allowed.
                      type: boolean
                    peers:
                      description: Peers says that nodes serve each other images,
                        so one pull of each image is enough.
                      type: boolean
                    probesChargedSince:
                      description: |-
                        ProbesChargedSince is since when Pace knows that the registry charges for HEAD requests. It
                        has not read the limit since. Absent: Pace knows of no charge.
                      format: date-time
                      type: string
                    remaining:
                      description: Remaining is what was left at the last reading.
                      format: int64
                      type: integer
                    remainingSince:
                      description: RemainingSince is when Pace first got the same
                        answer as at the last reading.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                      type: string
                    reserved:
                      description: Reserved is what pulls of released pods may cost
                        that no reading shows yet.
                      format: int64
                      type: integer
                    sentAt:
                      description: SentAt is when Pace asked for the last reading.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                      type: string
                    source:
                      description: Source is the address or login that the registry
                        saw at the last reading.
                      type: string
                    sources:
                      description: |-
                        Sources are the addresses or logins that the registry saw in a window, if there are several.
                        Remaining is then about the one with the least left. Give the nodes behind each address a
                        PullBudget with spec.egress.
                      items:
                        type: string
                      type: array
                    spent:
                      description: Spent is what this cluster used in the window,
                        if Pace counts pulls itself.
                      items:
                        description: SpentBucket is what was used in a short time
                          that ended at End.
                        properties:
                          end:
                            format: date-time
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                            type: string
                          units:
                            format: int64
                            type: integer
                        required:
                        - end
                        - units
                        type: object
                      maxItems: 64
                      type: array
                    ungatedDemand:
                      description: UngatedDemand is what pulls of pods that never
                        waited may cost that no reading shows yet.
                      format: int64
                      type: integer
                    unlimited:
                      description: Unlimited says that no pod waits for the account.
                      type: boolean
                    unlisted:
                      description: Unlisted are images that nodes pulled in the last
                        minute and do not list yet.
                      items:
                        description: PulledImage says when an image came to a node.
                        properties:
                          image:
                            type: string
                          node:
                            type: string
                          time:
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
                        UsedBy lists the workloads of this cluster whose pulls used most of the window. The entry
                        without a name is the sum of all others.
                      items:
                        description: UseStatus is what the pulls for one workload
                          used of the window.
                        properties:
                          again:
                            description: Again is the part of units for images that
                              the node had already.
                            format: int64
                            type: integer
                          last:
                            description: Last is when the workload used something
                              last. It is not exact.
                            format: date-time
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}[.][0-9]{6}(Z|[+-][0-9]{2}:[0-9]{2})$
                            type: string
                          units:
                            description: Units is what the pulls used.
                            format: int64
                            type: integer
                          workload:
                            description: 'Workload is "Kind/namespace/name". Empty:
                              the numbers are the sum of all that are not listed.'
                            maxLength: 600
                            type: string
                        required:
                        - last
                        - units
                        type: object
                      maxItems: 33
                      type: array
                    window:
                      description: Window is the time for Limit.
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
                  AnonymousPullSecrets are pull secrets without credentials for Docker Hub: it throttled one of their pods as
                  anonymous. The PullBudget that Pace made for Docker Hub covers pods that have only such pull secrets, or none.
                items:
                  description: AnonymousPullSecret is a pull secret whose pods pull
                    from Docker Hub anonymously.
                  properties:
                    secret:
                      description: Secret is "namespace/name".
                      maxLength: 317
                      type: string
                    until:
                      description: Until is when Pace stops assuming so, unless Docker
                        Hub throttles another of these pods as anonymous.
                      format: date-time
                      type: string
                  required:
                  - secret
                  - until
                  type: object
                maxItems: 256
                type: array
              atRisk:
                description: AtRisk lists workloads whose pods would wait for pulls
                  if one node were lost.
                properties:
                  workloads:
                    description: Workloads is how many such workloads there are, up
                      to 1000 in the cluster.
                    format: int32
                    type: integer
                  worst:
                    description: Worst are the workloads with the most pods that would
                      wait.
                    items:
                      description: WorkloadAtRisk is a workload whose pods would wait
                        for pulls if a node were lost.
                      properties:
                        account:
                          description: Account is the account that has too few pulls
                            left.
                          type: string
                        expected:
                          description: Expected is when the account may have enough,
                            if the node were lost now.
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
                          description: Free is what the account has left.
                          format: int64
                          type: integer
                        imageNodes:
                          description: ImageNodes is how many nodes have all images
                            of the workload.
                          format: int32
                          type: integer
                        imageOn:
                          description: ImageOn names the first three nodes that have
                            all images of the workload.
                          items:
                            type: string
                          maxItems: 3
                          type: array
                        need:
                          description: Need is what it would cost to pull the images
                            to other nodes.
                          format: int64
                          type: integer
                        node:
                          description: Node is the node whose loss would be the worst.
                          type: string
                        pods:
                          description: Pods is how many pods run now.
                          format: int32
                          type: integer
                        revision:
                          description: Revision is the revision of the workload.
                          type: string
                        waiting:
                          description: Waiting is how many pods would wait if the
                            node were lost.
                          format: int32
                          type: integer
                        workload:
                          description: Workload is "Kind/namespace/name".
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
              conditions:
                description: Conditions are Ready, Reading, Flowing, OwnImageApart,
                  Sufficient and PullSecretsPaced.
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
                description: Crowded lists workloads that stand on fewer nodes than
                  without Pace, since the limit was near.
                properties:
                  workloads:
                    description: Workloads is how many there are.
                    format: int32
                    type: integer
                  worst:
                    description: Worst are those with the largest share of their pods
                      on one node.
                    items:
                      description: CrowdedWorkload is a workload that stands on fewer
                        nodes than without Pace.
                      properties:
                        fullest:
                          description: Fullest is how many of them share a node.
                          format: int32
                          type: integer
                        nodes:
                          description: Nodes is on how many nodes they stand.
                          format: int32
                          type: integer
                        pods:
                          description: Pods is how many pods run.
                          format: int32
                          type: integer
                        protected:
                          description: |-
                            Protected says that the pods stay because they must not be evicted: they have an annotation
                            against disruption, or local storage.
                          type: boolean
                        restsUntil:
                          description: RestsUntil is when they may move, if they have
                            just replaced pods of a node that is gone.
                          format: date-time
                          type: string
                        spread:
                          description: Spread is on how many nodes the scheduler would
                            put them.
                          format: int32
                          type: integer
                        stays:
                          description: Stays says that Pace does not move these pods.
                          type: boolean
                        workload:
                          description: Workload is "Kind/namespace/name".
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
              images:
                description: Images says whether the images that run in this cluster
                  can still be pulled.
                properties:
                  checked:
                    description: Checked is how many images Pace has asked for.
                    format: int32
                    type: integer
                  lost:
                    description: Lost are the images that cannot be pulled again.
                      Only disks of nodes still have them.
                    items:
                      description: LostImage is an image that cannot be pulled again.
                      properties:
                        image:
                          type: string
                        since:
                          description: Since is when Pace first saw that the image
                            cannot be pulled.
                          format: date-time
                          type: string
                        why:
                          description: Why is NotFound, Denied or OldImage.
                          type: string
                      required:
                      - image
                      - since
                      - why
                      type: object
                    maxItems: 100
                    type: array
                  running:
                    description: Running is how many images run.
                    format: int32
                    type: integer
                  unsure:
                    description: 'Unsure are running images that may be lost too:
                      Pace could not find out.'
                    items:
                      description: UnsureImage is an image that may or may not be
                        there.
                      properties:
                        image:
                          type: string
                        why:
                          description: Why says in words what Pace does not know.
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
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              overrides:
                description: Overrides are the last ten orders of people.
                items:
                  description: OverrideRecord is an order that a person gave.
                  properties:
                    action:
                      description: Action is released, paused or resumed.
                      type: string
                    at:
                      description: At is when the order was given.
                      format: date-time
                      type: string
                    by:
                      description: By is who gave it.
                      type: string
                    object:
                      description: Object is what the order is about.
                      type: string
                    reason:
                      description: Reason is why it was given.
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
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
