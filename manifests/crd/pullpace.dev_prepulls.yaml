---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: prepulls.pullpace.dev
spec:
  group: pullpace.dev
  names:
    categories:
    - pace
    kind: PrePull
    listKind: PrePullList
    plural: prepulls
    singular: prepull
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workload.name
      name: Workload
      type: string
    - jsonPath: .status.nodes
      name: Nodes
      type: integer
    - jsonPath: .status.ready
      name: Have It
      type: integer
    - jsonPath: .status.failing
      name: Failing
      type: integer
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Status
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          PrePull pulls images onto nodes before pods need them, using only spare quota. A rollout of
          these images then starts without waiting for pulls.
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
            description: PrePullSpec selects the images to pre-pull and the nodes
              that get them.
            properties:
              imagePullSecrets:
                description: ImagePullSecrets are Secrets in this namespace that are
                  added to the workload's pull secrets.
                items:
                  description: |-
                    LocalObjectReference contains enough information to let you locate the
                    referenced object inside the same namespace.
                  properties:
                    name:
                      default: ""
                      description: |-
                        Name of the referent.
                        This field is effectively required, but due to backwards compatibility is
                        allowed to be empty. Instances of this type with an empty value here are
                        almost certainly wrong.
                        More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                      type: string
                  type: object
                  x-kubernetes-map-type: atomic
                maxItems: 20
                type: array
              images:
                description: |-
                  Images lists the images to pre-pull. The workload's current images are pre-pulled too, except
                  where an entry names a container and so replaces its image.
                items:
                  description: PrePullImage is an image to pre-pull.
                  properties:
                    container:
                      description: |-
                        Container is the name of a container in the workload. This image is pre-pulled instead of that
                        container's current image. If no container is named, the image is pre-pulled in addition to the
                        workload's images.
                      maxLength: 63
                      type: string
                    image:
                      description: Image is an image reference, such as docker.io/acme/api:2.4.1.
                      maxLength: 1024
                      minLength: 1
                      type: string
                  required:
                  - image
                  type: object
                maxItems: 20
                type: array
              keep:
                description: |-
                  Keep keeps the PrePull active after all nodes have the images, so that nodes that join later get
                  them too.
                type: boolean
              newNodes:
                description: |-
                  NewNodes pre-pulls images onto each new node. Pace picks the images that this namespace's
                  Deployments, StatefulSets and Rollouts run in the node's pool, starting with the most used. Pace
                  pre-pulls only during a node's first hour, and only while at least half of the registry's quota
                  remains. The PrePull stays active until it is deleted.
                type: boolean
              nodeSelector:
                additionalProperties:
                  type: string
                description: |-
                  NodeSelector is merged with the workload's node selector. If both selectors set the same label,
                  the PrePull's value takes precedence.
                maxProperties: 20
                type: object
              nodes:
                anyOf:
                - type: integer
                - type: string
                description: |-
                  Nodes is the number of nodes that get the images, or All for every node that the pods can run
                  on. By default, the nodes that run the workload get the images, with a minimum of three nodes.
                  If no workload is named, the default is All.
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: nodes must be a number from 1 to 100000, or All
                  rule: 'type(self) == string ? self == ''All'' : type(self) == int
                    && self >= 1 && self <= 100000'
              tolerations:
                description: Tolerations are added to the workload's tolerations.
                items:
                  description: |-
                    The pod this Toleration is attached to tolerates any taint that matches
                    the triple <key,value,effect> using the matching operator <operator>.
                  properties:
                    effect:
                      description: |-
                        Effect indicates the taint effect to match. Empty means match all taint effects.
                        When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                      type: string
                    key:
                      description: |-
                        Key is the taint key that the toleration applies to. Empty means match all taint keys.
                        If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                      type: string
                    operator:
                      description: |-
                        Operator represents a key's relationship to the value.
                        Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                        Exists is equivalent to wildcard for value, so that a pod can
                        tolerate all taints of a particular category.
                        Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                      type: string
                    tolerationSeconds:
                      description: |-
                        TolerationSeconds represents the period of time the toleration (which must be
                        of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                        it is not set, which means tolerate the taint forever (do not evict). Zero and
                        negative values will be treated as 0 (evict immediately) by the system.
                      format: int64
                      type: integer
                    value:
                      description: |-
                        Value is the taint value the toleration matches to.
                        If the operator is Exists, the value should be empty, otherwise just a regular string.
                      type: string
                  type: object
                maxItems: 20
                type: array
              ttlSecondsAfterFinished:
                description: |-
                  TTLSecondsAfterFinished deletes the PrePull this many seconds after all nodes have the images.
                  By default, the PrePull is not deleted.
                format: int32
                minimum: 0
                type: integer
              workload:
                description: |-
                  Workload is the workload whose future pods need the images. The pre-pull uses that workload's
                  nodes, pull secrets and tolerations.
                properties:
                  kind:
                    default: Deployment
                    description: Kind is the kind of the workload. Defaults to Deployment.
                    enum:
                    - Deployment
                    - StatefulSet
                    - DaemonSet
                    - Rollout
                    type: string
                  name:
                    description: Name is the name of the workload, which must be in
                      the PrePull's namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
            type: object
            x-kubernetes-validations:
            - message: name a workload, images, or both; or set newNodes
              rule: has(self.workload) || has(self.images) && size(self.images) >
                0 || has(self.newNodes) && self.newNodes
            - message: newNodes selects workloads and nodes itself, so do not name
                any
              rule: '!(has(self.newNodes) && self.newNodes) || !has(self.workload)
                && !has(self.images) && !has(self.nodes)'
            - message: images.container names a container, so spec.workload is required
              rule: has(self.workload) || !has(self.images) || self.images.all(i,
                !has(i.container))
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: Pace has not looked at it yet.
                reason: Created
                status: Unknown
                type: Ready
            description: PrePullStatus reports the progress of a PrePull.
            properties:
              conditions:
                description: Conditions contains Ready, which is True when all nodes
                  have the images.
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
              expected:
                description: Expected is when the last node is expected to have the
                  images, if known.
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
              failing:
                description: Failing is the number of nodes whose pulls are failing.
                format: int32
                type: integer
              failures:
                description: Failures lists some of the failed pulls and their causes.
                items:
                  description: PrePullFailure is an image that a node cannot pull.
                  properties:
                    class:
                      description: Class is the kind of failure, such as NotFound.
                      type: string
                    image:
                      description: Image is the image that could not be pulled.
                      type: string
                    message:
                      description: Message is the error that the kubelet reported.
                      type: string
                    node:
                      description: Node is the node on which the pull failed.
                      type: string
                  required:
                  - class
                  - image
                  - message
                  - node
                  type: object
                maxItems: 5
                type: array
              finishedAt:
                description: FinishedAt is when all nodes had the images.
                format: date-time
                type: string
              leftOut:
                description: |-
                  LeftOut is the number of nodes that are skipped for now because they are not ready, cordoned,
                  about to be removed, low on disk space or at their pod limit.
                format: int32
                type: integer
              nodes:
                description: Nodes is the number of nodes that should have the images.
                format: int32
                type: integer
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              pulling:
                description: Pulling is the number of nodes that are pulling now.
                format: int32
                type: integer
              ready:
                description: Ready is the number of nodes that have the images.
                format: int32
                type: integer
              waiting:
                description: Waiting is the number of nodes that are waiting for quota.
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
